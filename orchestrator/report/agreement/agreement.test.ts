// Tests the agreement of runners: ratios to the first one, and causes only where a measurement supports them.

import { expect, test } from 'vitest';
import type { Figure, Outage, Plan, Summary } from '../../kinds.ts';
import { agreementsOf, renderAgreement } from './agreement.ts';

type Change = {
  readonly label?: string;
  readonly runner?: string;
  readonly leader?: string | null;
  readonly metrics?: { readonly [name: string]: number };
  readonly uncertain?: readonly string[];
  readonly errorMs?: number;
  readonly delayMs?: number;
  readonly repetition?: number;
  readonly outages?: readonly Partial<Outage>[];
  readonly time?: 'virtual';
  readonly worstMs?: number;
  /** The closed form has rows. */ readonly before?: boolean;
  readonly summary?: Partial<Summary>;
};

function figure(value: number, uncertain = false): Figure {
  return { value, unit: 'ms', bound: '=', uncertain };
}

function run({
  label = 'stick',
  runner = 'sim',
  leader = 'n1',
  metrics = {},
  uncertain = [],
  errorMs = 0.1,
  delayMs = 20,
  repetition = 1,
  outages = [],
  time,
  worstMs,
  before = true,
  summary = {},
}: Change = {}): Summary {
  const link = { delayMs };
  const all = {
    'commit.p50': 100,
    'commit.p99': 200,
    throughput: 50,
    errors: 0,
    samples: 1000,
    leaderChanges: 0,
    'fsync.p50': 1,
    'fsync.p99': 2,
    'commit.p90': 150,
    'commit.max': 220,
    ...(leader === null ? {} : { 'optimum.p50': 90 }),
    ...metrics,
  };
  const plan = {
    label,
    runner,
    ...(time === undefined ? {} : { time }),
    shaper: runner === 'sim' ? 'sim' : runner === 'local' ? 'userspace' : 'tc',
    repetition,
    seed: String(repetition),
    measureMs: 20_000,
    schedule: outages.map((_, index) => ({
      atMs: 5000,
      fault: { name: 'crash', index, phase: 'begin' },
      action: { type: 'crash' },
    })),
    load: { ratePerSecond: 50 },
    nodes: [
      { id: 'n1', region: 'a' },
      { id: 'n2', region: 'b' },
    ],
    links: { n1: { n2: link }, n2: { n1: link } },
  } as unknown as Plan;
  return {
    plan,
    metrics: Object.fromEntries(
      Object.entries(all).map(([name, value]) => [name, figure(value, uncertain.includes(name))]),
    ),
    expected: before ? [{ region: 'a', leader, samplingErrorMs: errorMs }] : [],
    ...(worstMs === undefined ? {} : { certificate: { worstMs } }),
    outages: outages.map((outage, index) => ({
      fault: 'crash',
      index,
      atMs: 5000,
      nodes: ['n1'],
      outageMs: 2555,
      steadyMs: 60,
      recoveredMs: null,
      leaderAfter: 'n2',
      ...outage,
    })),
    verdicts: [],
    invalid: [],
    partial: false,
    ...summary,
  } as unknown as Summary;
}

function because(change: Change, metric = 'commit.p50'): readonly string[] {
  const [agreement] = agreementsOf([run(), run({ runner: 'local', ...change })]);
  return agreement?.gaps.find((gap) => gap.metric === metric)?.because ?? [];
}

test('one runner alone has nothing to agree with', () => {
  expect(agreementsOf([run(), run({ label: 'raft' })])).toEqual([]);
  expect(renderAgreement([])).toBe('');
});

test('each protocol is compared with itself, with a verdict for each two worlds', () => {
  const summaries = [
    run(),
    run({ label: 'raft' }),
    run({ runner: 'local', metrics: { 'commit.p50': 102 } }),
    run({ label: 'raft', runner: 'local', metrics: { 'commit.p50': 120 } }),
    run({ runner: 'netns', metrics: { 'commit.p50': 115 } }),
  ];
  const agreements = agreementsOf(summaries);
  expect(
    agreements.map(({ label, reference, runner, figures, verdict }) => [
      label,
      reference,
      runner,
      figures[0]?.ratio?.toFixed(2),
      verdict,
    ]),
  ).toEqual([
    ['stick', 'sim', 'local', '1.02', 'agree'],
    ['stick', 'sim', 'netns', '1.15', 'differ'],
    ['stick', 'local', 'netns', '1.13', 'differ'],
    ['raft', 'sim', 'local', '1.20', 'differ'],
  ]);
  const text = renderAgreement(summaries);
  expect(text).toContain('gap      raft: sim – local, commit.p50: nothing that was measured explains it');
  expect(text).toMatch(/stick: sim – local .* agree$/m);
  expect(text).toContain(
    'rule     agree is within commit p50 2 %, commit p99 5 %, throughput 2 % and what shapers add',
  );
});

