// The unacknowledged messages to one follower, and which of them are lost. As in RACK-TLP (RFC 8985):
//
//   overtaken   A later message has arrived, and this one has had a round trip and a margin for reordering. It is lost.
//   timeout     Nothing later has arrived. Only the oldest message is sent again, ever more rarely: the others may just
//               be queued. The answer to it shows which of them were overtaken.

import type { RoundTrip } from '../../kit/round-trip.ts';
import type { Accepted, Range } from './messages.ts';

/** Added to a timeout. A follower answers after a flush, which may have to wait for the one before it. */
const FLUSH_MARGIN_MS = 10;

export type Sent = {
  readonly first: number;
  readonly last: number;
  readonly bytes: number;
  readonly atMs: number;
  readonly isResend: boolean;
};
export type InFlight = Sent & {
  /** What was in flight once this message had left. */
  readonly flightBytes: number;
  /** What had left before it at the same moment. */
  readonly burstBytes: number;
};

export class Flight {
  readonly roundTrip: RoundTrip;
  /** In the order of sending. */
  messages: InFlight[] = [];
  bytes = 0;
  resends = 0;
  /** How many messages at the front were sent before one that has arrived. */
  overtaken = 0;
  /** No timeout before this time. */
  patientUntilMs = 0;

  constructor(roundTrip: RoundTrip) {
    this.roundTrip = roundTrip;
  }

  add({ first, last, bytes, atMs, isResend }: Sent): void {
    const before = this.messages.at(-1);
    const burstBytes = before?.atMs === atMs ? before.burstBytes + before.bytes : 0;
    this.bytes += bytes;
    if (isResend) this.resends++;
    this.messages.push({ first, last, bytes, atMs, isResend, flightBytes: this.bytes, burstBytes });
  }

  /** Removes what has arrived. Returns the message that this reply answers, if that is certain (Karn's rule). */
  acknowledge({ matchIndex, held = [], sentMs }: Accepted, nowMs: number): InFlight | null {
    const { messages, roundTrip } = this;
    const isInOrder = this.resends === 0 && held.length === 0 && sentMs === undefined;
    let answered: InFlight | null = null;
    let overtaken = 0;
    let kept = 0;
    let seen = 0;
    for (const message of messages) {
      if (isInOrder && message.last > matchIndex) break;
      if (message.last <= matchIndex || covers(held, message)) {
        this.forget(message);
        if (sentMs === undefined ? !message.isResend : message.atMs === sentMs) answered = message;
        if (!message.isResend || message.atMs === sentMs) overtaken = kept;
      } else {
        messages[kept++] = message;
        if (seen < this.overtaken || message.atMs < (sentMs ?? -Infinity)) overtaken = kept;
      }
      seen++;
    }
    messages.splice(kept, seen - kept);
    this.overtaken = overtaken + Math.max(0, this.overtaken - seen);
    // A clock that has not moved has measured nothing.
    const tookMs = nowMs - (sentMs ?? answered?.atMs ?? nowMs);
    if (tookMs > 0) roundTrip.sample(tookMs);
    if (seen > kept || sentMs !== undefined) {
      roundTrip.resetBackOff();
      // While a queue drains, answers come late but steadily.
      this.patientUntilMs = tookMs > 0 ? nowMs + roundTrip.baseTimeoutMs - roundTrip.minMs : 0;
    }
    return answered;
  }

  /** When the oldest message counts as lost. */
  get dueMs(): number {
    const oldest = this.messages[0];
    if (oldest === undefined) return Infinity;
    if (this.overtaken > 0) return oldest.atMs + this.roundTrip.baseTimeoutMs;
    return Math.max(oldest.atMs + this.timeoutMs, this.patientUntilMs);
  }

  get timeoutMs(): number {
    const { timeoutMs, smoothedMs } = this.roundTrip;
    return smoothedMs === null ? timeoutMs : timeoutMs + FLUSH_MARGIN_MS;
  }

  /** Removes the oldest message as lost. Call it once that is due. */
  lose(nowMs: number): InFlight {
    const message = this.messages.shift() as InFlight;
    this.forget(message);
    if (this.overtaken > 0) this.overtaken--;
    else {
      this.roundTrip.backOff();
      this.patientUntilMs = nowMs + this.timeoutMs;
    }
    return message;
  }

  forget({ bytes, isResend }: Sent): void {
    this.bytes -= bytes;
    if (isResend) this.resends--;
  }
}

export function covers(ranges: readonly Range[], { first, last }: Pick<Sent, 'first' | 'last'>): boolean {
  return ranges.some(([from, to]) => from <= first && last <= to);
}
