// Tests outages and recovery with hand-written commits and commands.

import { describe, expect, test } from 'vitest';
import { Stream } from '../../../test/event-stream.ts';
import type { Outcome } from '../commands.ts';
import { Leaders } from '../leaders.ts';
import { FaultLog } from '../timeline/fault-log.ts';
import type { Span } from './gaps.ts';
import { outagesOf, spansOf } from './outages.ts';

const window = { fromMs: 1000, toMs: 11_000 };

function faultsOf(stream: Stream): readonly Span[] {
  const faults = new FaultLog();
  for (const event of stream.events) if (event.type === 'fault') faults.observe(event);
  return spansOf(faults.intervals);
}

/** A commit every 10 ms, with none between `from` and `to`. */
function commitsWithout(from: number, to: number): number[] {
  return Array.from({ length: 1100 }, (_, index) => index * 10).filter((atMs) => atMs <= from || atMs >= to);
}

/** A command every 10 ms, which takes 20 ms or as long as `late` says. */
function arrivals(late: (intendedMs: number) => number = () => 20): Outcome[] {
  return Array.from({ length: 1000 }, (_, index) => {
    const intendedMs = 1000 + index * 10;
    return {
      region: 'here',
      reads: false,
      intendedMs,
      sentMs: intendedMs,
      endedMs: intendedMs + late(intendedMs),
      outcome: 'ok',
      reason: null,
    };
  });
}

