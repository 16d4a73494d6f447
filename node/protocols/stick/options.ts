// The options of STICK, the bounds that a network sets for the phases of a round, and the values for 'auto'.
//
//   0          P0 (slackMs)                P2 (countMs)               T (roundMs)
//   | Phase 0  | ProtoConsensus →  ← votes | Consensus →              |

import type { Facts, Json, NodeId, Problem } from '../../contract.ts';
import { roundTripMs } from '../../kit/latency.ts';
import { Problems, type Resolved } from '../../kit/problems.ts';
import { majorityOf } from '../../kit/quorum.ts';
import { fieldsOf } from '../../kit/shape.ts';
import {
  automaticBatchBytes,
  capacityWarnings,
  DEFAULT_BATCH_BYTES,
  quorumBandwidth,
  transmissionMs,
} from './sizing.ts';

export type Delays = { readonly [from: NodeId]: { readonly [to: NodeId]: number } };
export type Variant = 'report' | 'ack' | 'literal';
const VARIANTS: readonly string[] = ['report', 'ack', 'literal'] satisfies readonly Variant[];

export type Options = {
  /** `literal` follows the original document and can fork. `report` and `ack` are repaired. */
  readonly variant: string;
  /** T. 'auto' is 1,000 for `literal`, else the shortest round that the plan's delays, clocks and disks allow. */
  readonly roundMs: 'auto' | number;
  /** P0, the length of Phase Zero; then the leader proposes. 'auto' is a tenth of the round, or its bound if longer. */
  readonly slackMs: 'auto' | number;
  /** P2, when the leader counts the votes. 'auto' is seven tenths of the round, or its bound if later. */
  readonly countMs: 'auto' | number;
  /** With `clock` the leader counts at P2, with `event` as soon as a majority has voted (`report` and `ack` only). */
  readonly phaseTwo: string;
  /** For `report`: a leader that has the previous round's ProtoConsensus does not wait for reports. */
  readonly fastPath: boolean;
  /** A membership change waits until it does not change the leaders of this many coming rounds. */
  readonly keepLeaders: number;
  /** Refuses a membership change that would leave the new members without a live majority. */
  readonly strictReconfigCheck: boolean;
  /**
   * The most bytes of entries in one consensus, which always has room for one. 'auto' is 49,152 for `literal`, else
   * follows from the load and the bandwidth.
   */
  readonly batchBytes: 'auto' | number;
  /**
   * One-way delays, by which a node chooses the leader that a forward can still reach. 'auto' takes them from the plan.
   */
  readonly delaysMs: 'auto' | Delays;
  /** The bandwidth for payload, for the same choice. 'auto' takes it from the plan, and stays if there is no limit. */
  readonly bytesPerSecond: 'auto' | number;
};

export const DEFAULTS: Options = {
  variant: 'report',
  roundMs: 'auto',
  slackMs: 'auto',
  countMs: 'auto',
  phaseTwo: 'clock',
  fastPath: false,
  keepLeaders: 0,
  strictReconfigCheck: true,
  batchBytes: 'auto',
  delaysMs: 'auto',
  bytesPerSecond: 'auto',
};

export type Times = { readonly roundMs: number; readonly slackMs: number; readonly countMs: number };

const DEFAULT_ROUND_MS = 1000;
/** Phase Zero and the start of Phase Two as shares of the round, from the original's 100 and 700 ms of 1,000. */
const SHARES = { slack: 0.1, count: 0.7 };
/** What 'auto' adds to each phase for processing and late timers. It also allows two flushes for each one expected. */
const MARGIN_MS = 5;
const MIN_BATCH_BYTES = 256;
/** Bounds the leaders to compute for `keepLeaders`. */
const MAX_KEPT_LEADERS = 1000;

/** Also works for options that were never resolved. */
export function timesOf({ roundMs: given, slackMs, countMs }: Pick<Options, 'roundMs' | 'slackMs' | 'countMs'>): Times {
  const roundMs = given === 'auto' ? DEFAULT_ROUND_MS : given;
  return {
    roundMs,
    slackMs: slackMs === 'auto' ? SHARES.slack * roundMs : slackMs,
    countMs: countMs === 'auto' ? SHARES.count * roundMs : countMs,
  };
}

/** Also works for options that were never resolved. */
export function batchBytesOf({ batchBytes }: Options): number {
  return batchBytes === 'auto' ? DEFAULT_BATCH_BYTES : batchBytes;
}

export function oneWayMs(facts: Facts, from: string, to: string): number {
  return from === to ? 0 : (facts.oneWayMs[from]?.[to] ?? 0);
}

export function delayMs({ delaysMs }: Options, from: NodeId, to: NodeId): number {
  return delaysMs === 'auto' ? 0 : (delaysMs[from]?.[to] ?? 0);
}

