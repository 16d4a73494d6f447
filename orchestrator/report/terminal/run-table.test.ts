// Tests the printed table word for word, on terminals of several widths.

import { describe, expect, test } from 'vitest';
import { figureMs as ms, summaryWith } from '../../../test/summary.ts';
import type { Plan, Summary } from '../../kinds.ts';
import { renderTable, runTable } from './run-table.ts';

const CRASH: Plan['schedule'] = [
  {
    atMs: 5000,
    fault: { name: 'crash', index: 0, phase: 'begin' },
    action: { type: 'crash', node: 'n1', disk: 'keep' },
  },
];
const NORMAL = { 'normal.p50': 91.2, 'normal.p99': 172.4, 'normal.optimum': 90.7, downtime: null };
const summary: typeof summaryWith = (plan, figures, changes) => summaryWith(plan, { ...NORMAL, ...figures }, changes);
const lines = (summaries: readonly Summary[], width = 80) => renderTable(summaries, width).split('\n');

describe('the table', () => {
  const crashed = [
    summary({ label: 'raft', schedule: CRASH }, { downtime: 2559.2 }),
    summary(
      { label: 'raft-no-prevote', runner: 'local', shaper: 'userspace', schedule: CRASH },
      { 'normal.p50': 93.1, downtime: ms(1840.4, { bound: '>' }), errors: 12 },
    ),
    summary(
      { label: 'stick', schedule: CRASH },
      { 'normal.p50': 754, 'normal.p99': ms(1310, { uncertain: true }), 'normal.optimum': null },
    ),
  ];

  test.each([120, 80, 60, 42])('at %d columns, with the verdict and no line longer than that', (width) => {
    const printed = lines(crashed, width);
    expect(Math.max(...printed.map(({ length }) => length))).toBeLessThanOrEqual(width);
    expect(printed.join('\n')).toMatchSnapshot();
  });

  test('leaves out the columns of faults where there are none', () => {
    expect(lines([summary({}, {})])).toMatchInlineSnapshot(`
      [
        "                        normal  normal      normal    p50 /  answered/",
        "protocol  on   safety   p50 ms  p99 ms  optimum ms  optimum  offered/s  errors",
        "──────────────────────────────────────────────────────────────────────────────",
        "raft      sim  ok         91.2     172        90.7     1.01    100/100       0",
      ]
    `);
  });

  test('says where time was virtual, and does not take it for a repetition of real time', () => {
    const inNamespaces = { label: 'raft', runner: 'netns', shaper: 'tc' };
    const printed = lines([summary(inNamespaces, {}), summary({ ...inNamespaces, time: 'virtual' }, {})]);
    expect(printed.slice(3).map((line) => line.slice(0, 34).trimEnd())).toEqual([
      'raft      netns         ok',
      'raft      netns         ok',
      '          virtual time',
    ]);
  });

  test('shows the verdict in place of the figures when a claim is violated', () => {
    const verdicts = [
      { check: 'prefix-agreement', claim: 'agreement', valid: false, because: 'n1 and n2 differ' },
    ] as const;
    expect(lines([summary({}, {}, { publishable: false, verdicts })])[3]).toBe(
      'raft      sim  VIOLATED  no results: agreement violated',
    );
  });

  test('gives repeated runs one row with the median and the range, within 80 columns', () => {
    const runs = [91, 95, 90.5].map((p50, index) =>
      summary({ repetition: index + 1, schedule: CRASH }, { 'normal.p50': p50, downtime: 1200 * index }),
    );
    expect(lines(runs)).toMatchInlineSnapshot(`
      [
        "                        normal             normal  downtime",
        "protocol  on   safety   p50 ms  range      p99 ms        ms  range      errors",
        "──────────────────────────────────────────────────────────────────────────────",
        "raft      sim  ok         91.0  90.5–95.0     172      1200  0–2400          0",
      ]
    `);
  });

  test('divides the two numbers that it shows, not the median of the ratios of the runs', () => {
    const runs = [
      [100, 100],
      [150, 100],
      [300, 300],
    ].map(([p50 = 0, optimum = 0], index) =>
      summary({ repetition: index + 1 }, { 'normal.p50': p50, 'normal.optimum': optimum }),
    );
    expect(lines(runs, 120)[3]).toMatch(/ 150 +100–300 +172 +100 +1\.50 /);
    expect(lines([summary({}, { 'normal.p50': ms(5000, { bound: '>' }), 'normal.optimum': 100 })])[3]).toContain(
      '> 50.00',
    );
  });

  test('names the other metric where a run has no normal operation, or an earlier version stored it', () => {
    const wordsOf = (run: Summary) => lines([run], 120).map((line) => line.trim().split(/ {2,}/));
    const [above, , , row] = wordsOf(summary({}, { 'normal.p50': null, 'commit.p50': 83, 'commit.p99': 900 }));
    expect([above, row?.slice(3, 5)]).toEqual([
      ['commit', 'commit', 'answered/'],
      ['83.0', '900'],
    ]);
    expect(wordsOf(summaryWith({ schedule: CRASH }, {}))[0]).toEqual([
      'steady',
      'steady',
      'optimum',
      'p50 /',
      'answered/',
      'outage',
    ]);
  });

  test('marks a row in which many requests failed, however narrow the terminal', () => {
    expect(lines([summary({}, { samples: 500, errors: 310 })], 40)).toContain('(62 % failed)');
  });

  test('leaves invalid and interrupted repetitions out, says how many, and shows all where none counts', () => {
    const run = (repetition: number, p50: number, changes: Partial<Summary>) =>
      summary({ repetition, seed: `s${repetition}` }, { 'normal.p50': p50 }, changes);
    const invalid = { invalid: ['the load generator was late'] };
    const rowsOf = (runs: readonly Summary[]) =>
      lines(runs)
        .slice(3)
        .map((line) => line.slice(0, 41).trimEnd());
    expect(rowsOf([run(1, 9000, invalid), run(2, 95, {}), run(3, 91, {}), run(4, 1, { partial: true })])).toEqual([
      'raft      sim  ok         91.0  91.0–95.0',
      '(2 left out)',
    ]);
    expect(rowsOf([run(1, 9000, invalid), run(2, 95, invalid)])).toContain('(invalid)');
  });

  test('keeps runs apart that differ in more than their seed', () => {
    expect(lines([summary({}, {}), summary({ fsyncMs: 5 }, {})])).toHaveLength(3 + 2);
  });

  test('can be printed in parts, whose columns are the same', () => {
    const plans = crashed.map(({ plan }) => plan);
    const table = runTable(plans, crashed, 80);
    expect([table.head, ...crashed.map((run) => table.rows([run]))].join('\n')).toBe(renderTable(crashed, 80));
  });
});
