// Tests the points of hand-written runs. Every field that is written has to be in the table of measurements, and the
// other way round.

import { describe, expect, test } from 'vitest';
import { PERFECT_LINK } from '../../netem/link.ts';
import { planWith, put, Stream } from '../../test/event-stream.ts';
import { atMs, everything, FACTS, key, named, pointsOf, summaryOf } from '../../test/sink-points.ts';
import type { Plan, Summary } from '../kinds.ts';
import { METRICS } from '../metrics/names.ts';
import { Aggregator } from './aggregator.ts';
import { MEASUREMENTS } from './measurements.ts';

test('both sides of a jump of a clock are points of their own', () => {
  const { events } = new Stream().at(3000).clock('n1', 0).clock('n1', 300);
  const clocks = named(pointsOf(events), 'node').filter(({ fields }) => 'clock_error_ms' in fields);
  expect(clocks.map(({ atNs, fields }) => [atNs, fields['clock_error_ms']])).toEqual([
    [3_000_000_000, 0],
    [3_000_000_001, 300],
  ]);
});

describe('seconds', () => {
  const two = planWith({
    load: {
      clients: [
        { region: 'here', count: 1 },
        { region: 'there', count: 1 },
      ],
    },
  });
  const { events } = new Stream()
    .at(100)
    .invoke('c1:1', put('k', 'a'), { intendedMs: 90 })
    .at(140)
    .ok('c1:1', 1)
    .at(500)
    .invoke('c2:1', put('k', 'b'), { region: 'there' })
    .at(800)
    .ok('c2:1', 2)
    .at(900)
    .invoke('c1:2', put('k', 'c'))
    .at(1500)
    .invoke('c2:2', put('k', 'd'), { region: 'there' })
    .at(1600)
    .reply('c2:2', { outcome: 'fail', reason: 'no-quorum' })
    .at(3100)
    .reply('c1:2', { outcome: 'unknown', reason: 'timeout' });

  test('each region has its counts and exact percentiles, and all of them together', () => {
    const commits = named(pointsOf(events, { plan: two }), 'commits').map((point) => [
      atMs(point),
      point.tags['region'],
      point.fields,
    ]);
    expect(commits).toEqual([
      [
        0,
        'here',
        { sent: 2, ok: 1, failed: 0, unknown: 0, unavailable: 0, p50: 50, p90: 50, p99: 50, p99_9: 50, max: 50 },
      ],
      [
        0,
        'there',
        { sent: 1, ok: 1, failed: 0, unknown: 0, unavailable: 0, p50: 300, p90: 300, p99: 300, p99_9: 300, max: 300 },
      ],
      [
        0,
        'all',
        { sent: 3, ok: 2, failed: 0, unknown: 0, unavailable: 0, p50: 50, p90: 300, p99: 300, p99_9: 300, max: 300 },
      ],
      // c1:2 waits during the whole second. A percentile that falls on a failed command has no value.
      [1000, 'here', { sent: 0, ok: 0, failed: 0, unknown: 0, unavailable: 1 }],
      [1000, 'there', { sent: 1, ok: 0, failed: 1, unknown: 0, failed_no_quorum: 1, unavailable: 0 }],
      [1000, 'all', { sent: 1, ok: 0, failed: 1, unknown: 0, failed_no_quorum: 1, unavailable: 1 }],
      [2000, 'here', { sent: 0, ok: 0, failed: 0, unknown: 0, unavailable: 1 }],
      [2000, 'all', { sent: 0, ok: 0, failed: 0, unknown: 0, unavailable: 1 }],
      // An unknown outcome is a lower bound.
      [
        3000,
        'here',
        {
          sent: 0,
          ok: 0,
          failed: 0,
          unknown: 1,
          unknown_timeout: 1,
          unavailable: 0,
          p50: 2200,
          p90: 2200,
          p99: 2200,
          p99_9: 2200,
          max: 2200,
        },
      ],
      [
        3000,
        'all',
        {
          sent: 0,
          ok: 0,
          failed: 0,
          unknown: 1,
          unknown_timeout: 1,
          unavailable: 0,
          p50: 2200,
          p90: 2200,
          p99: 2200,
          p99_9: 2200,
          max: 2200,
        },
      ],
    ]);
  });

  test('the histogram counts ok answers by the least bound that is not below', () => {
    expect(
      named(pointsOf(events, { plan: two }), 'latency').map((point) => [
        atMs(point),
        point.tags['region'],
        point.fields,
      ]),
    ).toEqual([
      [0, 'here', { le_50: 1 }],
      [0, 'there', { le_315: 1 }],
      [0, 'all', { le_50: 1, le_315: 1 }],
    ]);
  });

  test('a silence of an hour has no points, and costs none', () => {
    const stream = new Stream()
      .at(10)
      .invoke('c1:1', put('k', 'a'))
      .at(20)
      .ok('c1:1', 1)
      .at(3_600_010)
      .invoke('c1:2', put('k', 'a'))
      .at(3_600_020)
      .ok('c1:2', 2);
    expect(named(pointsOf(stream.events), 'commits').map(atMs)).toEqual([0, 0, 3_600_000, 3_600_000]);
  });

  test('of many answers 20 a second are drawn, the same in every replay, each at a nanosecond of its own', () => {
    const stream = new Stream();
    for (let index = 1; index <= 500; index++) stream.at(10).invoke(`c${index}:1`, put('k', 'a'));
    for (let index = 1; index <= 500; index++) stream.at(600).ok(`c${index}:1`, index);
    const drawn = named(pointsOf(stream.events), 'sample');
    expect(drawn).toHaveLength(20);
    expect(new Set(drawn.map(key)).size).toBe(20);
    expect(drawn.every((point) => Math.floor(atMs(point)) === 600 && point.fields['latency_ms'] === 590)).toBe(true);
    expect(named(pointsOf(stream.events), 'sample')).toEqual(drawn);
  });
});

