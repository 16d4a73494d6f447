// Which cluster a command reaches, by the folder that it is typed in.

import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { isLab, publishCluster } from '../state/state-folder.ts';
import { findCluster } from './find-cluster.ts';

let root = '';
const labs: ChildProcess[] = [];
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'lab-find-'));
  vi.stubEnv('XDG_RUNTIME_DIR', root);
  for (const folder of ['one/deep/er', 'two/worktree/.git']) mkdirSync(join(root, folder), { recursive: true });
});
afterEach(() => {
  vi.unstubAllEnvs();
  for (const lab of labs.splice(0)) lab.kill();
  rmSync(root, { recursive: true });
});

/** A process that has the name of a lab, and the file of a cluster. startedIn: null as release 0.1.0 wrote it. */
function runCluster(name: string, startedIn: string | null): void {
  const lab = spawn('sleep', ['60'], { argv0: 'orchestrator/cli/main.ts', stdio: 'ignore' });
  labs.push(lab);
  // spawn() may return before the kernel shows the new command line.
  const untilMs = Date.now() + 30_000;
  while (!isLab(lab.pid as number)) expect(Date.now()).toBeLessThan(untilMs);
  publishCluster({
    version: 1,
    name,
    pid: lab.pid as number,
    url: null,
    token: '',
    folder: join(root, 'one/results/cluster-a'),
    ...(startedIn === null ? {} : { startedIn: join(root, startedIn) }),
  });
}

/** The name, with a question mark where the cluster is only the last resort. */
function foundFrom(folder: string, name?: string): string {
  const { file, isMeant } = findCluster(name, join(root, folder));
  return `${file.name}${isMeant ? '' : '?'}`;
}

test('a command takes the cluster of its folder, or of the nearest one above', () => {
  runCluster('outer', 'one');
  expect(['one', 'one/deep/er', 'two', '.'].map((folder) => foundFrom(folder))).toEqual([
    'outer',
    'outer',
    'outer?',
    'outer?',
  ]);
  runCluster('inner', 'one/deep');
  expect(['one', 'one/deep', 'one/deep/er'].map((folder) => foundFrom(folder))).toEqual(['outer', 'inner', 'inner']);
  expect(foundFrom('one', 'inner')).toBe('inner');
  expect(() => foundFrom('two')).toThrow('2 clusters are running, and none was started in this folder');
});

test('a checkout inside the folder of a cluster is another place', () => {
  runCluster('outer', 'two');
  expect(foundFrom('two/worktree')).toBe('outer?');
  runCluster('own', 'two/worktree');
  expect(foundFrom('two/worktree')).toBe('own');
});

test('with several clusters of this folder, one has to be named', () => {
  runCluster('a', 'one');
  runCluster('b', 'one');
  runCluster('c', 'two');
  expect(() => foundFrom('one')).toThrow(`2 clusters are running that were started in ${join(root, 'one')}`);
  expect(foundFrom('two')).toBe('c');
});

test('nobody knows where a cluster of release 0.1.0 was started', () => {
  runCluster('old', null);
  expect(foundFrom('one')).toBe('old?');
});
