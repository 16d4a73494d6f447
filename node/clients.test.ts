// Tests what clients are told of commands that this node cannot settle itself.

import { expect, test } from 'vitest';
import { Clients } from './clients.ts';
import type { Command, NodeId } from './contract.ts';
import type { Outbox } from './outbox.ts';
import type { Ports, Reply } from './ports.ts';
import type { ReplicaConfig } from './replica-config.ts';

const put = (id: string): Command => ({ id, op: { type: 'put', key: 'k', value: 'v' } });

/** `told` lists each reply to a client of this node. */
function opened(atFollower: 'redirect' | 'forward' = 'redirect') {
  const told: string[] = [];
  const clients = new Clients(
    { self: 'n1', atFollower } as ReplicaConfig,
    {
      reply: (id, reply) => told.push(`${id} ${reply.outcome}${reply.outcome === 'fail' ? `: ${reply.reason}` : ''}`),
      now: () => 0,
      setTimer: () => undefined,
      clearTimer: () => undefined,
    } as Pick<Ports, 'reply' | 'now' | 'setTimer' | 'clearTimer'> as Ports,
    { sendOwn: () => undefined } as unknown as Outbox,
  );
  const refuse = (id: string, leader?: NodeId) => clients.rejected(id, 'not-leader', leader);
  return { told, clients, refuse };
}

test('a command that was refused before it was placed has failed', () => {
  const { told, clients, refuse } = opened();
  clients.open(put('c:1'), null);
  refuse('c:1', 'n2');
  expect(told).toEqual(['c:1 fail: not-leader']);
});

test('a retry is not told that a command failed whose entry may still be committed', () => {
  const { told, clients, refuse } = opened();
  clients.open(put('c:1'), null);
  clients.placed('c:1');
  clients.forget('c:1');
  for (let retry = 1; retry <= 2; retry++) {
    clients.open(put('c:1'), null);
    refuse('c:1', 'n2');
  }
  expect(told).toEqual(['c:1 unknown', 'c:1 unknown']);
  clients.open(put('c:1'), null);
  clients.applied('c:1', { sequence: 1, value: null, at: { epoch: 1, slot: 1 } });
  expect(told.at(-1)).toBe('c:1 ok');
});

test('nor of one that the protocol had not placed yet, or that was forwarded', () => {
  const { told, clients, refuse } = opened();
  clients.open(put('c:1'), null);
  clients.forget('c:1');
  clients.open(put('c:1'), null);
  refuse('c:1', 'n2');
  expect(told).toEqual(['c:1 unknown']);

  const follower = opened('forward');
  follower.clients.open(put('c:1'), null);
  follower.refuse('c:1', 'n2');
  follower.clients.forget('c:1');
  follower.clients.open(put('c:1'), null);
  follower.clients.rejected('c:1', 'busy', undefined);
  expect(follower.told).toEqual(['c:1 unknown']);
});

test('a command that only waited for a leader has not happened', () => {
  const { told, clients, refuse } = opened('forward');
  clients.open(put('c:1'), null);
  refuse('c:1');
  clients.forget('c:1');
  clients.open(put('c:1'), null);
  clients.rejected('c:1', 'busy', undefined);
  expect(told).toEqual(['c:1 fail: busy']);
});

test('commands of other nodes that nothing settles do not keep clients out', () => {
  const { told, clients } = opened();
  for (let index = 0; index < 20_000; index++) clients.open(put(`lost${index}:1`), 'n2');
  expect(clients.open(put('c:1'), null)).toBe(true);
  expect(told).toEqual([]);
  for (let index = 0; index < 20_000; index++) clients.open(put(`own${index}:1`), null);
  expect(told).toEqual(['own19999:1 fail: busy']);
});

test('a number below the last one of its session is told the rule', () => {
  const replies: Reply[] = [];
  const clients = new Clients(
    { self: 'n1', atFollower: 'redirect' } as ReplicaConfig,
    { reply: (_, reply) => replies.push(reply) } as Pick<Ports, 'reply'> as Ports,
    { sendOwn: () => undefined } as unknown as Outbox,
  );
  clients.answerApplied('me:9', null, { sequence: 10, value: null, at: { epoch: 1, slot: 1 } });
  expect(replies).toEqual([
    {
      outcome: 'unknown',
      reason: 'timeout',
      error: 'the numbers of a session rise, and me:10 was answered already: me:9 is not applied now; go on with me:11',
    },
  ]);
});
