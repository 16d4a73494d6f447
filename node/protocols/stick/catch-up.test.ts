// Tests of the state of a repaired variant, and of how it fetches missing consensuses.

import { describe, expect, test } from 'vitest';
import type { Command, Env, Json } from '../../contract.ts';
import { sha256 } from '../../kit/hash.ts';
import { FetchPace, Orphans } from './backlog.ts';
import { refTo } from './chain.ts';
import type { Consensus, Ref } from './chain.ts';
import { DEFAULTS } from './options.ts';
import type { Options } from './options.ts';
import { Server } from './server.ts';
import type { DiskEntry } from './state.ts';

const GENESIS: Ref = { round: 0, hash: sha256('') };
const BYTES = 100;

function consensus(round: number, last: Consensus | null, more: Partial<Consensus> = {}): Consensus {
  const command: Command = { id: `c1:${round}`, op: { type: 'put', key: 'k', value: 'v' } };
  return {
    round,
    leader: 'n1',
    last_consensus: last === null ? GENESIS : refTo(last),
    log_entries: [command],
    confirmed: GENESIS,
    ...more,
  };
}

/** A chain of `count` consensuses in consecutive rounds. */
function rising(count: number, after: Consensus | null = null): readonly Consensus[] {
  const all: Consensus[] = [];
  for (let last = after; all.length < count; all.push(last)) last = consensus((last?.round ?? 0) + 1, last);
  return all;
}

/** n1 with this chain, of which `confirmed` consensuses are decided. Every consensus takes 100 bytes. */
function server(chain: readonly Consensus[] = [], confirmed = 0, maxMessageBytes = 60_000) {
  const sent: (readonly [to: string, message: Json])[] = [];
  const written: Json[] = [];
  const committed: number[] = [];
  const send = (to: string | readonly string[], message: Json) => {
    for (const id of [to].flat()) sent.push([id, message]);
  };
  const env: Partial<Env<Json, DiskEntry, Options>> = {
    self: 'n1',
    members: ['n1', 'n2', 'n3'],
    options: DEFAULTS,
    now: () => 0,
    maxMessageBytes,
    send,
    sendBeforeDurable: send,
    sizeOf: () => BYTES,
    place: () => undefined,
    persist: (...entries) => {
      written.push(...entries);
    },
    commit: (_, { slot }) => {
      committed.push(slot);
    },
  };
  const machine = new Server(env as Env<Json, DiskEntry, Options>);
  const mark = chain[confirmed - 1];
  machine.state.restore([
    {
      keep: 0,
      consensuses: chain,
      promised: { round: 0, leader: '' },
      confirmed: mark === undefined ? GENESIS : refTo(mark),
    },
  ]);
  machine.rounds.round = 9;
  committed.length = 0;
  return {
    machine,
    written,
    committed,
    taken: () => sent.splice(0),
    rounds: () => machine.state.chain.consensuses.map(({ round }) => round),
  };
}

const [one, two, three] = rising(3) as readonly [Consensus, Consensus, Consensus];
const fetchOf = (from: readonly Ref[], to: Ref | null): Json => ({ fetch: { round: 9, from, to } });
const catchup = (to: Ref | null, consensuses: readonly Consensus[], confirmed: Ref = GENESIS, left = 0) => ({
  to,
  consensuses,
  confirmed,
  left,
});

describe('a node that is behind', () => {
  test('asks once in a round, and never itself', () => {
    const { machine, taken } = server([one, two], 1);
    for (const from of ['n2', 'n2', 'n1']) machine.catchUp.fetch(from, refTo(three));
    machine.catchUp.fetch('n2', null);
    expect(taken()).toEqual([
      ['n2', fetchOf([refTo(two), refTo(one)], refTo(three))],
      ['n2', fetchOf([refTo(two), refTo(one)], null)],
    ]);
    machine.catchUp.onClockRound();
    machine.catchUp.fetch('n2', refTo(three));
    expect(taken()).toHaveLength(1);
    const settled = server([one], 1);
    settled.machine.catchUp.fetch('n2', null);
    expect(settled.taken()).toEqual([['n2', fetchOf([refTo(one)], null)]]);
  });

  test('asks again only if an answer was incomplete', () => {
    const asks = (answer: Parameters<Server['catchUp']['receiveCatchup']>[1]) => {
      const { machine, taken } = server();
      machine.catchUp.receiveCatchup('n2', answer);
      return taken().length;
    };
    expect(asks(catchup(refTo(three), [one, two]))).toBe(1);
    expect(asks(catchup(refTo(three), [one, two], GENESIS, 1))).toBe(0);
    expect(asks(catchup(refTo(three), []))).toBe(0);
    expect(asks(catchup(refTo(two), [one, two]))).toBe(0);
    expect(asks(catchup(null, [one], refTo(three)))).toBe(1);
    expect(asks(catchup(null, [one], refTo(one)))).toBe(0);
  });

  test('asks only for later decisions than it knows', () => {
    const { machine, taken, committed } = server([one, two], 1);
    machine.catchUp.learnDecided('n2', { round: 1, hash: 'another' });
    machine.catchUp.learnDecided('n2', { round: 0, hash: 'another' });
    expect([taken(), committed]).toEqual([[], []]);
    machine.catchUp.learnDecided('n2', refTo(two));
    expect([taken(), committed]).toEqual([[], [2]]);
    machine.catchUp.learnDecided('n2', refTo(three));
    expect(taken()).toEqual([['n2', fetchOf([refTo(two)], refTo(three))]]);
  });
});

