// Where systems run when nobody said: on the first runner that works here and delays what their members send.

import { join, relative } from 'node:path';
import { LabError } from '../../errors.ts';
import type { Choice, Experiment } from '../../experiment/experiment.ts';
import { shellWord } from '../../format/shell.ts';
import { connectDocker } from '../../runners/docker/engine.ts';
import { createDockerRunner } from '../../runners/docker/runner.ts';
import { findSystemImage } from '../../runners/docker/system-image.ts';
import { createNetnsRunner } from '../../runners/netns/runner.ts';
import { PACKAGE_ROOT } from '../../runners/package-files.ts';
import { examineKernel, isVirtualTime } from '../../runners/virtual-time.ts';
import { isCarried } from '../../systems/client-spec.ts';

export type ChosenRunner = {
  readonly on: string;
  readonly virtualTime: boolean;
  readonly because: string;
  /** What lets a kernel shape the links here. Absent: one does. */
  readonly remedy?: string;
};

/** The kernel for virtual time brings netem, and needs no privileges. */
function kernelRemedy(): string {
  if (process.platform !== 'linux') return 'start Docker, then run this command again';
  const script = join(PACKAGE_ROOT, 'netem/kernel/build-virtual-time');
  const near = relative(process.cwd(), script);
  const command = shellWord(near.startsWith('..') ? script : `./${near}`);
  return `run ${command} once (about 4 minutes; it builds a kernel with netem), then this command again`;
}

function choicesOf({ variants }: Experiment): readonly Choice[] {
  return variants.flatMap(({ settings }) => settings.protocols);
}

export function hasSystems(experiment: Experiment): boolean {
  return choicesOf(experiment).some(({ system }) => system !== undefined);
}

/** Whether members send past the lab, so that only a kernel can delay them. */
export function needsKernel(experiment: Experiment): boolean {
  return choicesOf(experiment).some(({ system }) => system !== undefined && !isCarried(system.client));
}

export async function runnerForSystems(experiment: Experiment): Promise<ChosenRunner> {
  const lacking: string[] = [];
  const works = async (what: string, look: () => Promise<unknown>): Promise<boolean> => {
    try {
      await look();
      return true;
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      lacking.push(`${what}: ${error.message}`);
      return false;
    }
  };
  if (await works('netns', async () => createNetnsRunner().chooseShaper?.('tc')))
    return { on: 'netns', virtualTime: isVirtualTime(), because: 'in network namespaces, with links by tc' };
  if (await works('virtual time', () => Promise.resolve(examineKernel())))
    return { on: 'netns', virtualTime: true, because: 'in virtual time, as this kernel has no netem' };
  if (await works('docker', () => lookAtDocker(experiment)))
    return { on: 'docker', virtualTime: false, because: 'in containers, with links by tc' };
  const missing = lacking.join('; ');
  return {
    on: 'local',
    remedy: kernelRemedy(),
    virtualTime: false,
    because: needsKernel(experiment)
      ? `on loopback, where nothing delays what members send (${missing})`
      : `on loopback, with links in user space (${missing})`,
  };
}

/** Looks for the images first, as the trial of the links may have to build one for the nodes. */
async function lookAtDocker(experiment: Experiment): Promise<void> {
  const engine = await connectDocker();
  for (const { system, options, label } of choicesOf(experiment)) {
    if (system === undefined) continue;
    if (isCarried(system.client))
      throw new LabError('not-supported', `the lab carries no messages of ${label} there`, 'run it elsewhere');
    await findSystemImage(engine, system, options);
  }
  await createDockerRunner().chooseShaper?.('tc');
}
