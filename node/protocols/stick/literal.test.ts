// Tests of `literal`: rounds, votes, counting and catch-up.

import { describe, expect, test } from 'vitest';
import { benchOf, consensus, FIVE, GENESIS, put, refTo, SCHEDULE } from '../../../test/literal-bench.ts';
import type { Json, NodeId } from '../../contract.ts';
import { Literal } from './literal.ts';

const bench = benchOf((env) => new Literal(env));

describe('rounds', () => {
  test('are led by the member whose hash(address ++ round) is lowest', () => {
    const leaders = SCHEDULE.map((_, index) => bench('n1', index + 1).machine.status().leader);
    expect(leaders).toEqual(SCHEDULE.map((number) => `n${number}`));
  });

  test('are entered by an alarm, and the leader sets another one for Phase One', () => {
    const { taken } = bench('n3', 1);
    expect(taken().filter(({ type }) => type === 'alarm')).toEqual([
      { type: 'alarm', name: 'round', atMs: 2000 },
      { type: 'alarm', name: 'propose:1', atMs: 1100 },
    ]);
    expect(bench('n1', 1).taken()).toEqual([{ type: 'alarm', name: 'round', atMs: 2000 }]);
  });

  test('are entered by a command that comes before the alarm', () => {
    const { machine, clock } = bench('n1', 1);
    clock.ms = 2_000;
    machine.commands([put('c1:1')]);
    expect(machine.status().epoch).toBe(2);
  });

  test('go on when their alarm comes while the clock still shows the old one', () => {
    const { at, taken } = bench('n1', 1);
    taken();
    at(1_999, 'round');
    expect(taken()).toEqual([{ type: 'alarm', name: 'round', atMs: 2000 }]);
  });

  test('only ascend, also when the clock is set back', () => {
    const { machine, clock, sends } = bench('n1', 5);
    const first = consensus(5, null, 'c1:1');
    machine.message('n3', { protoconsensus: first });
    clock.ms = 4_000;
    machine.message('n5', { protoconsensus: consensus(4, null, 'c2:1') });
    clock.ms = 5_000;
    machine.message('n3', { protoconsensus: first });
    expect(machine.status().epoch).toBe(5);
    expect(sends()).toEqual([{ to: 'n3', message: { vote: { round: 5, voter: '10.0.0.1' } } }]);
  });
});

describe('a voter', () => {
  const first = consensus(5, null, 'c1:1');
  const second = consensus(6, first, 'c1:2');
  const votes = (sent: readonly { readonly message: Json }[]) =>
    sent.filter(({ message }) => Object.hasOwn(message as object, 'vote')).length;

  test('votes once for what continues its chain', () => {
    const { machine, sends } = bench('n1', 6, {}, [first]);
    machine.message('n5', { protoconsensus: second });
    machine.message('n5', { protoconsensus: second });
    expect(sends()).toEqual([{ to: 'n5', message: { vote: { round: 6, voter: '10.0.0.1' } } }]);
  });

  test.each([
    ['of an earlier round', 'n3', first],
    ['of a later round', 'n3', consensus(7, null, 'c1:1')],
    ['by one who does not lead', 'n2', { ...second, leader: '10.0.0.2' }],
    ['in the name of another', 'n2', second],
    ['with a stale reference', 'n5', consensus(6, null, 'c1:2')],
    ['without an entry', 'n5', consensus(6, first)],
  ])('does not vote for a ProtoConsensus %s', (_, from, proto) => {
    const { machine, sends } = bench('n1', 6, {}, [first]);
    machine.message(from, { protoconsensus: proto });
    expect(votes(sends())).toBe(0);
  });

  test('catches up before it votes', () => {
    const { machine, taken } = bench('n1', 6);
    taken();
    machine.message('n5', { protoconsensus: second });
    machine.message('n5', { protoconsensus: second });
    expect(taken()).toEqual([{ type: 'send', to: ['n5'], message: { fetch: { round: 6, from: GENESIS } } }]);
    machine.message('n5', { catchup: { round: 6, consensuses: [first] } });
    expect(taken()).toEqual([
      { type: 'persist', entries: [first] },
      { type: 'commit', id: 'c1:1', at: { epoch: 5, slot: 1 } },
      { type: 'send', to: ['n5'], message: { vote: { round: 6, voter: '10.0.0.1' } } },
    ]);
  });

  test('does not vote in a new round for what waited in the last one', () => {
    const { machine, at, sends } = bench('n1', 6);
    machine.message('n5', { protoconsensus: second });
    at(7_000, 'round');
    machine.message('n3', { catchup: { round: 7, consensuses: [first] } });
    expect(votes(sends())).toBe(0);
  });

  test('keeps a command of its client only until it is committed', () => {
    const { machine } = bench('n1', 5);
    machine.commands([put('c1:1'), put('c2:1')]);
    machine.message('n3', { consensus: first });
    expect([...machine.pending.keys()]).toEqual(['c2:1']);
  });

  test('answers a fetch with what follows, or not at all', () => {
    const { machine, sends } = bench('n1', 7, {}, [first, second]);
    machine.message('n4', { fetch: { round: 7, from: refTo(first) } });
    machine.message('n4', { fetch: { round: 7, from: { round: 5, hash: 'unknown' } } });
    machine.message('n4', { fetch: { round: 6, from: refTo(first) } });
    expect(sends()).toEqual([{ to: 'n4', message: { catchup: { round: 7, consensuses: [second] } } }]);
  });

  test('does not fetch a branch that is no later than its own', () => {
    const { machine, sends } = bench('n1', 6, {}, [first]);
    machine.message('n5', { protoconsensus: consensus(6, consensus(5, null, 'c9:1'), 'c9:2') });
    expect(sends()).toEqual([]);
  });

  test('answers a fetch with as much as one message holds', () => {
    const bytes = [first, second].map((each) => JSON.stringify(each).length);
    const given = (maxMessageBytes: number) => {
      const { machine, sends } = bench('n1', 7, {}, [first, second], { ...FIVE, maxMessageBytes });
      machine.message('n4', { fetch: { round: 7, from: GENESIS } });
      return sends().map(({ message }) => (message as { catchup: { consensuses: Json[] } }).catchup.consensuses.length);
    };
    const both = (bytes[0] ?? 0) + (bytes[1] ?? 0) + 2 + 128;
    expect([given(both), given(both - 1), given(0)]).toEqual([[2], [1], []]);
  });

  test('never leaves the chain that it stored', () => {
    const { machine, taken } = bench('n1', 6, {}, [first]);
    taken();
    const other = consensus(4, null, 'c9:1');
    machine.message('n5', { catchup: { round: 6, consensuses: [other, consensus(5, other, 'c9:2')] } });
    expect(taken()).toEqual([]);
  });

  test('stores a Consensus even if it never received the proposal', () => {
    const { machine, taken } = bench('n1', 6, {}, [first]);
    taken();
    machine.message('n5', { consensus: second });
    machine.message('n5', { consensus: second });
    expect(taken()).toEqual([
      { type: 'persist', entries: [second] },
      { type: 'commit', id: 'c1:2', at: { epoch: 6, slot: 2 } },
    ]);
  });
});

