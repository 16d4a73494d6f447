// The leader's side of a membership change (paper §6, dissertation §4). There is one change at a time, in three phases:
//
//   catching up   new members receive the log in rounds, without a vote (§4.2.1)
//   on the way    C_old,new; or with `membership: single` configurations that differ by one member each
//   C_new         carries the command, whose commit answers the client
//
// Each configuration is appended when the one before it is committed, also by a later leader, who finds in it where the
// change leads. This class says what to append; the leader appends it.

import { assert } from '../../assert.ts';
import type { Command, NodeId, Reconfigure } from '../../contract.ts';
import type { Configuration, Membership } from './configurations.ts';
import type { DurableLog } from './log.ts';
import type { Progress } from './progress.ts';

/** A new server that is still far behind after this many rounds is too slow for the load. */
const MAX_ROUNDS = 10;
/** A new server that is silent for this many of the longest election timeouts is considered dead. */
const SILENT_TIMEOUTS = 4;

type CatchingUp = {
  readonly command: Command;
  readonly goal: Membership;
  /** Those who get a vote, and may lack entries. */
  readonly added: readonly NodeId[];
  readonly round: number;
  /** The index that all of them have to reach in this round. */
  readonly upTo: number;
  /** Start of this round. */
  readonly sinceMs: number;
};

export class MembershipChange {
  readonly leader: NodeId;
  readonly timeoutMs: readonly [number, number];
  readonly oneByOne: boolean;
  catchingUp: CatchingUp | null = null;

  constructor(leader: NodeId, timeoutMs: readonly [number, number], oneByOne: boolean) {
    this.leader = leader;
    this.timeoutMs = timeoutMs;
    this.oneByOne = oneByOne;
  }

  /** Servers that receive entries because they may become members. */
  get joining(): readonly NodeId[] {
    return this.catchingUp?.added ?? [];
  }

  /** Begins a change. Returns why it cannot begin, or null; 'known' means that this change is on its way already. */
  begin(command: Command, op: Reconfigure, log: DurableLog, nowMs: number): 'busy' | 'malformed' | 'known' | null {
    const { latest } = log.configurations;
    if (this.catchingUp?.command.id === command.id || latest?.configuration.change?.id === command.id) return 'known';
    const current = log.committedConfiguration;
    if (this.catchingUp !== null || current === null || current.change !== undefined) return 'busy';
    const goal = goalOf(current, op);
    if (goal === null) return 'malformed';
    const added = goal.members.filter((id) => !current.members.includes(id));
    this.catchingUp = { command, goal, added, round: 1, upTo: log.lastIndex, sinceMs: nowMs };
    return null;
  }

  /**
   * A round replicates what the log contained when the round began. After a round that took less than an election
   * timeout, the new servers lack no more than that, so the change may begin. Returns the configuration to append, null
   * while they catch up, or 'busy' when they are too slow.
   */
  endRound(log: DurableLog, matchOf: (id: NodeId) => number, nowMs: number): Configuration | 'busy' | null {
    const { catchingUp } = this;
    if (catchingUp === null || catchingUp.added.some((id) => matchOf(id) < catchingUp.upTo)) return null;
    const { round, sinceMs } = catchingUp;
    if (nowMs - sinceMs < this.timeoutMs[0]) {
      const first = this.firstStep(log);
      this.catchingUp = null;
      return first;
    }
    if (round === MAX_ROUNDS) return 'busy';
    this.catchingUp = { ...catchingUp, round: round + 1, upTo: log.lastIndex, sinceMs: nowMs };
    return null;
  }

  /** Whether a new server has been silent for so long that the change is given up. */
  isHopeless(progressOf: (id: NodeId) => Progress, nowMs: number): boolean {
    const silentSinceMs = nowMs - SILENT_TIMEOUTS * this.timeoutMs[1];
    return this.joining.some((id) => progressOf(id).lastContactMs < silentSinceMs);
  }

  /** The first configuration of the change whose members are catching up. */
  firstStep({ committedConfiguration: from }: DurableLog): Configuration {
    assert(this.catchingUp !== null && from !== null, 'a change begins from a committed configuration');
    const { goal, command: change } = this.catchingUp;
    const isSame = from.members.length === goal.members.length && from.members.every((id) => goal.members.includes(id));
    return this.oneByOne || isSame ? this.stepTowards(from, goal, change) : { ...goal, old: from.members, change };
  }

  /** Adds or removes one member. The leader goes last, so that it can finish the change. */
  stepTowards(from: Membership, goal: Membership, change: Command): Configuration {
    const missing = goal.members.filter((id) => !from.members.includes(id));
    const leaving = from.members.filter((id) => !goal.members.includes(id));
    if (missing.length + leaving.length <= 1) return goal;
    const removed = leaving.find((id) => id !== this.leader) ?? leaving[0];
    const members =
      missing[0] === undefined ? from.members.filter((id) => id !== removed) : [...from.members, missing[0]];
    return { ...goal, members, goal, change };
  }

  /** What follows on this committed configuration, or null if it is the last one of its change. */
  next(committed: Configuration): { readonly configuration: Configuration; readonly command: Command | null } | null {
    const { members, learners, old, goal, change } = committed;
    if (change === undefined) return null;
    const target: Membership = goal ?? { members, ...(learners === undefined ? {} : { learners }) };
    const configuration: Configuration = old === undefined ? this.stepTowards(committed, target, change) : target;
    return { configuration, command: configuration.change === undefined ? change : null };
  }
}

/** Returns null where the operation does not fit the present members. */
function goalOf(current: Membership, { add, remove, learn = [] }: Reconfigure): Membership | null {
  const { members, learners: before = [] } = current;
  const isHere = (id: NodeId) => members.includes(id) || before.includes(id);
  const changed = [...add, ...remove, ...learn];
  const next = [...members.filter((id) => !changed.includes(id)), ...add];
  const learners = [...before.filter((id) => !changed.includes(id)), ...learn];
  if (next.length === 0 || add.some((id) => members.includes(id)) || !remove.every(isHere)) return null;
  if (learn.some((id) => before.includes(id))) return null;
  return { members: next, ...(learners.length === 0 ? {} : { learners }) };
}
