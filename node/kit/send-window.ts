// Limits the bytes in flight on one link, so that bulk data fills the link but not its queue, where heartbeats would
// wait behind it. The window follows the queueing delay, as in LEDBAT (RFC 6817). A window that halved on every loss
// would take a lossy link for a full one.

const MIN_BYTES = 8_192;
const START_BYTES = 32_768;
const MAX_BYTES = 2 ** 26;
/** The queueing delay may be one round trip, so that neither jitter nor a burst passes for a full link, or this. */
const MIN_QUEUE_MS = 25;
/** With fewer messages in a window, the link would be idle while an answer is on its way. */
const MESSAGES = 4;

export class SendWindow {
  /** There is no limit until the link shows a queue, or restart() is called. */
  bytes = MAX_BYTES;
  /** The round trip without a queue. */
  baseMs = Infinity;
  lastMs = 0;

  /** Call it before a backlog is sent over a link of unknown speed. The window then doubles in each round trip. */
  restart(): void {
    this.bytes = Math.min(this.bytes, START_BYTES);
  }

  /** How large the next message may be, or 0 if it has to wait. A single larger item may still be sent. */
  roomFor(inFlightBytes: number): number {
    return inFlightBytes < this.bytes ? this.bytes / MESSAGES : 0;
  }

  /** `inFlightBytes` were in flight when the message left, including its own `bytes`. */
  answered(bytes: number, tookMs: number, inFlightBytes: number): void {
    // One late answer is no queue.
    const delayMs = Math.min(tookMs, this.lastMs);
    this.lastMs = tookMs;
    this.baseMs = Math.min(this.baseMs, tookMs);
    const targetMs = this.baseMs + Math.max(MIN_QUEUE_MS, this.baseMs);
    if (delayMs <= targetMs) {
      if (2 * inFlightBytes >= this.bytes) this.bytes = Math.min(MAX_BYTES, this.bytes + bytes);
      return;
    }
    // So little in flight builds no queue: the path itself has become slower.
    if (inFlightBytes <= MIN_BYTES + bytes) this.baseMs = delayMs;
    else this.bytes = Math.max(MIN_BYTES, Math.min(this.bytes, (inFlightBytes * targetMs) / delayMs));
  }

  /** A short queue overflows without a noticeable delay. The window stops growing where half is lost. */
  lost(bytes: number): void {
    this.bytes = Math.max(MIN_BYTES, this.bytes - bytes);
  }
}
