// The proposals that are on their way to one acceptor: which of them are lost, and whether the acceptor keeps up.
//
// Loss is detected by time, as in TCP's RACK (RFC 8985). A proposal is lost if its answer is overdue and the acceptor
// has answered a later one. Without such an answer the link may be full or down, so only one probe is sent, with
// exponential back-off. The answer to the probe then shows what else is lost.

import { RoundTrip } from '../../kit/round-trip.ts';

export class Stream {
  readonly roundTrip: RoundTrip;
  /** When each unanswered slot was last sent, oldest first. */
  sentMs = new Map<number, number>();
  /** Slots that wait to be sent again. */
  due = new Set<number>();
  /** The bytes sent again since the last answer. They are limited, or a lost burst would be lost again as a burst. */
  resentBytes = 0;
  /** The latest time of sending among the answered proposals. */
  deliveredMs = -Infinity;
  /** The last answer or probe, from which the retransmission timeout counts. */
  restartedMs = -Infinity;
  /** The highest slot that the acceptor has answered, or from which on it is expected to; null before the first. */
  answeredTo: number | null = null;
  /** Since when it is down, behind or overloaded. It gets new proposals only if no quorum is possible without it. */
  lagsSinceMs: number | null = null;
  /** Whether it has not answered since a timeout. */
  isSilent = false;

  constructor(roundTrip: RoundTrip) {
    this.roundTrip = roundTrip;
  }

  get lags(): boolean {
    return this.lagsSinceMs !== null;
  }

  /** Called for a new ballot. Only the round trip is kept. */
  reset(): void {
    this.sentMs.clear();
    this.due.clear();
    this.resentBytes = 0;
    this.answeredTo = null;
    this.lagsSinceMs = null;
  }

  sent(slot: number, nowMs: number): void {
    this.answeredTo ??= slot - 1;
    this.due.delete(slot);
    this.sentMs.delete(slot);
    this.sentMs.set(slot, nowMs);
  }

  accepted(slot: number): void {
    this.sentMs.delete(slot);
    this.due.delete(slot);
    this.answeredTo = Math.max(this.answeredTo ?? 0, slot);
  }

  /** An answer has arrived to a proposal that was sent at `sentMs`. */
  answered(sentMs: number, nowMs: number): void {
    this.measured(nowMs - sentMs);
    this.deliveredMs = Math.max(this.deliveredMs, sentMs);
    this.restartedMs = nowMs;
    this.resentBytes = 0;
  }

  measured(tookMs: number): void {
    this.roundTrip.sample(tookMs);
    this.isSilent = false;
  }

  /**
   * Moves lost slots to `due`, and forgets those that are no longer `wanted`. Returns when to look again, which is now
   * or earlier after a timeout, or Infinity if nothing is unanswered.
   */
  findLost(wanted: { has(slot: number): boolean }, nowMs: number): number {
    for (const [slot, sentMs] of this.sentMs) {
      if (wanted.has(slot)) {
        if (sentMs >= this.deliveredMs) return Math.max(sentMs, this.restartedMs) + this.roundTrip.timeoutMs;
        const lostMs = sentMs + this.roundTrip.baseTimeoutMs;
        if (lostMs > nowMs) return lostMs;
        this.due.add(slot);
      }
      this.sentMs.delete(slot);
    }
    this.resentBytes = 0;
    return Infinity;
  }

  timedOut(nowMs: number): void {
    this.roundTrip.backOff();
    this.restartedMs = nowMs;
    this.isSilent = true;
  }

  /** The acceptor has caught up, and gets the proposals from now on. Its link may have become slower for good. */
  resume(): void {
    if (!this.lags) return;
    this.lagsSinceMs = null;
    this.answeredTo = null;
    this.roundTrip.minMs = this.roundTrip.smoothedMs ?? Infinity;
  }
}