describe('an outage', () => {
  test('is the longest gap that overlaps the fault, beside the longest of the steady part', () => {
    const faults = faultsOf(new Stream().at(5000).fault('begin', ['n2']).at(8000).fault('end', ['n2']));
    const late = (atMs: number) => (atMs >= 4990 && atMs < 6500 ? 6500 - atMs + 20 : 20);
    const { rows, figures } = outagesOf(
      faults,
      null,
      commitsWithout(4990, 6500).filter((atMs) => atMs <= 3000 || atMs >= 3100),
      arrivals(late),
      window,
    );
    expect(rows).toMatchObject([
      {
        fault: 'crash',
        index: 0,
        atMs: 5000,
        nodes: ['n2'],
        outageMs: 1510,
        steadyMs: 100,
        recoveredMs: 1500,
        leaderAfter: null,
      },
    ]);
    expect(figures).toEqual({
      outage: { value: 1510, unit: 'ms', bound: '=' },
      'outage.steady': { value: 100, unit: 'ms', bound: '=' },
      recovered: { value: 1500, unit: 'ms', bound: '=' },
      // The command of 4,990 ms was open at the fault, and waited until 6,520 ms.
      'fault.max': { value: 1530, unit: 'ms', bound: '=' },
      'fault.errors': { value: 0, unit: '', bound: '=' },
    });
  });

  test('costs the clients their longest wait and their errors from the first fault on', () => {
    const faults = faultsOf(new Stream().at(5000).fault('begin', ['n2']).at(8000).fault('end', ['n2']));
    const population = arrivals((atMs) => (atMs === 2000 ? 700 : atMs === 5000 ? 300 : 20));
    const costs = () => {
      const { figures } = outagesOf(faults, null, commitsWithout(0, 0), population, window);
      return [figures['fault.max'], figures['fault.errors']?.value];
    };
    expect(costs()).toEqual([{ value: 300, unit: 'ms', bound: '=' }, 0]);
    // Two errors from before the fault do not count. A refusal is an answer, after 450 ms.
    for (const index of [10, 11]) Object.assign(population[index] as Outcome, { outcome: 'fail' });
    Object.assign(population[500] as Outcome, { outcome: 'fail', endedMs: 6450 });
    expect(costs()).toEqual([{ value: 450, unit: 'ms', bound: '=' }, 1]);
    Object.assign(population[501] as Outcome, { outcome: 'unknown', endedMs: 11_010 });
    expect(costs()).toEqual([{ value: 5000, unit: 'ms', bound: '>' }, 2]);
    expect(outagesOf(faultsOf(new Stream()), null, [], population, window).figures).not.toHaveProperty(['fault.max']);
  });

  test("names who led when it ended, by the nodes' own word", () => {
    const stream = new Stream()
      .at(500)
      .status('n1', { role: 'leader' })
      .at(5000)
      .fault('begin', ['n1'])
      .at(6400)
      .status('n3', { role: 'leader', epoch: 2 })
      .at(6600)
      .status('n2', { role: 'leader', epoch: 3 });
    const leaders = new Leaders();
    for (const event of stream.events) leaders.observe(event);
    const after = (toMs: number, known: Leaders | null = leaders) =>
      outagesOf(faultsOf(stream), known, commitsWithout(4990, toMs), arrivals(), window).rows[0]?.leaderAfter;
    expect([after(5500), after(6500), after(7000), after(Infinity), after(6500, null)]).toEqual([
      'n1',
      'n3',
      'n2',
      null,
      null,
    ]);
  });

  test('that no commit ends is a lower bound, and nothing recovered', () => {
    const faults = faultsOf(new Stream().at(5000).fault('begin'));
    const { rows, figures } = outagesOf(faults, null, commitsWithout(4990, Infinity), arrivals(), window);
    expect(rows[0]).toMatchObject({ outageMs: 6010, recoveredMs: null });
    expect(figures['outage']).toEqual({ value: 6010, unit: 'ms', bound: '>' });
    expect(figures['recovered']).toMatchObject({ value: null });
  });

  test('ends for the clients only when 190 of 200 arrivals are as quick as before', () => {
    const faults = faultsOf(new Stream().at(5000).fault('begin').at(5000).fault('end'));
    const slow = (atMs: number) => (atMs >= 5000 && atMs < 8000 ? 300 : 20);
    const { rows } = outagesOf(faults, null, commitsWithout(5000, 5500), arrivals(slow), window);
    // Ten of the first 200 commands may be late.
    expect(rows[0]?.recoveredMs).toBe(2900);
  });

  test('has no steps and no time to recover where nobody asked for anything in the gap', () => {
    const faults = faultsOf(new Stream().at(5000).fault('begin').at(8000).fault('end'));
    const population = arrivals().filter(({ intendedMs }) => intendedMs <= 7000 || intendedMs >= 7200);
    expect(outagesOf(faults, null, commitsWithout(7010, 7210), population, window).rows).toMatchObject([
      { outageMs: 200, steadyMs: 10, recoveredMs: 0, window: { committedMs: null, stalled: 0 } },
    ]);
  });

  test('has no steps and no time to recover where the fault leaves no longer gap than there was without it', () => {
    const faults = faultsOf(new Stream().at(5000).fault('begin').at(8000).fault('end'));
    const commits = commitsWithout(7000, 7200).filter((atMs) => atMs <= 2000 || atMs >= 2200);
    expect(outagesOf(faults, null, commits, arrivals(), window).rows).toMatchObject([
      { outageMs: 200, steadyMs: 200, recoveredMs: 0, window: { committedMs: null, stalled: 0 } },
    ]);
    const longer = commits.filter((atMs) => atMs !== 7200);
    const waiting = arrivals((atMs) => (atMs >= 7000 && atMs < 7210 ? 7210 - atMs + 20 : 20));
    expect(outagesOf(faults, null, longer, waiting, window).rows).toMatchObject([
      { outageMs: 210, recoveredMs: 2210, window: { committedMs: 2210 } },
    ]);
  });

  test('without a fault is null, with the steady gap', () => {
    const { rows, figures } = outagesOf(faultsOf(new Stream()), null, commitsWithout(3000, 3070), arrivals(), window);
    expect(rows).toEqual([]);
    expect(figures['outage']?.value).toBeNull();
    expect(figures['outage.steady']?.value).toBe(70);
  });

  test('outside the measure window does not count', () => {
    const faults = faultsOf(new Stream().at(100).fault('begin').at(900).fault('end'));
    const { rows, figures } = outagesOf(faults, null, commitsWithout(100, 900), arrivals(), window);
    expect(rows).toEqual([]);
    expect(figures['outage.steady']?.value).toBe(10);
  });
});

