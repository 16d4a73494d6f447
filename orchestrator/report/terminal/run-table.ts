// The table of `lab run`, for terminals of any width: the least important columns give way, never the verdict. The
// steady state before the first fault stands beside its optimum, and what the faults cost in columns of its own.
//
// Runs that differ only in their seed are repetitions. They share a row with the median and the range of their figures,
// never an average. Runs that do not count are left out and named.

import { extremesOf, formatFigure, formatMs, medianFigure } from '../../format/figures.ts';
import { groupsOf, type Group, planOf } from '../../format/groups.ts';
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

function figureColumn(
  head: Column['head'],
  name: string,
  expendable: number,
  format: (value: number) => string = formatMs,
): Column {
  return {
    head,
    figure: name,
    width: Math.max(6, ...head.map(({ length }) => length)),
    align: 'right',
    expendable,
    cell: (runs) => figureCell(runs, name, format),
  };
}

function columnsFor(plans: readonly Plan[]): readonly Column[] {
  const hasFaults = plans.some(({ schedule }) => schedule.length > 0);
  const isSteady = hasFaults || plans.some(({ linkSchedule }) => linkSchedule !== undefined);
  const when = isSteady ? 'steady' : 'commit';
  return [
    safetyColumn,
    figureColumn([when, 'p50 ms'], 'steady.p50', 0),
    ...(plans.some(({ readsDiffer }) => readsDiffer === true)
      ? [figureColumn(['reads', 'p50 ms'], 'reads.p50', 0), figureColumn(['writes', 'p50 ms'], 'writes.p50', 0)]
      : []),
    figureColumn([when, 'p99 ms'], 'steady.p99', 3),
    figureColumn(['optimum', 'p50 ms'], 'optimum.p50', 1),
    figureColumn(['p50 /', 'optimum'], 'optimum.ratio', 5, (value) => value.toFixed(3)),
    {
      head: ['commits/s', 'of sent'],
      width: 9,
      align: 'right',
      expendable: 4,
      cell: (runs) =>
        runs.every(({ plan }) => plan.load.ratePerSecond === null)
          ? figureCell(runs, 'answered', rate)
          : inPairs(figureCell(runs, 'answered', rate), figureCell(runs, 'offered', rate)),
    },
    ...(hasFaults ? [figureColumn(['outage', 'ms'], 'outage', 0)] : []),
    figureColumn(['', 'errors'], 'errors', 2, String),
  ];
}

const rate = (value: number): string => value.toFixed(value < 10 ? 1 : 0);

function inPairs(first: string, second: string): string {
  const others = second.split('\n');
  return first
    .split('\n')
    .map((line, index) => `${line}/${others[index] ?? ''}`)
    .join('\n');
}

/** A table that can be printed in parts: its columns follow from the plans, before any run has ended. */
export type RunTable = {
  readonly head: string;
  readonly rows: (summaries: readonly Summary[]) => string;
};

/** The columns that fit, and the widths of the two before them and of all together. */
function fitted(plans: readonly Plan[], width: number) {
  const columns = columnsFor(plans);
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
    const first = Math.max(...shown.map(({ expendable }) => expendable));
    if (first === 0) break;
    shown = shown.filter(({ expendable }) => expendable !== first);
  }
  const label = Math.max(LABEL_CHARACTERS.least, Math.min(wanted, wanted - (total(shown, wanted) - width)));
  return { shown, label, where, total: total(shown, label) };
}

/** The figures whose marks the notes below the table explain. */
export function shownFigures(plans: readonly Plan[], width: number): readonly string[] {
  return fitted(plans, width).shown.flatMap(({ figure }) => figure ?? []);
}

export function runTable(plans: readonly Plan[], width: number): RunTable {
  const { shown, label, where, total } = fitted(plans, width);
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
  const marks = [
    shown.length < runs.length ? `${runs.length - shown.length} left out` : [],
    shown.some(({ invalid }) => invalid.length > 0) ? 'invalid' : [],
    shown.some(({ partial }) => partial) ? 'partial' : [],
  ].flat();
  const label = [
    shortened(group.label, width),
    ...(shown.length > 1 && !isVoid ? ['  least', '  most'] : []),
    ...(marks.length > 0 ? [`(${marks.join(', ')})`] : []),
  ].join('\n');
  const where = placeOf(planOf(group), plans).join('\n');
  if (isVoid) return [label, where, 'VIOLATED', `figures void: ${violatedClaims(runs).join(', ')} violated`];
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

function figureCell(runs: readonly Summary[], name: string, format: (value: number) => string): string {
  const figures = runs.map(({ metrics }) => metrics[name]).filter((figure): figure is Figure => figure !== undefined);
  const median = formatFigure(medianFigure(figures), format);
  const extremes = runs.length > 1 ? extremesOf(figures) : null;
  return extremes === null
    ? median
    : [median, ...[extremes.least, extremes.most].map((figure) => formatFigure(figure, format))].join('\n');
}

function safety(runs: readonly Summary[]): string {
  const verdicts = runs.flatMap((run) => run.verdicts);
  if (verdicts.length === 0) return '–';
  if (verdicts.some(({ finding }) => finding === true)) return 'finding';
  return verdicts.every(({ valid }) => valid === true) ? 'ok' : 'unknown';
}
