// Chooses the shaper of a runner: the one that the user asked for, or the first of the runner's that works on this
// machine. When that is not the best one, the user is told what the better ones need.

import type { Shaper, Site } from '../../../netem/shaper.ts';
import { UNSHAPED } from '../../../netem/tolerance.ts';
import { LabError } from '../../errors.ts';
import type { ShaperChoice } from '../../kinds.ts';

/** A site like those of the runner's nodes, to try shapers on. */
export type TrialSite = { readonly site: Site; close(): Promise<void> };
/** The choices on the command line. */
export const AUTO = 'auto';
export const SHAPERS = [AUTO, 'tc', 'userspace', UNSHAPED];

/** shapers: the best one first. asked: a name, or AUTO. Rejects with a LabError when none of these works. */
export async function chooseShaper(
  runner: string,
  shapers: readonly Shaper[],
  openTrial: () => Promise<TrialSite>,
  asked: string,
): Promise<ShaperChoice> {
  const candidates = asked === AUTO ? shapers : shapers.filter(({ name }) => name === asked);
  if (candidates.length === 0)
    throw new LabError(
      'not-supported',
      `the runner ${runner} has no shaper ${asked}`,
      asked === UNSHAPED
        ? 'that is for --on docker with --machines'
        : `it has: ${shapers.map(({ name }) => name).join(', ')}`,
    );
  const trial = await openTrial();
  const lacking: { readonly name: string; readonly missing: string; readonly hint: string }[] = [];
  try {
    for (const shaper of candidates) {
      const probe = await shaper.probe(trial.site);
      if (!probe.ok) lacking.push({ name: shaper.name, ...probe });
      else return { shaper: shaper.name, notice: lacking.length === 0 ? null : noticeOf(runner, shaper.name, lacking) };
    }
  } finally {
    await trial.close();
  }
  const [first] = lacking;
  throw new LabError(
    'machine-lacks',
    `the shaper ${first?.name} does not work on ${runner} here: ${first?.missing}`,
    first?.hint ?? '',
  );
}

function noticeOf(
  runner: string,
  chosen: string,
  lacking: readonly { readonly name: string; readonly missing: string; readonly hint: string }[],
): string {
  return (
    `${runner}: links are shaped by ${chosen}; ` +
    lacking.map(({ name, missing, hint }) => `${name} does not work here: ${missing}; ${hint}`).join('; ')
  );
}
