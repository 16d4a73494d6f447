// Which actions would undo a fault, in an order in which they can be done.

import { expect, test } from 'vitest';
import type { Action, LabEvent } from '../../kinds.ts';
import { ActiveFaults } from './active-faults.ts';

const after = (...actions: readonly Action[]) => observing(new ActiveFaults(), actions);

function observing(active: ActiveFaults, actions: readonly Action[]): ActiveFaults {
  actions.forEach((action, sequence) => {
    const at = { atMs: sequence, node: 'lab', life: 0, sequence } as const;
    active.observe({
      ...at,
      type: 'fault',
      phase: 'begin',
      name: action.type,
      index: sequence,
      nodes: ['n1'],
    } satisfies LabEvent);
    active.observe({ ...at, type: 'action', action, plannedMs: sequence, nodes: ['n1'] } satisfies LabEvent);
  });
  return active;
}

const failing: Action = { type: 'disk', node: 'n1', change: { fault: 'error' } };
const repaired: Action = { type: 'disk', node: 'n1', change: null };
const slow: Action = { type: 'disk', node: 'n1', change: { fsyncMs: 50 } };
const start: Action = { type: 'start', node: 'n1' };
const stop: Action = { type: 'stop', node: 'n1', graceMs: 1 };
const flaky: Action = {
  type: 'links',
  overlay: 'o',
  changes: [{ from: ['n1'], to: 'others', change: { lossPct: 5 } }],
};

test.each<[string, readonly Action[], readonly Action[]]>([
  ['a failing disk is repaired before its node is started', [failing], [repaired, start]],
  ['a repaired disk leaves the node that it ended to be started', [failing, repaired], [start]],
  ['a node that was started again on a repaired disk needs nothing', [failing, repaired, start], []],
  ['a slow disk is repaired, and its node goes on', [slow], [repaired]],
  ['a stopped node is started', [stop], [start]],
  ['changed links go back, by the name of their overlay', [flaky], [{ type: 'links', overlay: 'o', changes: null }]],
  ['links that are back need nothing', [flaky, { type: 'links', overlay: 'o', changes: null }], []],
])('%s', (_, actions, undo) => {
  expect(after(...actions).undo()).toEqual(undo);
  expect(after(...actions).rows()).toHaveLength(undo.length > 0 ? 1 : 0);
});

test('nothing starts a node again where nodes never restart', () => {
  expect(observing(new ActiveFaults(false), [failing, stop]).undo()).toEqual([repaired]);
});

test('a replacement names the node that leaves, though it begins at the spare', () => {
  const active = new ActiveFaults();
  const at = { atMs: 0, node: 'lab', life: 0, sequence: 0 } as const;
  active.observe({ ...at, type: 'fault', phase: 'begin', name: 'replace-node', index: 0, nodes: ['n4'] });
  const op = { type: 'reconfigure', add: ['n4'], remove: ['n2'] } as const;
  active.observe({ ...at, type: 'submitted', command: { id: 'lab1:1', op } });
  expect(active.rowOf(0)?.sides).toBe('n2 -> n4');
});
