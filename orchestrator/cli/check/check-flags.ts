// The flags and help of `lab check`.

import { FORMATS } from '../../verification/histories/formats.ts';
import { type AddCommand, helpEnd, jsonFlag, oneOf, repeatable, wholeNumber } from '../shared/flags.ts';
import type { CheckFlags } from './check.ts';

const END = `
Formats:
${FORMATS.map(({ name, summary }) => `  ${name.padEnd(13)} ${summary}`).join('\n')}
${helpEnd(
  [
    'lab check store/latest/history.edn --page why.html',
    'lab check logs/ --format jepsen-etcd --json',
    'lab check history.txt --initial 0',
    'lab check results/quickstart-20260101T120000Z',
  ],
  {
    0: 'every history is linearizable',
    1: 'a history is not linearizable',
    2: 'a history is empty, or undecided within the limits',
    3: 'a file contradicts its format or itself',
  },
)}`;

export const addCheck: AddCommand = (program, { stop, exit }) => {
  program
    .command('check')
    .summary('Check client histories for linearizability')
    .description('Check client histories for linearizability: those of other tests, or of runs of this lab.')
    .argument('<file|folder...>', 'Histories, folders of histories, or results of lab run')
    .option('--format <name>', 'Format of the files (default: found in each)', oneOf(FORMATS.map(({ name }) => name)))
    .option('--initial <value>', 'Value that every register has at first (default: none)')
    .option('--steps <count>', 'Give up a history after this many steps', wholeNumber(1, 1_000_000_000), 50_000_000)
    .option('--time <duration>', 'Give up a history after this time', '60s')
    .option('--page <file>', 'Write a page that shows which operations cannot be ordered')
    .addOption(repeatable('--plugin <file>', 'Load the workloads of runs from a module'))
    .addOption(jsonFlag())
    .addHelpText('after', END)
    .action(async (paths: readonly string[], flags: CheckFlags) => {
      const { checkHistories } = await import('./check.ts');
      exit(await checkHistories(paths, flags, stop));
    });
};
