// Every way to install: each begins in an empty folder, fetches all packages as a user's npm does, and runs an
// experiment and a plug-in. What a package must hold, and everything else it runs, is tested on the tarball's.

import { execFile, execFileSync, spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { projectFiles, ROOT } from './tree.ts';

const place = mkdtempSync(join(tmpdir(), 'lab-package-'));
/** A clone of the project, with everything that is not committed yet. */
const clone = join(place, 'clone');
const tarball = join(place, 'consensus-lab.tgz');
const app = join(place, 'tarball');
const installed = join(app, 'node_modules/consensus-lab');
/** npx keeps what it installs in the cache; this one shares the downloads with the user's, and is removed. */
const cache = join(place, 'cache');

/** What npm is asked to install; null: nothing, because npx does. */
const WAYS: { readonly [way: string]: string | null } = {
  tarball,
  git: `git+file://${clone}`,
  folder: clone,
  npx: null,
};

/** Packages that are compiled at installation, for faster connections over SSH. */
const UNCOMPILED = { 'cpu-features': false, protobufjs: false, ssh2: false };

async function install(way: string): Promise<void> {
  const folder = join(place, way);
  mkdirSync(folder);
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ type: 'module', allowScripts: UNCOMPILED }));
  const wanted = WAYS[way];
  if (typeof wanted !== 'string') return;
  await promisify(execFile)('npm', ['install', '--prefer-offline', wanted], { cwd: folder });
}

beforeAll(async () => {
  for (const file of projectFiles().filter((name) => existsSync(join(ROOT, name)))) {
    mkdirSync(dirname(join(clone, file)), { recursive: true });
    cpSync(join(ROOT, file), join(clone, file));
  }
  const inClone = (program: string, ...argv: readonly string[]) =>
    execFileSync(program, argv, { cwd: clone, encoding: 'utf8', stdio: 'pipe' });
  inClone('git', 'init', '--quiet');
  inClone('git', 'add', '--all');
  inClone('git', '-c', 'user.name=test', '-c', 'user.email=test@localhost', 'commit', '--quiet', '--message=all');
  symlinkSync(join(ROOT, 'node_modules'), join(clone, 'node_modules'));
  const name = inClone('npm', 'pack', '--silent', '--pack-destination', place).trim();
  cpSync(join(place, name), tarball);
  mkdirSync(cache);
  symlinkSync(
    join(execFileSync('npm', ['config', 'get', 'cache'], { encoding: 'utf8' }).trim(), '_cacache'),
    join(cache, '_cacache'),
  );
  await Promise.all(Object.keys(WAYS).map(install));
  expect(await lab('new', 'protocol', 'mine')).toMatchObject({ code: 0 });
});
afterAll(() => rmSync(place, { recursive: true, force: true }));

type Ended = { readonly code: number; readonly stdout: string; readonly stderr: string };

function run(way: string, ...argv: readonly string[]): Promise<Ended> {
  const [program, ...words] =
    way === 'npx'
      ? [
          'npx',
          '--yes',
          '--ignore-scripts',
          '--prefer-offline',
          `--cache=${cache}`,
          `--package=${tarball}`,
          'consensus-lab',
        ]
      : ['node_modules/.bin/consensus-lab'];
  return new Promise((resolve) => {
    execFile(program, [...words, ...argv], { cwd: join(place, way), maxBuffer: 64 << 20 }, (error, stdout, stderr) => {
      resolve({ code: typeof error?.code === 'number' ? error.code : error === null ? 0 : -1, stdout, stderr });
    });
  });
}
const lab = (...argv: readonly string[]) => run('tarball', ...argv);

type Output = {
  readonly summaries: readonly {
    readonly plan: { readonly runner: string };
    readonly verdicts: readonly { readonly valid: unknown }[];
  }[];
};

describe.each(Object.keys(WAYS))('installed by %s', (way) => {
  test('it runs an experiment', async () => {
    const { code, stdout, stderr } = await run(
      way,
      'run',
      'raft',
      '--wan',
      'aws-5',
      '--set',
      'run.measure=5s',
      '--json',
    );
    expect(code, stderr).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({ summaries: [{ plan: { protocol: 'raft', runner: 'sim' } }] });
  });

  test('it runs a protocol that is written beside it and imports its contract', async () => {
    const plugin = readFileSync(join(app, 'mine.ts'), 'utf8');
    expect(plugin).toContain("'consensus-lab/contract'");
    writeFileSync(join(place, way, 'mine.ts'), plugin);
    const short = ['--set', 'run.measure=2s', '--json'];
    const { code, stdout, stderr } = await run(way, 'run', 'mine', '--plugin', './mine.ts', ...short);
    expect(code, stderr).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({ summaries: [{ plan: { protocol: 'mine' } }] });
  });
});

test('it holds JavaScript, types and experiments, and no tests', () => {
  const files = readdirSync(installed, { recursive: true, encoding: 'utf8' });
  expect(files).toEqual(
    expect.arrayContaining([
      'dist/node/host/main.js',
      'dist/node/contract.d.ts',
      'dist/netem/profiles/aws-5.json',
      'experiments/quickstart.yaml',
      'netem/kernel/run',
      'LICENSE',
      'NOTICE',
    ]),
  );
  expect(
    files.filter(
      (file) => /\.test\.|^(test|bench|node_modules)\b|(?<!\.d)\.ts$/.test(file) && !file.startsWith('docs/'),
    ),
  ).toEqual([]);
});

