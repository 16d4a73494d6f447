// `lab clean`: ends the processes and removes the folders that a killed lab left behind, completes the results of its
// run, and removes old results on request. It touches only what a lab recorded as its own, and nothing that a running
// lab uses.

import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { LabError } from '../../errors.ts';
import { cleanDaemon, cleanDocker } from '../../runners/docker/left-over.ts';
import { connectDaemons, onEach, readMachines } from '../../runners/machines/machine.ts';
import { staleSocketFolders } from '../../runners/netns/sockets.ts';
import { loadPlugins } from '../../runners/plugins/with-sinks.ts';
import { completeInterrupted, hasLab, isInterrupted } from '../../runners/results/interrupted-run.ts';
import { isRunning, labRecords, type ProcessRecord } from '../../runners/state/process-records.ts';
import { clusterFiles, folderLeftBy, isLab, withdrawCluster } from '../../runners/state/state-folder.ts';
import { readDuration } from '../../units.ts';
import type { Cleaned } from '../json-documents.ts';
import { printJson } from '../shared/output.ts';
import { toStderr, toStdout } from '../shared/terminal.ts';

export type CleanFlags = {
  readonly out: string;
  readonly results: boolean;
  readonly olderThan?: string;
  readonly plugin: readonly string[];
  readonly machines?: string;
  readonly dryRun: boolean;
  readonly json: boolean;
};

const GRACE_MS = 2_000;
const POLL_MS = 20;
const DAYS = /^(\d+(?:\.\d+)?)d$/;
const DAY_MS = 86_400_000;
/** The folder names of `lab run`: EXPERIMENT-20260131T235959Z, with -2 for a second run within one second. */
const RESULTS = /-(\d{4})(\d{2})(\d{2})T(\d{2})(\d{2})(\d{2})Z(-\d+)?$/;

export async function cleanUp(flags: CleanFlags): Promise<void> {
  const olderThanMs = ageOf(flags);
  const cleaned = [
    // Containers come first, because a process in a paused container cannot end.
    ...(await cleanDocker(flags.dryRun, (line) => toStderr(`${line}\n`))),
    ...(await cleanMachines(flags)),
    ...(await cleanProcesses(flags.dryRun)),
    ...cleanClusters(flags.dryRun),
    ...staleSocketFolders().map((folder) => removed(folder, flags.dryRun)),
    ...(await cleanWork(flags)),
    ...(olderThanMs === null ? [] : cleanResults(flags.out, olderThanMs, flags.dryRun)),
  ];
  if (flags.json) {
    printJson<'clean'>({ dryRun: flags.dryRun, cleaned });
    return;
  }
  const [end, remove] = flags.dryRun ? ['would end', 'would remove'] : ['ended', 'removed'];
  const words = {
    process: end,
    folder: remove,
    record: remove,
    run: `${flags.dryRun ? 'would keep' : 'kept'} the interrupted run`,
    container: `${remove} the container`,
    volume: `${remove} the volume`,
    network: `${remove} the network`,
    image: `${remove} the image`,
  };
  // On stderr, so that a script sees an empty output.
  if (cleaned.length === 0) toStderr('nothing is left over\n');
  toStdout(cleaned.map(({ what, name }) => `${words[what]} ${name}\n`).join(''));
}

/** The least age of results to remove, in ms; null: none are removed. */
function ageOf({ results, olderThan }: CleanFlags): number | null {
  if (!results) {
    if (olderThan !== undefined)
      throw new LabError('bad-command-line', '--older-than is about results', 'add --results');
    return null;
  }
  if (olderThan === undefined)
    throw new LabError(
      'bad-command-line',
      '--results does not say how old',
      'add --older-than, such as --older-than 7d',
    );
  const [, days] = DAYS.exec(olderThan) ?? [];
  if (days !== undefined) return Number(days) * DAY_MS;
  const read = readDuration(olderThan);
  if (!('value' in read))
    throw new LabError('bad-command-line', `--older-than: ${read.problem}`, 'write it as 7d, or in h, m or s');
  return read.value;
}

async function cleanMachines({ machines, dryRun }: CleanFlags): Promise<readonly Cleaned[]> {
  const daemons = machines === undefined ? [] : await connectDaemons(readMachines(machines));
  const cleaned = await onEach(daemons, async ({ name, engine }) =>
    (await cleanDaemon(engine, dryRun)).map((left) => ({ ...left, name: `${left.name} on ${name}` })),
  );
  return cleaned.flat();
}

async function cleanProcesses(dryRun: boolean): Promise<readonly Cleaned[]> {
  const cleaned: Cleaned[] = [];
  for (const { path, alive, processes } of labRecords()) {
    if (alive) continue;
    for (const record of processes.filter(isRunning)) {
      if (!dryRun) await end(record);
      cleaned.push({ what: 'process', name: `${record.name} (process ${record.pid})` });
    }
    if (!dryRun) rmSync(path, { force: true });
    cleaned.push({ what: 'record', name: path });
  }
  return cleaned;
}

