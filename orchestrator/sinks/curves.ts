// Where a run lies in a sweep, so that a board can draw one line for each protocol.

import type { Summary } from '../kinds.ts';
import { axesOf, familiesOf } from '../studies/compare/curves.ts';
import { subjectsOf } from '../studies/compare/subjects.ts';
import { exclusionOf } from '../studies/excluded-runs.ts';
import type { Emit } from './points.ts';

/** Of a place on an axis, so that equal set-ups are at one place. */
const DIGITS = 4;
const FIGURES = ['commit.p50', 'commit.p99', 'throughput', 'outage', 'downtime'];

export function placeOnCurves(summary: Summary, emit: Emit): void {
  if (exclusionOf(summary) !== null) return;
  const { plan, metrics } = summary;
  const figures = Object.fromEntries(
    FIGURES.map((name) => [name, metrics[name]?.bound === '=' ? metrics[name].value : null]),
  );
  const subjects = subjectsOf([{ name: '', entries: [{ summary, node: '', folder: '' }] }]);
  const swept = Object.keys(plan.swept ?? {});
  for (const axis of axesOf(subjects)) {
    const at = axis.of(plan);
    if (at === null || (swept.length > 0 && !axis.fields.some((path) => swept.includes(path)))) continue;
    for (const { name } of familiesOf(subjects, axis))
      emit(
        'curve',
        {
          axis: [axis.title, axis.unit].filter(Boolean).join(', '),
          line: name,
          at: String(Number(at.toPrecision(DIGITS))),
        },
        0,
        figures,
      );
  }
}