const verdictOf = (change: Change) => agreementsOf([run(), run(change)])[0]?.verdict;

test.each([
  ['2 % and what the shaper may add', { runner: 'local', metrics: { 'commit.p50': 104.3 } }, 'agree'],
  ['more than that', { runner: 'local', metrics: { 'commit.p50': 104.5 } }, 'differ'],
  ['5 % of the tail', { runner: 'netns', metrics: { 'commit.p99': 210.9 } }, 'agree'],
  ['6 % of the tail', { runner: 'netns', metrics: { 'commit.p99': 212 } }, 'differ'],
  [
    '0.5 % in virtual time',
    { runner: 'netns', time: 'virtual', metrics: { 'commit.p50': 100.4, 'commit.p99': 201.9 } },
    'agree',
  ],
  ['0.6 % in virtual time', { runner: 'netns', time: 'virtual', metrics: { 'commit.p50': 100.6 } }, 'differ'],
  [
    '1.1 % of the tail in virtual time',
    { runner: 'netns', time: 'virtual', metrics: { 'commit.p99': 202.2 } },
    'differ',
  ],
  [
    'a gap with a cause',
    { runner: 'netns', leader: 'n2', metrics: { 'commit.p50': 150, 'optimum.p50': 130 } },
    'explained',
  ],
  [
    'one gap of two with a cause',
    { runner: 'netns', metrics: { 'commit.p50': 150, 'commit.p99': 300, 'fsync.p99': 80 } },
    'differ',
  ],
] as const)('%s: the verdict follows the tolerances', (_what, change: Change, verdict) => {
  expect(verdictOf(change)).toBe(verdict);
});

test('no leader and no word of a leader are the same', () => {
  const [agreement] = agreementsOf([
    run({ leader: null, errorMs: 0.1 }),
    run({ runner: 'netns', leader: null, before: false, metrics: { 'commit.p50': 150 } }),
  ]);
  expect(agreement?.gaps).toEqual([{ metric: 'commit.p50', because: [] }]);
});

test('waiting for a turn at nodes explains a gap that it fills well enough', () => {
  const queues = (queue: number, behind: number) =>
    ({
      attribution: {
        rows: [
          { commits: 30, parts: { queue, 'follower-queue': behind } },
          { commits: 10, parts: { queue: 0, 'follower-queue': 0 } },
        ],
      },
    }) as unknown as Partial<Summary>;
  const gapBecause = (p50: number) =>
    agreementsOf([
      run({ summary: queues(0, 0) }),
      run({ runner: 'local', metrics: { 'commit.p50': p50 }, summary: queues(3, 5) }),
    ])[0]?.gaps[0]?.because;
  expect(gapBecause(110)).toEqual(['queues: a command waits 6.00 ms for its turn at nodes, there 0.00 ms']);
  expect([gapBecause(150), gapBecause(90)]).toEqual([[], []]);
});

test('the sampling error of either world counts', () => {
  const [agreement] = agreementsOf([
    run({ leader: null, errorMs: 20 }),
    run({ runner: 'netns', leader: null, before: false, metrics: { 'commit.p50': 150 } }),
  ]);
  expect(agreement?.gaps[0]?.because).toEqual(['too few samples: the median is known to ±20.0 ms']);
});

test('two groups of one world are no pair', () => {
  expect(agreementsOf([run(), run({ delayMs: 30 })])).toEqual([]);
});

test('repetitions are compared by their medians', () => {
  const [agreement] = agreementsOf([
    ...[90, 100, 110].map((p50, index) => run({ repetition: index + 1, metrics: { 'commit.p50': p50 } })),
    ...[95, 104, 300].map((p50, index) =>
      run({ repetition: index + 1, runner: 'local', metrics: { 'commit.p50': p50 } }),
    ),
  ]);
  expect(agreement?.figures[0]?.ratio).toBe(1.04);
});

