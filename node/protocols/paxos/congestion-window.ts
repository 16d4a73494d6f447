// Limits the values in flight while the quorum's links or disks are overloaded. Delay is the signal, because random
// loss says nothing about what a link carries.

const MIN_SIZE = 32;

export class CongestionWindow {
  readonly limit: number;
  size: number;
  /** How long a value takes to be chosen without queues, as far as known, and how long the latest one took. */
  baseMs: number | null = null;
  latestMs: number | null = null;

  constructor(limit: number) {
    this.limit = limit;
    this.size = limit;
  }

  /** The time after which a value in flight is late. */
  lateMs(periodMs: number): number {
    return Math.max(1.5 * periodMs, 2 * (this.baseMs ?? 0) + periodMs / 2);
  }

  /** Each value that is chosen quickly makes room for one more, which doubles the window in a round trip. */
  chosen(tookMs: number, periodMs: number): void {
    this.latestMs = tookMs;
    this.baseMs = Math.min(this.baseMs ?? tookMs, tookMs);
    if (tookMs < Math.max(periodMs, 1.5 * this.baseMs)) this.size = Math.min(this.limit, this.size + 1);
  }

  /** Called once per period. Halves the window if many values are late, and lets it grow otherwise. */
  adjust(late: number, inFlight: number): void {
    const isCongested = 4 * late > inFlight;
    // A delay that remains with the smallest window is no queue of this node's making: the network has become slower.
    if (isCongested && this.size <= MIN_SIZE) this.baseMs = this.latestMs;
    const next = isCongested ? Math.max(MIN_SIZE, Math.floor(this.size / 2)) : Math.ceil(this.size * 1.25);
    this.size = Math.min(this.limit, next);
  }
}
