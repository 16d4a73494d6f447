// `lab new experiment NAME`: an experiment file with the sections that people change most.

import { PROTOCOL_NAMES } from '../../../node/registry.ts';
import { shellWord } from '../../format/shell.ts';
import type { Template } from './template.ts';

export const experiment: Template = {
  kind: 'experiment',
  summary: 'an experiment file: protocols, network, load, faults and thresholds',
  path: (name) => `${name}.yaml`,
  text: (name) => `# yaml-language-server: $schema=./experiment.schema.json
# What is asked here: who commits sooner on this network, and what does the loss of a leader cost?
name: ${name}
protocols: [${PROTOCOL_NAMES.slice(0, 3).join(', ')}]           # lab list shows the protocols
nodes: 5                                  # or a list of regions of the network
network: { wan: aws-5 }                   # see lab wan; or your own: { rtt: 40ms, loss: 0.5% }
load: { workload: register, keys: 8, reads: 20%, rate: 50/s, target: nearest }
run: { warmup: 3s, measure: 15s, settle: 5s, repeat: { sim: 5 } }   # one run cannot rank
faults:
  - { at: 6s, crash: leader, for: 3s }    # lab list shows the faults
expect: { commit.p50: below 5s, errors: below 100 }
`,
  next: (_name, path) => [
    `lab run ${shellWord(path)} --on sim`,
    `lab run ${shellWord(path)} --on sim,local`,
    `lab schema > experiment.schema.json        # completion and checks in an editor that knows YAML schemas`,
  ],
};
