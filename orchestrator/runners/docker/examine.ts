// Finds out what a daemon offers, for `lab doctor`. It builds and pulls nothing, so what only a container can tell
// stays unknown until the daemon has an image of the lab.

import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LabError } from '../../errors.ts';
import { stateFolder } from '../state/state-folder.ts';
import type { Engine } from './engine.ts';
import { NO_SOURCE } from './failure.ts';
import { anyNodeImage } from './image.ts';
import { labelsOf } from './owner.ts';
import { seen } from './shared-files.ts';
import type { Mount } from './specs.ts';
import { collect } from './streams.ts';
import { ownClock, PRINT_CLOCK } from './trial.ts';

export type ContainerFacts = { readonly netem: boolean; readonly sameClock: boolean; readonly sameFiles: boolean };

const PINGS = 5;
const SCRIPT = `${PRINT_CLOCK}; tc qdisc add dev lo root netem delay 1ms && echo netem; test -s "$0" && echo files`;

/** The shortest of a few calls. */
export async function roundTripMs(engine: Engine): Promise<number> {
  let leastMs = Infinity;
  for (let count = 0; count < PINGS; count++) {
    const startMs = performance.now();
    await engine.ping();
    leastMs = Math.min(leastMs, performance.now() - startMs);
  }
  return leastMs;
}

/** null: the daemon has no image of the lab. */
export async function examineContainers(engine: Engine): Promise<ContainerFacts | null> {
  const image = await anyNodeImage(engine);
  if (image === null) return null;
  const folder = mkdtempSync(join(stateFolder(), 'trial-'));
  try {
    const file = join(folder, 'asked');
    writeFileSync(file, '?');
    const lines = await ask(engine, image, file, [seen(file)]).catch((error: unknown) => {
      if (error instanceof LabError && NO_SOURCE.test(error.message)) return ask(engine, image, file, []);
      throw error;
    });
    return { netem: lines.includes('netem'), sameClock: lines[0] === ownClock(), sameFiles: lines.includes('files') };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

async function ask(engine: Engine, image: string, file: string, mounts: readonly Mount[]): Promise<readonly string[]> {
  const name = `lab-${randomBytes(6).toString('hex')}-doctor`;
  const id = await engine.createContainer({
    name,
    image,
    command: ['sh', '-c', SCRIPT, file],
    user: '0',
    labels: labelsOf('doctor'),
    limits: { memoryBytes: 64 << 20, cpus: null, pids: 32 },
    network: 'none',
    rulesNetwork: true,
    mounts,
  });
  try {
    const opened = await engine.openContainer(id, name);
    return (await collect('sh', Promise.resolve(opened), '')).stdout.split('\n');
  } finally {
    await engine.removeContainer(id);
  }
}
