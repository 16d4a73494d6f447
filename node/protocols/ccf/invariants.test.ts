// Each invariant of a node notices the state that it forbids.

import { expect, test } from 'vitest';
import { Consensus } from './consensus.ts';
import { Invariants } from './invariants.ts';

const signature = { node: 'n1', key: '', root: '', signature: '' };

/** The primary of view 4 beside n2. Entries 1 to 3 are of view 2, 2 and 3 are signatures, and 2 is committed. */
function primary(): Consensus {
  const node = new Consensus(
    {
      self: 'n1',
      now: () => 0,
      random: () => 0,
      send: () => undefined,
      roomTo: () => Infinity,
      bytesOf: () => 100,
      verifies: () => true,
      committed: () => undefined,
      rolledBack: () => undefined,
    },
    {
      messageTimeoutMs: 10,
      electionTimeoutMs: 100,
      preVote: false,
      leaderStickiness: true,
      checkQuorum: true,
      mostBytes: 1e4,
      firstBatch: 10,
    },
  );
  node.startNetwork();
  node.replicate({ term: 2, command: null, nodes: ['n1', 'n2'] });
  node.replicate({ term: 2, command: null, signature });
  node.replicate({ term: 2, command: null, signature });
  node.receive('n2', { type: 'appendEntriesResponse', term: 2, index: 2, success: true });
  node.view = 4;
  return node;
}

test.each<[string, (node: Consensus) => unknown]>([
  ['went back from view 4 to 3', (node) => (node.view = 3)],
  ['had committed 2, and now only 0', ({ ledger }) => ledger.commit(0)],
  ['leads in view 4, and committed 3 of view 2', ({ ledger }) => ledger.commit(3)],
  [
    'knew that n2 has 2 entries, and now only of 1',
    ({ peers }) => peers.set('n2', { sentIndex: 1, matchIndex: 1, heardMs: 0 }),
  ],
  ['has committed 2, but its ledger ends at 1', ({ ledger }) => ledger.rollBack(1)],
  ['has committed 1, which is no signature', ({ ledger }) => ledger.commit(1)],
  ['is in view 4, and has an entry of view 5', (node) => node.append({ term: 5, command: null })],
  [
    'campaigns for view 2, which has entries already',
    (node) => Object.assign(node, { view: 2, role: 'Candidate' as const }),
  ],
  ['has retired for good, but is Leader', ({ retirement }) => (retirement.phase = 'RetiredCommitted')],
  ['follows a configuration 3 that its ledger does not have', ({ configurations }) => configurations.add(3, ['n1'])],
])('a node that %s is noticed', (violation, damage) => {
  const [node, invariants] = [primary(), new Invariants()];
  expect(invariants.violationOf(node)).toBeNull();
  damage(node);
  expect(invariants.violationOf(node)).toBe(violation);
});
