// Tests of what the congestion window takes for a queue.

import { expect, test } from 'vitest';
import { CongestionWindow } from './congestion-window.ts';

const PERIOD_MS = 50;

test('a few late values do not shrink it, and only quick ones make it grow', () => {
  const window = new CongestionWindow(128);
  window.adjust(25, 100);
  expect(window.size).toBe(128);
  window.adjust(26, 100);
  for (const tookMs of [10, 49, 50]) window.chosen(tookMs, PERIOD_MS);
  expect(window.size).toBe(66);
});

test('a delay that remains with the smallest window is normal, until a value is quicker', () => {
  const window = new CongestionWindow(64);
  window.chosen(1, PERIOD_MS);
  window.chosen(200, PERIOD_MS);
  window.adjust(64, 64);
  expect([window.size, window.lateMs(PERIOD_MS)]).toEqual([32, 75]);
  window.adjust(32, 32);
  expect(window.lateMs(PERIOD_MS)).toBe(425);
  window.chosen(1, PERIOD_MS);
  expect(window.lateMs(PERIOD_MS)).toBe(75);
});
