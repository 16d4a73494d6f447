// Tests of CCF in the simulator: lossy and slow links, and changes of membership that once stalled.

import { expect, test } from 'vitest';
import type { LabEvent } from '../../orchestrator/kinds.ts';
import { REGISTRY } from '../../test/run-plan.ts';
import { simulatorOf } from '../../test/simulated.ts';

const simulator = simulatorOf(REGISTRY);

async function simulate(options: string, text: string) {
  const [plan] = simulator.plansOf(`name: a\nprotocols: [{ ccf: { ${options} } }]\nleader: n1\n${text}`);
  const events: LabEvent[] = [];
  const { metrics } = await simulator.run(plan!, (event) => events.push(event));
  const members = events.findLast((event) => event.type === 'status' && event.status.role === 'leader');
  return {
    metric: (name: string) => metrics[name]?.value,
    members: members?.type === 'status' ? members.status.configurations.at(-1)?.members : [],
  };
}

test('only lost entries are sent again', async () => {
  const withFaults = (faults: string) =>
    simulate(
      '',
      `nodes: 3\nnetwork: { wan: aws-5 }\nload: { rate: 100/s, value: 2KiB, reads: 0%, target: leader }
run: { warmup: 1s, measure: 4s }\nfaults: [${faults}]`,
    );
  const [clean, lossy] = [
    await withFaults(''),
    await withFaults('{ at: 0s, flaky-link: "* - *", loss: 2%, for: 3.9s }'),
  ];
  expect(lossy.metric('bytesPerCommit')).toBeLessThan(1.6 * clean.metric('bytesPerCommit')!);
  expect(lossy.metric('commit.p50')).toBeLessThan(1.5 * clean.metric('commit.p50')!);
  expect(lossy.metric('errors')).toBe(0);
});

test('a backup catches up at the speed of a slow link, and the primary stays', async () => {
  // It misses 5 s of 22 kB/s, and the link has 40 kB/s to spare.
  const { metric } = await simulate(
    '',
    `nodes: 3\nnetwork: { wan: lan, links: { "* -> n3": { rate: 500kbit } } }
load: { rate: 20/s, value: 1000B, reads: 0%, target: leader }\nrun: { warmup: 1s, measure: 10s }
faults: [{ at: 0s, partition: n3 | n1 n2, for: 5s }]`,
  );
  expect([metric('leaderChanges'), metric('errors')]).toEqual([0, 0]);
  expect(metric('behind')).toBeLessThan(30);
});

test('a backup cut off from the primary does not depose it, unless leaderStickiness is off', async () => {
  const changesWith = async (options: string) => {
    const text = `nodes: 3\nload: { rate: 1/s, target: leader }\nrun: { warmup: 1s, measure: 8s }
faults: [{ at: 0.2s, partition: n1 | n3, for: 7s }]`;
    return (await simulate(`ledger_signatures.delay: 3000, ${options}`, text)).metric('leaderChanges');
  };
  expect(await changesWith('')).toBe(0);
  expect(await changesWith('leaderStickiness: false')).toBeGreaterThan(0);
});

test.each([
  ['a healthy node is refused', '', 'n2', ['n1', 'n2', 'n3']],
  ['a healthy node can be forced', 'strictReconfigCheck: false', 'n2', ['n1', 'n3']],
  ['the dead node is accepted', '', 'n3', ['n1', 'n2']],
])('while a node is down, removing %s', async (_, options, removed, expected) => {
  const { members } = await simulate(
    options,
    `nodes: 3\nload: { rate: 5/s, target: leader }\nrun: { warmup: 1s, measure: 4s }
faults: [{ at: 0s, crash: n3 }, { at: 1s, remove-node: ${removed} }]`,
  );
  expect(members).toEqual(expected);
});

test('a node joins after all the first members have left', async () => {
  const { members } = await simulate(
    'ledger_signatures.delay: 100',
    `nodes: 1\nspares: 2\nload: { rate: 5/s }\nrun: { warmup: 1s, measure: 6s }
faults: [{ at: 0s, replace-node: n1 }, { at: 3s, add-node: spare }]`,
  );
  expect(members).toEqual(['n2', 'n3']);
});

test.each(['n4 -> n1 n2 n3', 'n1 n2 n3 -> n4'])('a joining node recovers from the partition %s', async (cut) => {
  const { members, metric } = await simulate(
    'ledger_signatures.delay: 100',
    `nodes: 3\nspares: 1\nload: { rate: 20/s }\nrun: { warmup: 1s, measure: 6s }
faults: [{ at: 1s, add-node: spare }, { at: 1150ms, partition: ${cut}, for: 2s }]`,
  );
  expect(members).toEqual(['n1', 'n2', 'n3', 'n4']);
  expect(metric('behind')).toBeLessThan(10);
});
