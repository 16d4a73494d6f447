// How a leader hands leadership over (dissertation §3.10): it holds new commands back, brings the successor up to date
// and lets it campaign at once. If that does not succeed within an election timeout, it goes on leading.

import type { Command, NodeId } from '../../contract.ts';

export class Succession {
  /** After so long without success, the leader goes on. */
  readonly patienceMs: number;
  readonly preferredLeaders: readonly NodeId[];
  to: NodeId | null = null;
  held: Command[] = [];
  isTold = false;
  sinceMs: number;
  /** Each attempt in vain doubles the time until the next return to a preferred leader. */
  pauseMs: number;

  constructor(timeoutMs: readonly [number, number], preferredLeaders: readonly NodeId[], nowMs: number) {
    this.patienceMs = timeoutMs[0];
    this.pauseMs = 2 * timeoutMs[1];
    this.preferredLeaders = preferredLeaders;
    this.sinceMs = nowMs;
  }

  /** Returns false if leadership is being handed over already. */
  begin(to: NodeId, nowMs: number): boolean {
    if (this.to !== null) return false;
    this.to = to;
    this.isTold = false;
    this.sinceMs = nowMs;
    return true;
  }

  /** Returns the successor if it has not been told since the last heartbeat. */
  untold(): NodeId | null {
    if (this.to === null || this.isTold) return null;
    this.isTold = true;
    return this.to;
  }

  /** Returns the commands that were held back, if the attempt is given up now. */
  heartbeat(nowMs: number): readonly Command[] | null {
    this.isTold = false;
    if (this.to === null || nowMs - this.sinceMs < this.patienceMs) return null;
    const { held } = this;
    this.to = null;
    this.held = [];
    this.pauseMs *= 2;
    return held;
  }

  /** The best of the preferred leaders that is ready, unless the present leader is as good. */
  preferred(leader: NodeId, isReady: (id: NodeId) => boolean, nowMs: number): NodeId | null {
    if (this.to !== null || nowMs - this.sinceMs < this.pauseMs) return null;
    const best = this.preferredLeaders.find((id) => id === leader || isReady(id));
    return best === undefined || best === leader ? null : best;
  }
}
