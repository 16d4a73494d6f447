// Compares the thresholds of `expect` with the figures. A missing or failed figure misses every threshold, because
// nothing shows that it was met. A lower bound can show that a figure is above a threshold, never that it is below one.

import type { Figure, Plan } from '../kinds.ts';

/** One line for each threshold that was missed. */
export function missedThresholds(
  thresholds: Plan['thresholds'],
  metrics: { readonly [name: string]: Figure },
): readonly string[] {
  return thresholds.flatMap(({ metric, below, above, orNone }) => {
    const figure = metrics[metric];
    const value = figure?.value ?? null;
    const wanted = [below === undefined ? [] : [`below ${below}`], above === undefined ? [] : [`above ${above}`]]
      .flat()
      .join(' and ');
    const unit = figure === undefined || figure.unit === '' ? '' : ` ${figure.unit}`;
    const expected = `expected ${wanted}${unit}`;
    if (figure === undefined) return [`${metric}: there is no such figure, ${expected}`];
    if (orNone === true && value === null && figure.bound === '=') return [];
    if (figure.bound === 'failed') return [`${metric} falls on failed commands, ${expected}`];
    if (value === null) return [`${metric} has no value: nothing to measure, ${expected}`];
    if (figure.bound === '>' && below === undefined && above !== undefined && value >= above) return [];
    if (figure.bound === '>') return [`${metric} is only known to be more than ${inWords(value)}${unit}, ${expected}`];
    const met = (below === undefined || value < below) && (above === undefined || value > above);
    return met ? [] : [`${metric} is ${inWords(value)}${unit}, ${expected}`];
  });
}

function inWords(value: number): string {
  return String(Number(value.toPrecision(4)));
}
