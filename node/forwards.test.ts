// When forwarded commands are sent again.

import { expect, test } from 'vitest';
import type { Command } from './contract.ts';
import { Forwards } from './forwards.ts';

const put = (id: string): Command => ({ id, op: { type: 'put', key: 'x', value: id } });
const get = (id: string): Command => ({ id, op: { type: 'get', key: 'x' } });

/** A follower whose leader has answered 50 commands after answerMs each. Times count from then. */
function follower(answerMs: number, commandOf = put) {
  let nowMs = -50 * answerMs;
  let timerAtMs = Infinity;
  const resent: { id: string; atMs: number }[] = [];
  const forwards = new Forwards(
    {
      now: () => nowMs,
      setTimer: (_name, afterMs) => (timerAtMs = nowMs + afterMs),
      clearTimer: () => (timerAtMs = Infinity),
    },
    (_to, { id }) => resent.push({ id, atMs: Math.round(nowMs) }),
  );
  const wait = (forMs: number) => {
    const untilMs = nowMs + forMs;
    while (timerAtMs <= untilMs) {
      [nowMs, timerAtMs] = [timerAtMs, Infinity];
      forwards.timer();
    }
    nowMs = untilMs;
  };
  const commit = (command: Command, tookMs: number) => {
    forwards.sent('n2', command);
    wait(tookMs);
    forwards.answered(command.id);
  };
  for (let count = 0; count < 50; count++) commit(commandOf(`old:${count}`), answerMs);
  return { forwards, resent, wait, commit };
}

test('lost commands are sent again soon after their answer was due', () => {
  const { forwards, resent, wait, commit } = follower(160);
  forwards.sent('n2', put('a:1'));
  forwards.sent('n2', put('b:1'));
  wait(1);
  commit(put('c:1'), 160);
  wait(100);
  expect(resent).toEqual([
    { id: 'a:1', atMs: 180 },
    { id: 'b:1', atMs: 180 },
  ]);
});

test('a silent leader gets one command at a time, ever more rarely', () => {
  const { forwards, resent, wait } = follower(2);
  for (let count = 0; count < 1000; count++) forwards.sent('n2', put(`c${count}:1`));
  wait(5000);
  expect(resent[0]).toEqual({ id: 'c0:1', atMs: 20 });
  expect(resent.length).toBeLessThan(60);
});

test('quick reads do not make slow writes overdue, and nothing is sent for a client that has left', () => {
  const { forwards, resent, wait, commit } = follower(10, get);
  commit(put('a:1'), 300);
  forwards.sent('n2', get('b:1'));
  forwards.cancel('b:1');
  wait(5000);
  expect(resent).toEqual([]);
});