async function end(record: ProcessRecord): Promise<void> {
  // A stopped process handles SIGTERM only once it continues.
  for (const signal of ['SIGTERM', 'SIGCONT'] as const) kill(record, signal);
  const deadlineMs = performance.now() + GRACE_MS;
  while (isRunning(record)) {
    if (performance.now() > deadlineMs) kill(record, 'SIGKILL');
    if (performance.now() > deadlineMs + GRACE_MS)
      throw new LabError(
        'machine-lacks',
        `${record.name} (process ${record.pid}) cannot be ended`,
        'end it as the user who owns it',
      );
    await sleep(POLL_MS);
  }
}

function kill(record: ProcessRecord, signal: NodeJS.Signals): void {
  try {
    if (isRunning(record)) process.kill(record.pid, signal);
  } catch {
    // The process has ended in the meantime.
  }
}

function cleanClusters(dryRun: boolean): readonly Cleaned[] {
  return clusterFiles()
    .filter(({ pid }) => !isLab(pid))
    .flatMap((file): readonly Cleaned[] => {
      const left = folderLeftBy(file);
      const folders = left === null ? [] : [removed(left, dryRun)];
      if (!dryRun) withdrawCluster(file.name);
      return [...folders, { what: 'record', name: `the cluster ${file.name}` }];
    });
}

/** Those of `lab run FOLDER` lie one folder deeper. */
function runsIn(folder: string): readonly string[] {
  const inner = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  return inner.flatMap(({ name }) => {
    const place = join(folder, name);
    if (existsSync(join(place, 'plan.json'))) return [place];
    return RESULTS.test(name) ? runsIn(place) : [];
  });
}

/** The results under `out`, with the folders of their runs. atMs: Unix time at which the results were begun. */
function resultFolders(
  out: string,
): readonly { readonly folder: string; readonly atMs: number; readonly runs: readonly string[] }[] {
  if (statSync(out, { throwIfNoEntry: false })?.isDirectory() !== true) return [];
  return readdirSync(out, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name }) => {
      const [, year, month, day, hour, minute, second] = RESULTS.exec(name) ?? [];
      if (year === undefined) return [];
      const folder = join(out, name);
      const runs = runsIn(folder);
      return runs.length === 0
        ? []
        : [
            {
              folder,
              runs,
              atMs: Date.UTC(
                Number(year),
                Number(month) - 1,
                Number(day),
                Number(hour),
                Number(minute),
                Number(second),
              ),
            },
          ];
    });
}

/**
 * Whether a running lab uses the folder: one of its processes has a file in it, or a folder around it. The latter is
 * all that is known of processes in a kernel of their own.
 */
function isInUse(folder: string): boolean {
  const start = `${resolve(folder)}/`;
  const uses = ({ folder: base, mark }: ProcessRecord): boolean => {
    const path = resolve(base, mark);
    return path.startsWith(start) || start.startsWith(`${path}/`);
  };
  return labRecords().some(
    ({ alive, processes }) => alive && processes.some((record) => isRunning(record) && uses(record)),
  );
}

/**
 * Removes the data, logs and events of nodes, which a run keeps when it fails. When its lab was killed, the events
 * first become the results of the run.
 */
async function cleanWork({ out, dryRun, plugin }: CleanFlags): Promise<readonly Cleaned[]> {
  const cleaned: Cleaned[] = [];
  for (const run of resultFolders(out).flatMap(({ runs }) => runs)) {
    const work = join(run, 'work');
    if (!existsSync(work) || isInUse(work) || hasLab(run)) continue;
    if (isInterrupted(run)) {
      if (!dryRun && !(await complete(run, plugin))) continue;
      cleaned.push({ what: 'run', name: run });
    }
    cleaned.push(removed(work, dryRun));
  }
  return cleaned;
}

/** Returns whether the run has results. */
async function complete(run: string, plugins: readonly string[]): Promise<boolean> {
  const warn = (text: string) => toStderr(`${text}\n`);
  const { registry } = await loadPlugins(plugins);
  try {
    await completeInterrupted(run, registry, warn);
    return true;
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    warn(`warning: an interrupted run stays as it is: ${error.message} (${error.hint})`);
    return false;
  }
}

function cleanResults(out: string, olderThanMs: number, dryRun: boolean): readonly Cleaned[] {
  return resultFolders(out)
    .filter(({ folder, atMs }) => atMs < Date.now() - olderThanMs && !isInUse(folder))
    .map(({ folder }) => removed(folder, dryRun));
}

function removed(folder: string, dryRun: boolean): Cleaned {
  if (!dryRun) rmSync(folder, { recursive: true, force: true });
  return { what: 'folder', name: folder };
}
