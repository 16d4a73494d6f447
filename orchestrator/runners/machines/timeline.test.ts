// Tests the alignment of clocks that have an offset and a drift, over ways that are uneven and noisy.

import { expect, test } from 'vitest';
import { randomStream } from '../../../node/kit/random.ts';
import type { LabEvent, Machine } from '../../kinds.ts';
import { quickest, sampleOf } from './alignment.ts';
import { alignEvents, MachineTime } from './timeline.ts';

const ORIGIN_MS = 5_000;
const RUN_MS = 60_000;

/** A machine whose clock is `offsetMs` ahead and gains `ppm`, after it has exchanged all through the run. */
function played(name: string, offsetMs: number, ppm: number, thereMs: number, backMs: number) {
  const clock = (trueMs: number) => offsetMs + trueMs * (1 + ppm / 1e6);
  const time = new MachineTime(name, {} as Machine);
  const random = randomStream('exchanges', name);
  const take = quickest((sample) => time.hear({ type: 'sample', sample }));
  for (let trueMs = 0; trueMs < ORIGIN_MS + RUN_MS + 6_000; trueMs += 20) {
    const readMs = trueMs + thereMs + 5 * random() ** 4;
    take(sampleOf(clock(trueMs), readMs, clock(readMs + backMs + 5 * random() ** 4)));
  }
  time.hear({ type: 'origin', originMs: clock(ORIGIN_MS) });
  return { time, counted: (runMs: number) => clock(ORIGIN_MS + runMs) - clock(ORIGIN_MS) };
}

function traced(node: string, atMs: number, trueMs: number): LabEvent {
  return { atMs, node, life: 1, sequence: 0, type: 'trace', name: 'at', detail: trueMs };
}

const [quick, slow] = [played('quick', 86_400_000, 200, 0.05, 0.15), played('slow', -3_000, -150, 0.4, 0.1)];
const timeline = {
  times: [quick.time, slow.time],
  originMs: ORIGIN_MS,
  timeOfNode: (node: string) => (node === 'n1' ? quick : slow).time,
};

test('events of clocks that drift 21 ms apart come in their true order, each inside the bound', () => {
  const trueMs = Array.from({ length: 600 }, (_, index) => index * 100);
  const [head, ...events] = alignEvents({
    ...timeline,
    own: [],
    files: [
      { time: quick.time, events: trueMs.map((ms) => traced('n1', quick.counted(ms), ms)) },
      { time: slow.time, events: trueMs.map((ms) => traced('n2', slow.counted(ms + 1), ms + 1)) },
    ],
  });
  if (head?.type !== 'machines') throw new Error('the first event names the machines');
  expect(head.clockBoundMs).toBeGreaterThanOrEqual(0.35);
  expect(head.clockBoundMs).toBeLessThan(0.6);
  expect(events.map(({ node }) => node)).toEqual(trueMs.flatMap(() => ['n1', 'n2']));
  for (const event of events) {
    const errorMs = event.type === 'trace' ? event.atMs - Number(event.detail) : NaN;
    expect(Math.abs(errorMs)).toBeLessThanOrEqual(head.machines[event.node === 'n1' ? 0 : 1]?.clockBoundMs ?? 0);
  }
});

test('a probe that seemed to arrive before it left gets its true delay', () => {
  const [sentMs, arrivedMs] = [quick.counted(50_000), slow.counted(50_002)];
  const probes = { from: 'n1', to: 'n2', trip: 'one-way', bytes: 0, sent: 1, phase: 'during' } as const;
  const own: LabEvent = {
    ...traced('lab', 51_000, 0),
    ...probes,
    type: 'certificate',
    samples: [[1, sentMs, arrivedMs - sentMs]],
  };
  const [, aligned] = alignEvents({ ...timeline, own: [own], files: [] });
  expect(arrivedMs - sentMs).toBeLessThan(-10);
  expect(aligned?.type === 'certificate' && aligned.samples[0]?.[2]).toBeCloseTo(2, 0);
});
