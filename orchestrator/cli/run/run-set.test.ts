// `lab run FOLDER`: one table of all its experiments, with what broke, and what could not run.

import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runLab } from '../../../test/lab-in-process.ts';

const folder = mkdtempSync(join(tmpdir(), 'lab-set-'));
afterAll(() => rmSync(folder, { recursive: true }));

const experiment = (name: string, more: string) =>
  `name: ${name}\nprotocols: [stick]\nnodes: 3\nload: { rate: 20/s, timeout: 1s }\n` +
  `run: { warmup: 0s, measure: 1s, settle: 1s }\n${more}`;

mkdirSync(join(folder, 'mine'));
writeFileSync(join(folder, 'mine/a.yaml'), experiment('calm', 'expect: { errors: below 1 }\n'));
writeFileSync(join(folder, 'mine/b.yaml'), experiment('hasty', 'expect: { commit.p50: below 1us }\n'));
writeFileSync(join(folder, 'mine/c.yaml'), experiment('joined', 'faults: [{ at: 0s, remove-node: n3 }]\n'));
writeFileSync(join(folder, 'mine/notes.txt'), 'no experiment');

test('each protocol has a column, and what broke or was left out is explained', async () => {
  const { code, stdout } = await runLab(folder, ['run', 'mine', 'paxos', 'yasp']);
  expect(code).toBe(2);
  const rows = stdout.split('\n');
  expect(rows.slice(0, 5).map((row) => row.split(/  +/))).toEqual([
    ['experiment', 'paxos', 'yasp'],
    [expect.stringMatching(/^─+$/)],
    ['calm', 'ok', 'ok'],
    ['hasty', 'missed', 'missed'],
    ['joined', 'ok', '–'],
  ]);
  expect(stdout).toMatch(/\nhasty\nmissed {3}paxos on sim: commit\.p50 is [\d.]+ ms, expected below 0\.001 ms\n/);
  expect(stdout).toMatch(/\nreport {3}results\/mine-[^/]+\/hasty-[^/]+\/report\.html\n/);
  expect(stdout.replace(/\s+/g, ' ')).toContain(
    'left out yasp of joined: mine/c.yaml:6:33: faults.0.remove-node: yasp cannot change its members',
  );
  const [results = ''] = readdirSync(join(folder, 'results'));
  expect((await runLab(folder, ['clean', '--results', '--older-than', '0s', '--dry-run'])).stdout).toContain(results);
  expect(readdirSync(join(folder, 'results', results)).map((name) => name.replace(/-.*/, ''))).toEqual([
    'calm',
    'hasty',
    'joined',
  ]);
});

test('its document has one for each experiment', async () => {
  const { code, stdout } = await runLab(folder, ['run', 'mine', '--json', '--set', 'expect.commit.p50=above 1us']);
  expect(code).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({
    folder: 'mine',
    experiments: [
      { experiment: 'calm', groups: [{ label: 'stick' }] },
      { experiment: 'hasty' },
      { experiment: 'joined' },
    ],
    leftOut: [],
  });
});

test.each([
  [['run', '.'], '. has no experiments'],
  [['run', 'mine', 'rafd'], 'unknown protocol'],
  [['run', 'mine', '--open'], '--open is for one experiment, and mine is a folder'],
])('%j is refused', async (argv, message) => {
  const { code, stderr } = await runLab(folder, argv);
  expect(code).toBe(3);
  expect(stderr).toContain(message);
});