/** The time to transmit this many bytes. Plans of earlier releases lack the option. */
export function sendMsOf({ bytesPerSecond }: Options, bytes: () => number): number {
  return typeof bytesPerSecond === 'number' ? (1000 * bytes()) / bytesPerSecond : 0;
}

/** The longest one-way delay between a node and the others, in either direction. 0 if the delays are unknown. */
export function longestDelayMs(options: Options, node: NodeId, others: readonly NodeId[]): number {
  return Math.max(0, ...others.flatMap((other) => [delayMs(options, node, other), delayMs(options, other, node)]));
}

/** Includes spare nodes, which may become members. */
function nodesOf({ members, oneWayMs }: Facts): readonly NodeId[] {
  return [...members, ...Object.keys(oneWayMs).filter((place) => !members.includes(place) && /^n\d+$/.test(place))];
}

function delaysOf(facts: Facts): Delays {
  const ids = nodesOf(facts);
  return Object.fromEntries(
    ids.map((from) => [from, Object.fromEntries(ids.map((to) => [to, oneWayMs(facts, from, to)]))]),
  );
}

function isDelays(value: Json): boolean {
  const rows = fieldsOf(value);
  return (
    rows !== null &&
    Object.values(rows).every((row) => {
      const cells = fieldsOf(row);
      return (
        cells !== null && Object.values(cells).every((ms) => typeof ms === 'number' && Number.isFinite(ms) && ms >= 0)
      );
    })
  );
}

/** One-way delays between nodes, the greatest skew of two clocks (twice the error of one), and the time of a flush. */
type NetworkBounds = {
  readonly maxDelayMs: number;
  readonly minDelayMs: number;
  readonly skewMs: number;
  readonly fsyncMs: number;
  readonly isSingleNode: boolean;
};

function networkBoundsOf(facts: Facts): NetworkBounds {
  const nodes = nodesOf(facts);
  const pairs = nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to) => oneWayMs(facts, from, to)));
  return {
    maxDelayMs: Math.max(0, ...pairs),
    minDelayMs: Math.min(...pairs),
    skewMs: 2 * facts.clockErrorMs,
    fsyncMs: facts.fsyncMs,
    isSingleNode: pairs.length === 0,
  };
}

/**
 * The shortest phases that the network allows, plus margins. With d the longest delay, ε the skew and s two flushes, a
 * round takes 4 d + 2 ε + s for `report`, and P0 + 2 d + max(2 d, d + ε) + s for `ack`. Given values are kept.
 *
 * The fast path shortens only Phase Zero. The count cannot come sooner, because a leader still waits for reports when
 * the round before had no ProtoConsensus. `sendMs` is the time to transmit a batch, which `ack` does twice.
 */
function shortestTimes(
  { variant, fastPath, ...given }: Options,
  { maxDelayMs, skewMs, fsyncMs }: NetworkBounds,
  sendMs = 0,
): Times {
  const reportsMs = Math.ceil(maxDelayMs + skewMs + 2 * fsyncMs + MARGIN_MS);
  const votesMs = 2 * maxDelayMs + 4 * fsyncMs + sendMs + MARGIN_MS;
  const isAck = variant === 'ack';
  const slackMs =
    given.slackMs === 'auto' ? (isAck || fastPath ? Math.ceil(skewMs + MARGIN_MS) : reportsMs) : given.slackMs;
  const proposedMs = isAck ? slackMs : Math.max(slackMs, reportsMs);
  const countMs = given.countMs === 'auto' ? Math.ceil(proposedMs + votesMs) : given.countMs;
  const afterMs = isAck ? Math.max(2 * maxDelayMs + 2 * fsyncMs, maxDelayMs + skewMs) + sendMs : maxDelayMs + skewMs;
  return { slackMs, countMs, roundMs: Math.ceil(Math.max(countMs, proposedMs + votesMs) + afterMs + MARGIN_MS) };
}

/** The longest round trip from any leader to a majority. */
function slowestQuorumMs(facts: Facts): number {
  const { members } = facts;
  const quorumMs = (leader: NodeId) =>
    members.map((to) => roundTripMs(facts, leader, to)).sort((a, b) => a - b)[majorityOf(members.length) - 1] ?? 0;
  return Math.max(...members.map(quorumMs));
}

