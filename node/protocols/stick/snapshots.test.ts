// Tests of what a node forgets of its chain, and how it gets on with a snapshot.

import { describe, expect, test } from 'vitest';
import type { Command, Env, Json, Position } from '../../contract.ts';
import { sha256 } from '../../kit/hash.ts';
import { Chain, refTo } from './chain.ts';
import type { Consensus, Ref } from './chain.ts';
import { DEFAULTS } from './options.ts';
import type { Options } from './options.ts';
import { Server } from './server.ts';
import type { DiskEntry, Snapshot } from './state.ts';

const GENESIS: Ref = { round: 0, hash: sha256('') };
const put = (id: string): Command => ({ id, op: { type: 'put', key: 'k', value: 'v' } });
const leave = (id: string): Command => ({ id, op: { type: 'reconfigure', add: [], remove: ['n9'] } });

/** Consensuses of the rounds 1, 2 and so on, with these additions. */
function chainOf(...more: readonly Partial<Consensus>[]): readonly Consensus[] {
  const all: Consensus[] = [];
  for (const each of more) {
    const last = all.at(-1);
    const round = all.length + 1;
    all.push({
      round,
      leader: 'n1',
      last_consensus: last === undefined ? GENESIS : refTo(last),
      log_entries: [put(`c1:${round}`)],
      confirmed: last?.last_consensus ?? GENESIS,
      ...each,
    });
  }
  return all;
}
const six = chainOf({}, {}, {}, {}, {}, {});

/** n1, whose state machine is the list of its commands. */
function server(consensuses: readonly Consensus[], confirmed: number) {
  let state: Json[] = [];
  let at: Position = { epoch: 0, slot: 0 };
  const sent: Json[] = [];
  const receivers: string[] = [];
  const placed: (string | null)[] = [];
  const disk: { entries: readonly Json[] } = { entries: [] };
  const send = (to: string | readonly string[], message: Json) => {
    receivers.push(...[to].flat());
    sent.push(message);
  };
  const env: Partial<Env<Json, DiskEntry, Options>> = {
    self: 'n1',
    members: ['n1', 'n2', 'n3'],
    options: DEFAULTS,
    maxMessageBytes: 60_000,
    now: () => 0,
    random: () => 0.5,
    send,
    sendBeforeDurable: send,
    sizeOf: () => 100,
    place: (id) => placed.push(id),
    persist: () => undefined,
    commit: (command, position) => {
      state = [...state, command?.id ?? null];
      at = position;
    },
    snapshot: () => ({ state, at }),
    restore: (restored, position) => {
      state = [...(restored as readonly Json[])];
      at = position;
    },
    compact: (entries) => {
      disk.entries = entries;
    },
    checkpoint: (entries) => {
      disk.entries = entries;
    },
  };
  const machine = new Server(env as Env<Json, DiskEntry, Options>);
  const mark = consensuses[confirmed - 1];
  machine.state.restore([
    {
      keep: 0,
      consensuses,
      promised: { round: 0, leader: '' },
      confirmed: mark === undefined ? GENESIS : refTo(mark),
    },
  ]);
  return {
    machine,
    disk,
    taken: () => sent.splice(0),
    receivers,
    placed,
    rounds: () => machine.state.chain.consensuses.map(({ round }) => round),
    state: () => state,
  };
}

/** What a server sends to one that knows nothing. */
function partFrom(from: ReturnType<typeof server>) {
  from.machine.catchUp.answerFetch('n2', { from: [GENESIS], to: null });
  return (from.taken()[0] as { readonly snapshot: Parameters<Server['catchUp']['receiveSnapshot']>[1] }).snapshot;
}

describe('a chain', () => {
  test('whose beginning is forgotten still has its lengths, slots and references', () => {
    const chain = new Chain();
    for (const each of six) chain.append(each);
    chain.forgetBefore(3);
    expect([chain.length, chain.slots, chain.forgotten, chain.at(3), chain.at(2)]).toEqual([
      6,
      6,
      2,
      six[2],
      undefined,
    ]);
    expect([chain.refAt(2), chain.refAt(6)]).toEqual([six[1], six[5]].map((each) => refTo(each as Consensus)));
    expect([chain.between(3, 5), chain.between(4, 0)]).toEqual([six.slice(3, 5), []]);
    expect([...chain.lengths.values(), ...chain.ids]).toEqual([2, 3, 4, 5, 6, 'c1:3', 'c1:4', 'c1:5', 'c1:6']);
    const again = new Chain();
    again.begin(chain.decidedTo(3), 3);
    for (const each of six.slice(3)) again.append(each);
    expect(again).toEqual(chain);
    chain.forgetBefore(9);
    expect(chain.forgotten).toBe(2);
  });

  test('remembers membership changes, a thousand at most, and the last return of each node', () => {
    const chain = new Chain();
    const many = Array.from({ length: 1_001 }, (_, index) => leave(`lab1:${index}`));
    const returned = (node: string, recovery: number) => ({ returned: { node, recovery } });
    const all = chainOf({ log_entries: many }, returned('n2', 1), returned('n2', 2), returned('n3', 3), {});
    for (const each of all) chain.append(each);
    chain.forgetBefore(5);
    expect([chain.ids.has('lab1:0'), chain.ids.has('lab1:1'), chain.ids.has('c1:2')]).toEqual([false, true, false]);
    expect(chain.returns.map(({ recovery }) => recovery)).toEqual([2, 3]);
  });
});

