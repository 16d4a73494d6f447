// The flags that change values of an experiment. Messages name the flag that was typed.

import { resolve } from 'node:path';
import { LabError } from '../../errors.ts';
import { applyOverrides, type ExperimentDocument, override } from '../../experiment/document.ts';
import { isMatrixFile } from '../../experiment/matrix.ts';

/** undefined: not given. */
export type ChangeFlags = {
  readonly wan?: string;
  readonly rtt?: string;
  readonly loss?: string;
  readonly jitter?: string;
  readonly bandwidth?: string;
  readonly drift?: readonly string[];
  readonly duration?: string;
  readonly nodes?: string;
  readonly rate?: string;
  readonly set: readonly string[];
};

/** text: '±40ppm' for all nodes, or 'n3=200ppm,n1=-50ppm'. */
function withDrift(document: ExperimentDocument, text: string): ExperimentDocument {
  const origin = `--drift ${text}`;
  return text.split(',').reduce((changed, part) => {
    const [, place, value] = /^\s*(?:([^=\s]+)\s*=)?([^=]+)$/.exec(part) ?? [];
    if (value === undefined)
      throw new LabError(
        'bad-command-line',
        `${origin}: ${JSON.stringify(part)} is no drift`,
        'write n3=200ppm for a node or region, or ±40ppm for all nodes',
      );
    return changed.with(['clocks', ...(place === undefined ? [] : [place]), 'drift'], value, origin);
  }, document);
}

/** --set comes last, because it is the most specific. */
export function changedBy(flags: ChangeFlags, document: ExperimentDocument): ExperimentDocument {
  const { wan, nodes, rate, duration, drift = [], set } = flags;
  let changed = document;
  const change = (path: string, flag: string, given: string | undefined, value = given): void => {
    if (value !== undefined) changed = override(changed, path, value, `--${flag} ${given}`);
  };
  // Its file is relative to the working folder, not to that of the experiment.
  change('network.wan', 'wan', wan, wan !== undefined && isMatrixFile(wan) ? JSON.stringify(resolve(wan)) : wan);
  // The round trips of the file would hide those of the network that was asked for.
  if (wan !== undefined) changed = changed.with(['network', 'rtt'], undefined, `--wan ${wan}`);
  for (const flag of ['rtt', 'loss', 'jitter', 'bandwidth'] as const)
    change(`network.${flag}`, flag, flags[flag], JSON.stringify(flags[flag]?.replace(/^\[(.*)\]$/, '$1')));
  for (const text of drift) changed = withDrift(changed, text);
  change('run.measure', 'duration', duration);
  change('nodes', 'nodes', nodes);
  change('load.rate', 'rate', rate);
  return applyOverrides(changed, set);
}
