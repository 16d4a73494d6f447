// The flags and help of `lab machines join` and `lab machines leave`.

import { type AddCommand, helpEnd, jsonFlag } from '../shared/flags.ts';

const END = helpEnd(['lab machines join m1,m2,m3', 'lab machines leave m1,m2,m3']);
const COMMANDS = [
  ['join', 'Make a swarm of the machines', 'Probe the ports between the machines, and make a Docker swarm of them.'],
  ['leave', 'Undo what join did', 'Take the machines out of the swarm that join has put them in. Other swarms stay.'],
] as const;

export const addMachines: AddCommand = (program) => {
  const machines = program
    .command('machines')
    .description('Prepare several machines for shaped links')
    .usage('join|leave <machines> [options]')
    .addHelpText('after', END);
  for (const [name, summary, description] of COMMANDS)
    machines
      .command(name)
      .summary(summary)
      .description(description)
      .argument('<machines>', 'Docker contexts or ssh hosts, such as m1,m2,me@m3')
      .addOption(jsonFlag())
      .addHelpText('after', END)
      .action(async (list: string, { json }: { readonly json: boolean }) => {
        const { changeSwarm } = await import('./machines.ts');
        await changeSwarm(name, list, json);
      });
};