describe('a node that is asked', () => {
  const answers = (from: readonly Ref[], to: Ref | null, chain = rising(4), confirmed = 3) => {
    const { machine, taken } = server(chain, confirmed);
    machine.catchUp.answerFetch('n2', { from, to });
    return taken().map(([, message]) =>
      (message as { catchup: { consensuses: readonly Consensus[] } }).catchup.consensuses.map(({ round }) => round),
    );
  };

  test('sends decided consensuses, or those asked for, after the first reference that it knows', () => {
    expect(answers([refTo(one)], null)).toEqual([[2, 3]]);
    expect(answers([{ round: 7, hash: 'unknown' }, refTo(two)], null)).toEqual([[3]]);
    expect(answers([refTo(two)], refTo(rising(4)[3] as Consensus))).toEqual([[3, 4]]);
    expect(answers([refTo(two)], refTo(one))).toEqual([[3]]);
    expect(answers([refTo(three)], null)).toEqual([[]]);
    expect(answers([{ round: 7, hash: 'unknown' }], null)).toEqual([]);
  });

  test('repeats an answer once at once, and then not before some time has passed', () => {
    const { machine, taken } = server(rising(4), 3);
    for (let times = 0; times < 5; times++) machine.catchUp.answerFetch('n2', { from: [refTo(one)], to: null });
    expect(taken()).toHaveLength(2);
  });

  test('fills messages to the last byte, eight of them at most', () => {
    const parts = (count: number, maxMessageBytes: number) => {
      const { machine, taken } = server(rising(count), count, maxMessageBytes);
      machine.catchUp.answerFetch('n2', { from: [GENESIS], to: null });
      return taken()
        .map(([, message]) => (message as { catchup: { consensuses: Json[]; left: number } }).catchup)
        .map(({ consensuses, left }) => [consensuses.length, left]);
    };
    const two512 = 512 + 2 * (BYTES + 1);
    expect(parts(5, two512)).toEqual([
      [2, 2],
      [2, 1],
      [1, 0],
    ]);
    expect(parts(5, two512 - 1)).toEqual([
      [1, 4],
      [1, 3],
      [1, 2],
      [1, 1],
      [1, 0],
    ]);
    expect(parts(17, two512)).toEqual([7, 6, 5, 4, 3, 2, 1, 0].map((left) => [2, left]));
  });
});

