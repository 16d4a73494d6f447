// What is drawn, and what each kind of plot is given.

import { reasonsOf } from '../../format/reasons.ts';
import type { Summary } from '../../kinds.ts';
import type { Outcome } from '../../metrics/commands.ts';

export type PlottedRun = {
  readonly summary: Summary;
  /** Its name in the legend. */
  readonly series: string;
  /** Reads all its commands, also those of the warm-up. */
  outcomes(): Promise<readonly Outcome[]>;
};

export type Drawing = {
  readonly runs: readonly PlottedRun[];
  readonly series: readonly string[];
  readonly figure: string;
  /** Swept paths; '' where the kind has none. */
  readonly x: string;
  readonly y: string;
  /** What is left beside the axis. */
  readonly widthPt: number;
};

/** Whether the cluster is to blame, and not the measurement. */
export function isInvalidByOverload(summary: Summary): boolean {
  const reasons = reasonsOf(summary, 'invalid');
  return reasons.length > 0 && reasons.every(({ code }) => code === 'overload' || code === 'node-overload');
}

/** Whether more than 5 % fewer commands were answered than offered, beyond those that are under way by chance. */
export function isOverloaded(summary: Summary): boolean {
  const valueOf = (name: string) => summary.metrics[name]?.value ?? 0;
  const offered = valueOf('offered');
  const chance = (3 * Math.sqrt((2 * offered * valueOf('commit.p50')) / 1000)) / (summary.plan.measureMs / 1000);
  return isInvalidByOverload(summary) || offered - valueOf('throughput') > Math.max(0.05 * offered, chance);
}

/** Groups in the order of their first items. */
export function groupedBy<T>(items: readonly T[], keyOf: (item: T) => unknown): readonly (readonly [T, ...T[]])[] {
  return [...Map.groupBy(items, (item) => JSON.stringify(keyOf(item))).values()] as [T, ...T[]][];
}

/** Panels of about 100 points, side by side as far as they fit. */
export function panelsOf(
  count: number,
  widthPt: number,
): { readonly columns: number; readonly width: number; readonly spacing: number } {
  const spacing = 10;
  // The last label of an axis may stand out of its panel.
  const overhang = 5;
  const columns = Math.min(count, Math.floor(widthPt / 88));
  return { columns, spacing, width: Math.floor((widthPt + spacing) / columns) - spacing - overhang };
}
