// Turns the reasons of a run into the fields of its summary: the codes, and the same as text.

import { busyReason } from '../format/doubts.ts';
import { rootCauseFirst } from '../format/reasons.ts';
import type { Plan, Reason } from '../kinds.ts';

export type Validity = {
  readonly reasons: readonly Reason[];
  readonly invalid: readonly string[];
  /** Why later runs should not be compared with this one; it includes `invalid`. */
  readonly noBaseline: readonly string[];
};

/** Whether other work on the machine can change what the run measures. */
export function isRealTime({ shaper, time }: Pick<Plan, 'shaper' | 'time'>): boolean {
  return shaper !== 'sim' && time === undefined;
}

/** found: in the order in which their texts are stored. */
export function validityOf(found: readonly Reason[]): Validity {
  const signs = found.filter(({ code, effect }) => code === 'machine-busy' && effect === 'noisy');
  const all = found.flatMap((reason) =>
    reason === signs[0] ? busyReason(signs) : signs.includes(reason) ? [] : reason,
  );
  return {
    reasons: rootCauseFirst(all),
    invalid: all.filter(({ effect }) => effect === 'invalid').map(({ text }) => text),
    noBaseline: all.filter(({ effect }) => effect !== 'warning').map(({ text }) => text),
  };
}
