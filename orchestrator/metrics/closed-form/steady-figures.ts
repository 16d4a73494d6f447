// The latency of the steady state, which stands beside the optimum: both have the same commands and the same weights of
// client regions.

import type { ExpectedRow, Figure, Plan } from '../../kinds.ts';
import { joinedSeries, type Series } from '../../spool/series.ts';
import { latenciesOf, measureWindow } from '../commands.ts';
import type { Outcome } from '../commands.ts';
import { weightedMedian } from '../percentiles.ts';
import { clientRegionsOf } from '../regions.ts';
import { closedFormOf, comparedOutcomes, type ExpectedInput, optimumFigures, weightIn } from './expected-rows.ts';

/** regions: those that sent a command in the window. */
export type WindowLatency = { readonly p50: Figure; readonly p99: Figure; readonly regions: readonly string[] };

const NONE: Figure = { value: null, unit: 'ms', bound: '=' };

/** rows: made of the same input. */
export function latencyIn(input: ExpectedInput, rows: readonly ExpectedRow[]): WindowLatency {
  const regions = clientRegionsOf(input.plan)
    .map((region) => ({ region, outcomes: steadyIn(input, region, rows) }))
    .filter(({ outcomes }) => outcomes.length > 0);
  const medians = regions.map(({ region, outcomes }) => {
    const figure = latenciesOf(outcomes, 'intendedMs').percentile(0.5);
    return { figure, value: figure.value ?? Infinity, weight: weightIn(input.plan, region, outcomes.length) };
  });
  const middle = weightedMedian(medians);
  return {
    p50: medians.find(({ value }) => value === middle)?.figure ?? NONE,
    p99: latenciesOf(joinedSeries(regions.map(({ outcomes }) => outcomes)), 'intendedMs').percentile(0.99),
    regions: regions.map(({ region }) => region),
  };
}

export function steadyFigures({ p50, p99 }: WindowLatency): { readonly [name: string]: Figure } {
  return { 'steady.p50': p50, 'steady.p99': p99 };
}

/**
 * Latency and optimum are of the same regions, and the ratio is their quotient. A window that ended before every region
 * had a sample gives nothing: only the quickest regions would be left in it.
 */
export function normalFigures(
  { plan, steady }: ExpectedInput,
  rows: readonly ExpectedRow[],
  { p50, p99, regions }: WindowLatency,
): { readonly [name: string]: Figure } {
  if (steady.toMs < measureWindow(plan).toMs && regions.length < clientRegionsOf(plan).length) return {};
  const optimum = optimumOf(plan, rows, regions);
  const ratio = p50.value === null || optimum.value === null || optimum.value === 0 ? null : p50.value / optimum.value;
  return {
    'normal.p50': p50,
    'normal.p99': p99,
    'normal.optimum': optimum,
    'normal.ratio': ratio === null ? { ...NONE, unit: '' } : { ...p50, value: ratio, unit: '' },
  };
}

function optimumOf(plan: Plan, rows: readonly ExpectedRow[], regions: readonly string[]): Figure {
  const own = rows.filter(({ region }) => regions.includes(region));
  const isComplete = regions.every((region) => own.some((row) => row.region === region));
  return isComplete ? optimumFigures(own, plan)['optimum.p50'] : NONE;
}

function steadyIn(input: ExpectedInput, region: string, rows: readonly ExpectedRow[]): Series<Outcome> {
  const row = rows.find((each) => each.region === region);
  return comparedOutcomes(input, region, row === undefined ? null : closedFormOf(input, row));
}
