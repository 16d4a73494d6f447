// What all plots share, in the words of Vega-Lite. One unit is a point, so that a picture has its size in print.

import type { Json } from '../../../node/contract.ts';
import { lowerMedian } from '../../format/figures.ts';
import { headingOf } from '../../format/latency-metrics.ts';
import type { Figure } from '../../kinds.ts';
import { METRICS } from '../../metrics/names.ts';

export type Spec = { readonly [key: string]: Json | undefined };

export const FONT_PT = 8;
export const WIDTH_PT = { column: 240, page: 504 };
export const HEIGHT_PT = 120;
/** They differ in lightness, so also in grey and without colour vision. Dashes and shapes say the same again. */
const COLOURS = ['#000000', '#E69F00', '#004488', '#BB5566', '#99DDFF', '#117733', '#999999', '#F0E442'];
const DASHES = [[], [5, 2], [1.2, 1.2], [5, 1.5, 1.2, 1.5], [9, 1.5], [3, 3], [1.2, 3]];
const SHAPES = ['circle', 'square', 'triangle-up', 'diamond', 'triangle-down', 'cross', 'triangle-right'];
const DECADES = Array.from({ length: 12 }, (_, index) => 10 ** (index - 3));
const TEXT = { labelFontSize: FONT_PT, titleFontSize: FONT_PT, titleFontWeight: 'normal' };

export function styled(spec: Spec, series: readonly string[], widthPt: number, command: string): Spec {
  const entryPt = 26 + 0.52 * FONT_PT * Math.max(...series.map(({ length }) => length));
  return {
    $schema: 'https://vega.github.io/schema/vega-lite/v6.json',
    description: command,
    background: 'white',
    padding: 2,
    ...spec,
    config: {
      font: 'Arimo, Helvetica, Arial, sans-serif',
      view: { stroke: null },
      axis: {
        ...TEXT,
        gridColor: '#e6e6e6',
        gridWidth: 0.5,
        domainWidth: 0.6,
        tickWidth: 0.6,
        tickSize: 3,
        labelSeparation: 3,
      },
      header: { ...TEXT, labelPadding: 3 },
      legend: { ...TEXT, orient: 'top', offset: 6, columns: Math.max(1, Math.floor((widthPt - 30) / entryPt)) },
      title: { fontSize: FONT_PT, fontWeight: 'normal', orient: 'bottom', anchor: 'middle', color: '#444444' },
      text: { fontSize: FONT_PT },
      line: { strokeWidth: 1.2 },
      range: { category: COLOURS, symbol: SHAPES },
    },
  };
}

/** A series looks the same in all pictures of a command. */
export function bySeries(series: readonly string[]): Spec {
  return { field: 'series', type: 'nominal', title: null, scale: { domain: series } };
}

export function dashedLines(series: readonly string[]): Spec {
  const legend = { symbolSize: 250 };
  return {
    color: { ...bySeries(series), legend },
    strokeDash: { ...bySeries(series), scale: { domain: series, range: DASHES } },
  };
}

/** Logarithmic where values differ so much that most would lie on the axis. */
export function numbers(field: string, title: string, values: readonly (number | null)[] = []): Spec {
  const known = values.filter((value) => value !== null).sort((a, b) => a - b);
  const isWide = (known[0] ?? 0) > 0 && (known.at(-1) ?? 0) > 40 * (known[0] ?? 0);
  const scale = isWide
    ? { scale: { type: 'log', nice: false, padding: 6 }, axis: { format: ',~r', values: DECADES } }
    : { axis: { tickCount: 4 } };
  return { field, type: 'quantitative', title, ...scale };
}

export function titleOf(figure: string): string {
  const unit = METRICS.find(({ name }) => name === figure)?.unit ?? '';
  const words = headingOf(figure);
  return unit === '' ? words : `${words} (${unit === '/s' ? 'commands/s' : unit})`;
}

/** isBound: commands without an answer lie at or below it, so the truth is higher. */
export type Estimate = {
  readonly value: number | null;
  readonly low: number | null;
  readonly high: number | null;
  readonly runs: number;
  readonly isBound: boolean;
};

/**
 * The median and the range of one metric of each run, as in the table of `lab run`; none where a run has no value. A
 * confidence interval would need a distribution: for a few skewed values, the usual ones cover far less than they say.
 */
export function estimateOf(figures: readonly (Figure | undefined)[]): Estimate {
  const values = figures.flatMap((figure) => figure?.value ?? []).sort((a, b) => a - b);
  const known = values.length === figures.length ? values : [];
  const [low = null, high = null] = known.length > 1 ? [known[0], known.at(-1)] : [];
  const isBound = figures.some((figure) => figure !== undefined && figure.bound !== '=');
  return { value: lowerMedian(known) ?? null, low, high, runs: figures.length, isBound };
}

export function ranges(y: Spec): Spec {
  return {
    mark: { type: 'rule', strokeWidth: 0.8, color: '#666666' },
    encoding: { y: { ...y, field: 'low' }, y2: { field: 'high' } },
  };
}