test('it is all there: help and list', async () => {
  expect(await lab('--version')).toMatchObject({ code: 0, stderr: '' });
  expect((await lab('list')).stdout).toContain('aws-5');
});

test('the quickstart runs in the simulator', async () => {
  const { code, stdout, stderr } = await lab(
    'run',
    join(installed, 'experiments/quickstart.yaml'),
    '--on',
    'sim',
    '--json',
  );
  expect({ code, stderr }).toMatchObject({ code: 0 });
  const { summaries } = JSON.parse(stdout) as Output;
  expect(summaries.length).toBeGreaterThanOrEqual(3);
  expect(existsSync(join(app, 'results'))).toBe(true);
});

test('an experiment runs on real processes', async () => {
  const short = ['run.warmup=1s', 'run.measure=3s', 'run.settle=2s', 'load.timeout=2s'].flatMap((value) => [
    '--set',
    value,
  ]);
  const { code, stdout, stderr } = await lab(
    'run',
    'raft',
    '--wan',
    'lan',
    '--nodes',
    '3',
    '--rate',
    '50/s',
    '--on',
    'local',
    '--json',
    ...short,
  );
  // Exit code 2 means that the machine was too busy to measure.
  expect([0, 2], stderr).toContain(code);
  const { summaries } = JSON.parse(stdout) as Output;
  expect(summaries).toMatchObject([{ plan: { runner: 'local' } }]);
  expect(summaries[0]?.verdicts.map(({ valid }) => valid)).toEqual(summaries[0]?.verdicts.map(() => true));
  // Results are passed on, so they must hold no token: 24 random bytes in hexadecimal digits, or a field of that name.
  const kept = readdirSync(join(app, 'results'), { recursive: true, encoding: 'utf8' })
    .map((name) => join(app, 'results', name))
    .filter((path) => statSync(path).isFile());
  expect(kept.length).toBeGreaterThan(5);
  // Digits alone are no token: Parquet stores a column of numbers as one run of them.
  const secret = /\b(?=\d*[a-f])[0-9a-f]{48}\b|"(token|secret)":/;
  expect(kept.filter((path) => secret.test(readFileSync(path, 'latin1')))).toEqual([]);
});

test('an editor finds the types of what a plug-in imports', () => {
  const options = ['--noEmit', '--strict', '--module', 'nodenext', '--target', 'es2024', '--skipLibCheck'];
  const more = ['--allowImportingTsExtensions', '--types', ''];
  const tsc = (file: string) =>
    spawnSync(join(ROOT, 'node_modules/.bin/tsc'), [...options, ...more, file], { cwd: app, encoding: 'utf8' }).stdout;
  expect(tsc('mine.ts')).toBe('');
  writeFileSync(join(app, 'wrong.ts'), "import type { Nothing } from 'consensus-lab/contract';\n");
  expect(tsc('wrong.ts')).toMatch(/^wrong\.ts\(1,15\): error TS2305/);
});

test('the workflow for the repository of a plug-in passes, and fails when the protocol gets slower', () => {
  const page = readFileSync(join(ROOT, 'docs/gate.md'), 'utf8');
  const shown = (pattern: RegExp) => pattern.exec(page)?.[1] ?? '';
  const ran = (line: string) => spawnSync('sh', ['-ec', line], { cwd: app, encoding: 'utf8', timeout: 300_000 });
  mkdirSync(join(app, 'experiments/gate'), { recursive: true });
  writeFileSync(join(app, 'experiments/gate/wan.yaml'), shown(/^ *```yaml\n([^`]*name: wan\n[^`]*)```/m));
  const baseline = ran(shown(/`(npx [^`]* --update [^`]*)`/));
  expect(baseline.status, baseline.stderr).toBe(0);
  const workflow = parse(shown(/```yml\n(# \.github\/workflows\/protocol\.yml[^`]*)```/)) as {
    readonly jobs: { readonly protocol: { readonly steps: readonly { readonly run?: string }[] } };
  };
  // beforeAll stands for the first one.
  const [install, ...steps] = workflow.jobs.protocol.steps.flatMap(({ run }) => run ?? []);
  expect([install, steps.length]).toEqual(['npm ci', 2]);
  for (const step of steps) expect([step, ran(step).status]).toEqual([step, 0]);
  const mine = readFileSync(join(app, 'mine.ts'), 'utf8');
  const slower = mine.replace('sizes[Math.floor(sizes.length / 2)]', 'sizes.at(-1)');
  expect(slower).not.toBe(mine);
  writeFileSync(join(app, 'mine.ts'), slower);
  const { status, stdout } = ran(steps.at(-1) ?? '');
  expect(status).toBe(2);
  expect(stdout).toMatch(/^REGRESSED\n.* mine commit\.p50: /m);
});

test('bad input is answered with exit code 3', async () => {
  expect(await lab('run', 'no-such-file.yaml')).toMatchObject({
    code: 3,
    stderr: expect.stringMatching(/^error: /) as string,
  });
});