test.each([
  ['another leader', { leader: 'n2', metrics: { 'optimum.p50': 110 } }, 'led by n2, there by n1'],
  ['a leader that did not stay', { leader: null }, 'led by none throughout, there by n1'],
  ['errors', { metrics: { errors: 300 } }, '300 errors, there 0'],
  ['a busy node', { metrics: { 'nodeCpu.max': 0.93 } }, 'CPU: the busiest node used 93 % of a core'],
  ['a busy generator', { metrics: { 'generatorCpu.max': 0.9 } }, 'CPU: the load generator used 90 % of a core'],
  ['a slow disk', { metrics: { 'fsync.p50': 9 } }, 'fsync: a durable write takes 9.00 ms, there 1.00 ms'],
  ['few samples', { errorMs: 8 }, 'too few samples: the median is known to ±8.00 ms'],
  ['another election', { metrics: { leaderChanges: 2 } }, 'elections: 2 changes of the leader, there 0'],
  ['links that were off', { worstMs: 6 }, 'network: the median of a link was off by up to 6.00 ms before the run'],
  [
    'slow links, where no leader is far',
    { leader: 'n2', metrics: { 'commit.p50': 300, 'optimum.p50': 200 } },
    'network: on links as they were before the run a commit takes 200 ms, there 90.0 ms',
  ],
  [
    'links that were slow',
    { metrics: { 'optimum.p50': 106 } },
    'network: on links as they were before the run a commit takes 106 ms, there 90.0 ms',
  ],
  [
    'short links',
    { delayMs: 1, metrics: { 'commit.p50': 107 } },
    'shaper: it is not fit for links of 1.00 ms, only from 2 ms on',
  ],
])('%s explains a gap', (_what, change: Change, text) => {
  expect(because({ ...change, metrics: { 'commit.p50': 120, ...change.metrics } })).toEqual([text]);
});

test.each([
  ['a leader from where commands take as long', { leader: 'n2', metrics: { 'optimum.p50': 91 } }],
  ['an election, by more than the links are long', { metrics: { leaderChanges: 1, 'commit.p50': 300 } }],
  ['a single error', { metrics: { errors: 1 } }],
  ['a node that is busy with much', { metrics: { 'nodeCpu.max': 0.85, throughput: 5000 } }],
  ['the wait of one command in a hundred', { metrics: { 'sendLag.p99': 30, 'nodeLoopDelay.max': 30 } }],
  ['a quicker disk', { metrics: { 'fsync.p50': 0.1, 'commit.p50': 103.5 } }],
  ['short links, by more than the shaper adds', { delayMs: 1 }],
  ['links that were a little slow', { metrics: { 'optimum.p50': 94 } }],
] as const)('%s does not explain the gap of a median', (_what, change: Change) => {
  expect(because({ ...change, metrics: { 'commit.p50': 120, ...change.metrics } })).toEqual([]);
});

test.each([
  ['a fifth of the rounds', 'commit.p50', 80, ['rounds: 80.0 % decided something, there 100 %']],
  ['few rounds', 'commit.p50', 98, []],
  ['one round in fifty', 'commit.p99', 98, ['rounds: 98.0 % decided something, there 100 %']],
  ['one round in two hundred', 'commit.p99', 99.5, []],
] as const)('that %s decided nothing explains a gap of %s or does not', (_what, metric, yields, expected) => {
  const rounds = 200;
  const [agreement] = agreementsOf([
    run({ metrics: { rounds, 'rounds.yield': 100 } }),
    run({ runner: 'local', metrics: { rounds, 'rounds.yield': yields, 'commit.p50': 120, 'commit.p99': 300 } }),
  ]);
  expect(agreement?.gaps.find((gap) => gap.metric === metric)?.because).toEqual(expected);
});

test('what was measured in the first world explains that it is slower', () => {
  const slow = { 'commit.p50': 120, 'commit.p99': 300, 'nodeCpu.max': 0.93, 'sendLag.p99': 60 };
  const [agreement] = agreementsOf([run({ runner: 'local', metrics: slow }), run({ runner: 'netns' })]);
  expect(agreement?.gaps.map((gap) => gap.because)).toEqual([
    ['CPU: the busiest node used 93 % of a core, there'],
    ['CPU: the busiest node used 93 % of a core, there', 'CPU: the generator sent late by 60.0 ms (p99), there'],
  ]);
});

