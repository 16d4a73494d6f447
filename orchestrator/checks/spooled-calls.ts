// The calls of a run, which come in the order of time and are searched key by key. They are dealt into a few batches of
// whole keys, so that only one batch is in memory at a time.

import { Spool, type Swap } from '../spool/spool.ts';
import type { Call } from './calls.ts';
import type { Partition } from './partitions.ts';

const MOST_BATCHES = 64;
const LEAST_PAGES_IN_BATCH = 32;

export class SpooledCalls {
  readonly #swap: Swap | undefined;
  readonly #keyOf: (call: Call) => string;
  readonly #calls: Spool<Call>;
  readonly #counts = new Map<string, number>();
  #loaded: { readonly batch: Spool<Call>; readonly keys: Map<string, Call[]> } | null = null;

  constructor(keyOf: (call: Call) => string, swap?: Swap) {
    this.#swap = swap;
    this.#keyOf = keyOf;
    this.#calls = new Spool(swap);
  }

  get length(): number {
    return this.#calls.length;
  }

  add(call: Call): void {
    const key = this.#keyOf(call);
    this.#counts.set(key, (this.#counts.get(key) ?? 0) + 1);
    this.#calls.push(call);
  }

  partitions(): ReadonlyMap<string, Partition> {
    const most = Math.max(LEAST_PAGES_IN_BATCH * (this.#swap?.pageLength ?? Infinity), this.length / MOST_BATCHES);
    if (this.length <= most) return this.#load(this.#calls);
    const partitions = new Map<string, Partition & { readonly batch: Spool<Call> }>();
    let [filling, room] = [this.#calls, 0];
    // The search takes the keys in this order too.
    for (const [key, length] of [...this.#counts].sort(([, a], [, b]) => a - b)) {
      if (room <= 0) [filling, room] = [new Spool(this.#swap, { pagesInMemory: 1 }), most];
      room -= length;
      const batch = filling;
      partitions.set(key, { batch, length, values: () => this.#load(batch).get(key) ?? [] });
    }
    for (const call of this.#calls) partitions.get(this.#keyOf(call))?.batch.push(call);
    return partitions;
  }

  #load(batch: Spool<Call>): ReadonlyMap<string, readonly Call[]> {
    if (this.#loaded?.batch !== batch) this.#loaded = { batch, keys: Map.groupBy(batch, this.#keyOf) };
    return this.#loaded.keys;
  }
}
