// Tests of YASP's options, quorums, claims and expected latency.

import { describe, expect, test } from 'vitest';
import type { Facts } from '../../contract.ts';
import { claims, DEFAULTS, expected, leadership, quorumBelow, quorumOf, resolve, timeoutOf } from './options.ts';
import type { Options } from './options.ts';

const members = ['n1', 'n2', 'n3', 'n4', 'n5'];
/** One-way delays from n1 in ms; the other nodes are 50 ms apart. */
const FROM_FIRST: { readonly [node: string]: number } = { n1: 0, n2: 10, n3: 20, n4: 30, n5: 40 };
const oneWay = (from: string, to: string) =>
  from === to ? 0 : from === 'n1' ? (FROM_FIRST[to] ?? 0) : to === 'n1' ? (FROM_FIRST[from] ?? 0) : 50;
const facts: Facts = {
  members,
  leader: null,
  clockErrorMs: 0,
  fsyncMs: 2,
  frameBytes: 1400,
  oneWayMs: Object.fromEntries(
    [...members, 'home'].map((from) => [
      from,
      Object.fromEntries(members.map((to) => [to, from === 'home' ? 1 : oneWay(from, to)])),
    ]),
  ),
};
const withHome: Facts = {
  ...facts,
  oneWayMs: Object.fromEntries(Object.entries(facts.oneWayMs).map(([from, row]) => [from, { ...row, home: 1 }])),
};

const problemsOf = (change: Partial<Options>, given: Facts = facts) =>
  resolve({ ...DEFAULTS, ...change }, given).problems.map(
    ({ level, option, message }) => `${level} ${option} ${message}`,
  );

describe('options', () => {
  test.each<[Partial<Options>, string]>([
    [{ variant: 'fast' }, 'error variant is safe or literal, not "fast"'],
    [{ bcpeers: 'few' }, 'error bcpeers is all or quorum, not "few"'],
    [{ interval: -1 }, 'error interval is a whole number from 0'],
    [{ variant: 'literal', interval: 0 }, 'error interval is a whole number from 1'],
    [{ window: 0 }, 'error window is a whole number from 1'],
    [{ dataSize: 0.5 }, 'error dataSize is a whole number from 1'],
    [{ stopAfterMs: 0 }, 'error stopAfterMs is a whole number from 1'],
    [{ timeoutMs: 0 }, 'error timeoutMs is auto or milliseconds from 1 on, not 0'],
    [{ timeoutMs: 100 }, 'warning timeoutMs 100 ms is no more than two of the largest round trips'],
  ])('%j is refused with the reason', (change, problem) => {
    expect(problemsOf(change)).toEqual([expect.stringContaining(problem)]);
  });

  test('the extreme values are accepted, and a timeout of two round trips causes a warning', () => {
    for (const change of [
      { window: 1 },
      { window: 32_768 },
      { interval: 0 },
      { interval: 1_000_000 },
      { timeoutMs: 205 },
    ])
      expect(problemsOf(change)).toEqual([]);
    for (const change of [{ window: 32_769 }, { interval: 1_000_001 }]) expect(problemsOf(change)).toHaveLength(1);
    expect(problemsOf({ timeoutMs: 204 })).toEqual([expect.stringMatching(/^warning timeoutMs 204 ms is no more/)]);
    const near = { ...facts, oneWayMs: {}, fsyncMs: 0 };
    expect([9, 10].map((timeoutMs) => resolve({ ...DEFAULTS, timeoutMs }, near).problems.length)).toEqual([1, 0]);
    expect(problemsOf({ timeoutMs: 1 })).toEqual([expect.stringMatching(/^warning timeoutMs 1 ms/)]);
  });

  test('a given timeout is kept, also in options that were never resolved', () => {
    expect(
      [{ timeoutMs: 70 }, {}, { variant: 'literal' }].map((change) => timeoutOf({ ...DEFAULTS, ...change })),
    ).toEqual([70, 200, 1_000]);
  });

  test('only the first node can be pinned as the leader', () => {
    expect(problemsOf({}, { ...facts, leader: 'n1' })).toEqual([]);
    expect(problemsOf({}, { ...facts, leader: 'n3' })).toEqual([
      expect.stringContaining('cannot begin with n3: round 0 is led by n1'),
    ]);
  });

  test('auto is derived from the largest round trip and at least 200 ms, and a second in literal', () => {
    expect(resolve(DEFAULTS, facts).options.timeoutMs).toBe(612);
    expect(resolve(DEFAULTS, { ...facts, oneWayMs: {} }).options.timeoutMs).toBe(200);
    expect(resolve({ ...DEFAULTS, variant: 'literal' }, facts).options.timeoutMs).toBe(1_000);
  });

  test('literal claims only validity, and with dataSize no variant claims it', () => {
    expect(claims(DEFAULTS)).toHaveLength(5);
    expect(claims({ ...DEFAULTS, variant: 'literal' })).toEqual(['validity']);
    expect(claims({ ...DEFAULTS, dataSize: 1_000 })).not.toContain('validity');
  });
});

