// Protocols whose closed forms are equal have equal medians on every network of the lab, because they begin with the
// same leader. Where each elected its own, the medians could be twice as far apart.

import { expect, test } from 'vitest';
import { PROFILES } from '../netem/profiles.ts';
import { BUILTINS } from '../orchestrator/builtins.ts';
import type { PlanRequest } from '../orchestrator/experiment/plan.ts';
import type { Plan, Summary } from '../orchestrator/kinds.ts';
import { sampled } from './sample.ts';
import { simulatorOf } from './simulated.ts';

const { plansOf, run } = simulatorOf(BUILTINS);

function plansOn(wan: string, request: Partial<PlanRequest>): readonly Plan[] {
  const text = JSON.stringify({
    name: 'a',
    protocols: ['raft', 'paxos'],
    nodes: 3,
    network: { wan },
    load: { rate: '40/s', timeout: '10s' },
    run: { warmup: '3s', measure: '4s' },
  });
  return plansOf(text, request);
}

const p50 = ({ metrics }: Summary, of: 'commit' | 'optimum') => metrics[`${of}.p50`]?.value ?? NaN;

/** The runs of both protocols, and how far apart their medians are, as a share. */
async function compared(
  plans: readonly Plan[],
): Promise<{ readonly runs: [Summary, Summary]; readonly apart: number }> {
  const runs = (await Promise.all(plans.map((plan) => run(plan)))) as [Summary, Summary];
  return { runs, apart: Math.abs(p50(runs[0], 'commit') / p50(runs[1], 'commit') - 1) };
}

test.each(PROFILES.map(({ name }) => name))('on %s', async (wan) => {
  let counted = 0;
  for (let seed = 1; seed <= sampled(1, 3); seed++) {
    const {
      runs: [one, other],
      apart,
    } = await compared(plansOn(wan, { seed: `${wan} ${seed}` }));
    for (const { leader } of [one, other]) expect(leader).toMatchObject({ chosenBy: 'seed', node: one.plan.leader });
    // Lossy links may cost a leader its place, and then there is no optimum to compare.
    if ([one, other].some(({ metrics }) => metrics['leaderChanges']?.value !== 0)) continue;
    counted++;
    expect(p50(other, 'optimum')).toBeCloseTo(p50(one, 'optimum'), 9);
    expect(apart, `${seed}: ${p50(one, 'commit')} and ${p50(other, 'commit')} ms`).toBeLessThan(0.01);
  }
  expect(counted).toBeGreaterThan(0);
});

test('two protocols that begin with different leaders are far apart', async () => {
  const plans = ['1', '2', '3', '4', '5'].flatMap((seed) => plansOn('aws-5', { seed }));
  const [raft] = plans;
  const paxos = plans.find(({ protocol, leader }) => protocol === 'paxos' && leader !== raft?.leader);
  const { apart } = await compared([raft as Plan, paxos as Plan]);
  expect(apart).toBeGreaterThan(0.1);
});
