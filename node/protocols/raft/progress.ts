// A leader's knowledge of one follower, and what to send it next. A new leader probes: it sends one message at a time
// from a guessed nextIndex until one is accepted. Then it pipelines: nextIndex runs ahead of the acknowledgements
// within a window (window.ts), and only what is lost is sent again (flight.ts). matchIndex never falls and nextIndex
// stays above it, in whatever order replies arrive.

import { RoundTrip } from '../../kit/round-trip.ts';
import { covers, Flight, type Sent } from './flight.ts';
import type { Accepted, Refused } from './messages.ts';
import { type Limits, Window } from './window.ts';

/** With this many messages in flight, batches that are not full leave at most this often per round trip. */
const SMALL_MESSAGES = 256;
/** So many refusals of entries that the follower had acknowledged, without an acceptance between, are no stale ones. */
const REFUSALS_OF_AN_EMPTY_LOG = 3;
/** In heartbeat intervals: the retransmission timeout before the first measurement, and where its back-off ends. */
const FIRST_TIMEOUT = 2;
const LONGEST_TIMEOUT = 16;
/** After a loss, the link counts as lossy for this many messages. */
const LOSSY_MESSAGES = 512;

type Offer = {
  /** When the follower was last offered the snapshot or fetched a part, and how long to wait after that. */
  atMs: number;
  readonly waitMs: number;
  /** What it has fetched since it was offered. */
  fetchedBytes: number;
  readonly sinceMs: number;
};

export class Progress {
  nextIndex: number;
  matchIndex = 0;
  probing = true;
  readonly roundTrip: RoundTrip;
  readonly window: Window;
  flight: Flight;
  /** Entries to send again, lowest first. */
  lost: { first: number; last: number }[] = [];
  /** After a timeout, one message leaves even if the window is full. */
  hasTimedOut = false;
  /** For how many more messages the link counts as lossy. */
  lossyFor = 0;
  /** While it needs a snapshot. */
  offer: Offer | null = null;
  lastContactMs: number;
  /** Refusals at or below matchIndex since the last acceptance. */
  denials = 0;
  /**
   * For a follower that has lost its disk: the number of its recovery, and the index of the first entry that this
   * leader appended after it knew.
   */
  recovery: { readonly number: number; readonly upTo: number } | null = null;

  constructor(nextIndex: number, limits: Limits, nowMs: number) {
    this.nextIndex = nextIndex;
    this.roundTrip = new RoundTrip(FIRST_TIMEOUT * limits.heartbeatMs, LONGEST_TIMEOUT * limits.heartbeatMs);
    this.window = new Window(limits);
    this.flight = new Flight(this.roundTrip);
    this.lastContactMs = nowMs;
  }

  /** The first entry of the next message. */
  get sendsFrom(): number {
    return this.lost[0]?.first ?? this.nextIndex;
  }

  /** Whether another message with entries may leave. */
  get canSend(): boolean {
    return this.probing ? this.flight.messages.length === 0 : this.hasTimedOut || this.flight.bytes < this.window.bytes;
  }

  /** Whether new entries that do not fill a batch should wait for more. */
  isPaced(nowMs: number): boolean {
    const { messages } = this.flight;
    if (messages.length < SMALL_MESSAGES) return false;
    return nowMs - (messages.at(-1)?.atMs ?? 0) < this.roundTrip.baseTimeoutMs / SMALL_MESSAGES;
  }

  /** Whether the last timeout is still unanswered. */
  get isSilent(): boolean {
    return this.roundTrip.timeouts > 0;
  }

  /** The round trip without queues, or 0 while it is unknown. */
  get distanceMs(): number {
    return this.roundTrip.smoothedMs === null ? 0 : this.roundTrip.minMs;
  }

  sent(message: Sent): void {
    this.flight.add(message);
    this.hasTimedOut = false;
    if (this.lossyFor > 0) this.lossyFor--;
    if (this.probing) return;
    if (message.isResend) this.trimLost(message.last);
    else this.nextIndex = message.last + 1;
  }

