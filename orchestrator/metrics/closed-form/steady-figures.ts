// The latency of the steady state, which stands beside the optimum: both have the same commands and the same weights of
// client regions.

import type { ExpectedRow, Figure } from '../../kinds.ts';
import { joinedSeries, type Series } from '../../spool/series.ts';
import { latenciesOf } from '../commands.ts';
import type { Outcome } from '../commands.ts';
import { weightedMedian } from '../percentiles.ts';
import { clientRegionsOf } from '../regions.ts';
import { closedFormOf, comparedOutcomes, type ExpectedInput, weightIn } from './expected-rows.ts';

/** rows: made of the same input. */
export function steadyFigures(input: ExpectedInput, rows: readonly ExpectedRow[]): { readonly [name: string]: Figure } {
  const regions = clientRegionsOf(input.plan).map((region) => ({ region, outcomes: steadyIn(input, region, rows) }));
  const all = latenciesOf(joinedSeries(regions.map(({ outcomes }) => outcomes)), 'intendedMs');
  const medians = regions.flatMap(({ region, outcomes }) => {
    const figure = latenciesOf(outcomes, 'intendedMs').percentile(0.5);
    const weight = weightIn(input.plan, region, outcomes.length);
    return outcomes.length === 0 ? [] : [{ figure, value: figure.value ?? Infinity, weight }];
  });
  const middle = weightedMedian(medians);
  const none: Figure = { value: null, unit: 'ms', bound: '=' };
  return {
    'steady.p50': medians.find(({ value }) => value === middle)?.figure ?? none,
    'steady.p99': all.percentile(0.99),
  };
}

function steadyIn(input: ExpectedInput, region: string, rows: readonly ExpectedRow[]): Series<Outcome> {
  const row = rows.find((each) => each.region === region);
  return comparedOutcomes(input, region, row === undefined ? null : closedFormOf(input, row));
}
