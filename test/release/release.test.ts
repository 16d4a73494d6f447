// What people stored with earlier versions and wrote for them works: samples of each, made by them (README.md).

import { execFileSync } from 'node:child_process';
import {
  cpSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Command } from 'commander';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Json } from '../../node/contract.ts';
import { nextConfig } from '../../node/host/compose-config.ts';
import { BUILTINS } from '../../orchestrator/builtins.ts';
import { readEntry } from '../../orchestrator/cli/hunt/corpus.ts';
import type { SceneRow } from '../../orchestrator/cli/json-documents.ts';
import { createProgram } from '../../orchestrator/cli/program.ts';
import { parseExperiment } from '../../orchestrator/experiment/experiment.ts';
import { makePlans } from '../../orchestrator/experiment/plan.ts';
import type { Action, Summary } from '../../orchestrator/kinds.ts';
import { filesBeside } from '../../orchestrator/runners/experiment-files.ts';
import { labIn } from '../lab-command.ts';
import { Processes } from '../processes.ts';
import { ROOT } from '../tree.ts';

const folder = mkdtempSync(join(tmpdir(), 'lab-release-'));
const ARCHIVE = join(import.meta.dirname, 'stored-0.1.0.tar.gz');
const jsonOf = (file: string) => JSON.parse(readFileSync(join(folder, file), 'utf8')) as Json;

beforeAll(() => {
  execFileSync('tar', ['-xzf', ARCHIVE, '-C', folder]);
  mkdirSync(join(folder, 'cf668f3'));
  execFileSync('tar', ['-xzf', join(import.meta.dirname, 'stored-cf668f3.tar.gz'), '-C', join(folder, 'cf668f3')]);
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'plugins/node_modules'));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test.each([
  ['results', 7],
  ['cf668f3/results', 6],
])('%s: every metric and verdict is made again from their events, and is the same', async (stored, folders) => {
  const results = readdirSync(join(folder, stored)).map((name) => join(stored, name));
  expect(results).toHaveLength(2);
  const { code, stdout, stderr } = await labIn(folder, ['verify', ...results, '--json']);
  expect([code, stderr]).toEqual([0, '']);
  expect((JSON.parse(stdout) as { readonly folders: readonly unknown[] }).folders).toHaveLength(folders);
  const reported = await labIn(folder, ['report', ...results]);
  expect([reported.code, reported.stderr]).toEqual([0, '']);
});

test('a baseline of the gate is compared with today', async () => {
  const argv = ['gate', '--sim', '--experiments', 'gate', '--baselines', 'baselines'];
  const { code, stdout, stderr } = await labIn(folder, argv);
  // 2: a figure may have got worse since; the baseline was read all the same.
  expect([0, 2], stderr).toContain(code);
  expect(stdout).toContain('gate-small');
});

describe('the corpus of the hunt', () => {
  const cases = () => globSync('corpus/*/*.json', { cwd: folder });
  test('each case can be repeated', () => {
    expect(cases()).toHaveLength(9);
    for (const file of cases()) expect(readEntry(join(folder, file), BUILTINS)).toHaveProperty('hunted');
  });
});

describe('the experiment files', () => {
  /** What all runners can do together: the question is whether the file is understood. */
  const everything: ReadonlySet<Action['type']> = { has: () => true } as unknown as ReadonlySet<Action['type']>;

  test('each becomes plans', () => {
    const files = globSync('experiments/**/*.yaml', { cwd: folder });
    expect(files).toHaveLength(64);
    for (const file of files) {
      const path = join(folder, file);
      const experiment = parseExperiment(readFileSync(path, 'utf8'), file, BUILTINS, [], filesBeside(path));
      const plans = makePlans(experiment, { runner: 'sim', supports: everything });
      expect(plans.length, file).toBeGreaterThan(0);
    }
  });
});

test('plug-ins of each kind run in an experiment', async () => {
  const argv = ['run', 'blink.yaml', '--plugin', './mine.ts', '--plugin', './nouns.ts', '--sink', 'tally', '--json'];
  const { code, stdout, stderr } = await labIn(join(folder, 'plugins'), [...argv, '--on', 'sim']);
  expect(code, stderr).toBe(0);
  const { summaries } = JSON.parse(stdout) as { readonly summaries: readonly Summary[] };
  expect(summaries[0]?.verdicts.find(({ check }) => check === 'answers')?.because).toMatch(/^\d\d+ answers$/);
});

test('a plug-in that conformed still does: a newer requirement that it has not claimed is a finding', async () => {
  cpSync(join(import.meta.dirname, 'chain-plugin.ts'), join(folder, 'plugins/chain.ts'));
  const argv = ['conform', 'chain', '--plugin', './chain.ts', '--seed', '1', '--json'];
  const { code, stdout, stderr } = await labIn(join(folder, 'plugins'), argv);
  expect(code, stderr).toBe(0);
  const { rows } = JSON.parse(stdout) as { readonly rows: readonly SceneRow[] };
  expect(rows.filter(({ found }) => found.length > 0).map(({ scene }) => scene)).toEqual([
    expect.stringContaining('one link'),
  ]);
});

type Words = {
  readonly name: string;
  readonly aliases: readonly string[];
  readonly arguments: readonly { readonly required: boolean; readonly variadic: boolean }[];
  readonly flags: readonly string[];
  readonly commands: readonly Words[];
};

