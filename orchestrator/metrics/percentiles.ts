// Exact figures of a population in which some outcomes have no latency. An unknown outcome is censored: its latency is
// at least the time waited. A failed one ranks above every number.
//
// A percentile is the nearest rank. It is exact where it is the same whether censored outcomes count with their bounds
// or as endless. Otherwise the bound is a lower bound ('>'), and where it falls on a failed outcome the percentile is
// 'failed'.

import type { Figure } from '../kinds.ts';
import { ascending, joinedSeries, type Series } from '../spool/series.ts';

export type Population = {
  /** Latencies of the commands answered with ok. */
  readonly okMs: Series<number>;
  /** For unknown outcomes: how long the client waited. */
  readonly censoredMs?: Series<number>;
  readonly failed?: number;
};

/** A percentile with fewer samples than this beyond it is uncertain. */
export const MIN_BEYOND = 10;

/** Sorts once, so that many percentiles can be asked for. */
export class Percentiles {
  readonly size: number;
  readonly #ok: Float64Array;
  /** The latencies together with the bounds of censored outcomes. */
  readonly #lower: Float64Array;
  readonly #failed: number;

  constructor({ okMs, censoredMs = [], failed = 0 }: Population) {
    this.#ok = ascending(okMs);
    this.#lower = censoredMs.length === 0 ? this.#ok : ascending(joinedSeries([okMs, censoredMs]));
    this.#failed = failed;
    this.size = this.#lower.length + failed;
  }

  percentile(share: number, unit: Figure['unit'] = 'ms'): Figure {
    if (this.size === 0) return { value: null, unit, bound: '=' };
    const rank = nearestRank(share, this.size);
    const uncertain = this.size - rank < MIN_BEYOND ? { uncertain: true } : {};
    return { ...this.#at(rank, unit), ...uncertain };
  }

  max(): Figure {
    return this.size === 0 ? { value: null, unit: 'ms', bound: '=' } : this.#at(this.size, 'ms');
  }

  mean(): Figure {
    if (this.size === 0) return { value: null, unit: 'ms', bound: '=' };
    if (this.#failed > 0) return { value: null, unit: 'ms', bound: 'failed' };
    const value = this.#lower.reduce((sum, each) => sum + each, 0) / this.#lower.length;
    return { value, unit: 'ms', bound: this.#lower.length > this.#ok.length ? '>' : '=' };
  }

  #at(rank: number, unit: Figure['unit']): Figure {
    const lower = this.#lower[rank - 1];
    if (lower === undefined) return { value: null, unit, bound: 'failed' };
    return { value: lower, unit, bound: this.#ok[rank - 1] === lower ? '=' : '>' };
  }
}

/** Ranks begin at 1. The small number keeps 0.9 · 10 from being rounded up to 10. */
function nearestRank(share: number, size: number): number {
  return Math.max(1, Math.ceil(share * size - 1e-9));
}

/** The value at which half of the weight is reached. */
export function weightedMedian(items: readonly { readonly value: number; readonly weight: number }[]): number | null {
  const sorted = items.filter(({ weight }) => weight > 0).sort((a, b) => a.value - b.value);
  const half = sorted.reduce((sum, { weight }) => sum + weight, 0) / 2;
  let sum = 0;
  for (const { value, weight } of sorted) {
    sum += weight;
    if (sum >= half) return value;
  }
  return null;
}
