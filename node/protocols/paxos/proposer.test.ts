// Tests of the proposer's limits and of how it uses promises.

import { describe, expect, test } from 'vitest';
import type { Command, Env } from '../../contract.ts';
import { CommandIndex } from '../../kit/command-index.ts';
import { Configurations } from './configurations.ts';
import { Learner } from './learner.ts';
import type { Entry, Message } from './messages.ts';
import type { Options } from './options.ts';
import { Proposer } from './proposer.ts';
import { Quorums } from './quorums.ts';
import type { Vote } from './values.ts';

const command = (number: number): Command => ({ id: `c${number}:1`, op: { type: 'get', key: 'k' } });
const vote = (slot: number, ballot: number, epoch: number): Vote => ({ slot, ballot, epoch, command: command(ballot) });

type Limits = {
  readonly q1: number;
  readonly q2: number;
  readonly window: number;
  readonly members: readonly string[];
  readonly phase1Bypass: boolean;
};

function proposer(limits: Partial<Limits> = {}): Proposer {
  const env: Pick<Env<Message, Entry, Options>, 'commit'> = { commit: () => undefined };
  const { q1, q2, window, members, phase1Bypass } = {
    q1: 2,
    q2: 2,
    window: 1024,
    members: ['n1', 'n2', 'n3'],
    phase1Bypass: false,
    ...limits,
  };
  const learner = new Learner(
    env as Env<Message, Entry, Options>,
    new CommandIndex(),
    new Configurations(window, members),
  );
  return new Proposer(learner, new Quorums({ q1, q2, grid: null, allAboard: false }), { window, phase1Bypass });
}

/** A proposer in phase 2 of ballot 2048. */
function established(limits: Partial<Limits> = {}): Proposer {
  const subject = proposer(limits);
  subject.begin(2048);
  for (const from of ['n1', 'n2', 'n3', 'n4', 'n5'])
    subject.promised(from, { type: 'promise', ballot: 2048, from: 1, next: null, compactedTo: 0, votes: [] });
  subject.establish();
  return subject;
}

describe('limits', () => {
  test('no more values than the window are in flight, and the rest follow as slots are decided', () => {
    const subject = established({ window: 2 });
    for (let number = 1; number <= 5; number++) subject.enqueue(command(number));
    expect(subject.nextProposals(0).proposed.map(({ slot }) => slot)).toEqual([1, 2]);
    expect(subject.nextProposals(0).proposed).toEqual([]);
    const [first] = [...subject.inFlight.values()];
    const decided = first?.value ?? { slot: 0, epoch: 0, command: null };
    subject.learner.learn(decided);
    subject.settle(decided);
    subject.learner.advance();
    expect(subject.nextProposals(0).proposed.map(({ slot }) => slot)).toEqual([3]);
  });

  test('a full queue refuses new commands, but not repeated ones', () => {
    const subject = proposer();
    const taken = Array.from({ length: 8193 }, (_, index) => subject.enqueue(command(index)));
    expect(taken.indexOf(false)).toBe(8192);
    expect(subject.enqueue(command(0))).toBe(true);
    expect(subject.queue).toHaveLength(8192);
  });
});

describe('phase 1', () => {
  test('takes the vote of the highest ballot in each slot, keeps its epoch, and fills a gap in its own', () => {
    const subject = proposer();
    subject.begin(2048);
    subject.promised('n1', {
      type: 'promise',
      ballot: 2048,
      from: 1,
      next: null,
      compactedTo: 0,
      votes: [vote(1, 1026, 1025), vote(3, 1024, 1024)],
    });
    subject.promised('n2', {
      type: 'promise',
      ballot: 2048,
      from: 1,
      next: null,
      compactedTo: 0,
      votes: [vote(1, 1025, 1025)],
    });
    subject.establish();
    expect(subject.nextProposals(0).proposed).toEqual([
      { slot: 1, epoch: 1025, command: command(1026) },
      { slot: 2, epoch: 2048, command: null },
      { slot: 3, epoch: 1024, command: command(1024) },
    ]);
  });

  test('counts an acceptor when all of its pages have arrived in order', () => {
    const subject = proposer({ q1: 1 });
    subject.begin(2048);
    const page = (from: number, next: number | null) =>
      subject.promised('n2', { type: 'promise', ballot: 2048, from, next, compactedTo: 0, votes: [] });
    expect([page(5, null), page(1, 5), page(1, 5), subject.hasQuorum, page(5, null), subject.hasQuorum]).toEqual([
      false,
      true,
      false,
      false,
      true,
      true,
    ]);
  });

  test('ignores a promise of another ballot', () => {
    const subject = proposer({ q1: 1 });
    subject.begin(2048);
    expect(
      subject.promised('n2', { type: 'promise', ballot: 1024, from: 1, next: null, compactedTo: 0, votes: [] }),
    ).toBe(false);
    expect(subject.hasQuorum).toBe(false);
  });
});

