// The flags and help of `lab plot`.

import { type AddCommand, helpEnd, jsonFlag, repeatable } from '../shared/flags.ts';
import type { PlotFlags } from './plot.ts';

const END = helpEnd([
  'lab plot results/wan-five-sites-* --pdf out',
  '# other plots of the same runs',
  'lab plot results/mine-* --plots mine.yaml --svg out',
]);

export const addPlot: AddCommand = (program, { stop, exit }) => {
  program
    .command('plot')
    .description('Draw pictures for a paper, and write all figures as CSV')
    .argument('<folder...>', 'Results of lab run, or single runs in them')
    .option('--pdf <dir>', 'Write PDF (default: into plots/ of the last folder)')
    .option('--svg <dir>', 'Write SVG')
    .option('--png <dir>', 'Write PNG')
    .option('--plots <file>', 'Take the plots of this experiment file')
    .addOption(repeatable('--plugin <file>', 'Load a module which that file needs'))
    .addOption(jsonFlag())
    .addHelpText('after', END)
    .action(async (folders: readonly string[], flags: PlotFlags) => {
      const { plotFolders } = await import('./plot.ts');
      exit(await plotFolders(folders, flags, stop));
    });
};
