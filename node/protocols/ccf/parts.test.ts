// Exact bounds in the parts of CCF's consensus: batches, configurations, retirement, and the primary's counting.

import { describe, expect, test } from 'vitest';
import type { NodeId } from '../../contract.ts';
import { Batches } from './batches.ts';
import { Configurations } from './configurations.ts';
import { CLOCK_RESOLUTION_MS, Consensus } from './consensus.ts';
import type { ConsensusMessage, Entry } from './messages.ts';
import { DEFAULTS, settingsOf } from './options.ts';
import { Retirement } from './retirement.ts';

const SIGNED: Entry = { term: 2, command: null, signature: { node: 'n1', key: '', root: '', signature: '' } };

/** n1, for which each entry has so many bytes. */
function node(entryBytes = 100) {
  const seen = { sent: [] as ConsensusMessage[], committed: [] as number[], nowMs: 0 };
  const consensus = new Consensus(
    {
      self: 'n1',
      now: () => seen.nowMs,
      random: () => 0,
      send: (_, message) => seen.sent.push(message),
      roomTo: () => Infinity,
      bytesOf: () => entryBytes,
      verifies: () => true,
      committed: (index) => seen.committed.push(index),
      rolledBack: () => undefined,
    },
    settingsOf(DEFAULTS, 60_000),
  );
  return { consensus, seen };
}

/** n1 as the primary of view 2. */
function primary(members: readonly NodeId[], entryBytes?: number) {
  const { consensus, seen } = node(entryBytes);
  consensus.configure(0, members);
  consensus.startNetwork();
  const acknowledge = (from: NodeId, index: number) =>
    consensus.receive(from, { type: 'appendEntriesResponse', term: 2, index, success: true });
  return { consensus, seen, acknowledge };
}

test('the size of batches follows an update at once', () => {
  const batches = new Batches(10);
  batches.add(20);
  batches.update();
  // The 1,000 entries that would fit take one of the hundred places in the window.
  expect(batches.most).toBe(19);
});

test('a configuration replaces the one before when it is committed, and stays when only later entries go', () => {
  const configurations = new Configurations();
  configurations.add(0, ['n1']);
  configurations.add(3, ['n2']);
  configurations.rollBack(3);
  configurations.committed(2);
  expect(configurations.nodes).toEqual(['n1', 'n2']);
  configurations.committed(3);
  expect(configurations.nodes).toEqual(['n2']);
});

test('without a configuration there is no quorum', () => {
  expect(new Configurations().hasQuorum(() => true)).toBe(false);
});

describe('a retirement that was ordered at 3 and signed at 5', () => {
  const after = (step: 'committed' | 'rollBack') => (index: number) => {
    const retirement = new Retirement();
    retirement.order(3);
    retirement.signature(5);
    retirement[step](index);
    return retirement.phase;
  };

  test('is complete when the signature is committed', () => {
    expect([4, 5].map(after('committed'))).toEqual(['Signed', 'Completed']);
  });

  test('goes back as far as the ledger does', () => {
    expect([5, 4, 3, 2].map(after('rollBack'))).toEqual(['Signed', 'Ordered', 'Ordered', null]);
  });
});

