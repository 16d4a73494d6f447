// Tests what is compared with what, which comparisons are refused, and what they say about figures, with simulated runs
// and altered ones.

import { beforeAll, describe, expect, test } from 'vitest';
import { REGISTRY, runPlan } from '../../../test/run-plan.ts';
import { parseExperiment } from '../../experiment/experiment.ts';
import { makePlans } from '../../experiment/plan.ts';
import { STEADY } from '../../format/latency-metrics.ts';
import type { Figure, Plan, Summary } from '../../kinds.ts';
import { curveSections } from '../../report/page/sections/curves.ts';
import { NODE_BYTES } from '../../runners/bytes.ts';
import { createSimulator } from '../../simulate.ts';
import { exclusionOf } from '../excluded-runs.ts';
import { renderComparison, saysOf } from './comparison-table.ts';
import { axesOf, curvesOf, LOADS, trajectoriesOf } from './curves.ts';
import { replacedMetrics, rowsOf, runsNeeded } from './rank-rows.ts';
import { differencesOf, type Entry, nameOf, obstaclesOf, pairsOf, type Side, subjectsOf } from './subjects.ts';

const NODE = 'v24.0.0';
let base: Summary;

beforeAll(async () => {
  const simulator = createSimulator(NODE_BYTES, () => Promise.resolve());
  const [plan] = makePlans(
    parseExperiment(
      'name: one\nprotocols: [raft]\nnodes: 3\nnetwork: { wan: lan }\nload: { rate: 20/s }\nrun: { warmup: 2s, ' +
        'measure: 3s }\n',
      'test',
      REGISTRY,
    ),
    { runner: 'sim', supports: simulator.supports },
  );
  ({ summary: base } = await runPlan(simulator, plan as Plan));
});

type Change = {
  readonly plan?: Partial<Plan>;
  readonly figures?: { readonly [name: string]: number | Figure };
  readonly summary?: Partial<Summary>;
};
const figure = (value: number | Figure): Figure =>
  typeof value === 'number' ? { value, unit: 'ms', bound: '=' } : value;
function entry({ plan = {}, figures = {}, summary = {} }: Change, node = NODE): Entry {
  const metrics = {
    ...base.metrics,
    ...Object.fromEntries(Object.entries(figures).map(([name, value]) => [name, figure(value)])),
  };
  return { node, folder: 'folder', summary: { ...base, ...summary, metrics, plan: { ...base.plan, ...plan } } };
}
const side = (name: string, entries: readonly Entry[]): Side => ({ name, entries });
const pairOf = (left: readonly Entry[], right: readonly Entry[]) => {
  const sides = [side('left', left), side('right', right)];
  return pairsOf(subjectsOf(sides), sides)[0] as ReturnType<typeof pairsOf>[number];
};
const p50 = (...values: readonly (number | Figure)[]) =>
  values.map((value) => entry({ figures: { 'commit.p50': value } }));
const rowOf = (left: readonly Entry[], right: readonly Entry[]) =>
  rowsOf([pairOf(left, right)])[0]?.find(({ figure: name }) => name === 'commit.p50');

describe('pairs', () => {
  test('of two folders are the same labels; of one, each label with the first at the same point of a sweep', () => {
    const labels = (...names: readonly string[]) => names.map((label) => entry({ plan: { label } }));
    const two = [side('a', labels('raft', 'paxos')), side('b', labels('paxos', 'stick'))];
    expect(
      pairsOf(subjectsOf(two), two).map(({ base: left, other }) => [left.label, left.side, other.label, other.side]),
    ).toEqual([['paxos', 0, 'paxos', 1]]);
    const one = [side('a', labels('raft@scale=1', 'paxos@scale=1', 'raft@scale=2', 'paxos@scale=2'))];
    expect(
      pairsOf(subjectsOf(one), one).map(({ base: left, other }) => `${left.label} ${other.label} ${other.point}`),
    ).toEqual(['raft paxos scale=1', 'raft paxos scale=2']);
  });

  test('of folders with one set-up each are these, and folders with nothing in common are refused by name', () => {
    const of = (...names: readonly string[]) => names.map((label) => entry({ plan: { label } }));
    const lone = [side('a', of('raft')), side('b', of('paxos'))];
    expect(pairsOf(subjectsOf(lone), lone)).toHaveLength(1);
    const apart = [side('a', of('raft')), side('b', of('paxos', 'stick'))];
    expect(() => pairsOf(subjectsOf(apart), apart)).toThrow('nothing in common: a has raft; b has paxos, stick');
  });

  test('are of one world; of two only where there is no such pair', () => {
    const on = (runner: string, ...names: readonly string[]) =>
      names.map((label) => entry({ plan: { label, runner } }));
    const named = (...sides: readonly Side[]) =>
      pairsOf(subjectsOf(sides), sides).map(({ base: left, other }) => `${nameOf(left)} – ${nameOf(other)}`);
    const both = [...on('sim', 'raft', 'paxos'), ...on('local', 'raft', 'paxos')];
    expect(named(side('a', both), side('b', both))).toEqual([
      'raft – raft',
      'paxos – paxos',
      'raft on local – raft on local',
      'paxos on local – paxos on local',
    ]);
    expect(named(side('a', both))).toEqual(['raft – paxos', 'raft on local – paxos on local']);
    expect(named(side('a', on('sim', 'raft')), side('b', on('local', 'raft')))).toEqual(['raft – raft on local']);
    expect(
      named(
        side('a', [...on('sim', 'raft'), ...on('local', 'raft')]),
        side('b', [...on('sim', 'paxos'), ...on('local', 'paxos')]),
      ),
    ).toEqual(['raft – paxos', 'raft on local – paxos on local']);
  });
});

