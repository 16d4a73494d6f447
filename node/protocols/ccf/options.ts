// The options of CCF, under the names of its own configuration, and the closed form of its commit latency.

import type { Election, Expected, ExpectedLoad, Facts, NodeId, Tick } from '../../contract.ts';
import { largestRoundTripMs, roundTripMs } from '../../kit/latency.ts';
import { Problems, type Resolved } from '../../kit/problems.ts';
import { majorityOf } from '../../kit/quorum.ts';
import type { Settings } from './host.ts';

export type Options = {
  /**
   * The interval between messages of the primary. 'auto' is CCF's 100, or a fifth of the experiment's failure detection
   * time if that is less.
   */
  readonly 'consensus.message_timeout': number | 'auto';
  /**
   * A node campaigns when it has heard nothing of a primary for between half and the whole of this time. 'auto' is
   * twice the experiment's failure detection time; without one, ten message timeouts, or ten of the plan's largest
   * round trips where those take longer. CCF's own default is 5s.
   */
  readonly 'consensus.election_timeout': number | 'auto';
  /** The primary refuses commands while so many are not committed. */
  readonly 'consensus.max_uncommitted_tx_count': number;
  /** The primary signs after so many transactions, */
  readonly 'ledger_signatures.tx_count': number;
  /** and otherwise at this interval. Commands are committed only with a signature. */
  readonly 'ledger_signatures.delay': number;
  /** Whether a node asks if it could win before it starts an election. */
  readonly preVote: boolean;
  /** Whether a node that knows a primary refuses a pre-vote, as current CCF does. */
  readonly leaderStickiness: boolean;
  /** Whether a primary steps down that hears no majority for an election timeout. */
  readonly checkQuorum: boolean;
  /** Whether the primary refuses a change after which no majority of the members is live. CCF has no such check. */
  readonly strictReconfigCheck: boolean;
  /** The pinned leader, set by the experiment's `leader`: it starts an election at once when it first starts. */
  readonly leader: NodeId | null;
};

export const DEFAULTS: Options = {
  'consensus.message_timeout': 'auto',
  'consensus.election_timeout': 'auto',
  'consensus.max_uncommitted_tx_count': 10_000,
  'ledger_signatures.tx_count': 5000,
  'ledger_signatures.delay': 1000,
  preVote: true,
  leaderStickiness: true,
  checkQuorum: true,
  strictReconfigCheck: true,
  leader: null,
};

const TIMES = ['consensus.message_timeout', 'consensus.election_timeout', 'ledger_signatures.delay'] as const;
const COUNTS = ['consensus.max_uncommitted_tx_count', 'ledger_signatures.tx_count'] as const;
/** CCF begins with one, and needs seconds to fill its messages. */
const FIRST_BATCH = 100;
const MESSAGE_TIMEOUT_MS = 100;
/** Message timeouts and round trips in an election timeout: half of it has to leave time for lost messages. */
const PERIODS = 10;

const msOf = (value: unknown): number | null =>
  typeof value === 'number' && Number.isFinite(value) && value >= 1 ? value : null;

/** Also of options that were never resolved. */
export function timeOf(options: Options, name: (typeof TIMES)[number]): number {
  const ms = msOf(options[name]) ?? msOf(DEFAULTS[name]);
  if (name === 'consensus.message_timeout') return ms ?? MESSAGE_TIMEOUT_MS;
  return ms ?? PERIODS * timeOf(options, 'consensus.message_timeout');
}

export function settingsOf(options: Options, mostBytes: number): Settings {
  return {
    messageTimeoutMs: timeOf(options, 'consensus.message_timeout'),
    electionTimeoutMs: timeOf(options, 'consensus.election_timeout'),
    preVote: options.preVote,
    leaderStickiness: options.leaderStickiness,
    checkQuorum: options.checkQuorum,
    mostBytes,
    firstBatch: FIRST_BATCH,
  };
}

