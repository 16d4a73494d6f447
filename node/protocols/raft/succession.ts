// How a leader hands leadership over (dissertation §3.10): it holds new commands back, brings the successor up to date
// and lets it campaign at once. If that does not succeed within an election timeout, it goes on leading.

import type { Command, NodeId } from '../../contract.ts';

/** The pause before a return to a preferred leader doubles at most this often. */
const MAX_DOUBLINGS = 6;

/**
 * How often a server has tried to return leadership to each preferred leader since it last saw that one lead. It
 * outlives the term, because a successor that campaigns and loses ends the term too.
 */
export type Attempts = Map<NodeId, number>;

export class Succession {
  /** After so long without success, the leader goes on. */
  readonly patienceMs: number;
  /** Before the first return to a preferred leader. */
  readonly pauseMs: number;
  readonly preferredLeaders: readonly NodeId[];
  readonly attempts: Attempts;
  to: NodeId | null = null;
  held: Command[] = [];
  /** The last index that the successor was told since the last heartbeat. */
  toldIndex: number | null = null;
  sinceMs: number;

  constructor(
    timeoutMs: readonly [number, number],
    preferredLeaders: readonly NodeId[],
    attempts: Attempts,
    nowMs: number,
  ) {
    this.patienceMs = timeoutMs[0];
    this.pauseMs = 2 * timeoutMs[1];
    this.preferredLeaders = preferredLeaders;
    this.attempts = attempts;
    this.sinceMs = nowMs;
  }

  /** Returns false if leadership is being handed over already. */
  begin(to: NodeId, nowMs: number): boolean {
    if (this.to !== null) return false;
    this.to = to;
    this.toldIndex = null;
    this.sinceMs = nowMs;
    return true;
  }

  /** Returns whether the successor has to be told this last index, and notes that it is. */
  tells(lastIndex: number): boolean {
    if (this.toldIndex === lastIndex) return false;
    this.toldIndex = lastIndex;
    return true;
  }

  /** Returns the commands that were held back, if the attempt is given up now. */
  heartbeat(nowMs: number): readonly Command[] | null {
    this.toldIndex = null;
    if (this.to === null || nowMs - this.sinceMs < this.patienceMs) return null;
    const { held } = this;
    this.to = null;
    this.held = [];
    return held;
  }

  /**
   * The best of the preferred leaders that is ready, unless the present leader is as good. Counts as an attempt, which
   * doubles the pause before the next one.
   */
  preferred(leader: NodeId, isReady: (id: NodeId) => boolean, nowMs: number): NodeId | null {
    if (this.to !== null) return null;
    const attemptsOf = (id: NodeId) => this.attempts.get(id) ?? 0;
    const isDue = (id: NodeId) => nowMs - this.sinceMs >= this.pauseMs * 2 ** attemptsOf(id);
    const best = this.preferredLeaders.find((id) => id === leader || (isDue(id) && isReady(id)));
    if (best === undefined || best === leader) return null;
    this.attempts.set(best, Math.min(attemptsOf(best) + 1, MAX_DOUBLINGS));
    return best;
  }
}