describe('what bars a comparison', () => {
  test('a run that violates a claim, is invalid or was interrupted does not count, and says why', () => {
    expect(exclusionOf(entry({}).summary)).toBeNull();
    expect(
      exclusionOf(
        entry({
          summary: { verdicts: [{ check: 'prefix agreement', claim: 'agreement', valid: false, because: 'x' }] },
        }).summary,
      ),
    ).toBe('it violates agreement');
    expect(exclusionOf(entry({ summary: { invalid: ['the network is wrong'] } }).summary)).toBe(
      'it is invalid: the network is wrong',
    );
    expect(exclusionOf(entry({ summary: { partial: true } }).summary)).toBe('it was interrupted');
  });

  test.each([
    ['runner sim and local', { runner: 'local' as const }, NODE],
    ['shaper sim and tc', { shaper: 'tc' }, NODE],
    ['time real and virtual', { time: 'virtual' as const }, NODE],
  ])('%s', (obstacle, plan, node) => {
    expect(obstaclesOf(pairOf([entry({})], [entry({ plan }, node)]))).toContain(obstacle);
  });

  test('another kind of load, and another Node.js but in the simulator', () => {
    expect(
      obstaclesOf(pairOf([entry({})], [entry({ plan: { load: { ...base.plan.load, ratePerSecond: null } } })])),
    ).toEqual(['load open loop and closed loop']);
    expect(obstaclesOf(pairOf([entry({})], [entry({}, 'v20.0.0')]))).toEqual([]);
    const local = { runner: 'local' };
    expect(obstaclesOf(pairOf([entry({})], [entry({ plan: local })]))).toEqual(['runner sim and local']);
    expect(obstaclesOf(pairOf([entry({ plan: local })], [entry({ plan: local }, 'v20.0.0')]))).toEqual([
      `runtime ${NODE} and v20.0.0`,
    ]);
  });

  test('what else differs is told and no obstacle', () => {
    const pair = pairOf([entry({})], [entry({ plan: { protocol: 'paxos', measureMs: 5, links: {} } })]);
    expect([obstaclesOf(pair), differencesOf(pair)]).toEqual([[], ['protocol', 'network', 'length of the run']]);
  });
});

