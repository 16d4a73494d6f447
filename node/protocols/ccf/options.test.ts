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

test.each([
  'consensus.message_timeout',
  'consensus.max_uncommitted_tx_count',
  'ledger_signatures.tx_count',
  'ledger_signatures.delay',
])('%s is a number from 1 on', (name) => {
  const problems = [1, 0, 'auto'].map((value) => problemsOf({ [name]: value }));
  expect(problems).toEqual([[], [`error ${name}`], [`error ${name}`]]);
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
