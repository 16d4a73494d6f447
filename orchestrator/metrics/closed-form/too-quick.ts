// No commit is quicker than its optimum. Where the median of a client region is, by more than chance and the precision
// of the network explain, one of the two is wrong. A real run is then invalid. In the simulator links are exact and the
// latency is right, so the run gets a warning that its optimum does not describe it.
//
// The optimum is computed once more for a network on which every way is as quick as jitter and timers can make it.
// Reads are left out, since a protocol may answer them without a commit.

import type { Facts } from '../../../node/contract.ts';
import type { ExpectedRow, Plan, Reason } from '../../kinds.ts';
import { latenciesOf } from '../commands.ts';
import { isRealTime } from '../validity.ts';
import { closedFormOf, comparedOutcomes, type ExpectedInput } from './expected-rows.ts';
import { mixtureQuantile } from './mixture.ts';

type Shortfall = {
  readonly region: string;
  readonly measuredMs: number;
  readonly optimumMs: number;
  readonly ratio: number;
};

/** In the simulator, a median below this share of the optimum is flagged. */
const WELL_BELOW = 0.9;
const BUSIER = 'the machine was busier while the idle network was measured than during the run';
/** How far the timers of a real machine can be off, for each way. */
const PRECISION_MS = 1;
/** Allows for rounding in sums of times. */
const ROUNDING_MS = 1e-6;
/** The median of n samples is below this quantile of their distribution once in 30,000 runs: 0.5 − 4 · 0.5 / √n. */
const leastShare = (samples: number) => Math.max(0, 0.5 - 2 / Math.sqrt(samples));

/**
 * A reason for the region that is the farthest below its closed form; null where none is. rows: made of the input.
 * quickFlushMs: how long a quick flush of a real disk takes.
 */
export function tooQuickReason(
  input: ExpectedInput,
  rows: readonly ExpectedRow[],
  quickFlushMs: number,
): Reason | null {
  const { plan } = input;
  const quickest = { ...input, facts: quickestFacts(input.facts, plan, quickFlushMs) };
  let worst: Shortfall | null = null;
  for (const row of rows) {
    if (row.operation === 'read') continue;
    const writes = latenciesOf(
      comparedOutcomes(input, row.region, closedFormOf(input, row)).filter(({ reads }) => !reads),
      'intendedMs',
    );
    const { value, bound } = writes.percentile(0.5);
    const expected = closedFormOf(quickest, row);
    if (expected === null || value === null || bound !== '=') continue;
    // Sends at a constant rate meet the same phases of a round again and again, so they are no random sample.
    const share = plan.load.arrivals === 'poisson' && plan.load.ratePerSecond !== null ? leastShare(writes.size) : 0;
    const ratio = value / row.expectedP50Ms;
    if (value >= mixtureQuantile(expected, share) - ROUNDING_MS || ratio >= (worst?.ratio ?? Infinity)) continue;
    worst = { region: row.region, measuredMs: value, optimumMs: row.expectedP50Ms, ratio };
  }
  return worst === null ? null : reasonFor(plan, worst);
}

function reasonFor(plan: Plan, data: Shortfall): Reason | null {
  const [measured, optimum] = [shown(data.measuredMs), shown(data.optimumMs)];
  if (plan.shaper === 'sim') {
    const text =
      `clients in ${data.region} commit in ${measured} ms, well below their optimum of ${optimum} ms, which ` +
      'therefore does not describe this run: check whether retries send them to other nodes (load.retry)';
    return data.ratio < WELL_BELOW ? { code: 'below-optimum', effect: 'warning', text, data } : null;
  }
  const what =
    `commits were quicker than is possible (${data.region}: ${measured} ms measured, ` +
    `at least ${optimum} ms expected)`;
  if (!isRealTime(plan)) return { code: 'below-optimum', effect: 'invalid', text: what, data };
  const text = `${what}: ${BUSIER}; run it again alone`;
  return { code: 'machine-busy', effect: 'invalid', text, data: { ...data, sign: what } };
}

function quickestFacts(facts: Facts, { links, fsyncMs }: Plan, quickFlushMs: number): Facts {
  const quickest = (from: string, to: string, delayMs: number) =>
    Math.max(0, delayMs - PRECISION_MS - (links[from]?.[to]?.jitterMs ?? 0));
  return {
    ...facts,
    fsyncMs: fsyncMs === 'real' ? quickFlushMs : fsyncMs,
    oneWayMs: Object.fromEntries(
      Object.entries(facts.oneWayMs).map(([from, row]) => [
        from,
        Object.fromEntries(Object.entries(row).map(([to, delayMs]) => [to, quickest(from, to, delayMs)])),
      ]),
    ),
  };
}

function shown(ms: number): string {
  return ms.toFixed(ms < 10 ? 2 : 0);
}
