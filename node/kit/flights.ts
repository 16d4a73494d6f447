// Finds out which of the messages to one peer were lost, as TCP does with RACK and tail loss probes (RFC 8985).
//
// A message is lost when a later one was answered and its own answer is overdue. Silence alone proves nothing, because
// the link may be slow. It only causes one probe: the last message is sent again, and the answer to either copy tells
// about all earlier ones. So neither a full link nor reordering causes a storm of retransmissions.

import type { RoundTrip } from './round-trip.ts';
import { SendWindow } from './send-window.ts';

/** After this many unanswered probes, nothing is known about the link any more. */
const SILENT_PROBES = 2;

type Flight = {
  readonly sentMs: number;
  readonly bytes: number;
  /** The bytes in flight when it left, including its own. */
  readonly behindBytes: number;
  /** Only the answer to a first copy can be timed. */
  copy: 'first' | 'repeated' | 'probed';
  isOvertaken: boolean;
};

export class Flights<Key> {
  readonly roundTrip: RoundTrip;
  /** The least silence before a probe. */
  readonly minSilenceMs: number;
  /** Unanswered messages, in the order of sending. */
  readonly open = new Map<Key, Flight>();
  /** For senders of bulk data, which say how large their messages are. */
  readonly window = new SendWindow();
  inFlightBytes = 0;
  silentSinceMs = 0;
  /** Probes since the last answer. */
  probes = 0;

  constructor(roundTrip: RoundTrip, minSilenceMs: number) {
    this.roundTrip = roundTrip;
    this.minSilenceMs = minSilenceMs;
  }

  get isSilent(): boolean {
    return this.probes >= SILENT_PROBES;
  }

  /** How large the next message may be, or 0 if it has to wait. */
  get room(): number {
    return this.window.roomFor(this.inFlightBytes);
  }

  sent(key: Key, nowMs: number, copy: 'first' | 'repeated' = 'first', bytes = 0): void {
    this.#remove(key);
    if (this.open.size === 0) this.silentSinceMs = nowMs;
    this.inFlightBytes += bytes;
    this.open.set(key, { sentMs: nowMs, bytes, behindBytes: this.inFlightBytes, copy, isOvertaken: false });
  }

  #remove(key: Key): boolean {
    this.inFlightBytes -= this.open.get(key)?.bytes ?? 0;
    return this.open.delete(key);
  }

  /** `isTimed` is false for news that may have been on its way before the message left. */
  answered(key: Key, nowMs: number, isTimed = true): void {
    const flight = this.open.get(key);
    if (flight === undefined) return;
    const tookMs = nowMs - flight.sentMs;
    // An answer that comes sooner than is possible belongs to an earlier copy.
    const isForThisCopy = flight.copy !== 'repeated' || 2 * tookMs >= (this.roundTrip.smoothedMs ?? 0);
    for (const earlier of isForThisCopy ? this.open.values() : []) {
      if (earlier === flight) break;
      earlier.isOvertaken = true;
    }
    this.settled(key, nowMs);
    if (flight.copy !== 'first' || !isTimed) return;
    this.roundTrip.sample(tookMs);
    this.window.answered(flight.bytes, tookMs, flight.behindBytes);
  }

  /** The message needs no answer any more, for a reason that says nothing about the others. */
  settled(key: Key, nowMs: number): void {
    if (!this.#remove(key)) return;
    this.silentSinceMs = nowMs;
    this.probes = 0;
  }

  /** Removes and returns the lost messages. */
  takeLost(nowMs: number): Key[] {
    const lost: Key[] = [];
    for (const [key, { sentMs, bytes, isOvertaken }] of this.open) {
      if (!isOvertaken || nowMs < sentMs + this.roundTrip.baseTimeoutMs) break;
      lost.push(key);
      this.#remove(key);
      this.window.lost(bytes);
    }
    return lost;
  }

  /** After a long silence, returns the message to send again. It stays open: do not call sent() for it. */
  takeProbe(nowMs: number): Key | null {
    const last = nowMs < this.probeAtMs ? undefined : [...this.open].at(-1);
    if (last === undefined) return null;
    last[1].copy = 'probed';
    this.silentSinceMs = nowMs;
    this.probes++;
    this.roundTrip.backOff();
    if (this.isSilent) this.window.restart();
    return last[0];
  }

  get probeAtMs(): number {
    return this.silentSinceMs + Math.max(this.minSilenceMs, this.roundTrip.timeoutMs);
  }

  /** When takeLost or takeProbe will next return something, unless an answer comes first. */
  get dueAtMs(): number {
    const [first] = this.open.values();
    if (first === undefined) return Infinity;
    return Math.min(this.probeAtMs, first.isOvertaken ? first.sentMs + this.roundTrip.baseTimeoutMs : Infinity);
  }

  /** Forgets all messages. What follows is usually a backlog, so the window starts small. */
  restart(): void {
    this.window.restart();
    this.inFlightBytes = 0;
    this.open.clear();
    this.probes = 0;
  }
}
