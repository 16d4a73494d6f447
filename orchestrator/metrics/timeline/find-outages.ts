// Tells outages from the gaps that a protocol has anyway, such as a round, or the commit latency under a light load.

import { ascending, joinedSeries, listOf, type Series } from '../../spool/series.ts';
import type { Outcome, Window } from '../commands.ts';
import { countBelow, medianOfSorted } from '../statistics.ts';
import { lengthOf, merged, type Stall, stallsOf } from './stalls.ts';

/** An outage is longer than the normal gap by this factor, and by at least this time. */
const OUTAGE = { factor: 1.5, moreMs: 50 };
/** Without a fault, a gap is still normal if it exceeds the typical one by this much, as a retransmission does. */
const NORMAL_MORE_MS = 250;
/** The typical gap is the median of the longest ones of all such periods. */
const PERIOD_MS = 1_000;
/** Short stalls may be mere latency if they recur or something is slow. The requests before and after each one tell. */
const LATENCY = { belowMs: 1_000, stalls: 3, requests: 15 };
/** So many requests in a row can go to a dead node by chance. */
const MOST_HUNG = 4;

export type Traffic = {
  /** In order of their intended times. */
  readonly requests: Series<Outcome>;
  readonly commitsMs: Series<number>;
  readonly window: Window;
  /** The length of a round; null unless leadership rotates. */
  readonly roundMs: number | null;
  /** When a fault may have had an effect. */
  readonly disturbed: readonly Window[];
  /** When a fault made nodes or links slow. */
  readonly slowed: readonly Window[];
};

export type Found = {
  /** Those that are long enough for an outage. */
  readonly stalls: readonly Stall[];
  /** Whether a stall is no longer than requests take at that time anyway. */
  readonly isLatency: (stall: Stall) => boolean;
  readonly normalGapMs: number | null;
  /** The same, or an estimate where faults left no time to measure it. */
  readonly usualMs: number;
  /**
   * Whether a stall may be a pause between arrivals: only a few requests hung, as they do at a crashed follower, and
   * the next one was served promptly. isLed: the leader is known to have stayed, so no such proof is needed.
   */
  readonly isLull: (stall: Stall, isLed: boolean) => boolean;
};

export function findOutages({ requests, commitsMs, window, roundMs, disturbed, slowed }: Traffic): Found {
  const reads = requests.filter((each) => each.reads);
  const writes = requests.filter((each) => !each.reads);
  // Reads may be answered without a commit, and even while nothing can be written.
  const answersMs = reads.filter(({ outcome }) => outcome === 'ok').map(({ endedMs }) => endedMs);
  const stalls = joinedSeries([
    stallsOf(writes, ascending(commitsMs), window),
    reads.length === 0 ? [] : stallsOf(reads, ascending(joinedSeries([commitsMs, answersMs])), window),
  ]);
  const quiet = stalls.filter(({ fromMs, toMs, ended }) => ended && !overlapsAny({ fromMs, toMs }, disturbed));
  const calm = longestByPeriod(quiet);
  const all = calm.length > 0 ? [] : longestByPeriod(stalls.filter(({ ended }) => ended));
  const typicalMs = Math.max(roundMs ?? 0, calm.length > 0 ? medianOfSorted(calm) : (all[all.length >> 2] ?? 0));
  const limitMs = Math.max(OUTAGE.factor * typicalMs, roundMs === null ? typicalMs + NORMAL_MORE_MS : 0);
  const normalGapMs = calm.findLast((ms) => ms <= limitMs) ?? null;
  const usualMs = Math.max(typicalMs, normalGapMs ?? 0);
  const long = merged(listOf(stalls.filter((stall) => exceeds(lengthOf(stall), usualMs))));
  const beyond = new Set(roundMs === null ? beyondLatency(long, requests, slowed) : long);
  const { sentMs, tookMs } = latenciesOf(long.length === 0 ? [] : requests);
  const isLull = (stall: Stall, isLed: boolean) => {
    const first = countBelow(sentMs, stall.fromMs);
    const some = tookMs.subarray(first, Math.min(first + MOST_HUNG + 1, countBelow(sentMs, stall.toMs)));
    return (isLed && some.length <= MOST_HUNG) || (stall.ended && some.some((ms) => ms < lengthOf(stall) / 2));
  };
  return { stalls: long, normalGapMs, usualMs, isLull, isLatency: (stall) => !beyond.has(stall) };
}

/** In order of their intended times. A request that did not succeed takes forever. */
function latenciesOf(requests: Series<Outcome>): { readonly sentMs: Float64Array; readonly tookMs: Float64Array } {
  const [sentMs, tookMs] = [new Float64Array(requests.length), new Float64Array(requests.length)];
  let next = 0;
  requests.forEach(({ intendedMs, endedMs, outcome }) => {
    sentMs[next] = intendedMs;
    tookMs[next++] = outcome === 'ok' ? endedMs - intendedMs : Infinity;
  });
  return { sentMs, tookMs };
}

function overlapsAny({ fromMs, toMs }: Window, times: readonly Window[]): boolean {
  return times.some((time) => time.fromMs <= toMs && time.toMs >= fromMs);
}

function exceeds(ms: number, usualMs: number): boolean {
  return ms > Math.max(OUTAGE.factor * usualMs, usualMs + OUTAGE.moreMs);
}

/** In ascending order. */
function longestByPeriod(stalls: Series<Stall>): readonly number[] {
  const longest = new Map<number, number>();
  stalls.forEach((stall) => {
    const period = Math.floor(stall.fromMs / PERIOD_MS);
    longest.set(period, Math.max(longest.get(period) ?? 0, lengthOf(stall)));
  });
  return [...longest.values()].sort((a, b) => a - b);
}

/** A fault that makes every request slower also lengthens the gaps. That is a slowdown, and not many outages. */
function beyondLatency(
  stalls: readonly Stall[],
  requests: Series<Outcome>,
  slowed: readonly Window[],
): readonly Stall[] {
  const short = stalls.filter((stall) => lengthOf(stall) < LATENCY.belowMs);
  const suspects = new Set(short.filter((stall) => short.length >= LATENCY.stalls || overlapsAny(stall, slowed)));
  if (suspects.size === 0) return stalls;
  const { sentMs, tookMs } = latenciesOf(requests.filter(({ outcome }) => outcome === 'ok'));
  const medianFrom = (first: number) => {
    const some = tookMs.subarray(Math.max(0, first), Math.max(0, first + LATENCY.requests));
    return some.length === 0 ? 0 : medianOfSorted(some.toSorted());
  };
  return stalls.filter((stall) => {
    const ms = lengthOf(stall);
    const before = medianFrom(countBelow(sentMs, stall.fromMs - ms) - LATENCY.requests);
    return !suspects.has(stall) || exceeds(ms, Math.max(before, medianFrom(countBelow(sentMs, stall.toMs))));
  });
}
