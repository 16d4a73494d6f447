// The flags and help of `lab cluster`.

import { PROTOCOL_NAMES } from '../../../node/registry.ts';
import { type AddCommand, helpEnd, repeatable, wholeNumber } from '../shared/flags.ts';
import type { ClusterFlags } from './cluster.ts';

const [example = ''] = PROTOCOL_NAMES;

const END = helpEnd([
  `lab cluster ${example} --wan aws-5`,
  `lab cluster ${example} --nodes 3 --cluster small`,
  '# meanwhile, in another terminal:',
  'lab status',
  'lab put k v',
  'lab fault crash leader --for 5s',
]);

export const addCluster: AddCommand = (program, { stop, exit }) => {
  program
    .command('cluster')
    .summary('Start a cluster of real processes')
    .description('Start a cluster of real processes to try by hand, from another terminal. Ctrl-C ends it.')
    .argument('<protocol>', 'Protocol to run (see lab list)')
    .option('--wan <network>', 'Network profile or matrix file (see lab wan)')
    .option('--nodes <count>', 'Number of nodes')
    .addOption(repeatable('--set <path=value>', 'Set a value of the experiment'))
    .addOption(repeatable('--plugin <file>', 'Load protocols or faults from a module'))
    .option('--on <runner>', 'Where to run: local or docker', 'local')
    .option('--cluster <name>', 'Name for other commands, if several clusters run', 'default')
    .option(
      '--port <base>',
      'Port of the first node; the others follow (default: any free)',
      wholeNumber(1, 65_535 - 64),
    )
    .option('--out <dir>', 'Folder for temporary files', 'results')
    .option('--json', 'Print one JSON line when the cluster is up', false)
    .addHelpText('after', END)
    .action(async (protocol: string, flags: ClusterFlags) => {
      const { holdCluster } = await import('./cluster.ts');
      exit(await holdCluster(protocol, flags, stop));
    });
};
