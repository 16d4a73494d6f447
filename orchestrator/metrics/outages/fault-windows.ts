// What happened after a fault, step by step: when another node noticed it, when the next leader took over, when
// commands were committed again, and what it cost the clients of each region. Steps count from the begin of the fault.

import type { Figure, Outage, OutageWindow } from '../../kinds.ts';
import { ascending, distinct, type Series } from '../../spool/series.ts';
import type { Outcome, Window } from '../commands.ts';
import { count } from '../commands.ts';
import type { Leaders } from '../leaders.ts';
import { gapsIn, lengthOf, longestOver, type Gap, type Span } from './gaps.ts';

export type WindowInput = {
  readonly span: Span;
  /** The outage; null where commits went on as before. */
  readonly gap: Gap | null;
  /** null where the protocol has no stable leader. */
  readonly leaders: Leaders | null;
  /** All commands of the run, in order of their intended times. */
  readonly population: Series<Outcome>;
  /** The time before the first fault. */
  readonly steady: Window;
  readonly window: Window;
  /**
   * When the fault was over for the clients: when they were served as before, otherwise at the next fault or at the
   * end.
   */
  readonly untilMs: number;
};

export function outageWindow(input: WindowInput): OutageWindow {
  const { span, gap, leaders, population, window } = input;
  const endMs = gap?.ended === true ? gap.toMs : window.toMs;
  const since = (atMs: number | null) => (atMs === null ? null : atMs - span.beginMs);
  const regions = distinct(population.map(({ region }) => region)).map((region) => {
    const own = population.filter((outcome) => outcome.region === region);
    return { region, outageMs: answerGapMs(own, span, window), ...affected(own, input) };
  });
  const stalled = regions.map((region) => region.stalled);
  return {
    detectedMs: gap === null ? null : since(leaders?.noticed(span.nodes, span.beginMs, endMs) ?? null),
    electedMs: gap === null ? null : since(leaders?.begun(span.beginMs, endMs) ?? null),
    committedMs: gap?.ended === true && gap.toMs >= span.beginMs ? gap.toMs - span.beginMs : null,
    failed: regions.reduce((sum, { failed }) => sum + failed, 0),
    stalled: stalled.reduce((sum, each) => (sum === null || each === null ? null : sum + each), 0),
    regions,
  };
}

/** The longest time that overlaps the fault in which none of these commands was answered. */
function answerGapMs(outcomes: Series<Outcome>, span: Span, window: Window): number {
  const answersMs = ascending(outcomes.filter(({ outcome }) => outcome === 'ok').map(({ endedMs }) => endedMs));
  const gap = longestOver(gapsIn(answersMs, window), span);
  return gap === null ? 0 : lengthOf(gap);
}

/** The longest latency of the commands that were sent and answered in this time; null where there is none. */
export function slowestIn({ fromMs, toMs }: Window, outcomes: Series<Outcome>): number | null {
  return outcomes
    .filter(({ intendedMs, endedMs, outcome }) => outcome === 'ok' && intendedMs >= fromMs && endedMs <= toMs)
    .reduce<number | null>((most, each) => Math.max(most ?? 0, latency(each)), null);
}

function latency({ intendedMs, endedMs }: Outcome): number {
  return endedMs - intendedMs;
}

/** A command has stalled if it took so much longer than the slowest one before: this share of that, and so many ms. */
const STALL_SHARE = 0.1;
const STALL_MS = 1;

/**
 * Counts commands that were open between the begin of the fault and its end for the clients. stalled: null where no
 * command ended before the first fault, so that there is nothing to compare with.
 */
function affected(
  outcomes: Series<Outcome>,
  { span, steady, untilMs }: WindowInput,
): { readonly failed: number; readonly stalled: number | null } {
  const slowestMs = slowestIn(steady, outcomes);
  const limitMs = slowestMs === null ? null : slowestMs + Math.max(STALL_MS, STALL_SHARE * slowestMs);
  const open = outcomes.filter(({ intendedMs, endedMs }) => intendedMs < untilMs && endedMs >= span.beginMs);
  return {
    failed: open.filter(({ outcome }) => outcome !== 'ok').length,
    stalled: limitMs === null ? null : open.filter((each) => each.outcome === 'ok' && latency(each) > limitMs).length,
  };
}

/** The steps and operations of one fault as figures, from which repetitions give a median and a range. */
export function windowFigures({ outageMs, recoveredMs, window }: Outage): { readonly [name: string]: Figure } {
  const ms = (value: number | null | undefined): Figure => ({ value: value ?? null, unit: 'ms', bound: '=' });
  return {
    detected: ms(window?.detectedMs),
    elected: ms(window?.electedMs),
    committed: ms(window?.committedMs),
    recovered: ms(recoveredMs),
    outage: ms(outageMs),
    failed: count(window?.failed ?? null),
    stalled: count(window?.stalled ?? null),
    ...Object.fromEntries(
      (window?.regions ?? []).flatMap((region) => [
        [`outage ${region.region}`, ms(region.outageMs)],
        [`failed ${region.region}`, count(region.failed)],
        [`stalled ${region.region}`, count(region.stalled)],
      ]),
    ),
  };
}
