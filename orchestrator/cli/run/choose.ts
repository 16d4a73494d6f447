// What the flags of `lab run` choose: runners, and for each of them a shaper that works on this machine.

import { tc } from '../../../netem/shell/tc.ts';
import { named, type Registry } from '../../builtins.ts';
import { LabError } from '../../errors.ts';
import type { PlanRequest } from '../../experiment/plan.ts';
import type { Runner, Sink } from '../../kinds.ts';
import { createRunners } from '../../runners/all.ts';
import type { TcAccessName } from '../../runners/docker/tc-access.ts';
import type { Plugins } from '../../runners/plugins/load.ts';
import { AUTO } from '../../runners/run/shaper-choice.ts';
import { files } from '../../runners/sinks/files.ts';
import { ATTACHED } from '../../systems/spec.ts';
import { toStderr } from '../shared/terminal.ts';

type Shaped = Pick<PlanRequest, 'shaper' | 'machines'>;

export type RunnerFlags = {
  readonly on: string;
  readonly port?: number;
  readonly subnet?: string;
  readonly tcWay?: TcAccessName;
  readonly machines?: string;
};

export function chosenRunners({ on, port, subnet, tcWay, machines }: RunnerFlags, plugins: Plugins): readonly Runner[] {
  const known = createRunners(port ?? null, plugins, { pool: subnet, tcAccess: tcWay }, machines);
  const names = on.split(',').map((name) => name.trim());
  const chosen = names.map((name) => named(known, name, 'runner'));
  const twice = names.find((name, index) => names.indexOf(name) < index);
  if (twice !== undefined)
    throw new LabError('bad-command-line', `the runner ${twice} is given twice`, 'repeat a run with --repeat');
  if (machines !== undefined && !names.includes('docker'))
    throw new LabError('bad-command-line', `--machines is not for --on ${on}`, 'it is for containers: --on docker');
  return chosen;
}

const WITHOUT_DELAYS = 'or without delays between members: --shaper userspace';

/**
 * byKernel: only a kernel can delay what programs of others send. Returns a choice for each runner, which is empty if
 * it has none. Rejects when a runner or its shaper does not work.
 */
export async function chosenShapers(
  runners: readonly Runner[],
  asked: string,
  byKernel = false,
): Promise<readonly Shaped[]> {
  const chosen: Shaped[] = [];
  for (const runner of runners) {
    const probe = await runner.probe();
    if (!probe.ok) throw new LabError('machine-lacks', `the runner ${runner.name} needs ${probe.missing}`, probe.hint);
    const isNeeded = byKernel && asked === AUTO && ![ATTACHED, 'local'].includes(runner.name);
    const choice = await runner.chooseShaper?.(isNeeded ? tc.name : asked).catch((error: unknown) => {
      if (!isNeeded || !(error instanceof LabError)) throw error;
      throw new LabError(error.code, error.message, `${error.hint}; ${WITHOUT_DELAYS}`, error);
    });
    if (choice !== undefined && choice.notice !== null) toStderr(`${choice.notice}\n`);
    chosen.push(
      choice === undefined ? {} : { shaper: choice.shaper, ...(choice.machines && { machines: choice.machines }) },
    );
  }
  return chosen;
}

/** Without `files`, which every run writes in any case. */
export function chosenSinks({ sink }: { readonly sink: readonly string[] }, registry: Registry): readonly Sink[] {
  const chosen = new Set(sink.map((name) => named(registry.sinks, name, 'sink')));
  return [...chosen].filter(({ name }) => name !== files.name);
}
