// The flags and help of `lab calibrate`.

import { PROTOCOL_NAMES } from '../../../node/registry.ts';
import { type AddCommand, helpEnd, jsonFlag, repeatable, wholeNumber } from '../shared/flags.ts';
import type { CalibrateFlags } from './calibrate.ts';

const [first = '', second = first] = PROTOCOL_NAMES;
const END = helpEnd(['lab calibrate', `lab calibrate ${first} ${second} --set nodes=5 --set load.path=http`]);

export const addCalibrate: AddCommand = (program, { stop, exit }) => {
  program
    .command('calibrate')
    .description('Measure what messages cost here, for cpu: in the simulator')
    .argument('[protocol...]', `What to measure (default: ${first})`)
    .option('--repeat <n>', 'Runs for each size of values', wholeNumber(1, 100), 3)
    .addOption(repeatable('--set <path=value>', 'Change the experiment that is measured'))
    .addOption(repeatable('--plugin <file>', 'Load protocols from a module'))
    .addOption(jsonFlag())
    .addHelpText('after', END)
    .action(async (protocols: readonly string[], flags: CalibrateFlags) => {
      const { calibrate } = await import('./calibrate.ts');
      exit(await calibrate(protocols.length === 0 ? [first] : protocols, flags, stop));
    });
};
