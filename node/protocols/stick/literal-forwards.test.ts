// Tests of how `literal` forwards, keeps and proposes commands.

import { describe, expect, test } from 'vitest';
import { benchOf, FIVE, consensus, GENESIS, put } from '../../../test/literal-bench.ts';
import type { Json } from '../../contract.ts';
import { Literal } from './literal.ts';

const bench = benchOf((env) => new Literal(env));

describe('forwards', () => {
  test('go at once to the leader of the next round, and again when it starts', () => {
    const { machine, at, sends } = bench('n1', 5);
    machine.commands([put('c1:1')]);
    const forward = { forward: { round: 6, last_consensus: GENESIS, log_entries: [put('c1:1')] } };
    expect(sends()).toEqual([{ to: 'n5', message: forward }]);
    at(6_000, 'round');
    expect(sends()).toEqual([{ to: 'n5', message: forward }]);
  });

  test('that would be too late for the next round go to the leader after it', () => {
    const delaysMs = { n1: { n5: 300, n3: 50 } };
    const { machine, clock, sends } = bench('n1', 5, { delaysMs });
    clock.ms = 5_800;
    machine.commands([put('c1:1')]);
    clock.ms = 5_801;
    machine.commands([put('c1:2')]);
    expect(sends().map(({ to, message }) => [to, (message as { forward: { round: number } }).forward.round])).toEqual([
      ['n5', 6],
      ['n3', 7],
    ]);
  });

  test('for the current and the next round are kept, others dropped', () => {
    const { machine, at, sends } = bench('n3', 6);
    for (const [index, round] of [5, 6, 7, 8].entries())
      machine.message('n1', { forward: { round, last_consensus: GENESIS, log_entries: [put(`c${round}:${index}`)] } });
    at(7_100, 'propose:7');
    expect(sends().at(-1)?.message).toEqual({
      protoconsensus: { round: 7, leader: '10.0.0.3', last_consensus: GENESIS, log_entries: [put('c7:2')] },
    });
  });

  test('for a round with another leader are not kept', () => {
    const { machine } = bench('n3', 6);
    for (const round of [6, 7])
      machine.message('n1', { forward: { round, last_consensus: GENESIS, log_entries: [put('c1:1')] } });
    expect([...machine.batches.collected.keys()]).toEqual([7]);
  });

  test('are not proposed if their commands were stored in the meantime', () => {
    const { machine, at, sends } = bench('n3', 6);
    machine.message('n1', { forward: { round: 7, last_consensus: GENESIS, log_entries: [put('c1:1'), put('c1:2')] } });
    machine.message('n5', { consensus: consensus(6, null, 'c1:1') });
    at(7_100, 'propose:7');
    expect(sends()).toMatchObject([{ message: { protoconsensus: { log_entries: [put('c1:2')] } } }]);
  });

  test('are not sent for commands that are stored already', () => {
    const { machine, taken } = bench('n1', 6, {}, [consensus(5, null, 'c1:1')]);
    taken();
    machine.commands([put('c1:1')]);
    expect([taken(), machine.pending.size]).toEqual([[], 0]);
  });

  test('that repeat a stored command are not proposed again', () => {
    const first = consensus(5, null, 'c1:1');
    const { machine, at, sends } = bench('n5', 6, {}, [first]);
    machine.message('n1', { forward: { round: 6, last_consensus: GENESIS, log_entries: [put('c1:1')] } });
    at(6_100, 'propose:6');
    expect(sends()).toEqual([]);
  });

  test('of a command that no message can hold are refused at once', () => {
    const { machine, taken } = bench('n1', 5);
    taken();
    machine.commands([{ id: 'c1:1', op: { type: 'put', key: 'k', value: 'x'.repeat(60_000) } }]);
    expect(taken()).toEqual([{ type: 'reject', id: 'c1:1' }]);
  });

  test('are kept here and by the leader, at most 20,000 each', () => {
    const many = Array.from({ length: 20_001 }, (_, index) => put(`c${index}:1`));
    const { machine, taken } = bench('n1', 5);
    machine.commands(many);
    expect([machine.pending.size, taken().filter(({ type }) => type === 'reject')]).toEqual([
      20_000,
      [{ type: 'reject', id: 'c20000:1' }],
    ]);
    const leader = bench('n5', 6);
    leader.machine.message('n1', { forward: { round: 6, last_consensus: GENESIS, log_entries: many } });
    expect(leader.machine.batches.collected.get(6)?.size).toBe(20_000);
  });

  test('fill a batch to the last byte, and one entry may exceed it', () => {
    const bytes = JSON.stringify(put('c1:1')).length;
    const sizes = (batchBytes: number) => {
      const { machine, sends } = bench('n1', 5, { batchBytes });
      machine.commands([put('c1:1'), put('c1:2')]);
      return sends().map(({ message }) => (message as { forward: { log_entries: Json[] } }).forward.log_entries.length);
    };
    expect([sizes(2 * bytes + 1), sizes(2 * bytes), sizes(bytes), sizes(bytes - 1)]).toEqual([
      [2],
      [1, 1],
      [1, 1],
      [1, 1],
    ]);
    const collected = (roomBytes: number) => {
      const { machine } = bench('n5', 6, {}, [], { ...FIVE, maxMessageBytes: 512 + roomBytes });
      machine.message('n1', { forward: { round: 6, last_consensus: GENESIS, log_entries: [put('c1:1')] } });
      return machine.batches.collected.get(6)?.size;
    };
    expect([collected(bytes), collected(bytes - 1)]).toEqual([1, 0]);
  });

  test('beyond the batch cap wait for a later round', () => {
    const { machine, at, sends } = bench('n3', 6, { batchBytes: 150 });
    machine.message('n1', {
      forward: { round: 7, last_consensus: GENESIS, log_entries: [put('c1:1'), put('c2:1'), put('c3:1')] },
    });
    at(7_100, 'propose:7');
    expect(sends()).toMatchObject([{ message: { protoconsensus: { log_entries: [put('c1:1'), put('c2:1')] } } }]);
  });
});
