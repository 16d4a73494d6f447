// The experiment that `lab run` is asked for: a file, or a few protocols and systems, changed by the flags.

import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { named, type Registry } from '../../builtins.ts';
import { LabError, systemCode } from '../../errors.ts';
import { ExperimentDocument } from '../../experiment/document.ts';
import { type Experiment, experimentOf } from '../../experiment/experiment.ts';
import { readFaultFlag, withFaults } from '../../experiment/fault-text.ts';
import { nearest } from '../../format/suggest.ts';
import { textOfExperiment } from '../../runners/decoded-text.ts';
import { filesBeside } from '../../runners/experiment-files.ts';
import { nearPath } from '../../runners/near-path.ts';
import { isSystemFile, readSystem } from '../../systems/system-file.ts';
import { type ChangeFlags, changedBy } from '../shared/change-flags.ts';

/** The longest name of an experiment. */
const MOST_NAME = 40;

export type ExperimentFlags = ChangeFlags & { readonly fault: readonly string[] };

export function readExperiment(targets: readonly string[], flags: ExperimentFlags, registry: Registry): Experiment {
  const documents = new Map(
    targets
      .filter((target) => isFile(target, registry))
      .map((target) => [target, ExperimentDocument.parse(readText(target), target)] as const),
  );
  const experiment = [...documents].find(([, document]) => !isSystemFile(document));
  if (experiment === undefined) {
    const names = targets.map((target) => {
      const system = documents.get(target);
      if (system === undefined) checkName(target, registry);
      return system === undefined ? target : readSystem(system).name;
    });
    const text = `name: ${names.join('-').slice(0, MOST_NAME)}\nprotocols: ${JSON.stringify(targets)}\n`;
    return changedExperiment(ExperimentDocument.parse(text, 'command line'), flags, registry);
  }
  const [file, document] = experiment;
  const others = targets.filter((target) => target !== file);
  if (documents.size > 1)
    throw new LabError(
      'bad-command-line',
      `${file} cannot be run together with ${others.join(', ')}`,
      'give one experiment file, or a folder of them, and names of protocols to run in place of its own',
    );
  for (const name of others) checkName(name, registry);
  return changedExperiment(
    others.length === 0 ? document : document.with(['protocols'], others, others.join(' ')),
    flags,
    registry,
  );
}

function changedExperiment(given: ExperimentDocument, flags: ExperimentFlags, registry: Registry): Experiment {
  const document = changedBy(flags, given);
  const { fault } = flags;
  const origins = fault.map((text) => `--fault ${text}`);
  return experimentOf(withFaults(document, fault.map(readFaultFlag), origins), registry, filesBeside(given.file));
}

function checkName(name: string, { protocols, systems = [] }: Registry): void {
  const known = [...protocols, ...systems];
  const names = known.map((subject) => subject.name);
  const file = nearest(name, names) === null ? nearExperiment(name) : null;
  if (file === null) named(known, name, 'protocol, system or file');
  else throw new LabError('bad-command-line', `unknown protocol, system or file ${JSON.stringify(name)}`, file);
}

/** The remedy for a misspelt file, which may lie in the usual folder; null: none is near. */
function nearExperiment(file: string): string | null {
  const near = [file, join('experiments', file)].map(nearPath);
  const found = near.find((path) => path !== null && path !== file && /\.ya?ml$/.test(path));
  return found === undefined ? null : `did you mean ${found}?`;
}

/** A folder of experiments, unless a protocol or system has that name. */
export function isFolder(target: string, registry: Registry): boolean {
  return isFile(target, registry) && statSync(target, { throwIfNoEntry: false })?.isDirectory() === true;
}

/** Also true for a folder that is not named like one of them: reading it gives the better error. */
function isFile(target: string, { protocols, systems = [] }: Registry): boolean {
  return (
    /\.ya?ml$/.test(target) ||
    target.includes('/') ||
    ([...protocols, ...systems].every(({ name }) => name !== target) &&
      statSync(target, { throwIfNoEntry: false }) !== undefined)
  );
}

function readText(file: string): string {
  let bytes: Buffer;
  try {
    bytes = readFileSync(file);
  } catch (cause) {
    throw new LabError(
      'bad-command-line',
      `${file} cannot be read (${systemCode(cause)})`,
      nearExperiment(file) ?? 'give the path of an experiment file (see experiments/), or names of protocols',
      cause,
    );
  }
  return textOfExperiment(bytes, file);
}
