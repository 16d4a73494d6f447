// Tests of the safe variant of YASP: when it stops, which messages it accepts, what it sends again, and its limits.

import { describe, expect, test } from 'vitest';
import { Bench, command, commands } from '../../../test/yasp-bench.ts';
import type { Command, Json } from '../../contract.ts';
import type { Options } from './options.ts';
import { FollowerHandler } from './safe/follower-handler.ts';
import { LeaderHandler } from './safe/leader-handler.ts';
import { SafeMachine } from './safe/machine.ts';
import type { Entry } from './safe/messages.ts';

const acceptance = (slot: number): Entry => ({
  type: 'accept',
  round: 0,
  committed: 0,
  values: [{ slot, epoch: 0, command: command(slot) }],
});

function safe(
  options: Partial<Options> = {},
  members: readonly string[] = ['n1', 'n2', 'n3'],
  self = 'n1',
  entries: readonly Entry[] = [],
) {
  const bench = new Bench();
  const machine = new SafeMachine(bench.env(self, members, options));
  machine.start(entries);
  return {
    bench,
    machine,
    turn: () => bench.turn(machine, self),
    types: () =>
      bench
        .turn(machine, self)
        .map((line) => `${line.slice(0, 2)} ${(JSON.parse(line.slice(3)) as { type: string }).type}`),
  };
}

const gather = (round: number, more: Json = {}): Json => ({
  type: 'gather',
  round,
  from: 1,
  next: null,
  committed: 0,
  values: [],
  ...(more as object),
});
const told = (round: number, committed: number, ends = false): Json => ({ type: 'commit', round, committed, ends });
const proposed = (slot: number): Json => ({
  type: 'propose',
  round: 0,
  committed: 0,
  values: [{ slot, epoch: 0, command: command(slot) }],
});

/** n1 as the leader of round 0. */
function leader(options: Partial<Options> = {}) {
  const made = safe(options);
  made.turn();
  made.machine.message('n2', gather(0));
  made.turn();
  return made;
}

