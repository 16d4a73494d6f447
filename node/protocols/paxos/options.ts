// The options of Paxos, and their resolution when a run is planned.

import type { Env, Facts, Leadership, NodeId } from '../../contract.ts';
import { DEFAULT_TIMEOUT_MS, resolveTimeoutMs } from '../../kit/election-timeout.ts';
import { largestRoundTripMs, roundTripMs } from '../../kit/latency.ts';
import { Problems, type Resolved } from '../../kit/problems.ts';
import { majorityOf } from '../../kit/quorum.ts';
import type { Entry, Message } from './messages.ts';
import { gridOf, quorumProblem, Quorums } from './quorums.ts';

export type Options = {
  /**
   * Who proposes. `stable` is Multi-Paxos, with one distinguished proposer until it fails; `stable:n1` lets n1 begin.
   * With `roundRobin` the next node in order takes over after a failure. With `fixed:n1` only n1 ever proposes. With
   * `any` every node proposes the commands of its own clients, and nodes duel if several of them have clients.
   */
  readonly leader: string;
  /** How many acceptors must promise (q1) and accept (q2). 'auto' is a majority. */
  readonly q1: number | 'auto';
  readonly q2: number | 'auto';
  /** Replaces q1 and q2: with 2x3, phase 1 needs a whole row (3 acceptors) and phase 2 a whole column (2). */
  readonly grid: string | null;
  /** Sends phase 2 only to the quorum that was quickest so far, and to the others if that does not answer. */
  readonly thrifty: boolean;
  /**
   * How long the loser of a duel waits under `any`, in periods: none 0, fixed 3, exponential 2 plus a random time of up
   * to 1, 2, 4, … 64.
   */
  readonly backoff: string;
  /** Whom acceptors answer: the `proposer`, which informs the learners, or with `broadcast` every learner. */
  readonly learners: string;
  /** Does not propose a slot again if phase 1 shows that a phase-2 quorum has accepted one ballot there. */
  readonly phase1Bypass: boolean;
  /** The first ballots skip phase 1 and need every acceptor in phase 2. If one does not answer, majorities follow. */
  readonly allAboard: boolean;
  /**
   * Range of the failure detector's randomized timeout. A third of its lower end is the period of heartbeats and
   * gossip. 'auto' is [150, 300], or [t, 2 t] where t, five times the plan's largest round trip with a
   * durable write, is longer than 150.
   */
  readonly timeoutMs: 'auto' | readonly [number, number];
  /**
   * α: the most undecided slots in flight, and the slots between the decision of a configuration and its first slot.
   * 'auto' is 1024, or more if the load needs it on this network.
   */
  readonly window: number | 'auto';
  /** Decided slots after which the log on disk is replaced by a state. 'auto': when it has grown by half. */
  readonly checkpointEvery: number | 'auto';
  /** Refuses a change of members unless a quorum of the new members answers, as etcd does. */
  readonly strictReconfigCheck: boolean;
};

export type Settings = ReturnType<typeof settledOptions>;
export type PaxosEnv = Env<Message, Entry, Options>;

export const DEFAULTS: Options = {
  leader: 'stable',
  q1: 'auto',
  q2: 'auto',
  grid: null,
  thrifty: false,
  backoff: 'exponential',
  learners: 'proposer',
  phase1Bypass: false,
  allAboard: false,
  timeoutMs: 'auto',
  window: 'auto',
  checkpointEvery: 'auto',
  strictReconfigCheck: true,
};

const BACKOFFS = ['none', 'fixed', 'exponential'];
const LEARNERS = ['proposer', 'broadcast'];
/** A membership change fills that many slots with no-ops. */
const MAX_WINDOW = 65_536;
const DEFAULT_WINDOW = 1024;
/** Round trips of load that the window has room for. A lost slot holds it up until every acceptor has fetched that. */
const WINDOW_ROUND_TRIPS = { clean: 2, lossy: 6 };

