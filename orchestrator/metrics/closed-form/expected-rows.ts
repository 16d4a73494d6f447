// The closed form beside the measured latency of each client region. Regions are never pooled: they differ by hundreds
// of milliseconds, and no client sees the latency of a mixture. The network in the closed form is that of the plan.
//
// Which samples count: commands intended in the measure window. With faults or scheduled changes of links, only those
// that should have ended before the first one, by the longest latency of the closed form.
//
// Which leader counts: the node that led throughout that time. Where no node did, a protocol with a stable leader has
// no rows.

import type { AnySubject, Expected, Facts, NodeId } from '../../../node/contract.ts';
import { readsDiffer } from '../../../node/options.ts';
import type { ExpectedRow, Figure, Plan } from '../../kinds.ts';
import { nearestFirst } from '../../load/route.ts';
import type { Series } from '../../spool/series.ts';
import { latenciesOf, measureWindow } from '../commands.ts';
import type { Outcome, Window } from '../commands.ts';
import { slowestIn } from '../outages/fault-windows.ts';
import { MIN_BEYOND, weightedMedian } from '../percentiles.ts';
import { clientRegionsOf } from '../regions.ts';
import { blend, checkMixture, ksDistance, medianErrorMs, mixtureMean, mixtureQuantile } from './mixture.ts';

const OPERATIONS: readonly Pick<ExpectedRow, 'operation'>[] = [{ operation: 'write' }, { operation: 'read' }];
/** Stands for the entry node of clients that ask the nodes in turn. */
const EACH_IN_TURN = '*';

export type ExpectedInput = {
  readonly plan: Plan;
  readonly protocol: AnySubject;
  readonly facts: Facts;
  readonly leader: NodeId | null;
  /** In order of their intended times. */
  readonly population: Series<Outcome>;
  /** The time up to the first fault or change of the links; where it is empty nothing can be expected. */
  readonly steady: Window;
};

export function expectedRows(input: ExpectedInput): readonly ExpectedRow[] {
  const { plan, protocol, leader, steady } = input;
  if (plan.linkSchedule !== undefined && steady.toMs <= steady.fromMs) return [];
  const leadership = protocol.leadership?.(plan.options) ?? 'stable';
  if (leadership === 'stable' && leader === null) return [];
  return clientRegionsOf(plan).flatMap((region) => {
    const entries = entriesOf(plan, region, leader);
    if (entries.length === 0) return [];
    const place = { region, leader: leadership === 'stable' ? leader : null };
    const operations = readsDiffer(protocol, plan.options) ? OPERATIONS : [{}];
    return operations.flatMap((operation) => {
      const expected = closedForm(input, region, entries, place.leader, operation.operation);
      return expected === null ? [] : [row(input, { ...place, ...operation }, entries, expected)];
    });
  });
}

/** The nodes that clients of this region ask. */
export function entriesOf(plan: Plan, region: string, leader: NodeId | null): readonly NodeId[] {
  const nearest = nearestFirst(plan, region);
  switch (plan.load.target) {
    case 'nearest':
      return nearest.slice(0, 1);
    case 'spread':
      return nearest;
    case 'leader':
      return leader === null ? [] : [leader];
  }
}

/** The closed form that a row was computed with. */
export function closedFormOf(
  input: Pick<ExpectedInput, 'plan' | 'protocol' | 'facts'>,
  { region, entry, leader, operation }: Pick<ExpectedRow, 'region' | 'entry' | 'leader' | 'operation'>,
): Expected | null {
  const entries = entry === EACH_IN_TURN ? nearestFirst(input.plan, region) : [entry];
  return closedForm(input, region, entries, leader, operation);
}

/** As a fraction; 0: the workload does not tell. */
function readShareOf({ load: { params } }: Plan): number {
  const { reads } = (params ?? {}) as { readonly reads?: unknown };
  return typeof reads === 'number' ? reads / 100 : 0;
}

/** The latency that these clients should see, over all their entry nodes; null where the protocol states none. */
export function closedForm(
  { plan, protocol, facts }: Pick<ExpectedInput, 'plan' | 'protocol' | 'facts'>,
  region: string,
  entries: readonly NodeId[],
  leader: NodeId | null,
  operation?: ExpectedRow['operation'],
): Expected | null {
  const { atFollower, ratePerSecond } = plan.load;
  const parts: { readonly share: number; readonly expected: Expected }[] = [];
  for (const entry of entries) {
    const load = { client: region, entry, leader, atFollower, ratePerSecond };
    const writesPerSecond = ratePerSecond === null ? null : ratePerSecond * (1 - readShareOf(plan));
    const asked = operation === undefined ? load : { ...load, operation, writesPerSecond };
    const expected = protocol.expected?.(plan.options, facts, asked) ?? null;
    if (expected === null) return null;
    checkMixture(expected);
    parts.push({ share: 1 / entries.length, expected });
  }
  return blend(parts);
}

