// Tests of YASP in the simulator: high load, loss, and a node that returns after it was cut off.

import { expect, test } from 'vitest';
import type { Scene } from '../../orchestrator/verification/conformance/trial.ts';
import { comingBack } from '../../test/cut-off.ts';
import { REGISTRY } from '../../test/run-plan.ts';
import { simulatorOf } from '../../test/simulated.ts';
import { yasp } from './yasp.ts';

test.each<readonly [string, Partial<Scene>]>([
  // With long delays and small messages, the node leads at once but has to fetch first.
  ['240 ms there and back, messages of 2 kB', { link: { delayMs: 120 }, maxMessageBytes: 2_048, ratePerSecond: 60 }],
  // Repeated messages must leave room for others on a slow link.
  ['links of 2 Mbit/s', { link: { delayMs: 20, rateKbit: 2_000 }, ratePerSecond: 250 }],
  // Each new leader gets the waiting commands, but no more than it can propose.
  ['links of 1 Mbit/s', { link: { delayMs: 20, rateKbit: 1_000 }, ratePerSecond: 250 }],
])('all clients are answered soon after a node returns: %s', async (_, scene) => {
  const { violated, asked, unanswered } = await comingBack(yasp, scene);
  expect([violated, unanswered]).toEqual([[], []]);
  expect(asked).toBeGreaterThan(100);
});

const simulator = simulatorOf(REGISTRY);

async function metricsOf(options: string, text: string): Promise<(name: string) => number> {
  const [plan] = simulator.plansOf(`name: a\nprotocols: [{ yasp: { ${options} } }]\nnodes: 3\n${text}`);
  const { metrics } = await simulator.run(plan!);
  return (name) => metrics[name]?.value ?? NaN;
}

test('the defaults carry a load for which 100 slots a round are too few', async () => {
  const text = 'network: { wan: aws-5 }\nload: { rate: 400/s }\nrun: { warmup: 2s, measure: 2s }';
  expect((await metricsOf('', text))('commit.p99')).toBeLessThan(1_500);
  expect((await metricsOf('interval: 100, window: 64', text))('commit.p50')).toBeGreaterThan(1_500);
});

test('loss costs about a round trip, and reordering causes few retransmissions', async () => {
  const on = (link: string) =>
    metricsOf(
      'interval: 0',
      `network: { wan: lan, links: { "* - *": { delay: 40ms, ${link} } } }
load: { rate: 100/s }\nrun: { warmup: 1s, measure: 4s }`,
    );
  const [clean, lossy, reordered] = [await on(''), await on('loss: 3%'), await on('jitter: 15ms, order: reorder')];
  expect(lossy('commit.p50')).toBeLessThan(1.3 * clean('commit.p50'));
  expect(lossy('commit.p99')).toBeLessThan(clean('commit.p99') + 4 * 80);
  expect(reordered('bytesPerCommit')).toBeLessThan(1.1 * clean('bytesPerCommit'));
});

test('a follower catches up over a slow link without a change of leader', async () => {
  // It misses 10 s of 11 kB/s, and the link has 50 kB/s to spare.
  const metric = await metricsOf(
    'interval: 0',
    `network: { wan: lan, links: { "* -> n3": { rate: 500kbit } } }
load: { rate: 10/s, value: 1000B, reads: 0%, target: leader }\nrun: { warmup: 1s, measure: 14s }
faults: [{ at: 0s, crash: n3, for: 10s }]`,
  );
  expect([metric('leaderChanges'), metric('errors')]).toEqual([0, 0]);
  expect(metric('behind')).toBeLessThan(3);
});
