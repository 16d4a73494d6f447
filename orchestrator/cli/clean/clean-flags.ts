// The flags and help of `lab clean`.

import { type AddCommand, helpEnd, jsonFlag, machinesFlag, repeatable } from '../shared/flags.ts';
import type { CleanFlags } from './clean.ts';

export const addClean: AddCommand = (program) => {
  program
    .command('clean')
    .summary('Remove what a killed lab left behind')
    .description('End the processes and remove the files that a killed lab left behind, and old results on request.')
    .option('--results', 'Remove results older than --older-than too', false)
    .option('--older-than <age>', 'Age of results to remove, such as 7d or 12h')
    .option('--out <dir>', 'Folder of the results', 'results')
    .addOption(repeatable('--plugin <file>', 'Load what interrupted runs used from a module'))
    .addOption(machinesFlag('Look also at these'))
    .option('--dry-run', 'Only print what would be removed', false)
    .addOption(jsonFlag())
    .addHelpText('after', helpEnd(['lab clean --dry-run', 'lab clean --results --older-than 7d']))
    .action(async (flags: CleanFlags) => {
      const { cleanUp } = await import('./clean.ts');
      await cleanUp(flags);
    });
};
