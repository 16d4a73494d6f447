// The options of both variants, their resolution when a run is planned, and the expected latency with a permanent
// leader.

import type { Claim, Expected, ExpectedLoad, Facts, Leadership, NodeId } from '../../contract.ts';
import { largestRoundTripMs, roundTripMs, withGroupCommit } from '../../kit/latency.ts';
import { Problems, type Resolved } from '../../kit/problems.ts';
import { checkLiteralCapacity, checkSafeCapacity, type Quorums, slotsForLoad } from './capacity.ts';

export type Options = {
  /**
   * In `safe`, rounds are ballots and every claim holds. `literal` is the original, without promises, ballots and disk.
   */
  readonly variant: string;
  /**
   * How long a processor waits for anything. In `literal` it is the length of a round. 'auto' is the experiment's
   * failure detection time, or else six times the largest round trip with a durable write, and at least 200; in
   * `literal` it is 1,000.
   */
  readonly timeoutMs: number | 'auto';
  /**
   * The most slots that a leader fills in its round. With 0 a leader stays until it fails (`safe` only). 'auto' is the
   * original's 100, which `safe` raises if the load needs more.
   */
  readonly interval: number | 'auto';
  /** For `safe`: the most slots proposed and not yet chosen. 'auto' is 64, or what the load needs. */
  readonly window: number | 'auto';
  /** For `safe`: whom a leader asks first, `all` or a `quorum` of itself and the ranks below it (thrifty). */
  readonly bcpeers: string;
  /**
   * Bytes of random data that a leader makes for each slot, as in the original. With null it proposes clients'
   * commands.
   */
  readonly dataSize: number | null;
  /** When the nodes stop, counted from their start. With null they never do. */
  readonly stopAfterMs: number | null;
};

export const DEFAULTS: Options = {
  variant: 'safe',
  timeoutMs: 'auto',
  interval: 'auto',
  window: 'auto',
  bcpeers: 'all',
  dataSize: null,
  stopAfterMs: null,
};

const ORIGINAL_INTERVAL = 100;
const MAX_INTERVAL = 1_000_000;
const MIN_AUTO_WINDOW = 64;
const MAX_WINDOW = 32_768;
const MIN_TIMEOUT_MS = 200;
const BUSY_MS = 10;
const LITERAL_TIMEOUT_MS = 1_000;
/**
 * Round trips in a timeout. Reading, a fetch and a retransmission take four; the rest leaves room for lost messages.
 */
const ROUND_TRIPS = 6;
const MAX_DATA_BYTES = 32_768;
const MAX_TEST_MS = 86_400_000;

/** N − ⌊(N − 1) / 2⌋ nodes, of which any two sets meet. */
export function quorumOf(members: number): number {
  return members - Math.floor((members - 1) / 2);
}

/**
 * The original's `bcpeers`: this rank and as many of the ranks below it as make a quorum. Below rank 0 comes the last.
 */
export function quorumBelow(members: readonly NodeId[], rank: number): readonly NodeId[] {
  const size = members.length;
  return members.filter((_, index) => (rank - index + size) % size < quorumOf(size));
}

export function timeoutOf({ variant, timeoutMs }: Options): number {
  if (timeoutMs !== 'auto') return timeoutMs;
  return variant === 'literal' ? LITERAL_TIMEOUT_MS : MIN_TIMEOUT_MS;
}

export const intervalOf = ({ interval }: Options): number => (interval === 'auto' ? ORIGINAL_INTERVAL : interval);
export const windowOf = ({ window }: Options): number => (window === 'auto' ? MIN_AUTO_WINDOW : window);

function quorumsOf({ variant, bcpeers }: Options, { members }: Facts): Quorums {
  const isThrifty = variant === 'literal' || bcpeers === 'quorum';
  return { targetsOf: (rank) => (isThrifty ? quorumBelow(members, rank) : members), size: quorumOf(members.length) };
}

/** Fills in `interval` and `window`, and warns if the result cannot carry the load. */
function resolveSlots(options: Options, facts: Facts, problems: Problems): Options {
  const quorums = quorumsOf(options, facts);
  const needed = options.variant === 'literal' ? 0 : slotsForLoad(facts, quorums);
  const sized = (given: number | 'auto', least: number, most: number) =>
    given === 'auto' ? Math.min(most, Math.max(least, needed)) : given;
  const interval = sized(options.interval, ORIGINAL_INTERVAL, MAX_INTERVAL);
  const window = sized(options.window, MIN_AUTO_WINDOW, MAX_WINDOW);
  if (options.variant === 'literal')
    checkLiteralCapacity({ interval, timeoutMs: timeoutOf(options) }, facts, quorums, problems);
  else checkSafeCapacity({ interval, window }, facts, quorums, problems);
  return { ...options, interval, window };
}

