// Which program a run measured: its version in its own words, and the hash of what was run.

import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { Plan } from '../../kinds.ts';
import { ATTACHED } from '../../systems/spec.ts';
import type { SystemOptions } from '../../systems/system.ts';
import { softwareInImage } from '../docker/system-image.ts';
import { firstWords } from '../lines.ts';
import { readMachines } from '../machines/machine.ts';
import { checkSecrets } from './clients/secrets.ts';
import { findProgram } from './program.ts';

export type Software = {
  readonly name: string;
  /** The first line that it prints of itself; null: the system file does not say how to ask. */
  readonly version: string | null;
  /** The program, or the image of containers. */
  readonly file: string;
  /** The id of an image is such a hash too. */
  readonly sha256: string;
};

const WITHIN_MS = 10_000;
const known = new Map<string, Software>();

/** Rejects with a LabError when one of these plans needs something that is not here, such as a program or a secret. */
export async function checkSystems(plans: readonly Plan[], machines?: string): Promise<void> {
  for (const plan of plans) {
    await softwareOf(plan, machines);
    if (plan.system !== undefined) checkSecrets(plan.system.client);
  }
}

/**
 * null: the plan runs a protocol of the lab. Rejects with a LabError where the program or the image is missing.
 * machines: as --machines has them; that of the first node is asked.
 */
export async function softwareOf(plan: Plan, machines?: string): Promise<Software | null> {
  const { system, options, runner } = plan;
  if (system === undefined || runner === ATTACHED) return null;
  if (runner === 'docker') {
    const first =
      machines === undefined
        ? undefined
        : readMachines(machines).find(({ name }) => name === plan.machines?.nodes['n1']);
    return { name: system.name, ...(await softwareInImage(system, options, first?.endpoint)) };
  }
  const named = (options as SystemOptions)['program'];
  const program = findProgram(typeof named === 'string' ? named : (system.start[0] ?? ''), system);
  const file = system.artifact === undefined ? program : findProgram(system.artifact, system);
  const key = `${system.name} ${file}`;
  const software = known.get(key) ?? {
    name: system.name,
    version: versionOf(system.version, program),
    file,
    sha256: createHash('sha256').update(readFileSync(file)).digest('hex'),
  };
  known.set(key, software);
  return software;
}

/** program: stands for the first word, which may be another one by an option. */
function versionOf(command: readonly string[] | undefined, program: string): string | null {
  if (command === undefined) return null;
  const { stdout, stderr } = spawnSync(program, command.slice(1), { encoding: 'utf8', timeout: WITHIN_MS });
  return firstWords(`${stdout ?? ''}\n${stderr ?? ''}`);
}
