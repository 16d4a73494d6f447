// `lab new`: its files work as they are, and it never replaces one.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runLab } from '../../../test/lab-in-process.ts';

const folder = mkdtempSync(join(tmpdir(), 'lab-new-'));
afterAll(() => rmSync(folder, { recursive: true }));

const lab = (...argv: readonly string[]) => runLab(folder, argv);

async function ran(...argv: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await lab(...argv);
  expect({ argv, code, stderr: code === 0 ? '' : stderr }).toEqual({ argv, code: 0, stderr: '' });
  return stdout;
}

test('a new experiment and a new workload run as they are', async () => {
  expect(await ran('new', 'experiment', 'my-wan')).toContain('lab run my-wan.yaml --on sim');
  expect(await ran('run', 'my-wan.yaml', '--duration', '8s', '--rate', '5/s')).toContain('5 runs');
  const { path, next } = JSON.parse(await ran('new', 'workload', 'my-load', '--json')) as {
    readonly path: string;
    readonly next: readonly string[];
  };
  expect(path).toBe('my-load.ts');
  // The command that it suggests, with a shorter run.
  await ran(...(next[0] ?? '').split(' ').slice(1), '--set', 'run.measure=3s', '--set', 'load.keys=1');
});

test.each([
  [['new', 'workload', 'register'], 'the lab has a workload called "register"', 'another name'],
  [['new', 'worklod', 'x'], 'unknown kind "worklod"', 'did you mean workload?'],
  [['new', 'experiment', 'My Wan'], '"My Wan" is not a name', 'a-z'],
  [['new', 'experiment', 'x', '--out', '/dev/null/x.yaml'], 'cannot be written', '--out'],
])('%j is refused with a remedy', async (argv, what, remedy) => {
  const { code, stderr } = await lab(...argv);
  expect(code).toBe(3);
  expect(stderr).toContain(what);
  expect(stderr).toContain(remedy);
});

test('a file that is there is never replaced', async () => {
  await ran('new', 'experiment', 'twice');
  expect(await lab('new', 'experiment', 'twice')).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('twice.yaml is there already') as string,
  });
});
