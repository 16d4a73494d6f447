// Whether the load runs in phase with what the protocol does by the clock. A closed loop asks again right after a round
// has answered it, so it never waits for half a round. A constant rate meets the same few phases of every round. Both
// measure another latency than clients that arrive at random.
//
// The phases of the sends within the period are put to Rayleigh's test: for n uniform phases, n·R² of any harmonic
// exceeds x with probability e^−x. The k-th harmonic finds phases that repeat k times in a period, as with a rate of k
// commands per period.

import type { Tick } from '../../node/contract.ts';
import type { Reason } from '../kinds.ts';
import { distinct, type Series } from '../spool/series.ts';
import type { Outcome } from './commands.ts';

/** Probability of a false alarm for a load that is not in phase. */
const ALPHA = 1e-6;
const HARMONICS = 64;
const FEWEST = 20;
/** A phase lock that can shift a wait by less than this share of the period is not reported. */
const LEAST_SHIFT = 0.005;

/**
 * harmonic: how often phases repeat within a period. strength: length R of the mean phase, from 0 to 1. shiftMs:
 * roughly how far it can move a mean latency.
 */
export type PhaseLock = {
  readonly region: string;
  readonly harmonic: number;
  readonly strength: number;
  readonly shiftMs: number;
};

/**
 * The client region that is most in phase; null where none is. sends: by intended times, which need not be wall-clock
 * times.
 */
export function phaseLock(sends: Series<Pick<Outcome, 'region' | 'intendedMs'>>, periodMs: number): PhaseLock | null {
  let most: PhaseLock | null = null;
  const regions = distinct(sends.map(({ region }) => region));
  for (const region of regions) {
    const phases = sends
      .filter((send) => send.region === region)
      .map(({ intendedMs }) => (2 * Math.PI * intendedMs) / periodMs);
    if (phases.length < FEWEST) continue;
    for (const [index, strength] of meanLengths(phases).entries()) {
      const harmonic = index + 1;
      const shiftMs = (periodMs * strength) / (2 * harmonic);
      const byChance = regions.length * HARMONICS * Math.exp(-phases.length * strength * strength);
      if (byChance < ALPHA && shiftMs >= LEAST_SHIFT * periodMs && shiftMs > (most?.shiftMs ?? 0))
        most = { region, harmonic, strength, shiftMs };
    }
  }
  return most;
}

/** For each harmonic. One follows from the one before by a rotation, which costs a tenth of a sine. */
function meanLengths(phases: Series<number>): Float64Array {
  const [xs, ys] = [new Float64Array(HARMONICS), new Float64Array(HARMONICS)];
  phases.forEach((phase) => {
    const [cos, sin] = [Math.cos(phase), Math.sin(phase)];
    for (let index = 0, x = cos, y = sin; index < HARMONICS; index++) {
      xs[index]! += x;
      ys[index]! += y;
      const turned = x * cos - y * sin;
      y = x * sin + y * cos;
      x = turned;
    }
  });
  return xs.map((x, index) => Math.hypot(x, ys[index]!) / phases.length);
}

/**
 * Why the latencies of this run are no baseline; null where the load is not in phase. closed: whether the load is a
 * closed loop.
 */
export function phaseLockReason(
  sends: Series<Pick<Outcome, 'region' | 'intendedMs'>>,
  tick: Tick,
  closed: boolean,
): Reason | null {
  const lock = phaseLock(sends, tick.periodMs);
  if (lock === null) return null;
  const often = lock.harmonic === 1 ? 'once' : `${lock.harmonic} times`;
  const remedy = closed
    ? 'a closed loop always does: take latencies from an open one (load.rate)'
    : 'use load.arrivals: poisson';
  const text =
    `the load keeps step with the ${tick.name} of ${tick.periodMs} ms: the clients in ${lock.region} send at the ` +
    `same phase, ${often} in each (strength ${lock.strength.toFixed(2)}), ` +
    `which can move a mean latency by up to ${lock.shiftMs.toFixed(0)} ms; ${remedy}`;
  return { code: 'phase-lock', effect: 'noisy', text, data: lock };
}