describe('figures', () => {
  test('differ where a rank test of five runs each says so, and are worse or better by their direction', () => {
    const [low, high] = [p50(10, 11, 12, 13, 14), p50(20, 21, 22, 23, 24)];
    const row = rowOf(low, high);
    expect(row).toMatchObject({
      call: 'differs',
      base: { median: { value: 12 }, least: { value: 10 }, most: { value: 14 }, runs: 5 },
    });
    expect(row?.change).toBeCloseTo(22 / 12 - 1, 12);
    expect([row, rowOf(high, low)].map((each) => each !== undefined && saysOf(each))).toEqual(['WORSE', 'better']);
  });

  test('of three runs each decide nothing, however far apart', () => {
    expect(rowOf(p50(1, 2, 3), p50(100, 200, 300))).toMatchObject({ call: 'too few runs', p: null });
  });

  test('are tested together: one of many that vary differs only with more runs', () => {
    const far = (runs: number, from: number) =>
      Array.from({ length: runs }, (_, run) =>
        entry({
          figures: {
            'commit.p50': from + run,
            'commit.p99': 3 + (run % 2),
            throughput: 5 + (run % 2),
            errors: run % 3,
            downtime: run % 2,
            messagesPerCommit: run % 2,
            bytesPerCommit: run % 2,
          },
        }),
      );
    expect(runsNeeded(7)).toBe(6);
    expect(rowOf(far(5, 10), far(5, 20))).toMatchObject({ call: 'too few runs', p: null });
    expect(rowOf(far(6, 10), far(6, 20))).toMatchObject({ call: 'differs' });
  });

  test('that rise from 0 are worse too', () => {
    const errors = (...values: readonly number[]) => values.map((value) => entry({ figures: { errors: value } }));
    const row = rowsOf([pairOf(errors(0, 0, 0, 0, 0), errors(3, 9, 4, 5, 7))])[0]?.find(
      ({ figure: name }) => name === 'errors',
    );
    expect(row).toMatchObject({ call: 'differs', change: null });
    expect(row !== undefined && saysOf(row)).toBe('WORSE');
  });

  test('that overlap are no difference seen, and equal ones always the same', () => {
    expect(rowOf(p50(1, 3, 5, 7, 9), p50(2, 4, 6, 8, 10))).toMatchObject({ call: 'no difference seen' });
    expect(rowOf(p50(5, 5), p50(5, 5))).toMatchObject({ call: 'always the same' });
  });

  test('that failed rank above all others, and have no change', () => {
    const failed: Figure = { value: null, unit: 'ms', bound: 'failed' };
    expect(rowOf(p50(1, 2, 3, 4, 5), p50(failed, failed, failed, failed, failed))).toMatchObject({
      call: 'differs',
      change: null,
    });
  });
});

/** Every run that this sweep plans, with its number as its figure. */
const sweptOver = (sweep: string) => {
  const text = `name: one
protocols: [raft]
nodes: 3
network: { wan: aws-5 }
load: { rate: 20/s }
sweep: { ${sweep} }
`;
  const plans = makePlans(parseExperiment(text, 'test', REGISTRY), { runner: 'sim', supports: new Set() });
  return subjectsOf([
    side(
      'a',
      plans.map((plan, index) => entry({ plan, figures: { 'commit.p50': index + 1 } })),
    ),
  ]);
};
const curvesAlong = (subjects: ReturnType<typeof subjectsOf>, axis: string) =>
  axesOf(subjects)
    .filter(({ name }) => name === axis)
    .flatMap((each) => curvesOf(subjects, each, 'commit.p50'))
    .map(({ name, points }) => [name, points.map(({ x, y }) => [Math.round(x), y])]);

test('a sweep becomes a curve for each label and each value of the other fields, and one point is none', () => {
  const subjects = sweptOver('network.scale: [1, 2], load.rate: [10/s, 20/s]');
  expect(curvesAlong(subjects, 'load')).toEqual([
    [
      'raft at scale=1',
      [
        [10, 1],
        [20, 2],
      ],
    ],
    [
      'raft at scale=2',
      [
        [10, 3],
        [20, 4],
      ],
    ],
  ]);
  const [first] = curvesAlong(subjects, 'delay');
  expect(first).toMatchObject([
    'raft at rate=10/s',
    [
      [expect.any(Number), 1],
      [expect.any(Number), 3],
    ],
  ]);
  expect(curvesAlong(sweptOver('load.rate: [10/s]'), 'load')).toEqual([]);
});

test('any field with numbers is swept along, whatever it is written in, and others tell its curves apart', () => {
  const subjects = sweptOver('disk.fsync: [2ms, 0.001s], nodes: [3, 5], load.arrivals: [poisson, constant]');
  expect(
    axesOf(subjects)
      .map(({ name, unit }) => [name, unit])
      .slice(3),
  ).toEqual([
    ['disk.fsync', 'ms'],
    ['nodes', ''],
  ]);
  expect(curvesAlong(subjects, 'disk.fsync')[0]).toEqual([
    'raft at nodes=3, arrivals=poisson',
    [
      [1, 5],
      [2, 1],
    ],
  ]);
  expect(curvesAlong(subjects, 'nodes')[0]).toEqual([
    'raft at fsync=2ms, arrivals=poisson',
    [
      [3, 1],
      [5, 3],
    ],
  ]);
  expect(curveSections(subjects, STEADY).map(({ charts }) => charts[0]?.frame.data.file)).toEqual([
    'steady.p50-by-disk.fsync.csv',
    'steady.p50-by-nodes.csv',
  ]);
});

