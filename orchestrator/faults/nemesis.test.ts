// When the later actions of a fault happen: after a change of membership, after a crash in a flush, and on nodes that
// take a while to start.

import { expect, test } from 'vitest';
import type { NodeId, Status } from '../../node/contract.ts';
import { EventQueue } from '../../node/kit/event-queue.ts';
import type { Reply } from '../../node/ports.ts';
import type { Action, Plan } from '../kinds.ts';
import { Nemesis } from './nemesis.ts';
import type { NemesisPorts } from './nemesis.ts';
import { leaderOf } from './targets.ts';

const nodes = ['n1', 'n2', 'n3', 'n4'].map((id) => ({ id, region: 'here', ...(id === 'n4' ? { joining: true } : {}) }));
const status: Status = { role: '', leader: 'n1', epoch: 1, lastSlot: 0, commitSlot: 0, configurations: [] };
const view = new Map(nodes.map(({ id }) => [id, { status, up: true }]));

const ANSWERED: Reply = { outcome: 'ok', value: null, at: { epoch: 1, slot: 9 } };

/** Performs one fault, and tells what was done as '<ms> <action> <nodes>'. Each action takes tookMs. */
function performed(
  actions: readonly (readonly [atMs: number, action: Action])[],
  {
    answer = ANSWERED,
    flushMs = 0,
    tookMs = 0,
    successorMs = Infinity,
  }: { answer?: Reply; flushMs?: number; tookMs?: number; successorMs?: number } = {},
): readonly string[] {
  const queue = new EventQueue();
  const done: string[] = [];
  let nowMs = 0;
  let settled = 0;
  const viewNow = () =>
    nowMs < successorMs
      ? view
      : new Map(nodes.map(({ id }) => [id, { status: { ...status, leader: 'n2' }, up: true }]));
  const tell = (what: string, struck: readonly NodeId[]) => done.push(`${nowMs} ${what} ${struck.join(' ')}`);
  const ports: NemesisPorts = {
    now: () => nowMs,
    at: (atMs, run) => queue.push(Math.max(atMs, nowMs), () => run(viewNow())),
    inFlush: (_, strike) => queue.push(flushMs, strike),
    perform: (action, over) => {
      tell(action.type, action.nodes);
      queue.push(nowMs + tookMs, over);
    },
    ask: (_node, { op }, reply) => {
      tell('reconfigure', [...op.add, ...op.remove, ...(op.learn ?? []).map((id) => `learner ${id}`)]);
      queue.push(nowMs + 30, () => reply(answer));
    },
    membersAre: (members) => tell('members', members),
    emit: (event) => {
      if (event.type === 'fault' && event.phase === 'end') tell(leaderOf(viewNow()) ?? 'nobody', ['leads']);
    },
  };
  const nemesis = new Nemesis({ nodes, seed: '1' } as unknown as Plan);
  for (const [atMs, action] of actions) {
    const entry = { atMs, action, fault: { name: 'test', index: 0, phase: 'middle' } } as const;
    queue.push(atMs, () => nemesis.act(entry, view, ports, () => settled++));
  }
  while (queue.nextMs < Infinity) {
    nowMs = queue.nextMs;
    queue.pop()?.();
  }
  expect(settled).toBe(actions.length);
  return done;
}

const replace: readonly (readonly [number, Action])[] = [
  [10, { type: 'start', node: 'spare' }],
  [10, { type: 'reconfigure', add: ['spare'], remove: ['n3'] }],
  [10, { type: 'stop', node: 'n3', graceMs: 0 }],
];

test('a change of membership waits for the node that joins, and what follows waits for the answer', () => {
  expect(performed(replace, { tookMs: 5 })).toEqual([
    '10 start n4',
    '15 reconfigure n4 n3',
    '45 members n1 n2 n4',
    '45 stop n3',
  ]);
});

test('a spare that learns is no member, until it is promoted', () => {
  expect(
    performed([
      [10, { type: 'reconfigure', add: [], remove: [], learn: ['spare'] }],
      [50, { type: 'reconfigure', add: ['learner'], remove: [] }],
      [90, { type: 'reconfigure', add: ['learner'], remove: [] }],
    ]),
  ).toEqual([
    '10 reconfigure learner n4',
    '40 members n1 n2 n3',
    '50 reconfigure n4',
    '80 members n1 n2 n3 n4',
    // The selector means the same node again.
    '90 reconfigure n4',
    '120 members n1 n2 n3 n4',
  ]);
});

test('a transfer of leadership lasts until another node leads, and is given up after a while', () => {
  const transfer = { type: 'transfer', node: 'n2' } as const;
  expect(performed([[10, transfer]], { successorMs: 200 })).toEqual(['10 transfer n1', '210 n2 leads']);
  expect(performed([[10, transfer]])).toEqual(['10 transfer n1', '5010 n1 leads']);
  // Who leads already has nobody to hand over to.
  expect(performed([[10, { type: 'transfer', node: 'n1' }]])).toEqual(['10 transfer ']);
});

test('after a refused change nothing more of the fault happens', () => {
  expect(performed(replace, { answer: { outcome: 'fail', reason: 'malformed' } })).toEqual([
    '10 start n4',
    '10 reconfigure n4 n3',
  ]);
});

test('a node stays up when no other can replace it', () => {
  expect(
    performed([
      [10, { type: 'reconfigure', add: ['learner'], remove: ['n3'] }],
      [10, { type: 'stop', node: 'n3', graceMs: 0 }],
    ]),
  ).toEqual([]);
});

test('what follows a crash in a flush comes as much later as the crash', () => {
  const crash: Action = { type: 'crash', node: 'n2', disk: 'keep', during: 'fsync' };
  expect(
    performed(
      [
        [10, crash],
        [50, { type: 'restart', node: 'n2' }],
      ],
      { flushMs: 17 },
    ),
  ).toEqual(['17 crash n2', '57 restart n2']);
});
