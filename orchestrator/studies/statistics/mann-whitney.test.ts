// Tests the rank test against exact tables, with ties and with too few runs.

import { describe, expect, test } from 'vitest';
import { randomStream } from '../../../node/kit/random.ts';
import { corrected, leastP, rankTest, ratioInterval } from './mann-whitney.ts';

describe('rankTest', () => {
  test('5 and 5 runs cannot go below p = 0.0079, 3 and 3 not below 0.1', () => {
    expect(rankTest([1, 2, 3, 4, 5], [6, 7, 8, 9, 10])).toBeCloseTo(2 / 252, 12);
    expect(rankTest([1, 2, 3], [4, 5, 6])).toBeCloseTo(0.1, 12);
  });

  test('agrees with the published distribution of U for 4 and 4 runs', () => {
    // Of the 70 ways, U ≤ 3 has 1 + 1 + 2 + 3.
    expect(rankTest([1, 2, 4, 6], [3, 5, 7, 8])).toBeCloseTo((2 * 7) / 70, 12);
  });

  test('is the same from both sides, and blind to the distances', () => {
    const [left, right] = [
      [3, 9, 4.5, 100],
      [5, 6, 7, 8, 2],
    ];
    expect(rankTest(left, right)).toBeCloseTo(rankTest(right, left), 12);
    expect(
      rankTest(
        left.map((value) => value ** 3),
        right.map((value) => value ** 3),
      ),
    ).toBeCloseTo(rankTest(left, right), 12);
  });

  test('equal figures say nothing, also where all of them are equal', () => {
    expect(rankTest([7, 7, 7], [7, 7, 7])).toBe(1);
    expect(rankTest([1, 2, 2], [2, 2, 3])).toBeGreaterThan(0.3);
  });

  test('a figure that failed ranks above every number', () => {
    expect(rankTest([1, 2, 3, 4], [Infinity, Infinity, 5, 6])).toBeCloseTo(2 / 70, 12);
  });
});

test('the least p of so many runs is that of sides that do not overlap', () => {
  expect(leastP(5, 5)).toBeCloseTo(rankTest([1, 2, 3, 4, 5], [6, 7, 8, 9, 10]), 12);
  expect(leastP(3, 6)).toBeCloseTo(rankTest([1, 2, 3], [4, 5, 6, 7, 8, 9]), 12);
  expect(leastP(1, 1)).toBe(1);
});

test('Holm multiplies the least p by all, the next by one less, and keeps their order', () => {
  const values = corrected([0.01, 0.04, 0.03, 0.005]);
  for (const [index, value] of [0.03, 0.06, 0.06, 0.02].entries()) expect(values[index]).toBeCloseTo(value, 12);
  expect(corrected([0.9, 0.6])).toEqual([1, 1]);
});

test('the interval of a ratio has the ranks of the published tables, and none for too few or zero values', () => {
  // For 5 and 5 values the critical U at 5 % is 2: the third smallest and the third largest of the 25 ratios.
  expect(ratioInterval([1, 1, 1, 1, 2], [10, 20, 30, 40, 50])).toEqual({ low: 10, high: 50, confidence: 0.95 });
  expect(ratioInterval([1, 10, 100, 1000, 10_000], [1, 2, 3, 4, 5])).toEqual({
    low: 0.0003,
    high: 3,
    confidence: 0.95,
  });
  expect(ratioInterval([1, 2, 4], [4, 5, 6])).toEqual({ low: 1, high: 6, confidence: 0.9 });
  expect([ratioInterval([1, 2], [3, 4]), ratioInterval([0, 1, 2], [3, 4, 5])]).toEqual([null, null]);
});

const DRAWS = 2_000;
const SHAPES: { readonly [shape: string]: (uniform: number) => number } = {
  uniform: (uniform) => 1 + uniform,
  exponential: (uniform) => -Math.log(1 - uniform),
  pareto: (uniform) => 1 / (1 - uniform),
  'two peaks': (uniform) => (uniform < 0.8 ? 1 : 3) + uniform / 10,
};

test.each([3, 5, 10])(
  'the interval of %d runs covers the true ratio as often as it says, on skewed data too',
  (runs) => {
    for (const [shape, valueAt] of Object.entries(SHAPES)) {
      const random = randomStream('coverage', shape, runs);
      const draw = (factor: number) => Array.from({ length: runs }, () => factor * valueAt(random()));
      const intervals = Array.from({ length: DRAWS }, () => ratioInterval(draw(1), draw(1.5)));
      const covered = intervals.filter((each) => each !== null && each.low <= 1.5 && each.high >= 1.5).length / DRAWS;
      // Three standard errors of so many draws are 2 %.
      expect(covered, shape).toBeGreaterThan((intervals[0]?.confidence ?? 1) - 0.02);
      expect(covered, shape).toBeLessThan(0.99);
    }
  },
);
