// What a CCF node answers over HTTP, which messages it reads, and the limits that it keeps.

import { describe, expect, test } from 'vitest';
import type { Command, Env, Json, NodeId } from '../../contract.ts';
import { jsonBytes } from '../../json-bytes.ts';
import { CcfNode } from './machine.ts';
import { readMessage } from './messages.ts';
import { DEFAULTS, type Options } from './options.ts';
import { newIdentity, signatureOf } from './signing.ts';

const put = (id: string, value = 'v'): Command => ({ id, op: { type: 'put', key: 'k', value } });

/** A started node, with records of what it does. n1 is the pinned leader, so alone it is the primary at once. */
function started(self: NodeId, members: readonly NodeId[], options: Partial<Options> = {}) {
  const seen = { sent: [] as Json[], placed: [] as string[], rejected: [] as string[], nowMs: 0 };
  const timers = new Map<string, number>();
  const env: Partial<Env<Json, never, Options>> = {
    self,
    members,
    joining: !members.includes(self),
    options: { ...DEFAULTS, leader: 'n1', ...options },
    maxMessageBytes: 2_000,
    now: () => seen.nowMs,
    random: () => 0,
    sizeOf: jsonBytes,
    send: (_, message) => seen.sent.push(message),
    place: (id, { slot }) => seen.placed.push(`${slot} ${id}`),
    reject: (...rejection) => seen.rejected.push(rejection.join(' ').trim()),
    setTimer: (name, afterMs) => timers.set(name, afterMs),
    commit: () => undefined,
    trace: () => undefined,
  };
  const node = new CcfNode(env as Env<Json, never, Options>);
  node.start();
  node.turn();
  const get = (path: string, query = {}) => node.routes[`GET /${path}`]?.(query);
  return { node, seen, timers, get };
}

function entriesAfter(prevIndex: number, entries: readonly Json[], leaderCommit = 0): Json {
  const header = { term: 1, prevIndex, prevTerm: Math.min(1, prevIndex), termOfIndex: 1, leaderCommit };
  return { type: 'appendEntries', ...header, index: prevIndex + entries.length, entries };
}

/** An entry in which n1 signs the ledger of this node, with the key that follows from `drawn`. */
function signing({ consensus }: CcfNode, drawn: number): Json {
  const identity = newIdentity(() => drawn);
  const root = consensus.ledger.tree.root();
  const signature = { node: 'n1', key: identity.key, root, signature: signatureOf(root, identity) };
  return { term: 1, command: null, signature };
}

describe('a primary', () => {
  test('tells the status of a transaction, and gives a receipt only for a committed one', () => {
    const { node, get } = started('n1', ['n1']);
    node.commands([put('c1:1')]);
    const query = { transaction_id: '1.3' };
    expect(get('app/tx', query)).toEqual({ status: 200, body: { ...query, status: 'Pending' } });
    expect(get('app/receipt', query)?.status).toBe(404);
    node.timer('signature');
    expect(get('app/receipt', query)).toMatchObject({ status: 200, body: query });
    expect(get('app/receipt', { transaction_id: '2.3' })?.status).toBe(404);
    expect(['app/tx', 'app/receipt'].map((path) => get(path, { transaction_id: '3' })?.status)).toEqual([400, 400]);
  });

  test('refuses what is too large for a message, and commands beyond the limit of uncommitted ones', () => {
    const { node, seen } = started('n1', ['n1'], { 'consensus.max_uncommitted_tx_count': 2 });
    const room = node.mostBytes - jsonBytes({ command: put('c1:1', '') });
    node.commands([put('c1:1', 'v'.repeat(room + 1)), put('c2:1', 'v'.repeat(room)), put('c3:1'), put('c4:1')]);
    expect(seen.rejected).toEqual(['c1:1 busy', 'c4:1 busy']);
    expect(seen.placed.slice(2)).toEqual(['3 c2:1', '4 c3:1']);
  });

  test('takes a command again only if a rollback has dropped it', () => {
    const { node, seen } = started('n1', ['n1']);
    node.commands([put('c1:1'), put('c2:1')]);
    node.consensus.rollBack(3);
    node.commands([put('c1:1'), put('c2:1')]);
    expect(seen.placed.slice(2)).toEqual(['3 c1:1', '4 c2:1', '4 c2:1']);
  });

  test('removes a node that nobody needs any more a second time, which deletes it', () => {
    const { node, seen, get } = started('n1', ['n1']);
    node.append({ term: 1, command: null, retired: ['n2'] });
    node.timer('signature');
    expect(get('node/network/removable_nodes')?.body).toEqual({ nodes: [{ node_id: 'n2', status: 'Retired' }] });
    node.commands([{ id: 'lab1:1', op: { type: 'reconfigure', add: [], remove: ['n2'] } }]);
    node.timer('signature');
    expect([seen.rejected, get('node/network/removable_nodes')?.body]).toEqual([[], { nodes: [] }]);
  });

  test('tells who waits to join, and that it is leaving', () => {
    const { node, get } = started('n1', ['n1']);
    node.message('n2', { type: 'join' });
    const details = { leadership_state: 'Leader', membership_state: 'Active', primary_id: 'n1', pending: ['n2'] };
    expect(get('node/consensus')?.body).toMatchObject({ details });
    expect(node.status().leaving).toBeUndefined();
    node.commands([{ id: 'lab1:1', op: { type: 'reconfigure', add: ['n2'], remove: ['n1'] } }]);
    expect(get('node/consensus')?.body).toMatchObject({
      details: { membership_state: 'Retired', retirement_phase: 'Ordered' },
    });
    expect(node.status().leaving).toBe(true);
    node.message('n2', { type: 'removable' });
    expect(node.status().leaving).toBeUndefined();
  });
});

