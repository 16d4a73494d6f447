// The rank test of Mann and Whitney, which tells whether the figures of two sets of runs differ. It is exact, also with
// ties: the p value is the share of all ways to divide the pooled figures between both sides in which the ranks are at
// least as far apart.

import { assert } from '../../../node/assert.ts';

export const MOST_RUNS = 100;
const ROUNDING = 1e-12;

/** Twice the mid-rank of each value, so that ties have whole numbers. */
function doubledRanks(values: readonly number[]): readonly number[] {
  const sorted = [...values].sort((a, b) => (a < b ? -1 : Number(a > b)));
  const first = new Map<number, number>();
  const last = new Map<number, number>();
  for (const [index, value] of sorted.entries()) {
    if (!first.has(value)) first.set(value, index + 1);
    last.set(value, index + 1);
  }
  return values.map((value) => (first.get(value) as number) + (last.get(value) as number));
}

/** For each sum of ranks, the share of all choices of `size` ranks that have it. */
function distribution(ranks: readonly number[], size: number): ReadonlyMap<number, number> {
  const choices: Map<number, number>[] = Array.from({ length: size + 1 }, () => new Map());
  (choices[0] as Map<number, number>).set(0, 1);
  for (const rank of ranks) {
    for (let taken = size - 1; taken >= 0; taken--) {
      const into = choices[taken + 1] as Map<number, number>;
      for (const [sum, ways] of choices[taken] as Map<number, number>)
        into.set(sum + rank, (into.get(sum + rank) ?? 0) + ways);
    }
  }
  const all = choices[size] as Map<number, number>;
  const total = [...all.values()].reduce((sum, ways) => sum + ways, 0);
  return new Map([...all].map(([sum, ways]) => [sum, ways / total]));
}

/**
 * The two-sided p value, for at least one value on each side and at most MOST_RUNS in all. Infinity ranks above every
 * number.
 */
export function rankTest(left: readonly number[], right: readonly number[]): number {
  assert(
    left.length > 0 && right.length > 0 && left.length + right.length <= MOST_RUNS,
    `a rank test of ${left.length} and ${right.length} values`,
  );
  const ranks = doubledRanks([...left, ...right]);
  const sums = distribution(ranks, left.length);
  const middle = left.length * (left.length + right.length + 1);
  const apart = (sum: number) => Math.abs(sum - middle);
  const observed = apart(ranks.slice(0, left.length).reduce((sum, rank) => sum + rank, 0));
  return Math.min(
    1,
    [...sums].reduce((share, [sum, ways]) => (apart(sum) >= observed ? share + ways : share), 0),
  );
}

/** confidence: the probability that it covers the true ratio, at least. */
export type RatioInterval = { readonly low: number; readonly high: number; readonly confidence: number };

/** Three runs on each side reach only the second. */
const CONFIDENCES = [0.95, 0.9];

/**
 * By which factor the right values lie above the left ones: all factors that the rank test does not reject (Hodges and
 * Lehmann). It assumes no distribution, only that both sides have about the same relative spread. Returns null for too
 * few values, and unless all are positive numbers.
 */
export function ratioInterval(left: readonly number[], right: readonly number[]): RatioInterval | null {
  const all = [...left, ...right];
  const confidence = CONFIDENCES.find((level) => leastP(left.length, right.length) <= 1 - level + ROUNDING);
  if (confidence === undefined || !all.every((value) => value > 0 && value < Infinity)) return null;
  const ratios = left.flatMap((base) => right.map((value) => value / base)).sort((a, b) => a - b);
  const shares = [...distribution([...all.keys()], left.length)].sort(([a], [b]) => a - b).map(([, share]) => share);
  let tail = 0;
  const outside = shares.findIndex((share) => (tail += share) > (1 - confidence) / 2 + ROUNDING) - 1;
  return { low: ratios[outside] as number, high: ratios.at(-1 - outside) as number, confidence };
}

/** The smallest p value that this many runs on each side can reach. */
export function leastP(left: number, right: number): number {
  let ways = 1;
  for (let taken = 1; taken <= left; taken++) ways *= (right + taken) / taken;
  return Math.min(1, 2 / ways);
}

/**
 * Holm's correction for p values that are examined together. Where nothing differs, the probability that any of them is
 * at or below a level is at most that level, however they depend on each other.
 */
export function corrected(values: readonly number[]): readonly number[] {
  const result = values.map(() => 1);
  let most = 0;
  for (const [rank, index] of [...values.keys()]
    .sort((a, b) => (values[a] as number) - (values[b] as number))
    .entries()) {
    most = Math.min(1, Math.max(most, (values[index] as number) * (values.length - rank)));
    result[index] = most;
  }
  return result;
}
