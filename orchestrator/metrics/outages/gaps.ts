// Gaps between consecutive events, and how they overlap with faults.

import type { NodeId } from '../../../node/contract.ts';
import { lazySeries, type Series } from '../../spool/series.ts';
import type { Window } from '../commands.ts';

export type Span = {
  readonly name: string;
  readonly index: number;
  readonly nodes: readonly NodeId[];
  readonly beginMs: number;
  readonly endMs: number;
};
/** ended: whether another event ended the gap. */
export type Gap = { readonly fromMs: number; readonly toMs: number; readonly ended: boolean };

/** The gaps between consecutive ascending times that reach into the window. */
export function gapsIn(timesMs: Pick<Series<number>, 'some'>, window: Window): Series<Gap> {
  return lazySeries((ends) => {
    let fromMs = window.fromMs;
    let isEnded = false;
    timesMs.some((atMs) => {
      isEnded = atMs >= window.fromMs && ends({ fromMs, toMs: atMs, ended: true });
      fromMs = atMs;
      return isEnded || atMs >= window.toMs;
    });
    return isEnded || (fromMs < window.toMs && ends({ fromMs, toMs: window.toMs, ended: false }));
  });
}

export function overlap(gap: Gap, span: Span): boolean {
  return gap.fromMs <= span.endMs && gap.toMs >= span.beginMs;
}

export function lengthOf(gap: Gap): number {
  return gap.toMs - gap.fromMs;
}

/** The longest gap that overlaps the fault, the first one of several; null where none does. */
export function longestOver(gaps: Series<Gap>, span: Span): Gap | null {
  return gaps
    .filter((each) => overlap(each, span))
    .reduce<Gap | null>((most, each) => (most === null || lengthOf(each) > lengthOf(most) ? each : most), null);
}
