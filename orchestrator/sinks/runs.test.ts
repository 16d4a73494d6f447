// Tests the points that boards read of a run as a whole: what it is doing, its place in a sweep, and its limits.

import { expect, test } from 'vitest';
import { planWith, put, Stream } from '../../test/event-stream.ts';
import { atMs, everything, named, pointsOf, summaryOf } from '../../test/sink-points.ts';
import type { Plan } from '../kinds.ts';

test('a run that goes on says what it does, and an outage hides the latency from before it', () => {
  const { events } = new Stream()
    .at(0)
    .status('n1', { role: 'leader', leader: 'n1' })
    .at(3100)
    .invoke('c1:1', put('k', 'a'))
    .at(3150)
    .ok('c1:1', 1)
    .at(3200)
    .invoke('c1:2', put('k', 'b'))
    .at(3500)
    .fault('begin')
    .action('crash', 'n1')
    .at(5500)
    .status('n2', { role: 'leader', leader: 'n2', epoch: 2 })
    .at(6500)
    .reply('c1:2', { outcome: 'unknown', reason: 'timeout' })
    .at(7000)
    .traffic('n2', 1, 1, 1);
  const live = named(pointsOf(events, { live: true }), 'run').map(({ fields }) => fields);
  const seen = live.map((fields) => ['now_commits', 'now_p50', 'now_errors', 'leading'].map((name) => fields[name]));
  expect(seen).toEqual([
    [undefined, undefined, undefined, 'none for 0 ms'],
    ['1/s', '50.0 ms', '0', 'none for 2.0 s'],
    ['0/s', '–', '0', 'none for 2.0 s'],
    ['0/s', '–', '0', 'n2 for 1.0 s'],
    ['0/s', '3300 ms', '1', 'n2 for 1.5 s'],
  ]);
  expect(live.map(({ faults }) => faults)).toEqual([
    'none',
    ...Array<string>(4).fill(expect.stringMatching(/^crash n1 for /) as string),
  ]);
  const [ended] = named(pointsOf(events), 'run');
  expect(ended?.fields).toMatchObject({ leading: 'n2 for 1.5 s' });
  expect(Object.keys(ended?.fields ?? {}).filter((name) => name.startsWith('now_'))).toEqual([]);
});

test('a run that counts lies on one line with its protocol, at the place of the sweep', () => {
  const { events } = new Stream().at(4000).invoke('c1:1', put('k', 'a')).at(4050).ok('c1:1', 1);
  const curves = (change: Partial<Plan>, invalid: readonly string[] = []) => {
    const plan = planWith(change);
    const summary = { ...summaryOf(plan, events), invalid, verdicts: [], partial: false };
    return named(pointsOf(events, { plan, summary }), 'curve').map(({ tags, fields }) => [tags, fields['commit.p50']]);
  };
  const swept = { label: 'raft@loss=1_,rate=50', swept: { 'network.links.loss': '1%', 'load.batch': 2 } };
  expect(curves(swept)).toEqual([
    [{ axis: 'network.links.loss, %', line: 'raft at batch=2', at: '1' }, 50],
    [{ axis: 'load.batch', line: 'raft at loss=1%', at: '2' }, 50],
  ]);
  expect(curves({}).map(([tags]) => tags)).toEqual([
    expect.objectContaining({ line: 'raft', axis: 'mean round trip between two nodes, ms' }),
    expect.objectContaining({ line: 'raft', axis: 'commands asked for, /s' }),
  ]);
  expect(curves(swept, ['the host was busy'])).toEqual([]);
});

test('the limits of expect are lines from begin to end, and say in the end whether they were kept', () => {
  const { events, plan } = everything();
  const limits = (live: boolean) =>
    named(pointsOf(events, { plan, live }), 'limit').map((point) => [point.tags['side'], atMs(point), point.fields]);
  const endMs = plan.warmupMs + plan.measureMs + plan.settleMs;
  expect(limits(true)).toEqual([
    ['below', 0, { limit: 100 }],
    ['below', endMs, { limit: 100 }],
    ['above', 0, { limit: 5 }],
    ['above', endMs, { limit: 5 }],
  ]);
  expect(limits(false).map(([side, , fields]) => [side, fields])).toEqual([
    ['below', { limit: 100, measured: 3.5, verdict: 'passed' }],
    ['below', { limit: 100, measured: 3.5, verdict: 'passed' }],
    ['above', { limit: 5, measured: 3.5, verdict: 'failed' }],
    ['above', { limit: 5, measured: 3.5, verdict: 'failed' }],
  ]);
});

test('the slowest flush of each second is kept, and how many slots a node is behind', () => {
  const { events, plan } = everything();
  const points = pointsOf(events, { plan });
  const flushes = named(points, 'node').filter(({ fields }) => 'flush_ms' in fields);
  expect(flushes.map((point) => [point.tags['node'], Math.round(atMs(point)), point.fields])).toEqual([
    ['n1', 9000, { flush_ms: 5 }],
  ]);
  const late = new Stream();
  for (const slot of [1, 2, 3]) late.at(100).commit('n1', slot, `c:${slot}`, put('k', 'a'));
  late.at(200).commit('n2', 1, 'c:1', put('k', 'a'));
  expect(named(pointsOf(late.events), 'node').map(({ tags, fields }) => [tags['node'], fields['behind']])).toEqual([
    ['n1', 0],
    ['n2', 2],
  ]);
});

test('slots that stand in a log are pending until they are committed', () => {
  const stream = new Stream();
  for (const slot of [1, 2, 3]) stream.at(50).placed('n1', `c:${slot}`, slot);
  stream.at(100).commit('n1', 1, 'c:1', put('k', 'a'));
  stream.at(1100).commit('n1', 2, 'c:2', put('k', 'a'));
  expect(named(pointsOf(stream.events), 'node').map(({ fields }) => fields['pending'])).toEqual([3, 2]);
});
