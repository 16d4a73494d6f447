// Raft on lossy, limited and long links, in the simulator.

import { expect, test } from 'vitest';
import { LIMIT_TRACE } from '../node/kit/limits.ts';
import { BUILTINS, createRegistry } from '../orchestrator/builtins.ts';
import type { LabEvent, Plan } from '../orchestrator/kinds.ts';
import { simulatorOf } from './simulated.ts';

const { plansOf, run } = simulatorOf(createRegistry([BUILTINS]));

async function simulate(text: string, options = '{}') {
  const events: LabEvent[] = [];
  const [plan] = plansOf(`name: a\nprotocols: [{ raft: ${options} }]\nleader: n1\n${text}`);
  const { metrics } = await run(plan as Plan, (event) => events.push(event));
  return { events, metric: (name: string) => metrics[name]?.value ?? NaN };
}

/** The optimum is 71 ms. */
const atlantic = (link: string, load: string) => `nodes: [us-east-1, eu-west-1, eu-west-1]
network: { wan: aws-5, links: { "* - *": { ${link} } } }
load: { ${load}, reads: 0%, target: leader, clients: { us-east-1: 1 } }
run: { warmup: 2s, measure: 3s, seed: 1 }
`;

test('at 10 % loss the median stays at the optimum, and the tail within a few round trips', async () => {
  const { metric } = await simulate(atlantic('loss: 10%', 'rate: 200/s'));
  expect(metric('errors')).toBe(0);
  expect(metric('commit.p50')).toBeLessThan(75);
  expect(metric('commit.p99')).toBeLessThan(3 * 71);
});

test('reordering causes few retransmissions', async () => {
  const sent = async (link: string) => {
    const { events } = await simulate(atlantic(link, 'rate: 200/s'));
    return events.filter((event) => event.type === 'sent').length;
  };
  expect(await sent('jitter: 10ms, order: reorder')).toBeLessThan(1.05 * (await sent('loss: 0%')));
});

test('the default window carries the load, and one that is too small is named', async () => {
  const text = atlantic('loss: 0%', 'rate: 100/s, value: 1000B');
  const limits = ({ events }: { events: readonly LabEvent[] }) =>
    new Set(events.flatMap((event) => (event.type === 'trace' && event.name === LIMIT_TRACE ? [event.detail] : [])));
  expect(limits(await simulate(text))).toEqual(new Set());
  expect(limits(await simulate(text, '{ windowBytes: 4000 }'))).toEqual(new Set(['windowBytes']));
});

test.each([
  { by: 'the log', compactAfter: '10MB', snapshots: 0 },
  { by: 'one snapshot', compactAfter: '20kB', snapshots: 1 },
])(
  'a follower behind a slow link catches up by $by, and keeps hearing its leader',
  async ({ compactAfter, snapshots }) => {
    const { events, metric } = await simulate(`nodes: 3
network: { wan: lan, links: { "* -> n3": { rate: 1mbit } } }
disk: { compactAfter: ${compactAfter} }
load: { workload: register, keys: 100, value: 1000B, rate: 40/s, reads: 0%, target: leader }
run: { warmup: 1s, measure: 9s, seed: 1 }
faults: [{ at: 0s, crash: n3, for: 4s }]
`);
    expect(metric('behind')).toBeLessThan(5);
    // On its restart, n3 also restores its own snapshot of the first second.
    expect(events.filter((event) => event.type === 'restored' && event.at.slot > 100)).toHaveLength(snapshots);
    expect(events.filter((event) => event.type === 'status' && event.status.role === 'pre-candidate')).toHaveLength(1);
  },
);
