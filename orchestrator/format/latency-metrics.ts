// Which metrics stand for the latency of some runs, and the heading that names a metric. Every view takes both from
// here, so that a name means the same number everywhere.

import type { ExpectedRow, Figure, Summary } from '../kinds.ts';
import { formatFigure, formatMs, NOTHING } from './figures.ts';

/** optimum: null where no optimum belongs to these latencies. */
export type LatencyMetrics = { readonly p50: string; readonly p99: string; readonly optimum: string | null };

export const NORMAL = { p50: 'normal.p50', p99: 'normal.p99', optimum: 'normal.optimum' } as const;
/** What earlier versions stored. */
export const STEADY = { p50: 'steady.p50', p99: 'steady.p99', optimum: 'optimum.p50' } as const;
export const ALL_REQUESTS: LatencyMetrics = { p50: 'commit.p50', p99: 'commit.p99', optimum: null };

/** A run that a harmful fault hits from the start has no normal operation: then all requests are shown. */
export function latencyMetricsOf(summaries: readonly Summary[]): LatencyMetrics {
  const has = ({ metrics }: Summary, name: string) => (metrics[name]?.value ?? null) !== null;
  const measured = summaries.filter((summary) => has(summary, ALL_REQUESTS.p50));
  const stored = summaries.every(({ metrics }) => NORMAL.p50 in metrics) ? NORMAL : STEADY;
  return measured.every((summary) => has(summary, stored.p50)) ? stored : ALL_REQUESTS;
}

/** The client regions that the latency and the optimum of a run are made of. */
export function regionRowsOf({ normalExpected, expected }: Summary): readonly ExpectedRow[] {
  return normalExpected ?? expected;
}

/** Earlier versions stored only `outage`, which also counts gaps in which no request waited. */
export function outageMetricOf(summaries: readonly Summary[]): string {
  return summaries.every(({ metrics }) => 'downtime' in metrics) ? 'downtime' : 'outage';
}

/** 'normal.p50' → 'normal p50'. */
export function headingOf(metric: string): string {
  return metric.replace('.', ' ');
}

/** The quotient of the two numbers as they are printed, so that a reader who divides them gets the same. */
export function formatRatio(measured: Figure, optimum: Figure): string {
  if (measured.value === null || optimum.value === null) return NOTHING;
  const [top, bottom] = [Number(formatMs(measured.value)), Number(formatMs(optimum.value))];
  if (bottom === 0) return NOTHING;
  return formatFigure({ value: top / bottom, unit: '', bound: measured.bound }, (value) => value.toFixed(2));
}
