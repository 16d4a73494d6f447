// An option that keeps holding requests back is named.

import { expect, test } from 'vitest';
import { reportLimit } from '../../node/kit/limits.ts';
import { planWith } from '../../test/event-stream.ts';
import { Limits } from './limits.ts';

function reasonsAfter(option: string, timesMs: readonly number[]) {
  const limits = new Limits({ ...planWith(), options: { window: 64 }, warmupMs: 1000, measureMs: 10_000 });
  let [atMs, traces] = [0, 0];
  const env: Parameters<typeof reportLimit>[0] = {
    now: () => atMs,
    trace: (name, detail) =>
      limits.observe({ type: 'trace', name, detail, atMs, node: 'n1', life: 1, sequence: traces++ }),
  };
  for (atMs of timesMs) reportLimit(env, option);
  return { reasons: limits.reasons(), traces };
}

test('a limit that keeps binding is traced once a second, and named with its value', () => {
  const { reasons, traces } = reasonsAfter(
    'window',
    Array.from({ length: 400 }, (_, index) => 2000 + 10 * index),
  );
  expect(traces).toBe(4);
  expect(reasons).toMatchObject([{ code: 'limit', effect: 'warning', data: { option: 'window', seconds: 4 } }]);
  expect(reasons[0]?.text).toContain('window (64)');
});

test('a single burst, the warm-up, and a trace that names no option are not reported', () => {
  expect(reasonsAfter('window', [0, 5000, 5001, 12_000]).reasons).toEqual([]);
  expect(reasonsAfter('other', [2000, 3000, 4000]).reasons).toEqual([]);
});
