// Tests of a whole process, for what takes too many messages to record as a conversation.

import { expect, test } from 'vitest';
import type { Command, Reconfigure } from '../../contract.ts';
import { Configurations } from './configurations.ts';
import type { Entry } from './messages.ts';
import { DEFAULTS, type Options, type PaxosEnv } from './options.ts';
import { Process } from './process.ts';

const MEMBERS = ['n1', 'n2', 'n3'];
const change: Command<Reconfigure> = { id: 'lab1:1', op: { type: 'reconfigure', add: ['n4'], remove: [] } };
const configuration = { base: 0, members: [...MEMBERS, 'n4'], change };

function processOf(options: Partial<Options> = {}) {
  const rejected: string[] = [];
  const checkpoints: (readonly Entry[])[] = [];
  const env: Partial<PaxosEnv> = {
    self: 'n1',
    members: MEMBERS,
    options: { ...DEFAULTS, ...options },
    now: () => 0,
    send: () => undefined,
    persist: () => undefined,
    setTimer: () => undefined,
    commit: () => undefined,
    restore: () => undefined,
    reject: (id, reason) => void rejected.push(`${id} ${reason}`),
    checkpoint: (entries) => void checkpoints.push(entries),
  };
  return { process: new Process(env as PaxosEnv), rejected, checkpoints };
}

test('a command that finds the queue full is refused as busy', () => {
  const { process, rejected } = processOf({ leader: 'fixed:n1' });
  process.commands(Array.from({ length: 8193 }, (_, index) => ({ id: `c${index}:1`, op: { type: 'get', key: 'k' } })));
  expect(rejected).toEqual(['c8192:1 busy']);
});

test('a received state is stored with its own configurations, not with those of the slots after it', () => {
  const { process, checkpoints } = processOf();
  const configurations = process.configurations.all;
  process.learner.learn({ slot: 6, epoch: 1024, command: null, configuration });
  process.received({ at: { epoch: 1024, slot: 5 }, state: null, configurations });
  expect(process.configurations.all).toHaveLength(2);
  expect(checkpoints[0]?.[0]).toMatchObject({ type: 'state', configurations });
});

test('a candidate whose promises are enough in a configuration that it has learned of ends phase 1', () => {
  const { process } = processOf({ leader: 'any' });
  process.candidacy.campaign();
  process.message('n1', process.acceptor.promise(process.proposer.ballot, 1));
  process.timer('tick');
  expect(process.proposer.phase).toBe('preparing');
  process.configurations.replace([{ slot: 1, members: ['n1'], change, settled: true }]);
  process.timer('tick');
  expect(process.proposer.phase).toBe('established');
});

test('who loses an early ballot of allAboard begins no other early one', () => {
  const { candidacy, proposer, quorums } = processOf({ leader: 'any', allAboard: true }).process;
  candidacy.campaign();
  expect(quorums.isEarly(proposer.ballot)).toBe(true);
  candidacy.lose();
  expect(quorums.isEarly(candidacy.nextBallot())).toBe(false);
});

test('with a window of one slot, a decided configuration is the only one at once', () => {
  const configurations = new Configurations(1, MEMBERS);
  configurations.decided({ slot: 1, epoch: 1024, command: null, configuration });
  expect(configurations.all).toMatchObject([{ slot: 2, members: configuration.members }]);
});