/**
 * The steady outcomes of a region, which are compared with the closed form. Without one, the slowest command that ended
 * in the steady time says how long before its end a command had to be sent.
 */
export function comparedOutcomes(
  { population, steady, plan }: ExpectedInput,
  region: string,
  expected: Expected | null,
): Series<Outcome> {
  const outcomes = population.filter((outcome) => outcome.region === region);
  const windowEndMs = measureWindow(plan).toMs;
  const longestMs = () =>
    expected === null ? (slowestIn(steady, outcomes) ?? Infinity) : Math.max(...expected.map(({ toMs }) => toMs));
  const untilMs = steady.toMs < windowEndMs ? steady.toMs - longestMs() : windowEndMs;
  return outcomes.filter(({ intendedMs }) => intendedMs >= steady.fromMs && intendedMs < untilMs);
}

function row(
  input: ExpectedInput,
  place: Pick<ExpectedRow, 'region' | 'leader' | 'operation'>,
  entries: readonly NodeId[],
  expected: Expected,
): ExpectedRow {
  const { region, operation } = place;
  const outcomes = comparedOutcomes(input, region, expected).filter(
    ({ reads }) => operation === undefined || reads === (operation === 'read'),
  );
  const latencies = latenciesOf(outcomes, 'intendedMs');
  const okMs = outcomes
    .filter(({ outcome }) => outcome === 'ok')
    .map(({ endedMs, intendedMs }) => endedMs - intendedMs);
  const exact = ({ value, bound }: Figure) => (bound === '=' ? value : null);
  return {
    ...place,
    entry: entries.length === 1 ? (entries[0] as NodeId) : EACH_IN_TURN,
    expectedP50Ms: mixtureQuantile(expected, 0.5),
    expectedMeanMs: mixtureMean(expected),
    measuredP50Ms: exact(latencies.percentile(0.5)),
    measuredMeanMs: exact(latencies.mean()),
    samples: latencies.size,
    samplingErrorMs: medianErrorMs(expected, latencies.size),
    ksDistance: ksDistance(expected, okMs),
  };
}

/**
 * The ratio to the optimum is uncertain where its standard error exceeds this share of the optimum, or where a region
 * has no median or too few samples.
 */
const MAX_SAMPLING_ERROR = 0.01;
const MIN_SAMPLES = 2 * MIN_BEYOND;

/**
 * The share of commands that a region sends. In an open loop it is planned, so a region in which a fault left few
 * samples keeps its weight. In a closed loop clients that are answered sooner send more.
 */
export function weightIn({ load: { clients, ratePerSecond } }: Plan, region: string, samples: number): number {
  if (ratePerSecond === null) return samples;
  return clients.reduce((sum, each) => sum + (each.region === region ? each.count : 0), 0);
}

/** Weighted medians over the client regions. Without any samples there is no optimum to compare with. */
export function optimumFigures(
  rows: readonly ExpectedRow[],
  plan: Plan,
): Readonly<Record<'optimum.p50' | 'optimum.ratio' | 'optimum.ks', Figure>> {
  const samplesIn = (region: string) => rows.reduce((sum, row) => sum + (row.region === region ? row.samples : 0), 0);
  const weightOf = ({ region, samples, operation }: ExpectedRow) =>
    weightIn(plan, region, samples) *
    (operation === undefined || plan.load.ratePerSecond === null ? 1 : samples / Math.max(1, samplesIn(region)));
  const ratios = rows.flatMap((row) =>
    row.measuredP50Ms === null || row.expectedP50Ms === 0
      ? []
      : [{ value: row.measuredP50Ms / row.expectedP50Ms, weight: weightOf(row) }],
  );
  const isUncertain = ({ measuredP50Ms, samples, samplingErrorMs, expectedP50Ms }: ExpectedRow) =>
    measuredP50Ms === null || samples < MIN_SAMPLES || (samplingErrorMs ?? 0) > MAX_SAMPLING_ERROR * expectedP50Ms;
  // As for the measured latency, a region counts once, with the median of its reads and writes together.
  const optima = [...new Set(rows.map(({ region }) => region))].map((region) => {
    const own = rows.filter((row) => row.region === region);
    const together = own.map((row) => ({
      value: row.expectedP50Ms,
      weight: own.length === 1 ? 1 : Math.max(1, row.samples),
    }));
    return { value: weightedMedian(together) ?? 0, weight: weightIn(plan, region, samplesIn(region)) };
  });
  const distances = rows.flatMap(({ ksDistance }) => ksDistance ?? []);
  return {
    'optimum.p50': {
      value: rows.some(({ samples }) => samples > 0) ? weightedMedian(optima) : null,
      unit: 'ms',
      bound: '=',
    },
    'optimum.ratio': {
      value: weightedMedian(ratios),
      unit: '',
      bound: '=',
      ...(rows.some(isUncertain) ? { uncertain: true } : {}),
    },
    'optimum.ks': { value: distances.length === 0 ? null : Math.max(...distances), unit: '', bound: '=' },
  };
}
