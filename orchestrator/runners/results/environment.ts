// Describes the machine and the lab of a run, for its results. Nothing secret is in it: no environment variables and
// no user names.

import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { arch, cpus, loadavg, platform, release, totalmem } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Machine } from '../../kinds.ts';
import { PACKAGE_ROOT } from '../package-files.ts';
import type { PluginModule } from '../plugins/load.ts';
import type { StartUp } from '../run/start-up.ts';
import type { Software } from '../systems/software.ts';

export type Environment = Machine & {
  readonly lab: { readonly version: string; readonly revision: string | null; readonly modified: boolean | null };
  /** The machine is that of a Docker daemon, beside which an agent ran the plan. Absent: it is the lab's own. */
  readonly byAgent?: true;
  readonly startedAt: string;
  /** Absent when time is simulated, or nothing was committed. */
  readonly startUp?: StartUp;
  /** The sinks besides `files`. Absent: there were none. */
  readonly sinks?: readonly string[];
  /** The system that was measured. Absent: a protocol of the lab. */
  readonly software?: Software;
  /** The modules of --plugin. */
  readonly plugins: readonly PluginModule[];
};

export function labVersion(): string {
  return (JSON.parse(readFileSync(join(PACKAGE_ROOT, 'package.json'), 'utf8')) as { readonly version: string }).version;
}

/** null: git is missing, or the lab is no checkout but a package, which may lie in a repository of its user. */
async function git(argv: readonly string[]): Promise<string | null> {
  if (!existsSync(join(PACKAGE_ROOT, '.git'))) return null;
  try {
    return (await promisify(execFile)('git', ['-C', PACKAGE_ROOT, ...argv], { timeout: 5_000 })).stdout.trim();
  } catch {
    return null;
  }
}

/** The commit of the lab; null: it is no checkout. */
export function readRevision(): Promise<string | null> {
  return git(['rev-parse', 'HEAD']);
}

export async function readEnvironment(plugins: readonly PluginModule[]): Promise<Environment> {
  const [revision, changes] = await Promise.all([
    readRevision(),
    git(['status', '--porcelain', '--untracked-files=no']),
  ]);
  return {
    lab: { version: labVersion(), revision, modified: changes === null ? null : changes !== '' },
    ...readMachine(),
    startedAt: new Date().toISOString(),
    plugins,
  };
}

export function readMachine(): Machine {
  const processors = cpus();
  return {
    node: process.version,
    os: { platform: platform(), kernel: release(), arch: arch() },
    cpu: { model: processors[0]?.model ?? 'unknown', cores: processors.length },
    memoryBytes: totalmem(),
    loadAverage: loadavg(),
  };
}