describe('nodes', () => {
  test('rates are of what was added since the report before; a new life begins at zero', () => {
    const { events } = new Stream()
      .at(0)
      .status('n1', {})
      .at(1000)
      .traffic('n1', 100, 5000, 10)
      .usage('n1', 300, 100)
      .at(2000)
      .traffic('n1', 300, 9000, 30)
      .usage('n1', 500, 200)
      .at(2500)
      .status('n1', {}, 2)
      .at(3000)
      .traffic('n1', 50, 100, 5, 2);
    const rates = named(pointsOf(events), 'node')
      .filter(({ fields }) => 'messages' in fields)
      .map((point) => [atMs(point), point.fields['messages'], point.fields['fsyncs'], point.fields['cpu_pct']]);
    expect(rates).toEqual([
      [1000, 100, 10, undefined],
      [2000, 200, 20, 30],
      [3000, 100, 10, undefined],
    ]);
    const costs = named(pointsOf(events), 'cost').map((point) => [
      atMs(point),
      point.fields['messages'],
      point.fields['cpu_ms'],
    ]);
    expect(costs).toEqual([
      [1000, 100, 400],
      [2000, 200, 300],
      [3000, 50, undefined],
    ]);
  });

  test('a crash takes a node down, whatever its dead process said before; its next life brings it back', () => {
    const { events } = new Stream()
      .at(0)
      .status('n1', { role: 'leader', leader: 'n1', epoch: 3 })
      .at(1000)
      .action('crash', 'n1')
      .at(1000.5)
      .status('n1', { role: 'follower', epoch: 3 })
      .at(2000)
      .status('n1', { role: 'follower', leader: 'n2', epoch: 4 }, 2);
    const points = named(pointsOf(events), 'node').sort((a, b) => a.atNs - b.atNs);
    expect(points.map((point) => [Math.floor(atMs(point)), point.fields])).toEqual([
      [0, { role: 'leader', leader: 'n1', epoch: 3, up: 1 }],
      [1000, { role: 'down', epoch: 3, up: 0 }],
      [1001, { down: 1 }],
      [2000, { role: 'follower', leader: 'n2', epoch: 4, up: 1 }],
    ]);
  });

  test('two changes at one instant are one point, the later one', () => {
    const { events } = new Stream()
      .at(5)
      .status('n1', { role: 'candidate', epoch: 1 })
      .status('n1', { role: 'leader', leader: 'n1', epoch: 1 });
    expect(named(pointsOf(events), 'node').map(({ fields }) => fields['role'])).toEqual(['leader']);
  });
});