test('with faults the latency before the first of them is compared too, under the name that lab run gives it', () => {
  const figures = { 'normal.p50': 10, 'normal.p99': 20, 'steady.p50': 1, 'steady.p99': 2 };
  const schedule = [{}] as unknown as Plan['schedule'];
  const names = (plan: Partial<Plan>) =>
    rowsOf([pairOf([entry({ figures })], [entry({ plan, figures })])])[0]?.map(({ figure: name }) => name);
  expect(names({ schedule })?.slice(0, 3)).toEqual(['normal.p50', 'normal.p99', 'commit.p50']);
  const pair = pairOf([entry({ figures })], [entry({ plan: { schedule }, figures })]);
  expect(rowsOf([pair], replacedMetrics)[0]?.map(({ figure: name }) => name)).toContain('steady.p50');
  expect(names({})?.[0]).toBe('commit.p50');
});

test(
  'latency by throughput goes in the order of the load, also where more load gives less, and leaves out what ' +
    'is no number',
  () => {
    const at = (ratePerSecond: number, throughput: number, value: number | Figure) =>
      entry({
        plan: { label: `raft@${ratePerSecond}`, load: { ...base.plan.load, ratePerSecond } },
        figures: { throughput, 'commit.p50': value },
      });
    const subjects = subjectsOf([
      side('a', [
        at(300, 150, 900),
        at(100, 100, 50),
        at(200, 180, 300),
        at(400, 120, { value: 1000, unit: 'ms', bound: '>' }),
      ]),
    ]);
    const [load] = LOADS as readonly [(typeof LOADS)[number]];
    expect(
      trajectoriesOf(subjects, load, 'throughput', 'commit.p50').map(({ points }) => points.map(({ x, y }) => [x, y])),
    ).toEqual([
      [
        [100, 50],
        [180, 300],
        [150, 900],
      ],
    ]);
  },
);

test(
  'a sweep of connections, or of the load, is drawn by throughput too; one of delays is not, and no ' +
    'sweep is nothing',
  () => {
    const drawn = (...plans: readonly Partial<Plan>[]) =>
      curveSections(
        subjectsOf([
          side(
            'a',
            plans.map((plan, index) =>
              entry({ plan: { label: `raft@${index}`, ...plan }, figures: { throughput: 10 + index } }),
            ),
          ),
        ]),
        STEADY,
      ).flatMap(({ charts }) => charts.map(({ frame }) => frame.data.file));
    const load = (ratePerSecond: number | null, count = 1): Partial<Plan> => ({
      load: { ...base.plan.load, ratePerSecond, clients: [{ region: 'a', count }] },
    });
    expect(drawn(load(10), load(20))).toEqual([
      'steady.p50-by-load.csv',
      'steady.p50-by-throughput.csv',
      'steady.p99-by-load.csv',
      'steady.p99-by-throughput.csv',
      'throughput-by-load.csv',
    ]);
    expect(drawn(load(null, 1), load(null, 5))).toContain('throughput-by-connections.csv');
    expect(drawn({}, { links: {} })).toEqual([
      'steady.p50-by-delay.csv',
      'steady.p99-by-delay.csv',
      'throughput-by-delay.csv',
    ]);
    expect(drawn({})).toEqual([]);
  },
);

test('a comparison in words names its sides, what was left out, what was forced and how many runs are needed', () => {
  const pair = pairOf(p50(1, 2), p50(3, 4));
  const text = renderComparison(
    {
      sides: [side('before', pair.base.entries), side('after', pair.other.entries)],
      excluded: [{ folder: 'after/raft-3', because: 'it was interrupted' }],
      pairs: [{ ...pair, forced: ['runner sim and local'], differences: ['network'], rows: rowsOf([pair])[0] ?? [] }],
    },
    100,
  );
  for (const part of [
    'A  before\nB  after',
    'raft in A (2 runs)  →  raft in B (2 runs)',
    'forced   not the same measurement: runner sim and local',
    'differs  network',
    'left out after/raft-3: it was interrupted',
    '4 and 4 runs are needed',
  ])
    expect(text).toContain(part);
  expect(text).toMatch(/commit\.p50 ms +1 +1 … 2 +3 +3 … 4 +\+200 % +– +too few runs/);
});

test('a change has its interval from three runs on, and the text says how sure it is', () => {
  const textOf = (before: readonly number[], after: readonly number[]) => {
    const [base, other] = [before, after].map((values) =>
      values.map((value) => entry({ figures: { 'commit.p50': value } })),
    );
    const pair = pairOf(base ?? [], other ?? []);
    const pairs = [{ ...pair, forced: [], differences: [], rows: rowsOf([pair])[0] ?? [] }];
    return renderComparison({ sides: [side('one', pair.base.entries)], excluded: [], pairs }, 100);
  };
  expect(textOf([100, 110, 120], [132, 165, 180])).toMatch(/\+50 % +\+10 … \+80 %[^]*interval 90 % confidence/);
  expect(textOf([100, 110], [132, 165])).not.toContain('confidence');
});
