// Reads the values that an experiment gives for figures, as thresholds and as predictions.

import { isFields } from '../../node/kit/shape.ts';
import { didYouMean } from '../format/suggest.ts';
import type { Figure, Plan } from '../kinds.ts';
import { METRICS, unitOf } from '../metrics/names.ts';
import { readBytes, readDuration, readPercent, readRate, shown } from '../units.ts';
import type { Quantity } from '../units.ts';
import { fail } from './document.ts';
import type { ExperimentDocument, Path } from './document.ts';

export type Threshold = Plan['thresholds'][number];

/** The result is in the unit of the figure. */
export function readFigure(unit: Figure['unit'], text: string): Quantity<number> {
  if (unit === 'ms') return readDuration(text);
  if (unit === 's') {
    const result = readDuration(text);
    return 'value' in result ? { value: result.value / 1000 } : result;
  }
  if (unit === '/s') return readRate(text);
  if (unit === '%') return readPercent(text);
  if (unit === 'bytes') return readBytes(text);
  return /^\d+(\.\d+)?$/.test(text)
    ? { value: Number(text) }
    : { problem: `${shown(text)} is not a number`, remedy: 'this figure has no unit: write a number alone' };
}

/** A threshold with a label holds for that protocol alone. */
export type LabelledThreshold = Threshold & { readonly label?: string };

/** Reads `expect`. A key is a metric, or one of `labels` with metrics below it. */
export function thresholdsOf(
  document: ExperimentDocument,
  expect: { readonly [key: string]: unknown },
  labels: readonly string[],
): readonly LabelledThreshold[] {
  return Object.entries(expect).flatMap(([key, value]): readonly LabelledThreshold[] => {
    const path = ['expect', key];
    if (!isFields(value) || (!labels.includes(key) && unitOf(key) !== undefined))
      return [thresholdOf(document, path, key, value)];
    if (!labels.includes(key))
      fail(document, path, `no protocol has the label ${shown(key)}`, didYouMean(key, labels), true);
    return Object.entries(value).map(([metric, own]) => ({
      ...thresholdOf(document, [...path, metric], metric, own),
      label: key,
    }));
  });
}

/** A protocol's own thresholds replace the common ones on the same metric. */
export function thresholdsFor(all: readonly LabelledThreshold[], label: string): readonly Threshold[] {
  const own = all.flatMap(({ label: of, ...threshold }) => (of === label ? [threshold] : []));
  const isCommon = (each: LabelledThreshold) =>
    each.label === undefined && !own.some(({ metric }) => metric === each.metric);
  return [...all.filter(isCommon), ...own];
}

/** `commit.p99: below 500ms`, or `leaderChanges: below 2 or none`. */
function thresholdOf(document: ExperimentDocument, path: Path, metric: string, value: unknown): Threshold {
  checkFigure(document, path, metric);
  const parts = typeof value === 'string' ? /^(below|above)\s+(\S.*?)(\s+or none)?$/.exec(value.trim()) : null;
  if (parts === null)
    fail(
      document,
      path,
      `${shown(value)} is not a threshold`,
      'write below or above and a value, such as below 2500ms',
    );
  const [, side = '', text = '', orNone] = parts;
  const threshold = readThreshold(document, path, metric, side === 'below' ? 'below' : 'above', text);
  return orNone === undefined ? threshold : { ...threshold, orNone: true };
}

function checkFigure(document: ExperimentDocument, path: Path, metric: string): Figure['unit'] {
  return (
    unitOf(metric) ??
    fail(
      document,
      path,
      `unknown figure ${shown(metric)}`,
      didYouMean(
        metric,
        METRICS.map(({ name }) => name),
      ),
      path[0] === 'expect',
    )
  );
}

export function readThreshold(
  document: ExperimentDocument,
  path: Path,
  metric: string,
  side: 'below' | 'above',
  text: string,
): Threshold {
  const limit = readFigure(checkFigure(document, path, metric), text);
  if (!('value' in limit)) fail(document, path, limit.problem, limit.remedy);
  return side === 'below' ? { metric, below: limit.value } : { metric, above: limit.value };
}
