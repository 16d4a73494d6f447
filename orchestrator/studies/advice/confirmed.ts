// What the simulator measured of the chosen candidates, and which one is the best of those whose runs all count.

import { numberOf, type Value } from '../gate/figures.ts';
import { ALIKE_MS, type Chosen, type Goal } from './candidates.ts';

/**
 * The figures of one candidate, without those of runs that violate a claim or are invalid; null where there is none.
 */
export type Measured = {
  readonly p50Ms: Value;
  readonly p99Ms: Value;
  /** The outage of each crash that counts; a lower bound where no other node took over. */
  readonly outagesMs: readonly Value[];
  /** The metric downtime of the same crashes. */
  readonly downtimesMs: readonly Value[];
  readonly violated: readonly string[];
  readonly invalid: readonly string[];
};
export type Advised = Chosen & { readonly measured: Measured };

type Run = { readonly figures: { readonly [name: string]: Value } } & Pick<Measured, 'violated' | 'invalid'>;

/** steady: the run without faults. */
export function measuredBy([steady, ...crashes]: readonly [steady: Run, ...crashes: readonly Run[]]): Measured {
  const counts = ({ violated, invalid }: Run) => violated.length === 0 && invalid.length === 0;
  const figure = (run: Run, name: string) => (counts(run) ? (run.figures[name] ?? null) : null);
  const reasons = (kind: 'violated' | 'invalid') => [
    ...new Set([...steady[kind], ...crashes.flatMap((run) => run[kind].map((text) => `with a crash: ${text}`))]),
  ];
  return {
    p50Ms: figure(steady, 'commit.p50'),
    p99Ms: figure(steady, 'commit.p99'),
    outagesMs: crashes.filter(counts).map((run) => figure(run, 'outage')),
    downtimesMs: crashes.filter(counts).map((run) => figure(run, 'downtime')),
    violated: reasons('violated'),
    invalid: reasons('invalid'),
  };
}

/** Whether every run of the candidate counts. */
export function isConfirmed({ measured: { violated, invalid } }: Pick<Advised, 'measured'>): boolean {
  return violated.length === 0 && invalid.length === 0;
}

/** Of those that are confirmed and have a number for the goal; among equals the first. null: there is none. */
export function lowestMeasured<T extends Pick<Advised, 'measured'>>(some: readonly T[], goal: Goal): T | null {
  const known = some.flatMap((one) => {
    const ms = one.measured[`${goal}Ms`];
    return isConfirmed(one) && typeof ms === 'number' ? [{ one, ms }] : [];
  });
  const leastMs = Math.min(...known.map(({ ms }) => ms));
  return known.find(({ ms }) => ms <= leastMs + ALIKE_MS)?.one ?? null;
}

/** By the measured latency, and among equals by the formulas. Those that cannot be recommended come last. */
export function ranked(advised: readonly Advised[], goal: Goal): readonly Advised[] {
  const name = `${goal}Ms` as const;
  const byFormula = advised.toSorted((a, b) => a.candidate[name] - b.candidate[name]);
  const best = lowestMeasured(byFormula, goal);
  if (best !== null)
    return [
      best,
      ...ranked(
        byFormula.filter((one) => one !== best),
        goal,
      ),
    ];
  const bound = ({ measured }: Advised) => numberOf(measured[name]) ?? Number.MAX_VALUE;
  return byFormula.sort((a, b) => Number(isConfirmed(b)) - Number(isConfirmed(a)) || bound(a) - bound(b));
}
