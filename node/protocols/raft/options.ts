// Raft's options, their resolution when a run is planned, and the formula for the expected latency.

import type { Advice, Election, Expected, ExpectedLoad, Facts, NodeId } from '../../contract.ts';
import { DEFAULT_TIMEOUT_MS, resolveTimeoutMs } from '../../kit/election-timeout.ts';
import { largestRoundTripMs, roundTripMs, withGroupCommit } from '../../kit/latency.ts';
import { Problems, type Resolved } from '../../kit/problems.ts';
import { majorityOf } from '../../kit/quorum.ts';

export type Options = {
  /**
   * Range of the randomized election timeout. The heartbeat interval is a third of its lower end. 'auto' is the paper's
   * [150, 300], or [t, 2 t] where t, five times the plan's largest round trip with a durable write, is longer than 150.
   */
  readonly electionTimeoutMs: 'auto' | readonly [number, number];
  /**
   * Whether a server asks if it could win before it starts an election (dissertation §9.6). false gives the paper's
   * election, for comparison.
   */
  readonly preVote: boolean;
  /**
   * How clients read. `log`: a read is a log entry. `index`: the node that was asked serves it, once a majority has
   * confirmed the leader. `lease`: the leader answers alone while its newest entry is young.
   */
  readonly reads: 'log' | 'index' | 'lease';
  /**
   * The length of a lease. After the loss of a leader, the next one commits nothing before it has passed. 'auto' is the
   * longest election timeout.
   */
  readonly leaseMs: number | 'auto';
  /**
   * By how much a clock may be off at most for leases to be safe. 'auto' is what the plan allows for. A smaller value
   * shows what happens with worse clocks than expected.
   */
  readonly clockErrorMs: number | 'auto';
  /** Nodes or regions that should lead, best first. Leadership returns there once they can. */
  readonly preferredLeaders: readonly string[];
  /** `joint`: any change by joint consensus. `single`: one member after the other (dissertation §4.1). */
  readonly membership: 'joint' | 'single';
  /** Whether the leader refuses a change that would leave the new members without a live majority, as etcd does. */
  readonly strictReconfigCheck: boolean;
  /**
   * The most bytes of entries in flight to one follower. 'auto' is four times what the load sends in the largest round
   * trip, and at least 1 MiB.
   */
  readonly windowBytes: number | 'auto';
  /** The pinned leader, set by the experiment's `leader`: it starts an election at once when it first starts. */
  readonly leader: NodeId | null;
};

export const DEFAULTS: Options = {
  electionTimeoutMs: 'auto',
  preVote: true,
  reads: 'log',
  leaseMs: 'auto',
  clockErrorMs: 'auto',
  preferredLeaders: [],
  membership: 'joint',
  strictReconfigCheck: true,
  windowBytes: 'auto',
  leader: null,
};

const READS: readonly Options['reads'][] = ['log', 'index', 'lease'];
const MEMBERSHIP: readonly Options['membership'][] = ['joint', 'single'];

/** About one datagram. */
const MIN_WINDOW_BYTES = 1_024;
const MIN_AUTO_WINDOW_BYTES = 2 ** 20;
/** Room for bursts, and for a backlog to shrink. */
const WINDOW_HEADROOM = 4;
/** What an entry adds to its command. */
const ENTRY_BYTES = 24;

/** Heartbeats in the shortest election timeout. */
export const HEARTBEATS = 3;

/** Range of the election timeout, also for options that were never resolved. */
export function timeoutMsOf(options: Options): readonly [number, number] {
  return options.electionTimeoutMs === 'auto' ? DEFAULT_TIMEOUT_MS : options.electionTimeoutMs;
}

/** What a machine works with: complete, also for the options of a plan that was stored before they existed. */
export type Settings = Pick<
  Options,
  'preVote' | 'reads' | 'preferredLeaders' | 'membership' | 'strictReconfigCheck' | 'leader'
