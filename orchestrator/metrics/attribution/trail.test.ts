// What a trail still knows after it has forgotten its older records.

import { expect, test } from 'vitest';
import type { NodeEvent } from '../../../node/ports.ts';
import type { Recorded } from './records.ts';
import { Told } from './told.ts';
import { Trail } from './trail.ts';

const KEEP_MS = 100;

function trailOf(...events: readonly (readonly [atMs: number, node: string, NodeEvent])[]): Trail {
  const trail = new Trail(KEEP_MS);
  for (const [sequence, [atMs, node, event]] of events.entries())
    trail.observe({ atMs, node, life: 1, sequence, ...event });
  return trail;
}

const sent = (peer: string, frame: number) => ({ type: 'sent', peer, peerLife: 1, frame, bytes: 9 }) as const;
const received = (peer: string, frame: number) => ({ ...sent(peer, frame), type: 'received' }) as const;
const arrived = (id: string) => ({ type: 'arrived', id }) as const;

test('a command keeps its first records for as long as it has later ones, and is forgotten with its last', () => {
  const trail = trailOf(
    [1, 'n1', arrived('c1:1')],
    [2, 'n1', arrived('c2:1')],
    [150, 'n2', arrived('c1:1')],
    [201, 'n2', arrived('c3:1')],
  );
  expect(trail.records.first).toBe(2);
  expect(trail.ofCommand('c1:1').map(({ atMs, node }) => `${node} at ${atMs}`)).toEqual(['n1 at 1', 'n2 at 150']);
  expect(trail.ofCommand('c2:1')).toEqual([]);
});

test('a message that has arrived keeps its sender, and one that arrives too late has none', () => {
  const { records } = trailOf(
    [1, 'n1', sent('n2', 0)],
    [2, 'n1', sent('n2', 1)],
    [150, 'n2', received('n1', 0)],
    [201, 'n1', sent('n2', 2)],
    [202, 'n2', received('n1', 1)],
    [203, 'n2', received('n1', 2)],
  );
  expect([2, 4, 5].map((order) => records.get(order).other?.atMs)).toEqual([1, undefined, 201]);
});

test('a message that was looked at on its way learns of its first arrival', () => {
  const trail = trailOf([1, 'n1', sent('n2', 0)]);
  const record = trail.records.get(0);
  expect(record.other).toBeNull();
  for (const atMs of [2, 3]) trail.observe({ atMs, node: 'n2', life: 1, sequence: atMs, ...received('n1', 0) });
  expect(record.other?.atMs).toBe(2);
  expect(trail.records.get(2).other).toBe(record);
});

test('only a message that left after its sender had heard of a command tells of it', () => {
  const trail = trailOf(
    [1, 'n1', arrived('c1:1')],
    [2, 'n1', sent('n2', 0)],
    [3, 'n2', sent('n3', 0)],
    [4, 'n2', received('n1', 0)],
    [5, 'n2', sent('n3', 1)],
    [6, 'n3', received('n2', 0)],
    [7, 'n3', received('n2', 1)],
    [8, 'n3', arrived('c2:1')],
  );
  const told = new Told(trail, 'c1:1', trail.records.get(0), trail.records.get(7));
  const times = (records: readonly Recorded[]) => records.map(({ atMs }) => atMs);
  expect([times(told.at('n2', 8)), times(told.at('n3', 8)), times(told.at('n3', 6))]).toEqual([[4], [7], []]);
  expect([told.has(trail.records.get(5)), told.has(trail.records.get(6))]).toEqual([false, true]);
});