function plannedTimes(options: Options, network: NetworkBounds, facts: Facts): Times {
  if (options.variant === 'literal') return timesOf(options);
  const spareMs = Math.max(0, 2 * network.maxDelayMs - slowestQuorumMs(facts));
  const copies = options.variant === 'ack' ? 2 : 1;
  const sendMs = transmissionMs(shortestTimes(options, network).roundMs, copies, spareMs, facts);
  const least = shortestTimes(options, network, sendMs);
  if (options.roundMs === 'auto') return least;
  const shares = timesOf(options);
  const slackMs = options.slackMs === 'auto' ? Math.max(shares.slackMs, least.slackMs) : shares.slackMs;
  const countMs =
    options.countMs === 'auto' ? Math.max(shares.countMs, slackMs + least.countMs - least.slackMs) : shares.countMs;
  // If the bounds do not fit into the given round, the phases keep their shares, and timingWarnings reports it.
  return countMs < shares.roundMs ? { roundMs: shares.roundMs, slackMs, countMs } : shares;
}

function plannedBatchBytes(options: Options, times: Times, network: NetworkBounds, facts: Facts): number {
  if (options.batchBytes !== 'auto' || options.variant === 'literal') return batchBytesOf(options);
  // A node votes until it enters the next round. In `ack`, the votes must be back, and the batch sent again, by then.
  const [trips, copies] = options.variant === 'ack' ? [3, 2] : [1, 1];
  const leftMs = times.roundMs - times.slackMs - trips * (network.maxDelayMs + network.fsyncMs) - network.skewMs;
  return automaticBatchBytes(times.roundMs, leftMs / copies, facts);
}

function isNumber(value: unknown): value is number {
  return typeof value === 'number' && Number.isFinite(value);
}

function errorsIn(options: Options, times: Times, facts: Facts): readonly Problem[] {
  const problems = new Problems();
  const { variant, phaseTwo, fastPath, keepLeaders, batchBytes, delaysMs, bytesPerSecond } = options;
  const { roundMs, slackMs, countMs } = times;
  if (facts.leader !== null)
    problems.refuse('leader', 'STICK cannot pin a leader: a hash chooses another one each round');
  problems.oneOf('variant', VARIANTS, variant, ', ');
  for (const option of ['roundMs', 'slackMs', 'countMs'] as const) {
    if (options[option] !== 'auto' && !isNumber(options[option]))
      problems.wrong(option, 'auto or a number of milliseconds', options[option]);
  }
  if (problems.all.length > 0) return problems.all;
  if (!(roundMs >= 1)) problems.refuse('roundMs', `a round lasts at least 1 ms, not ${roundMs}`);
  if (!(slackMs >= 0 && slackMs < countMs))
    problems.refuse('slackMs', `Phase Zero ends before Phase Two: 0 ≤ slackMs (${slackMs}) < countMs (${countMs})`);
  if (!(countMs < roundMs))
    problems.refuse('countMs', `Phase Two begins within the round: countMs (${countMs}) < roundMs (${roundMs})`);
  problems.oneOf('phaseTwo', ['clock', 'event'], phaseTwo);
  if (phaseTwo === 'event' && variant === 'literal')
    problems.refuse('phaseTwo', 'literal counts by the clock: take variant: report or ack, or phaseTwo: clock');
  if (fastPath && variant !== 'report')
    problems.refuse('fastPath', `only report has reports that could be left out: take variant: report, not ${variant}`);
  if (!Number.isInteger(keepLeaders) || keepLeaders < 0 || keepLeaders > MAX_KEPT_LEADERS)
    problems.refuse('keepLeaders', `is a whole number of rounds from 0 to ${MAX_KEPT_LEADERS}, not ${keepLeaders}`);
  if (batchBytes !== 'auto' && !isNumber(batchBytes))
    problems.wrong('batchBytes', 'auto or a number of bytes', batchBytes);
  else if (batchBytesOf(options) < MIN_BATCH_BYTES)
    problems.refuse(
      'batchBytes',
      `a consensus holds at least one entry, for which ${MIN_BATCH_BYTES} bytes are little, not ${batchBytes}`,
    );
  if (bytesPerSecond !== 'auto' && !(isNumber(bytesPerSecond) && bytesPerSecond >= MIN_BATCH_BYTES))
    problems.wrong('bytesPerSecond', `auto or a number from ${MIN_BATCH_BYTES}`, bytesPerSecond);
  if (delaysMs !== 'auto' && !isDelays(delaysMs))
    problems.refuse('delaysMs', "is 'auto', or the one-way delay in ms by node and node: { n1: { n2: 40 } }");
  return problems.all;
}

