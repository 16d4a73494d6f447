// The flags and help of `lab advise`.

import { type AddCommand, helpEnd, jsonFlag, oneOf, repeatable, wholeNumber } from '../shared/flags.ts';
import type { AdviseFlags } from './advise.ts';

const END = helpEnd(
  [
    'lab advise --wan aws-5 --tolerate 1',
    'lab advise --wan aws-5 --clients us-east-1:4,eu-west-1:6 --out mine.yaml',
    'lab advise --rtt 12,70,80 --loss 0.5% --for p99',
    'lab advise --wan ibm-cloud --nodes tokyo,sydney,dallas --for p99',
  ],
  {
    0: 'there is a recommendation',
    1: 'a protocol violated a claim',
    2: 'a run is invalid, or nothing is recommended',
  },
);

export const addAdvise: AddCommand = (program, { stop, exit }) => {
  program
    .command('advise')
    .summary('Recommend a protocol for a network and its clients')
    .description(
      'Recommend a protocol for a network and its clients: its leader, quorums and timeouts. ' +
        'Formulas choose the candidates, and simulated runs rank them.',
    )
    .option('--wan <network>', 'Network profile or matrix file (see lab wan)')
    .option('--rtt <ms,...>', 'Round-trip times between nodes: one for all pairs, or n1-n2,n1-n3,n2-n3,…')
    .option('--loss <percent>', 'Packet loss between nodes in each direction, such as 0.5%')
    .option('--jitter <time>', 'Variation of the one-way delay between nodes, such as 2ms (uniform, ±)')
    .option('--bandwidth <rate>', 'Bandwidth of each link between nodes in each direction, such as 100mbit')
    .option('--nodes <list>', 'Regions of the nodes, or their number (default: one in each region)')
    .option('--tolerate <count>', 'Nodes that may be down', wholeNumber(1, 4), 1)
    .option('--clients <list>', 'Regions of the clients, with weights (default: equally many beside each node)')
    .option('--rate <rate>', 'Commands per second in total', '100/s')
    .option('--for <goal>', 'Latency to keep low: p50 or p99', oneOf(['p50', 'p99']), 'p50')
    .option('--out <file>', 'Write an experiment that repeats the best choice')
    .addOption(repeatable('--plugin <file>', 'Load protocols from a module'))
    .addOption(jsonFlag())
    .addHelpText('after', END)
    .action(async (flags: AdviseFlags) => {
      const { advise } = await import('./advise.ts');
      exit(await advise(flags, stop));
    });
};
