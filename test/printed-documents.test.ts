// What commands print with --json fits the schema that docs/json.md promises. runLab() compares the documents; here are
// the commands that no other test of `npm test` asks for one.

import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Command } from 'commander';
import { afterAll, describe, expect, test } from 'vitest';
import type { JsonDocuments } from '../orchestrator/cli/json-documents.ts';
import { createProgram } from '../orchestrator/cli/program.ts';
import { commandsIn, type Definitions, SCHEMA_FILE } from '../orchestrator/cli/schema/document-schema.ts';
import { runLab } from './lab-in-process.ts';
import { checkPrinted, misfitsOf } from './printed-documents.ts';
import { ROOT } from './tree.ts';

const folder = mkdtempSync(join(tmpdir(), 'lab-json-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function printed<C extends keyof JsonDocuments>(...words: readonly [C, ...string[]]): Promise<JsonDocuments[C]> {
  const { stdout, stderr } = await runLab(folder, [...words, '--json']);
  expect(stdout, stderr).toMatch(/^\{\n {2}"version": 1,\n/);
  return JSON.parse(stdout) as JsonDocuments[C];
}

/** The words of all commands that take --json. */
function commandsWithJson(command: Command, above: readonly string[] = []): readonly string[] {
  return command.commands.flatMap((one) => {
    const words = [...above, one.name()];
    return [
      ...(one.options.some(({ long }) => long === '--json') ? [words.join(' ')] : []),
      ...commandsWithJson(one, words),
    ];
  });
}

test('every command with --json has a schema, and a place in docs/json.md', () => {
  const program = createProgram({ stop: { requested: false }, exit: () => undefined });
  const commands = [...commandsWithJson(program), 'protocol ccf scenario', 'protocol yasp check'];
  const { definitions } = JSON.parse(readFileSync(join(ROOT, SCHEMA_FILE), 'utf8')) as {
    readonly definitions: Definitions;
  };
  expect(commandsIn(definitions).toSorted()).toEqual(commands.toSorted());
  const page = readFileSync(join(ROOT, 'docs/json.md'), 'utf8');
  expect(commands.filter((command) => !page.includes(`\`lab ${command}\``))).toEqual([]);
});

test('run, and what reads its results', async () => {
  const load = ['--wan', 'aws-5', '--rate', '20/s', '--repeat', '2', '--seed', '1', '--set', 'run.measure=4s'];
  const faults = ['--fault', 'crash:leader@1s,for=1s', '--fault', 'crash:any-follower@3s,for=500ms'];
  const run = await printed('run', 'raft', 'stick', '--on', 'sim', ...load, ...faults, '--out', '.');
  expect(run).toMatchObject({ summaries: { length: 4 }, groups: { length: 2 } });
  const results = globSync('*Z', { cwd: folder })[0] ?? '';
  const document = await printed('compare', results);
  expect(document.pairs[0]?.rows.length).toBeGreaterThan(0);
  expect((await printed('replay', results)).summaries).toHaveLength(4);
});

test('wan, about all networks, one of them, and what was measured', async () => {
  expect(await printed('wan')).toHaveProperty('networks');
  expect(await printed('wan', 'leo-satellite')).toHaveProperty('network.links');
  expect(await printed('wan', 'lan', '--measure', '--on', 'sim')).toHaveProperty('measured');
});

test('explore and reproduce', async () => {
  const bounds = ['--nodes', '3', '--commands', '1', '--depth', '4'];
  expect((await printed('explore', '--protocol', 'raft', ...bounds)).result.states).toBeGreaterThan(1);
  expect((await printed('reproduce')).tables.length).toBeGreaterThan(1);
});

describe('a document that does not fit is found', () => {
  const fault = { version: 1, name: 'crash', nodes: ['n1'], endsAfterMs: null };

  test.each([
    ['a field that the schema lacks', { ...fault, planted: 1 }, 'must NOT have additional properties'],
    ['a field that is missing', { ...fault, nodes: undefined }, "must have required property 'nodes'"],
    ['another kind of value', { ...fault, endsAfterMs: 'never' }, '/endsAfterMs must be number,null'],
  ])('%s', (_, planted, problem) => {
    expect(misfitsOf('fault', fault)).toEqual([]);
    const text = JSON.stringify(planted);
    expect(misfitsOf('fault', JSON.parse(text))[0]).toContain(problem);
    expect(() => checkPrinted(['fault', 'crash', 'n1', '--json'], text)).toThrow(problem);
  });
});
