// Tests of CCF's options and of its latency formula.

import { expect, test } from 'vitest';
import { facts } from '../../../test/three-places.ts';
import type { ExpectedLoad } from '../../contract.ts';
import { DEFAULTS, election, expected, type Options, resolve } from './options.ts';

const problemsOf = (options: Partial<Options>, more = {}) =>
  resolve({ ...DEFAULTS, ...options }, facts(more)).problems.map(({ level, option }) => `${level} ${option}`);

test('the election timeout is ten message timeouts, or ten of the largest round trips where those take longer', () => {
  const resolvedMs = (options: Options) => resolve(options, facts()).options['consensus.election_timeout'];
  expect([DEFAULTS, { ...DEFAULTS, 'consensus.message_timeout': 10 }].map(resolvedMs)).toEqual([1000, 900]);
  expect([900, 899, 100].map((ms) => problemsOf({ 'consensus.election_timeout': ms }))).toEqual([
    [],
    ['warning consensus.election_timeout'],
    ['error consensus.election_timeout'],
  ]);
});

test.each(['consensus.max_uncommitted_tx_count', 'ledger_signatures.tx_count', 'ledger_signatures.delay'])(
  '%s is a number from 1 on',
  (name) => {
    const problems = [1, 0, 'auto'].map((value) => problemsOf({ [name]: value }));
    expect(problems).toEqual([[], [`error ${name}`], [`error ${name}`]]);
  },
);

test("the experiment's failure detection time is the shortest election timeout, and has five heartbeats", () => {
  const timesWith = (failureDetectionMs: number, given: Partial<Options> = {}) => {
    const { options } = resolve({ ...DEFAULTS, ...given }, facts({ failureDetectionMs }));
    return [election(options, facts()).timeoutMs[0], options['consensus.message_timeout']];
  };
  expect([timesWith(2_000), timesWith(150), timesWith(150, { 'consensus.election_timeout': 5_000 })]).toEqual([
    [2_000, 100],
    [150, 30],
    [2_500, 100],
  ]);
  expect(problemsOf({ 'consensus.message_timeout': 0 })).toEqual(['error consensus.message_timeout']);
});

test('a load that keeps more commands uncommitted than the primary allows causes a warning', () => {
  const load = { ratePerSecond: 1_000, connections: null, commandBytes: 80 };
  expect([1_000, 1_100].map((limit) => problemsOf({ 'consensus.max_uncommitted_tx_count': limit }, { load }))).toEqual([
    ['warning consensus.max_uncommitted_tx_count'],
    [],
  ]);
});

test("the pinned leader is the experiment's", () => {
  expect([null, 'n1', 'n2'].map((leader) => problemsOf({ leader }, { leader: 'n1' }))).toEqual([
    [],
    [],
    ['error leader'],
  ]);
});

test('an election needs a majority', () => {
  expect(election(DEFAULTS, facts())).toMatchObject({ votes: 2, timeoutMs: [500, 1000] });
});

test('a command takes the ways to the primary and its nearest majority, and waits for at most one signature', () => {
  const load = { leader: 'n1', entry: 'n1', client: 'paris', atFollower: 'forward' } as ExpectedLoad;
  const latency = (more: Partial<ExpectedLoad>) => expected(DEFAULTS, facts(), { ...load, ...more });
  expect(latency({})).toEqual([{ weight: 1, fromMs: 6 + 20, toMs: 6 + 20 + 1000 }]);
  expect(latency({ entry: 'n2' })).toMatchObject([{ fromMs: 2 + 20 + 20 }]);
  expect(latency({ entry: 'n2', atFollower: 'redirect' })).toMatchObject([{ fromMs: 2 + 6 + 20 }]);
  expect(latency({ leader: null })).toBeNull();
});