test('an epoch is decided when a command of a client was first committed in it', () => {
  const { events } = new Stream()
    .at(0)
    .status('n1', { epoch: 1 })
    .at(10)
    .status('n2', { epoch: 1, role: 'leader', leader: 'n2' })
    .at(100)
    .commit('n1', 1, 'c1:1', put('k', 'a'))
    .commit('n2', 1, 'c1:1', put('k', 'a'))
    .at(1000)
    .status('n1', { epoch: 2 })
    .at(1100)
    .commit('n1', 2, null, put('k', 'a'), { epoch: 2 });
  expect(named(pointsOf(events), 'epoch').map((point) => [atMs(point), point.fields])).toEqual([
    [0, { epoch: 1, leader: 'n2', commits: 1, decided: 1, measured: 0 }],
    [1000, { epoch: 2, commits: 0, decided: 0, measured: 1 }],
  ]);
});

test('a fault is an annotation from its begin to its end, live at once and afterwards with what it cost', () => {
  const { events } = new Stream().at(2000).fault('begin').at(3500).fault('end');
  const title = 'crash n1';
  expect(named(pointsOf(events, { live: true }), 'fault').map(({ fields }) => fields['timeEnd'])).toEqual([
    undefined,
    FACTS.startedAtMs + 3500,
  ]);
  expect(named(pointsOf(events), 'fault')).toMatchObject([
    {
      tags: { fault: 'crash 1' },
      atNs: 2e9,
      fields: { title, tags: 'crash,n1', timeEnd: FACTS.startedAtMs + 3500, duration_ms: 1500 },
    },
  ]);
});

test('a title tells runs apart on an axis', () => {
  const title = (changes: Partial<Plan>) =>
    named(pointsOf([], { plan: { ...planWith(), ...changes }, summary: summaryOf(planWith(), []) }), 'run')[0]?.fields[
      'title'
    ];
  expect(title({ repetition: 1 })).toBe('raft, test 20 ms, sim');
  expect(title({ repetition: 2, label: 'raft-v2', links: {} })).toBe('raft-v2, test 0.0 ms, sim #2');
});

test('a run that is no baseline is doubtful, not ok; its doubts stand behind a worse verdict too', () => {
  const counts: Summary = {
    ...summaryOf(planWith(), []),
    invalid: [],
    verdicts: [],
    baseline: { fit: false, because: ['n1 was busy'] },
    reasons: [{ code: 'machine-busy', effect: 'noisy', text: 'n1 was busy', data: {} }],
  };
  const said = (summary: Summary) => named(pointsOf([], { summary }), 'run')[0]?.fields;
  expect(said(counts)).toMatchObject({ verdict: 'doubtful', because: 'n1 was busy' });
  expect(said({ ...counts, invalid: ['no load'] })).toMatchObject({
    verdict: 'invalid',
    because: 'no load; n1 was busy',
  });
  expect(said({ ...counts, baseline: { fit: true, because: [] }, reasons: [] })).toMatchObject({ verdict: 'ok' });
});