describe('an answer', () => {
  const low = consensus(2, one, { leader: 'n2' });
  const lower = consensus(3, low);
  const high = consensus(5, one);
  const last = consensus(6, lower);

  test('counts only if it is a chain that continues a known consensus', () => {
    const { machine, rounds, written } = server([one]);
    machine.catchUp.receiveCatchup('n2', catchup(null, [two, consensus(4, one)]));
    machine.catchUp.receiveCatchup('n2', catchup(null, [three]));
    expect([rounds(), written]).toEqual([[1], []]);
    machine.catchUp.receiveCatchup('n2', catchup(null, [one, two, three]));
    expect([rounds(), written]).toMatchObject([[1, 2, 3], [{ keep: 1, consensuses: [two, three] }]]);
  });

  test('without consensuses confirms what it names, if that is known', () => {
    const { machine, committed, written } = server([one, two]);
    machine.catchUp.receiveCatchup('n2', catchup(null, [], refTo(three)));
    expect(committed).toEqual([]);
    machine.catchUp.receiveCatchup('n2', catchup(null, [], refTo(one)));
    machine.catchUp.receiveCatchup('n2', catchup(null, [], refTo(one)));
    expect([committed, written]).toEqual([[1], []]);
    machine.state.persist({});
    expect(written).toEqual([{ promised: { round: 0, leader: '' }, confirmed: refTo(one) }]);
  });

  test('with an undecided branch replaces nothing until a higher ballot arrives', () => {
    const { machine, rounds, written, taken } = server([one, high]);
    machine.catchUp.receiveCatchup('n2', catchup(refTo(last), [low]));
    expect([rounds(), taken()]).toEqual([[1, 5], [['n2', fetchOf([refTo(low), GENESIS], refTo(last))]]]);
    machine.catchUp.receiveCatchup('n2', catchup(refTo(last), [lower]));
    machine.catchUp.receiveCatchup('n2', catchup(refTo(last), [last]));
    expect([rounds(), written]).toMatchObject([[1, 2, 3, 6], [{ keep: 1, consensuses: [low, lower, last] }]]);
  });

  test('replaces undecided consensuses as far as it is decided', () => {
    const whole = server([one, high]);
    whole.machine.catchUp.receiveCatchup('n2', catchup(null, [low, lower], refTo(low)));
    expect([whole.rounds(), whole.committed]).toEqual([
      [1, 2],
      [1, 2],
    ]);
    const parts = server([one, high]);
    parts.machine.catchUp.receiveCatchup('n2', catchup(null, [low], refTo(lower), 1));
    expect(parts.rounds()).toEqual([1, 5]);
    parts.machine.catchUp.receiveCatchup('n2', catchup(null, [lower], refTo(lower)));
    expect([parts.rounds(), parts.committed]).toEqual([
      [1, 2, 3],
      [1, 2, 3],
    ]);
    const known = server([one, high]);
    known.machine.catchUp.receiveCatchup('n2', catchup(null, [one, low, lower], refTo(low)));
    expect([known.rounds(), known.committed]).toEqual([
      [1, 2],
      [1, 2],
    ]);
  });

  test('never replaces decided consensuses, even if its sender has forked', () => {
    const { machine, rounds, written } = server([one, two], 2);
    machine.catchUp.receiveCatchup('n2', catchup(null, [consensus(7, one)]));
    expect([rounds(), written]).toEqual([[1, 2], []]);
    machine.catchUp.receiveCatchup('n2', catchup(null, [two, three]));
    expect(rounds()).toEqual([1, 2, 3]);
  });

  test('is kept while it replaces nothing, up to a thousand consensuses', () => {
    const far = consensus(5000, null);
    const kept = (count: number) => {
      const { machine } = server([far]);
      machine.catchUp.receiveCatchup('n2', catchup(null, rising(count)));
      return machine.catchUp.branch?.consensuses.length ?? 0;
    };
    expect([kept(1000), kept(1001)]).toEqual([1000, 0]);
  });
});

describe('the state', () => {
  const restored = (...entries: readonly DiskEntry[]) => {
    const committed: string[] = [];
    const placed: string[] = [];
    const env: Partial<Env<Json, DiskEntry, Options>> = {
      self: 'n1',
      members: ['n1', 'n2', 'n3'],
      options: DEFAULTS,
      persist: () => undefined,
      commit: (command, { slot }) => {
        committed.push(`${slot} ${command?.id ?? 'nothing'}`);
      },
      place: (id, { epoch, slot }) => {
        placed.push(`${epoch}.${slot} ${id ?? 'nothing'}`);
      },
    };
    const machine = new Server(env as Env<Json, DiskEntry, Options>);
    const { state } = machine;
    state.restore(entries);
    return { machine, state, committed, placed };
  };
  const ballot = (round: number, leader = 'n1') => ({ round, leader });

  test('has the highest promise and proposal of all records, and the last confirmation in the chain', () => {
    const { state, committed } = restored(
      { promised: ballot(4), proposed: 4, confirmed: GENESIS },
      { promised: ballot(3), proposed: 3, confirmed: GENESIS },
      { promised: ballot(4, 'n0'), confirmed: GENESIS },
      { keep: 0, consensuses: [one, two], promised: ballot(2), confirmed: refTo(two) },
      ...[refTo(one), { round: 9, hash: 'unknown' }].map((confirmed) => ({ promised: ballot(2), confirmed })),
    );
    expect([state.promised, state.lastProposed, state.confirmed, state.commitSlot, committed]).toEqual([
      ballot(4),
      4,
      2,
      2,
      ['1 c1:1', '2 c1:2'],
    ]);
    expect(state.head).toEqual({ round: 2, leader: 'n1', hash: refTo(two).hash });
  });

  const changed = consensus(2, one, {
    log_entries: [],
    configuration: {
      members: ['n1', 'n2'],
      change: { id: 'lab1:1', op: { type: 'reconfigure', add: [], remove: ['n3'] } },
    },
  });

  test('applies a configuration from its consensus on, together with earlier ones that are still needed', () => {
    const after = consensus(3, changed, { confirmed: refTo(changed) });
    const slots = (state: Server['state']) =>
      [state.jointAt(0), state.jointAt(1), state.jointAt(2), state.jointAt(3), state.inForce].map((each) =>
        each.map(({ slot }) => slot),
      );
    const { machine, state, committed } = restored({
      keep: 0,
      consensuses: [one, changed, after],
      promised: ballot(3),
      confirmed: refTo(changed),
    });
    expect([slots(state), committed]).toEqual([
      [[0], [0], [0, 2], [2], [2]],
      ['1 c1:1', '2 nothing'],
    ]);
    expect([state.markAt(0), state.markAt(1), state.markAt(3), state.others]).toEqual([0, 0, 2, ['n2']]);
    expect(machine.status()).toMatchObject({
      role: 'follower',
      lastSlot: 3,
      commitSlot: 2,
      configurations: [{ slot: 2, members: ['n1', 'n2'] }],
    });
    machine.rounds.leader = 'n1';
    expect(machine.status().role).toBe('leader');
  });

  test('reports the slots of all stored entries, a configuration before the entries of its consensus', () => {
    const { state, placed } = restored({ keep: 0, consensuses: [one], promised: ballot(1), confirmed: GENESIS });
    state.accept(1, [
      { ...changed, log_entries: two.log_entries },
      consensus(3, { ...changed, log_entries: two.log_entries }),
    ]);
    expect(placed.toSorted()).toEqual(['1.1 c1:1', '2.2 nothing', '2.3 c1:2', '3.4 c1:3']);
  });

  test('never replaces decided consensuses', () => {
    const { state } = restored({ keep: 0, consensuses: [one, two], promised: ballot(2), confirmed: refTo(two) });
    expect(() => state.accept(1, [three])).toThrow('n1 would replace the decided consensus 2');
  });
});

