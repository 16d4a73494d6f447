// From one experiment file to the pictures of a paper: phases, processors, plots and the folder of an artifact.

import { execFileSync } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { BUILTINS } from '../orchestrator/builtins.ts';
import type { Picture } from '../orchestrator/cli/json-documents.ts';
import type { Plan } from '../orchestrator/kinds.ts';
import { estimateOf } from '../orchestrator/report/plots/style.ts';
import { fitCosts } from '../orchestrator/studies/calibration.ts';
import type { CpuCosts } from '../sim/processor.ts';
import { runLab } from './lab-in-process.ts';
import { simulatorOf } from './simulated.ts';
import { ROOT } from './tree.ts';

const folder = mkdtempSync(join(tmpdir(), 'lab-papers-'));
afterAll(() => rmSync(folder, { recursive: true }));
const { plansOf, run } = simulatorOf(BUILTINS);
const planOf = (lines: string) => plansOf(`name: a\nprotocols: [raft]\n${lines}`)[0] as Plan;
const read = (file: string) => readFileSync(join(folder, file), 'latin1');

test.each([
  ['load: { value: 1MiB }', /a.yaml:3:.*too large/],
  ['load: { value: 9B..1B }', /no size of values/],
  ['load: { keys: { count: 5, distribution: zipf } }', /no distribution of keys/],
  ['load: { keys: many }', /no number of keys/],
  ['phases: [{ name: a, for: 1s, faults: [{ crash: n9 }] }]', /a.yaml:3:39.*no node or region "n9"/],
  ['phases: [{ name: a, for: 1s, faults: [{ crash: n1, at: 1s }] }]', /its phase is over/],
  ['phases: [{ name: a, for: 1s }, { name: a, for: 1s }]', /a second phase/],
  ['phases: [{ name: a, for: 1s }]\nrun: { measure: 5s }', /the phases take 1s/],
  ['plots: [{ kind: sweep }]', /needs a swept value/],
  ['plots: [{ kind: regions, figure: outage }]', /regions cannot show "outage"/],
  ['sweep: { nodes: [3] }\nplots: [{ kind: cdf, where: { nodes: 4 } }]', /no run has nodes: 4/],
])('%s is refused', (lines, problem) => {
  expect(() => planOf(lines)).toThrow(problem);
});

test('a fault lasts as long as its phase, and shows in the figures of that phase alone', async () => {
  const plan = planOf(`load: { rate: 20/s }
phases:
  - { name: before, for: 2s }
  - { name: slow, for: 2s, rest: 1s, faults: [{ slow-disk: all, fsync: 30ms }] }
  - { name: after, for: 2s }`);
  expect([plan.measureMs, ...plan.schedule.map(({ atMs }) => atMs - plan.warmupMs)]).toEqual([7000, 2000, 4000]);
  const { phases = [] } = await run(plan);
  expect(phases.map(({ metrics }) => (metrics['commit.p50']?.value ?? 0) > 30)).toEqual([false, true, false]);
});

describe('processors', () => {
  const saturated = async (cpu: CpuCosts, value: string, nodes = 3) => {
    const plan = planOf(`nodes: ${nodes}\nleader: n1\nrun: { warmup: 300ms, measure: 1s }
load: { rate: max, connections: 8, target: leader, reads: 0%, value: ${value} }`);
    return (await run({ ...plan, cpu, fsyncMs: 0.01 })).metrics['throughput']?.value ?? 0;
  };

  test('a lone node is full when requests and replies take all its time', async () => {
    expect((await saturated({ messageMs: 1, kilobyteMs: 0 }, '16B', 1)) / 500).toBeCloseTo(1, 1);
    expect((await saturated({ messageMs: 0, kilobyteMs: 0.2 }, '10kB', 1)) / 500).toBeCloseTo(1, 1);
  });

  test('calibration finds costs that predict a size which it has not seen', async () => {
    const both = async (cpu: CpuCosts) => ({ small: await saturated(cpu, '16B'), large: await saturated(cpu, '4KiB') });
    const hidden = { messageMs: 0.2, kilobyteMs: 0.15 };
    const found = await fitCosts(await both(hidden), both);
    expect((await saturated(found, '1KiB')) / (await saturated(hidden, '1KiB'))).toBeCloseTo(1, 1);
  });
});

test('a mark is the median of the runs and its line their range, which a single run does not have', () => {
  const of = (...values: number[]) => estimateOf(values.map((value) => ({ value, unit: 'ms', bound: '=' })));
  expect(of(12, 900, 10)).toMatchObject({ value: 12, low: 10, high: 900, runs: 3 });
  expect(of(12)).toMatchObject({ value: 12, low: null, high: null });
});

