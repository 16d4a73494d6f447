// What is said about simulated runs with faults whose effect is known.

import { describe, expect, test } from 'vitest';
import { simulatorOf } from '../../../test/simulated.ts';
import { figureMs, summaryWith } from '../../../test/summary.ts';
import { BUILTINS } from '../../builtins.ts';
import type { LabEvent, Summary } from '../../kinds.ts';
import { FaultPoints } from '../../sinks/faults.ts';
import { sentencesOf } from '../terminal/run-sentences.ts';

const { plansOf, run } = simulatorOf(BUILTINS);

async function ran(faults: string, set: { readonly [key: string]: string } = {}) {
  const keys = {
    protocols: '[raft]',
    nodes: '3',
    leader: 'n1',
    load: '{ rate: 40/s, reads: 0%, target: leader }',
    run: '{ warmup: 1s, measure: 8s, seed: 1 }',
    ...set,
  };
  const text = Object.entries(keys).flatMap(([key, value]) => (value === '' ? [] : `${key}: ${value}\n`));
  const events: LabEvent[] = [];
  const summary = await run(plansOf(`name: a\n${text.join('')}faults: [${faults}]`)[0]!, (event) => {
    if (event.type === 'fault') events.push(event);
  });
  return { summary, events, timeline: summary.timeline!, said: sentencesOf([summary]).join(' ') };
}

