// The plans of an experiment for each runner. A mistake in the experiment shows here, before anything runs.

import type { Experiment } from '../../experiment/experiment.ts';
import { makePlans, type PlanRequest } from '../../experiment/plan.ts';
import type { Search } from '../../experiment/search.ts';
import type { Plan, Runner } from '../../kinds.ts';
import { isVirtualTime } from '../../runners/virtual-time.ts';
import { plansAtEnds, type SearchOn } from './search.ts';

type PlanFlags = Pick<PlanRequest, 'seed' | 'repeat' | 'load'>;
/** plans: for each runner; for a search, which makes its own, those at both ends of its range. */
type Planned = { readonly on: readonly SearchOn[]; readonly plans: readonly (readonly Plan[])[] };

/** shapers: for each runner, in order. */
export function planOn(
  runners: readonly Runner[],
  shapers: readonly Pick<PlanRequest, 'shaper' | 'machines'>[],
  experiment: Experiment,
  search: Search | null,
  { seed, repeat, load }: PlanFlags,
): Planned {
  const on = runners.map((runner, index) => ({
    runner,
    request: {
      runner: runner.name,
      supports: runner.supports,
      ...shapers[index],
      ...(isVirtualTime() ? { time: 'virtual' as const } : {}),
      ...(seed === undefined ? {} : { seed }),
      ...(repeat === undefined ? {} : { repeat }),
      ...(load === undefined ? {} : { load }),
    },
  }));
  if (search === null) return { on, plans: on.map(({ request }) => makePlans(experiment, request)) };
  return { on, plans: plansAtEnds({ experiment, search, on }) };
}
