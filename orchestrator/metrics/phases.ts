// The figures of each phase of a run. A command belongs to the phase in which it was meant to be sent, however late its
// answer came. Only throughput counts answers by their own time.

import type { Figure, PhaseRow, Plan } from '../kinds.ts';
import type { Series } from '../spool/series.ts';
import { isIn, type Outcome } from './commands.ts';
import { figuresOfSome } from './regions.ts';

/** okMs: the times of all answers with ok. */
export function phaseRows(
  phases: NonNullable<Plan['phases']>,
  population: Series<Outcome>,
  okMs: Series<number>,
): readonly PhaseRow[] {
  return phases.map((phase) => {
    const perSecond = ({ length }: { readonly length: number }): Figure => ({
      value: (1000 * length) / (phase.toMs - phase.fromMs),
      unit: '/s',
      bound: '=',
    });
    const outcomes = population.filter(({ intendedMs }) => isIn(phase, intendedMs));
    const throughput = perSecond(okMs.filter((atMs) => isIn(phase, atMs)));
    return { name: phase.name, metrics: { ...figuresOfSome(outcomes), offered: perSecond(outcomes), throughput } };
  });
}
