// Makes a new folder for the results of one `lab run`, named after the experiment and the time, and notices when it
// is removed during a run.

import { existsSync, mkdirSync, readdirSync, rmdirSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { LabError, shortageOf, systemCode } from '../../errors.ts';

/**
 * The option `recursive` of mkdirSync never returns where the kernel answers ENOENT below an existing folder, as in
 * /proc.
 */
export function makeFolder(path: string): void {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() === true) return;
  const parent = dirname(path);
  if (parent !== path) makeFolder(parent);
  mkdirSync(path);
}

export function createResultsFolder(out: string, experiment: string): string {
  const stamp = new Date().toISOString().replace(/[-:]|\.\d+/g, '');
  try {
    makeFolder(out);
    for (let attempt = 1; ; attempt++) {
      const folder = join(out, `${experiment}-${stamp}${attempt === 1 ? '' : `-${attempt}`}`);
      // Two runs that begin in the same second get different folders.
      if (statSync(folder, { throwIfNoEntry: false }) !== undefined) continue;
      mkdirSync(folder);
      return folder;
    }
  } catch (cause) {
    throw new LabError(
      'machine-lacks',
      `no folder for results can be made in ${out} (${systemCode(cause)})`,
      'give another place with --out',
      cause,
    );
  }
}

/** Runs what writes into the new folder of a run. If somebody removes it meanwhile, that is the error. */
export async function runInFolder<T>(folder: string, run: () => Promise<T>): Promise<T> {
  const ended = await run().then(
    (value) => ({ value }),
    (error: unknown) => ({ error }),
  );
  // It is the first file of every run.
  if (!existsSync(join(folder, 'plan.json'))) {
    // The processes of the run may have made parts of it again, and with it the folder of all runs.
    rmSync(folder, { recursive: true, force: true });
    if (existsSync(dirname(folder)) && readdirSync(dirname(folder)).length === 0) rmdirSync(dirname(folder));
    throw removedError(folder, 'error' in ended ? ended.error : undefined);
  }
  if ('error' in ended) throw shortageOf(ended.error, folder) ?? ended.error;
  return ended.value;
}

export function removedError(path: string, cause?: unknown): LabError {
  return new LabError(
    'machine-lacks',
    `${path} was removed while its run went on`,
    'run it again, and leave its folder alone meanwhile',
    cause,
  );
}
