// Before anything starts: refuses a comparison in which some get conditions that others do not, and says what else the
// runs will not get.

import { LabError } from '../../errors.ts';
import type { Unapplied } from '../../experiment/unapplied.ts';
import type { Plan } from '../../kinds.ts';

export type Permission = {
  /** The user named the runner. */
  readonly isRunnerChosen: boolean;
  /** The command after which a kernel shapes the links here; null: the user chose the runner or the shaper. */
  readonly kernelRemedy: string | null;
};

const LACKS: { readonly [key in Unapplied]: string } = {
  network: 'without netem, the lab cannot delay, drop or limit the messages between members of',
  clocks: 'the lab cannot set the clocks of',
  'disk.fsync': 'the lab cannot slow down the disk of',
  failureDetection: 'failureDetection does not change the timeouts of',
};
const REMEDIES = {
  clocks: 'leave out --drift and clocks:, or compare protocols of the lab alone',
  'disk.fsync': 'leave out disk.fsync, or compare protocols of the lab alone',
} as const;

function namesOf(plans: readonly Plan[]): string {
  return [...new Set(plans.map(({ label }) => label.replace(/[@+].*/, '')))].join(', ');
}

/** plans: of one runner. Returns the warnings, or throws a LabError. */
export function checkConditions(
  plans: readonly Plan[],
  { isRunnerChosen, kernelRemedy }: Permission,
): readonly string[] {
  return (Object.keys(LACKS) as Unapplied[]).flatMap((key) => {
    const lacking = plans.filter(({ unapplied }) => unapplied?.includes(key));
    if (lacking.length === 0) return [];
    const lack = `${LACKS[key]} ${namesOf(lacking)}`;
    const labels = namesOf(lacking).split(', ');
    const others = namesOf(plans.filter((plan) => !labels.includes(namesOf([plan]))));
    if (key === 'failureDetection') return [`warning: ${lack} (fixed, or set by an option)`];
    if (others === '') return [`warning: ${lack}, so the results are not for the ${key} that you asked for`];
    const unequal = `unequal conditions: ${lack}, but does so for ${others}`;
    const isAccepted = (isRunnerChosen && plans[0]?.runner === 'local') || (key === 'network' && kernelRemedy === null);
    if (isAccepted) return [`warning: ${unequal}; do not compare their results`];
    if (key !== 'network') throw new LabError('not-supported', unequal, REMEDIES[key]);
    throw new LabError('machine-lacks', unequal, `${kernelRemedy}; --on local runs it as it is, with a warning`);
  });
}