describe('a backup', () => {
  test('tells the lab where each new command stands', () => {
    const { node, seen } = started('n2', ['n1', 'n2', 'n3']);
    const entries = ['c1:1', 'c2:1'].map((id) => ({ term: 1, command: put(id) }));
    node.message('n1', entriesAfter(0, entries));
    expect(seen.placed).toEqual(['1 c1:1', '2 c2:1']);
  });

  test('sends clients on to its primary', () => {
    const { node, seen } = started('n2', ['n1', 'n2', 'n3']);
    node.message('n1', entriesAfter(0, []));
    node.commands([put('c1:1')]);
    expect(seen.rejected).toEqual(['c1:1 not-leader n1']);
  });

  test('takes no entry without a signature for verified', () => {
    expect(started('n2', ['n1', 'n2', 'n3']).node.verifies({ term: 1, command: null })).toBe(false);
  });

  test('refuses and counts a signature by another key than the first one of its node', () => {
    const { node, seen, get } = started('n2', ['n1', 'n2', 'n3']);
    node.message('n1', entriesAfter(0, [signing(node, 0.25)]));
    node.message('n1', entriesAfter(1, [signing(node, 0.75)]));
    expect(seen.sent).toMatchObject([{ success: true }, { success: false }]);
    expect(get('node/consensus')?.body).toMatchObject({ details: { refused_signatures: 1 } });
  });

  test('stays in its view when a stranger answers a vote', () => {
    const { node } = started('n2', ['n1', 'n2', 'n3']);
    node.message('n9', { type: 'requestVoteResponse', term: 7, voteGranted: false });
    expect(node.status().epoch).toBe(0);
  });
});

test('the pinned leader asks again after each message timeout, until a primary is known or for ten views', () => {
  const viewAfterTicks = (heard: readonly Json[]) => {
    const { node, seen, timers } = started('n1', ['n1', 'n2', 'n3'], { 'consensus.election_timeout': 5_000 });
    for (const message of heard) node.message('n2', message);
    expect(timers.get('tick')).toBe(100);
    for (let ticks = 0; ticks < 12; ticks++) {
      seen.nowMs += 100;
      node.timer('tick');
    }
    return node.status().epoch;
  };
  expect([viewAfterTicks([]), viewAfterTicks([entriesAfter(0, [])])]).toEqual([10, 1]);
});

test.each<Json>([
  entriesAfter(0, [{ term: 2, command: null }]),
  entriesAfter(0, [{ term: 1, command: null, nodes: [] }]),
  entriesAfter(0, [{ term: 1, command: null, retired: 'n1' }]),
  { type: 'joinResponse', status: 'RETIRED' },
])('%j is no message', (message) => {
  expect(readMessage(message)).toBeNull();
});

test.each(['PENDING', 'TRUSTED'])('a node that asked to join may be %s', (status) => {
  expect(readMessage({ type: 'joinResponse', status })).not.toBeNull();
});