describe('a primary', () => {
  test('begins a network in view 2, and sends once per message timeout however often it is ticked', () => {
    const { consensus, seen } = primary(['n1', 'n2']);
    for (seen.nowMs of [50, 100, 150, 200]) consensus.tick();
    expect(seen.sent.map(({ term }) => term)).toEqual([2, 2, 2]);
  });

  test('sends a full batch at once, and expects entries of that size from then on', () => {
    const { consensus, seen } = primary(['n1', 'n2'], 20_000);
    consensus.replicate({ term: 2, command: null });
    expect(seen.sent.at(-1)).toMatchObject({ prevIndex: 0, index: 1 });
    expect(consensus.batches).toMatchObject({ most: 99, bytes: 0, entries: 0 });
  });

  test('adapts the size of batches before it sends after a message timeout, which may end a little early', () => {
    const { consensus, seen } = primary(['n1', 'n2']);
    for (let count = 0; count < 30; count++) consensus.replicate({ term: 2, command: null });
    seen.nowMs = 100 - CLOCK_RESOLUTION_MS;
    consensus.tick();
    expect(seen.sent.slice(1)).toMatchObject([{ prevIndex: 0, index: 30 }]);
  });

  test('drops nothing that is committed, and takes its retirement back with the entry that ordered it', () => {
    const { consensus } = primary(['n1']);
    for (const entry of [SIGNED, { term: 2, command: null, nodes: ['n2'] }]) consensus.replicate(entry);
    consensus.rollBack(0);
    expect([consensus.ledger.lastIndex, consensus.retirement.phase]).toEqual([2, 'Ordered']);
    consensus.rollBack(1);
    expect([consensus.ledger.lastIndex, consensus.retirement.phase]).toEqual([1, null]);
  });

  test('that has left for good sends neither heartbeats nor a last single entry, and leads no more', () => {
    const { consensus, seen, acknowledge } = primary(['n1', 'n2']);
    for (const entry of [{ term: 2, command: null, nodes: ['n2'] }, SIGNED]) consensus.replicate(entry);
    acknowledge('n2', 2);
    for (const entry of [{ term: 2, command: null, retired: ['n1'] }, SIGNED]) consensus.replicate(entry);
    acknowledge('n2', 4);
    seen.sent.length = 0;
    for (const first of [5, 4, 3]) consensus.sendFrom('n2', first);
    consensus.becomeLeader();
    expect(seen.sent).toMatchObject([{ prevIndex: 2, index: 4 }]);
    expect(consensus.role).toBe('None');
  });

  test('keeps entries without a signature when nothing is committed yet', () => {
    const { consensus } = node();
    consensus.append({ term: 2, command: null, nodes: ['n1', 'n2'] });
    consensus.startNetwork();
    expect(consensus.ledger.lastIndex).toBe(1);
  });

  test('tells its host of a commit once', () => {
    const { consensus, seen } = primary(['n1']);
    consensus.replicate(SIGNED);
    consensus.commit(1);
    expect(seen.committed).toEqual([1]);
  });

  test('counts a repeated acknowledgement, because a configuration that held the commit back may be gone', () => {
    const { consensus, seen, acknowledge } = primary(['n1', 'n2']);
    for (const entry of [{ term: 2, command: null, nodes: ['n1', 'n3'] }, SIGNED, SIGNED]) consensus.replicate(entry);
    acknowledge('n3', 3);
    acknowledge('n2', 2);
    expect(seen.committed).toEqual([2]);
    acknowledge('n3', 3);
    expect(seen.committed).toEqual([2, 3]);
  });

  test('that is left alone sends a full batch to the node that leaves before it commits that', () => {
    const { consensus, seen, acknowledge } = primary(['n1', 'n2'], 20_000);
    for (const entry of [{ term: 2, command: null, nodes: ['n1'] }, SIGNED]) consensus.replicate(entry);
    acknowledge('n2', 2);
    for (const entry of [{ term: 2, command: null, retired: ['n2'] }, SIGNED]) consensus.replicate(entry);
    expect(seen.sent.at(-1)).toMatchObject({ prevIndex: 3, index: 4 });
    expect([seen.committed, [...consensus.peers]]).toEqual([[2, 4], []]);
  });
});

test('a node without a configuration is no candidate', () => {
  const { consensus } = node();
  consensus.becomePreVoteCandidate();
  consensus.becomeCandidate();
  expect([consensus.role, consensus.view]).toEqual(['None', 0]);
});

test('a node campaigns one election timeout after it has begun to tick, or a little earlier', () => {
  const { consensus, seen } = node();
  consensus.configure(0, ['n1', 'n2']);
  seen.nowMs = 500;
  consensus.startTicking();
  const roles = [1_499, 1_500 - CLOCK_RESOLUTION_MS].map((nowMs) => {
    seen.nowMs = nowMs;
    consensus.tick();
    return consensus.role;
  });
  expect(roles).toEqual(['None', 'PreVoteCandidate']);
});

test.each(['becomeCandidate', 'becomeLeader', 'becomeFollower'] as const)(
  'the silence of the others counts anew after %s',
  (change) => {
    const { consensus, seen } = node();
    consensus.configure(0, ['n1', 'n2']);
    seen.nowMs = 5_000;
    expect(consensus.isHeard('n2')).toBe(false);
    consensus[change]();
    expect(consensus.isHeard('n2')).toBe(true);
  },
);