/** Returns errors for impossible values, and warnings if rounds are too short or too small. */
export function resolve(options: Options, facts: Facts): Resolved<Options> {
  const network = networkBoundsOf(facts);
  const times = plannedTimes(options, network, facts);
  const errors = errorsIn(options, times, facts);
  const delaysMs = options.delaysMs === 'auto' ? delaysOf(facts) : options.delaysMs;
  if (errors.length > 0) return { options: { ...options, delaysMs }, problems: errors };
  const batchBytes = plannedBatchBytes(options, times, network, facts);
  const planned = Math.ceil(1000 * quorumBandwidth(facts));
  const bytesPerSecond = options.bytesPerSecond === 'auto' && planned < Infinity ? planned : options.bytesPerSecond;
  const resolved = { ...options, ...times, batchBytes, delaysMs, bytesPerSecond };
  const isSlackOpen = options.slackMs === 'auto' && options.variant !== 'literal';
  const leastSlackMs = isSlackOpen ? shortestTimes(options, network).slackMs : 0;
  return {
    options: resolved,
    problems: [...timingWarnings(resolved, facts, leastSlackMs), ...capacityWarnings(times.roundMs, batchBytes, facts)],
  };
}

/**
 * Warns of phases that are too short for the network. `literal` flushes before a Consensus leaves, `report` before a
 * report, a ProtoConsensus and a vote, and `ack` before a ProtoConsensus, a vote and an ack.
 *
 * `leastSlackMs` is the bound of a Phase Zero that was not given. It counts even if Phase Zero was shortened to fit the
 * round, or the bound of the round would come out too low.
 */
export function timingWarnings(options: Options, facts: Facts, leastSlackMs = 0): readonly Problem[] {
  const { maxDelayMs, minDelayMs, skewMs, fsyncMs, isSingleNode } = networkBoundsOf(facts);
  if (isSingleNode) return [];
  const { roundMs, slackMs, countMs } = timesOf(options);
  const { variant } = options;
  const problems = new Problems();
  const oneWay = `one-way ${rounded(maxDelayMs)}`;
  const skew = `skew ${rounded(skewMs)}`;
  const fsync = `fsync ${rounded(fsyncMs)}`;
  const flushesMs = variant === 'literal' ? 0 : 2 * fsyncMs;
  const reportsMs = maxDelayMs + skewMs + fsyncMs;
  const phaseZeroMs = Math.max(slackMs, leastSlackMs);
  const roundBoundMs = phaseZeroMs + 3 * maxDelayMs + skewMs + (variant === 'literal' ? fsyncMs : flushesMs);
  if (roundMs < roundBoundMs) {
    problems.warn(
      'roundMs',
      `${roundMs} ms is shorter than the bound of ${rounded(roundBoundMs)} ms: slack ${rounded(phaseZeroMs)} + 3 × ` +
        `${oneWay} + ${skew} + fsync ` +
        `${rounded(roundBoundMs - phaseZeroMs - 3 * maxDelayMs - skewMs)}; rounds may fail`,
    );
  }
  if (variant === 'report' && !options.fastPath) {
    if (slackMs < reportsMs)
      problems.warn(
        'slackMs',
        `${rounded(slackMs)} ms is shorter than the bound of ${rounded(reportsMs)} ms: ${oneWay} + ` +
          `${skew} + ${fsync}; reports come after Phase Zero, and rounds late`,
      );
  } else if (slackMs < skewMs - minDelayMs) {
    problems.warn(
      'slackMs',
      `${rounded(slackMs)} ms is shorter than the bound of ${rounded(skewMs - minDelayMs)} ms: ${skew} − ` +
        `shortest one-way ${rounded(minDelayMs)}; a ProtoConsensus can arrive before its round`,
    );
  }
  const proposedMs = variant === 'report' ? Math.max(slackMs, reportsMs) : slackMs;
  const votesMs = proposedMs + 2 * maxDelayMs + flushesMs;
  if (countMs < votesMs)
    problems.warn(
      'countMs',
      `${rounded(countMs)} ms is before ${rounded(votesMs)} ms: ${proposedMs === slackMs ? 'slack' : 'reports'} ` +
        `${rounded(proposedMs)} + round trip ${rounded(2 * maxDelayMs)}` +
        `${flushesMs === 0 ? '' : ` + fsync ${rounded(flushesMs)}`}; votes will miss the count`,
    );
  if (variant === 'literal' && countMs + maxDelayMs + skewMs + fsyncMs >= roundMs) {
    problems.warn(
      'countMs',
      `${rounded(countMs)} + ${oneWay} + ${skew} + ${fsync} ms reaches ` +
        `the end of the round (${roundMs}): a Consensus can arrive too late, and its writes are lost`,
    );
  }
  if (variant === 'ack' && countMs + 2 * maxDelayMs + fsyncMs >= roundMs) {
    problems.warn(
      'countMs',
      `${rounded(countMs)} + round trip ${rounded(2 * maxDelayMs)} + ${fsync} ms reaches the end of the ` +
        `round (${roundMs}): acknowledgements come in the next one`,
    );
  }
  return problems.all;
}

function rounded(ms: number): string {
  return String(Math.round(ms * 100) / 100);
}
