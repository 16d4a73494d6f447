// Tests simulated elections against a published setting, against the closed form where it holds, and in single cases
// calculated by hand.

import { describe, expect, test } from 'vitest';
import { closedFormMs, elections } from './election-trials.ts';
import type { ElectionOptions } from './election-trials.ts';

/**
 * Ongaro's dissertation, chapter 9, with one of five servers failed. The leader crashes at any time within a heartbeat
 * interval of half the shortest timeout.
 */
const ONGARO: ElectionOptions = {
  servers: 5,
  live: 4,
  timeoutMs: [300, 600],
  oneWayMs: [30, 40],
  preVote: false,
  candidateWaitMs: 0,
  voterWaitMs: 0,
  ageMs: [0, 150],
};
const TRIALS = 20_000;

function figures(options: ElectionOptions, trials = TRIALS) {
  const ms = elections(options, trials, '1')
    .map((election) => election?.ms ?? Infinity)
    .sort((a, b) => a - b);
  return {
    mean: ms.reduce((sum, each) => sum + each, 0) / trials,
    p50: ms[trials / 2] as number,
    'p99.9': ms[Math.floor(trials * 0.999)] as number,
  };
}

const within = (value: number, wanted: number, share: number) => Math.abs(value / wanted - 1) <= share;

describe('the setting of the dissertation', () => {
  test('with one server failed an election takes 425 ms in the mean and 1.38 s in one of a thousand', () => {
    const { mean, 'p99.9': tail } = figures(ONGARO);
    expect(mean).toSatisfy((ms: number) => within(ms, 425, 0.015));
    expect(tail).toSatisfy((ms: number) => within(ms, 1380, 0.08));
  });

  test('with two failed it takes 578 ms and 2.34 s', () => {
    const { mean, 'p99.9': tail } = figures({ ...ONGARO, live: 3 });
    expect(mean).toSatisfy((ms: number) => within(ms, 578, 0.015));
    expect(tail).toSatisfy((ms: number) => within(ms, 2340, 0.12));
  });

  test('heartbeats that are younger at the crash make it longer by as much', () => {
    const older = figures(ONGARO).mean;
    expect(figures({ ...ONGARO, ageMs: 0 }).mean - older).toBeGreaterThan(70);
    expect(figures({ ...ONGARO, ageMs: 0 }).mean - older).toBeLessThan(80);
  });
});

describe('the closed form', () => {
  const calm: ElectionOptions = {
    ...ONGARO,
    timeoutMs: [800, 1600],
    oneWayMs: 40,
    ageMs: [0, 400],
    candidateWaitMs: 3,
    voterWaitMs: 2,
  };

  test.each([
    [5, 4, false],
    [5, 4, true],
    [7, 6, false],
    [7, 5, true],
  ])(
    'lies within 3 %% of the Monte Carlo: %i servers, %i of them up, pre-vote %s, at T = 20 L',
    (servers, live, preVote) => {
      const options = { ...calm, servers, live, preVote };
      expect(figures(options).mean).toSatisfy((ms: number) => within(ms, closedFormMs(options) as number, 0.03));
    },
  );

  test('would be off by a quarter and more at T = 150 ms, L = 40 ms, and is not told there', () => {
    const options: ElectionOptions = { ...ONGARO, timeoutMs: [150, 300], oneWayMs: 40, ageMs: [0, 75] };
    expect(closedFormMs(options)).toBeNull();
    expect(figures(options).mean / (150 * 1.2 - 37.5 + 120)).toBeGreaterThan(1.25);
  });

  test('is not told where every vote that is left is needed: there it is far off however long the timeouts', () => {
    const options = { ...calm, live: 3 };
    expect(closedFormMs(options)).toBeNull();
    expect(figures(options).mean / (800 * 1.25 - 200 + 120 + 5)).toBeGreaterThan(1.15);
  });
});

describe('a single election', () => {
  const one = (options: Partial<ElectionOptions>) =>
    elections({ ...ONGARO, oneWayMs: 40, ageMs: 0, timeoutMs: [1000, 1000.001], ...options }, 1, '1')[0];

  test('of a cluster of one is over when its own vote is durable', () => {
    expect(one({ servers: 1, live: 1, candidateWaitMs: 5 })).toMatchObject({ winner: 0, terms: 1 });
    expect(one({ servers: 1, live: 1, candidateWaitMs: 5 })?.ms).toBeCloseTo(1045, 1);
  });

  test('waits for the round trip to the nearer voter, and both writes', () => {
    // The leader's last message reaches server 0 long before the others, so only that server times out early.
    const oneWayMs = (from: number, to: number) =>
      from === 4 ? ([0, 400, 400, 400][to] ?? 0) : Math.abs(from - to) * 10;
    expect(one({ oneWayMs, candidateWaitMs: 2, voterWaitMs: 3 })).toMatchObject({ winner: 0, terms: 1 });
    // The majority of five consists of server 0 itself, 1 and 2.
    expect(one({ oneWayMs, candidateWaitMs: 2, voterWaitMs: 3 })?.ms).toBeCloseTo(1000 + 2 + 20 + 3 + 20, 1);
    // With pre-vote the others refuse until they have heard nothing for a timeout, which is at 1400 ms.
    expect(one({ oneWayMs, preVote: true, timeoutMs: [1000, 1500] })?.ms).toBeGreaterThan(1400);
  });

  test('in which nearly all campaign at once splits, and takes another term', () => {
    expect(
      elections({ ...ONGARO, timeoutMs: [300, 310] }, 100, '1').filter((election) => (election?.terms ?? 2) > 1).length,
    ).toBeGreaterThan(90);
  });

  test('does not end where timeouts are shorter than any message, and says so', () => {
    expect(one({ timeoutMs: [1, 2], oneWayMs: 1000 })).toBeNull();
  });

  test('is the same for the same seed, and another for another', () => {
    expect(elections(ONGARO, 50, 'a')).toEqual(elections(ONGARO, 50, 'a'));
    expect(elections(ONGARO, 50, 'a')).not.toEqual(elections(ONGARO, 50, 'b'));
  });

  test('without a majority is a mistake of whoever asks', () => {
    expect(() => elections({ ...ONGARO, live: 2 }, 1, '1')).toThrow('2 of 5 servers');
  });
});

test('where nodes refuse until their own timeout, the election waits for the third of four timeouts', () => {
  const near = { ...ONGARO, oneWayMs: 0.01, ageMs: 0, preVote: true };
  const sticky = { ...near, sticky: true };
  expect(figures(near, 4_000).mean / (300 + 300 / 5)).toBeCloseTo(1, 1);
  expect(figures(sticky, 4_000).mean / (300 + (3 * 300) / 5)).toBeCloseTo(1, 1);
  expect(closedFormMs(sticky)).toBeNull();
});
