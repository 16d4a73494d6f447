// Which runs count. The figures of a run that violates a claim, is invalid as a measurement or was interrupted are left
// out, and the run is named with the reason.

import { invalidInWords } from '../format/reasons.ts';
import { isViolation } from '../judge.ts';
import type { Summary } from '../kinds.ts';

/** The claims that are violated; of a check that every run has to pass, its name. */
export function violatedClaims(runs: readonly Pick<Summary, 'verdicts'>[]): readonly string[] {
  const violations = runs.flatMap(({ verdicts }) => verdicts.filter(isViolation));
  return [...new Set(violations.map(({ claim, check }) => claim ?? check))];
}

/** Why a run's figures must not be used; null where they count. */
export function exclusionOf(summary: Summary): string | null {
  const violated = violatedClaims([summary]);
  if (violated.length > 0) return `it violates ${violated.join(', ')}`;
  // experiment.json stores this text, and that of a run without codes has its first reason.
  const cause = summary.reasons === undefined ? summary.invalid[0] : invalidInWords(summary);
  if (summary.invalid.length > 0) return `it is invalid: ${cause}`;
  return summary.partial ? 'it was interrupted' : null;
}

export function excludedRuns(
  summaries: readonly Summary[],
): readonly { readonly summary: Summary; readonly because: string }[] {
  return summaries.flatMap((summary) => {
    const because = exclusionOf(summary);
    return because === null ? [] : [{ summary, because }];
  });
}

export function countedRuns(summaries: readonly Summary[]): readonly Summary[] {
  return summaries.filter((summary) => exclusionOf(summary) === null);
}

/** The runs whose figures are shown: those that count, or all of them where none does. */
export function shownRuns(summaries: readonly Summary[]): readonly Summary[] {
  const counted = countedRuns(summaries);
  return counted.length > 0 ? counted : summaries;
}