test('links are those of 32 rows; what is left out is counted', () => {
  const plan = planWith();
  const nodes = Array.from({ length: 40 }, (_, index) => ({
    ...(plan.nodes[0] as Plan['nodes'][number]),
    id: `n${index + 1}`,
  }));
  const points = pointsOf(new Stream().at(1).status('n1', {}).events, {
    plan: { ...plan, nodes },
    summary: summaryOf(plan, []),
  });
  expect(named(points, 'link')).toHaveLength(32 * 31);
  expect(named(points, 'run')[0]?.fields['links_left_out']).toBe(40 * 39 - 32 * 31);
});

test('live points have the tags and times of exact ones, and nothing that the exact ones do not say otherwise', () => {
  const { events } = everything();
  const exact = new Set(pointsOf(events).map(key));
  expect(pointsOf(events, { live: true }).filter((point) => !exact.has(key(point)))).toEqual([]);
});

describe('the table of measurements', () => {
  const { events, plan } = everything();
  const points = pointsOf(events, { plan });
  const types = { float: 'number', integer: 'number', text: 'string', boolean: 'boolean' } as const;

  test('has every tag and every field that is written, with its type', () => {
    for (const { measurement, tags, fields } of [...points, ...pointsOf(events, { plan, live: true })]) {
      const spec = MEASUREMENTS.find(({ name }) => name === measurement);
      expect(Object.keys(tags)).toEqual(spec?.tags);
      for (const [name, value] of Object.entries(fields)) {
        const type = spec?.fields.find((field) => field.name === name)?.type;
        expect([measurement, name, typeof value], 'not in the table').toEqual([
          measurement,
          name,
          type === undefined ? 'nothing' : types[type],
        ]);
        if (type === 'integer')
          expect([measurement, name, value], 'no whole number').toEqual([
            measurement,
            name,
            Math.round(value as number),
          ]);
      }
    }
  });

  test('has nothing that is never written', () => {
    // Also without a change of links: only then is the expected outage known.
    const written = new Set(
      [...points, ...pointsOf(events), ...pointsOf(events, { live: true })].flatMap(({ measurement, fields }) =>
        Object.keys(fields).map((name) => `${measurement} ${name}`),
      ),
    );
    // A figure without a value has no field, and few latencies fill few buckets.
    const some = (name: string, field: string) =>
      name === 'latency' ||
      (['run', 'client_region', 'curve'].includes(name) && METRICS.some((metric) => metric.name === field));
    const never = MEASUREMENTS.flatMap(({ name, fields }) =>
      fields.flatMap((field) =>
        written.has(`${name} ${field.name}`) || some(name, field.name) ? [] : [`${name} ${field.name}`],
      ),
    );
    expect(never).toEqual([]);
    expect(
      points.filter(({ measurement }) => measurement === 'run').flatMap(({ fields }) => Object.keys(fields)),
    ).toEqual(expect.arrayContaining(['commit.p50', 'throughput', 'messagesPerCommit']));
  });

  test('no two points have the same name, tags and time: the later would take the place of the earlier', () => {
    const keys = points.map(key);
    expect(keys.filter((each, index) => keys.indexOf(each) < index)).toEqual([]);
  });
});

test('what is held does not grow with the run', () => {
  const plan = planWith({ links: { n1: { n2: PERFECT_LINK } } });
  let most = 0;
  let pending = 0;
  const aggregator = new Aggregator(plan, FACTS, false, () => {
    pending++;
  });
  const { events } = new Stream().at(0).status('n1', {});
  for (const event of events) aggregator.observe(event);
  for (let second = 0; second < 3_600; second++) {
    pending = 0;
    const stream = new Stream();
    for (let index = 0; index < 5; index++)
      stream
        .at(second * 1000 + index * 100)
        .invoke(`c${index}:${second}`, put('k', 'a'))
        .at(second * 1000 + index * 100 + 50)
        .ok(`c${index}:${second}`, second * 5 + index);
    for (const event of stream.events) aggregator.observe(event);
    most = Math.max(most, pending);
  }
  // The points of each second are written with it.
  expect(most).toBeLessThan(30);
});