/** What the old words of a command can say that today's cannot. */
function missingIn(old: Words, today: Command | undefined, path = old.name): readonly string[] {
  if (today === undefined) return [path];
  const shapes = today.options.map(({ flags }) => flags.replaceAll(/<[^>]*>/g, '<>').replaceAll(/\[[^\]]*\]/g, '[]'));
  const { registeredArguments: args } = today;
  return [
    ...old.aliases.filter((alias) => !today.aliases().includes(alias)).map((alias) => `${path}, called ${alias}`),
    ...old.flags.filter((flag) => !shapes.includes(flag)).map((flag) => `${path} ${flag}`),
    ...old.arguments.flatMap(({ variadic }, at) =>
      args[at] !== undefined && (args[at].variadic || !variadic) ? [] : [`${path}, argument ${at + 1}`],
    ),
    ...args.flatMap(({ required }, at) =>
      required && old.arguments[at]?.required !== true ? [`${path} without argument ${at + 1}`] : [],
    ),
    ...old.commands.flatMap((command) => {
      const named = today.commands.find((each) => each.name() === command.name);
      return missingIn(command, named, `${path} ${command.name}`);
    }),
  ];
}

describe('the command line', () => {
  const today = () => createProgram({ stop: { requested: false }, exit: () => undefined });
  const old = () => jsonOf('commands.json') as unknown as Words;

  test('every command still takes its arguments and flags', () => {
    expect(old().commands.length).toBeGreaterThan(25);
    expect(missingIn(old(), today())).toEqual([]);
  });

  test('a flag that is gone is seen', () => {
    const [first, ...others] = old().commands;
    const planted = { ...old(), commands: [{ ...(first as Words), flags: ['--gone <>'] }, ...others] };
    expect(missingIn(planted, today())).toEqual(['lab run --gone <>']);
  });
});

/** Paths of the old document that the new one lacks. Lists are compared by their first elements. */
function goneFrom(old: Json | undefined, today: Json | undefined, path = ''): readonly string[] {
  if (old === null || old === undefined || typeof old !== 'object') return today === undefined ? [path] : [];
  if (typeof today !== 'object' || today === null || Array.isArray(old) !== Array.isArray(today)) return [path];
  if (Array.isArray(old))
    return old.length === 0 ? [] : goneFrom(old[0] as Json, (today as readonly Json[])[0], `${path}[0]`);
  return Object.entries(old).flatMap(([key, value]) =>
    goneFrom(value as Json, (today as { readonly [key: string]: Json })[key], `${path}.${key}`),
  );
}

describe('--json', () => {
  const simulated = 'results/stored-20261222T084424Z';
  test.each([
    ['list', ['list']],
    ['wan', ['wan', 'aws-5']],
    ['verify', ['verify', simulated]],
    ['check', ['check', `${simulated}/raft-sim-1/history.ndjson`]],
    ['compare', ['compare', simulated]],
    ['run', ['run', 'raft', '--on', 'sim', '--rate', '5/s', '--seed', '1']],
  ])('the document of lab %s has all fields', async (name, argv) => {
    const { code, stdout, stderr } = await labIn(folder, [...argv, '--json']);
    expect(code, stderr).toBe(0);
    expect(goneFrom(jsonOf(`json/${name}.json`), JSON.parse(stdout) as Json)).toEqual([]);
  });

  test('a field that is gone is seen', () => {
    expect(goneFrom({ runs: [{ a: 1, b: null }] }, { runs: [{ a: 2 }] })).toEqual(['.runs[0].b']);
  });
});

/** `put k{i mod 5} v{i}` for i = 1 … 12 was answered with ok by each of these clusters. */
const STORED = { k0: 'v10', k1: 'v11', k2: 'v12', k3: 'v8', k4: 'v9' };

/** STICK counts its rounds by the wall clock. */
const LATER = { epochMs: 1_900_000_000_000 };

describe.each([
  ['logs', STORED],
  ['cf668f3/logs', { ...STORED, f0: 'w285'.padEnd(60, '.') }],
])('the nodes in %s', (logs, stored) => {
  const clusters: Processes[] = [];
  afterAll(() => Promise.all(clusters.map((cluster) => cluster.close())));

  test.each(['raft', 'paxos', 'stick', 'yasp'])('a cluster of %s goes on with what it had stored', async (protocol) => {
    const cluster = new Processes({ folder: join(folder, logs, protocol), protocol, count: 3, change: LATER });
    clusters.push(cluster);
    await cluster.startAll();
    for (const [index, [key, value]] of Object.entries(stored).entries()) {
      const reply = await cluster.submitUntilOk(cluster.ids, { id: `later:${index + 1}`, op: { type: 'get', key } });
      expect([key, reply.value]).toEqual([key, value]);
    }
    await cluster.close();
  });
});

test('the nodes of docker-compose.yml start with the cluster that was written for them', () => {
  for (const protocol of ['raft', 'paxos', 'stick', 'yasp']) {
    const secrets = mkdtempSync(join(folder, 'secrets-'));
    cpSync(join(folder, 'cluster', `${protocol}.json`), join(secrets, 'cluster.json'));
    for (const name of ['cluster-token', 'cluster-key']) writeFileSync(join(secrets, name), 'a-secret-of-the-tests');
    const place = { secrets, kept: join(secrets, 'kept') };
    const config = nextConfig(
      'n1',
      'n1=198.18.0.11 n2=198.18.0.12 n3=198.18.0.13 n4=198.18.0.14 n5=198.18.0.15',
      place,
    );
    expect([config.protocol, config.seat.self, config.seat.life]).toEqual([protocol, 'n1', 1]);
  }
});
