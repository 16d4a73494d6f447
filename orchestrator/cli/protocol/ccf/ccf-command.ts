// `lab protocol ccf`: plays the scenario files of the Confidential Consortium Framework.

import { EXIT } from '../../../errors.ts';
import type { ProtocolCommand } from '../../../kinds.ts';
import { createCommandLine, runWords } from '../../shared/command-line.ts';
import { type AddCommand, helpEnd, jsonFlag } from '../../shared/flags.ts';
import type { ScenarioFlags } from './play-files.ts';

const addScenario: AddCommand = (program, { exit }) => {
  program
    .command('scenario')
    .summary('Play scenario files')
    .description(
      'Play scenario files in the format of CCF. Whatever a node has committed has to be on a majority after each ' +
        'command, ' +
        'and all nodes have to agree in the end.',
    )
    .argument('<file...>', 'Scenario files')
    .option('--pre-vote', 'Nodes ask for pre-votes, as the files from December 2025 on expect', false)
    .option('--leader-stickiness', 'Nodes refuse pre-votes while they know a primary, as current CCF does', false)
    .option('--print', 'Show what state_all, summarise_log and the like print', false)
    .addOption(jsonFlag())
    .action(async (files: readonly string[], flags: ScenarioFlags) => {
      const { playFiles } = await import('./play-files.ts');
      exit(playFiles(files, flags));
    });
};

export const ccfCommand: ProtocolCommand = {
  name: 'ccf',
  summary: 'plays scenario files of CCF',
  run: async (argv, stop) => {
    let code: number = EXIT.ok;
    const program = createCommandLine('lab protocol ccf')
      .usage('<command> [options]')
      .description('Plays the scenario files of the Confidential Consortium Framework.')
      .addHelpText('after', helpEnd(['lab protocol ccf scenario raft_scenarios/*']));
    addScenario(program, {
      stop,
      exit: (given) => {
        code = given;
      },
    });
    await runWords(program, argv);
    return code;
  },
};
