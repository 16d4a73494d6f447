// Every runner of the lab, the simulator first.

import type { Runner } from '../kinds.ts';
import { createSimulator } from '../simulate.ts';
import { createAttachedRunner } from './attached/runner.ts';
import { NODE_BYTES } from './bytes.ts';
import type { DockerChoice } from './docker/near-daemon.ts';
import { createDockerRunner } from './docker/runner.ts';
import { heapMemory } from './heap.ts';
import { createLocalRunner } from './local/runner.ts';
import { readMachines } from './machines/machine.ts';
import { createMachinesRunner } from './machines/runner.ts';
import { createNetnsRunner } from './netns/runner.ts';
import type { Plugins } from './plugins/load.ts';

/** portBase: the first port of nodes on this machine; null: free ports. machines: as --machines has them. */
export function createRunners(
  portBase: number | null,
  { files, registry }: Plugins,
  docker: DockerChoice = {},
  machines?: string,
): readonly Runner[] {
  const nextTurn = () =>
    new Promise<void>((resolve) => {
      setImmediate(resolve);
    });
  return [
    createSimulator(NODE_BYTES, nextTurn, registry, heapMemory),
    createLocalRunner(portBase, files),
    createNetnsRunner(files),
    machines === undefined
      ? createDockerRunner(files, docker)
      : createMachinesRunner(files, { ...docker, specs: readMachines(machines), port: portBase }),
    createAttachedRunner(),
  ];
}