describe('the cause of an outage', () => {
  const DRIFT_AND_CRASH = '{ at: 0s, clock-drift: n3, drift: 200ppm }, { at: 3s, crash: n1, for: 2s }';

  test('is the crash, and a drift from the start is harmless and part of the steady state', async () => {
    const { summary, timeline, said, events } = await ran(DRIFT_AND_CRASH);
    expect(said).toMatch(
      /the crash of n1 stopped it for \d+ ms \(election timeout .*; the clock drift of n3 was harmless/,
    );
    expect(said).toContain('--repeat');
    expect(timeline.steady.toMs).toBeCloseTo(timeline.faults[1]!.fromMs, -2);
    const fields: unknown[] = [];
    const points = new FaultPoints((_name, _tags, _ns, each) => void fields.push(each), 0, false);
    for (const event of events) points.observe(event);
    points.finish(summary);
    expect(fields).toMatchObject([
      { effect: 'harmless', downtime_ms: 0 },
      { effect: expect.stringContaining('caused an outage'), downtime_ms: summary.metrics['downtime']?.value },
    ]);
    expect(points.wordsOf(summary)).toMatch(/^crash n1: outage of/);
  });

  test('is no fault where nobody was waiting', async () => {
    const { summary, said } = await ran('{ at: 4s, crash: n3, for: 9s }', {
      load: '{ rate: 4/s, reads: 0%, target: leader }',
      run: '{ warmup: 1s, measure: 15s, seed: 1 }',
    });
    expect(summary.metrics['outage']?.value).toBeGreaterThan(400);
    expect(summary.metrics['downtime']?.value).toBe(0);
    expect(said).toContain('the crash of n3 was harmless');
  });

  test.each(['crash', 'pause'])('is no %s of a follower at which a few requests hang', async (fault) => {
    const { summary, said } = await ran(`{ at: 4s, ${fault}: n3, for: 3s }`, {
      load: '{ rate: 4/s, reads: 0%, target: spread }',
      run: '{ warmup: 1s, measure: 15s, seed: 1 }',
    });
    expect(summary.metrics['downtime']?.value).toBe(0);
    expect(said).toMatch(/of n3 caused no outage but delayed \d+ request/);
  });

  test('is the second crash on top of the first, and has no known length where it does not end', async () => {
    const { summary, timeline, said } = await ran('{ at: 1s, crash: n3 }, { at: 4s, crash: n2 }');
    expect(said).toMatch(/^raft: \d+ % of the requests failed/);
    expect(said).toContain('the crash of n2, on top of the crash of n3, stopped it for more than');
    expect(timeline.faults.map(({ effect }) => effect)).toEqual(['contributed', 'outage']);
    expect(summary.metrics['downtime']?.bound).toBe('>');
  });

  test('is a partition on top of a crash that keeps the larger side from electing a leader', async () => {
    const { said } = await ran('{ at: 1s, crash: n5 }, { at: 3s, partition: "n1 n2 | n3 n4 n5", for: 2s }', {
      nodes: '5',
    });
    expect(said).toContain('the partition n1 n2 | n3 n4 n5, on top of the crash of n5, stopped it');
  });

  test('is both of two faults that strike at once', async () => {
    const { said } = await ran('{ at: 2s, pause: n2, for: 1s }, { at: 2s, pause: n3, for: 1s }');
    expect(said).toContain('the pause of n2 and the pause of n3 together stopped it');
  });

  test('is the end of a partition where the node that returns deposes the leader', async () => {
    const { said } = await ran('{ at: 1s, partition: "n3 | n1 n2", for: 3s }', {
      protocols: '[{ raft: { preVote: false } }]',
    });
    expect(said).toContain('the end of the partition n3 | n1 n2 stopped it');
  });

  test('of a rotating leader is shown next to its round', async () => {
    const { said } = await ran(DRIFT_AND_CRASH, { protocols: '[stick]', leader: '', network: '{ rtt: 60ms }' });
    expect(said).toMatch(
      /the crash of n1 stopped it .*\(normal gap: one round, \d+ ms\); the clock drift of n3 was harmless/,
    );
  });
});

test('a fault that raises the latency is not harmless, and ends the steady state', async () => {
  const { timeline, said } = await ran('{ at: 3s, flaky-link: "n1 - *", loss: 0%, delay: 10ms, for: 3s }');
  expect(said).toMatch(/caused no outage but raised the p50 of writes from 1\.\d ms to 2\d ms/);
  expect(timeline.steady.toMs).toBe(timeline.faults[0]?.fromMs);
});

test.each([
  ['{ at: 1s, partition: "n4 | n1 n2 n3" }, { at: 2s, add-node: n4 }', { spares: '1' }, 'n4 never joined'],
  [
    '{ at: 1s, add-node: n4, learner: true }, { at: 2s, partition: "n4 | n1 n2 n3" }, { at: 4s, promote: n4 }',
    { spares: '1' },
    'n4 was never promoted',
  ],
  [
    '{ at: 1s, crash: n3 }, { at: 4s, remove-node: n2 }',
    {},
    'n2 was never removed: .*no-quorum.*strictReconfigCheck: false',
  ],
  [
    '{ at: 1s, partition: "n3 | n1 n2" }, { at: 2s, transfer-leader: n3 }',
    {},
    'the leadership transfer to n3 failed: n1 led when it ended',
  ],
])('what was not done is said first: %s', async (faults, set, words) => {
  expect((await ran(faults, set)).said).toMatch(new RegExp(`^Not done as asked \\(raft\\): ${words}`));
});

test('what was done is not reported as undone', async () => {
  const { timeline } = await ran(
    '{ at: 1s, add-node: n4 }, { at: 3s, transfer-leader: n2 }, { at: 5s, remove-node: n3 }',
    {
      spares: '1',
    },
  );
  expect(timeline.faults.map(({ unmet }) => unmet)).toEqual([undefined, undefined, undefined]);
});

describe('repetitions', () => {
  const runsOf = (label: string, ms: number, count: number, bound: '=' | '>' = '='): readonly Summary[] =>
    Array.from({ length: count }, (_, index) =>
      summaryWith({ label }, { 'steady.p50': figureMs(ms + index, { bound }), 'optimum.p50': null }),
    );
  const last = (...runs: readonly (readonly Summary[])[]) => sentencesOf(runs.flat()).at(-1);

  test('rank only what a test can tell apart', () => {
    expect(last(runsOf('stick', 916, 10), runsOf('paxos', 97, 10), runsOf('raft', 96, 10))).toBe(
      'Latency: raft and paxos cannot be told apart; stick takes 9.2 times as long.',
    );
    expect(last(runsOf('a', 100, 10), runsOf('b', 152, 10))).toBe('Latency: a is fastest; b takes 1.5 times as long.');
    expect(last(runsOf('a', 1000, 10), runsOf('b', 1020, 10))).toBe('Latency: b is within 5 % of a.');
    expect(last(runsOf('a', 100, 3), runsOf('b', 900, 3))).toMatch(/^3 runs are too few/);
  });

  test('make no factor of a lower bound', () => {
    expect(last(runsOf('a', 100, 10), runsOf('b', 5000, 10, '>'))).toBe('Latency: for b only a lower bound is known.');
  });

  test('show their range', () => {
    expect(sentencesOf(runsOf('a', 100, 5))).toEqual(['a commits in 102 ms (100 to 104 ms).']);
  });
});
