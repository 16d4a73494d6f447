// The table of `lab run FOLDER`: whether each protocol passed each experiment, or what broke.

import { isViolation } from '../../judge.ts';
import type { Summary } from '../../kinds.ts';

const GAP = 2;
const LEFT_OUT = '–';
/** From the worst on. Of an invalid run, the thresholds say nothing. */
const OUTCOMES: readonly (readonly [string, (summary: Summary) => boolean])[] = [
  ['VIOLATED', ({ verdicts }) => verdicts.some(isViolation)],
  ['invalid', ({ invalid }) => invalid.length > 0],
  ['missed', ({ missed }) => missed.length > 0],
  ['partial', ({ partial }) => partial],
  ['unknown', ({ verdicts }) => verdicts.some(({ valid }) => valid === 'unknown')],
  ['finding', ({ verdicts }) => verdicts.some(({ finding }) => finding === true)],
];

/** The worst of some repetitions. */
export function outcomeOf(summaries: readonly Summary[]): string {
  if (summaries.length === 0) return LEFT_OUT;
  return OUTCOMES.find(([, holds]) => summaries.some(holds))?.[0] ?? 'ok';
}

/** Whether nothing broke that the exit code would tell. */
export function isPassed(summary: Summary): boolean {
  return ['ok', 'finding', 'unknown'].includes(outcomeOf([summary]));
}

export type SetTable = { readonly head: string; readonly row: (name: string, cells: readonly string[]) => string };

/** Its rows can be printed as the experiments finish. */
export function setTable(names: readonly string[], labels: readonly string[]): SetTable {
  const first = Math.max('experiment'.length, ...names.map(({ length }) => length));
  const widths = labels.map((label) => Math.max(label.length, ...OUTCOMES.map(([word]) => word.length)));
  const inColumns = (name: string, cells: readonly string[]) =>
    [name.padEnd(first), ...cells.map((cell, index) => cell.padEnd(widths[index] ?? 0))]
      .join(' '.repeat(GAP))
      .trimEnd();
  const width = widths.reduce((sum, column) => sum + GAP + column, first);
  return { head: `${inColumns('experiment', labels)}\n${'─'.repeat(width)}`, row: inColumns };
}