> & {
  readonly leaseMs: number;
  readonly clockErrorMs: number;
  readonly windowBytes: number;
};

export function settingsOf(options: Options): Settings {
  const complete = { ...DEFAULTS, ...options };
  const { leaseMs, clockErrorMs, windowBytes } = complete;
  return {
    ...complete,
    leaseMs: leaseMs === 'auto' ? timeoutMsOf(options)[1] : leaseMs,
    clockErrorMs: clockErrorMs === 'auto' ? 0 : clockErrorMs,
    windowBytes: windowBytes === 'auto' ? MIN_AUTO_WINDOW_BYTES : windowBytes,
  };
}

/** Called when a run is planned. */
export function resolve(options: Options, facts: Facts): Resolved<Options> {
  const problems = new Problems();
  const given = options.leader;
  if (given !== null && given !== facts.leader) {
    const pinned = facts.leader === null ? 'the experiment pins none' : `the experiment pins ${facts.leader}`;
    problems.refuse('leader', `is ${JSON.stringify(given)}, but ${pinned}: pin it by the experiment's own leader`);
  }
  if (typeof options.preVote !== 'boolean') problems.wrong('preVote', 'true or false', options.preVote);
  const electionTimeoutMs = resolveTimeoutMs('electionTimeoutMs', options.electionTimeoutMs, facts, problems);
  return {
    options: {
      electionTimeoutMs,
      preVote: options.preVote,
      reads: problems.oneOf('reads', READS, options.reads),
      ...resolveLease(options, facts, electionTimeoutMs, problems),
      preferredLeaders: resolvePreferred(options.preferredLeaders, facts, problems),
      membership: problems.oneOf('membership', MEMBERSHIP, options.membership),
      strictReconfigCheck: options.strictReconfigCheck,
      windowBytes: resolveWindow(options.windowBytes, facts, problems),
      leader: facts.leader,
    },
    problems: problems.all,
  };
}

const isMs = (value: unknown): value is number => typeof value === 'number' && Number.isFinite(value) && value >= 0;

/** Both sides of a lease allow for two clock errors, so a shorter one is over as soon as it begins. */
function resolveLease(
  { reads, leaseMs: givenMs, clockErrorMs: givenErrorMs }: Options,
  facts: Facts,
  [, longestMs]: readonly [number, number],
  problems: Problems,
): Pick<Options, 'leaseMs' | 'clockErrorMs'> {
  const given = { leaseMs: givenMs, clockErrorMs: givenErrorMs };
  for (const option of ['leaseMs', 'clockErrorMs'] as const) {
    const value = given[option];
    if (value !== 'auto' && !isMs(value)) problems.wrong(option, 'auto or milliseconds', value);
  }
  if (reads !== 'lease') return given;
  const leaseMs = isMs(givenMs) ? givenMs : longestMs;
  const clockErrorMs = isMs(givenErrorMs) ? givenErrorMs : facts.clockErrorMs;
  if (leaseMs <= 2 * clockErrorMs)
    problems.warn(
      'leaseMs',
      `a lease of ${leaseMs} ms never holds with clocks that may be ${clockErrorMs} ms off: reads ask the other ` +
        `nodes; more than ${2 * clockErrorMs} ms would help`,
    );
  else if (clockErrorMs < facts.clockErrorMs)
    problems.warn(
      'clockErrorMs',
      `clocks may be ${facts.clockErrorMs} ms off, which is more: reads may be stale after a change of leader`,
    );
  return { leaseMs, clockErrorMs };
}

