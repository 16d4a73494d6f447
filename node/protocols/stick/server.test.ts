// Tests of how a repaired variant enters rounds, forwards commands and makes proposals.

import { describe, expect, test } from 'vitest';
import type { Command, Env, Json, NodeId } from '../../contract.ts';
import { sha256 } from '../../kit/hash.ts';
import { refTo } from './chain.ts';
import type { Consensus } from './chain.ts';
import { leaderOf } from './leaders.ts';
import { DEFAULTS } from './options.ts';
import type { Options } from './options.ts';
import { Server } from './server.ts';
import type { DiskEntry } from './state.ts';

const GENESIS = { round: 0, hash: sha256('') };
const put = (id: string, value = 'v'): Command => ({ id, op: { type: 'put', key: 'k', value } });
const change = (id: string, add: readonly NodeId[], remove: readonly NodeId[] = []) =>
  ({ id, op: { type: 'reconfigure', add, remove } }) as const;

type Setting = {
  readonly options: Partial<Options>;
  readonly self: NodeId;
  readonly chain: readonly Consensus[];
  readonly confirmed: number;
  readonly maxMessageBytes: number;
};

/** A node at the start of round 5. Rounds take 1,000 ms, Phase One begins after 100. Every command takes 100 bytes. */
function node(setting: Partial<Setting> = {}) {
  const { options, self, chain, confirmed } = { options: {}, self: 'n1', chain: [], confirmed: 0, ...setting };
  const sent: (readonly [to: string, message: Json])[] = [];
  const rejected: string[] = [];
  const limits: (Json | undefined)[] = [];
  const alarms = new Map<string, number>();
  const clock = { ms: 5_000 };
  const send = (to: string | readonly string[], message: Json) => {
    for (const id of [to].flat()) sent.push([id, message]);
  };
  const env: Partial<Env<Json, DiskEntry, Options>> = {
    self,
    members: ['n1', 'n2', 'n3'],
    options: { ...DEFAULTS, variant: 'ack', strictReconfigCheck: false, ...options },
    maxMessageBytes: setting.maxMessageBytes ?? 60_000,
    address: (id) => id,
    now: () => clock.ms,
    wallClock: () => clock.ms,
    send,
    sendBeforeDurable: send,
    sizeOf: () => 100,
    place: () => undefined,
    persist: () => undefined,
    commit: () => undefined,
    reject: (id, reason) => {
      rejected.push(`${id} ${reason}`);
    },
    trace: (_, option) => {
      limits.push(option);
    },
    setAlarm: (name, atMs) => {
      alarms.set(name, atMs);
    },
    clearTimer: (name) => {
      alarms.delete(name);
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
  machine.tick();
  return { machine, clock, rejected, limits, alarms, taken: () => sent.splice(0) };
}

const forwards = (sent: readonly (readonly [string, Json])[]) =>
  sent.flatMap(([to, message]) => {
    const { forward } = message as { forward?: { round: number; log_entries: readonly Command[] } };
    return forward === undefined ? [] : [[to, forward.round, forward.log_entries.map(({ id }) => id).join(' ')]];
  });
/** The leaders of these rounds in a cluster of three. */
const leads = (round: number, members: readonly NodeId[] = ['n1', 'n2', 'n3']) => leaderOf(round, members, (id) => id);
const other = (id: NodeId) => (id === 'n1' ? 'n2' : 'n1');

describe('a round', () => {
  test('is entered after a majority was heard in the one before or later', () => {
    const enters = (round: number) => {
      const { machine } = node();
      machine.rounds.noteHeard('n2', round);
      machine.tick();
      return machine.rounds.round;
    };
    expect([enters(6), enters(5), enters(4), enters(3)]).toEqual([5, 5, 5, 0]);
  });

  test('is entered once and in ascending order, and its leader sets an alarm for Phase One', () => {
    const { machine, clock, alarms } = node({ self: leads(5) });
    machine.rounds.noteHeard(other(leads(5)), 5);
    machine.tick();
    machine.tick();
    expect([machine.rounds.round, machine.rounds.enter(), alarms.get('propose:5'), alarms.get('round')]).toEqual([
      5,
      false,
      5_100,
      6_000,
    ]);
    clock.ms = 4_000;
    machine.tick();
    expect([machine.rounds.clockRound, machine.rounds.round, machine.rounds.enter()]).toEqual([4, 5, false]);
    const follower = node({ self: other(leads(5)) });
    follower.machine.rounds.noteHeard(leads(5), 5);
    follower.machine.tick();
    expect([follower.machine.rounds.round, follower.alarms.has('propose:5')]).toEqual([5, false]);
  });

  test('far ahead counts as heard for two rounds only, any other until a later one is heard', () => {
    const { machine, clock } = node();
    const hears = (round: number, at: number) => {
      clock.ms = 1_000 * at;
      machine.tick();
      machine.rounds.noteHeard('n2', round);
      return machine.rounds.heard.get('n2');
    };
    expect([hears(7, 5), hears(6, 5), hears(21, 5), hears(7, 9)].map((heard) => heard?.round)).toEqual([7, 7, 21, 21]);
    expect([hears(26, 9), hears(3_605, 9), hears(3_605, 10), hears(12, 12), hears(12, 13)]).toEqual([
      { round: 26, until: 11 },
      { round: 3_605, until: 11 },
      { round: 3_605, until: 12 },
      { round: 3_605, until: 12 },
      { round: 12, until: Infinity },
    ]);
  });

  test('far ahead no longer counts as heard after that time', () => {
    const { machine, clock } = node();
    machine.rounds.noteHeard('n2', 3_605);
    const heard = [5, 7, 8].map((round) => {
      clock.ms = 1_000 * round;
      machine.tick();
      return machine.rounds.isHeard('n2', 3_605);
    });
    expect(heard).toEqual([true, true, false]);
  });

  test('begins with hello to all, and a node that is no member fetches the chain', () => {
    const { taken } = node();
    expect(taken()).toEqual(['n2', 'n3'].map((to) => [to, { hello: { round: 5, confirmed: GENESIS } }]));
    const spare = node({ self: 'n4' });
    expect(spare.taken().slice(0, -3)).toEqual([['n3', { fetch: { round: 0, from: [GENESIS], to: null } }]]);
    spare.machine.rounds.noteHeard('n1', 5);
    spare.machine.rounds.noteHeard('n2', 5);
    spare.machine.tick();
    expect(spare.machine.rounds.round).toBe(0);
  });

  test('is entered when a leader says that it heard a majority, and then nobody sends hello', () => {
    const { machine, alarms } = node();
    alarms.set('hello', 5_700);
    const after = [3, 4, 5, 3_605].map((round) => {
      machine.rounds.noteMajority(round);
      machine.tick();
      return [machine.rounds.round, alarms.has('hello')];
    });
    expect(after).toEqual([
      [0, true],
      [5, true],
      [5, false],
      [5, false],
    ]);
    expect(machine.rounds.majority).toEqual({ round: 3_605, until: 7 });
  });

  test('does not show that a majority was heard if its leader took the fast path', () => {
    const { machine, alarms } = node({ options: { fastPath: true } });
    alarms.set('hello', 5_700);
    machine.rounds.noteMajority(5);
    machine.tick();
    expect([machine.rounds.round, alarms.has('hello')]).toEqual([0, true]);
  });

  test('drops the commands collected for earlier rounds', () => {
    const { machine, clock } = node();
    for (const round of [4, 5, 6]) machine.entries.batches.collect(round, [put('c1:1')]);
    machine.entries.batches.forgetBefore(5);
    expect([...machine.entries.batches.collected.keys()]).toEqual([5, 6]);
    clock.ms = 6_000;
    machine.tick();
    expect([...machine.entries.batches.collected.keys()]).toEqual([6]);
  });
});

describe('a command', () => {
  test('is kept until it is decided; at most 20,000 are, and none larger than a message', () => {
    const { machine, rejected } = node({ maxMessageBytes: 768 + 99 });
    machine.commands([put('c1:1')]);
    expect(rejected).toEqual(['c1:1 busy']);
    const fitting = node({ maxMessageBytes: 768 + 100, options: { batchBytes: 99 } });
    fitting.machine.commands([put('c1:1')]);
    expect(fitting.rejected).toEqual([]);
    const roomy = node();
    roomy.machine.commands(Array.from({ length: 20_001 }, (_, index) => put(`c${index}:1`)));
    expect([roomy.machine.state.pending.size, roomy.rejected]).toEqual([20_000, ['c20000:1 busy']]);
  });

  test('that would remove every member is refused', () => {
    const { machine, rejected } = node();
    machine.commands([
      change('lab1:1', [], ['n1', 'n2', 'n3']),
      change('lab1:2', [], ['n1', 'n2']),
      change('lab1:3', ['n4'], ['n1', 'n2', 'n3']),
      put('c1:1'),
    ]);
    expect(rejected).toEqual(['lab1:1 malformed']);
  });

  test('goes to the first leader that it reaches in time, and to the next one if that is far away', () => {
    const to = (delayMs: number, atMs: number) => {
      const { machine, clock, taken } = node({
        self: 'n4',
        options: { delaysMs: { n4: { n1: delayMs, n2: delayMs, n3: delayMs } } },
      });
      clock.ms = atMs;
      taken();
      machine.commands([put('c1:1')]);
      return forwards(taken());
    };
    const sent = (...rounds: readonly number[]) => rounds.map((round) => [leads(round), round, 'c1:1']);
    expect([to(0, 5_000), to(100, 5_999), to(101, 5_999), to(102, 5_999)]).toEqual([
      sent(6),
      sent(6),
      sent(6, 7),
      sent(7, 8),
    ]);
    // No leader within sixteen rounds can be reached in time, but the command is sent anyway.
    expect(to(100_000, 5_000)).toEqual(sent(22, 23));
  });

  test('is kept if this node leads the round, else sent in as many messages as needed', () => {
    const leader = node({ self: leads(6) });
    leader.taken();
    leader.machine.commands([put('c1:1')]);
    expect([leader.taken(), leader.machine.entries.batches.collected.get(6)?.has('c1:1')]).toEqual([[], true]);
    const { machine, taken } = node({ self: other(leads(6)), options: { batchBytes: 201 } });
    machine.commands([put('c1:1'), put('c1:2'), put('c1:3')]);
    expect(forwards(taken())).toEqual([
      [leads(6), 6, 'c1:1 c1:2'],
      [leads(6), 6, 'c1:3'],
    ]);
    const tight = node({ self: other(leads(6)), options: { batchBytes: 200 } });
    tight.machine.commands([put('c1:1'), put('c1:2')]);
    expect(forwards(tight.taken())).toHaveLength(2);
  });

  test('that the chain contains is not sent again', () => {
    const chain = [{ round: 1, leader: 'n1', last_consensus: GENESIS, log_entries: [put('c1:1')], confirmed: GENESIS }];
    const { machine, taken } = node({ self: other(leads(6)), chain });
    machine.commands([put('c1:1')]);
    expect(forwards(taken())).toEqual([]);
    machine.commands([put('c1:1'), put('c1:2')]);
    expect(forwards(taken())).toEqual([[leads(6), 6, 'c1:2']]);
  });

  test('is collected if a message can hold it, up to 20,000 for a round', () => {
    const { machine } = node({ options: { batchBytes: 100 } });
    for (let index = 0; index < 20_001; index++) machine.entries.batches.collect(5, [put(`c${index}:1`)]);
    expect(machine.entries.batches.collected.get(5)?.size).toBe(20_000);
    const small = node({ maxMessageBytes: 768 + 99 });
    small.machine.entries.batches.collect(5, [put('c1:1')]);
    expect(small.machine.entries.batches.collected.get(5)?.size).toBe(0);
  });

  test('may be forwarded for this round or one of the next two', () => {
    const { machine } = node();
    for (const round of [4, 5, 6, 7, 8])
      machine.message('n2', { forward: { round, last_consensus: GENESIS, log_entries: [put('c1:1')] } });
    expect([...machine.entries.batches.collected.keys()]).toEqual([5, 6, 7]);
  });
});

describe('a proposal', () => {
  const chainOf = (...more: readonly Partial<Consensus>[]) => {
    const chain: Consensus[] = [];
    for (const [index, each] of more.entries()) {
      const last = chain.at(-1);
      chain.push({
        round: index + 1,
        leader: 'n1',
        last_consensus: last === undefined ? GENESIS : refTo(last),
        log_entries: [],
        confirmed: GENESIS,
        ...each,
      });
    }
    return chain;
  };
  const joined = { members: ['n1', 'n2', 'n3', 'n4'], change: change('lab1:1', ['n4']) };
  /** The proposal that n1 makes in round 9. */
  function proposing(
    setting: Partial<Setting> & {
      readonly collected?: readonly Command[];
      readonly heard?: readonly NodeId[];
      readonly told?: number;
    },
  ) {
    const { machine } = node(setting);
    machine.rounds.round = 9;
    for (const id of setting.heard ?? []) machine.rounds.noteHeard(id, 9);
    if (setting.told !== undefined) machine.membership.joinerConfirmed.set('n4', setting.told);
    for (const command of setting.collected ?? []) machine.entries.batches.collect(9, [command]);
    const proposal = machine.entries.proposal();
    return proposal === null
      ? null
      : { entries: proposal.log_entries.map(({ id }) => id), members: proposal.configuration?.members ?? null };
  }

  test('is made for an entry, a membership change, or an end of the chain that may be undecided', () => {
    expect(proposing({})).toBeNull();
    expect(proposing({ chain: chainOf({}) })).toEqual({ entries: [], members: null });
    expect(proposing({ chain: chainOf({}), confirmed: 1 })).toBeNull();
    expect(proposing({ collected: [put('c1:1'), put('c1:2')] })).toEqual({ entries: ['c1:1', 'c1:2'], members: null });
  });

  test('has at most one membership change, and the entries that still fit', () => {
    const collected = [put('c1:1'), change('lab1:1', [], ['n3']), change('lab1:2', [], ['n2']), put('c1:2')];
    expect(proposing({ collected })).toEqual({ entries: ['c1:1', 'c1:2'], members: ['n1', 'n2'] });
    expect(proposing({ collected, options: { batchBytes: 201 } })).toEqual({
      entries: ['c1:1'],
      members: ['n1', 'n2'],
    });
    expect(proposing({ collected: [change('lab1:1', [], ['n1', 'n2', 'n3'])] })).toBeNull();
    // The configuration may take at most half of a message.
    expect(proposing({ collected, options: { batchBytes: 200 } })).toEqual({ entries: ['c1:1'], members: null });
  });

  test('has no second membership change before the first is complete', () => {
    const collected = [change('lab1:2', [], ['n3'])];
    expect(proposing({ collected, chain: chainOf({ configuration: joined }) })).toEqual({ entries: [], members: null });
    expect(proposing({ collected, chain: chainOf({ configuration: joined }), confirmed: 1 })).toEqual({
      entries: ['lab1:1'],
      members: null,
    });
    const settled = chainOf({ configuration: joined }, { log_entries: [joined.change] });
    expect(proposing({ collected, chain: settled, confirmed: 2 })).toEqual({
      entries: [],
      members: ['n1', 'n2', 'n4'],
    });
    expect(proposing({ collected: [joined.change], chain: settled, confirmed: 2 })).toBeNull();
  });

  test('has the command of a membership change first, and only once', () => {
    const chain = chainOf({ configuration: joined });
    expect(proposing({ collected: [put('c1:1'), joined.change], chain, confirmed: 1 })).toEqual({
      entries: ['lab1:1', 'c1:1'],
      members: null,
    });
  });

  test('treats a membership change without effect as an ordinary entry', () => {
    const collected = [change('lab1:2', ['n2'], ['n9'])];
    expect(proposing({ collected })).toEqual({ entries: ['lab1:2'], members: null });
    expect(proposing({ collected, chain: chainOf({ configuration: joined }) })).toEqual({ entries: [], members: null });
    expect(proposing({ collected, chain: chainOf({ configuration: joined }), confirmed: 1 })).toEqual({
      entries: ['lab1:1'],
      members: null,
    });
  });

  test('adds a node only if it is alive and knows what was decided four rounds ago', () => {
    const collected = [change('lab1:1', ['n4'])];
    const asks = { collected, chain: chainOf({ round: 4 }, { round: 5 }), confirmed: 2 } as const;
    expect(proposing({ ...asks, told: 4 })).toBeNull();
    expect(proposing({ ...asks, heard: ['n4'] })).toBeNull();
    expect(proposing({ ...asks, heard: ['n4'], told: 3 })).toBeNull();
    expect(proposing({ ...asks, heard: ['n4'], told: 4 })?.members).toEqual(joined.members);
    expect(proposing({ collected, heard: ['n4'] })?.members).toEqual(joined.members);
    expect(
      proposing({ ...asks, collected: [change('lab1:1', ['n2', 'n4'])], heard: ['n4'], told: 4 })?.members,
    ).toEqual(joined.members);
  });

  test('postpones a membership change that would change the leader of a coming round', () => {
    const collected = [change('lab1:1', [], ['n3'])];
    const kept = [10, 11, 12, 13, 14, 15, 16].findIndex((round) => leads(round) !== leads(round, ['n1', 'n2']));
    expect(kept).toBeGreaterThanOrEqual(0);
    expect(proposing({ collected, options: { keepLeaders: kept } })?.members).toEqual(['n1', 'n2']);
    expect(proposing({ collected, options: { keepLeaders: kept + 1 } })).toBeNull();
  });
});

describe('a batch', () => {
  test('that leaves commands waiting reports the limit that binds', () => {
    const limitsOf = (setting: Partial<Setting>) => {
      const { machine, limits } = node(setting);
      return [machine.entries.batches.proposed([put('c1:1'), put('c1:2')]).length, limits];
    };
    expect(limitsOf({ options: { batchBytes: 201 } })).toEqual([2, []]);
    expect(limitsOf({ options: { batchBytes: 200 } })).toEqual([1, ['batchBytes']]);
    expect(limitsOf({ maxMessageBytes: 768 + 200 })).toEqual([1, ['network.message']]);
  });

  test('halves with a failed round, but only once for a leader that stays silent', () => {
    const halvings = (isHeard: boolean) => {
      const { machine, clock } = node({ self: 'n4' });
      machine.commands([put('c1:1')]);
      for (let round = 6; round <= 16; round++) {
        if (isHeard) for (const id of ['n1', 'n2', 'n3']) machine.entries.noteMessage(id);
        clock.ms = 1_000 * round;
        machine.tick();
      }
      return Math.round(Math.log2(20_000 / machine.entries.batches.size));
    };
    expect([halvings(true), halvings(false)]).toEqual([10, 3]);
  });

  test('falls to a quarter of a large limit after a failed round, and grows slowly', () => {
    const { machine, clock } = node({ self: 'n4', options: { batchBytes: 400_000 }, maxMessageBytes: 500_000 });
    machine.commands([put('c1:1')]);
    const bytes = [6, 7, 8].map((round) => {
      if (round === 8) machine.state.pending.clear();
      clock.ms = 1_000 * round;
      machine.tick();
      return machine.entries.batches.bytes;
    });
    expect(bytes).toEqual([400_000, 100_000, 112_500]);
  });

  test('is not forwarded twice as a precaution if that is costly on a limited link', () => {
    const rounds = (bytesPerSecond: number) => {
      const { machine, clock, taken } = node({ self: 'n4', options: { bytesPerSecond } });
      machine.commands([put('c1:1')]);
      for (const ms of [6_000, 7_000]) {
        clock.ms = ms;
        machine.tick();
      }
      return forwards(taken()).map(([, round]) => round);
    };
    // At 500 B/s the retry takes 200 ms, and misses Phase One of round 7.
    expect([rounds(20_000), rounds(10_000), rounds(500)]).toEqual([
      [6, 6, 7],
      [6, 7],
      [6, 8],
    ]);
  });
});

describe('a change that needs a silent node for its majority', () => {
  const removal = change('lab1:1', [], ['n2']);
  const strict = () => {
    const all = node({ options: { strictReconfigCheck: true } });
    all.machine.rounds.noteHeard('n2', 9);
    all.taken();
    return all;
  };

  test('is refused after three rounds of pings, and was never forwarded', () => {
    const { machine, clock, rejected, taken } = strict();
    machine.commands([removal]);
    const refusals = [6, 7, 8].map((round) => {
      clock.ms = 1_000 * round;
      machine.timer('round');
      machine.turn();
      return rejected.length;
    });
    const sent = taken();
    expect([refusals, rejected, forwards(sent), machine.state.pending.size]).toEqual([
      [0, 0, 1],
      ['lab1:1 no-quorum'],
      [],
      0,
    ]);
    expect(sent.filter(([to, message]) => to === 'n3' && 'ping' in (message as object))).toHaveLength(3);
  });

  test('goes ahead when that node answers the ping', () => {
    const { machine } = strict();
    const asked = node({ self: 'n3' });
    asked.taken();
    machine.commands([removal]);
    asked.machine.message('n1', { ping: { round: 5 } });
    for (const [, message] of asked.taken()) machine.message('n3', message);
    machine.turn();
    expect([...machine.state.pending.keys()]).toEqual(['lab1:1']);
  });

  test('is not proposed either', () => {
    const { machine } = strict();
    expect(machine.membership.configuration([removal], 1000)).toBeNull();
    machine.rounds.noteHeard('n3', 5);
    expect(machine.membership.configuration([removal], 1000)?.members).toEqual(['n1', 'n3']);
  });

  test('differs from removing or replacing that node, and from adding one', () => {
    const { machine } = strict();
    machine.commands([change('lab1:1', [], ['n3']), change('lab1:2', ['n4'], ['n3']), change('lab1:3', ['n4'])]);
    expect(machine.state.pending.size).toBe(3);
  });
});
