// Runs callbacks at times of the run, never early. A setTimeout may fire a millisecond early or late, so a thread
// sleeps for the last one or two milliseconds, and the clock is read again.

import { EventQueue } from '../../../node/kit/event-queue.ts';
import { Sleeper } from './sleeper.ts';

/** The thread sleeps for waits that are shorter than this. */
const COARSE_FROM_MS = 2;
/** Keeps setTimeout from overflowing; after it the clock is read again, so any cap is right. */
const LONGEST_TIMEOUT_MS = 60_000;

export class Timers {
  readonly now: () => number;
  readonly #queue = new EventQueue();
  readonly #sleeper = new Sleeper(() => this.#fire());
  #timer: NodeJS.Timeout | null = null;
  #armedForMs = Infinity;
  #stopped = false;

  constructor(now: () => number) {
    this.now = now;
  }

  at(atMs: number, run: () => void): void {
    this.#queue.push(atMs, run);
    if (atMs < this.#armedForMs) this.#arm();
  }

  /** Costs next to nothing if it is called off, which works until shortly before its time. */
  deadline(atMs: number, run: () => void): () => void {
    const coarseMs = Math.min(Math.floor(atMs - this.now()) - COARSE_FROM_MS, LONGEST_TIMEOUT_MS);
    const timer = setTimeout(() => this.at(atMs, run), Math.max(1, coarseMs)).unref();
    return () => clearTimeout(timer);
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    if (this.#timer !== null) clearTimeout(this.#timer);
    await this.#sleeper.stop();
  }

  #arm(): void {
    if (this.#queue.length === 0 || this.#stopped) return;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    this.#armedForMs = this.#queue.nextMs;
    const leftMs = this.#armedForMs - this.now();
    if (leftMs <= 0) setImmediate(() => this.#fire());
    else if (leftMs < COARSE_FROM_MS) this.#sleeper.wakeAfter(leftMs);
    else this.#timer = setTimeout(() => this.#fire(), Math.min(Math.floor(leftMs) - 1, LONGEST_TIMEOUT_MS));
  }

  #fire(): void {
    this.#timer = null;
    // Timers that the callbacks add are armed once, below.
    this.#armedForMs = -Infinity;
    while (!this.#stopped && this.#queue.nextMs <= this.now()) this.#queue.pop()?.();
    this.#armedForMs = Infinity;
    this.#arm();
  }
}