describe('a shorter log', () => {
  test('forgets what the snapshot before covers, if anything was decided since', () => {
    const { machine, rounds } = server(six, 3);
    machine.compact();
    expect(rounds()).toEqual([1, 2, 3, 4, 5, 6]);
    machine.compact();
    expect(rounds()).toEqual([1, 2, 3, 4, 5, 6]);
    machine.state.confirmTo(5);
    machine.compact();
    expect(rounds()).toEqual([3, 4, 5, 6]);
  });

  test('keeps what follows a snapshot that another node gets at the moment', () => {
    const from = server(six, 3);
    for (const length of [3, 4]) {
      from.machine.state.confirmTo(length);
      from.machine.compact();
    }
    expect(partFrom(from)).toMatchObject({ slot: 4, part: 0 });
    for (const length of [5, 6]) {
      from.machine.state.confirmTo(length);
      from.machine.compact();
    }
    expect(from.rounds()).toEqual([4, 5, 6]);
  });

  test('before anything is decided has no snapshot', () => {
    const { machine, disk, taken } = server(six, 0);
    machine.compact();
    expect(disk.entries).toMatchObject([{ proposed: 0 }, { keep: 0, consensuses: six }]);
    expect(disk.entries[0]).not.toHaveProperty('snapshot');
    machine.catchUp.answerParts('n2', { id: 'x', parts: [1] });
    expect(taken()).toEqual([]);
  });
});

describe('a snapshot', () => {
  const from = server(six, 3);
  for (const length of [3, 4]) {
    from.machine.state.confirmTo(length);
    from.machine.compact();
  }
  const part = partFrom(from);

  test('replaces a chain that lacks it', () => {
    const { machine, disk, rounds, state } = server(six.slice(0, 2), 1);
    machine.catchUp.receiveSnapshot('n2', part);
    expect([rounds(), machine.state.confirmed, machine.state.head.round, machine.state.promised.round]).toEqual([
      [4],
      4,
      4,
      4,
    ]);
    expect(state()).toEqual(['c1:1', 'c1:2', 'c1:3', 'c1:4']);
    expect((disk.entries[0] as { readonly snapshot: Snapshot }).snapshot).toMatchObject({ length: 4, last: six[3] });
  });

  test('only confirms a chain that has it, and removes nothing that was accepted after it', () => {
    const { machine, disk, rounds, state } = server(six, 1);
    machine.catchUp.receiveSnapshot('n2', part);
    expect([rounds(), machine.state.confirmed, state().length, disk.entries]).toEqual([[1, 2, 3, 4, 5, 6], 4, 4, []]);
  });

  test('is not waited for once the node gets on without it', () => {
    const { machine, taken } = server([], 0);
    const [first, second] = six as readonly [Consensus, Consensus];
    machine.catchUp.receiveSnapshot('n2', { id: part.id, slot: part.slot, part: 0, text: part.text });
    expect(taken()).toMatchObject([{ parts: { parts: [1, 2] } }]);
    machine.catchUp.fetch('n3', refTo(first));
    expect(taken()).toEqual([]);
    machine.catchUp.receiveCatchup('n3', { to: null, consensuses: [first, second], confirmed: refTo(first), left: 0 });
    machine.catchUp.fetch('n3', refTo(first));
    expect(taken()).toHaveLength(1);
  });

  test('is asked of another node that has one if the first stays silent', () => {
    const { machine, receivers } = server([], 0);
    machine.catchUp.receiveSnapshot('n2', { id: part.id, slot: part.slot, part: 0, text: part.text });
    for (const id of ['n3', 'n1']) machine.catchUp.fetch(id, refTo(six[0] as Consensus));
    for (let round = 1; round <= 14; round++) machine.catchUp.tickTransfer();
    expect(receivers).toEqual(['n2', 'n2', 'n2', 'n3']);
  });
});

describe('a restarted server', () => {
  test('tells the lab only of the commands that are not decided yet', () => {
    expect(server(six, 4).placed).toEqual(['c1:6', 'c1:5']);
  });

  test('commits a configuration before the commands of its consensus', () => {
    const change = { id: 'lab1:1', op: { type: 'reconfigure', add: [], remove: ['n3'] } } as const;
    expect(server(chainOf({ configuration: { members: ['n1', 'n2'], change } }), 1).state()).toEqual([null, 'c1:1']);
  });
});
