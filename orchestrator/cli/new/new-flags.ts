// The flags and help of `lab new`.

import { type AddCommand, helpEnd, jsonFlag } from '../shared/flags.ts';
import { jsonDocument } from '../shared/output.ts';
import { toStdout } from '../shared/terminal.ts';

type NewFlags = { readonly out?: string; readonly json: boolean };

const END = helpEnd([
  'lab new experiment my-wan',
  'lab new system my-server',
  'lab new workload my-load',
  'lab new protocol mine',
  'lab new paper my-artifact',
]);

export const addNew: AddCommand = (program) => {
  program
    .command('new')
    .summary('Create an experiment, system, workload, protocol or paper')
    .description('Create an experiment, system, workload, protocol or paper that works as it is, to start from.')
    .argument('<kind>', 'experiment, system, workload, protocol or paper')
    .argument('<name>', 'Up to 40 of a-z, 0-9 and -')
    .option('--out <file>', 'File to write, or folder of a paper')
    .addOption(jsonFlag())
    .addHelpText('after', END)
    .action(async (kind: string, name: string, flags: NewFlags) => {
      const { createFile } = await import('./new.ts');
      const { path, next } = createFile(kind, name, flags.out);
      toStdout(
        flags.json
          ? jsonDocument<'new'>({ path, next })
          : `wrote ${path}; next:\n${next.map((line) => `  ${line}\n`).join('')}`,
      );
    });
};
