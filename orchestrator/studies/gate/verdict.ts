// Judges all figures of all experiments together. Of a hundred comparisons some exceed three standard errors by chance
// alone. A figure therefore fails the gate only where it is worse by at least one per cent, below which nobody would
// act, and by so much that chance alone would fail the whole gate once in a hundred times.

import { tOfTail } from '../statistics/student.ts';
import { worseSide } from './figures.ts';
import type { Value, Worse } from './figures.ts';
import { BEYOND, compareValues } from './paired-values.ts';
import type { Comparison } from './paired-values.ts';

/** regressed, improved: certain and large enough. suspect: beyond three standard errors, but not both of these. */
export type Call = 'same' | 'regressed' | 'improved' | 'suspect' | 'moved';

export type Finding = Comparison & {
  readonly experiment: string;
  readonly label: string;
  readonly figure: string;
  /** null for a figure that is not guarded; beyond three standard errors it has moved. */
  readonly worse: Worse | null;
  readonly call: Call;
  /** A guarded figure has moved, but the baseline is of an earlier version, and the lab's changes may be the cause. */
  readonly byLab?: true;
};

/** One figure of one protocol in one experiment. The two values of a seed have the same index. */
export type Subject = {
  readonly experiment: string;
  readonly label: string;
  readonly figure: string;
  readonly before: readonly Value[];
  readonly now: readonly Value[];
};

export type Verdict = {
  readonly findings: readonly Finding[];
  /** Number of guarded figures that are not identical, which chance could fail. */
  readonly uncertain: number;
  /** How many standard errors a difference has to exceed to fail the gate, if every seed has a number. */
  readonly limit: number;
};

/** Rate of failures of a gate in which only chance differs. */
export const FALSE_ALARMS = 0.01;
export const LEAST_SHARE = 0.01;

function callOf(comparison: Comparison, worse: Worse | null, allowedChance: number): Call {
  if (comparison.kind !== 'beyond') return 'same';
  if (worse === null) return 'moved';
  const large = comparison.share === null || comparison.oneSided > 0 || Math.abs(comparison.share) >= LEAST_SHARE;
  if (!large || comparison.chance > allowedChance) return 'suspect';
  return comparison.direction === worse ? 'regressed' : 'improved';
}

export function judgeSubjects(subjects: readonly Subject[], seeds: number): Verdict {
  const compared = subjects.map(({ before, now, ...name }) => ({
    ...name,
    worse: worseSide(name.figure),
    comparison: compareValues(before, now),
  }));
  const uncertain = compared.filter(
    ({ worse, comparison }) => worse !== null && comparison.kind !== 'identical',
  ).length;
  const allowedChance = FALSE_ALARMS / Math.max(1, uncertain);
  return {
    uncertain,
    limit: Math.max(BEYOND, tOfTail(allowedChance, Math.max(1, seeds - 1))),
    findings: compared.map(({ comparison, ...rest }) => ({
      ...rest,
      ...comparison,
      call: callOf(comparison, rest.worse, allowedChance),
    })),
  };
}
