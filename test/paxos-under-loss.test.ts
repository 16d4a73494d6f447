// Paxos keeps up with a high load on long links that lose datagrams, where every follower misses some proposals.

import { expect, test } from 'vitest';
import { BUILTINS, createRegistry } from '../orchestrator/builtins.ts';
import type { Plan } from '../orchestrator/kinds.ts';
import { simulatorOf } from './simulated.ts';

const { plansOf, run } = simulatorOf(createRegistry([BUILTINS]));

test('at 500/s and 3 % loss every command is answered, and the median stays near the optimum of 355 ms', async () => {
  const [plan] = plansOf(
    'name: a\nprotocols: [paxos]\nnodes: 5\nnetwork: { wan: aws-5, links: { "* - *": { loss: 3% } } }\n' +
      'load: { rate: 500/s }\nrun: { warmup: 3s, measure: 8s }\n',
  );
  const { metrics } = await run(plan as Plan);
  expect(metrics['errors']?.value).toBe(0);
  expect(metrics['commit.p50']?.value).toBeLessThan(2 * 355);
}, 120_000);