describe('the steps after a fault', () => {
  const faults = faultsOf(new Stream().at(5000).fault('begin', ['n1']).at(8000).fault('end', ['n1']));
  const leadersOf = (stream: Stream): Leaders => {
    const leaders = new Leaders();
    for (const event of stream.events) leaders.observe(event);
    return leaders;
  };
  const elected = () =>
    leadersOf(
      new Stream()
        .at(100)
        .status('n1', { role: 'leader', epoch: 1 })
        .at(5100)
        .status('n1', { role: 'follower', epoch: 1 })
        .at(5700)
        .status('n2', { role: 'candidate', epoch: 2 })
        .at(5900)
        .status('n2', { role: 'leader', epoch: 2 })
        .at(7000)
        .status('n3', { role: 'candidate', epoch: 3 }),
    );
  const late = (atMs: number) => (atMs >= 4990 && atMs < 6500 ? 6500 - atMs + 20 : 20);
  const windowOf = (leaders: Leaders | null, population = arrivals(late), commits = commitsWithout(4990, 6500)) =>
    outagesOf(faults, leaders, commits, population, window).rows[0]?.window;

  test('are counted from its begin: another node notices, leads, commits', () => {
    expect(windowOf(elected())).toMatchObject({ detectedMs: 700, electedMs: 900, committedMs: 1500 });
  });

  test('are unknown of leaders where none stays, and where nobody took over', () => {
    expect(windowOf(null)).toMatchObject({ detectedMs: null, electedMs: null, committedMs: 1500 });
    expect(windowOf(leadersOf(new Stream().at(100).status('n1', { role: 'leader', epoch: 1 })))).toMatchObject({
      detectedMs: null,
      electedMs: null,
    });
  });

  test('end where nothing is committed any more', () => {
    expect(windowOf(null, arrivals(late), commitsWithout(4990, 99_999))).toMatchObject({ committedMs: null });
  });

  test('come with the operations that failed and that stalled, by region', () => {
    const population = arrivals(late).map((outcome, index) => ({
      ...outcome,
      region: index % 2 === 0 ? 'here' : 'there',
    }));
    // One command of each region fails. A slow one after the recovery does not belong to the fault.
    for (const index of [450, 451, 455]) Object.assign(population[index] as Outcome, { outcome: 'unknown' });
    Object.assign(population[900] as Outcome, { endedMs: 99_999 });
    const found = windowOf(elected(), population);
    expect(found).toMatchObject({
      failed: 3,
      regions: [
        { region: 'here', failed: 1 },
        { region: 'there', failed: 2 },
      ],
    });
    // 151 commands between 4,990 and 6,490 ms were slower than 20 ms, of which some failed.
    expect(found?.stalled).toBe(148);
    expect(found?.regions.map(({ outageMs }) => outageMs)).toEqual([1520, 1530]);
  });

  test('do not count commands as stalled that were hardly slower than before', () => {
    const stalledAfter = (latencyMs: number, beforeMs = 20) =>
      windowOf(
        null,
        arrivals((atMs) => (atMs < 5000 ? beforeMs : latencyMs)),
        commitsWithout(0, 0),
      )?.stalled;
    expect(stalledAfter(20 + 1e-9)).toBe(0);
    expect(stalledAfter(22)).toBe(0);
    expect(stalledAfter(23)).toBe(600);
    expect(stalledAfter(2, 1)).toBe(0);
  });

  test('leave open how many stalled where a region has nothing from before the fault to compare with', () => {
    const population = arrivals(late).map((outcome, index) => ({ ...outcome, region: index < 450 ? 'here' : 'there' }));
    expect(windowOf(elected(), population)).toMatchObject({
      failed: 0,
      stalled: null,
      regions: [
        { region: 'here', stalled: 51 },
        { region: 'there', stalled: null },
      ],
    });
  });
});