test('a replaced branch takes its configurations and returns with it, and no earlier ones', () => {
  const adding = (node: string): Partial<Consensus> => ({
    configuration: {
      members: ['n1', node],
      change: { id: `c2:${node}`, op: { type: 'reconfigure', add: [node], remove: [] } },
    },
  });
  const kept = consensus(1, null, { ...adding('n4'), returned: { node: 'n2', recovery: 7 } });
  const lost = consensus(2, kept, { ...adding('n5'), returned: { node: 'n2', recovery: 8 } });
  const { state } = server([kept, lost]).machine;
  state.accept(1, [consensus(3, kept)]);
  expect([state.members, state.chain.recoveryOf('n2')]).toEqual([['n1', 'n4'], 7]);
});

describe('a node that is far behind', () => {
  const long = rising(12);
  const at = (round: number) => long[round - 1] as Consensus;

  test('has one fetch in flight, for what it lacks before the proposals that arrived meanwhile', () => {
    const { machine, taken, rounds, committed } = server([one], 1);
    for (const round of [10, 11]) machine.catchUp.keepOrphan(at(round));
    for (const from of ['n2', 'n3']) machine.catchUp.fetch(from, refTo(at(11)));
    expect(taken()).toEqual([
      ['n2', { fetch: { round: 9, from: [refTo(one)], to: refTo(at(9)), bytes: 16_384, serial: 1 } }],
    ]);
    machine.catchUp.receiveCatchup('n2', catchup(refTo(at(9)), long.slice(1, 9), refTo(at(11))));
    expect([rounds().at(-1), committed.at(-1), taken(), machine.catchUp.orphans.bytes]).toEqual([11, 11, [], 0]);
  });

  test('gets as many bytes as it asks for, at least one consensus, and nothing beyond its goal', () => {
    const answer = (to: number, bytes: number) => {
      const { machine, taken } = server(long, 12);
      machine.catchUp.answerFetch('n2', { from: [refTo(one)], to: refTo(at(to)), bytes });
      return taken().flatMap(([, message]) => (message as { catchup: { consensuses: Json[] } }).catchup.consensuses)
        .length;
    };
    expect([answer(9, 16_384), answer(9, 3 * (BYTES + 1)), answer(9, 0)]).toEqual([8, 3, 1]);
  });

  test('doubles quick answers, and after a timeout halves them and waits twice as long', () => {
    const pace = new FetchPace(20);
    const asks = (nowMs: number) => (pace.admit(nowMs) ? pace.bytes : null);
    expect([0, 199, 200, 599, 600].map(asks)).toEqual([16_384, null, 8192, null, 4096]);
    pace.answered(2, true, 605);
    expect(asks(605)).toBeNull();
    pace.answered(3, true, 610);
    expect(asks(610)).toBe(8192);
    pace.answered(4, true, 900);
    expect(asks(900)).toBe(8192);
  });

  test('keeps the newest 64 MiB of proposals, until they are decided', () => {
    const orphans = new Orphans();
    for (const round of [2, 3, 4, 5]) orphans.add(at(round), 20 << 20);
    expect(orphans.gapBefore(refTo(at(5)))).toEqual(refTo(at(2)));
    orphans.forgetUpTo(3);
    expect([orphans.takeAfter(refTo(at(2))), orphans.takeAfter(refTo(at(3)))]).toEqual([[], [at(4), at(5)]]);
  });
});