export type Leader =
  | { readonly mode: 'stable' | 'fixed'; readonly node: NodeId }
  | { readonly mode: 'stable' | 'roundRobin' | 'any'; readonly node: null };

/** Returns null if the text names no mode. */
export function leaderOf(text: string): Leader | null {
  if (text === 'stable' || text === 'roundRobin' || text === 'any') return { mode: text, node: null };
  const [mode, node, ...rest] = text.split(':');
  return (mode === 'stable' || mode === 'fixed') && node !== undefined && node !== '' && rest.length === 0
    ? { mode, node }
    : null;
}

/** The node that is the leader for ever, if there is one. */
export function permanentLeader({ mode, node }: Leader): NodeId | null {
  return mode === 'fixed' ? node : null;
}

function resolveLeader(given: string, facts: Facts, problems: Problems): string {
  const refuse = (message: string) => {
    problems.refuse('leader', message);
    return given;
  };
  const leader = leaderOf(given);
  if (leader === null)
    return refuse(
      `is stable, roundRobin, any, or fixed: and a node such as fixed:${facts.members[0] ?? 'n1'}, not ` +
        JSON.stringify(given),
    );
  if (leader.node !== null && !facts.members.includes(leader.node))
    return refuse(`names ${leader.node}; the nodes are ${facts.members.join(', ')}`);
  if (facts.leader === null) return given;
  if (leader.mode === 'any')
    return refuse(`any has no leader that could be pinned to ${facts.leader}: take leader: stable, or pin none`);
  if (leader.mode === 'roundRobin' && facts.leader !== facts.members[0]) {
    return refuse(
      `roundRobin begins with ${facts.members[0]}, but the experiment pins ${facts.leader}: take leader: stable, ` +
        `or pin ${facts.members[0]}`,
    );
  }
  if (leader.node !== null && leader.node !== facts.leader)
    return refuse(`${given} contradicts the experiment, which pins ${facts.leader}: drop one of them`);
  return leader.node === null && leader.mode === 'stable' ? `stable:${facts.leader}` : given;
}

function resolveQuorum(option: 'q1' | 'q2', given: unknown, members: number, problems: Problems): number {
  if (given === 'auto') return majorityOf(members);
  if (typeof given === 'number' && Number.isInteger(given) && given >= 1 && given <= members) return given;
  problems.wrong(option, `auto or a whole number from 1 to ${members} (the nodes)`, given);
  return majorityOf(members);
}

function resolveQuorums(options: Options, members: number, problems: Problems): Pick<Options, 'q1' | 'q2' | 'grid'> {
  const { grid } = options;
  if (grid === null) {
    const sizes = problems.all.length;
    const q1 = resolveQuorum('q1', options.q1, members, problems);
    const q2 = resolveQuorum('q2', options.q2, members, problems);
    const problem = problems.all.length > sizes ? null : quorumProblem({ ...options, q1, q2 }, members);
    if (problem !== null) problems.refuse('q1', problem);
    // 'auto' is not replaced by a number, because a later configuration may have another majority.
    return { q1: options.q1, q2: options.q2, grid };
  }
  const shape = typeof grid === 'string' ? gridOf(grid) : null;
  const fits = shape !== null && shape.rows * shape.columns === members;
  if (shape === null) problems.wrong('grid', 'rows and columns such as 2x3', grid);
  else if (!fits)
    problems.refuse(
      'grid',
      `${grid} has ${shape.rows * shape.columns} places, and there are ${members} nodes: rows times columns must ` +
        `be ${members}`,
    );
  if (options.q1 !== 'auto' || options.q2 !== 'auto')
    problems.refuse('grid', 'says which acceptors are a quorum: leave q1 and q2 out');
  return { q1: 'auto', q2: 'auto', grid };
}