export function resolve(options: Options, facts: Facts): Resolved<Options> {
  const problems = new Problems();
  const isAuto = (name: (typeof TIMES)[number]) => options[name] === 'auto' && DEFAULTS[name] === 'auto';
  for (const name of TIMES) {
    if (msOf(options[name]) === null && !isAuto(name))
      problems.wrong(name, 'a number of milliseconds such as 100', options[name]);
  }
  for (const name of COUNTS) {
    if (!Number.isInteger(options[name]) || options[name] < 1)
      problems.refuse(name, `is a number from 1 on, not ${options[name]}`);
  }
  // A node campaigns after half the election timeout at the earliest.
  const sharedMs = isAuto('consensus.election_timeout') ? 2 * (facts.failureDetectionMs ?? Infinity) : Infinity;
  const messageMs = isAuto('consensus.message_timeout')
    ? Math.max(1, Math.min(MESSAGE_TIMEOUT_MS, sharedMs / PERIODS))
    : timeOf(options, 'consensus.message_timeout');
  const leastMs = Math.ceil(PERIODS * Math.max(messageMs, largestRoundTripMs(facts)));
  const automaticMs = sharedMs < Infinity ? sharedMs : leastMs;
  const electionMs = isAuto('consensus.election_timeout') ? automaticMs : timeOf(options, 'consensus.election_timeout');
  if (electionMs <= messageMs)
    problems.refuse(
      'consensus.election_timeout',
      `${electionMs} ms must be longer than the message timeout, ${messageMs} ms`,
    );
  else if (electionMs < PERIODS * largestRoundTripMs(facts))
    problems.warn(
      'consensus.election_timeout',
      `${electionMs} ms is short on this network: expect elections without a failure; ${leastMs} ms would suit it`,
    );
  if (options.leader !== null && options.leader !== facts.leader)
    problems.refuse('leader', `is ${JSON.stringify(options.leader)}: pin it by the experiment's own leader`);
  if (problems.all.every(({ level }) => level !== 'error')) checkCapacity(options, facts, problems);
  const times = { 'consensus.message_timeout': messageMs, 'consensus.election_timeout': electionMs };
  return { options: { ...options, ...times, leader: facts.leader }, problems: problems.all };
}

function quorumRoundTripMs(facts: Facts, leader: NodeId): number {
  const votesMs = facts.members.map((id) => (id === leader ? 0 : roundTripMs(facts, leader, id))).sort((a, b) => a - b);
  return votesMs[majorityOf(facts.members.length) - 1] ?? 0;
}

/** Commands stay uncommitted until their signature is on a majority, and the primary refuses any beyond its limit. */
function checkCapacity(options: Options, facts: Facts, problems: Problems): void {
  const rate = facts.load?.ratePerSecond ?? 0;
  const leaders = facts.leader === null ? facts.members : [facts.leader];
  const quorumMs = Math.max(...leaders.map((leader) => quorumRoundTripMs(facts, leader)));
  const unsigned = Math.min(options['ledger_signatures.tx_count'], (rate * tick(options).periodMs) / 1000);
  const uncommitted = Math.ceil(unsigned + (rate * quorumMs) / 1000);
  const limit = options['consensus.max_uncommitted_tx_count'];
  if (uncommitted > limit)
    problems.warn(
      'consensus.max_uncommitted_tx_count',
      `at ${rate} commands/s about ${uncommitted} are uncommitted at a time, and the primary refuses any beyond ` +
        `${limit}: raise it, or sign more often (ledger_signatures.delay)`,
    );
}

export function election(options: Options, { members }: Facts): Election {
  const longestMs = timeOf(options, 'consensus.election_timeout');
  return {
    timeoutMs: [longestMs / 2, longestMs],
    heartbeatMs: timeOf(options, 'consensus.message_timeout'),
    preVote: options.preVote,
    ...(options.preVote && options.leaderStickiness ? { sticky: true } : {}),
    ballots: false,
    votes: majorityOf(members.length),
  };
}

/** Commands wait for the next signature. */
export const tick = (options: Options): Tick => ({
  name: 'signature',
  periodMs: timeOf(options, 'ledger_signatures.delay'),
});

/**
 * RTT(client, entry) + RTT(entry, primary) + the wait for the next signature, at most its interval S + RTT to the
 * majority that is nearest. Nothing waits for a disk.
 */
export function expected(options: Options, facts: Facts, load: ExpectedLoad): Expected | null {
  const { leader, entry, client } = load;
  if (leader === null) return null;
  const quorumMs = quorumRoundTripMs(facts, leader);
  const onwardMs = entry === leader ? 0 : roundTripMs(facts, load.atFollower === 'redirect' ? client : entry, leader);
  const fromMs = roundTripMs(facts, client, entry) + onwardMs + quorumMs;
  return [{ weight: 1, fromMs, toMs: fromMs + tick(options).periodMs }];
}
