// `lab machines join` and `lab machines leave`.

import { connectDaemons, readMachines } from '../../runners/machines/machine.ts';
import { joinSwarm, leaveSwarm, type SwarmChange } from '../../runners/machines/swarm.ts';
import { printJson } from '../shared/output.ts';
import { toStdout } from '../shared/terminal.ts';

const WORDS: { readonly [change in SwarmChange['change']]: string } = {
  manages: 'manages a new swarm',
  joined: 'has joined the swarm',
  already: 'is in the swarm already',
  left: 'has left the swarm',
  kept: 'stays in its swarm, because the lab has not put it there',
  none: 'is in no swarm',
};

export async function changeSwarm(how: 'join' | 'leave', list: string, json: boolean): Promise<void> {
  const machines = await (how === 'join' ? joinSwarm : leaveSwarm)(await connectDaemons(readMachines(list)));
  if (json) printJson<`machines ${typeof how}`>({ machines });
  else toStdout(machines.map(({ machine, change }) => `${machine} ${WORDS[change]}\n`).join(''));
}
