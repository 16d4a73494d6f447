// The driver repairs a lost forwarded command, so that no client waits for its own retry.

import { expect, test } from 'vitest';
import { REGISTRY } from './run-plan.ts';
import { simulatorOf } from './simulated.ts';

const { plansOf, run } = simulatorOf(REGISTRY);

async function ranWith(protocol: string, loss: string) {
  const [plan] = plansOf(`
    name: lost-forward
    protocols: [${protocol}]
    leader: n1
    network: { wan: lan, links: { "n2 -> n1": { loss: ${loss} } } }
    load: { rate: 100/s, target: spread, timeout: 20s }
    run: { warmup: 2s, measure: 4s }`);
  const placed: string[] = [];
  const counts = { forwards: 0, arrivals: 0 };
  const { metrics } = await run(plan!, (event) => {
    if (event.type === 'placed' && event.node === 'n1') placed.push(event.id);
    if (event.type === 'sent' && event.message === 'command') counts.forwards++;
    if (event.type === 'arrived' && event.from !== undefined) counts.arrivals++;
  });
  return { p99: metrics['commit.p99']?.value, placed, ...counts };
}

test.each(['raft', 'paxos'])('%s: a lost forward costs milliseconds, and no command is placed twice', async (name) => {
  const { p99, placed, forwards, arrivals } = await ranWith(name, '10%');
  expect(forwards).toBeGreaterThan(arrivals);
  expect(p99).toBeLessThan(100);
  expect(new Set(placed).size).toBe(placed.length);
});

test('without loss, nothing is forwarded twice', async () => {
  const { forwards, arrivals } = await ranWith('raft', '0%');
  expect(forwards).toBeGreaterThan(300);
  expect(forwards).toBe(arrivals);
});
