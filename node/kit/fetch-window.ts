// Paces a receiver that asks for numbered parts of something large. The window follows the delay, as in TCP Vegas and
// FAST: it grows while parts arrive without queueing, and shrinks when they queue. So the link stays busy, and the
// heartbeats and commits that share it wait behind little.

import { RoundTrip } from './round-trip.ts';

/** The most parts in one request, which has to fit into the smallest message. */
export const MAX_REQUEST = 64;
const MAX_WINDOW = 512;
/** With fewer, no later part could reveal a loss. */
const MIN_WINDOW = 3;
const FIRST_WINDOW = 2;
/** The queueing delay that is aimed at: half a round trip, and no less than this. */
const MIN_QUEUE_MS = 25;
/** Slow start sees a queue one round trip late, so on short links it ends at a shorter one. */
const SLOW_START_QUEUE_MS = 8;
/**
 * Slow start leaps with parts that queued for less than this share of a round trip. Only that share of a full window
 * can, so the first part that queues for longer shows that the window is about full.
 */
const IDLE_QUEUE = 1 / 16;
const IDLE_GROWTH = 15;
const MAX_TIMEOUT_MS = 2000;
/** Requests are sent for this share of the window at a time. */
const BATCHES = 8;

type Request = { readonly atMs: number; readonly isRepeat: boolean };

export class FetchWindow {
  /** The parts that were requested and have not arrived, in the order of their latest request. */
  readonly open = new Map<number, Request>();
  /** Parts that count as lost, and wait for room in the window. */
  readonly lost = new Set<number>();
  readonly roundTrip = new RoundTrip(0, MAX_TIMEOUT_MS);
  size = FIRST_WINDOW;
  /** Below this size the window at least triples with each round trip. */
  slowStartUntil = MAX_WINDOW;
  hasLeapt = false;
  /** The next part that was never requested. Part 0 comes unasked. */
  next = 1;

  arrived(part: number, nowMs: number): void {
    this.lost.delete(part);
    const request = this.open.get(part);
    if (request === undefined) return;
    // The sender answers in order, so what was requested earlier is lost unless the link has reordered it.
    for (const [earlier, { atMs }] of this.open) {
      if (earlier === part || nowMs - atMs <= this.roundTrip.baseTimeoutMs || this.roundTrip.smoothedMs === null) break;
      this.#lose(earlier);
      this.#resize(-1);
    }
    this.open.delete(part);
    if (!request.isRepeat) this.#measured(nowMs - request.atMs);
  }

  /** There is no part after this one. */
  endsAt(last: number): void {
    for (const parts of [this.open, this.lost]) for (const part of parts.keys()) if (part > last) parts.delete(part);
  }

  /** Nothing has arrived for a timeout: all that is open counts as lost, and the window starts small again. */
  timedOut(): void {
    this.roundTrip.backOff();
    for (const part of this.open.keys()) this.#lose(part);
    this.slowStartUntil = this.size / 2;
    this.size = Math.min(this.size, FIRST_WINDOW);
  }

  /** The parts below `end` to request now. `has` tells which have arrived. */
  take(end: number, has: (part: number) => boolean, nowMs: number): readonly number[] {
    const size = Math.floor(this.size);
    const parts: number[] = [];
    if (this.lost.size === 0 && size - this.open.size < size / BATCHES) return parts;
    const full = Math.min(size, this.open.size + MAX_REQUEST);
    const request = (part: number, isRepeat: boolean): void => {
      this.open.set(part, { atMs: nowMs, isRepeat });
      parts.push(part);
    };
    for (const part of this.lost) {
      if (this.open.size >= full) break;
      this.lost.delete(part);
      request(part, true);
    }
    for (; this.open.size < full && this.next < end; this.next++) if (!has(this.next)) request(this.next, false);
    return parts;
  }

  #lose(part: number): void {
    this.open.delete(part);
    this.lost.add(part);
  }

  #measured(tookMs: number): void {
    const isFirst = this.roundTrip.smoothedMs === null;
    this.roundTrip.sample(tookMs);
    const { minMs } = this.roundTrip;
    const aimMs = minMs + Math.max(MIN_QUEUE_MS, minMs / 2);
    if (tookMs > minMs + Math.max(SLOW_START_QUEUE_MS, minMs / 2)) this.slowStartUntil = 0;
    const isIdle = !isFirst && tookMs - minMs < minMs * IDLE_QUEUE;
    if (this.hasLeapt && !isIdle) this.slowStartUntil = 0;
    this.hasLeapt ||= isIdle;
    const growth = isIdle ? IDLE_GROWTH : 2;
    this.#resize(this.size < this.slowStartUntil ? growth : Math.min(1, aimMs / tookMs - 1));
  }

  #resize(by: number): void {
    this.size = Math.min(MAX_WINDOW, Math.max(MIN_WINDOW, this.size + by));
  }
}
