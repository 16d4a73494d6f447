// The page of a sweep: one sentence for all of its runs, a table with a column for each protocol, and single runs only
// when asked for, but never a violation folded away.

import { expect, test } from 'vitest';
import { reportRuns } from '../../../../test/report-runs.ts';
import type { Curve } from '../../../studies/compare/curves.ts';
import { LOADS } from '../../../studies/compare/curves.ts';
import type { RunRecord } from '../../record/run-record.ts';
import { renderPage } from '../run-page.ts';
import { type Sweep, sweepSentence } from './sweep.ts';

const textOf = (html: string) =>
  html
    .replaceAll(/<[^>]*>/g, '')
    .replaceAll('\u00a0', ' ')
    .replaceAll(/\s+/g, ' ')
    .trim();

function sentence(curves: { readonly [name: string]: readonly (readonly [x: number, y: number])[] }): string {
  const p50 = { name: 'commit.p50', title: 'Median latency' };
  return textOf(
    sweepSentence({
      axis: LOADS[0] as Sweep['axis'],
      curves: Object.entries(curves).map(([name, points]): Curve => ({
        name,
        side: 0,
        points: points.map(([x, y]) => ({ x, y, least: y, most: y, runs: 1 })),
      })),
      figures: [p50, p50],
    }).html,
  );
}

test('the sentence says how each curve runs, also where it ends early or bends', () => {
  expect(
    sentence({
      up: [
        [10, 100],
        [50, 120],
        [90, 3000],
      ],
      flat: [
        [10, 100],
        [90, 105],
      ],
      short: [
        [10, 300],
        [50, 200],
      ],
      bent: [
        [10, 100],
        [50, 900],
        [90, 200],
      ],
    }),
  ).toBe(
    'Median latency as the load grows from 10 to 90/s: up rises from 100 to 3,000 ms, flat stays near 105 ms, short ' +
      'falls from 300 to 200 ms at 50/s, and has no valid figure beyond, bent is highest at 50/s, with 900 ms.',
  );
});

test('of many curves it names the two at the ends', () => {
  const curves = Object.fromEntries(
    [1, 2, 3, 4, 5].map((times) => [
      `c${times}`,
      [
        [10, 100],
        [90, 100 * times],
      ] as const,
    ]),
  );
  expect(sentence(curves)).toBe(
    'Median latency as the load grows from 10 to 90/s: c5 rises from 100 to 500 ms, c1 stays near 100 ms; the other ' +
      '3 change by factors between theirs.',
  );
});

test('a page of a sweep has a row for each value, and shows a violation where it happened', async () => {
  const records = await reportRuns(`
name: swept
protocols: [raft, paxos]
nodes: 3
network: { wan: lan }
load: { timeout: 1s }
run: { warmup: 2s, measure: 2s, settle: 1s }
sweep: { load.rate: [20/s, 40/s, 60/s] }
`);
  const page = renderPage(records);
  expect(textOf(/<p class="headline">.*?<\/p>/s.exec(page)?.[0] ?? '')).toMatch(
    /^Median latency as the load grows from 20 to 60\/s: raft stays near [\d.]+ ms, paxos stays near [\d.]+ ms\.$/,
  );
  const rows = (of: string) =>
    [...(/<table>.*?<\/table>/s.exec(of)?.[0] ?? '').matchAll(/<tr>.*?<\/tr>/gs)].map(([row]) => textOf(row));
  expect(rows(page).map((row) => row.split(/(?<=\/s)/)[0])).toEqual(['the load● raft■ paxos', '20/s', '40/s', '60/s']);
  expect(page).toMatch(/<details><summary><h2>Latency over time/);

  const broken = records.map((record: RunRecord, index): RunRecord =>
    index === 4
      ? {
          ...record,
          summary: {
            ...record.summary,
            verdicts: [{ check: 'durability', claim: 'durability', valid: false, because: 'slot 4 is gone' }],
          },
        }
      : record,
  );
  const violated = renderPage(broken);
  expect(textOf(/<p class="headline">.*?<\/p>/s.exec(violated)?.[0] ?? '')).toMatch(
    /^raft@rate=60_s broke what it claims: durability\. Median latency as .*raft .* at 40\/s, and has no valid figure/,
  );
  expect(rows(violated)[3]).toMatch(/^60\/s✕ violated[\d.]+/);
  expect(violated.slice(0, violated.indexOf('class="folded"'))).toContain('slot 4 is gone');
});
