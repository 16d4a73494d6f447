// A state transfer over an emulated link: how long it takes, and how long other messages wait behind it.

import { expect, test } from 'vitest';
import { EventQueue } from './event-queue.ts';
import { randomStream } from './random.ts';
import { type StateFetch, type StatePart, StateTransfer } from './state-transfer.ts';

type Path = { kilobytes: number; kbit: number; roundTripMs: number; loss?: number; jitterMs?: number };

/** Ticks come at a third of the election timeout that suits the round trip. */
function transferOver({ kilobytes, kbit, roundTripMs, loss = 0, jitterMs = 0 }: Path) {
  const random = randomStream('path');
  const queue = new EventQueue();
  const seen = { tookMs: Infinity, longestQueueMs: 0, bytes: 0 };
  let nowMs = 0;
  let freeAtMs = 0;
  const [sender, receiver] = ['n1', 'n2'].map(
    (self) => new StateTransfer({ self, maxMessageBytes: 60_000, random, now: () => nowMs }),
  ) as [StateTransfer, StateTransfer];
  const take = () => ({ slot: 7, state: Array.from({ length: kilobytes }, () => 'x'.repeat(997)) });
  const at = (atMs: number, run: () => void) =>
    queue.push(atMs, () => {
      nowMs = atMs;
      run();
    });
  const cross = (fromMs: number, run: () => void) => {
    if (random() >= loss) at(fromMs + roundTripMs / 2 + random() * jitterMs, run);
  };
  const request = (fetch: StateFetch | null) => {
    if (fetch !== null) cross(nowMs, () => sender.answer(fetch, take).forEach(send));
  };
  const send = (part: StatePart) => {
    const bytes = JSON.stringify(part).length + 150;
    seen.bytes += bytes;
    seen.longestQueueMs = Math.max(seen.longestQueueMs, freeAtMs - nowMs);
    freeAtMs = Math.max(freeAtMs, nowMs) + (8 * bytes) / kbit;
    cross(freeAtMs, () => {
      const { fetch, state } = receiver.receive('n1', part, seen.tookMs === Infinity ? 0 : 7);
      if (state !== null) seen.tookMs = nowMs;
      request(fetch);
    });
  };
  for (let atMs = 0; atMs < 60_000; atMs += Math.max(50, 1.5 * roundTripMs))
    at(atMs, () => {
      if (atMs === 0) send(sender.offer(1, take));
      request(receiver.tick(null)?.fetch ?? null);
    });
  while (queue.length > 0) queue.pop()?.();
  return { ...seen, idealMs: (8000 * kilobytes) / kbit };
}

test.each<Path>([
  { kilobytes: 100, kbit: 1000, roundTripMs: 0.1 },
  { kilobytes: 50, kbit: 128, roundTripMs: 1 },
  { kilobytes: 3000, kbit: 10_000, roundTripMs: 0.1 },
  { kilobytes: 300, kbit: 1000, roundTripMs: 200 },
  { kilobytes: 1000, kbit: 10_000, roundTripMs: 200 },
  { kilobytes: 800, kbit: 100_000, roundTripMs: 70 },
  { kilobytes: 800, kbit: 20_000, roundTripMs: 70 },
  { kilobytes: 2000, kbit: 5000, roundTripMs: 600 },
  { kilobytes: 2000, kbit: 10_000, roundTripMs: 80, jitterMs: 20 },
  { kilobytes: 2000, kbit: 10_000, roundTripMs: 80, loss: 0.03 },
  { kilobytes: 500, kbit: 1000, roundTripMs: 10, loss: 0.1 },
])('a state fills the link, and builds no long queue: %j', (path) => {
  const { tookMs, idealMs, longestQueueMs, bytes } = transferOver(path);
  expect(tookMs).toBeLessThan(2 * idealMs + 3 * path.roundTripMs);
  const partMs = (8 * 2600) / path.kbit;
  expect(longestQueueMs).toBeLessThan(50 + 2 * path.roundTripMs + 4 * partMs);
  expect(bytes).toBeLessThan(10_000 + 1000 * path.kilobytes * (1.15 + 2 * (path.loss ?? 0)));
});
