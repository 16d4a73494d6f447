// Which candidates are worth simulating, and which of them are shown. The formulas know nothing of loss, jitter or
// bandwidth, so they only bound the latency from below: what counts is what the simulator measured.

import { ALIKE_MS, type Candidate, type Chosen, type Goal, GOALS } from './candidates.ts';
import { lowestMeasured, type Measured } from './confirmed.ts';

/** A candidate with its run without faults. bestOf: the goals for which it is the best of its protocol. */
export type Tried = Pick<Chosen, 'candidate' | 'bestOf'> & { readonly measured: Measured };

/** Limits the time that advice takes. */
const MOST_RIVALS = 5;

function isIdeal({ plan }: Candidate): boolean {
  const links = Object.values(plan.links).flatMap((row) => Object.values(row));
  return links.every(({ lossPct, jitterMs, rateKbit }) => lossPct === 0 && jitterMs === 0 && rateKbit === null);
}

function byProtocol(tried: readonly Tried[]): ReadonlyMap<string, readonly Tried[]> {
  return Map.groupBy(tried, ({ candidate }) => candidate.protocol);
}

/** Of each protocol, the candidates whose formula leaves room to beat what was measured; none on an ideal network. */
export function rivalsOf(all: readonly Candidate[], tried: readonly Tried[], goal: Goal): readonly Candidate[] {
  const name = `${goal}Ms` as const;
  return [...byProtocol(tried)].flatMap(([protocol, own]) => {
    const measuredMs = Number(lowestMeasured(own, goal)?.measured[name] ?? Infinity);
    const promising = all
      .filter((one) => one.protocol === protocol && !isIdeal(one) && one[name] < measuredMs - ALIKE_MS)
      .filter((one) => own.every(({ candidate }) => candidate !== one))
      .sort((a, b) => a[name] - b[name]);
    // Loss differs more between the places of a leader than between options, so each place comes once at first.
    const known = [...own.map(({ candidate }) => candidate), ...promising];
    const isNewPlace = (one: Candidate) => known.find(({ leader }) => leader === one.leader) === one;
    return [...promising.filter(isNewPlace), ...promising.filter((one) => !isNewPlace(one))].slice(0, MOST_RIVALS);
  });
}

/**
 * The measured best of each protocol for either goal. Among equals, and where nothing was measured, the formulas
 * decide. A candidate that violated a safety property is never dropped.
 */
export function finalistsOf(tried: readonly Tried[]): readonly Tried[] {
  return [...byProtocol(tried).values()].flatMap((own) => {
    const winnerFor = (goal: Goal) => {
      const favourites = own.filter(({ bestOf }) => bestOf.includes(goal));
      return lowestMeasured([...favourites, ...own], goal) ?? favourites[0];
    };
    return own
      .map((one) => ({ ...one, bestOf: GOALS.filter((goal) => winnerFor(goal) === one) }))
      .filter(({ bestOf, measured }) => bestOf.length > 0 || measured.violated.length > 0);
  });
}
