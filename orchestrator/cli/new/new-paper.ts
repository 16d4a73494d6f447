// `lab new paper NAME`: the folder of an artifact, with experiments, one script that makes all pictures, and a README
// that ties each claim to its picture.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellWord } from '../../format/shell.ts';
import { PACKAGE_ROOT } from '../../runners/package-files.ts';
import { labVersion } from '../../runners/results/environment.ts';
import type { Template } from './template.ts';

const EXPERIMENTS = ['adversity.yaml', 'wan-five-sites.yaml'];

const SCRIPT = `#!/bin/sh
# Runs every experiment, verifies its results and draws them. Arguments go to lab run, such as --repeat 1.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
for lab in "\${LAB:-}" "$here/node_modules/.bin/consensus-lab" "$here/../node_modules/.bin/consensus-lab" \\
  "$here/../lab" consensus-lab ''; do
  if [ -n "$lab" ] && command -v "$lab" >/dev/null; then break; fi
done
[ -n "$lab" ] || { echo 'consensus-lab is not installed here: set LAB to its program' >&2 && exit 4; }
case $lab in [!/]*/*) lab=$PWD/$lab ;; esac
cd "$here"
results=results/$(date -u +%Y%m%dT%H%M%SZ)
for file in experiments/*.yaml; do
  name=$(basename "$file" .yaml)
  "$lab" run "$file" --out "$results/$name" "$@"
  "$lab" verify "$results/$name"/*
  "$lab" plot "$results/$name"/* --pdf "figures/$name" --svg "figures/$name"
done
`;

const readmeOf = (name: string) => `# ${name}: artifact

The experiments and claims below are examples that hold. Put your own in their place.

## Requirements

consensus-lab ${labVersion()}, two cores, 2 GB of memory and 3 GB of disk. No network and no root are needed.
\`run.sh\` finds the lab in this folder, in the one above, on the PATH, or by the variable \`LAB\`.

## Reproduce

\`\`\`sh
./run.sh --repeat 1   # a first look, about a minute
./run.sh              # everything, about five minutes
\`\`\`

The runs are simulated, so every machine gets the same figures. The script stops when a run violates safety or misses a
threshold of \`expect:\`.

## Claims

1. **A smaller quorum lowers latency in every region.** \`flexible\` is lowest everywhere in
   [regions](figures/wan-five-sites/regions.svg) and [cdf](figures/wan-five-sites/cdf.svg).
2. **Latency rises steeply once the leader is full.** Lines bend up and points turn hollow in
   [throughput-latency](figures/wan-five-sites/throughput-latency.svg).
3. **The service outlasts the loss of a node or a zone.** Throughput stays near 100/s in
   [timeline](figures/adversity/timeline.svg); [phases](figures/adversity/phases.svg) shows the cost in latency.

## Files

| path | what it holds |
|---|---|
| \`experiments/\` | one file for each experiment, with its plots |
| \`figures/\` | made by the script: pictures, their Vega-Lite specifications, and all numbers in \`figures.csv\` |
| \`results/\` | made by the script: raw events, histories, checksums, the machine, and a report page |
`;

export const paper: Template = {
  kind: 'paper',
  summary: 'the artifact of a paper: experiments, a script that draws them, and claims',
  path: (name) => name,
  beside: (name, folder) => [
    { path: join(folder, 'README.md'), text: readmeOf(name) },
    { path: join(folder, 'run.sh'), text: SCRIPT },
    { path: join(folder, '.gitignore'), text: 'results/\nnode_modules/\n' },
    ...EXPERIMENTS.map((file) => ({
      path: join(folder, 'experiments', file),
      text: readFileSync(join(PACKAGE_ROOT, 'experiments/papers', file), 'utf8'),
    })),
  ],
  next: (_name, folder) => [
    `sh ${shellWord(join(folder, 'run.sh'))} --repeat 1        # a first look; without it, everything`,
  ],
};
