// Searches all keys of a history within one budget. Each key first gets a small share, so that a hard key cannot hide a
// violation of another. What is left goes to the undecided keys, the smallest first.

import type { Model } from '../kinds.ts';
import type { Call } from './calls.ts';
import { type Limits, type Search, searchOrder } from './wgl.ts';

/** culprit: the key that is violated or, where none is, the first that is undecided; null: all have a legal order. */
export type Judged<C extends Call = Call> = {
  readonly linearizable: boolean | 'unknown';
  readonly operations: number;
  readonly keys: number;
  readonly steps: number;
  readonly culprit: { readonly key: string; readonly calls: readonly C[]; readonly search: Search } | null;
};

/** The calls of one key, such as an array. */
export type Partition<C extends Call = Call> = { readonly length: number; values(): Iterable<C> };

const FIRST_STEPS = 100_000;

/** limits: for all keys together. */
export function searchPartitions<C extends Call>(
  partitions: ReadonlyMap<string, Partition<C>>,
  // oxlint-disable-next-line typescript/no-explicit-any -- any workload's model
  model: Model<any>,
  limits: Limits,
): Judged<C> {
  let waiting = [...partitions].sort(([, a], [, b]) => a.length - b.length);
  const operations = waiting.reduce((sum, [, calls]) => sum + calls.length, 0);
  let steps = 0;
  let undecided: Judged<C>['culprit'] = null;
  for (const share of [FIRST_STEPS, Infinity]) {
    const left: typeof waiting = [];
    undecided = null;
    for (const [key, partition] of waiting) {
      const calls = [...partition.values()];
      const search = searchOrder(calls, model, { ...limits, maxSteps: Math.min(share, limits.maxSteps - steps) });
      steps += search.steps;
      if (search.linearizable === false)
        return { linearizable: false, operations, keys: partitions.size, steps, culprit: { key, calls, search } };
      if (search.linearizable === true) continue;
      undecided ??= { key, calls, search };
      left.push([key, partition]);
    }
    waiting = left;
  }
  return {
    linearizable: undecided === null ? true : 'unknown',
    operations,
    keys: partitions.size,
    steps,
    culprit: undecided,
  };
}
