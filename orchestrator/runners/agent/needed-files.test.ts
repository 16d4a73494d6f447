// Tests which files leave this machine for an agent.

import { mkdirSync, mkdtempSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { SystemSpec } from '../../systems/spec.ts';
import { neededFiles } from './needed-files.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'lab-needed-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

function write(files: { readonly [name: string]: string }): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
}

const namesOf = (files: readonly string[]) => files.map((file) => relative(folder, file)).sort();
const system = () => ({ here: join(folder, 'here'), client: {} }) as SystemSpec;

test('a plug-in takes along what it names, and nothing that only lies beside it', () => {
  const named = {
    'package.json': '{}',
    'mine.ts': `import { a } from "./lib/a.ts";\nimport 'consensus-lab/contract';\nimport 'node:fs';`,
    'lib/a.ts': `import '../mine.ts';\nimport b from 'b/x.js';\nnew URL('./table.csv', import.meta.url);`,
    'lib/table.csv': '',
    'node_modules/b/package.json': '{"dependencies":{"c":"1"}}',
    'node_modules/b/x.js': '',
    'node_modules/c/package.json': '{"dependencies":{"b":"1"}}',
  };
  write({ ...named, 'diary.txt': '', 'node_modules/consensus-lab/package.json': '{}' });
  expect(namesOf(neededFiles([join(folder, 'mine.ts')], undefined))).toEqual(Object.keys(named).sort());
});

test('a system takes along its folder, without hidden files, results, and links that lead out', () => {
  write({ 'here/bin/server': '', 'here/.env': '', 'here/results/old': '', outside: '' });
  symlinkSync('bin/server', join(folder, 'here/server'));
  symlinkSync('../outside', join(folder, 'here/link'));
  expect(namesOf(neededFiles([], system()))).toEqual(['here/bin/server', 'here/server']);
});

test('a folder that is too large is refused', () => {
  write({ 'here/film': '' });
  truncateSync(join(folder, 'here/film'), 2 ** 30 + 1);
  expect(() => neededFiles([], system())).toThrow('film the agent would get more than');
});