  /** A snapshot measures the link, so the entries after it need not start slowly again. */
  fetched(bytes: number, nowMs: number): void {
    const { offer } = this;
    if (offer === null) return;
    // What is requested now has not crossed the link yet.
    if (nowMs > offer.sinceMs) this.window.widen((offer.fetchedBytes / (nowMs - offer.sinceMs)) * this.distanceMs);
    offer.fetchedBytes += bytes;
    offer.atMs = nowMs;
  }

  accepted(reply: Accepted, nowMs: number): void {
    const { matchIndex, held } = reply;
    this.denials = 0;
    const answered = this.flight.acknowledge(reply, nowMs);
    if (answered !== null) this.window.arrived(answered, nowMs);
    // A follower that knows this leader from an earlier attempt to join holds a probe that is too far ahead.
    if (this.probing && (matchIndex > this.matchIndex || held !== undefined)) {
      this.matchIndex = Math.max(this.matchIndex, matchIndex);
      if (this.matchIndex < this.nextIndex - 1) this.window.restart();
      this.sendFrom(this.matchIndex + 1);
      this.probing = false;
    }
    this.matchIndex = Math.max(this.matchIndex, matchIndex);
    this.nextIndex = Math.max(this.nextIndex, matchIndex + 1);
    if (this.probing) return;
    this.trimLost(this.matchIndex);
    if (held !== undefined) this.lost = this.lost.filter((range) => !covers(held, range));
    // Held entries are only in the follower's memory, and it may have dropped them.
    if (!this.isOnItsWay(this.matchIndex + 1)) this.sendFrom(this.matchIndex + 1);
  }

  isOnItsWay(index: number): boolean {
    return index === this.sendsFrom || this.flight.messages.some(({ first }) => first <= index);
  }

  trimLost(upTo: number): void {
    while ((this.lost[0]?.last ?? Infinity) <= upTo) this.lost.shift();
    if (this.lost[0] !== undefined) this.lost[0].first = Math.max(this.lost[0].first, upTo + 1);
  }

  /**
   * `retryAt` is the next index to try, derived from the conflict that the follower reported. A follower whose folder
   * was deleted knows nothing of a recovery, and refuses what it had acknowledged again and again.
   */
  refused({ prevLogIndex }: Refused, retryAt: number): void {
    if (prevLogIndex <= this.matchIndex && ++this.denials >= REFUSALS_OF_AN_EMPTY_LOG) {
      this.denials = 0;
      this.matchIndex = 0;
      this.recovery = null;
      this.probeFrom(Math.max(1, Math.min(prevLogIndex, retryAt)));
      return;
    }
    const stale = prevLogIndex <= this.matchIndex || (this.probing && prevLogIndex !== this.nextIndex - 1);
    if (!stale) this.probeFrom(Math.max(this.matchIndex + 1, Math.min(prevLogIndex, retryAt)));
  }

  /** Marks the messages as lost whose time is up. */
  detectLoss(nowMs: number): void {
    const { flight, window } = this;
    while (flight.dueMs <= nowMs) {
      if (flight.overtaken > 0) this.lossyFor = LOSSY_MESSAGES;
      else {
        if (this.isSilent) window.restart();
        this.hasTimedOut = true;
      }
      const { first, last, bytes } = flight.lose(nowMs);
      window.lost(bytes);
      if (!this.probing) this.addLost(Math.max(first, this.matchIndex + 1), last);
    }
  }

  /** Neighbours merge, so that they share a message. */
  addLost(first: number, last: number): void {
    const place = this.lost.findLastIndex((range) => range.first < first);
    const before = this.lost[place];
    if (before?.last === first - 1) before.last = last;
    else this.lost.splice(place + 1, 0, { first, last });
  }

  probeFrom(nextIndex: number): void {
    this.sendFrom(nextIndex);
    this.probing = true;
    this.window.restart();
    this.roundTrip.resetBackOff();
  }

  sendFrom(nextIndex: number): void {
    this.nextIndex = nextIndex;
    this.flight = new Flight(this.roundTrip);
    this.lost = [];
    this.hasTimedOut = false;
    this.offer = null;
  }
}
