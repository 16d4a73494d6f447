// `lab machines join` and `lab machines leave`.

import { DEFAULT_POOL, readPool } from '../../runners/docker/subnets.ts';
import { connectDaemons, readMachines } from '../../runners/machines/machine.ts';
import { joinSwarm, leaveSwarm, type SwarmChange } from '../../runners/machines/swarm.ts';
import { printJson } from '../shared/output.ts';
import { toStdout } from '../shared/terminal.ts';

export type MachinesFlags = { readonly subnet?: string; readonly json: boolean };

const WORDS: { readonly [change in SwarmChange['change']]: string } = {
  manages: 'manages a new swarm',
  joined: 'has joined the swarm',
  already: 'is in the swarm already',
  left: 'has left the swarm',
  kept: 'stays in its swarm, because the lab has not put it there',
  none: 'is in no swarm',
};

export async function changeSwarm(how: 'join' | 'leave', list: string, { subnet, json }: MachinesFlags): Promise<void> {
  const pool = readPool(subnet ?? DEFAULT_POOL);
  const daemons = await connectDaemons(readMachines(list));
  const machines = await (how === 'join' ? joinSwarm(daemons, pool) : leaveSwarm(daemons));
  if (json) printJson<`machines ${typeof how}`>({ machines });
  else toStdout(machines.map(({ machine, change }) => `${machine} ${WORDS[change]}\n`).join(''));
}
