// Tests of the buffer for messages that overtook others.

import { expect, test } from 'vitest';
import { EarlyEntries } from './early-entries.ts';
import type { AppendEntries } from './messages.ts';

const after = (prevLogIndex: number, term = 1): AppendEntries => ({
  type: 'appendEntries',
  term,
  prevLogIndex,
  prevLogTerm: 1,
  entries: [],
  leaderCommit: 0,
});

const entryAt = (index: number): AppendEntries => ({ ...after(index - 1), entries: [{ term: 1, command: null }] });

test('messages leave in log order, and in order of arrival where they follow the same entry', () => {
  const early = new EarlyEntries();
  const messages = [after(7), after(5), after(6, 1), after(6, 2), after(9)];
  for (const message of messages) early.add(message);
  expect([0, 1, 2, 3].map(() => early.take(8))).toEqual([messages[1], messages[2], messages[3], messages[0]]);
  expect(early.take(8)).toBeNull();
  expect(early.take(9)).toBe(messages[4]);
  expect(early.take(99)).toBeNull();
});

test('the buffer is limited, and does not report what it drops', () => {
  const early = new EarlyEntries();
  for (let index = 1; index <= 5_000; index++) early.add(entryAt(index + 1));
  expect([early.waiting.length, early.latest]).toEqual([4_096, [[2, 4_097]]]);
});

test('ranges merge when a gap between them closes, and end when their entries are taken', () => {
  const early = new EarlyEntries();
  for (const index of [3, 5, 9, 4]) early.add(entryAt(index));
  expect(early.latest).toEqual([
    [9, 9],
    [3, 5],
  ]);
  early.take(2);
  expect(early.latest).toEqual([[9, 9]]);
});
