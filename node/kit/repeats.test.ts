// Tests of the back-off for what is sent again.

import { expect, test } from 'vitest';
import { Repeats } from './repeats.ts';

test('the first repeat leaves at once, and further ones ever more rarely, up to a limit', () => {
  const repeats = new Repeats();
  const times = Array.from({ length: 2500 }, (_, atMs) => atMs).filter((atMs) => repeats.admit('n2', 1, 9, atMs));
  expect(times).toEqual([0, 1, 26, 76, 176, 376, 776, 1576, 2376]);
});

test('what is new to a node never waits, and halves the wait of the next repeat', () => {
  const repeats = new Repeats();
  for (const atMs of [0, 0, 25, 75]) repeats.admit('n2', 1, 9, atMs);
  expect(repeats.admit('n2', 9, 12, 100)).toBe(false);
  expect(repeats.admit('n3', 9, 12, 100)).toBe(true);
  expect(repeats.admit('n2', 10, 12, 100)).toBe(true);
  expect([149, 150].map((atMs) => repeats.admit('n2', 10, 12, atMs))).toEqual([false, true]);
});

test('a node that gets on is not slowed down, though only the beginning of each answer is of use to it', () => {
  const repeats = new Repeats();
  expect([1, 2, 3, 4].map((first) => repeats.admit('n2', first, first + 8, 0))).toEqual([true, true, true, true]);
});