describe('the safe variant', () => {
  test('stops at the given time, and is silent from then on', () => {
    const { bench, machine, turn } = safe({ stopAfterMs: 500 }, ['n1', 'n2', 'n3'], 'n2');
    expect(bench.timers.get('stop')).toBe(500);
    machine.message('n1', told(0, 0));
    machine.commands([command(1)]);
    machine.timer('stop');
    bench.timers.clear();
    machine.timer('tick');
    machine.message('n1', { type: 'read', round: 0, from: 1 });
    machine.message('n1', { type: 'nonsense' });
    machine.commands([command(2)]);
    expect([turn(), [...bench.timers], bench.rejected]).toEqual([[], [], ['c2:1 busy']]);
  });

  test('leaves no timer behind when it stops', () => {
    const { bench, machine } = safe({ dataSize: 10 });
    expect([...bench.timers.keys()].toSorted()).toEqual(['quorum', 'round', 'tick']);
    machine.timer('stop');
    expect([...bench.timers]).toEqual([]);
  });

  test('proposes in the same turn when there is nothing to impose, and awaits a quorum for it', () => {
    const { bench, machine, types } = safe();
    machine.commands([command(1)]);
    types();
    machine.message('n2', gather(0));
    expect(types()).toEqual(['n2 decide', 'n3 decide', 'n2 propose', 'n3 propose']);
    expect(bench.timers.has('quorum')).toBe(true);
  });

  test('a new leader asks again for commits that it lacks', () => {
    const { bench, machine, types } = safe();
    types();
    machine.message('n2', gather(0, { committed: 2 }));
    expect(types()).toEqual(['n2 fetch']);
    bench.nowMs = 50;
    machine.timer('tick');
    expect(types()).toEqual(['n2 commit', 'n3 commit', 'n2 fetch']);
  });

  test('a follower learns from fetched values that their sender has more', () => {
    const { machine, turn } = safe({}, ['n1', 'n2', 'n3'], 'n2');
    const values = [{ slot: 1, epoch: 0, command: null }];
    machine.message('n3', { type: 'fetched', round: 0, committed: 2, values });
    expect(turn()).toEqual(['n3 {"type":"fetch","from":2,"most":1}']);
  });

  test('a follower gives a silent transfer up, and then asks for values', () => {
    const { machine, types } = safe({}, ['n1', 'n2', 'n3'], 'n2');
    machine.message('n3', { type: 'state', round: 0, committed: 5, id: 'n3.5.1', slot: 5, part: 0, text: '{' });
    types();
    const sent = Array.from({ length: 40 }, () => {
      machine.timer('tick');
      return types();
    });
    expect(sent.flat().slice(-2)).toEqual(['n3 fetchState', 'n3 fetch']);
  });

  test('a restarted node commits what it had accepted before a record, not what that record brings', () => {
    const values = [{ slot: 1, epoch: 1, command: command(2) }];
    const later: Entry = { type: 'accept', round: 1, committed: 1, values };
    expect(safe({}, ['n1', 'n2', 'n3'], 'n3', [acceptance(1), later]).bench.committed).toEqual(['c1:1']);
  });

  test('fills no new slots when the time of its round is over, and reports why it ends', () => {
    const timed = safe({}, ['n1']);
    timed.turn();
    timed.machine.timer('round');
    timed.machine.commands([command(1)]);
    timed.turn();
    expect([timed.bench.traced[0], timed.machine.stopped]).toEqual(['{"cause":"timer","round":1}', false]);
    const full = safe({ interval: 1 }, ['n1']);
    full.machine.commands([command(1)]);
    full.turn();
    expect([full.bench.traced[0], full.bench.committed]).toEqual(['{"cause":"round end","round":1}', ['c1:1']]);
  });

  test('never begins a round below one that it has heard of', () => {
    const { machine } = safe({}, ['n1', 'n2', 'n3'], 'n2');
    machine.message('n3', told(2, 0));
    machine.message('n1', told(0, 0));
    expect(machine.status()).toMatchObject({ role: 'follower', leader: 'n1', epoch: 2 });
    machine.message('n1', told(0, 0, true));
    expect(machine.status()).toMatchObject({ role: 'follower', leader: null, epoch: 2 });
  });

  test('fills as many slots in its round as interval and window allow, and any number with interval 0', () => {
    const inFlight = (options: Partial<Options>) => {
      const { machine } = leader(options);
      machine.commands(commands(3));
      machine.turn();
      return machine.leading.flights.size;
    };
    expect([inFlight({ interval: 2 }), inFlight({ window: 1 }), inFlight({ interval: 0 })]).toEqual([2, 1, 3]);
    const { bench, machine, turn } = safe({ interval: 0 }, ['n1']);
    machine.commands(commands(3));
    turn();
    expect([bench.committed.length, bench.traced]).toEqual([3, []]);
  });

  test('keeps 20,000 commands of its clients and 8,192 of other nodes, and repeated ones once', () => {
    const { bench, machine } = safe({}, ['n1', 'n2', 'n3'], 'n2');
    machine.commands(commands(20_001));
    machine.commands([command(1)]);
    expect([machine.consensus.pending.size, bench.rejected]).toEqual([20_000, ['c20001:1 busy']]);
    const leads = leader();
    for (const item of commands(8_193)) leads.machine.leading.offer(item);
    expect(leads.machine.leading.queue.size).toBe(8_192);
    leads.machine.commands([command(1)]);
    leads.turn();
    leads.machine.commands([command(1)]);
    expect(leads.machine.forwarder.unsent).toEqual([]);
  });

  test('ignores messages of its own earlier life, and a nack without a larger round', () => {
    const { bench, machine } = safe({}, ['n1', 'n2', 'n3'], 'n1', [acceptance(1)]);
    machine.message('n1', told(0, 1));
    expect([machine.leader, bench.committed]).toEqual([null, []]);
    const leads = leader();
    leads.machine.message('n2', { type: 'nack', promised: 0 });
    expect([leads.machine.round, leads.machine.leading.phase]).toEqual([0, 'proposing']);
    leads.machine.message('n2', { type: 'nack', promised: 4 });
    expect(leads.machine.round).toBe(4);
    leads.machine.message('n2', { type: 'nack', promised: 6 });
    expect(leads.machine.round).toBe(7);
  });

  test('forwards a command again until it is proposed, ever more rarely', () => {
    const { bench, machine, types } = safe({}, ['n1', 'n2', 'n3'], 'n2');
    machine.message('n1', told(0, 0));
    machine.commands([command(1)]);
    const forwardsUntil = (endMs: number) => {
      const timesMs: number[] = [];
      for (; bench.nowMs < endMs; bench.nowMs += 10) if (types().includes('n1 forward')) timesMs.push(bench.nowMs);
      return timesMs;
    };
    expect(forwardsUntil(600)).toEqual([0, 50, 150, 350, 550]);
    machine.message('n1', proposed(1));
    expect(forwardsUntil(2_000)).toEqual([]);
  });

  test('asks for a lost proposal as soon as the next one arrives, and the leader answers before the commit', () => {
    const follower = safe({}, ['n1', 'n2', 'n3'], 'n2');
    for (const slot of [1, 3]) follower.machine.message('n1', proposed(slot));
    expect(follower.turn()).toContain('n1 {"type":"fetch","from":2,"most":1}');
    const { machine, turn } = leader();
    machine.commands(commands(3));
    turn();
    machine.message('n2', { type: 'fetch', from: 2, most: 1 });
    expect(turn()).toEqual([expect.stringMatching(/^n2 {"type":"propose".*"values":\[{"slot":2,[^[]*"again":true}$/)]);
  });

  test('repeats the end of its round to the next leader until that is heard', () => {
    const { machine, types } = leader({ interval: 1 });
    machine.commands([command(1)]);
    types();
    machine.message('n2', { type: 'ack', round: 0, slots: [1] });
    types();
    machine.timer('tick');
    expect(types()).toEqual(['n2 commit']);
    machine.message('n2', { type: 'read', round: 1, from: 2 });
    machine.timer('tick');
    expect(types()).toEqual(['n2 gather']);
  });

  test('passes its turn when it is more than a round behind', () => {
    const afterEnd = (committed: number) => {
      const { machine } = safe({}, ['n1', 'n2', 'n3'], 'n2');
      machine.message('n1', told(0, committed, true));
      return machine.round;
    };
    const afterGather = (committed: number) => {
      const { machine, turn } = safe();
      turn();
      machine.message('n2', gather(0, { committed }));
      turn();
      return machine.round;
    };
    expect([afterEnd(100), afterEnd(101), afterGather(100), afterGather(101)]).toEqual([1, 2, 0, 1]);
  });

  test('forwards no more commands than a round has slots, and all of them again to a new leader', () => {
    const { machine, turn } = safe({ interval: 2 }, ['n1', 'n2', 'n3'], 'n3');
    const forwarded = () =>
      turn()
        .filter((line) => line.includes('forward'))
        .flatMap((line) =>
          (JSON.parse(line.slice(3)) as { commands: Command[] }).commands.map(({ id }) => `${line.slice(0, 2)} ${id}`),
        );
    machine.message('n1', told(0, 0));
    machine.commands(commands(5));
    expect(forwarded()).toEqual(['n1 c1:1', 'n1 c2:1']);
    machine.commands([command(6)]);
    expect(forwarded()).toEqual([]);
    machine.message('n1', {
      type: 'propose',
      round: 0,
      committed: 0,
      values: [{ slot: 1, epoch: 0, command: command(2) }],
    });
    machine.message('n1', told(0, 1));
    expect(forwarded()).toEqual(['n1 c3:1']);
    machine.message('n2', told(1, 1));
    expect(forwarded()).toEqual(['n2 c1:1', 'n2 c3:1']);
    const stable = safe({ interval: 0 }, ['n1', 'n2', 'n3'], 'n3');
    stable.machine.message('n1', told(0, 0));
    stable.machine.commands(commands(2_050));
    stable.turn();
    expect(stable.machine.forwarder.unsent.map(({ id }) => id)).toEqual(['c2049:1', 'c2050:1']);
  });

  test('asks again for missing pages, and ignores pages after a gap and those that do not advance', () => {
    expect(LeaderHandler).toBeDefined();
    const { machine, types } = safe({}, ['n1', 'n2', 'n3', 'n4', 'n5']);
    types();
    machine.message('n2', gather(0));
    machine.message('n3', gather(0, { from: 5 }));
    machine.message('n3', gather(0, { next: 1 }));
    expect([machine.leading.phase, [...machine.leading.pages]]).toEqual([
      'reading',
      [
        ['n1', null],
        ['n2', null],
      ],
    ]);
    machine.timer('tick');
    expect(types().filter((line) => line.endsWith('read'))).toEqual(['n3 read', 'n4 read', 'n5 read']);
  });

  test('imposes what it has accepted itself, and also repeats it with impose', () => {
    const { bench, machine, turn, types } = safe({}, ['n1', 'n2', 'n3'], 'n1', [acceptance(1)]);
    machine.message('n2', { type: 'nack', promised: 2 });
    machine.timer('leader');
    bench.own = [];
    for (const from of ['n2', 'n3']) machine.message(from, gather(3));
    expect(turn().filter((line) => line.includes('"impose"') && line.includes('c1:1'))).toHaveLength(2);
    bench.nowMs = 1_000;
    machine.timer('tick');
    expect(types()).toEqual(['n2 commit', 'n3 commit', 'n2 impose', 'n3 impose']);
  });

  test('counts only acks of its own round', () => {
    const { bench, machine, turn } = safe({}, ['n1', 'n2', 'n3'], 'n1', [acceptance(1)]);
    machine.message('n2', { type: 'nack', promised: 2 });
    machine.timer('leader');
    bench.own = [];
    for (const from of ['n2', 'n3']) machine.message(from, gather(3));
    machine.turn();
    bench.own = [];
    for (const from of ['n2', 'n3']) machine.message(from, { type: 'ack', round: 0, slots: [1] });
    turn();
    expect(bench.committed).toEqual([]);
    for (const from of ['n2', 'n3']) machine.message(from, { type: 'ack', round: 3, slots: [1] });
    expect(bench.committed).toEqual(['c1:1']);
  });

  test('a follower asks for each missing value once, and sends no empty answers', () => {
    expect(FollowerHandler).toBeDefined();
    const { machine, turn, types } = safe({ bcpeers: 'quorum' }, ['n1', 'n2', 'n3'], 'n2');
    machine.message('n1', told(0, 0));
    machine.message('n3', { type: 'fetch', from: 1, most: 1 });
    expect(types()).toEqual([]);
    machine.message('n1', told(0, 2));
    expect(types()).toEqual(['n1 fetch']);
    const fetched = (slot: number): Json => ({
      type: 'fetched',
      round: 0,
      committed: 2,
      values: [{ slot, epoch: 0, command: command(slot) as unknown as Json }],
    });
    machine.message('n1', fetched(1));
    expect(turn()).toEqual([]);
    machine.message('n1', fetched(2));
    machine.timer('tick');
    expect([machine.consensus.committed, types()]).toEqual([2, []]);
  });

  test('a new leader drops fetched values that wait, because they may come from a later round', () => {
    const { machine } = safe({}, ['n1', 'n2', 'n3'], 'n2');
    machine.message('n1', {
      type: 'fetched',
      round: 9,
      committed: 2,
      values: [{ slot: 2, epoch: 9, command: command(2) as unknown as Json }],
    });
    expect(machine.consensus.early.size).toBe(1);
    machine.timer('leader');
    expect([machine.status().role, machine.consensus.early.size]).toEqual(['candidate', 0]);
  });
});
