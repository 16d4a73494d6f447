// The phases of runs side by side, for the terminal and the page. Of repeated runs each figure is the median.

import { formatFigure, formatMs, medianFigure } from '../format/figures.ts';
import { groupsOf, planOf } from '../format/groups.ts';
import { alignedRows } from '../format/plain-table.ts';
import { isViolation } from '../judge.ts';
import type { Summary } from '../kinds.ts';
import { shownRuns } from '../studies/excluded-runs.ts';
import { section, type Section } from './html/section.ts';
import { number, table, words } from './html/table.ts';

const whole = (value: number) => value.toFixed(0);
const NAMES = ['phase', 'protocol', 'on'];
const FIGURES = [
  { head: 'commit p50 ms', figure: 'commit.p50', format: formatMs },
  { head: 'commit p99 ms', figure: 'commit.p99', format: formatMs },
  { head: 'throughput /s', figure: 'throughput', format: whole },
  { head: 'errors', figure: 'errors', format: whole },
];

function rowsOf(summaries: readonly Summary[]): readonly (readonly string[])[] {
  const groups = groupsOf(summaries.filter(({ verdicts }) => !verdicts.some(isViolation)));
  const names = new Set(summaries.flatMap(({ phases = [] }) => phases.map(({ name }) => name)));
  return [...names].flatMap((phase) =>
    groups.flatMap((group) => {
      const found = shownRuns(group.runs).flatMap(({ phases = [] }) => phases.filter(({ name }) => name === phase));
      const cells = FIGURES.map(({ figure, format }) =>
        formatFigure(medianFigure(found.flatMap(({ metrics }) => metrics[figure] ?? [])), format),
      );
      return found.length === 0 ? [] : [[phase, group.label, planOf(group).runner, ...cells]];
    }),
  );
}

/** Empty without phases. */
export function renderPhases(summaries: readonly Summary[]): string {
  const rows = rowsOf(summaries).map((row, index, all) => (row[0] === all[index - 1]?.[0] ? row.with(0, '') : row));
  const heads = [...NAMES, ...FIGURES.map(({ head }) => head)];
  return rows.length === 0 ? '' : alignedRows([heads, ...rows], (column) => column >= NAMES.length).join('\n');
}

export function phasesSection(summaries: readonly Summary[]): Section | null {
  const rows = rowsOf(summaries);
  const columns = [...NAMES.map(words), ...FIGURES.map(({ head }) => number(head))];
  const about = 'Latency and errors are those of the commands that were meant to be sent in the phase.';
  return section({ title: 'Phases', about }, rows.length === 0 ? null : table('Figures of each phase', columns, rows));
}
