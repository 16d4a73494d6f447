// Tests what is printed below the table of runs, word for word.

import { describe, expect, test } from 'vitest';
import { figureMs as ms, summaryWith as summary } from '../../../test/summary.ts';
import type { Summary } from '../../kinds.ts';
import { renderDetails } from './run-details.ts';
import { renderNotes, renderWarnings } from './run-notes.ts';
import { sentencesOf } from './run-sentences.ts';

const OUTAGE = {
  index: 0,
  fault: 'crash',
  nodes: ['n1'],
  atMs: 0,
  outageMs: 2929,
  steadyMs: 295,
  recoveredMs: null,
  leaderAfter: null,
  forks: false,
  bound: '=',
} as const;
const CRASH = {
  atMs: 0,
  fault: { name: 'crash', index: 0, phase: 'begin' },
  action: { type: 'crash', node: 'n1', disk: 'keep' },
} as const;
const ROW = {
  entry: 'n1',
  leader: 'n1',
  expectedMeanMs: 1,
  measuredMeanMs: 1,
  samples: 9,
  samplingErrorMs: 0,
  ksDistance: null,
};
const notes = (summaries: readonly Summary[], width = 100) => renderNotes(summaries, width).split('\n');
const details = (summaries: readonly Summary[]) => renderDetails(summaries, 100).split('\n');

describe('what nobody may miss', () => {
  test('names what is violated, found, unknown, invalid, missed or warned of', () => {
    const verdicts = [
      { check: 'integrity', claim: 'validity', valid: false, because: 'slot 3 holds a command that nobody sent' },
      { check: 'prefix-agreement', claim: 'agreement', valid: false, because: 'n1 and n2 differ', finding: true },
      { check: 'linearizability', claim: 'linearizability', valid: 'unknown', because: 'not decided in time' },
    ] as const;
    const run = summary(
      { label: 'stick', warnings: ['electionMs 100 is shorter than a round trip'] },
      {},
      {
        invalid: ['the load generator was late', 'b', 'c', 'd', 'e'],
        missed: ['commit.p99 is 600 ms, expected below 250 ms'],
        silentNodes: [{ node: 'n3', sinceMs: 12_345 }],
        verdicts,
      },
    );
    expect(notes([run])).toMatchInlineSnapshot(`
      [
        "VIOLATED stick on sim, integrity (it claims validity): slot 3 holds a command that nobody sent",
        "finding  stick on sim, prefix-agreement (it does not claim agreement): n1 and n2 differ",
        "unknown  stick on sim, linearizability: not decided in time",
        "invalid  stick on sim: the load generator was late (4 more reasons on the report page)",
        "silent   stick on sim: n3 has committed nothing since it started at 11.3 s",
        "missed   stick on sim: commit.p99 is 600 ms, expected below 250 ms",
        "warning  stick: electionMs 100 is shorter than a round trip",
      ]
    `);
  });

  test('explains the marks that the table shows, and no others', () => {
    expect(notes([summary({}, {})])).toEqual(['']);
    const marked = { 'steady.p99': ms(5, { uncertain: true }), outage: ms(9, { bound: '>' }) };
    const hidden = [summary({}, { 'steady.p99': ms(1, { uncertain: true }) })];
    expect([notes(hidden, 100), notes(hidden, 45)]).toEqual([['table    * few samples'], ['']]);
    expect(notes([summary({ schedule: [CRASH] }, marked)])).toMatchInlineSnapshot(`
      [
        "table    > lower bound: an answer or a commit never came; * few samples",
      ]
    `);
  });

  test('says first that many requests failed, and the root cause once for all repetitions', () => {
    const reasons = [
      { code: 'machine-busy', effect: 'invalid', text: 'n1 was late', data: {} },
      { code: 'overload', effect: 'invalid', text: 'no free session', data: {} },
    ] as const;
    const runs = [1, 2, 3].map((repetition) =>
      repetition === 3
        ? summary({ repetition }, { samples: 100 })
        : summary(
            { repetition },
            { samples: 100, errors: 40 },
            { reasons, invalid: ['no free session', 'n1 was late'] },
          ),
    );
    expect(notes(runs, 120)).toEqual([
      'errors   raft on sim, 2 of 3 runs: 40 % of the requests failed or timed out (80 of 200)',
      'invalid  raft on sim, 2 of 3 runs: the machine was busy: n1 was late (1 more reason on the report page)',
    ]);
  });

  test('flags a simulated run below its optimum', () => {
    const reasons = [{ code: 'below-optimum', effect: 'warning', text: 'too quick', data: {} }] as const;
    expect(notes([summary({}, {}, { reasons })])).toEqual(['warning  raft on sim: too quick']);
  });

  test('names each limit once for all repetitions, also for runs that passed', () => {
    const limit = (option: string, seconds: number) =>
      ({ code: 'limit', effect: 'warning', text: `${option} in ${seconds} s`, data: { option, seconds } }) as const;
    const runs = [[limit('window', 3)], [limit('window', 4), limit('batch', 2)]].map((reasons, index) =>
      summary({ repetition: index + 1 }, {}, { reasons }),
    );
    const lines = ['warning  raft on sim, 2 of 2 runs: window in 3 s', 'warning  raft on sim, run 2: batch in 2 s'];
    expect(renderWarnings(runs, 100).split('\n')).toEqual(lines);
    expect(notes(runs).slice(0, 2)).toEqual(lines);
  });

  test('says a warning once that all protocols share', () => {
    const warnings = ['limits: the runner sim has no containers'];
    expect(notes([summary({ label: 'raft', warnings }, {}), summary({ label: 'paxos', warnings }, {})])).toEqual([
      'warning  limits: the runner sim has no containers',
    ]);
  });

  test.each([100, 60, 0])('keeps every word at %d columns', (width) => {
    const because = 'slot 17: n1 committed something that is told at some length here, '.repeat(4);
    const verdicts = [{ check: 'integrity', claim: 'validity', valid: false, because }] as const;
    const printed = notes([summary({}, {}, { verdicts })], width);
    expect(Math.max(...printed.map(({ length }) => length))).toBeLessThanOrEqual(Math.max(width, 40));
    expect(printed.join(' ').replaceAll(/\s+/g, ' ')).toContain(because.trim());
  });
});

