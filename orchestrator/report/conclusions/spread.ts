// Durations in sentences. A lower bound stays one, and repetitions show their median and range.

import { duration, extremesOf, medianFigure } from '../../format/figures.ts';
import type { Figure } from '../../kinds.ts';

export function durationInWords({ value, bound }: Figure): string {
  if (bound === 'failed' || value === null) return 'an unknown time';
  return `${bound === '>' ? 'more than ' : ''}${duration(value)}`;
}

/** '0.5 to 1.0 s', or one duration where both read the same. */
export function rangeInWords(fromMs: number, toMs: number): string {
  const [from, to] = [duration(fromMs), duration(toMs)];
  if (from === to) return to;
  if (toMs < 1_000) return `${from.replace(' ms', '')} to ${to}`;
  return fromMs < 100 ? `${from} to ${to}` : `${(fromMs / 1_000).toFixed(1)} to ${to}`;
}

/** Null where all runs read the same. */
export function spreadInWords(figures: readonly Figure[]): string | null {
  const extremes = extremesOf(figures);
  if (extremes === null) return null;
  const { least, most } = extremes;
  if (durationInWords(least) === durationInWords(most)) return null;
  return least.bound === '=' && most.bound === '='
    ? rangeInWords(least.value ?? 0, most.value ?? 0)
    : `${durationInWords(least)} to ${durationInWords(most)}`;
}

/** '1.3 s (0.7 to 2.0 s; a remark)'. */
export function medianInWords(figures: readonly Figure[], remarks: readonly string[] = []): string {
  const inside = [spreadInWords(figures) ?? [], ...remarks].flat();
  return `${durationInWords(medianOf(figures))}${inside.length === 0 ? '' : ` (${inside.join('; ')})`}`;
}

/** A lower bound below the middle may really lie above it, so the median is one too. */
export function medianOf(figures: readonly Figure[]): Figure {
  const median = medianFigure(figures);
  const isOpen = figures.some(({ bound, value }) => bound === '>' && (value ?? 0) < (median.value ?? 0));
  return isOpen && median.bound === '=' ? { ...median, bound: '>' } : median;
}
