// Tests of when a lagging learner asks, for how much, and what it gets.

import { expect, test } from 'vitest';
import { CommandIndex } from '../../kit/command-index.ts';
import { CatchUp } from './catch-up.ts';
import { Configurations } from './configurations.ts';
import { Learner } from './learner.ts';
import type { LearnReply, Message } from './messages.ts';
import type { PaxosEnv } from './options.ts';
import type { Proposal } from './values.ts';

/** Two of these fit into a packet. */
const valueAt = (slot: number): Proposal => ({
  slot,
  epoch: 1024,
  command: { id: `c${slot}:1`, op: { type: 'put', key: 'k', value: 'v'.repeat(400) } },
});

/** A node that knows slots 1 to `decided`, with a period of 40 ms. */
function nodeWith(decided: number) {
  const sent: Message[] = [];
  const clock = { nowMs: 0 };
  const env: Partial<PaxosEnv> = {
    maxMessageBytes: 60_000,
    now: () => clock.nowMs,
    commit: () => undefined,
    setTimer: () => undefined,
    clearTimer: () => undefined,
    send: (_to, message) => void sent.push(message),
  };
  const learner = new Learner(env as PaxosEnv, new CommandIndex(), new Configurations(1024, ['n1', 'n2']));
  for (let slot = 1; slot <= decided; slot++) learner.learn(valueAt(slot));
  learner.advance();
  return { sent, clock, learner, catchUp: new CatchUp(env as PaxosEnv, learner, 40) };
}

const packet = (fields: Partial<LearnReply>): LearnReply => ({
  type: 'learnReply',
  decidedTo: 99,
  askedMs: 0,
  part: 0,
  parts: 1,
  more: true,
  values: [],
  ...fields,
});

test('decisions that may be on their way are asked for only if they are still missing a period later', () => {
  const { catchUp, sent } = nodeWith(2);
  catchUp.noteProgress('n3', 5);
  catchUp.noteProgress('n2', 2);
  catchUp.tick();
  expect([sent, catchUp.ahead]).toEqual([[], { from: 'n3', to: 5 }]);
  catchUp.tick();
  expect(sent).toEqual([{ type: 'learn', from: 3, bytes: 8192, askedMs: 0 }]);
});

test('gaps are asked for at once, in one open request, and not while a state arrives', () => {
  const { catchUp, learner, sent } = nodeWith(2);
  learner.learn(valueAt(5));
  catchUp.suspend(true);
  catchUp.noteProgress('n2', 7);
  expect(sent).toEqual([]);
  catchUp.resume();
  catchUp.noteProgress('n2', 8);
  expect(JSON.stringify(sent)).toBe('[{"type":"learn","from":3,"bytes":8192,"askedMs":0,"gaps":[[3,4],[6,7]]}]');
});

test.each([
  ['a fast link', 1, true, 32_768],
  ['a link that carries half of it in the target time', 30, true, 4096],
  ['a fast link that had little to carry', 1, false, 8192],
])('the size of the next request follows from the answer over %s', (_link, tookMs, more, bytes) => {
  const { catchUp, clock } = nodeWith(2);
  catchUp.ask('n2');
  clock.nowMs = 300;
  catchUp.answered('n2', packet({ parts: 2, more }), true);
  clock.nowMs += tookMs;
  catchUp.answered('n2', packet({ part: 1, parts: 2, more }), true);
  expect(catchUp.bytes).toBe(bytes);
});

test('a request halves if most of the answer is lost', () => {
  const { catchUp } = nodeWith(2);
  catchUp.ask('n2');
  catchUp.answered('n2', packet({ part: 2, parts: 3 }), true);
  expect(catchUp.bytes).toBe(4096);
});

test('only an answer that brought progress causes another request', () => {
  const requests = (isUseful: boolean) => {
    const { catchUp, sent } = nodeWith(2);
    catchUp.ask('n2');
    catchUp.answered('n2', packet({}), isUseful);
    return sent.length;
  };
  expect([requests(false), requests(true)]).toEqual([1, 2]);
});

test('a request is not repeated while packets of an answer arrive', () => {
  const { catchUp, clock, sent } = nodeWith(2);
  catchUp.noteProgress('n2', 99, true);
  clock.nowMs = 50;
  catchUp.answered('n2', packet({ part: 1, parts: 9 }), true);
  for (const [atMs, requests] of [
    [109, 1],
    [110, 2],
  ] as const) {
    clock.nowMs = atMs;
    catchUp.onTimer();
    expect(sent).toHaveLength(requests);
  }
});

test.each([
  [
    8192,
    [
      [3, 4],
      [6, 9],
    ],
    true,
  ],
  [1, [[3, 4]], false],
])('an answer of %i bytes holds the gaps that are decided here, and at least one packet', (bytes, slots, isAll) => {
  const { catchUp, sent } = nodeWith(9);
  const gaps = [
    [3, 4],
    [6, 6],
    [9, 11],
  ] as const;
  expect(catchUp.answer('n2', { type: 'learn', from: 3, bytes, askedMs: 7, gaps })).toBe(isAll);
  expect(sent).toEqual(
    slots.map((some, part) =>
      packet({ decidedTo: 9, askedMs: 7, part, parts: slots.length, more: !isAll, values: some.map(valueAt) }),
    ),
  );
});
