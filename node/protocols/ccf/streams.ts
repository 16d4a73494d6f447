// What TCP does for CCF, done for appendEntries on datagrams. The consensus expects them to arrive in order: after one
// lost message it would refuse all later ones, and the primary would send them all again, without any pacing.
//
// A backup holds messages that arrive after a gap (Inbound), and answers them with `held`. The primary sends only the
// missing entries again, and limits what is in flight to each backup (Outbound). Neither side changes what a backup
// appends or acknowledges: to the consensus, a held message is only a late one.

import type { NodeId } from '../../contract.ts';
import { Flights } from '../../kit/flights.ts';
import { RoundTrip } from '../../kit/round-trip.ts';
import type { Settings } from './host.ts';
import type { FullAppendEntries } from './messages.ts';

/** The entries after `prevIndex` up to `index`. */
export type Range = { readonly prevIndex: number; readonly index: number; readonly bytes: number };

/** An automatic election timeout has at least ten round trips, so this share of it has two. */
const FIRST_TIMEOUT_SHARE = 1 / 5;
const MAX_HELD = 4_096;

/** The primary's side, for one backup in one view. Ranges are known by their last index. */
export class Outbound {
  readonly flights: Flights<number>;
  /** The ranges in flight, and the lost ones that wait for room in the window. */
  readonly ranges = new Map<number, Range>();
  lost: Range[] = [];
  /** Whether the consensus had more to send than the window allowed. */
  isBlocked = false;
  sentMs = 0;

  constructor({ messageTimeoutMs, electionTimeoutMs }: Settings) {
    const roundTrip = new RoundTrip(FIRST_TIMEOUT_SHARE * electionTimeoutMs, electionTimeoutMs);
    this.flights = new Flights(roundTrip, messageTimeoutMs);
  }

  /** The most bytes of new entries for the next message. Lost ones go first. */
  room(): number {
    const bytes = this.lost.length > 0 ? 0 : this.flights.room;
    this.isBlocked = bytes === 0;
    return bytes;
  }

  /** Records a message of the consensus. A retransmission is recorded already. */
  sent(range: Range, nowMs: number): void {
    this.sentMs = nowMs;
    if (range.index === range.prevIndex || this.ranges.has(range.index)) return;
    this.ranges.set(range.index, range);
    this.flights.sent(range.index, nowMs, 'first', range.bytes);
  }

  /** The backup has the range that ends here, appended or held. */
  received(index: number, nowMs: number): void {
    this.remove(index);
    this.flights.answered(index, nowMs);
  }

  /** The backup has appended everything up to here. */
  appended(index: number, nowMs: number): void {
    this.received(index, nowMs);
    for (const range of this.ranges.values()) {
      if (range.index > index) break;
      this.remove(range.index);
      this.flights.settled(range.index, nowMs);
    }
  }

  remove(index: number): void {
    if (this.ranges.delete(index) && !this.flights.open.has(index))
      this.lost = this.lost.filter((range) => range.index !== index);
  }

  /** Whether the entries after this index left so recently that a refusal must concern an earlier message. */
  hasJustSentAfter(prevIndex: number, nowMs: number): boolean {
    const [first] = this.ranges.values();
    const sentMs = first?.prevIndex === prevIndex ? this.flights.open.get(first.index)?.sentMs : undefined;
    return sentMs !== undefined && nowMs - sentMs < this.flights.roundTrip.baseTimeoutMs;
  }

  /** The consensus goes back to an earlier index. */
  restart(): void {
    this.flights.restart();
    this.ranges.clear();
    this.lost = [];
    this.isBlocked = false;
  }

  /** The ranges to send again now. */
  takeRetransmissions(nowMs: number): readonly Range[] {
    const lost = this.flights.takeLost(nowMs).flatMap((index) => this.ranges.get(index) ?? []);
    if (lost.length > 0) this.lost = [...this.lost, ...lost].toSorted((a, b) => a.index - b.index);
    const due: Range[] = [];
    for (const range of this.lost) {
      if (this.flights.room === 0) break;
      this.flights.sent(range.index, nowMs, 'repeated', range.bytes);
      due.push(range);
    }
    this.lost.splice(0, due.length);
    const probe = this.ranges.get(this.flights.takeProbe(nowMs) ?? 0);
    return probe === undefined ? due : [...due, probe];
  }
}

/** A backup's side, from the first message of a primary that matches its ledger. */
export class Inbound {
  readonly primary: NodeId;
  readonly view: number;
  /** In the order of their indices. */
  readonly held: FullAppendEntries[] = [];

  constructor(primary: NodeId, view: number) {
    this.primary = primary;
    this.view = view;
  }

  /** Returns false if there is no room for the message. A heartbeat needs none. */
  hold(message: FullAppendEntries): boolean {
    const { prevIndex, index } = message;
    const before = this.held.findLastIndex((other) => other.prevIndex <= prevIndex);
    if (index === prevIndex || (this.held[before]?.index ?? 0) >= index) return true;
    if (this.held.length >= MAX_HELD) return false;
    this.held.splice(before + 1, 0, message);
    return true;
  }

  /** Removes and returns a message that can follow on this index. */
  next(lastIndex: number): FullAppendEntries | undefined {
    return (this.held[0]?.prevIndex ?? Infinity) <= lastIndex ? this.held.shift() : undefined;
  }
}
