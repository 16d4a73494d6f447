// Estimates the round trip to one peer, and from it when an unanswered message counts as lost (RFC 6298).
//
// Feed it only answers that belong to a known copy of a message: one that was sent once, or whose answer echoes when it
// was sent. Otherwise a late answer to the first copy passes for a quick one to the second (Karn's rule).

/** RFC 6298's alpha and beta. */
const MEAN_GAIN = 1 / 8;
const DEVIATION_GAIN = 1 / 4;
/** An emulated link has no variance, and a timeout of exactly one round trip would race with every answer. */
const MIN_MARGIN = 1 / 8;
const MIN_MARGIN_MS = 2;
const MAX_DOUBLINGS = 16;

export class RoundTrip {
  readonly initialMs: number;
  readonly maxMs: number;
  /** Null until the first sample. */
  smoothedMs: number | null = null;
  deviationMs = 0;
  /** The shortest sample: the round trip without queues. */
  minMs = Infinity;
  /** Timeouts since the last sample. */
  timeouts = 0;

  /** initialMs: the timeout before the first sample. maxMs: where the back-off ends. */
  constructor(initialMs: number, maxMs: number) {
    this.initialMs = initialMs;
    this.maxMs = maxMs;
  }

  /** Records a measured round trip, which also ends the back-off. */
  sample(tookMs: number): void {
    if (!(tookMs >= 0 && tookMs < Infinity)) return;
    this.timeouts = 0;
    this.minMs = Math.min(this.minMs, tookMs);
    if (this.smoothedMs === null) {
      this.smoothedMs = tookMs;
      this.deviationMs = tookMs / 2;
      return;
    }
    this.deviationMs += DEVIATION_GAIN * (Math.abs(tookMs - this.smoothedMs) - this.deviationMs);
    this.smoothedMs += MEAN_GAIN * (tookMs - this.smoothedMs);
  }

  /** Call it on a timeout. It doubles the next one: on a full link the first copy is late, not lost. */
  backOff(): void {
    this.timeouts = Math.min(this.timeouts + 1, MAX_DOUBLINGS);
  }

  /** Ends the back-off without a sample, for an answer that shows progress but cannot be timed. */
  resetBackOff(): void {
    this.timeouts = 0;
  }

  /** How long an answer may take, without back-off. */
  get baseTimeoutMs(): number {
    const { smoothedMs } = this;
    if (smoothedMs === null) return this.initialMs;
    return smoothedMs + Math.max(4 * this.deviationMs, MIN_MARGIN * smoothedMs, MIN_MARGIN_MS);
  }

  /** How long to wait before sending again. maxMs limits the back-off, never the estimate itself. */
  get timeoutMs(): number {
    const baseMs = this.baseTimeoutMs;
    return Math.max(baseMs, Math.min(this.maxMs, baseMs * 2 ** this.timeouts));
  }
}
