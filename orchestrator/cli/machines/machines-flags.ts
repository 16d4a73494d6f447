// The flags and help of `lab machines join` and `lab machines leave`.

import { type AddCommand, helpEnd, jsonFlag } from '../shared/flags.ts';
import type { MachinesFlags } from './machines.ts';

const END = helpEnd(['lab machines join m1,m2,m3', 'lab machines leave m1,m2,m3']);

export const addMachines: AddCommand = (program) => {
  const machines = program
    .command('machines')
    .description('Prepare several machines for shaped links')
    .usage('join|leave <machines> [options]')
    .addHelpText('after', END);
  const add = (name: 'join' | 'leave', summary: string, description: string) =>
    machines
      .command(name)
      .summary(summary)
      .description(description)
      .argument('<machines>', 'Docker contexts or ssh hosts, such as m1,m2,me@m3')
      .addOption(jsonFlag())
      .addHelpText('after', END)
      .action(async (list: string, flags: MachinesFlags) => {
        const { changeSwarm } = await import('./machines.ts');
        await changeSwarm(name, list, flags);
      });
  add(
    'join',
    'Make a swarm of the machines',
    'Probe the ports between the machines, and make a Docker swarm of them with a network for runs.',
  ).option('--subnet <block>', 'Address pool for that network (default: 198.18.0.0/15)');
  add('leave', 'Undo what join did', 'Undo what join did. No machine leaves a swarm that somebody else has put it in.');
};
