// Paxos in the simulator on networks that lose datagrams, are narrow or slow down, and at the limits of its options.

import { expect, test } from 'vitest';
import { LIMIT_TRACE } from '../node/kit/limits.ts';
import { BUILTINS } from '../orchestrator/builtins.ts';
import type { LabEvent, Plan } from '../orchestrator/kinds.ts';
import { simulatorOf } from './simulated.ts';

const { plansOf, run } = simulatorOf(BUILTINS);

async function simulate(options: string, lines: readonly string[]) {
  const [plan] = plansOf(['name: a', `protocols: [{ paxos: { ${options} } }]`, ...lines].join('\n'));
  const events: LabEvent[] = [];
  const { metrics } = await run(plan as Plan, (event) => void events.push(event));
  return { events, metric: (name: string) => metrics[name]?.value };
}

/** When a node first commits a slot that the leader n1 committed at most `lagMs` before, from `sinceMs` on. */
function caughtUpMs(events: readonly LabEvent[], node: string, sinceMs: number, lagMs: number): number {
  const committedMs = new Map<number, number>();
  for (const event of events) {
    if (event.type !== 'committed') continue;
    if (event.node === 'n1') committedMs.set(event.at.slot, event.atMs);
    const leaderMs = committedMs.get(event.at.slot) ?? 0;
    if (event.node === node && leaderMs > sinceMs && event.atMs - leaderMs <= lagMs) return event.atMs - sinceMs;
  }
  return Infinity;
}

const restartMs = (events: readonly LabEvent[]) => events.find(({ life }) => life === 2)?.atMs ?? NaN;

test.each([
  { options: '', loss: '3%', rate: '500/s', factor: 1.3 },
  { options: '', loss: '10%', rate: '100/s', factor: 1.6 },
  { options: 'thrifty: true', loss: '3%', rate: '200/s', factor: 1.3 },
])(
  'at $rate and $loss loss the median of {$options} stays near the optimum of 355 ms',
  async (given) => {
    const { metric } = await simulate(given.options, [
      'nodes: 5\nleader: eu-west-1',
      `network: { wan: aws-5, links: { "* - *": { loss: ${given.loss} } } }`,
      `load: { rate: ${given.rate} }\nrun: { warmup: 2s, measure: 4s }`,
    ]);
    expect(metric('errors')).toBe(0);
    expect(metric('commit.p50')).toBeLessThan(given.factor * 355);
  },
  120_000,
);

test('a node that returns over 1 Mbit/s gets one state of 100 kB in time, and the leader stays', async () => {
  const { events, metric } = await simulate('', [
    'nodes: 3\nleader: n1\nnetwork: { wan: lan, links: { "* -> n3": { rate: 1mbit } } }\ndisk: { compactAfter: 20kB }',
    'load: { keys: 50, value: 2000B, rate: 25/s, reads: 0%, target: leader }\nrun: { warmup: 1s, measure: 14s }',
    'faults: [{ at: 0s, crash: n3, for: 8s }]',
  ]);
  // The load leaves 70 of 125 kB/s.
  expect(caughtUpMs(events, 'n3', restartMs(events), 100)).toBeLessThan((2 * 100_000) / 70);
  expect(metric('leaderChanges')).toBe(0);
});

test('a node catches up under load over a link too long for one message per round trip', async () => {
  const { events } = await simulate('', [
    'nodes: [us-east-1, us-east-1, ap-southeast-2]\nleader: n1\nnetwork: { wan: aws-21 }',
    'load: { keys: 10, value: 8000B, rate: 60/s, reads: 0%, target: leader }\nrun: { warmup: 1s, measure: 7s }',
    'faults: [{ at: 0s, crash: n3, for: 2s }]',
  ]);
  expect(caughtUpMs(events, 'n3', restartMs(events), 200)).toBeLessThan(3000);
});

test('a follower whose link carries half of the load falls behind, but keeps following', async () => {
  const { events, metric } = await simulate('leader: roundRobin', [
    'nodes: 3\nnetwork: { wan: lan, links: { "* -> n3": { rate: 1mbit } } }',
    'load: { value: 4000B, rate: 60/s, reads: 0%, target: leader }\nrun: { warmup: 1s, measure: 10s }',
  ]);
  expect([metric('leaderChanges'), metric('errors')]).toEqual([0, 0]);
  expect(events.filter(({ type, node }) => type === 'committed' && node === 'n3').length).toBeGreaterThan(200);
});

test('links that become slower for good are not taken for congested ones', async () => {
  const { metric } = await simulate('leader: "fixed:n1"', [
    'nodes: 3\nload: { rate: 250/s, target: leader }\nrun: { warmup: 1s, measure: 6s }',
    'faults: [{ at: 0s, flaky-link: "* - *", loss: 0%, delay: 200ms }]',
  ]);
  expect(metric('commit.p50')).toBeLessThan(1.1 * 400);
});

test.each([
  ['auto', false],
  ['4', true],
])('a window of %s is reported as the limit: %s', async (window, isReported) => {
  const { events } = await simulate(`window: ${window}`, [
    'nodes: 3\nleader: n1\nnetwork: { wan: aws-5 }\nload: { rate: 100/s }\nrun: { warmup: 1s, measure: 2s }',
  ]);
  expect(events.some((event) => event.type === 'trace' && event.name === LIMIT_TRACE)).toBe(isReported);
});

test.each([
  { options: '', removed: 'n2', serves: true, members: 3 },
  { options: '', removed: 'n3', serves: true, members: 2 },
  { options: 'strictReconfigCheck: false', removed: 'n2', serves: false, members: 2 },
])('just after n3 has crashed, removing $removed with {$options} leaves $members members', async (given) => {
  const { events, metric } = await simulate(given.options, [
    'nodes: 3\nleader: n1\nload: { rate: 20/s, target: leader, timeout: 1s }\nrun: { warmup: 1s, measure: 3s }',
    `faults: [{ at: 1s, crash: n3 }, { at: 1010ms, remove-node: ${given.removed} }]`,
  ]);
  const last = events.findLast((event) => event.type === 'status' && event.node === 'n1');
  expect(last?.type === 'status' && last.status.configurations.at(-1)?.members.length).toBe(given.members);
  expect(metric('errors') === 0).toBe(given.serves);
});
