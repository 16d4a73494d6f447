// STICK in whole simulated runs: large loads, lossy links, and catching up over a slow link.

import { expect, test } from 'vitest';
import { BUILTINS } from '../orchestrator/builtins.ts';
import type { LabEvent } from '../orchestrator/kinds.ts';
import { valueOf } from '../orchestrator/studies/gate/figures.ts';
import { simulatorOf } from './simulated.ts';

const { plansOf, run } = simulatorOf(BUILTINS);

async function metricsOf(text: string, seen?: (event: LabEvent) => void): Promise<(name: string) => number> {
  const [plan] = plansOf(`name: a\nprotocols: [stick]\n${text}`);
  const { metrics } = await run({ ...plan!, detail: 'sampled' }, seen);
  return (name) => Number(valueOf(metrics[name]!));
}

const WAN = 'nodes: 5\nload: { keys: 100, rate: 100/s, value: 1KiB }\nrun: { warmup: 3s, measure: 4s }\n';

test.each([
  { links: '{}', ratio: 1.05 },
  { links: '{ "* - *": { loss: 3% } }', ratio: 1.3 },
  { links: '{ "* - *": { rate: 2mbit } }', ratio: 1.1 },
])('proposals of 60 kB keep the median within $ratio of the optimum on links $links', async ({ links, ratio }) => {
  const metric = await metricsOf(`${WAN}network: { wan: aws-5, links: ${links} }`);
  expect(metric('errors')).toBe(0);
  expect(metric('commit.p50') / metric('optimum.p50')).toBeLessThan(ratio);
});

test('without parity frames, they do not at 3 % loss', async () => {
  const metric = await metricsOf(`${WAN}network: { wan: aws-5, parity: 0%, links: { "* - *": { loss: 3% } } }`);
  expect(metric('commit.p50') / metric('optimum.p50')).not.toBeLessThan(1.3);
});

test.each(['50kB', '10MiB'])('a node catches up over 1 Mbit/s, with a compaction after %s', async (compactAfter) => {
  // It lacks 4 s of 40 kB/s, and the link has 70 kB/s to spare.
  const firstMs = new Map<number, number>();
  let laggedAtMs = 0;
  const metric = await metricsOf(
    `nodes: 3
network: { wan: lan, links: { "* -> n3": { rate: 1mbit } } }
disk: { compactAfter: ${compactAfter} }
load: { keys: 1000, value: 1000B, rate: 40/s, reads: 0%, target: leader }
run: { warmup: 0s, measure: 11s }
faults: [{ at: 500ms, crash: n3, for: 4s }]`,
    (event) => {
      if (event.type !== 'committed') return;
      const sinceMs = firstMs.get(event.at.slot) ?? event.atMs;
      firstMs.set(event.at.slot, sinceMs);
      if (event.atMs - sinceMs > 500) laggedAtMs = event.atMs;
    },
  );
  expect([metric('errors'), metric('behind')]).toEqual([0, 0]);
  expect(laggedAtMs).toBeGreaterThan(4_500);
  expect(laggedAtMs).toBeLessThan(4_500 + (2 * 160_000) / 70);
});
