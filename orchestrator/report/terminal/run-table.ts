// The table of `lab run`, for terminals of any width: the least important columns give way, never the verdict. Each
// heading names the metric below it.
//
// Runs that differ only in their seed are repetitions. They share a row with the medians of their metrics and the range
// of the main ones, never an average. Runs that do not count are left out and named.

import { extremesOf, formatFigure, formatMs } from '../../format/figures.ts';
import { figureOf, groupsOf, type Group, planOf } from '../../format/groups.ts';
import { formatRatio, latencyMetricsOf, outageMetricOf } from '../../format/latency-metrics.ts';
import { failedRequests } from '../../format/reasons.ts';
import { shortened } from '../../format/text.ts';
import { isViolation } from '../../judge.ts';
import type { Figure, Plan, Summary } from '../../kinds.ts';
import { shownRuns, violatedClaims } from '../../studies/excluded-runs.ts';

type Column = {
  readonly head: readonly [string, string];
  readonly figure?: string;
  readonly width: number;
  readonly align: 'left' | 'right';
  /** Columns with a higher number go first where the terminal is too narrow; those with 0 always stay. */
  readonly expendable: number;
  readonly cell: (runs: readonly Summary[]) => string;
};

const LABEL_CHARACTERS = { least: 8, most: 24 };
const GAP = 2;

const safetyColumn: Column = {
  head: ['', 'safety'],
  width: 7,
  align: 'left',
  expendable: 0,
  cell: safety,
};

const rate = (value: number): string => value.toFixed(value < 10 ? 1 : 0);
const milliseconds = (value: number): string => (value === 0 ? '0' : formatMs(value));

function medianOf(runs: readonly Summary[], name: string): Figure {
  return figureOf({ label: '', runs }, name);
}

/** 'normal.p50' in ms is headed 'normal' above 'p50 ms'. */
function figureColumn(name: string, unit: string, expendable: number, format = milliseconds): Column {
  const [first = '', ...rest] = [...name.split('.'), unit].filter((word) => word !== '');
  const head: Column['head'] = rest.length === 0 ? ['', first] : [first, rest.join(' ')];
  return {
    head,
    figure: name,
    width: Math.max(6, ...head.map(({ length }) => length)),
    align: 'right',
    expendable,
    cell: (runs) => formatFigure(medianOf(runs, name), format),
  };
}

function rangeColumn(name: string, expendable: number, format = milliseconds): Column {
  const cell = (runs: readonly Summary[]) => {
    const extremes = runs.length > 1 ? extremesOf(runs.flatMap(({ metrics }) => metrics[name] ?? [])) : null;
    const ends = extremes === null ? [] : [extremes.least, extremes.most];
    return ends.map((end) => formatFigure({ ...end, uncertain: false }, format).replace(' ', '')).join('–');
  };
  return { head: ['', 'range'], width: 9, align: 'left', expendable, cell };
}

function optimumColumns(p50: string, optimum: string, expendable: number): readonly Column[] {
  const cell = (runs: readonly Summary[]) => formatRatio(medianOf(runs, p50), medianOf(runs, optimum));
  return [
    figureColumn(optimum, 'ms', expendable),
    { head: ['p50 /', 'optimum'], width: 7, align: 'right', expendable: 7, cell },
  ];
}

const answeredOfOffered: Column = {
  head: ['answered/', 'offered/s'],
  width: 9,
  align: 'right',
  expendable: 6,
  cell: (runs) =>
    (runs.every(({ plan }) => plan.load.ratePerSecond === null) ? ['answered'] : ['answered', 'offered'])
      .map((name) => formatFigure(medianOf(runs, name), rate))
      .join('/'),
};

/** first: the runs that have ended when the table begins. They decide which metrics it shows. */
function columnsFor(plans: readonly Plan[], first: readonly Summary[]): readonly Column[] {
  const hasFaults = plans.some(({ schedule }) => schedule.length > 0);
  const isRepeated = plans.some(({ repetition }) => repetition > 1);
  const isClosed = plans.every(({ load }) => load.ratePerSecond === null);
  const { p50, p99, optimum } = latencyMetricsOf(first);
  const withRange = (name: string, unit: string, expendable: number, format = milliseconds) => [
    figureColumn(name, unit, expendable, format),
    ...(isRepeated ? [rangeColumn(name, Math.max(1, expendable), format)] : []),
  ];
  return [
    safetyColumn,
    ...withRange(p50, 'ms', 0),
    ...(plans.some(({ readsDiffer }) => readsDiffer === true)
      ? [figureColumn('reads.p50', 'ms', 0), figureColumn('writes.p50', 'ms', 0)]
      : []),
    figureColumn(p99, 'ms', 4),
    // Next to two ranges there is room for only one of them, and the tail says more about a lossy network.
    ...(optimum === null ? [] : optimumColumns(p50, optimum, isRepeated && hasFaults ? 5 : 2)),
    ...(isClosed ? withRange('answered', '/s', 2, rate) : [answeredOfOffered]),
    ...(hasFaults ? withRange(outageMetricOf(first), 'ms', 0) : []),
    figureColumn('errors', '', 3, String),
  ];
}

