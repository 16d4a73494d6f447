// Tests that every view of a run's figures mentions bottlenecks and a load in phase: the table, the report, both forms
// of the comparison, and the summary.

import { beforeAll, expect, test } from 'vitest';
import { reportRuns } from '../../test/report-runs.ts';
import { busyReason, doubtsOf, toldOnce } from '../format/doubts.ts';
import { renderComparison, type Comparison } from '../studies/compare/comparison-table.ts';
import { rowsOf } from '../studies/compare/rank-rows.ts';
import { pairsOf, subjectsOf, type Side } from '../studies/compare/subjects.ts';
import { renderComparePage } from './page/compare-page.ts';
import { renderPage } from './page/run-page.ts';
import type { RunRecord } from './record/run-record.ts';
import { renderDetails } from './terminal/run-details.ts';

const CONSTANT = `
name: in-step
protocols: [{ stick: { roundMs: 1000 } }]
nodes: 3
network: { wan: lan }
load: { rate: 10/s, arrivals: constant, timeout: 3s }
run: { warmup: 2s, measure: 8s, settle: 3s }
`;
const STEP = /the load keeps step with the round of 1000 ms/;
const BUSY = 'n2 used 97 % of a core: the rate is more than it can do here';
let locked: readonly RunRecord[];
let free: readonly RunRecord[];

beforeAll(async () => {
  locked = await reportRuns(CONSTANT, 1, {
    summary: (summary) => ({
      ...summary,
      reasons: [...(summary.reasons ?? []), { code: 'node-overload', effect: 'noisy', text: BUSY, data: {} }],
      baseline: { fit: false, because: [...summary.baseline.because, BUSY] },
    }),
  });
  free = await reportRuns(CONSTANT.replace('constant', 'poisson'));
});

function comparison(name: string, records: readonly RunRecord[]): Comparison {
  const sides: readonly Side[] = [name, 'again'].map((side) => ({
    name: side,
    entries: records.map(({ summary }) => ({ summary, node: 'v24', folder: side })),
  }));
  const pairs = pairsOf(subjectsOf(sides), sides);
  const rows = rowsOf(pairs);
  return {
    sides,
    excluded: [],
    pairs: pairs.map((pair, index) => ({ ...pair, forced: [], differences: [], rows: rows[index] ?? [] })),
  };
}

/** The text of each view, without line breaks and markup. */
function views(records: readonly RunRecord[]): readonly string[] {
  const compared = comparison('left', records);
  const recorded = subjectsOf(compared.sides).map((subject) => ({ subject, records }));
  return [
    renderDetails(
      records.map(({ summary }) => summary),
      100,
    ),
    renderPage(records),
    renderComparison(compared, 100),
    renderComparePage(compared, recorded),
    JSON.stringify(records[0]?.summary.baseline),
  ].map((text) => text.replaceAll(/\s+/g, ' '));
}

test('every view tells of a load in step and of a node at its end', () => {
  for (const view of views(locked)) {
    expect(view).toMatch(STEP);
    expect(view).toContain(BUSY);
  }
});

test('no view tells of a load that comes when it likes', () => {
  expect(free.map(({ summary }) => doubtsOf(summary))).toEqual([[]]);
  for (const view of views(free)) expect(view).not.toMatch(/keeps step|No baseline/);
});

test('a busy machine is one reason for each run, and one line for all of them', () => {
  expect(busyReason([])).toEqual([]);
  const signs = ['links are late', 'n1 was late', 'n2 was late'].map(
    (text) => ({ code: 'machine-busy', effect: 'noisy', text, data: {} }) as const,
  );
  const because = busyReason(signs)[0]?.text ?? '';
  expect(because).toBe('the machine was busy: links are late; 2 more signs');
  const step = { run: 'stick', code: 'phase-lock', because: 'the load keeps step' } as const;
  const busy = ['raft', 'paxos', 'stick'].map((run) => ({ run, code: 'machine-busy', because }) as const);
  expect(toldOnce([...busy, step])).toEqual([{ ...busy[0], run: 'raft and 2 more runs' }, step]);
  expect(toldOnce(busy.slice(0, 1))).toEqual(busy.slice(0, 1));
});

test('of a summary without codes, what makes it invalid and what its verdicts say is not told twice', () => {
  const { reasons: _, ...summary } = (free[0] as RunRecord).summary;
  const because = ['net', BUSY, 'durability is violated', 'the run was interrupted'];
  const [verdict] = summary.verdicts;
  expect(
    doubtsOf({
      ...summary,
      invalid: ['net'],
      verdicts: [{ ...(verdict as NonNullable<typeof verdict>), check: 'durability' }],
      baseline: { fit: false, because },
    }),
  ).toEqual([BUSY]);
});
