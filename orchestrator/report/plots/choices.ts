// What a request for a plot may choose, for the check of an experiment and for drawing.

import type { Json } from '../../../node/contract.ts';
import { METRICS } from '../../metrics/names.ts';
import { figuresOfSome } from '../../metrics/regions.ts';
import { quantityOf } from '../../units.ts';
import type { PlotRequest } from './request.ts';

export function figuresOf(kind: PlotRequest['kind']): readonly string[] {
  const ofSome = Object.keys(figuresOfSome([]));
  if (kind === 'cdf') return [];
  if (kind === 'regions' || kind === 'timeline') return ofSome;
  return kind === 'phases' ? [...ofSome, 'offered', 'throughput'] : METRICS.map(({ name }) => name);
}

/** 1s is 1000ms. */
export function isSameValue(a: Json | undefined, b: Json): boolean {
  return JSON.stringify(quantityOf(a) ?? a) === JSON.stringify(quantityOf(b) ?? b);
}

export function textOf(value: Json | undefined): string {
  return typeof value === 'string' ? value : JSON.stringify(value ?? null);
}
