// Exponential back-off for sending a node the same part of a log again. On a full link the first copy is late, not
// lost. Copies at a fixed period would keep the link full long after the load that filled it has ended.

import type { NodeId } from '../contract.ts';

/** Shorter than usual periods, so that single losses are repaired as soon as without it. */
const FIRST_WAIT_MS = 25;
const LONGEST_WAIT_MS = 800;

type Sent = { readonly first: number; readonly last: number; readonly atMs: number; readonly waitMs: number };

export class Repeats {
  sent = new Map<NodeId, Sent>();

  /** Whether the places from `first` to `last` may be sent now. If so, they count as sent. */
  admit(to: NodeId, first: number, last: number, nowMs: number): boolean {
    const before = this.sent.get(to);
    const isRepeat = before !== undefined && first <= before.last;
    if (isRepeat && nowMs < before.atMs + before.waitMs) return false;
    // The link is hardly empty after one answer, so the wait falls no faster than it rose.
    const waitMs =
      isRepeat && first <= before.first
        ? Math.min(LONGEST_WAIT_MS, 2 * before.waitMs || FIRST_WAIT_MS)
        : Math.floor((before?.waitMs ?? 0) / 2);
    this.sent.set(to, { first, last, atMs: nowMs, waitMs });
    return true;
  }
}
