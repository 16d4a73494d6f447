// What a leader knows of the others: the progress of each, and who counts towards a quorum.
//
// A server that returns with an empty disk has forgotten its votes and its acknowledgements, so it must not vote again
// before no election and no commit can depend on them:
//
//   1  The server draws a number, writes it down, and puts it into its replies. It grants no votes.
//   2  A leader that sees a new number forgets what it knew of this follower, does not count it, and appends a no-op.
//   3  The no-op is committed by a majority without this server. It is in the leader's own term and younger than the
//      loss, so this majority votes for no log without it. Hence no candidate can be elected with a vote that the
//      server gave before, and every entry that was committed with its help comes before the no-op.
//   4  When the server has stored the no-op, the leader tells it that it has recovered.
//
// If a majority loses its disks, no leader can do this, and there is no service.

import { assert } from '../../assert.ts';
import type { NodeId } from '../../contract.ts';
import type { DurableLog } from './log.ts';
import type { Accepted, RaftEnv, Refused } from './messages.ts';
import { Progress } from './progress.ts';
import type { Limits } from './window.ts';

export class Followers {
  readonly env: RaftEnv;
  readonly log: DurableLog;
  readonly limits: Limits;
  /** Everybody who receives entries: members, learners, and servers that are joining or leaving. */
  ids: readonly NodeId[] = [];
  progress = new Map<NodeId, Progress>();

  constructor(env: RaftEnv, log: DurableLog, limits: Limits) {
    this.env = env;
    this.log = log;
    this.limits = limits;
  }

  /**
   * Call it when the configurations in force change, when one is committed, and when servers begin to catch up. New
   * ones receive the last entry at once, and their replies show where their logs end.
   */
  update(joining: readonly NodeId[], nextIndex = this.log.lastIndex): void {
    const receivers = new Set([...this.log.configurations.receivers(this.log.commitIndex), ...joining]);
    receivers.delete(this.env.self);
    this.ids = [...receivers];
    for (const id of this.progress.keys()) if (!receivers.has(id)) this.progress.delete(id);
    for (const id of this.ids) {
      if (!this.progress.has(id)) this.progress.set(id, new Progress(nextIndex, this.limits, this.env.now()));
    }
  }

  of(id: NodeId): Progress {
    const progress = this.progress.get(id);
    assert(progress !== undefined, 'a leader knows each of its followers');
    return progress;
  }

  /** Up to which index this follower counts towards a commit. */
  matchOf(id: NodeId): number {
    const progress = this.of(id);
    return this.hasVote(progress) ? progress.matchIndex : 0;
  }

  hasAnsweredSince(id: NodeId, sinceMs: number): boolean {
    const progress = this.progress.get(id);
    return progress !== undefined && progress.lastContactMs >= sinceMs && this.hasVote(progress);
  }

  /** Whether a follower counts towards a quorum: not before it holds what was committed when it lost its disk. */
  hasVote({ matchIndex, recovery }: Progress): boolean {
    return recovery === null || Math.min(matchIndex, this.log.commitIndex) >= recovery.upTo;
  }

  /**
   * Compares the number of a recovery in a reply with what is known. Returns 'new' for a recovery that has just begun:
   * the leader then has to append a no-op. Returns 'recovered' when the follower may vote again, and 'old' for a reply
   * from its life before it lost its disk, which says nothing.
   */
  noteRecovery(from: NodeId, reply: Accepted | Refused): 'new' | 'recovered' | 'old' | null {
    const progress = this.progress.get(from);
    if (progress === undefined) return null;
    if (reply.recovery === undefined) return this.hasVote(progress) ? null : 'old';
    if (reply.recovery === progress.recovery?.number) return this.hasVote(progress) ? 'recovered' : null;
    const nextIndex = 1 + (reply.success ? reply.matchIndex : reply.prevLogIndex);
    const anew = new Progress(nextIndex, this.limits, this.env.now());
    anew.window.restart();
    anew.recovery = { number: reply.recovery, upTo: this.log.lastIndex + 1 };
    this.progress.set(from, anew);
    return 'new';
  }

  /** The voter with the longest log among those heard since then, which could lead soonest. Null if there is none. */
  successor(sinceMs: number): NodeId | null {
    const ready = this.ids.filter((id) => this.log.configurations.isVoter(id) && this.hasAnsweredSince(id, sinceMs));
    return ready.sort((a, b) => this.of(b).matchIndex - this.of(a).matchIndex)[0] ?? null;
  }
}
