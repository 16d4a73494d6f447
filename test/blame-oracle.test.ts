// Checks the cause that the timeline names for an outage by simulating the run without that fault.

import { expect, test } from 'vitest';
import { drawPair, type Trial, tryPair } from './blame-oracle.ts';
import { sampled } from './sample.ts';

test('where leaving out one of two faults removes the outage, that one is blamed', { timeout: 900_000 }, async () => {
  const decided: (Trial & { readonly seed: number })[] = [];
  for (let seed = 0; seed < 200 && decided.length < sampled(4, 200); seed++) {
    const trial = await tryPair(drawPair(seed));
    if (trial.cause !== null) decided.push({ ...trial, seed });
  }
  const seeds = (isMeant: (trial: Trial) => boolean) => decided.filter(isMeant).map(({ seed }) => seed);
  const [wrong, vague] = [seeds(({ isRight }) => !isRight), seeds(({ blamesOther }) => blamesOther)];
  expect(decided.length).toBeGreaterThanOrEqual(sampled(4, 40));
  expect(wrong.length, `seeds ${wrong.join(' ')}`).toBeLessThanOrEqual(0.02 * decided.length);
  // Naming both faults every time must not pass.
  expect(vague.length, `seeds ${vague.join(' ')}`).toBeLessThanOrEqual(0.25 * decided.length);
});