describe('phase 2', () => {
  test('proposes nothing in a slot that is decided, the last one included', () => {
    const subject = proposer();
    for (const slot of [2, 3]) subject.learner.learn({ slot, epoch: 1024, command: command(slot) });
    subject.begin(2048);
    for (const from of ['n1', 'n2'])
      subject.promised(from, { type: 'promise', ballot: 2048, from: 1, next: null, compactedTo: 0, votes: [] });
    subject.establish();
    expect(subject.nextProposals(0).proposed.map(({ slot }) => slot)).toEqual([1]);
  });

  test('does not propose a queued command that was decided meanwhile', () => {
    const subject = established();
    subject.enqueue(command(1));
    subject.returned({ slot: 9, epoch: 1024, command: command(1) });
    expect(subject.nextProposals(0).proposed).toEqual([]);
  });

  test('is lost when a slot is decided that this ballot has not reached, unless phase 1 found a value there', () => {
    expect(established().settle({ slot: 1, epoch: 1024, command: command(1) })).toBe(false);
    const subject = proposer();
    subject.begin(2048);
    for (const from of ['n1', 'n2'])
      subject.promised(from, {
        type: 'promise',
        ballot: 2048,
        from: 1,
        next: null,
        compactedTo: 0,
        votes: [vote(2, 1024, 1024)],
      });
    subject.establish();
    expect(subject.settle({ slot: 2, epoch: 1024, command: command(1024) })).toBe(true);
    expect(subject.settle({ slot: 3, epoch: 1024, command: command(3) })).toBe(false);
  });

  test('decides with q2 acceptors, each counted once', () => {
    const subject = established({ q2: 3, members: ['n1', 'n2', 'n3', 'n4', 'n5'] });
    subject.enqueue(command(1));
    subject.nextProposals(0);
    const accept = (from: string, ballot = 2048) =>
      subject.accepted(from, { type: 'accept', ballot, slots: [[1, 1]] }).length;
    expect([accept('n1'), accept('n2'), accept('n2'), accept('n3', 1024), accept('n4')]).toEqual([0, 0, 0, 0, 1]);
  });
});

test('the congestion window halves while values are late, and grows back to the window', () => {
  const subject = established({ window: 128 });
  for (let number = 1; number <= 200; number++) subject.enqueue(command(number));
  const { proposed } = subject.nextProposals(0);
  expect(subject.isWindowFull).toBe(true);
  const after = (atMs: number) => {
    subject.adjustWindow(atMs, 50);
    return subject.congestion.size;
  };
  expect([50, 100, 200, 300].map(after)).toEqual([128, 64, 32, 32]);
  expect(subject.isWindowFull).toBe(false);
  for (const value of proposed) {
    subject.settle(value);
    subject.learner.learn(value);
  }
  subject.learner.advance();
  expect(subject.nextProposals(300).proposed).toHaveLength(32);
  expect(Array.from({ length: 7 }, () => after(300))).toEqual([40, 50, 63, 79, 99, 124, 128]);
});

test('a command that already has an undecided slot waits for it, and is not proposed again', () => {
  const subject = established();
  subject.learner.index.add(command(1), 3);
  subject.enqueue(command(1));
  expect(subject.queue).toEqual([]);
  expect(subject.returned({ slot: 3, epoch: 2048, command: null })).toEqual([command(1)]);
});

test('the command of a change is proposed once in each ballot', () => {
  const subject = established();
  const change = { id: 'lab1:1', op: { type: 'reconfigure', add: [], remove: ['n3'] } } as const;
  subject.learner.configurations.replace([{ slot: 1, members: ['n1', 'n2'], change, settled: false }]);
  expect([subject.newValue(1)?.command, subject.newValue(2)]).toEqual([change, null]);
  subject.begin(3072);
  expect(subject.newValue(1)?.command).toEqual(change);
});
