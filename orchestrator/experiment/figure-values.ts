// Reads the values that an experiment gives for figures, as thresholds and as predictions.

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

/** An entry of `expect`: `commit.p99: below 500ms`, or `leaderChanges: below 2 or none`. */
export function thresholdOf(document: ExperimentDocument, metric: string, value: unknown): Threshold {
  const path = ['expect', metric];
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