function resolveWindow(given: Options['windowBytes'], facts: Facts, problems: Problems): number {
  const { ratePerSecond = null, connections = null, commandBytes = 0 } = facts.load ?? {};
  const tripMs = largestRoundTripMs(facts) + facts.fsyncMs;
  const commands = ratePerSecond === null ? (connections ?? 0) : (ratePerSecond * tripMs) / 1000;
  const neededBytes = Math.ceil(commands * (commandBytes + ENTRY_BYTES));
  const automatic = Math.max(MIN_AUTO_WINDOW_BYTES, WINDOW_HEADROOM * neededBytes);
  if (given === 'auto') return automatic;
  if (!Number.isSafeInteger(given) || given < MIN_WINDOW_BYTES) {
    problems.wrong('windowBytes', `auto or a number of bytes from ${MIN_WINDOW_BYTES} on`, given);
    return automatic;
  }
  if (given < neededBytes)
    problems.warn(
      'windowBytes',
      `${given} bytes are less than the ${neededBytes} that this load keeps in flight on the longest link: ` +
        `commands may wait for the window; auto takes ${automatic}`,
    );
  return given;
}

/** Regions become their nodes. */
function resolvePreferred(given: unknown, { members, regions = {} }: Facts, problems: Problems): readonly NodeId[] {
  const option = 'preferredLeaders';
  if (!Array.isArray(given) || !given.every((name) => typeof name === 'string')) {
    const message = `is a list of nodes or regions such as [${members.slice(0, 2).join(', ')}], best first`;
    problems.refuse(option, message);
    return [];
  }
  return given.flatMap((name) => {
    const nodes = members.filter((id) => id === name || regions[id] === name);
    if (nodes.length === 0) {
      const known = [...new Set([...members, ...Object.values(regions)])].join(', ');
      problems.refuse(option, `names ${name}; there are ${known}`);
    }
    return nodes;
  });
}

export function election(options: Options, { members }: Facts): Election {
  const timeoutMs = timeoutMsOf(options);
  return {
    timeoutMs,
    heartbeatMs: timeoutMs[0] / HEARTBEATS,
    preVote: options.preVote,
    ballots: false,
    votes: majorityOf(members.length),
  };
}

/**
 * The shortest timeouts without a warning, in ranges of different widths. A narrow range fires earlier but splits more
 * votes.
 */
export function advice(facts: Facts): readonly Advice<Options>[] {
  const [least] = resolveTimeoutMs('electionTimeoutMs', 'auto', facts, new Problems());
  return [2, 1.5, 1.25].map((width) => ({
    options: { electionTimeoutMs: width === 2 ? 'auto' : [least, Math.ceil(width * least)] },
    because:
      width === 2
        ? 'timeouts as the paper has them, up to twice the least'
        : `timeouts up to ${width} times the least, which fire earlier`,
  }));
}

/**
 * RTT(client, entry) + RTT(entry, leader) + the time until a majority has stored the entry. The leader takes W for
 * that, one durable write, and a follower RTT(leader, follower) + W. A client that is redirected asks the leader
 * itself, which takes RTT(client, leader) instead of RTT(entry, leader). A read outside the log waits for no disk:
 * with `index` for the answers of a majority, with a lease for nobody.
 */
export function expected(options: Options, facts: Facts, load: ExpectedLoad): Expected | null {
  const { leader, entry, client } = load;
  if (leader === null) return null;
  const reads = load.operation === 'read' ? settingsOf(options).reads : 'log';
  const diskMs = reads === 'log' ? facts.fsyncMs : 0;
  const votesMs = facts.members
    .map((member) => diskMs + (member === leader ? 0 : roundTripMs(facts, leader, member)))
    .sort((a, b) => a - b);
  const quorumMs = reads === 'lease' ? 0 : (votesMs[majorityOf(facts.members.length) - 1] ?? 0);
  const asksLeaderItself = load.atFollower === 'redirect' && reads !== 'index';
  const onwardMs = entry === leader ? 0 : roundTripMs(facts, asksLeaderItself ? client : entry, leader);
  return withGroupCommit(roundTripMs(facts, client, entry) + onwardMs + quorumMs, diskMs, load.ratePerSecond);
}

export const readsDiffer = (options: Options): boolean => settingsOf(options).reads !== 'log';
