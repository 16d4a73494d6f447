// The checks of every run, in the order in which verdicts are shown.

import type { Check, LabEvent } from '../kinds.ts';
import { durability } from './durability.ts';
import { integrity } from './integrity.ts';
import { leaderCompleteness } from './leader-completeness.ts';
import { linearizability, linearizabilityWithin } from './linearizability.ts';
import { logMatching } from './log-matching.ts';
import { monotone } from './monotone.ts';
import { oneLeaderPerEpoch } from './one-leader-per-epoch.ts';
import { prefixAgreement } from './prefix-agreement.ts';
import { redundancy } from './redundancy.ts';

export const CHECKS: readonly Check[] = [prefixAgreement, integrity, durability, oneLeaderPerEpoch, linearizability];

/** Most events are of these types, and none of CHECKS reads them. */
export function isTraffic({ type }: LabEvent): boolean {
  return type === 'sent' || type === 'received' || type === 'placed' || type === 'durable';
}

/** Model steps for one case of a hunt. Ten more cases are worth more than a long search in one. */
const HUNT_STEPS = 300_000;

/** The checks of a hunt. Some of them see an error before it reaches a client. */
export const HUNT_CHECKS: readonly Check[] = [
  ...CHECKS.filter((check) => check !== linearizability),
  linearizabilityWithin({ maxSteps: HUNT_STEPS }),
  monotone,
  logMatching,
  leaderCompleteness,
  redundancy,
];
