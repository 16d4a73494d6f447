// The timeline of a third-party system, of which the lab sees only answers and its own actions.

import { expect, test } from 'vitest';
import { planWith, put, Stream } from '../../../test/event-stream.ts';
import { summaryOf } from '../../../test/judged.ts';
import type { Action, LabEvent, Plan, SystemSpec } from '../../kinds.ts';
import { longestOutage } from './timeline.ts';

type Injected = readonly [atMs: number, name: string, action: Action & { readonly node: string }];

/** A request every 20 ms, alternately a write and a read. answer: its latency, or null where it is refused at once. */
function timelineOf(faults: readonly Injected[], answer: (atMs: number, reads: boolean) => number | null) {
  const stream = new Stream();
  for (let index = 0; index < 550; index++) {
    const [atMs, id, reads] = [index * 20, `c${index}:1`, index % 2 === 1];
    const tookMs = answer(atMs, reads);
    stream.at(atMs).invoke(id, reads ? { type: 'get', key: 'other' } : put('k', `v${index}`));
    if (tookMs !== null) stream.at(atMs + tookMs).ok(id, index + 1);
    else push(atMs + 1, { type: 'reply', client: `c${index}`, id, reply: { outcome: 'fail', reason: 'no-quorum' } });
  }
  function push(atMs: number, event: object): void {
    stream.events.push({ atMs, node: 'lab', life: 1, sequence: 0, ...event } as LabEvent);
  }
  const schedule = faults.map(([atMs, name, action], index): Plan['schedule'][number] => {
    push(atMs, { type: 'fault', phase: 'begin', name, index, nodes: [action.node] });
    push(atMs, { type: 'action', action, plannedMs: atMs, nodes: [action.node] });
    return { atMs, action, fault: { name, index, phase: 'begin' } };
  });
  const plan = planWith({ system: {} as SystemSpec, schedule, warmupMs: 1_000, measureMs: 10_000 });
  return summaryOf(stream, plan).timeline;
}

const crash = (atMs: number, node: string): Injected => [atMs, 'crash', { type: 'crash', node, disk: 'keep' }];
const pause = (atMs: number, node: string): Injected => [atMs, 'pause', { type: 'pause', node }];

test('an outage goes to the fault with which it began, not to one that was in force', () => {
  const slow: Injected = [2_000, 'slow-disk', { type: 'disk', node: 'n3', change: { fsyncMs: 5 } }];
  const timeline = timelineOf([slow, crash(5_000, 'n1')], (atMs) => (atMs >= 5_000 && atMs < 6_500 ? 6_502 - atMs : 2));
  expect(timeline?.outages).toMatchObject([{ fromMs: 5_000, toMs: 6_502, ended: true, causes: [1], contributing: [] }]);
  expect(timeline?.faults.map(({ effect }) => effect)).toEqual(['harmless', 'outage']);
  expect(timeline?.steady).toEqual({ fromMs: 1_000, toMs: 5_000 });
});

test('writes that are refused at once are an outage, even while reads are answered', () => {
  const timeline = timelineOf([crash(3_000, 'n3'), pause(6_000, 'n2')], (atMs, reads) =>
    atMs >= 6_000 && !reads ? null : 2,
  );
  expect(timeline?.outages).toMatchObject([{ fromMs: 6_000, ended: false, causes: [1], contributing: [0] }]);
});

test('an outage long before the first fault is charged to none, and does not pass for the normal gap', () => {
  const timeline = timelineOf([crash(8_000, 'n3')], (atMs) => (atMs >= 3_000 && atMs < 4_000 ? 4_002 - atMs : 2));
  expect(timeline?.outages).toMatchObject([{ fromMs: 3_000, causes: [] }]);
  expect(timeline?.normalGapMs).toBe(2);
});

test('the latest of a series of outages makes no lower bound of the longest, but a first one does', () => {
  const outage = (fromMs: number, ms: number, ended: boolean, cause = 0) => ({
    fromMs,
    toMs: fromMs + ms,
    ended,
    causes: [cause],
    contributing: [],
    byEnd: false,
  });
  const series = [outage(0, 900, true), outage(2_000, 600, true)];
  expect(longestOutage([...series, outage(4_000, 500, false)])).toMatchObject({ value: 900, bound: '=' });
  expect(longestOutage([...series, outage(4_000, 950, false)])).toMatchObject({ value: 950, bound: '>' });
  expect(longestOutage([...series, outage(4_000, 500, false, 1)])).toMatchObject({ value: 900, bound: '>' });
});

test('a fault that makes every request slow is a slowdown, and not many outages', () => {
  const slow: Injected = [5_000, 'slow-disk', { type: 'disk', node: 'n1', change: { fsyncMs: 200 } }];
  const timeline = timelineOf([slow], (atMs) => (atMs >= 5_000 ? 200 : 2));
  expect(timeline?.outages).toEqual([]);
  expect(timeline?.faults[0]?.slowdown).toMatchObject({ kind: 'latency', beforeMs: 2, duringMs: 200 });
});
