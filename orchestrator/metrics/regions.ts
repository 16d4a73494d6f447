// The figures of each client region. Regions differ by hundreds of milliseconds, so no client sees a percentile over
// all of them. The figures have the same names as those of the run.

import type { Plan, RegionRow } from '../kinds.ts';
import type { Series } from '../spool/series.ts';
import { count, latenciesOf } from './commands.ts';
import type { Outcome } from './commands.ts';

export function clientRegionsOf({ load: { clients } }: Pick<Plan, 'load'>): readonly string[] {
  return [...new Set(clients.map(({ region }) => region))];
}

/** One row for each client region, in the order of the plan. */
export function regionRows(plan: Plan, population: Series<Outcome>): readonly RegionRow[] {
  return clientRegionsOf(plan).map((region) => ({
    region,
    metrics: figuresOfSome(population.filter((outcome) => outcome.region === region)),
  }));
}

export function figuresOfSome(outcomes: Series<Outcome>): RegionRow['metrics'] {
  const commit = latenciesOf(outcomes, 'intendedMs');
  const service = latenciesOf(outcomes, 'sentMs');
  return {
    'commit.p50': commit.percentile(0.5),
    'commit.p90': commit.percentile(0.9),
    'commit.p99': commit.percentile(0.99),
    'commit.max': commit.max(),
    'commit.mean': commit.mean(),
    'service.p50': service.percentile(0.5),
    'service.p99': service.percentile(0.99),
    samples: count(commit.size),
    errors: count(outcomes.filter(({ outcome }) => outcome === 'fail' || outcome === 'unknown').length),
  };
}
