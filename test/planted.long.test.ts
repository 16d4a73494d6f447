// A sample of the table that `lab hunt --planted` makes, and proof that the survey can fail.

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { readRows, withSection } from './page-sections.ts';
import { runPlantJob } from './plant-jobs.ts';
import { type Survey, survey, UNTRIED } from './planted-survey.ts';
import { cellsOf, cellsOnPage, complaint, endedByTime, isFound, sectionOf, tableOf } from './planted-table.ts';
import { PLANTS } from './plants/all.ts';
import type { Plant } from './plants/plant.ts';
import { ROOT } from './tree.ts';

/** One of the errors is first found by seed 72. Any change of how cases are drawn moves that. */
const LIMITS = { seeds: 300, cpuSeconds: 300 };

test.each([
  ['raft', 'a voter votes twice in a term'],
  ['raft', 'the commit index passes what the message verified'],
  ['paxos', 'an acceptor accepts below its promise'],
  ['stick', 'report: a report promises nothing'],
])('%s: %s: hunts find it, and its scenario notices', async (protocol, error) => {
  const plant = PLANTS[protocol]?.find((known) => known.error === error) as Plant;
  const [found] = (await survey(protocol, [plant], LIMITS)) as [Survey];
  expect(complaint(plant, found)).toBeNull();
  expect(found.hunt?.found?.checks).not.toEqual([]);
  expect(tableOf([cellsOf({ plant, found })]).at(-1)).toContain(`| ${found.hunt?.seeds} |`);
});

test('a process that somebody ends says nothing about its errors', async () => {
  const childOf = () =>
    readFileSync(`/proc/${process.pid}/task/${process.pid}/children`, 'utf8')
      .trim()
      .split(' ')
      .map(Number)
      .find((pid) => pid > 0 && readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('plant.ts'));
  const job = runPlantJob({
    protocol: 'raft',
    cases: [{ replacements: [] }],
    trials: [{ by: 'hunt', seeds: 10_000, cpuSeconds: null }],
    untilNoticed: true,
    mostCpuSeconds: 600,
  });
  const ended = expect(job).rejects.toThrow(/ended by SIGTERM/);
  let child: number | undefined;
  while ((child = childOf()) === undefined) await setTimeout(20);
  process.kill(child, 'SIGTERM');
  await ended;
});

test('an error that nothing finds, or not as it is said, is complained about', async () => {
  const text = 'votes.votedFor = entry.votedFor;';
  const nothing: Plant = { error: 'none', file: '/node/protocols/raft/server.ts', from: text, to: text };
  const [found] = (await survey('raft', [nothing], { seeds: 2, cpuSeconds: 30 })) as [Survey];
  expect(isFound(found)).toBe(false);
  expect(complaint(nothing, found)).toMatch(/nothing finds it/);
  const noticed = { ...found, scenarios: ['split-vote'] };
  expect(complaint({ ...nothing, scenario: 'figure-8' }, noticed)).toMatch(/figure-8 does not notice it/);
  expect(complaint(nothing, noticed)).toMatch(/note why/);
  expect(complaint({ ...nothing, beyondHunts: 'nobody casts a vote' }, noticed)).toBeNull();
  await expect(survey('raft', [{ ...nothing, from: 'no such text' }], LIMITS)).rejects.toThrow(
    /none: cannot be tried: .*occurs 0 times/,
  );
});

test('seeds that are asked for are all hunted; a hunt that its time ends says so', async () => {
  const text = 'votes.votedFor = entry.votedFor;';
  const nothing: Plant = { error: 'none', file: '/node/protocols/raft/server.ts', from: text, to: text };
  const [asked, timed] = [
    { seeds: 3, cpuSeconds: null },
    { seeds: 100_000, cpuSeconds: 1 },
  ];
  const known = [{ ...UNTRIED, scenarios: [] }];
  const all = await survey('raft', [nothing], asked, { known });
  expect([all[0]?.hunt?.seeds, endedByTime(all, asked)]).toEqual([3, null]);
  expect(endedByTime(await survey('raft', [nothing], timed, { known }), timed)).toMatch(
    /^1 of the hunts ended after 1 s of CPU time, before seed 100000/,
  );
});

test('rows that stand on the page come back as they were, with their summary', () => {
  const page = readFileSync(join(ROOT, 'docs/measurements/planted-errors.md'), 'utf8');
  for (const protocol of Object.keys(PLANTS)) {
    const rows = readRows('planted-errors.md', `planted ${protocol}`).map(cellsOnPage);
    expect(rows).toHaveLength(PLANTS[protocol]?.length ?? 0);
    expect(withSection(page, `planted ${protocol}`, sectionOf(rows))).toBe(page);
  }
});

test('the page has a row for each planted error, and no other', () => {
  const page = readFileSync(join(ROOT, 'docs/measurements/planted-errors.md'), 'utf8');
  for (const [protocol, plants] of Object.entries(PLANTS)) {
    const [, section = ''] =
      new RegExp(`<!-- planted ${protocol} -->\\n([\\s\\S]*?)<!-- end of planted ${protocol} -->`).exec(page) ?? [];
    const rows = section
      .split('\n')
      .filter((line) => line.startsWith('| '))
      .slice(1);
    expect(
      rows.map((row) =>
        row
          .split(' | ')[0]
          ?.slice(2)
          .replace(/ \([\w.]+: [^|]*\)$/, ''),
      ),
    ).toEqual(plants.map(({ error }) => error.replace(/ \([\w.]+: [^|]*\)$/, '')));
  }
  expect(() => withSection('# page\n', 'planted raft', [])).toThrow(/has no section between/);
});

test('bad flags are answered with a line and a remedy', () => {
  const lab = (...argv: readonly string[]) =>
    spawnSync(join(ROOT, 'lab'), ['hunt', '--planted', ...argv], { encoding: 'utf8' });
  for (const [argv, said] of [
    [['--protocol', 'rafd'], /^error: --protocol rafd: is none of raft, .*\n {2}hint: did you mean raft\?/],
    [['--json'], /^error: option '--planted' cannot be used with option '--json'\n {2}hint: /],
  ] as const) {
    const { status, stderr } = lab(...argv);
    expect(stderr).toMatch(said);
    expect(status).toBe(3);
  }
});
