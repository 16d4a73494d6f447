// One sentence that compares protocols by a metric of their repetitions. It calls one slower only where a rank test,
// corrected for the number of pairs, leaves less than 5 % to chance.

import { duration, medianFigure } from '../../format/figures.ts';
import type { Group } from '../../format/groups.ts';
import { listed } from '../../format/text.ts';
import { corrected, leastP, MOST_RUNS, rankTest } from '../../studies/statistics/mann-whitney.ts';

const LEVEL = 0.05;
/** A difference below this factor may be real, but decides nothing. */
const CLOSE = 1.05;

type Side = { readonly label: string; readonly values: readonly number[]; readonly median: number };

/** Whether so few repetitions could not show any difference, however large. */
export function areTooFew(groups: readonly Group[]): boolean {
  const fewest = Math.min(...groups.map(({ runs }) => runs.length));
  return leastP(fewest, fewest) * ((groups.length * (groups.length - 1)) / 2) > LEVEL;
}

/** Returns null where fewer than two groups have the metric. */
export function comparisonOf(groups: readonly Group[], metric: string): string | null {
  const all = groups
    .map(({ label, runs }) => ({ label, figures: runs.flatMap(({ metrics }) => metrics[metric] ?? []) }))
    .filter(({ figures }) => figures.some(({ value, bound }) => value !== null || bound === 'failed'));
  const open = all.filter(({ figures }) => figures.some(({ bound }) => bound !== '='));
  const sides = all
    .filter((side) => !open.includes(side))
    .map(({ label, figures }): Side => ({
      label,
      values: figures.flatMap(({ value }) => value ?? []).slice(0, MOST_RUNS / 2),
      median: medianFigure(figures).value ?? 0,
    }))
    .sort((a, b) => a.median - b.median);
  if (all.length < 2) return null;
  const left = open.length === 0 ? [] : [`for ${listed(open.map(({ label }) => label))} only a lower bound is known`];
  return [...(sides.length < 2 ? [] : ranked(sides, open.length === 0)), ...left].join('; ');
}

/** sides: the best first. isAll: nobody is left out. */
function ranked(sides: readonly Side[], isAll: boolean): readonly string[] {
  const pairs = sides.flatMap((a, place) => sides.slice(place + 1).map((b) => [a, b] as const));
  const chances = corrected(pairs.map(([a, b]) => rankTest(a.values, b.values)));
  const differ = (a: Side, b: Side) =>
    (chances[pairs.findIndex((pair) => pair.includes(a) && pair.includes(b))] ?? 1) <= LEVEL;
  const [best, ...others] = sides as [Side, ...Side[]];
  const same = others.filter((side) => !differ(best, side));
  const close = others.filter((side) => !same.includes(side) && side.median < CLOSE * best.median);
  const slower = others.filter((side) => !same.includes(side) && !close.includes(side));
  const labels = (some: readonly Side[]) => listed(some.map(({ label }) => label));
  const isOneClass = same.every((a) => same.every((b) => a === b || !differ(a, b)));
  const alike = isOneClass
    ? `${labels([best, ...same])} cannot be told apart`
    : `${labels(same)} cannot be told apart from ${best.label}`;
  const first = best.median === 0 ? `${best.label} has none` : `${best.label} is ${isAll ? 'fastest' : 'faster'}`;
  const than = same.some(({ median }) => median >= CLOSE * best.median) ? ` as ${best.label}` : '';
  const times = slower.map(({ label, median }, place) => {
    if (best.median === 0) return `${label} takes ${duration(median)}`;
    const factor = (median / best.median).toFixed(median < 10 * best.median ? 1 : 0);
    return place === 0 ? `${label} takes ${factor} times as long${than}` : `${label} ${factor} times`;
  });
  return [
    ...(same.length > 0 ? [alike] : close.length > 0 ? [] : [first]),
    ...(close.length > 0 ? [`${labels(close)} ${close.length === 1 ? 'is' : 'are'} within 5 % of ${best.label}`] : []),
    ...(times.length > 0 ? [times.join(', ')] : []),
  ];
}
