// Means, variances and medians of plain numbers.

/** NaN without any value. */
export function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}

/** Variance of the population that these values are a sample of; 0 for a single value. */
export function variance(values: readonly number[]): number {
  const average = mean(values);
  return values.reduce((sum, value) => sum + (value - average) ** 2, 0) / Math.max(1, values.length - 1);
}

/** values: in ascending order. Half-way between the two in the middle of an even number; 0 without any value. */
export function medianOfSorted(values: ArrayLike<number>): number {
  const half = values.length / 2;
  return ((values[Math.floor(half)] ?? 0) + (values[Math.ceil(half) - 1] ?? 0)) / 2;
}

export function countBelow(sorted: ArrayLike<number>, limit: number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((sorted[middle] as number) < limit) low = middle + 1;
    else high = middle;
  }
  return low;
}