test('runs whose figures are not to be used are left out and named', () => {
  const violated = run({
    runner: 'local',
    metrics: { 'commit.p50': 300 },
    summary: { verdicts: [{ check: 'order', claim: 'agreement', valid: false, because: 'x' }] },
  });
  expect(agreementsOf([run(), violated])).toEqual([]);
  expect(renderAgreement([run(), violated])).toBe(
    'agreement: no two runners have runs that count\nleft out stick on local, run 1: it violates agreement',
  );
  expect(renderAgreement([run(), violated, run({ runner: 'local', repetition: 2 })])).toMatch(
    / agree\nleft out stick on local, run 1: it violates agreement\nrule /,
  );
  expect(renderAgreement([violated])).toBe('');
});

test('a percentile has too few samples where those of the two worlds overlap', () => {
  const few = (metrics: Change['metrics']) =>
    because({ metrics: { 'commit.p99': 300, ...metrics }, uncertain: ['commit.p99'] }, 'commit.p99');
  expect(few({ 'commit.p90': 190 })).toEqual(['too few samples for this percentile']);
  expect(few({ 'commit.p90': 290 })).toEqual([]);
});

test.each([
  ['another leader', [{ leaderAfter: 'n4' }], 'commit.p50', ['after the crash: another leader (n4, there n2)']],
  ['another node', [{ nodes: ['n5'] }], 'commit.p50', ['after the crash: it met n5, there n1']],
  ['another outage', [{ outageMs: 3500 }], 'commit.p99', ['after the crash: another outage (3500 ms, there 2555 ms)']],
  [
    'both',
    [{ leaderAfter: null, outageMs: 3500 }],
    'throughput',
    ['after the crash: another outage (3500 ms, there 2555 ms)'],
  ],
  [
    'an outage of another length than another fault',
    [{}, { outageMs: 3500 }],
    'commit.p99',
    ['after the crash (fault 2): another outage (3500 ms, there 2555 ms)'],
  ],
  ['an outage that differs by less than the gap needs', [{ outageMs: 2600 }], 'commit.p99', []],
  ['an outage that too few commands met', [{ outageMs: 100 }], 'commit.p99', [], [{ outageMs: 10 }]],
])(
  'after a fault, %s explains a gap or does not',
  (_what, outages: Change['outages'], metric, because, before: Change['outages'] = outages?.map(() => ({}))) => {
    const worse = { 'commit.p50': 120, 'commit.p99': 500, throughput: 45 };
    const [agreement] = agreementsOf([
      run({ outages: before ?? [] }),
      run({ runner: 'local', outages: outages ?? [], metrics: worse }),
    ]);
    expect(agreement?.gaps.find((gap) => gap.metric === metric)?.because).toEqual(because);
  },
);

test.each([
  ['agreed until the crash', 1.001, 2800, ['after the crash: another outage (2800 ms, there 2555 ms)']],
  ['differed before', 1.2, 2800, []],
  ['had as long an outage', 1.001, 2600, []],
] as const)(
  'where both worlds %s, the median moves with little, or that explains nothing',
  (_what, ratio, outageMs, expected) => {
    const before = run({ outages: [{}], metrics: { 'optimum.ratio': 1 } });
    const [agreement] = agreementsOf([
      before,
      run({ runner: 'local', outages: [{ outageMs }], metrics: { 'commit.p50': 120, 'optimum.ratio': ratio } }),
    ]);
    expect(agreement?.gaps.find(({ metric }) => metric === 'commit.p50')?.because).toEqual(expected);
  },
);

test.each([
  ['a late first leader', 'local', 65, 50, ['warm-up: 15.0 commits/s are of commands from before the window']],
  ['more clients', 'local', 65, 65, []],
  ['commands that were lost', 'local', 40, 50, []],
] as const)(
  '%s explains that more is answered than was sent, or does not',
  (_what, runner, throughput, offered, expected) => {
    const [agreement] = agreementsOf([
      run({ metrics: { offered: 50 } }),
      run({ runner, metrics: { throughput, offered } }),
    ]);
    expect(agreement?.gaps.find(({ metric }) => metric === 'throughput')?.because).toEqual(expected);
  },
);