describe('the load', () => {
  const loaded = (ratePerSecond: number, commandBytes = 80): Facts => ({
    ...facts,
    load: { ratePerSecond, connections: null, commandBytes },
  });

  test("sizes interval and window of safe, while literal keeps the original's interval", () => {
    const sizes = (change: Partial<Options>, given: Facts) => {
      const { interval, window } = resolve({ ...DEFAULTS, ...change }, given).options;
      return [interval, window];
    };
    expect([facts, loaded(10), loaded(1_000)].map((given) => sizes({}, given))).toEqual([
      [100, 64],
      [100, 64],
      [552, 552],
    ]);
    expect(sizes({}, { ...facts, load: { ratePerSecond: null, connections: 50, commandBytes: 80 } })).toEqual([
      300, 300,
    ]);
    expect(sizes({ interval: 0, window: 7 }, loaded(1_000))).toEqual([0, 7]);
    expect(sizes({ variant: 'literal' }, loaded(1_000))[0]).toBe(100);
  });

  test.each<[Partial<Options>, Facts, RegExp]>([
    [{ interval: 100 }, loaded(1_000), /^warning interval .* about 430 commands\/s at most .* load is 1000\/s/],
    [{ window: 8 }, loaded(1_000), /^warning window with interval 552 and window 8/],
    [{ interval: 0, window: 8 }, loaded(200), /^warning window .* about 190 commands\/s/],
    [{ variant: 'literal' }, loaded(20), /^warning variant literal has one slot in flight/],
    [{ variant: 'literal' }, { ...loaded(200), oneWayMs: {} }, /^warning interval literal fills 100 slots/],
    [{ variant: 'literal' }, loaded(2, 16_000), /^warning variant literal sends its whole history .* about 8 s/],
    [{ variant: 'literal' }, loaded(1), /^warning variant literal ends each round after 1000 ms .* up to 100 ms/],
    [{ variant: 'literal' }, { ...loaded(2), oneWayMs: {}, loss: 0.01 }, /^warning variant literal never retransmits/],
  ])('that %j cannot carry causes a warning', (change, given, warning) => {
    expect(problemsOf(change, given)).toEqual([expect.stringMatching(warning)]);
  });

  test('that fits causes none', () => {
    const near = { ...loaded(50), oneWayMs: {} };
    expect([problemsOf({}, loaded(2_000)), problemsOf({ variant: 'literal' }, near)]).toEqual([[], []]);
  });
});

test("the experiment's failure detection time is the timeout of safe, and literal says that it has none", () => {
  const shared = { ...facts, failureDetectionMs: 700 };
  const timeoutWith = (change: Partial<Options>) => resolve({ ...DEFAULTS, ...change }, shared).options.timeoutMs;
  expect([{}, { timeoutMs: 300 }, { variant: 'literal' }].map(timeoutWith)).toEqual([700, 300, 1_000]);
  expect(problemsOf({ variant: 'literal' }, shared)).toEqual([expect.stringContaining('literal detects no failures')]);
});

describe('quorums', () => {
  test('any two meet', () => {
    for (let size = 1; size <= 9; size++) expect(2 * quorumOf(size)).toBeGreaterThan(size);
  });

  test('bcpeers of a rank are itself and the ranks below it, as many as a quorum', () => {
    expect(members.map((_, rank) => quorumBelow(members, rank).join(' '))).toEqual([
      'n1 n4 n5',
      'n1 n2 n5',
      'n1 n2 n3',
      'n2 n3 n4',
      'n3 n4 n5',
    ]);
  });
});

describe('the expected latency', () => {
  const stays = { ...DEFAULTS, interval: 0 };
  const at = (options: Options, entry: string) =>
    expected(options, withHome, { client: 'home', entry, leader: 'n1', atFollower: 'forward', ratePerSecond: null });

  test('includes the ways to entry node and leader, and the third of five acks', () => {
    expect(at(stays, 'n1')).toEqual([{ weight: 1, fromMs: 2 + 40 + 2, toMs: 2 + 40 + 2 }]);
    expect(at(stays, 'n4')).toEqual([{ weight: 1, fromMs: 2 + 60 + 40 + 2, toMs: 2 + 60 + 40 + 2 }]);
  });

  test('is that of the farthest node asked, and unknown if the entry node is not asked', () => {
    expect(at({ ...stays, bcpeers: 'quorum' }, 'n1')).toEqual([{ weight: 1, fromMs: 2 + 80 + 2, toMs: 2 + 80 + 2 }]);
    expect(at({ ...stays, bcpeers: 'quorum' }, 'n2')).toBeNull();
  });

  test('is unknown if leaders take turns', () => {
    expect([leadership(stays), leadership(DEFAULTS), leadership({ ...stays, variant: 'literal' })]).toEqual([
      'stable',
      'rotating',
      'rotating',
    ]);
    expect(at(DEFAULTS, 'n1')).toBeNull();
  });
});
