// What the runs with one value show about the targets of a search.

import type { Threshold } from '../../experiment/figure-values.ts';
import type { Search } from '../../experiment/search.ts';
import { doubtsOf } from '../../format/doubts.ts';
import { invalidInWords } from '../../format/reasons.ts';
import { isViolation } from '../../judge.ts';
import type { Figure, Summary } from '../../kinds.ts';
import { missedThresholds } from '../../metrics/thresholds.ts';
import { hasNoValue, type Point } from './found.ts';

/** holds: whether the targets hold in each run; null where a figure is missing and no other target is missed. */
export type JudgedPoint = Pick<Point, 'figures' | 'wrong' | 'doubts'> & { readonly holds: readonly (boolean | null)[] };

export function judgePoint(search: Search, summaries: readonly Summary[]): JudgedPoint {
  const wrong = summaries.map((summary) => wrongWith(summary));
  return {
    holds: summaries.map((summary, index) => (wrong[index] === null ? holdsIn(summary, search.hold) : false)),
    figures: Object.fromEntries(
      search.hold.map(({ metric }) => [metric, summaries.map(({ metrics }) => figureOf(metrics, metric))]),
    ),
    wrong: wrong.flatMap((text) => text ?? []),
    doubts: summaries.flatMap((summary, index) => (wrong[index] === null ? doubtsOf(summary) : [])),
  };
}

function holdsIn({ metrics }: Summary, hold: readonly Threshold[]): boolean | null {
  const known = hold.filter(({ metric }) => !hasNoValue(figureOf(metrics, metric)));
  if (missedThresholds(known, metrics).length > 0) return false;
  return known.length === hold.length ? true : null;
}

function figureOf(metrics: Summary['metrics'], metric: string): Figure {
  return metrics[metric] ?? { value: null, unit: '', bound: '=' };
}

/** Why the targets count as missed in this run, whatever its figures are. */
function wrongWith(summary: Summary): string | null {
  const violated = summary.verdicts.find(isViolation);
  if (violated !== undefined) return `${violated.check} is violated: ${violated.because}`;
  const cause = invalidInWords(summary);
  return cause === null ? null : `the run is invalid: ${cause}`;
}
