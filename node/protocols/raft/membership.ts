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
import { majorityOf } from '../../kit/quorum.ts';
import type { Configuration, Membership } from './configurations.ts';
import type { Followers } from './followers.ts';
import type { DurableLog } from './log.ts';
import type { RaftEnv } from './messages.ts';
import type { Settings } from './options.ts';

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
  readonly env: RaftEnv;
  readonly log: DurableLog;
  readonly followers: Followers;
  readonly timeoutMs: readonly [number, number];
  readonly oneByOne: boolean;
  readonly needsLiveQuorum: boolean;
  catchingUp: CatchingUp | null = null;

  constructor(
    env: RaftEnv,
    log: DurableLog,
    followers: Followers,
    timeoutMs: readonly [number, number],
    settings: Settings,
  ) {
    this.env = env;
    this.log = log;
    this.followers = followers;
    this.timeoutMs = timeoutMs;
    this.oneByOne = settings.membership === 'single';
    this.needsLiveQuorum = settings.strictReconfigCheck;
  }

  /** Servers that receive entries because they may become members. */
  get joining(): readonly NodeId[] {
    return this.catchingUp?.added ?? [];
  }

  /** Begins a change. Returns why it cannot begin, or null; 'known' means that this change is on its way already. */
  begin(command: Command, op: Reconfigure): 'busy' | 'malformed' | 'known' | null {
    const { log } = this;
    const { latest } = log.configurations;
    if (this.catchingUp?.command.id === command.id || latest?.configuration.change?.id === command.id) return 'known';
    const current = log.committedConfiguration;
    if (this.catchingUp !== null || current === null || current.change !== undefined) return 'busy';
    const goal = goalOf(current, op);
    if (goal === null) return 'malformed';
    const added = goal.members.filter((id) => !current.members.includes(id));
    this.catchingUp = { command, goal, added, round: 1, upTo: log.lastIndex, sinceMs: this.env.now() };
    return null;
  }

  /**
   * A round replicates what the log contained when the round began. After a round that took less than an election
   * timeout, the new servers lack no more than that, so the change may begin. Returns the configuration to append, null
   * while they catch up, or 'busy' when they are too slow.
   */
  endRound(): Configuration | 'busy' | null {
    const { catchingUp, followers } = this;
    if (catchingUp === null) return null;
    const { added, goal, round, sinceMs, upTo } = catchingUp;
    if (added.some((id) => followers.of(id).matchIndex < upTo)) return null;
    if (this.lacksQuorum(goal, (id) => this.isLive(id))) return null;
    const nowMs = this.env.now();
    // Distance is no lag: even a server that has everything needs a round trip to say so.
    const distanceMs = Math.max(0, ...added.map((id) => followers.of(id).distanceMs));
    if (nowMs - sinceMs < this.timeoutMs[0] + distanceMs) {
      const first = this.firstStep();
      this.catchingUp = null;
      return first;
    }
    if (round === MAX_ROUNDS) return 'busy';
    this.catchingUp = { ...catchingUp, round: round + 1, upTo: this.log.lastIndex, sinceMs: nowMs };
    return null;
  }

  /** Whether a new server, or too many of those that stay, have been silent for so long that the change is given up. */
  get isHopeless(): boolean {
    const { catchingUp, followers, env } = this;
    if (catchingUp === null) return false;
    const { added, goal } = catchingUp;
    const longestMs = this.timeoutMs[1];
    if (added.some((id) => followers.of(id).lastContactMs < env.now() - SILENT_TIMEOUTS * longestMs)) return true;
    const mayLive = (id: NodeId) =>
      id === env.self || added.includes(id) || followers.hasAnsweredSince(id, env.now() - longestMs);
    return this.lacksQuorum(goal, mayLive);
  }

  /** A configuration applies once it is appended. Without a live majority it could be neither committed nor undone. */
  lacksQuorum({ members }: Membership, isLive: (id: NodeId) => boolean): boolean {
    return this.needsLiveQuorum && members.filter(isLive).length < majorityOf(members.length);
  }

  /** A new leader counts everybody as heard, so this also asks for an acknowledgement. */
  isLive(id: NodeId): boolean {
    const { env, followers } = this;
    if (id === env.self) return true;
    return followers.hasAnsweredSince(id, env.now() - this.timeoutMs[0]) && followers.of(id).matchIndex > 0;
  }

  /** The first configuration of the change whose members are catching up. */
  firstStep(): Configuration {
    const from = this.log.committedConfiguration;
    assert(this.catchingUp !== null && from !== null, 'a change begins from a committed configuration');
    const { goal, command: change } = this.catchingUp;
    const isSame = from.members.length === goal.members.length && from.members.every((id) => goal.members.includes(id));
    return this.oneByOne || isSame ? this.stepTowards(from, goal, change) : { ...goal, old: from.members, change };
  }

  /** Adds or removes one member. Silent ones go first, to keep a quorum, and the leader last, to finish the change. */
  stepTowards(from: Membership, goal: Membership, change: Command): Configuration {
    const missing = goal.members.filter((id) => !from.members.includes(id));
    const leaving = from.members.filter((id) => !goal.members.includes(id));
    if (missing.length + leaving.length <= 1) return goal;
    const removed = leaving.find((id) => !this.isLive(id)) ?? leaving.find((id) => id !== this.env.self) ?? leaving[0];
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
