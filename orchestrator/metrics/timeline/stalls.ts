// Stalls: times in which a request was waiting and nothing was committed. Every commit ends one, so most are short. A
// pause between two arrivals is none, however long it is.

import { lazySeries, type Series } from '../../spool/series.ts';
import type { Outcome, Window } from '../commands.ts';

/** sinceMs: the last commit before it. ended: false where the window ended first. */
export type Stall = {
  readonly sinceMs: number;
  readonly fromMs: number;
  readonly toMs: number;
  readonly ended: boolean;
};

export function lengthOf({ fromMs, toMs }: Window): number {
  return toMs - fromMs;
}

/**
 * requests: in order of their intended times. progressMs: ascending. A request that succeeded within a gap did not wait
 * for its end: only its answer was still on the way. Between two requests that failed, the stall goes on.
 */
export function stallsOf(requests: Series<Outcome>, progressMs: Float64Array, window: Window): Series<Stall> {
  return lazySeries((ends) => {
    let first = 0;
    /** The gap that ends with progressMs[gap], and how much of it is covered. */
    let open = { gap: -1, fromMs: 0, toMs: 0, failed: false };
    const endOf = (gap: number) => Math.min(progressMs[gap] ?? Infinity, window.toMs);
    const close = (): boolean => {
      const { gap, fromMs, toMs, failed } = open;
      if (toMs <= fromMs) return false;
      const isLast = (progressMs[gap] ?? Infinity) > window.toMs;
      const sinceMs = progressMs[gap - 1] ?? window.fromMs;
      return ends({ sinceMs, fromMs, toMs, ended: !(isLast && (failed || toMs >= window.toMs)) });
    };
    const isStopped = requests.some(({ intendedMs, endedMs, outcome }) => {
      while ((progressMs[first] ?? Infinity) <= intendedMs) first++;
      const failed = outcome !== 'ok';
      for (let gap = Math.max(first, open.gap); gap <= progressMs.length; gap++) {
        const fromMs = Math.max(intendedMs, progressMs[gap - 1] ?? -Infinity);
        const toMs = Math.min(endedMs, endOf(gap));
        if (toMs < fromMs || (!failed && endedMs < endOf(gap))) break;
        if (gap === open.gap && (fromMs <= open.toMs || (failed && open.failed))) {
          open.toMs = Math.max(open.toMs, toMs);
          open.failed ||= failed;
        } else if (close()) return true;
        else open = { gap, fromMs, toMs, failed };
      }
      return false;
    });
    return isStopped || close();
  });
}

/** Joins stalls that overlap. Returns them in order of time. */
export function merged(stalls: readonly Stall[]): readonly Stall[] {
  const result: Stall[] = [];
  for (const stall of stalls.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const last = result.at(-1);
    if (last === undefined || stall.fromMs >= last.toMs) result.push(stall);
    else if (stall.toMs > last.toMs) result[result.length - 1] = { ...last, toMs: stall.toMs, ended: stall.ended };
  }
  return result;
}