function resolveTimeout(options: Options, facts: Facts, problems: Problems): number {
  const transmissionMs = Math.round((1000 * (facts.load?.commandBytes ?? 0)) / (facts.bytesPerSecond ?? Infinity));
  const roundTrip = largestRoundTripMs(facts) + facts.fsyncMs + transmissionMs;
  const automatic =
    options.variant === 'literal' ? LITERAL_TIMEOUT_MS : Math.max(MIN_TIMEOUT_MS, Math.ceil(ROUND_TRIPS * roundTrip));
  const sharedMs = options.timeoutMs === 'auto' ? (facts.failureDetectionMs ?? null) : null;
  if (sharedMs !== null && options.variant === 'literal') {
    problems.warn(
      'variant',
      `literal detects no failures, so the experiment's failure detection time does not apply: leaders change every ` +
        `${automatic} ms (timeoutMs)`,
    );
    return automatic;
  }
  const timeoutMs = sharedMs ?? options.timeoutMs;
  if (timeoutMs === 'auto') return automatic;
  if (typeof timeoutMs !== 'number' || timeoutMs < 1) {
    problems.wrong('timeoutMs', 'auto or milliseconds from 1 on', timeoutMs);
    return automatic;
  }
  if (timeoutMs <= 2 * roundTrip) {
    problems.warn(
      'timeoutMs',
      `${timeoutMs} ms is no more than two of the largest round trips (${roundTrip} ms with a durable write): ` +
        `leaders are given up before they can finish; auto takes ${automatic}`,
    );
  } else if (timeoutMs < BUSY_MS)
    problems.warn('timeoutMs', `${timeoutMs} ms is less than a busy node takes to answer, and it never grows`);
  return timeoutMs;
}

/** Called when a run is planned. */
export function resolve(options: Options, facts: Facts): Resolved<Options> {
  const problems = new Problems();
  const whole = (option: 'interval' | 'window' | 'dataSize' | 'stopAfterMs', least: number, most: number) => {
    const value = options[option];
    const hasAuto = DEFAULTS[option] === 'auto';
    if (hasAuto && value === 'auto') return;
    if (typeof value !== 'number' || !Number.isInteger(value) || value < least || value > most)
      problems.wrong(option, `a whole number from ${least} to ${most}${hasAuto ? ', or auto' : ''}`, value);
  };
  problems.oneOf('variant', ['safe', 'literal'], options.variant);
  problems.oneOf('bcpeers', ['all', 'quorum'], options.bcpeers);
  whole('interval', options.variant === 'literal' ? 1 : 0, MAX_INTERVAL);
  whole('window', 1, MAX_WINDOW);
  if (options.dataSize !== null) whole('dataSize', 1, MAX_DATA_BYTES);
  if (options.stopAfterMs !== null) whole('stopAfterMs', 1, MAX_TEST_MS);
  if (facts.leader !== null && facts.leader !== facts.members[0])
    problems.refuse(
      'variant',
      `cannot begin with ${facts.leader}: round 0 is led by ${facts.members[0] ?? 'the first node'}, each later ` +
        'one by the next node; pin no leader',
    );
  const timed = { ...options, timeoutMs: resolveTimeout(options, facts, problems) };
  const isValid = problems.all.every(({ level }) => level !== 'error');
  return { options: isValid ? resolveSlots(timed, facts, problems) : timed, problems: problems.all };
}

/** With `dataSize`, validity is not claimed: no client has asked for the data that leaders make. */
export function claims({ variant, dataSize }: Options): readonly Claim[] {
  const kept: readonly Claim[] =
    variant === 'literal'
      ? ['validity']
      : ['agreement', 'validity', 'linearizability', 'durability', 'one-leader-per-epoch'];
  return dataSize === null ? kept : kept.filter((claim) => claim !== 'validity');
}

export function leadership({ variant, interval }: Options): Leadership {
  return variant === 'safe' && interval === 0 ? 'stable' : 'rotating';
}

/**
 * With a permanent leader: RTT(client, entry) + RTT(entry, leader) + the time until a quorum of the asked nodes has
 * stored the value. The leader takes W for that, one durable write, and a follower RTT(leader, follower) + W.
 *
 * Returns null if leaders take turns, because the mean then depends on how many rounds a run has. Also returns null if
 * the leader does not ask the entry node: when that fetches the value depends on the load.
 */
export function expected(options: Options, facts: Facts, load: ExpectedLoad): Expected | null {
  const { leader, entry, client } = load;
  if (leadership(options) !== 'stable' || leader === null || options.dataSize !== null) return null;
  const { members } = facts;
  const asked = options.bcpeers === 'quorum' ? quorumBelow(members, members.indexOf(leader)) : members;
  const acksMs = asked
    .map((member) => facts.fsyncMs + (member === leader ? 0 : roundTripMs(facts, leader, member)))
    .sort((a, b) => a - b);
  const quorumMs = acksMs[quorumOf(members.length) - 1];
  if (quorumMs === undefined || !asked.includes(entry)) return null;
  const onwardMs = entry === leader ? 0 : roundTripMs(facts, entry, leader);
  return withGroupCommit(roundTripMs(facts, client, entry) + onwardMs + quorumMs, facts.fsyncMs, load.ratePerSecond);
}