function checkWords(options: Options, problems: Problems): void {
  problems.oneOf('backoff', BACKOFFS, options.backoff, ', ');
  problems.oneOf('learners', LEARNERS, options.learners, ', ');
  const { checkpointEvery } = options;
  if (checkpointEvery !== 'auto' && (!Number.isInteger(checkpointEvery) || checkpointEvery < 1)) {
    problems.wrong('checkpointEvery', 'auto or a whole number of slots from 1 on', checkpointEvery);
  }
}

/** The slots in flight under this load, if each takes `tookMs`. */
function slotsInFlight({ load }: Facts, tookMs: number): number {
  return Math.ceil(load?.connections ?? ((load?.ratePerSecond ?? 0) * tookMs) / 1000);
}

/** The time for phase 2 of the best placed proposer. */
function quickestCommitMs(options: Options, facts: Facts): number {
  const times = (facts.leader === null ? facts.members : [facts.leader]).map((proposer) => {
    const acceptedMs = (acceptor: NodeId) => roundTripMs(facts, proposer, acceptor) + facts.fsyncMs;
    return Math.max(...new Quorums(options).quickest(Infinity, facts.members, acceptedMs).map(acceptedMs));
  });
  return Math.min(...times);
}

function resolveWindow(options: Options, facts: Facts, problems: Problems): number {
  const roundTrips = (facts.loss ?? 0) > 0 ? WINDOW_ROUND_TRIPS.lossy : WINDOW_ROUND_TRIPS.clean;
  const ample = slotsInFlight(facts, roundTrips * (largestRoundTripMs(facts) + 2 * facts.fsyncMs));
  const automatic = Math.min(MAX_WINDOW, 2 ** Math.ceil(Math.log2(Math.max(DEFAULT_WINDOW, ample))));
  const window = options.window === 'auto' ? automatic : options.window;
  if (!Number.isInteger(window) || window < 1 || window > MAX_WINDOW) {
    problems.wrong('window', `auto or a whole number of slots from 1 to ${MAX_WINDOW}`, window);
    return automatic;
  }
  const needed = slotsInFlight(facts, quickestCommitMs(options, facts));
  if (window < needed)
    problems.warn(
      'window',
      `${window} is less than the ${needed} slots that this load keeps in flight: commands will queue` +
        (window < automatic ? `; auto takes ${automatic}` : ''),
    );
  return window;
}

/** Called when a run is planned. */
export function resolve(options: Options, facts: Facts): Resolved<Options> {
  const problems = new Problems();
  const leader = resolveLeader(options.leader, facts, problems);
  const quorums = resolveQuorums(options, facts.members.length, problems);
  const timeoutMs = resolveTimeoutMs('timeoutMs', options.timeoutMs, facts, problems);
  checkWords(options, problems);
  const window = resolveWindow({ ...options, ...quorums }, facts, problems);
  return { options: { ...options, ...quorums, leader, timeoutMs, window }, problems: problems.all };
}

/** The options as a process uses them, also if they were never resolved. */
export function settledOptions(options: Options): Omit<Options, 'leader' | 'timeoutMs' | 'window'> & {
  readonly window: number;
  readonly leader: Leader;
  readonly timeoutMs: readonly [number, number];
} {
  return {
    ...options,
    leader: leaderOf(options.leader) ?? { mode: 'stable', node: null },
    window: options.window === 'auto' ? DEFAULT_WINDOW : options.window,
    timeoutMs: options.timeoutMs === 'auto' ? DEFAULT_TIMEOUT_MS : options.timeoutMs,
  };
}

export function leadership(options: Options): Leadership {
  return leaderOf(options.leader)?.mode === 'any' ? 'none' : 'stable';
}

/**
 * Under `fixed`, only the lost node itself could propose what it waits for. A quorum larger than a majority may need
 * the lost node.
 */
export function survivesLostDisk(options: Options): boolean {
  const { leader, q1, q2, grid } = settledOptions(options);
  return leader.mode !== 'fixed' && q1 === 'auto' && q2 === 'auto' && grid === null;
}