describe('lab plot', () => {
  type Row = { readonly [column: string]: unknown };
  const valuesOf = (name: string) =>
    (JSON.parse(read(`out/${name}.vl.json`)) as { data: { values: Row[] } }).data.values;
  const EXPERIMENT = `name: small
protocols: [raft]
nodes: 3
network: { wan: aws-5 }
cpu: { message: 5ms }
load: { retry: 5s }
run: { warmup: 1s, repeat: 2 }
phases: [{ name: "<b>calm", for: 2s }, { name: slow, for: 2s, faults: [{ slow-disk: n3 }] }]
sweep: { load.rate: [10/s, 200/s], disk.fsync: [1ms, 9ms] }
`;
  let results: string[] = [];
  let said = '';
  beforeAll(async () => {
    writeFileSync(join(folder, 'small.yaml'), EXPERIMENT);
    for (const repeat of ['1', '2']) await runLab(folder, ['run', 'small.yaml', '--repeat', repeat]);
    results = globSync('results/*', { cwd: folder });
    said = (await runLab(folder, ['plot', ...results, '--pdf', 'out', '--svg', 'out', '--png', 'out'])).stderr;
  });

  test('draws every kind that fits, with its legend, within a column, and with the command inside', () => {
    const curves = ['throughput-latency@fsync=1ms', 'throughput-latency@fsync=9ms'];
    for (const name of ['cdf', 'regions', 'timeline', 'phases', 'surface', ...curves]) {
      for (const ending of ['pdf', 'svg', 'png', 'vl.json'])
        expect(read(`out/${name}.${ending}`)).toContain('lab plot ');
      expect(read(`out/${name}.svg`)).toContain('>raft</text>');
      expect(Number(/width="([\d.]+)pt"/.exec(read(`out/${name}.svg`))?.[1])).toBeLessThan(250);
      expect(read(`out/${name}.pdf`)).toContain('/FontFile2');
    }
    expect(read('out/phases.svg')).toContain('>&lt;b&gt;calm</text>');
  });

  test('--json names the files that were written', async () => {
    const { stdout } = await runLab(folder, ['plot', ...results, '--svg', 'named', '--json']);
    const { pictures, figures } = JSON.parse(stdout) as { pictures: Picture[]; figures: string[] };
    const paths = [...pictures.flatMap(({ path, specification }) => [path, specification]), ...figures];
    expect(paths.sort()).toEqual(globSync('named/*', { cwd: folder }).sort());
    expect(pictures.map(({ name }) => name)).toContain('cdf');
  });

  test('a point is the median of the runs in the table, each simulation counts once, and overload is marked', () => {
    expect(said).toBe('left out 4 of 12 runs: later ones take their place\n');
    const wanted = { 'load.rate': '10', 'disk.fsync': '1', figure: 'commit.p50', region: '', phase: '' };
    const [low = 0, high = 0] = parse<Row>(read('out/figures.csv'), { columns: true })
      .filter((row) => Object.entries(wanted).every(([column, value]) => row[column] === value))
      .map((row) => Number(row['value']))
      .sort((a, b) => a - b);
    expect(valuesOf('throughput-latency@fsync=1ms')).toMatchObject([
      { value: low, low, high, runs: 2, isOverloaded: false },
      { isOverloaded: true },
    ]);
    expect(read('out/regions.svg')).toContain('median and range of 2 runs');
  });

  test('takes other plots from a file, and a distribution with unanswered commands ends below 100 %', async () => {
    const plots =
      '[{ kind: cdf, name: full, where: { load.rate: 200/s, disk.fsync: 1000us } }, ' +
      '{ kind: sweep, x: disk.fsync }]';
    writeFileSync(join(folder, 'other.yaml'), `${EXPERIMENT}plots: ${plots}`);
    await runLab(folder, ['plot', ...results, '--plots', 'other.yaml', '--svg', 'out']);
    const ends = (name: string) => valuesOf(name).filter((row) => row['share'] === 100).length;
    expect([ends('cdf'), ends('full')]).toEqual([3, 0]);
    expect(read('out/sweep@rate=10_s.svg')).toContain('disk.fsync (ms)');
  });
});

test('the script of a new paper makes every picture that its README names', async () => {
  expect((await runLab(folder, ['new', 'paper', 'my-paper', '--out', 'my paper'])).code).toBe(0);
  const small = ['--repeat', '1', '--set', 'protocols=[raft]', '--set', 'load.rate=5/s'];
  execFileSync(join(folder, 'my paper/run.sh'), small, {
    env: { ...process.env, LAB: join(ROOT, 'lab') },
    stdio: 'pipe',
  });
  const pictures = read('my paper/README.md').match(/figures\/\S+\.svg/g) ?? [];
  expect(pictures.map((picture) => read(`my paper/${picture}`).slice(0, 4))).toEqual(Array(5).fill('<svg'));
});