describe('the details', () => {
  test('compare an outage with what it should have lasted', () => {
    const expected = { meanMs: 2413.2, p5Ms: 2089, p50Ms: 2400, p95Ms: 2945 };
    const endless = { meanMs: null, p5Ms: 2089, p50Ms: null, p95Ms: null };
    const outages = [
      { ...OUTAGE, expected },
      { ...OUTAGE, index: 1, expected: endless },
    ] as unknown as Summary['outages'];
    expect(details([summary({}, {}, { outages })]).filter((line) => line.startsWith('outage'))).toEqual([
      'outage   raft on sim, fault 1: 2929 ms, expected 2413 ms in the mean, nine of ten 2089 … 2945',
      'outage   raft on sim, fault 2: 2929 ms, which may last until nodes are back',
    ]);
  });

  test('have the optimum of each region, with the standard error of few samples', () => {
    const expected = [
      { ...ROW, region: 'us-east-1', expectedP50Ms: 90.7, measuredP50Ms: 91 },
      { ...ROW, region: 'eu-west-1', expectedP50Ms: 160, measuredP50Ms: null, samplingErrorMs: 12.4 },
    ];
    expect(details([summary({}, {}, { expected })])).toEqual([
      'regions  raft on sim, measured/optimum p50 ms: us-east-1 91.0/90.7, eu-west-1 –/160 ±12.4',
      '±        one standard error of the median of so few samples',
    ]);
  });

  test('say why a run that counts cannot be a baseline', () => {
    const because = ['the load generator was late'];
    const barred = summary({}, {}, { baseline: { fit: false, because } });
    expect(details([barred])).toEqual([`baseline raft on sim cannot become one: ${because[0]}`]);
    expect(notes([barred])).toEqual(['']);
  });
});

describe('the sentences', () => {
  const LEADER = { node: 'n2', region: 'eu-west-1', optimumMs: 90.7, chosenBy: 'seed', best: null } as const;

  test('tell how fast a protocol commits, who led, and no cause where an earlier version stored none', () => {
    const best = { node: 'n1', region: 'us-east-1', optimumMs: 60.4 };
    const leader = { ...LEADER, best };
    expect(
      sentencesOf([
        summary({ label: 'raft' }, { outage: 2900 }, { leader }),
        summary({ label: 'raft', runner: 'local' }, {}, { leader }),
        summary({ label: 'paxos' }, { 'steady.p50': 140, leaderChanges: 26 }, { leader }),
        summary({ label: 'stick' }, { 'optimum.p50': null }),
      ]),
    ).toMatchInlineSnapshot(`
      [
        "raft commits in 91 ms, the optimum; during faults it committed nothing for 2.9 s.",
        "paxos commits in 140 ms (optimum 91 ms); the leader changed 26 times.",
        "stick commits in 91 ms.",
        "One run ranks nothing: compare with --repeat 10.",
        "Leader of raft and paxos: n2 in eu-west-1, drawn by the seed; with n1 in us-east-1 the optimum is 60 ms.",
      ]
    `);
  });

  test('do not tell a timeout as the time of a commit', () => {
    expect(sentencesOf([summary({ label: 'yasp' }, { 'steady.p50': ms(5000, { bound: '>' }) })])).toEqual([
      'yasp did not answer half of the commands within 5.0 s.',
    ]);
  });

  test('do not take the latencies of two leaders for a difference between reads and writes', () => {
    const metrics = { 'reads.p50': 73, 'writes.p50': 42, leaderChanges: 1 };
    expect(sentencesOf([summary({}, metrics)]).join(' ')).not.toContain('reads in');
    expect(sentencesOf([summary({ readsDiffer: true }, metrics)]).join(' ')).toContain('reads in 73 ms');
  });

  test('tell reads from writes where they differ', () => {
    const [same, apart] = [2, 80].map((readMs) =>
      sentencesOf([summary({}, { 'reads.p50': readMs, 'writes.p50': 80 })]).join(' '),
    );
    expect([same, apart]).toMatchInlineSnapshot(`
      [
        "raft commits in 91 ms, the optimum, reads in 2 ms and writes in 80 ms.",
        "raft commits in 91 ms, the optimum.",
      ]
    `);
  });

  test('name the leader of a sweep once for each protocol', () => {
    const leader = { node: 'n2', region: 'lan', chosenBy: 'seed', optimumMs: 1, best: null } as const;
    const runs = ['raft', 'paxos', 'ccf'].flatMap((name) =>
      [1, 2, 3].map((rate) => summary({ label: `${name}@rate=${rate}` }, {}, { leader })),
    );
    expect(sentencesOf(runs)).toEqual(['Leader of raft, paxos and ccf: n2 in lan, drawn by the seed.']);
  });

  test('leave void figures out, and a sweep to its table', () => {
    const verdicts = [{ check: 'integrity', claim: 'validity', valid: false, because: 'x' }] as const;
    expect(sentencesOf([summary({}, {}, { verdicts })])).toEqual([]);
    expect(sentencesOf(Array.from({ length: 7 }, (_, index) => summary({ label: `raft+${index}` }, {})))).toEqual([]);
  });
});
