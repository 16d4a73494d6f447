// The two durability verdicts of a third-party system. SIGKILL leaves unsynced writes in the page cache, so a system
// that never calls fsync survives it. Only a power loss would show that, and the lab cannot inject one.

import type { DurabilityVerdict, Summary } from '../kinds.ts';
import { ATTACHED } from './spec.ts';

export const POWER_LOSS = 'power-loss';

const OUTCOMES = { true: 'ok', false: 'violated', unknown: 'unknown' } as const;

/** Empty for a protocol of the lab, whose crashes do lose unsynced writes. Works for older results too. */
export function durabilityOf({ plan, verdicts }: Pick<Summary, 'plan' | 'verdicts'>): readonly DurabilityVerdict[] {
  if (plan.system === undefined) return [];
  const readBack = verdicts.find(({ check }) => check === 'durability');
  const notKilled =
    plan.runner === ATTACHED ? 'the lab does not restart an attached cluster' : 'its system file says durable: false';
  return [
    readBack === undefined
      ? { against: 'sigkill', outcome: 'not-checked', because: notKilled }
      : { against: 'sigkill', outcome: OUTCOMES[`${readBack.valid}`], because: readBack.because },
    {
      against: POWER_LOSS,
      outcome: 'not-checked',
      because: 'the lab cannot drop the unsynced writes of a third-party system',
    },
  ];
}

const WORST_FIRST = ['violated', 'unknown', 'not-checked', 'ok'];

/** The worst of these runs of one system, such as 'after SIGKILL: ok; after power loss: not checked (…)'. */
export function durabilityInWords(runs: readonly Pick<Summary, 'plan' | 'verdicts'>[]): string | null {
  const all = runs
    .flatMap(durabilityOf)
    .toSorted((a, b) => WORST_FIRST.indexOf(a.outcome) - WORST_FIRST.indexOf(b.outcome));
  const [killed, powerLoss] = ['sigkill', POWER_LOSS].map((kind) => all.find(({ against }) => against === kind));
  if (killed === undefined || powerLoss === undefined) return null;
  const inWords = ({ outcome, because }: DurabilityVerdict) =>
    outcome === 'not-checked' ? `not checked (${because})` : outcome;
  return `durability after SIGKILL: ${inWords(killed)}; after power loss: ${inWords(powerLoss)}`;
}
