// Tests of exact bounds in the parts of a process: acceptor, learner, tally and failure detector.

import { expect, test } from 'vitest';
import type { Command, Env, NodeId } from '../../contract.ts';
import { CommandIndex } from '../../kit/command-index.ts';
import { Acceptor } from './acceptor.ts';
import { Configurations } from './configurations.ts';
import { FailureDetector } from './failure-detector.ts';
import { Learner } from './learner.ts';
import type { Entry, Message, PromisePage } from './messages.ts';
import type { Options } from './options.ts';
import { Promises } from './promises.ts';
import { Quorums } from './quorums.ts';
import { Tally } from './tally.ts';
import type { Proposal } from './values.ts';

const command = (number: number): Command => ({ id: `c${number}:1`, op: { type: 'get', key: 'k' } });
const valueAt = (slot: number): Proposal => ({ slot, epoch: 1024, command: command(slot) });

/** The parts of n1, which knows slots 1 to `decided`. */
function parts(decided = 0, window = 4096) {
  const clock = { nowMs: 0 };
  const env = {
    self: 'n1',
    maxMessageBytes: 1_000_000,
    now: () => clock.nowMs,
    commit: () => undefined,
    persist: () => undefined,
    place: () => undefined,
    clearTimer: () => undefined,
  } as Partial<Env<Message, Entry, Options>> as Env<Message, Entry, Options>;
  const learner = new Learner(env, new CommandIndex(), new Configurations(window, ['n1', 'n2', 'n3']));
  for (let slot = 1; slot <= decided; slot++) learner.learn(valueAt(slot));
  learner.advance();
  const quorums = new Quorums({ q1: 2, q2: 2, grid: null, allAboard: false });
  return {
    env,
    clock,
    learner,
    acceptor: new Acceptor(env, learner),
    tally: new Tally(quorums, learner),
  };
}

test('the index drops a command when it is decided', () => {
  const { acceptor, learner } = parts(2);
  acceptor.updateIndex(valueAt(2));
  expect([...learner.index.slots]).toEqual([]);
  acceptor.updateIndex(valueAt(3));
  expect([...learner.index.slots]).toEqual([['c3:1', 3]]);
});

test('an acceptor forgets votes up to and including a slot', () => {
  const { acceptor } = parts();
  for (const slot of [1, 2, 3]) acceptor.store(1024, valueAt(slot));
  acceptor.forget(2);
  expect([...acceptor.votes.keys()]).toEqual([3]);
});

test('a page of a promise has at most 1,024 votes, and names the next page if there is one', () => {
  const promised = (votes: number) => {
    const { acceptor } = parts();
    for (let slot = 1; slot <= votes; slot++) acceptor.store(1024, valueAt(slot));
    const promise = acceptor.promise(2048, 1) as PromisePage;
    return [promise.votes.length, promise.next];
  };
  expect([promised(1024), promised(1025)]).toEqual([
    [1024, null],
    [1024, 1025],
  ]);
});

test('an acceptor is alive for the longest timeout after its answer, and this node always is', () => {
  const { env, clock } = parts();
  const detector = new FailureDetector(env, [150, 300], null);
  expect([detector.hears('n1'), detector.hears('n2')]).toEqual([true, false]);
  detector.lead(1024, ['n2']);
  clock.nowMs = 300;
  expect(detector.hears('n2')).toBe(true);
  clock.nowMs = 301;
  expect([detector.hears('n1'), detector.hears('n2')]).toEqual([true, false]);
});

test('a state covers all slots up to and including its own', () => {
  const { learner } = parts();
  for (const slot of [4, 5, 6]) {
    learner.learn(valueAt(slot));
    learner.index.add(command(slot), slot);
  }
  learner.install(5);
  expect([learner.has(5), learner.has(6), learner.has(7)]).toEqual([true, true, false]);
  expect([...learner.decided.keys()]).toEqual([6]);
  expect([...learner.index.slots.values()]).toEqual([6]);
});

test('a learner returns the committed values of some ranges, and none from a forgotten one on', () => {
  const { learner } = parts(6);
  learner.forget(2);
  const slots = (...ranges: [number, number][]) => [...learner.valuesIn(ranges)].map(({ slot }) => slot);
  expect([slots([3, 4]), slots([3, 3], [5, 9]), slots([2, 9])]).toEqual([[3, 4], [3, 5, 6], []]);
});

test('a learner counts only accepts of the highest ballot, and of undecided slots', () => {
  const { tally } = parts(1);
  const add = (from: NodeId, ballot: number, slot: number) =>
    tally.add(from, { type: 'accept', ballot, slots: [[slot, slot]] });
  expect([add('n2', 2048, 2), add('n3', 1024, 2), add('n3', 2048, 2)]).toEqual([[], [], [2]]);
  tally.forgetTo(2);
  expect([...tally.counts.keys()]).toEqual([]);
  const ahead = parts();
  ahead.learner.learn(valueAt(2));
  expect([
    ahead.tally.add('n2', { type: 'accept', ballot: 2048, slots: [[1, 2]] }),
    [...ahead.tally.counts.keys()],
  ]).toEqual([[], [1]]);
});

test('votes below the first slot asked for are ignored', () => {
  const promises = new Promises();
  const votes = [2, 5].map((slot) => ({ ...valueAt(slot), ballot: 1024 }));
  expect(promises.add('n2', { type: 'promise', ballot: 2048, from: 1, next: null, compactedTo: 0, votes }, 5)).toBe(5);
  expect([...promises.found.keys()]).toEqual([5]);
});

test('the pages of an earlier ballot do not count in the next one', () => {
  const promises = new Promises();
  promises.add('n2', { type: 'promise', ballot: 1024, from: 1, next: null, compactedTo: 0, votes: [] }, 1);
  expect(promises.beyond).toBe(1);
  promises.clear();
  expect(promises.beyond).toBe(0);
});
