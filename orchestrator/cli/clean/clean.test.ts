// `lab clean` touches only what a killed lab left behind, and `lab doctor` says how to get what is missing.

import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { runLab } from '../../../test/lab-in-process.ts';
import { commandOf } from '../../runners/state/state-folder.ts';

const IDLE = 'setInterval(() => undefined, 1000)';
let folder = '';
let state = '';
const children: ChildProcess[] = [];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'lab-clean-'));
  state = join(folder, 'consensus-lab');
  mkdirSync(state, { mode: 0o700 });
});
afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
  rmSync(folder, { recursive: true });
});

const lab = (...argv: readonly string[]) => runLab(folder, argv, { XDG_RUNTIME_DIR: folder });

/** Starts a process with this word in its command line. */
function idle(mark: string): ChildProcess & { readonly pid: number } {
  const child = spawn(process.execPath, ['-e', IDLE, mark], { stdio: 'ignore' });
  children.push(child);
  // spawn() returns in the middle of exec, when the kernel still shows an empty command line.
  for (let waitedMs = 0; waitedMs < 60_000 && commandOf(child.pid ?? 0) === ''; waitedMs++)
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
  return child as ChildProcess & { readonly pid: number };
}

/** Writes the record of a lab that started these processes. */
function record(
  lab: number,
  command: string | null,
  processes: readonly { readonly pid: number; readonly mark: string }[],
): void {
  const lines = [{ lab, command }, ...processes.map((started) => ({ name: 'n1', folder, ...started }))];
  writeFileSync(join(state, `processes-${lab}.ndjson`), lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
}

function resultFolder(name: string): string {
  const run = join(folder, 'results', name, 'raft-local-1');
  mkdirSync(join(run, 'work/n1'), { recursive: true });
  writeFileSync(join(run, 'plan.json'), '{}');
  return run;
}

test('only the processes of a killed lab are ended, also one that is stopped', async () => {
  const left = idle(join(folder, 'left/config.json'));
  const stopped = idle(join(folder, 'stopped/config.json'));
  stopped.kill('SIGSTOP');
  const reused = idle('something else');
  const living = idle(join(folder, 'living/config.json'));
  record(2 ** 22 + 1, 'node lab', [
    { pid: left.pid, mark: join(folder, 'left/config.json') },
    { pid: stopped.pid, mark: join(folder, 'stopped/config.json') },
    { pid: reused.pid, mark: join(folder, 'gone/config.json') },
  ]);
  record(process.pid, commandOf(process.pid), [{ pid: living.pid, mark: join(folder, 'living/config.json') }]);

  const dry = await lab('clean', '--dry-run');
  expect(dry.stdout).toContain(`would end n1 (process ${left.pid})`);
  expect(left.exitCode).toBeNull();

  const exits = [left, stopped].map(
    (child) =>
      new Promise((resolve) => {
        child.once('exit', (code, signal) => resolve(code ?? signal));
      }),
  );
  const { code, stdout } = await lab('clean');
  expect(code).toBe(0);
  expect(stdout).toContain(`ended n1 (process ${stopped.pid})`);
  expect(stdout).not.toContain(String(reused.pid));
  expect(await Promise.all(exits)).toEqual(['SIGTERM', 'SIGTERM']);
  expect([reused, living].map(({ exitCode, signalCode }) => [exitCode, signalCode])).toEqual([
    [null, null],
    [null, null],
  ]);
  expect(readdirSync(state)).toEqual([`processes-${process.pid}.ndjson`]);
  expect(await lab('clean')).toMatchObject({ stdout: '', stderr: 'nothing is left over\n' });
});

test('work folders go unless a running lab uses them, and results only on request and by age', async () => {
  const old = resultFolder('mine-20200101T000000Z');
  const used = resultFolder('mine-20200101T000000Z-2');
  const recent = resultFolder(`mine-${new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '')}`);
  mkdirSync(join(folder, 'results/baselines/work'), { recursive: true });
  const mark = 'results/mine-20200101T000000Z-2/raft-local-1/work/n1/config-1.json';
  record(process.pid, commandOf(process.pid), [{ pid: idle(mark).pid, mark }]);

  // The processes of this run have ended, and its lab reads their events.
  const closing = resultFolder('mine-20200101T000000Z-3');
  mkdirSync(join(closing, 'work/lab'));
  writeFileSync(join(closing, 'work/lab/pid'), String(idle('orchestrator/cli/main.ts').pid));

  expect((await lab('clean')).code).toBe(0);
  expect([old, used, recent, closing].map((run) => existsSync(join(run, 'work')))).toEqual([false, true, false, true]);
  rmSync(closing, { recursive: true });
  expect([old, used, recent].map((run) => existsSync(join(run, 'plan.json')))).toEqual([true, true, true]);

  // The processes of a lab in virtual time run in another kernel, which was given the folder of all results.
  const everything = join(folder, 'results');
  const inside = idle(everything);
  record(process.pid, commandOf(process.pid), [{ pid: inside.pid, mark: everything }]);
  expect(await lab('clean', '--results', '--older-than', '7d')).toMatchObject({
    stdout: '',
    stderr: 'nothing is left over\n',
  });
  record(process.pid, commandOf(process.pid), [{ pid: idle(mark).pid, mark }]);

  const { stdout } = await lab('clean', '--results', '--older-than', '7d', '--json');
  expect((JSON.parse(stdout) as { cleaned: unknown }).cleaned).toEqual([
    { what: 'folder', name: 'results/mine-20200101T000000Z' },
  ]);
  expect([old, used, recent].map((run) => existsSync(run))).toEqual([false, true, true]);
  expect(existsSync(join(folder, 'results/baselines/work'))).toBe(true);
});

/** Leaves the folder of a simulated run as a lab leaves it that is killed during a run on real processes. */
function asKilled(run: string): void {
  const lines = readFileSync(join(run, 'events.ndjson'), 'utf8').trim().split('\n');
  const nodeOf = (line: string) => (JSON.parse(line) as { readonly node: string }).node;
  for (const [node, own] of Object.entries(Object.groupBy(lines, nodeOf))) {
    mkdirSync(join(run, 'work', node), { recursive: true });
    // The load process has not written its last events, and the line of each file may be cut short.
    const written = node === 'load' ? own?.slice(0, -20) : own;
    writeFileSync(join(run, 'work', node, 'events.ndjson'), `${written?.join('\n')}\n{"at`);
  }
  for (const name of readdirSync(run))
    if (!['plan.json', 'environment.json', 'work'].includes(name)) rmSync(join(run, name));
  writeFileSync(join(run, 'events.ndjson'), '');
}

test('a run whose lab was killed is kept as a partial one, also by its sinks, and can be replayed', async () => {
  writeFileSync(
    join(folder, 'told.ts'),
    `import { appendFileSync } from 'node:fs';
const told = { write: () => {}, close: async ({ partial }) => appendFileSync('told.txt', \`partial: \${partial}\\n\`) };
export default { sinks: [{ name: 'told', summary: 'for this test', open: async () => told }] };\n`,
  );
  const plugin = ['--plugin', './told.ts'];
  await lab('run', 'raft', '--on', 'sim', '--rate', '50/s', '--set', 'run.measure=6s', '--sink', 'told', ...plugin);
  const [results = ''] = readdirSync(join(folder, 'results'));
  const run = join('results', results, 'raft-sim-1');
  asKilled(join(folder, run));

  expect(await lab('clean')).toMatchObject({
    stdout: '',
    stderr: expect.stringMatching(/^warning: an interrupted run stays as it is: .*"told".*\n/) as string,
  });
  expect((await lab('clean', '--dry-run')).stdout).toContain(`would keep the interrupted run ${run}\n`);
  expect((await lab('clean', ...plugin)).stdout).toBe(`kept the interrupted run ${run}\nremoved ${run}/work\n`);
  expect(readFileSync(join(folder, 'told.txt'), 'utf8')).toBe('partial: false\npartial: true\n');
  const replay = await lab('replay', run);
  expect(replay).toMatchObject({ code: 0, stdout: expect.stringContaining('(partial)') as string });
  expect(await lab('clean')).toMatchObject({ stdout: '' });
});

test.each([
  [['clean', '--results'], 'does not say how old', '--older-than 7d'],
  [['clean', '--results', '--older-than', '7'], '"7" has no unit', '7d'],
  [['clean', '--older-than', '7d'], '--older-than is about results', '--results'],
])('%j is refused', async (argv, what, remedy) => {
  const { code, stderr } = await lab(...argv);
  expect(code).toBe(3);
  expect(stderr).toContain(what);
  expect(stderr).toContain(remedy);
});

test('a folder that others can read is no place for tokens', async () => {
  rmSync(state, { recursive: true });
  mkdirSync(state, { mode: 0o755 });
  expect(await lab('clean')).toMatchObject({
    code: 4,
    stderr: expect.stringContaining('is not a folder that only you can read') as string,
  });
});

test('the doctor looks at everything that a run needs, and each warning has a remedy', async () => {
  const { code, stdout } = await lab('doctor', '--json');
  const { examined } = JSON.parse(stdout) as {
    readonly examined: readonly {
      readonly name: string;
      readonly state: string;
      readonly found: string;
      readonly remedy: string | null;
    }[];
  };
  expect(examined.map(({ name }) => name)).toEqual([
    'Node.js',
    'cores',
    'timers',
    'loopback',
    'disk fsync',
    'receive buffer',
    'iproute2',
    'namespaces',
    'netem',
    'virtual time',
    'Docker',
    'Docker Compose',
    'Chromium',
  ]);
  for (const { state: found, remedy } of examined) expect(remedy === null).toBe(found === 'ok');
  expect(code).toBe(examined.some(({ state: found }) => found === 'missing') ? 4 : 0);
  expect(existsSync(join(folder, 'results'))).toBe(false);
  expect(await lab('doctor', '--out', '/dev/null/no')).toMatchObject({
    code: 4,
    stdout: expect.stringContaining('missing  disk fsync') as string,
  });
});
