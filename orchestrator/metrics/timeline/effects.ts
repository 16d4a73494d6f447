// What each fault did to the clients, apart from the outages that are charged to it.

import type { FaultInterval, Slowdown, TimelineFault, TimelineOutage } from '../../kinds.ts';
import type { Series } from '../../spool/series.ts';
import type { Outcome, Window } from '../commands.ts';
import { blockingAt, canDisturb, type Scene } from './causes.ts';
import { slowdownOf } from './slowdowns.ts';

export type Run = {
  readonly scene: Scene;
  readonly faults: readonly FaultInterval[];
  readonly outages: readonly TimelineOutage[];
  readonly requests: Series<Outcome>;
  /** The time that the requests cover. */
  readonly window: Window;
};

export function effectsOf(run: Run): readonly TimelineFault[] {
  const { scene, faults, outages } = run;
  const found = faults.map((fault) => {
    const count = outages.filter(({ causes }) => causes.includes(fault.index)).length;
    return { fault, count, slowed: count > 0 ? ('unknown' as const) : slowdownBy(fault, run) };
  });
  const contributing = new Set([
    ...outages.flatMap((outage) => outage.contributing),
    ...found.flatMap(({ fault, slowed }) => {
      const blocking = typeof slowed === 'string' ? [] : blockingAt(scene, firstActionMs(fault, scene), true);
      return blocking.includes(fault.index) ? blocking : [];
    }),
  ]);
  return found.map(({ fault, count, slowed }): TimelineFault => {
    if (count > 0) return { ...fault, effect: 'outage', outages: count };
    if (typeof slowed !== 'string') return { ...fault, effect: 'slowdown', outages: 0, slowdown: slowed };
    if (slowed === 'unknown') return { ...fault, effect: 'unknown', outages: 0 };
    return { ...fault, effect: contributing.has(fault.index) ? 'contributed' : 'harmless', outages: 0 };
  });
}

function firstActionMs({ index, fromMs }: FaultInterval, { impairments }: Scene): number {
  return impairments.find(({ fault }) => fault === index)?.fromMs ?? fromMs;
}

/**
 * Compares the time before the fault with the time during it and just after it, as far as no other fault began or ended
 * and no outage lay in between. Where that leaves too little, the fault is still harmless if all of them together were.
 */
function slowdownBy(fault: FaultInterval, run: Run): Slowdown | 'none' | 'unknown' {
  const { scene, requests, window } = run;
  const isPotent = (index: number) =>
    scene.impairments.every((each) => each.fault !== index) ||
    scene.impairments.some((each) => each.fault === index && canDisturb(each, scene.roundMs, window.toMs));
  const others = run.faults.filter(({ index }) => index !== fault.index && (isPotent(index) || !isPotent(fault.index)));
  const marksMs = [
    ...others.flatMap(({ fromMs, toMs }) => (toMs === null ? [fromMs] : [fromMs, toMs])),
    ...run.outages.flatMap(({ fromMs, toMs, causes }) => (causes.length === 0 ? [] : [fromMs, toMs])),
  ];
  const nextMs = marksMs.reduce((first, ms) => (ms >= fault.fromMs ? Math.min(first, ms) : first), window.toMs);
  const lastMs = marksMs.reduce((last, ms) => (ms < fault.fromMs ? Math.max(last, ms) : last), window.fromMs);
  const endMs = Math.min(fault.toMs ?? Infinity, window.toMs);
  const compare = (before: Window, during: Window) =>
    slowdownOf({ requests, before, during, hitsRequests: isPotent(fault.index) });
  const before = { fromMs: lastMs, toMs: fault.fromMs };
  const results = [
    compare(before, { fromMs: fault.fromMs, toMs: Math.min(endMs, nextMs) }),
    ...(endMs < nextMs ? [compare(before, { fromMs: endMs, toMs: Math.min(nextMs, endMs + scene.aftermathMs) })] : []),
  ];
  const slowdown = results.find((result) => typeof result !== 'string');
  if (slowdown !== undefined) return slowdown;
  if (results.includes('none')) return 'none';
  const calm = { fromMs: window.fromMs, toMs: Math.min(fault.fromMs, ...others.map(({ fromMs }) => fromMs)) };
  const together = { fromMs: fault.fromMs, toMs: Math.min(window.toMs, endMs + scene.aftermathMs) };
  return compare(calm, together) === 'none' ? 'none' : 'unknown';
}
