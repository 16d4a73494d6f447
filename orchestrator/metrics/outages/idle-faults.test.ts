// Tests which faults count as having struck no node.

import { expect, test } from 'vitest';
import { REGISTRY } from '../../../test/run-plan.ts';
import { parseExperiment } from '../../experiment/experiment.ts';
import { makePlans } from '../../experiment/plan.ts';
import type { Plan } from '../../kinds.ts';
import { idleFaults } from './idle-faults.ts';

function planned(faults: readonly string[]): Plan {
  const text =
    'name: idle\nprotocols: [raft]\nnodes: 3\nspares: 1\nrun: { warmup: 1s, measure: 60s ' +
    `}\nfaults:\n${faults.map((fault) => `  - ${fault}\n`).join('')}`;
  const [plan] = makePlans(parseExperiment(text, 'idle.yaml', REGISTRY, []), {
    runner: 'sim',
    supports: new Set(['crash', 'start', 'restart', 'pause', 'resume', 'cut', 'reconfigure', 'load', 'stop']),
  });
  if (plan === undefined) throw new Error('no plan');
  return plan;
}

/** The lines for faults that begin with these nodes; null for one that never begins. */
function said(faults: readonly string[], struck: readonly (readonly string[] | null)[]): readonly string[] {
  const spans = struck.flatMap((nodes, index) =>
    nodes === null ? [] : [{ name: 'any', index, nodes, beginMs: 0, endMs: Infinity }],
  );
  return idleFaults(planned(faults), spans).map(({ text }) => text.replace(/ at .* s:/, ':'));
}

test.each([
  ['{ at: 1s, crash: leader }', 'crash (fault 1) struck no node: none was "leader" then'],
  ['{ at: 1s, pause: any-follower, for: 1s }', 'pause (fault 1) struck no node: none was "any-follower" then'],
  ['{ at: 1s, isolate-leader: true, for: 1s }', 'isolate-leader (fault 1) struck no node: none was "leader" then'],
  ['{ at: 1s, remove-node: leader }', 'remove-node (fault 1) struck no node: none was "leader" then'],
])('%s that finds nobody is named, and is not when it finds one', (fault, line) => {
  expect([said([fault], [[]]), said([fault], [['n1']])]).toEqual([[line], []]);
});

test('a fault that never began is named, and only that one', () => {
  const faults = ['{ at: 1s, crash: n2, for: 1s }', '{ at: 9s, crash: leader, during: fsync }'];
  expect(said(faults, [['n2'], null])).toEqual(['crash (fault 2) struck no node: no flush came that it waits for']);
});

test('what concerns no node of its own is as it should be', () => {
  expect(
    said(['{ at: 1s, overload: 2, for: 1s }', '{ at: 5s, crash: all, for: 1s }'], [[], ['n1', 'n2', 'n3']]),
  ).toEqual([]);
});
