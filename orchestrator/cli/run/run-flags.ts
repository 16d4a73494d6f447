// The flags and help of `lab run`.

import { PROTOCOL_NAMES } from '../../../node/registry.ts';
import { TC_ACCESSES } from '../../runners/docker/tc-access.ts';
import { AUTO, SHAPERS } from '../../runners/run/shaper-choice.ts';
import {
  type AddCommand,
  detailsFlag,
  helpEnd,
  jsonFlag,
  machinesFlag,
  oneOf,
  repeatable,
  wholeNumber,
} from '../shared/flags.ts';
import type { RunFlags } from './flag-types.ts';

const [first = '', second = first] = PROTOCOL_NAMES;

const END = helpEnd(
  [
    'lab run experiments/crash-leader.yaml --on sim,local',
    `lab run experiments/strict ${first}`,
    `lab run ${first} ${second} --wan aws-5 --fault crash:leader@10s,for=5s`,
    `lab run ${first} ${second} --rtt 12,70,80 --loss 0.5% --drift n3=200ppm --repeat 10`,
    `lab run ${first} --set load.keys=2 --repeat 5 --json`,
  ],
  {
    0: 'success',
    1: 'a claim is violated',
    2: 'a threshold is missed, or a run is invalid',
    3: 'bad input',
    4: 'the machine lacks something',
  },
);

export const addRun: AddCommand = (program, { stop, exit }) => {
  program
    .command('run')
    .summary('Run an experiment')
    .description(
      'Run an experiment file, all files of a folder, or protocols and systems with the options below. Names after a ' +
        'file or folder run in place of its own protocols.',
    )
    .argument(
      '<file|name...>',
      'An experiment file or a folder of them, or names of protocols and systems (see lab list)',
    )
    .optionsGroup('Experiment:')
    .option('--wan <network>', 'Network profile or matrix file (see lab wan)')
    .option(
      '--rtt <ms,...>',
      'Round-trip time of all pairs of nodes, or of each: n1-n2, n1-n3, n2-n3, n1-n4, n2-n4, n3-n4, …',
    )
    .option('--loss <percent>', 'Packet loss between nodes in each direction, such as 0.5%')
    .option('--jitter <time>', 'Variation of the one-way delay between nodes, such as 2ms (uniform, ±)')
    .option('--bandwidth <rate>', 'Bandwidth of each link between nodes in each direction, such as 100mbit')
    .addOption(
      repeatable('--drift <node=ppm>', 'Clock drift of a node or region, such as n3=200ppm, or ±40ppm for all'),
    )
    .option('--nodes <count>', 'Number of nodes (default: as many as --rtt has pairs for, or 5)')
    .option('--duration <time>', 'Length of the measurement after the warm-up (default: 30s)')
    .option('--rate <rate>', 'Commands per second in total, such as 100/s, or max')
    .option(
      '--load <loop>',
      'open: send at the rate; closed: send when the last command is answered; both: one run of each',
      oneOf(['open', 'closed', 'both']),
    )
    .addOption(repeatable('--fault <fault>', 'Inject a fault, such as crash:leader@10s,for=5s'))
    .addOption(repeatable('--set <path=value>', 'Set any value of the experiment, such as load.keys=2'))
    .option('--repeat <count>', 'Number of repetitions, each with its own seed', wholeNumber(1, 1_000))
    .option('--seed <text>', 'Seed of all randomness')
    .addOption(repeatable('--plugin <file>', 'Load protocols, workloads, faults, checks or sinks from a module'))
    .optionsGroup('Where it runs:')
    .option(
      '--on <runners>',
      'One or more of sim, local, netns, docker (default: sim; systems: the most exact one that works here)',
    )
    .addOption(machinesFlag('docker: spread the run over these').implies({ on: 'docker' }))
    .option('--attach', 'Measure a cluster that already runs, by the addresses in its system file', false)
    .option('--shaper <name>', `What delays messages on real networks: ${SHAPERS.join(', ')}`, oneOf(SHAPERS), AUTO)
    .option('--virtual-time', 'netns: run without noise, in a kernel with virtual time', false)
    .option(
      '--port <base>',
      'local, --shaper none: port of the first node; the others follow (default: any free; 7001)',
      wholeNumber(1, 65_535 - 64),
    )
    .option('--subnet <block>', 'docker: address pool for the networks (default: 198.18.0.0/15)')
    .option(
      '--tc-way <name>',
      `docker: how to run tc in containers: ${TC_ACCESSES.join(', ')} (default: the first that works)`,
      oneOf(TC_ACCESSES),
    )
    .optionsGroup('Results:')
    .option('--out <dir>', 'Folder for results', 'results')
    .addOption(repeatable('--sink <name>', 'Send the events to this sink too; see lab list'))
    .option('--open', 'Open the report in a browser', false)
    .addOption(detailsFlag())
    .addOption(jsonFlag())
    .addHelpText('after', END)
    .action(async (targets: readonly string[], flags: RunFlags) => {
      const { runExperiment } = await import('./run.ts');
      exit(await runExperiment(targets, flags, stop));
    });
};
