// Whether requests took longer during a fault than just before it. Regions are never pooled, nor are reads and writes:
// a shift in their mix would look like a change of latency.

import type { Slowdown } from '../../kinds.ts';
import { ascending, type Series } from '../../spool/series.ts';
import type { Outcome, Window } from '../commands.ts';
import { countBelow } from '../statistics.ts';

/** Fewer requests on either side show nothing. */
const LEAST_REQUESTS = 8;
/** A percentile has risen if it did so by this factor and this time, and a rank test agrees (p < 0.0005). */
const RISEN = { factor: 1.1, moreMs: 0.5, z: 3.3 };
/** A request is late if it took this much longer than the slowest one before. */
const LATE = { factor: 1.5, moreMs: 5 };
/** Late requests count if one is among the first that the fault met, or if they are this many. */
const NOT_CHANCE = { first: 10, count: 3, share: 0.01 };

export type Comparison = {
  readonly requests: Series<Outcome>;
  readonly before: Window;
  readonly during: Window;
  /** Whether the fault can hold up single requests. If not, late ones are chance, such as a lost packet. */
  readonly hitsRequests: boolean;
};

/** 'unknown': there are too few requests to compare. */
export function slowdownOf({ requests, before, during, hitsRequests }: Comparison): Slowdown | 'none' | 'unknown' {
  const earlier = requests.filter(({ intendedMs, endedMs }) => intendedMs >= before.fromMs && endedMs <= before.toMs);
  const met = requests.filter(({ intendedMs, endedMs }) => intendedMs < during.toMs && endedMs > during.fromMs);
  if (earlier.length < LEAST_REQUESTS || met.length === 0) return 'unknown';
  const within = met.filter(({ intendedMs, endedMs }) => intendedMs >= during.fromMs && endedMs <= during.toMs);
  const found = risenLatency(earlier, within) ?? (hitsRequests ? lateRequests(earlier, met, during) : null);
  return found ?? (within.length < LEAST_REQUESTS ? 'unknown' : 'none');
}

function latencyOf({ intendedMs, endedMs }: Outcome): number {
  return endedMs - intendedMs;
}

function risenLatency(earlier: Series<Outcome>, later: Series<Outcome>): Slowdown | null {
  const kinds = later.reduce(
    (all, { region, reads }) => all.set(`${region} ${reads}`, { region, reads }),
    new Map<string, Pick<Outcome, 'region' | 'reads'>>(),
  );
  const risen = [...kinds.values()].flatMap(({ region, reads }) => {
    const [before, during] = [earlier, later].map((some) =>
      ascending(
        some.filter((each) => each.outcome === 'ok' && each.region === region && each.reads === reads).map(latencyOf),
      ),
    ) as [Float64Array, Float64Array];
    if (Math.min(before.length, during.length) < LEAST_REQUESTS || rankScore(before, during) < RISEN.z) return [];
    return ([50, 90] as const)
      .map((percentile) => {
        const at = (sorted: Float64Array) => sorted[Math.ceil((percentile / 100) * sorted.length) - 1] as number;
        return { kind: 'latency' as const, region, reads, percentile, beforeMs: at(before), duringMs: at(during) };
      })
      .filter(({ beforeMs, duringMs }) => duringMs > RISEN.factor * beforeMs + RISEN.moreMs)
      .slice(0, 1);
  });
  return risen.sort((a, b) => b.duringMs - b.beforeMs - (a.duringMs - a.beforeMs))[0] ?? null;
}

/** The Mann–Whitney statistic in standard deviations; positive where `later` is larger. */
function rankScore(earlier: Float64Array, later: Float64Array): number {
  const pairs = earlier.length * later.length;
  const larger = later.reduce(
    (sum, ms) => sum + (countBelow(earlier, ms - 1e-6) + countBelow(earlier, ms + 1e-6)) / 2,
    0,
  );
  return (larger - pairs / 2) / Math.sqrt((pairs * (earlier.length + later.length + 1)) / 12);
}

function lateRequests(earlier: Series<Outcome>, met: Series<Outcome>, during: Window): Slowdown | null {
  const limitMs = LATE.factor * earlier.reduce((most, each) => Math.max(most, latencyOf(each)), 0) + LATE.moreMs;
  const usuallyFails = earlier.some(({ outcome }) => outcome !== 'ok');
  // What happens to a request after this time may be the work of the next fault.
  const isLate = ({ intendedMs, endedMs, outcome }: Outcome) =>
    Math.min(endedMs, during.toMs) - intendedMs > limitMs ||
    (outcome !== 'ok' && outcome !== 'open' && endedMs <= during.toMs && !usuallyFails);
  const late = met.filter(isLate);
  const first = late.find(() => true);
  if (first === undefined) return null;
  const served = met.filter(({ intendedMs }) => intendedMs >= during.fromMs && intendedMs < first.intendedMs).length;
  const isMany = late.length >= Math.max(NOT_CHANCE.count, NOT_CHANCE.share * met.length);
  if (served >= NOT_CHANCE.first && !isMany) return null;
  return {
    kind: 'requests',
    count: late.length,
    failed: late.filter(({ outcome }) => outcome !== 'ok').length,
    longestMs: late.reduce((most, each) => Math.max(most, latencyOf(each)), 0),
  };
}