/** A table that can be printed in parts: its columns follow from the plans and the first results. */
export type RunTable = {
  readonly head: string;
  readonly rows: (summaries: readonly Summary[]) => string;
};

/** The columns that fit, and the widths of the two before them and of all together. */
function fitted(plans: readonly Plan[], first: readonly Summary[], width: number) {
  const columns = columnsFor(plans, first);
  const where = Math.max(
    'on'.length,
    ...plans.map((plan) => Math.max(...placeOf(plan, plans).map((line) => line.length))),
  );
  const longest = Math.max('protocol'.length, ...plans.map(({ label }) => label.length));
  const wanted = Math.min(longest, LABEL_CHARACTERS.most);
  const total = (shown: readonly Column[], label: number) =>
    label + GAP + where + shown.reduce((sum, column) => sum + GAP + column.width, 0);
  let shown = columns;
  while (total(shown, wanted) > width) {
    const next = Math.max(...shown.map(({ expendable }) => expendable));
    if (next === 0) break;
    shown = shown.filter(({ expendable }) => expendable !== next);
  }
  const label = Math.max(LABEL_CHARACTERS.least, Math.min(wanted, wanted - (total(shown, wanted) - width)));
  return { shown, label, where, total: total(shown, label) };
}

/** The figures whose marks the notes below the table explain. */
export function shownFigures(summaries: readonly Summary[], width: number): readonly string[] {
  const plans = summaries.map(({ plan }) => plan);
  return fitted(plans, summaries, width).shown.flatMap(({ figure }) => figure ?? []);
}

export function runTable(plans: readonly Plan[], first: readonly Summary[], width: number): RunTable {
  const { shown, label, where, total } = fitted(plans, first, width);
  const layout = [{ width: label, align: 'left' as const }, { width: where, align: 'left' as const }, ...shown];
  const heads = [0, 1].map((line) =>
    inColumns(
      [line === 0 ? '' : 'protocol', line === 0 ? '' : 'on', ...shown.map(({ head }) => head[line] ?? '')],
      layout,
    ),
  );
  return {
    head: [...heads.flat(), '─'.repeat(total)].join('\n'),
    rows: (summaries) =>
      groupsOf(summaries)
        .flatMap((group) => inColumns(cellsOf(group, plans, shown, label), layout))
        .join('\n'),
  };
}

/** The table of finished runs. */
export function renderTable(summaries: readonly Summary[], width: number): string {
  const table = runTable(
    summaries.map(({ plan }) => plan),
    summaries,
    width,
  );
  return `${table.head}\n${table.rows(summaries)}`;
}

/** Aligns cells that may have several lines. One that is too wide pushes its line to the right. */
function inColumns(
  cells: readonly string[],
  layout: readonly { readonly width: number; readonly align: 'left' | 'right' }[],
): readonly string[] {
  const lines = cells.map((cell) => cell.split('\n'));
  const height = Math.max(...lines.map(({ length }) => length));
  return Array.from({ length: height }, (_, row) =>
    lines
      .map((cell, index) => {
        const { width, align } = layout[index] ?? { width: 0, align: 'left' };
        const text = cell[row] ?? '';
        return align === 'left' ? text.padEnd(width) : text.padStart(width);
      })
      .join(' '.repeat(GAP))
      .trimEnd(),
  );
}

function cellsOf(group: Group, plans: readonly Plan[], columns: readonly Column[], width: number): readonly string[] {
  const { runs } = group;
  const shown = shownRuns(runs);
  const isVoid = runs.some(({ verdicts }) => verdicts.some(isViolation));
  const failed = failedRequests(shown)?.data['percent'];
  const marks = [
    failed === undefined ? [] : `${failed} % failed`,
    shown.length < runs.length ? `${runs.length - shown.length} left out` : [],
    shown.some(({ invalid }) => invalid.length > 0) ? 'invalid' : [],
    shown.some(({ partial }) => partial) ? 'partial' : [],
  ].flat();
  const label = [shortened(group.label, width), ...(marks.length > 0 ? [`(${marks.join(', ')})`] : [])].join('\n');
  const where = placeOf(planOf(group), plans).join('\n');
  if (isVoid) return [label, where, 'VIOLATED', `no results: ${violatedClaims(runs).join(', ')} violated`];
  return [label, where, ...columns.map(({ cell }) => cell(shown))];
}

/** The runner, and what tells it from another one in the same table. */
function placeOf({ runner, shaper, time }: Plan, plans: readonly Plan[]): readonly string[] {
  const same = plans.filter((plan) => plan.runner === runner);
  return [
    runner,
    ...(same.some((plan) => plan.shaper !== shaper) ? [shaper] : []),
    ...(time === undefined ? [] : [`${time} time`]),
  ];
}

function safety(runs: readonly Summary[]): string {
  const verdicts = runs.flatMap((run) => run.verdicts);
  if (verdicts.length === 0) return '–';
  if (verdicts.some(({ finding }) => finding === true)) return 'finding';
  return verdicts.every(({ valid }) => valid === true) ? 'ok' : 'unknown';
}
