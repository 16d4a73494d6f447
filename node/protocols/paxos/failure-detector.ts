// Detects a failed leader under `stable` and `roundRobin`, by a randomized timeout. The leader itself watches whether a
// phase-2 quorum still answers. A wrong guess costs an unnecessary phase 1, but never safety.

import type { NodeId } from '../../contract.ts';
import type { PaxosEnv } from './options.ts';

export class FailureDetector {
  readonly env: PaxosEnv;
  readonly timeoutMs: readonly [number, number];
  /** Between two heartbeats. */
  readonly periodMs: number;
  leader: NodeId | null;
  /** The highest ballot in which a leader was heard. */
  leaderBallot = 0;
  /** When another leader was last heard. */
  heardMs = -Infinity;
  /** When each other acceptor last answered this node's ballot. */
  answeredMs = new Map<NodeId, number>();

  constructor(env: PaxosEnv, timeoutMs: readonly [number, number], leader: NodeId | null) {
    this.env = env;
    this.timeoutMs = timeoutMs;
    this.periodMs = timeoutMs[0] / 3;
    this.leader = leader;
  }

  /**
   * Restarts the time after which this node campaigns. `turns` is its place in the order of succession, or null if
   * there is none; then the timeout is random.
   */
  wait(turns: number | null): void {
    const [shortest, longest] = this.timeoutMs;
    this.env.setTimer(
      'election',
      turns === null ? shortest + this.env.random() * (longest - shortest) : turns * shortest,
    );
  }

  follow(leader: NodeId, ballot: number): void {
    this.leader = leader;
    this.leaderBallot = ballot;
    this.heardMs = this.env.now();
  }

  /** Whether another leader was heard within the shortest timeout. */
  get hearsLeader(): boolean {
    return this.leader !== null && this.env.now() - this.heardMs < this.timeoutMs[0];
  }

  /** Called when this node becomes the leader. */
  lead(ballot: number, others: readonly NodeId[]): void {
    this.leader = this.env.self;
    this.leaderBallot = ballot;
    this.env.clearTimer('election');
    const nowMs = this.env.now();
    for (const member of others) this.answeredMs.set(member, nowMs);
  }

  answered(from: NodeId): void {
    if (from !== this.env.self) this.answeredMs.set(from, this.env.now());
  }

  /** Whether the member answered within the longest timeout. Always true for this node. */
  hears(member: NodeId): boolean {
    return member === this.env.self || (this.answeredMs.get(member) ?? -Infinity) >= this.env.now() - this.timeoutMs[1];
  }
}
