// The flags and help of `lab doctor`.

import { type AddCommand, helpEnd, jsonFlag, machinesFlag } from '../shared/flags.ts';
import type { DoctorFlags } from './doctor.ts';

export const addDoctor: AddCommand = (program, { exit }) => {
  program
    .command('doctor')
    .summary('Check what this machine has, and how to get the rest')
    .description('Check what this machine has for the lab, and say how to get what is missing.')
    .option('--out <dir>', 'Folder in which to measure the disk', 'results')
    .addOption(machinesFlag('Check instead how these reach each other:'))
    .addOption(jsonFlag())
    .addHelpText('after', helpEnd(['lab doctor', 'lab doctor --machines m1,m2,m3']))
    .action(async (flags: DoctorFlags) => {
      const { showMachine } = await import('./doctor.ts');
      exit(await showMachine(flags));
    });
};
