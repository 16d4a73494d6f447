// The flags and help of `lab explore`.

import { PROTOCOL_NAMES } from '../../../node/registry.ts';
import { MOST } from '../../verification/explore/bounds.ts';
import { type AddCommand, helpEnd, jsonFlag, repeatable, wholeNumber } from '../shared/flags.ts';
import type { ExploreFlags } from './explore.ts';

const [example = ''] = PROTOCOL_NAMES;
const budget = wholeNumber(0, MOST.budget);

const END = helpEnd(
  [
    `lab explore --protocol ${example}`,
    `lab explore --protocol ${example} --commands 2 --timers 1 --depth 100`,
    'lab explore --protocol mine --plugin ./mine.ts --json > found.json',
    'lab explore --replay found.json --plugin ./mine.ts --page found.html',
  ],
  {
    0: 'no claim is violated within the bounds',
    1: 'a claim is violated',
    2: 'cut short by --max-states or --max-memory',
  },
);

export const addExplore: AddCommand = (program, { stop, exit }) => {
  program
    .command('explore')
    .summary('Check every order of events in a small cluster')
    .description('Check every order of messages, timers and crashes in a small cluster, within bounds.')
    .optionsGroup('Cluster:')
    .option('--protocol <name>', 'Protocol to explore (see lab list)')
    .addOption(repeatable('--set <option=value>', 'Set an option of the protocol'))
    .addOption(repeatable('--plugin <file>', 'Load protocols from a module'))
    .option('--nodes <count>', 'Number of nodes', wholeNumber(1, MOST.nodes), 3)
    .option('--leader <node>', 'First leader, if the protocol can pin one')
    .option(
      '--message-bytes <count>',
      'Largest message; small ones send entries singly',
      wholeNumber(256, 60_000),
      60_000,
    )
    .option('--compact-after <entries>', 'Compact a log after so many entries; 0: never', wholeNumber(0, 1_000_000), 0)
    .option('--disks <file>', 'JSON file of what is on the disks at first: {"n1": [entries]}')
    .optionsGroup('What may happen:')
    .option('--commands <count>', 'Commands of clients, each to any node', wholeNumber(0, MOST.commands), 1)
    .option('--crashes <count>', 'Crashes, which keep any prefix of an unfinished write', budget, 1)
    .option(
      '--wipes <count>',
      'Crashes after which a node finds its disk empty; fewer than half of the nodes',
      budget,
      0,
    )
    .option('--timers <count>', 'Timers that fire, on all nodes together', budget, 2)
    .option('--clock <duration>', 'How far clocks may run, for protocols that set alarms', '3s')
    .option('--slow-disks <count>', 'Times that a disk lags behind its node', budget, 0)
    .option('--duplicates', 'Let messages arrive more than once', false)
    .option('--together <messages>', 'Most messages that a node handles in one turn', wholeNumber(1, MOST.together), 2)
    .addOption(repeatable('--at-once <message>', 'Deliver messages of this name in the step that sends them'))
    .optionsGroup('Limits:')
    .option('--depth <steps>', 'Longest sequence of steps', wholeNumber(1, 10_000), 14)
    .option('--max-states <count>', 'Stop at this many states', wholeNumber(1, 1_000_000_000), 20_000_000)
    .option('--max-memory <MiB>', 'Stop when the process uses this much memory', wholeNumber(64, 1_000_000), 4_096)
    .option('--plain', 'Expand every state, without reductions', false)
    .optionsGroup('Output:')
    .option('--replay <file>', 'Show what an earlier exploration found (its --json)')
    .option('--page <file>', 'Write the first finding as a space-time diagram')
    .addOption(jsonFlag())
    .addHelpText('after', END)
    .action(async (flags: ExploreFlags) => {
      const { explore } = await import('./explore.ts');
      exit(await explore(flags, stop));
    });
};
