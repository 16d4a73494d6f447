// The tree keeps its own rules: header comments, short lines, protocol names only in their own files, plants that
// match, pages that name everything in the registries, links that lead somewhere, and experiments that parse.

import { readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { PROTOCOLS } from '../node/protocols.ts';
import { BUILTINS } from '../orchestrator/builtins.ts';
import { parseExperiment } from '../orchestrator/experiment/experiment.ts';
import { deadLinks, reachedFrom, readPages } from './pages.ts';
import { replaced } from './planting.ts';
import { PLANTS } from './plants/all.ts';
import { projectFiles, ROOT } from './tree.ts';

const files = projectFiles();
const textOf = (file: string) => readFileSync(join(ROOT, file), 'utf8');
const sources = files.filter((file) => file.endsWith('.ts'));

test('every source opens with a comment that says what it is', () => {
  const bare = sources.filter((file) => !/^(#!.*\n)?\/[/*]/.test(textOf(file)));
  expect(bare).toEqual([]);
});

test('no line of a source is over 120 columns', () => {
  const long = files
    .filter((file) => /\.(ts|mjs)$/.test(file))
    .flatMap((file) =>
      textOf(file)
        .split('\n')
        .flatMap((line, index) => (line.length > 120 ? `${file}:${index + 1}` : [])),
    );
  expect(long).toEqual([]);
});

test('no file of the tree names a machine or a registry', () => {
  const named = files.filter(
    (file) =>
      !file.startsWith('test/histories/') &&
      /(?<![\w.])\/(work|farm)\/|registry\.npmjs|\.pypi\.org|deb\.debian/.test(textOf(file)),
  );
  expect(named.filter((file) => file !== 'test/tidy.test.ts')).toEqual([]);
});

test('commands print only through the functions that make escape codes visible', () => {
  const direct = sources.filter(
    (file) =>
      file.startsWith('orchestrator/cli/') &&
      !/(\.test|\/worker|shared\/terminal)\.ts$/.test(file) &&
      /process\.std(out|err)\.write\(|console\./.test(textOf(file)),
  );
  expect(direct).toEqual([]);
});

describe('every planted error fits its source', () => {
  test.each(Object.entries(PLANTS))('%s', (_, plants) => {
    const misfits = plants.flatMap((plant) => {
      try {
        stripTypeScriptTypes(replaced(textOf(plant.file), plant));
        return [];
      } catch (error) {
        return `${plant.error}: ${(error as Error).message}`;
      }
    });
    expect(misfits).toEqual([]);
  });
});

/** Comments may explain by example; code may not depend on a protocol's name. */
function withoutComments(source: string): string {
  return source.replaceAll(/\/\*[\s\S]*?\*\//g, '').replaceAll(/(^|[^:'"`])\/\/.*$/gm, '$1');
}

test('a protocol is named only in its own files, its own commands, the registry, tests and benches', () => {
  const names = new RegExp(`\\b(${PROTOCOLS.map(({ name }) => name).join('|')})\\b`, 'i');
  const allowed = (file: string) =>
    file.startsWith('node/protocols/') ||
    file === 'node/registry.ts' ||
    file.startsWith('orchestrator/cli/protocol/') ||
    // It names the folders in which earlier releases have left logs.
    file === 'orchestrator/runners/services/cluster-file.ts' ||
    /\.test\.ts$|^test\/|^bench\//.test(file);
  expect(PROTOCOLS.length).toBeGreaterThanOrEqual(3);
  expect(sources.filter((file) => !allowed(file) && names.test(withoutComments(textOf(file))))).toEqual([]);
});

test('a protocol imports nothing of another protocol', () => {
  const crossing = files
    .filter((file) => /^node\/protocols\/[^/]+\.ts$/.test(file) && !file.endsWith('.test.ts'))
    .flatMap((file) => [...textOf(file).matchAll(/from '(\.\/[^']+)'/g)].map((match) => `${file} imports ${match[1]}`))
    .filter((line) => {
      const [, own, other] = /^node\/protocols\/([\w-]+)\.ts imports \.\/([\w-]+)/.exec(line) ?? [];
      return other?.startsWith(own ?? '') !== true;
    });
  expect(crossing).toEqual([]);
});

test('what is particular to one Docker daemon is in one file', () => {
  expect(
    sources.filter((file) => /^import (?!type ).* from 'dockerode'|import\('dockerode'/m.test(textOf(file))),
  ).toEqual(['orchestrator/runners/docker/engine.ts']);
});

describe('every experiment parses', () => {
  const experiments = files.filter((file) => file.startsWith('experiments/') && file.endsWith('.yaml'));
  test.each(experiments)('%s', (file) => {
    expect(parseExperiment(textOf(file), file, BUILTINS).name).toMatch(/^[a-z]/);
  });
  test('there are some', () => expect(experiments.length).toBeGreaterThanOrEqual(5));
});

describe('every protocol and every fault has its place', () => {
  /** Returns the names that the table under a marker comment links. */
  const linked = (page: string, marker: string) => {
    const [, table = ''] = new RegExp(`<!-- ${marker} -->\\n((?:\\|.*\\n)+)`).exec(textOf(page)) ?? [];
    return [...table.matchAll(/\[`([\w-]+)`\]\(/g)].map(([, name = '']) => name).sort((a, b) => a.localeCompare(b));
  };
  test.each([
    ['README.md', 'protocols', PROTOCOLS.map(({ name }) => name)],
    ['docs/faults.md', 'faults', BUILTINS.faults.map(({ name }) => name)],
  ])('in %s', (page, marker, names) => {
    expect(linked(page, marker)).toEqual([...names].sort((a, b) => a.localeCompare(b)));
  });
});

describe('the pages', () => {
  const pages = readPages();
  test('every relative link leads to a file, and to a heading where it names one', () => {
    expect(pages.size).toBeGreaterThan(30);
    expect(deadLinks(pages)).toEqual([]);
  });
  test('a dead link is seen', () => {
    const planted = new Map([
      [
        'docs/a.md',
        '# One `two`, 3\n# Twice\n# Twice\n[](#one-two-3) [](#twice-1) [x](#twice-2) [x](gone.md) ' +
          '[x](../README.md#gone) [x](../node/) [x](https://gone.example)\n```\n[x](gone)\n```\n',
      ],
      ['README.md', ''],
    ]);
    expect(deadLinks(planted)).toEqual(['docs/a.md: #twice-2', 'docs/a.md: gone.md', 'docs/a.md: ../README.md#gone']);
  });
  test('whoever begins at the README finds every page under docs/', () => {
    const reached = reachedFrom('README.md', pages);
    expect([...pages.keys()].filter((page) => page.startsWith('docs/') && !reached.has(page))).toEqual([]);
  });
});

test('each decision has a number of its own, and the list names it', () => {
  const decisions = files.filter((file) => /^docs\/adr\/\d{4}-/.test(file));
  const numbers = decisions.map((file) => /(\d{4})-/.exec(file)?.[1] ?? '');
  expect(new Set(numbers).size).toBe(decisions.length);
  const list = textOf('docs/adr/README.md');
  for (const [index, file] of decisions.entries()) {
    expect(list).toContain(`[${numbers[index]}](${file.replace('docs/adr/', '')})`);
    expect(textOf(file)).toMatch(new RegExp(`^# ${numbers[index]} `));
  }
});
