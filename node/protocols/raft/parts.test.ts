// Limits and corners of Raft's parts that a conversation of a few messages does not reach.

import { expect, test } from 'vitest';
import type { Command, Position } from '../../contract.ts';
import { Configurations } from './configurations.ts';
import { Lease } from './lease.ts';
import { DurableLog } from './log.ts';
import type { LogEntry, RaftEnv } from './messages.ts';
import { ReadNumbers, Reads } from './reads.ts';
import { Succession } from './succession.ts';

const MEMBERS = ['n1', 'n2', 'n3'];
const get: Command = { id: 'r1:1', op: { type: 'get', key: 'x' } };
const put: Command = { id: 'c1:1', op: { type: 'put', key: 'x', value: '1' } };

function logOf(entries: readonly LogEntry[], committed: number): DurableLog {
  let at: Position = { epoch: 0, slot: 0 };
  const env: Partial<RaftEnv> = {
    members: MEMBERS,
    now: () => 0,
    wallClock: () => 0,
    commit: (_, position) => {
      at = position;
    },
    snapshot: () => ({ state: null, at }),
    restore: () => undefined,
  };
  const log = new DurableLog(env as RaftEnv);
  for (const entry of entries) log.append(entry);
  log.commitUpTo(committed);
  return log;
}

test('a leader lets 16,384 reads wait, and has room again when they are confirmed', () => {
  const reads = new Reads();
  const taken = Array.from({ length: 16_385 }, () => reads.add({ command: get }));
  expect(taken.indexOf(false)).toBe(16_384);
  reads.confirm(reads.ask(1, 'n1') ?? 0, 'n2', new Configurations(MEMBERS));
  expect(reads.add({ command: get })).toBe(true);
});

test('two lives of a follower give their reads different numbers', () => {
  const [first, second] = [0.25, 0.75].map((drawn) => new ReadNumbers({ random: () => drawn } as RaftEnv).next());
  expect(first).not.toBe(second);
});

test('a new leader reads the keys of inherited entries as soon as those are committed', () => {
  const log = logOf(
    [null, put].map((command) => ({ term: 1, command, writtenMs: 0 })),
    1,
  );
  const lease = new Lease(log.env, log, 2, 300, 0);
  expect(lease.mayRead(get)).toBe(false);
  log.commitUpTo(2);
  expect(lease.mayRead(get)).toBe(true);
});

test('a lease has ended two errors of the clock before its length has passed', () => {
  const log = logOf([{ term: 1, command: null, writtenMs: -280 }], 1);
  expect([301, 300].map((lengthMs) => new Lease(log.env, log, 2, lengthMs, 10).mayRead(get))).toEqual([true, false]);
});

test.each([
  { term: 2, committed: 1, waits: false },
  { term: 3, committed: 1, waits: true },
  { term: 3, committed: 2, waits: false },
])('after the end of a lease at index 2 of term 1: %o', ({ term, committed, waits }) => {
  const entry = { term: 1, command: null, writtenMs: 0 };
  const log = logOf([entry, { ...entry, endsLease: true }], committed);
  expect(new Lease(log.env, log, term, 300, 0).mayCommit()).toBe(!waits);
});

test('a snapshot remembers when its last entry was written, and that it ended a lease', () => {
  const snapshot = logOf([{ term: 1, command: null, writtenMs: 7, endsLease: true }], 1).takeSnapshot();
  const other = logOf([], 0);
  other.install(snapshot);
  expect(other.writtenAt(1)).toEqual({ writtenMs: 7, endsLease: true });
});

test('a snapshot that matches the log frees the entries that it covers, and keeps the others', () => {
  const entries = [null, null, put].map((command) => ({ term: 1, command }));
  const log = logOf(entries, 0);
  log.install(logOf(entries, 2).takeSnapshot());
  expect(log.entries).toMatchObject({ base: 2, entries: [{ command: put }] });
});

test('a leader stays for two of the longest timeouts before it returns to a preferred one', () => {
  const succession = new Succession([150, 300], ['n2'], new Map(), 0);
  expect([599, 600].map((nowMs) => succession.preferred('n1', () => true, nowMs))).toEqual([null, 'n2']);
});

test('each attempt to return to a preferred leader doubles the pause, also in later terms', () => {
  const attempts = new Map<string, number>();
  const triesAfter = (pauseMs: number) =>
    new Succession([150, 300], ['n2'], attempts, 0).preferred('n1', () => true, pauseMs) !== null;
  expect([600, 1_199, 1_200, 2_399, 2_400].map(triesAfter)).toEqual([true, false, true, false, true]);
});
