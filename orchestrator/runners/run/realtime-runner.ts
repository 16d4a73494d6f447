// Makes a Runner of anything that can open a cluster of real processes. Each run gets a folder, and another attempt
// when a port was taken.

import { mkdirSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Probe, Shaper } from '../../../netem/shaper.ts';
import { LabError } from '../../errors.ts';
import { COMMON_ACTIONS } from '../../faults/nemesis.ts';
import type { Action, Plan, RunContext, Runner } from '../../kinds.ts';
import { RealtimeRun } from './realtime-run.ts';
import { chooseShaper, type TrialSite } from './shaper-choice.ts';
import type { ClusterSource } from './source.ts';
import { asLabError } from './stage.ts';

type RealtimeParts = ClusterSource & {
  readonly name: string;
  readonly summary: string;
  /** The best one first. */
  readonly shapers: readonly Shaper[];
  /** Opens the place where the shapers are tried before a run. Absent: the runner chooses in another way. */
  readonly openTrial?: () => Promise<TrialSite>;
  readonly probe: () => Promise<Probe>;
  /** The actions that it can do beyond those of every process. */
  readonly supports?: readonly Action['type'][];
  /**
   * Each attempt looks for free ports, so that one that was taken before its node bound it is worth another attempt.
   */
  readonly freePorts: boolean;
};

const PORT_ATTEMPTS = 3;

/** certificate: only the idle network is measured, and the nodes are never released. */
type Purpose = 'run' | 'certificate';

export function createRealtimeRunner(parts: RealtimeParts): Runner {
  const conduct = async (plan: Plan, context: RunContext, purpose: Purpose): Promise<void> => {
    const shaper = parts.shapers.find(({ name }) => name === plan.shaper);
    if (shaper === undefined)
      throw new LabError(
        'not-supported',
        `the runner ${parts.name} has no shaper ${plan.shaper}`,
        `it has: ${parts.shapers.map(({ name }) => name).join(', ')}`,
      );
    for (let attempts = 1; ; attempts++) {
      try {
        return await attempt(plan, context, shaper, parts, purpose);
      } catch (error) {
        const again =
          error instanceof LabError && error.code === 'port-in-use' && parts.freePorts && attempts < PORT_ATTEMPTS;
        if (!again) throw error;
      }
    }
  };
  const { openTrial } = parts;
  return {
    name: parts.name,
    summary: parts.summary,
    supports: new Set([...COMMON_ACTIONS, ...(parts.supports ?? [])]),
    probe: parts.probe,
    ...(openTrial && { chooseShaper: (asked: string) => chooseShaper(parts.name, parts.shapers, openTrial, asked) }),
    run: (plan, context) => conduct(plan, context, 'run'),
    certify: (plan, context) => conduct(plan, context, 'certificate'),
  };
}

async function attempt(
  plan: Plan,
  context: RunContext,
  shaper: Shaper,
  parts: RealtimeParts,
  purpose: Purpose,
): Promise<void> {
  const folder = resolve(context.folder, 'work');
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { mode: 0o700 });
  const run = new RealtimeRun(plan, context, shaper, folder);
  try {
    await (purpose === 'run' ? run.conduct(parts) : run.certify(parts));
  } catch (error) {
    // What made the run fail, such as a daemon that is gone, may make this fail too.
    await run.close().catch(() => undefined);
    await run.emitEvents();
    throw asLabError(error);
  }
  await run.close();
  run.checkEvents();
  await run.emitEvents();
  rmSync(folder, { recursive: true, force: true });
}
