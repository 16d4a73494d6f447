// When a run is invalid as a measurement, or is no baseline for later ones.

import { describe, expect, test } from 'vitest';
import { planWith, put, Stream } from '../test/event-stream.ts';
import { steadyRun, summaryOf, values } from '../test/judged.ts';
import { exitCodeOf } from './judge.ts';

describe('the audit', () => {
  const secondsOf = (changes: Parameters<Stream['generator']>[0], count: number) => {
    const stream = steadyRun(900, () => 20);
    for (let second = 2; second <= 11; second++) stream.at(second * 1000).generator(second < 2 + count ? changes : {});
    return stream;
  };

  test.each([
    [
      'ran out of sessions',
      { capped: 3 },
      1,
      '3 arrivals found no free session (load.maxSessions 1000): the cluster did not keep up with the rate',
    ],
    ['was busy', { cpuPct: 99 }, 6, 'the load generator used a whole core in 6 of 10 seconds'],
  ])('finds that the generator %s', (_, changes, count, reason) => {
    const summary = summaryOf(secondsOf(changes, count));
    expect(summary).toMatchObject({ invalid: [reason], publishable: false });
    expect(exitCodeOf([summary])).toBe(2);
  });

  test.each([
    [5, []],
    [6, ['the load generator sent 6 of 100 commands more than 10 ms late']],
  ])('lets %d late commands of a hundred pass, or not', (late, invalid) => {
    const stream = steadyRun(100 - late, () => 20);
    for (let index = 0; index < late; index++)
      stream
        .at(5000 + index)
        .invoke(`late${index}:1`, put('q', `${index}`), { intendedMs: 4980 })
        .ok(`late${index}:1`, 1);
    expect(summaryOf(stream).invalid).toEqual(invalid);
  });

  test('finds that nothing was sent', () => {
    const summary = summaryOf(new Stream().at(12_000).generator({}));
    expect(summary).toMatchObject({
      invalid: ['no command was sent in the measure window'],
      publishable: false,
      baseline: { fit: false },
    });
  });

  test('lets one late second pass', () => {
    const summary = summaryOf(secondsOf({ sendLagMs: 400, loopDelayMs: 400, cpuPct: 100 }, 1));
    expect(summary).toMatchObject({ invalid: [], publishable: true });
    expect(values(summary, 'sendLag.max', 'loopDelay.max')).toEqual({ 'sendLag.max': 400, 'loopDelay.max': 400 });
  });

  test.each<readonly [string, Parameters<Stream['generator']>[0], string]>([
    ['was busy', { cpuPct: 85 }, 'the load generator used more than 80 % of a core in 2 of 10 seconds'],
    [
      'had a late event loop',
      { loopDelayMs: 30 },
      "the machine was busy: the load generator's event loop was more than 20 ms late in 2 of 10 seconds",
    ],
  ])('bars a run from being a baseline when now and then the generator %s', (_, changes, reason) => {
    expect(summaryOf(secondsOf(changes, 1)).baseline).toEqual({ fit: true, because: [] });
    expect(summaryOf(secondsOf(changes, 2))).toMatchObject({
      invalid: [],
      publishable: true,
      baseline: { fit: false, because: [reason] },
    });
  });

  test('bars a run whose p99 of the send lag is above 2 ms', () => {
    const run = (late: number) => {
      const stream = steadyRun(200 - late, () => 20);
      for (let index = 0; index < late; index++)
        stream
          .at(5000 + index * 0.01)
          .invoke(`late${index}:1`, put('q', `${index}`), { intendedMs: 4997 })
          .ok(`late${index}:1`, 1);
      return summaryOf(stream, planWith({ shaper: 'userspace' }));
    };
    const lag = (late: number) => run(late).baseline.because.filter((reason) => reason.includes('ms late'));
    expect(lag(2)).toEqual([]);
    expect(lag(3)).toEqual(['the machine was busy: the load generator sent 3 of 200 commands more than 2 ms late']);
    expect(run(3).invalid).toEqual([]);
    expect(run(3).metrics['sendLag.p99']?.value).toBeCloseTo(3, 1);
  });

  test('bars a run with a busy or a late node, and says what it used', () => {
    const stream = steadyRun(900, () => 20);
    for (let second = 1; second <= 12; second++)
      stream
        .at(second * 1000)
        .usage('n1', second * 700, second * 130)
        .usage('n2', second * 10, 0, second < 4 ? 40 : 1);
    const summary = summaryOf(stream);
    expect(summary).toMatchObject({ invalid: [], baseline: { fit: false } });
    expect(summary.baseline.because).toEqual([
      'n1 used 83 % of a core: the rate is more than it can do here',
      "the machine was busy: n2's event loop was more than 20 ms late in 3 of 12 seconds",
    ]);
    expect(values(summary, 'nodeCpu.max', 'nodeLoopDelay.max')).toEqual({
      'nodeCpu.max': expect.closeTo(0.83, 6),
      'nodeLoopDelay.max': 40,
    });
  });

  test(
    'in virtual time has no figure of a processor and blames none, but still counts what came late or ' +
      'found no session',
    () => {
      const busy = () => {
        const stream = secondsOf({ cpuPct: 100, loopDelayMs: 400, sendLagMs: 2, capped: 3 }, 10);
        for (let second = 1; second <= 12; second++)
          stream.at(second * 1000).usage('n1', second * 700, second * 290, 300);
        return stream;
      };
      const summary = summaryOf(busy(), planWith({ time: 'virtual' }));
      expect(summary.invalid).toEqual([
        '3 arrivals found no free session (load.maxSessions 1000): the cluster did not keep up with the rate',
      ]);
      expect(
        values(
          summary,
          'sendLag.max',
          'loopDelay.max',
          'generatorCpu.max',
          'nodeCpu.max',
          'nodeLoopDelay.max',
          'cpuSecondsPer1000Commits',
        ),
      ).toEqual({
        'sendLag.max': 2,
        'loopDelay.max': null,
        'generatorCpu.max': null,
        'nodeCpu.max': null,
        'nodeLoopDelay.max': null,
        cpuSecondsPer1000Commits: null,
      });
      expect(summaryOf(busy(), planWith({})).invalid.length).toBeGreaterThan(1);
    },
  );

  test('finds a node that the rate is too much for, but not in a closed loop', () => {
    const stream = steadyRun(900, () => 20);
    for (let second = 1; second <= 12; second++) stream.at(second * 1000).usage('n1', second * 700, second * 290);
    expect(summaryOf(stream).invalid).toEqual(['n1 used 99 % of a core: the rate is more than it can do here']);
    const closed = summaryOf(stream, planWith({ load: { ratePerSecond: null } }));
    expect([closed.invalid, closed.baseline.fit]).toEqual([[], true]);
  });
});
