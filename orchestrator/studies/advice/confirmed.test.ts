// Tests that runs that do not count neither recommend a candidate nor contribute figures.

import { expect, test } from 'vitest';
import { BUILTINS, createRegistry } from '../../builtins.ts';
import { NO_FILES } from '../../experiment/files.ts';
import { renderAdvice } from './advice-table.ts';
import { candidatesOf, type Planner, shortlist } from './candidates.ts';
import { type Advised, lowestMeasured, type Measured, measuredBy, ranked } from './confirmed.ts';
import { finalistsOf, rivalsOf } from './finalists.ts';

const run = (
  p50: number,
  p99: number | string,
  outage: number | string | null,
  wrong: Partial<Pick<Measured, 'violated' | 'invalid'>> = {},
) => ({ figures: { 'commit.p50': p50, 'commit.p99': p99, outage }, violated: [], invalid: [], ...wrong });
const GOOD = measuredBy([run(70, 75, null), run(300, 2000, 1400), run(300, 2000, '> 9000'), run(300, 2000, 1500)]);

const wish = {
  wan: 'aws-5',
  nodes: ['us-east-1', 'eu-west-1', 'sa-east-1'],
  tolerate: 1,
  clients: { 'us-east-1': 1 },
  rate: '50/s',
};
const planner: Planner = {
  wish,
  registry: createRegistry([BUILTINS]),
  readFile: NO_FILES,
  supports: new Set(['crash', 'start', 'restart']),
};
const [first, second] = shortlist(planner, candidatesOf(planner).all);

/** The candidate that is best by the closed forms has these runs; the next one has good runs. */
function advisedWith(measured: Measured): readonly [Advised, Advised] {
  if (first === undefined || second === undefined) throw new Error('there are no two choices');
  return [
    { ...first, outage: null, measured },
    { ...second, outage: null, measured: GOOD },
  ];
}

test('a lower bound stays one, in what is measured and in the table', () => {
  const measured = measuredBy([run(70, '> 5000', null)]);
  expect(measured.p99Ms).toBe('> 5000');
  expect(renderAdvice(wish, advisedWith(measured), [], 2)).toMatch(/^1\. .* > 5000 /m);
});

test('a p99 of which only a bound is known recommends nothing for p99, but its p50 does', () => {
  const [bounded, good] = advisedWith(measuredBy([run(70, '> 5000', null)]));
  expect(lowestMeasured([bounded, good], 'p99')).toBe(good);
  expect(lowestMeasured([bounded, good], 'p50')).toBe(bounded);
});

test.each<readonly [string, Measured, string]>([
  [
    'violates a claim',
    measuredBy([run(70, 75, null), run(1, 1, 1, { violated: ['prefix-agreement: x'] }), run(300, 2000, 1500)]),
    'it violates a claim',
  ],
  [
    'is invalid',
    measuredBy([run(70, 75, null), run(1, 1, 1, { invalid: ['no free session'] }), run(300, 2000, 1500)]),
    'a run is invalid',
  ],
])(
  'a choice of which a run with a crash %s is not recommended, and that outage is not counted',
  (_, measured, words) => {
    expect(measured.outagesMs).toEqual([1500]);
    expect([...measured.violated, ...measured.invalid]).toEqual([expect.stringMatching(/^with a crash: /)]);
    const [bad, good] = advisedWith(measured);
    expect(lowestMeasured([bad, good], 'p50')).toBe(good);
    expect(lowestMeasured([bad], 'p50')).toBeNull();
    const [, , row = '', other = ''] = renderAdvice(wish, [bad, good], [], 2).split('\n').slice(2);
    expect(row).toContain(`not recommended: ${words}`);
    expect(other).toContain('lowest p50 of all');
  },
);

test('the figures of a run that counts for nothing are none', () => {
  expect(measuredBy([run(1, 1, null, { violated: ['x'] })])).toMatchObject({ p50Ms: null, p99Ms: null });
});

test('what was measured decides the order, not the formula', () => {
  const [slow, good] = advisedWith(measuredBy([run(400, 74, null)]));
  expect(slow.candidate.p50Ms).toBeLessThanOrEqual(good.candidate.p50Ms);
  expect(ranked([slow, good], 'p50')).toEqual([good, slow]);
  expect(ranked([good, slow], 'p99')).toEqual([slow, good]);
  expect(renderAdvice(wish, [good, slow], [], 2)).toMatch(/^1\. .*lowest p50 of all.*\n2\. .*lowest p99 of all/m);
});

test('under loss, other leaders are simulated where they could be quicker, and the quickest one is shown', () => {
  const raftOn = (conditions: object) => {
    const lossy = { ...planner, wish: { ...wish, conditions } };
    const all = candidatesOf(lossy).all.filter(({ protocol }) => protocol === 'raft');
    const triedAt = (ms: (formulaMs: number) => number) =>
      shortlist(lossy, all).map((one) => ({
        ...one,
        measured: measuredBy([run(ms(one.candidate.p50Ms), 5000, null)]),
      }));
    return { all, asPredicted: triedAt((ms) => ms), slow: triedAt(() => 2000) };
  };
  const [ideal, { all, asPredicted, slow }] = [raftOn({}), raftOn({ loss: '3%' })];
  expect([rivalsOf(ideal.all, ideal.slow, 'p50'), rivalsOf(all, asPredicted, 'p50')]).toEqual([[], []]);
  const rivals = rivalsOf(all, slow, 'p50');
  expect(rivals.map(({ leaderRegion }) => leaderRegion)).toEqual(expect.arrayContaining(['eu-west-1', 'sa-east-1']));
  const tried = rivals.map((candidate, index) => ({
    candidate,
    bestOf: [],
    measured: measuredBy([run(300 + index, 900 + index, null)]),
  }));
  expect(finalistsOf([...slow, ...tried])).toEqual([{ ...tried[0], bestOf: ['p50', 'p99'] }]);
});
