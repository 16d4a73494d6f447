// Compares the figures of one link with the limits, and words what is wrong so that it names the link.

import { lossBounds } from './binomial.ts';
import type { Breach, CertificateRow } from './certificate.ts';
import type { Link } from './link.ts';
import type { Distribution, Losses } from './probe-statistics.ts';
import { baselineLimits, type Limits } from './tolerance.ts';

/** Fewer events say nothing about a loss or a share, nor about a minimum during the run. */
export const FEWEST_EVENTS = 10;
export const FEWEST_SAMPLES = 5;
/** Spreads are compared only from this jitter on, since the host itself adds as much. */
const LEAST_JITTER_MS = 2;
/** The standard deviation of netem's draws, which are cut at both ends, in units of the jitter. */
const SPREADS = { uniform: 1 / Math.sqrt(3), normal: 1, pareto: null } as const;
export const FIGURES = { min: 'minimum', p50: 'median', p95: '95th percentile', p99: '99th percentile' } as const;

/** A row that is still being filled. */
export type Draft = Omit<CertificateRow, 'verdict' | 'during' | 'unverified'> & {
  readonly unverified: string[];
  readonly breaches: Breach[];
  delayShown: boolean;
};

/** Collects the findings about one link. */
export class Findings {
  readonly #draft: Draft;
  readonly #link: Link;

  constructor(draft: Draft, link: Link) {
    this.#draft = draft;
    this.#link = link;
  }

  unverified(text: string): void {
    this.#draft.unverified.push(text);
  }

  delayUnverified(why: string): void {
    this.#draft.delayShown = false;
    this.unverified(`delay: ${why}`);
  }

  breach(figure: string, bars: Breach['bars'], text: string, late = false): void {
    const { from, to, trip } = this.#draft;
    this.#draft.breaches.push({
      from,
      to,
      figure,
      bars,
      text: `${from} ${trip === 'round' ? '↔' : '→'} ${to}: ${text}`,
      ...lateIf(late),
    });
  }

  limits(errorMs: Distribution, limits: Limits, bars: Breach['bars'], spreadMs: number): void {
    const { delayMs } = this.#link;
    for (const [figure, range] of limitsOf(bars === 'baseline' ? baselineLimits(limits, delayMs) : limits)) {
      const got = errorMs[figure];
      // Independent draws of jitter belong to the link, so only the median can be judged.
      const drawn = this.#link.order === 'reorder' && this.#link.jitterMs > 0;
      if ((drawn && figure !== 'p50') || (got >= range[0] - spreadMs && got <= range[1] + spreadMs)) continue;
      this.breach(
        figure,
        bars,
        bars === 'baseline'
          ? `${FIGURES[figure]} delay ${offBy(got)} the ${shown(delayMs)} asked`
          : `${FIGURES[figure]} delay ${shown(delayMs + got)} ms, asked ${shown(delayMs)} ms (${within(range)})`,
        got > range[1],
      );
    }
  }

  spread(sdMs: number): void {
    const { order, jitterMs, distribution } = this.#link;
    const share = SPREADS[distribution];
    if (order === 'keep' || jitterMs < LEAST_JITTER_MS || share === null) return;
    if (sdMs < 0.5 * share * jitterMs || sdMs > 1.7 * share * jitterMs + 1)
      this.breach(
        'jitter',
        'run',
        `delays spread by ${shown(sdMs)} ms (standard deviation), asked ${shown(share * jitterMs)} ms`,
        sdMs > share * jitterMs,
      );
  }

  losses({ lost, expected, low, high }: Losses): void {
    const { sent } = this.#draft;
    if (expected === 0) {
      if (lost > 0) this.breach('loss', 'run', `${lost} of ${sent} probes were lost, on a link without loss`, true);
    } else if (lost > high || (lost < low && expected >= FEWEST_EVENTS)) {
      this.breach(
        'loss',
        'run',
        `${lost} of ${sent} probes were lost, asked ${shown(expected)} (${low} … ${high} are within chance)`,
        lost > high,
      );
    } else if (expected < FEWEST_EVENTS)
      this.unverified(`loss: of ${sent} probes only ${shown(expected)} are to be lost`);
  }

  share(what: string, count: number, of: number, share: number): void {
    if (share === 0) return;
    const expected = of * share;
    const [low, high] = lossBounds(of, share, 1);
    if (count > high || (count < low && expected >= FEWEST_EVENTS))
      this.breach(
        what,
        'run',
        `${count} of ${of} probes came ${what}, asked ${shown(expected)} (${low} … ${high} are within chance)`,
      );
    else if (expected < FEWEST_EVENTS) this.unverified(`${what}: of ${of} probes only ${shown(expected)} are to be`);
  }
}

export function lateIf(late: boolean): Pick<Breach, 'late'> {
  return late ? { late } : {};
}

export function limitsOf(limits: Limits): readonly (readonly [keyof typeof FIGURES, readonly [number, number]])[] {
  return Object.entries(limits) as [keyof typeof FIGURES, readonly [number, number]][];
}

export function losesNothing({ lossPct, corruptPct }: Link): boolean {
  return lossPct === 0 && corruptPct === 0;
}

export function shown(ms: number): string {
  return String(Number(ms.toFixed(Math.abs(ms) >= 100 ? 1 : 2)));
}

function offBy(ms: number): string {
  return `${shown(Math.abs(ms))} ms ${ms > 0 ? 'above' : 'below'}`;
}

export function within([low, high]: readonly [number, number]): string {
  if (high === Infinity) return `at least ${low} ms`;
  return Math.abs(low) === high ? `± ${high} ms` : `${low} … +${high} ms`;
}
