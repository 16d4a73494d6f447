// Tests of the literal variant of YASP: when it stops, which messages it accepts, and its limits.

import { describe, expect, test } from 'vitest';
import { Bench, command, commands } from '../../../test/yasp-bench.ts';
import type { Json } from '../../contract.ts';
import { FollowerHandler as LiteralFollower } from './literal/follower-handler.ts';
import { LeaderHandler as LiteralLeader } from './literal/leader-handler.ts';
import { LiteralMachine } from './literal/machine.ts';
import type { Options } from './options.ts';

function literal(options: Partial<Options> = {}, self = 'n1') {
  const bench = new Bench();
  const machine = new LiteralMachine(
    bench.env(self, ['n1', 'n2', 'n3'], { variant: 'literal', interval: 2, ...options }),
  );
  machine.start();
  const turn = () =>
    bench.sent.splice(0).map((line) => `${line.slice(0, 2)} ${(JSON.parse(line.slice(3)) as { type: string }).type}`);
  return { bench, machine, turn };
}

describe('the literal variant', () => {
  const at = (round: number, seq: number, type: string, more: Json = {}): Json => ({
    type,
    round,
    seq,
    ...(more as object),
  });

  test('stops exactly at the given time, and is silent from then on', () => {
    const { bench, machine, turn } = literal({ stopAfterMs: 300 }, 'n2');
    bench.nowMs = 200;
    machine.timer('follower');
    expect([machine.stopped, bench.timers.get('follower')]).toEqual([false, 100]);
    bench.nowMs = 300;
    machine.timer('follower');
    machine.message('n1', at(1, 0, 'read', { part: 0 }));
    machine.message('n1', { type: 'nonsense' });
    expect([machine.stopped, turn()]).toEqual([true, []]);
  });

  test('reports why each round begins, except the first', () => {
    expect([LiteralFollower, LiteralLeader].length).toBe(2);
    const { bench, machine } = literal({}, 'n3');
    for (const name of ['follower', 'leader']) machine.timer(name);
    expect(bench.traced).toEqual([
      '{"processor":"follower","cause":"timeout","round":1}',
      '{"processor":"leader","cause":"timer","round":1}',
    ]);
  });

  test('a leader keeps 8,192 commands, and fills exactly its interval', () => {
    const { bench, machine, turn } = literal();
    machine.commands(commands(8_193));
    expect(bench.rejected).toEqual(['c8193:1 busy']);
    turn();
    for (const from of ['n2', 'n3']) machine.message(from, at(0, 0, 'gather', { part: 0, parts: 1, history: [] }));
    for (const from of ['n2', 'n3']) machine.message(from, at(0, 0, 'ack', { part: 0 }));
    for (const seq of [0, 1]) for (const from of ['n2', 'n3']) machine.message(from, at(0, seq, 'ack', { part: 0 }));
    expect(turn().filter((line) => line.endsWith(' propose'))).toEqual(['n3 propose', 'n3 propose']);
    expect([machine.leading.seq, machine.leading.waitsFor]).toEqual([2, null]);
  });

  test('a leader asks for the next part of a history', () => {
    const { bench, machine, turn } = literal();
    turn();
    machine.message('n3', at(0, 0, 'gather', { part: 0, parts: 2, history: [] }));
    expect(bench.sent).toEqual(['n3 {"type":"read","part":1,"round":0,"seq":0}']);
  });

  test('a follower commits only what was imposed in the round that is decided', () => {
    const { bench, machine } = literal({}, 'n3');
    for (const round of [0, 1]) {
      const history = [{ slot: round, command: command(round) }];
      machine.message(`n${round + 1}`, at(round, 0, 'read', { part: 0 }));
      machine.message(`n${round + 1}`, at(round, 0, 'impose', { part: 0, parts: 1, history }));
      if (round === 0) machine.timer('follower');
    }
    machine.message('n2', at(1, 0, 'decide'));
    expect(bench.committed).toEqual(['c1:1']);
  });

  test('a follower sends its history until impose arrives, and takes parts in order', () => {
    const { machine, turn } = literal({}, 'n2');
    const read = () => {
      machine.message('n1', at(0, 0, 'read', { part: 0 }));
      return turn();
    };
    expect([read(), read()]).toEqual([['n1 gather'], ['n1 gather']]);
    machine.message('n1', at(0, 0, 'impose', { part: 1, parts: 2, history: [] }));
    expect(turn()).toEqual([]);
    for (const part of [0, 1]) machine.message('n1', at(0, 0, 'impose', { part, parts: 2, history: [] }));
    expect([turn(), read()]).toEqual([['n1 ack', 'n1 ack'], []]);
    machine.message('n1', at(0, 0, 'decide'));
    for (const seq of [0, 1]) {
      machine.message('n1', at(0, seq, 'propose', { command: command(seq) as unknown as Json }));
      machine.message('n1', at(0, seq, 'commit'));
    }
    expect([machine.follower.seq, machine.follower.waitsFor]).toEqual([2, null]);
  });
});