describe('the leader', () => {
  const proposing = () => {
    const node = bench('n5', 6);
    node.machine.message('n1', { forward: { round: 6, last_consensus: GENESIS, log_entries: [put('c1:1')] } });
    node.at(6_100, 'propose:6');
    node.taken();
    return node;
  };
  const vote = (number: number, round = 6) => ({ vote: { round, voter: `10.0.0.${number}` } });

  test('publishes with the votes of more than half of the servers, its own included', () => {
    const { machine, at, taken } = proposing();
    machine.message('n1', vote(1));
    machine.message('n2', vote(2));
    at(6_700, 'count:6');
    const decided = { ...consensus(6, null, 'c1:1') };
    expect(taken()).toEqual([
      { type: 'persist', entries: [decided] },
      { type: 'send', to: ['n1', 'n2', 'n3', 'n4', 'n5'], message: { consensus: decided } },
    ]);
    machine.message('n5', { consensus: decided });
    expect(taken()).toEqual([{ type: 'commit', id: 'c1:1', at: { epoch: 6, slot: 1 } }]);
  });

  test("counts each voter once, and only votes of this round in the voter's own name", () => {
    const { machine, at, sends } = proposing();
    for (const message of [vote(1), vote(1)]) machine.message('n1', message);
    machine.message('n2', vote(2, 5));
    machine.message('n3', vote(4));
    at(6_700, 'count:6');
    expect(sends()).toEqual([]);
  });

  test('counts once, so votes after Phase Two are too late', () => {
    const { machine, at, sends } = proposing();
    at(6_700, 'count:6');
    for (const number of [1, 2]) machine.message(`n${number}`, vote(number));
    machine.turn();
    expect(sends()).toEqual([]);
  });

  test('does not publish with just half of the servers', () => {
    const four = { ...FIVE, members: ['n1', 'n2', 'n3', 'n4'] };
    const leader = bench('n1', 6, {}, [], four).machine.status().leader as NodeId;
    const { machine, at, sends } = bench(leader, 6, {}, [], four);
    const [first, second] = four.members.filter((id) => id !== leader) as [NodeId, NodeId];
    machine.message(first, { forward: { round: 6, last_consensus: GENESIS, log_entries: [put('c1:1')] } });
    at(6_100, 'propose:6');
    machine.message(first, vote(Number(first.slice(1))));
    at(6_700, 'count:6');
    expect(sends().filter(({ message }) => Object.hasOwn(message as object, 'consensus'))).toEqual([]);
    machine.message(second, vote(Number(second.slice(1))));
    at(6_700, 'count:6');
    expect(sends()).toHaveLength(1);
  });

  test('does not publish a proposal that no longer continues its chain', () => {
    const { machine, at, taken } = proposing();
    for (const number of [1, 2]) machine.message(`n${number}`, vote(number));
    machine.message('n1', { catchup: { round: 6, consensuses: [consensus(5, null, 'c9:1')] } });
    taken();
    at(6_700, 'count:6');
    expect(taken()).toEqual([]);
  });

  test('proposes nothing without entries', () => {
    const { at, sends } = bench('n5', 6);
    at(6_100, 'propose:6');
    expect(sends()).toEqual([]);
  });
});

test('a restarted node commits what it has stored, from slot 1 on', () => {
  const first = consensus(5, null, 'c1:1', 'c2:1');
  const { taken, machine } = bench('n1', 9, {}, [first, consensus(6, first, 'c1:2')]);
  expect(taken().filter(({ type }) => type === 'commit')).toEqual([
    { type: 'commit', id: 'c1:1', at: { epoch: 5, slot: 1 } },
    { type: 'commit', id: 'c2:1', at: { epoch: 5, slot: 2 } },
    { type: 'commit', id: 'c1:2', at: { epoch: 6, slot: 3 } },
  ]);
  expect(machine.status()).toMatchObject({ commitSlot: 3, lastSlot: 3, epoch: 9 });
});
