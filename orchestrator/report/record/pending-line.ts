// How much stands in the log and waits for an entry that lets it be committed, such as a signature.

import type { LabEvent } from '../../kinds.ts';
import { Spool, type Swap } from '../../spool/spool.ts';
import { outline, type Point } from './buckets.ts';

const COLUMNS = 360;

export type Pending = {
  /** What the commands wait for by the clock, such as a signature. */
  readonly tick: string;
  readonly points: readonly Point[];
};

export class PendingLine {
  readonly #originMs: number;
  readonly #tick: string;
  readonly #points: Spool<Point>;
  #hasSignatures = false;
  #epoch = 0;
  #placedTo = 0;
  #committedTo = 0;

  constructor(originMs: number, tick: string, swap?: Swap) {
    this.#points = new Spool(swap);
    this.#originMs = originMs;
    this.#tick = tick;
  }

  observe(event: LabEvent & { readonly type: 'placed' | 'committed' }): void {
    const { at, atMs } = event;
    if (event.type === 'placed') {
      // Only a new leader makes the log shorter.
      if (at.epoch < this.#epoch || (at.epoch === this.#epoch && at.slot <= this.#placedTo)) return;
      this.#epoch = at.epoch;
      this.#placedTo = at.slot;
    } else {
      if (at.slot <= this.#committedTo) return;
      this.#committedTo = at.slot;
      this.#hasSignatures ||= event.command === null;
    }
    this.#points.push({ atMs: atMs - this.#originMs, value: Math.max(0, this.#placedTo - this.#committedTo) });
  }

  /** null: only commands were committed, so that they waited for nothing in the log. */
  finish(spanMs: number): Pending | null {
    if (!this.#hasSignatures) return null;
    const points = this.#points.all.filter(({ atMs }) => atMs >= 0 && atMs <= spanMs);
    return { tick: this.#tick, points: outline(points, spanMs, COLUMNS) };
  }
}
