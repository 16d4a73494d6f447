// Thresholds for one protocol of an experiment.

import { expect, test } from 'vitest';
import { plansOf, refusal } from '../../test/planned.ts';

const BOTH = 'name: a\nprotocols: [stable, { rotating: {}, as: turns }]\n';

test('thresholds under a label replace the common ones on the same metric, for that protocol alone', () => {
  const plans = plansOf(`${BOTH}expect: { errors: below 1, commit.p50: below 1s, turns: { commit.p50: below 3s } }`);
  expect(plans.map(({ thresholds }) => thresholds)).toEqual([
    [
      { metric: 'errors', below: 1 },
      { metric: 'commit.p50', below: 1000 },
    ],
    [
      { metric: 'errors', below: 1 },
      { metric: 'commit.p50', below: 3000 },
    ],
  ]);
});

test('a protocol that does not run may have thresholds, since the command line can choose others', () => {
  expect(plansOf(`${BOTH}expect: { leaderless: { errors: below 1 } }`).flatMap((plan) => plan.thresholds)).toEqual([]);
});

test.each([
  ['{ turn: { errors: below 1 } }', 'expect.turn: no protocol has the label "turn"'],
  ['{ turns: { eror: below 1 } }', 'expect.turns.eror: unknown'],
  ['{ turns: { errors: 1 } }', 'expect.turns.errors: 1 is not a threshold'],
  ['{ errors: { below: 1 } }', 'is not a threshold'],
])('%s is refused with its place', (thresholds, problem) => {
  expect(refusal(`${BOTH}expect: ${thresholds}`).message).toContain(problem);
});
