// The round-trip estimator and its retransmission timeout.

import { expect, test } from 'vitest';
import { randomStream } from './random.ts';
import { RoundTrip } from './round-trip.ts';

function after(samplesMs: readonly number[], maxMs = 1000): RoundTrip {
  const roundTrip = new RoundTrip(200, maxMs);
  for (const sampleMs of samplesMs) roundTrip.sample(sampleMs);
  return roundTrip;
}
const steady = (sampleMs: number) => Array.from({ length: 50 }, () => sampleMs);

test('the timeout starts at its initial value, and settles a little above a steady round trip', () => {
  expect(after([]).timeoutMs).toBe(200);
  expect(after([80]).timeoutMs).toBe(240);
  expect(after(steady(80)).timeoutMs).toBe(90);
  expect(after(steady(0)).timeoutMs).toBe(2);
});

test('jitter raises the timeout, so that hardly any answer is taken for lost', () => {
  const random = randomStream('jitter');
  const roundTrip = after([]);
  let late = 0;
  for (let count = 0; count < 2000; count++) {
    const sampleMs = 60 + 40 * random();
    if (sampleMs > roundTrip.timeoutMs) late++;
    roundTrip.sample(sampleMs);
  }
  expect(late).toBeLessThan(20);
  expect(roundTrip.minMs).toBeCloseTo(60, 0);
});

test('each timeout doubles the next up to the limit, until an answer comes', () => {
  const roundTrip = after(steady(80), 500);
  const timeoutsMs = [1, 2, 3, 4].map(() => (roundTrip.backOff(), roundTrip.timeoutMs));
  expect(timeoutsMs).toEqual([180, 360, 500, 500]);
  roundTrip.sample(80);
  expect(roundTrip.timeoutMs).toBe(90);
  roundTrip.backOff();
  roundTrip.resetBackOff();
  expect(roundTrip.timeoutMs).toBe(90);
});

test('a round trip above the limit is still waited for, and impossible samples are ignored', () => {
  expect(after(steady(800), 500).timeoutMs).toBe(900);
  expect(after([-1, NaN, Infinity]).smoothedMs).toBeNull();
});
