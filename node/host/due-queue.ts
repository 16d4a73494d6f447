// Runs callbacks at exact times, with one heap and one timer and without busy waiting. setTimeout truncates to whole
// milliseconds and counts from the cached time of the event loop, so it may fire early. The clock is therefore read
// again, and everything due within EARLY_MS runs.
//
// Sending takes time as well: LEAD_MS is the median time from here into the receiver (bench/shaper.ts), so that the
// errors of the delay from sender to receiver lie on both sides of zero.

import { EventQueue } from '../kit/event-queue.ts';

const EARLY_MS = 0.75;
const LEAD_MS = 0.3;
/** The shortest timer takes a millisecond, so running at once is nearer to any wait below half of that. */
const AT_ONCE_MS = 0.5;
const LONGEST_TIMEOUT_MS = 60_000;

export class DueQueue {
  readonly #now: () => number;
  #queue = new EventQueue();
  #timer: NodeJS.Timeout | null = null;
  #armedForMs = Infinity;

  constructor(now: () => number) {
    this.#now = now;
  }

  get length(): number {
    return this.#queue.length;
  }

  at(atMs: number, run: () => void): void {
    this.#queue.push(atMs, run);
    if (atMs - LEAD_MS < this.#now() + AT_ONCE_MS) while (this.#queue.nextMs <= atMs) this.#queue.pop()?.();
    else if (atMs < this.#armedForMs) this.#arm();
  }

  /** Drops all callbacks that are not due yet. */
  stop(): void {
    this.#queue = new EventQueue();
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }

  #arm(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    this.#armedForMs = this.#queue.nextMs;
    if (this.#queue.length === 0) return;
    const leftMs = Math.min(this.#armedForMs - LEAD_MS - this.#now(), LONGEST_TIMEOUT_MS);
    this.#timer = setTimeout(() => this.#fire(), Math.max(0, Math.floor(leftMs)));
  }

  #fire(): void {
    this.#timer = null;
    this.#armedForMs = -Infinity; // what the callbacks add is armed once, below
    while (this.#queue.nextMs - LEAD_MS <= this.#now() + EARLY_MS) this.#queue.pop()?.();
    this.#arm();
  }
}
