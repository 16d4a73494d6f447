// What a fault cost in commits: the longest gap between commits of client commands that overlaps it, compared with the
// longest gap without a fault, and when commands were served as before. The load ends with the measure window, so a gap
// that no commit ends is cut off there.

import type { FaultInterval, Figure, Outage } from '../../kinds.ts';
import type { Series } from '../../spool/series.ts';
import type { Outcome, Window } from '../commands.ts';
import { count, latenciesOf } from '../commands.ts';
import type { Leaders } from '../leaders.ts';
import { Percentiles } from '../percentiles.ts';
import { outageWindow } from './fault-windows.ts';
import { gapsIn, lengthOf, longestOver, overlap, type Gap, type Span } from './gaps.ts';

/** Commands are served as before once RUN_QUICK of RUN consecutive ones are as quick as before. */
const RUN = 200;
const RUN_QUICK = 190;
/** Allows for rounding in differences of times. */
const ROUNDING_MS = 1e-6;

export function spansOf(faults: readonly FaultInterval[]): readonly Span[] {
  return faults.map(({ name, index, nodes, fromMs, toMs }) => ({
    name,
    index,
    nodes,
    beginMs: fromMs,
    endMs: toMs ?? Infinity,
  }));
}

/** The part of the window before the first fault. */
export function beforeFaults(spans: readonly Span[], window: Window): Window {
  return { fromMs: window.fromMs, toMs: Math.min(window.toMs, ...spans.map(({ beginMs }) => beginMs)) };
}

export type Outages = { readonly rows: readonly Outage[]; readonly figures: { readonly [name: string]: Figure } };

/** leaders: null where the protocol has no stable leader. population: in order of intended times. */
export function outagesOf(
  faults: readonly Span[],
  leaders: Leaders | null,
  commitsMs: Series<number>,
  population: Series<Outcome>,
  window: Window,
): Outages {
  const gaps = gapsIn(commitsMs, window);
  const spans = faults.filter(({ beginMs, endMs }) => beginMs < window.toMs && endMs >= window.fromMs);
  const steady = gaps.filter((gap) => gap.ended && !spans.some((span) => overlap(gap, span)));
  const steadyMs = steady.length === 0 ? null : longest(steady);
  const quickMs = steadyP99(population, beforeFaults(faults, window));
  let unended = false;
  let unrecovered = false;
  const steadyWindow = beforeFaults(faults, window);
  const rows = spans.map((span, index): Outage => {
    const gap = longestOver(gaps, span);
    // Where no command waited for the fault to end, the longest gap is an ordinary one and its end means nothing.
    const interrupts = gap !== null && waitedMs(gap, population) > (steadyMs ?? 0);
    const recoveredMs =
      gap === null || !gap.ended
        ? null
        : recovery(population, interrupts ? gap.toMs : span.beginMs, span.beginMs, quickMs);
    unended ||= gap !== null && !gap.ended;
    unrecovered ||= recoveredMs === null;
    return {
      fault: span.name,
      index: span.index,
      atMs: span.beginMs,
      nodes: span.nodes,
      outageMs: gap === null ? 0 : lengthOf(gap),
      steadyMs,
      recoveredMs,
      leaderAfter: gap?.ended === true ? (leaders?.at(gap.toMs) ?? null) : null,
      ...(gap === null
        ? {}
        : {
            window: outageWindow({
              span,
              gap: interrupts ? gap : null,
              leaders,
              population,
              steady: steadyWindow,
              window,
              untilMs: recoveredMs === null ? (spans[index + 1]?.beginMs ?? window.toMs) : span.beginMs + recoveredMs,
            }),
          }),
    };
  });
  const latest = rows.flatMap(({ recoveredMs }) => recoveredMs ?? []);
  return {
    rows,
    figures: {
      outage: {
        value: rows.length === 0 ? null : Math.max(...rows.map(({ outageMs }) => outageMs)),
        unit: 'ms',
        bound: unended ? '>' : '=',
      },
      'outage.steady': { value: steadyMs, unit: 'ms', bound: '=' },
      recovered: {
        value: latest.length === 0 ? null : Math.max(...latest),
        unit: 'ms',
        bound: latest.length > 0 && unrecovered ? '>' : '=',
      },
      ...costs(spans, population),
    },
  };
}

/** What clients met from the first fault on. A refusal is an answer too. */
function costs(spans: readonly Span[], population: Series<Outcome>): { readonly [name: string]: Figure } {
  if (spans.length === 0) return {};
  const firstMs = Math.min(...spans.map(({ beginMs }) => beginMs));
  const waits = (...outcomes: readonly Outcome['outcome'][]) =>
    population
      .filter(({ outcome, endedMs }) => endedMs >= firstMs && outcomes.includes(outcome))
      .map(({ intendedMs, endedMs }) => endedMs - intendedMs);
  return {
    'fault.max': new Percentiles({ okMs: waits('ok', 'fail'), censoredMs: waits('unknown', 'open') }).max(),
    'fault.errors': count(waits('fail', 'unknown').length),
  };
}

/** How long commands waited during a gap. With few commands nobody may have asked for most of that time. */
function waitedMs(gap: Gap, population: Series<Outcome>): number {
  const first = population.find(
    ({ intendedMs, endedMs, outcome }) =>
      intendedMs < gap.toMs && endedMs >= (outcome === 'ok' ? gap.toMs : gap.fromMs),
  );
  return first === undefined ? 0 : gap.toMs - Math.max(gap.fromMs, first.intendedMs);
}

function longest(gaps: Series<Gap>): number {
  return gaps.reduce((most, gap) => Math.max(most, lengthOf(gap)), 0);
}

/**
 * Only commands that ended before the first fault count: one that the fault delayed would make every later one look
 * quick.
 */
function steadyP99(population: Series<Outcome>, steady: Window): number | null {
  const before = population.filter(
    ({ intendedMs, endedMs }) => intendedMs >= steady.fromMs && intendedMs < steady.toMs && endedMs <= steady.toMs,
  );
  const figure = latenciesOf(before, 'intendedMs').percentile(0.99);
  return figure.bound === '=' ? figure.value : null;
}

function recovery(population: Series<Outcome>, fromMs: number, beginMs: number, quickMs: number | null): number | null {
  if (quickMs === null) return null;
  const isQuick = ({ outcome, endedMs, intendedMs }: Outcome) =>
    outcome === 'ok' && endedMs - intendedMs <= quickMs + ROUNDING_MS;
  const run: Outcome[] = [];
  let quick = 0;
  const isFound = population.some((arrival) => {
    if (arrival.intendedMs < fromMs) return false;
    if (isQuick(arrival)) quick++;
    if (run.push(arrival) > RUN && isQuick(run.shift() as Outcome)) quick--;
    return run.length === RUN && quick >= RUN_QUICK;
  });
  return isFound ? (run[0] as Outcome).intendedMs - beginMs : null;
}
