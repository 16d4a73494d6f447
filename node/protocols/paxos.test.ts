// Tests of Paxos in the simulator with other options than the defaults: the conformance suite with `any`, fixed
// proposers and other quorums under crashes, and a comparison of the expected latency with the measured one.

import { describe, expect, test } from 'vitest';
import { PROFILES } from '../../netem/profiles.ts';
import { BUILTINS } from '../../orchestrator/builtins.ts';
import type { Summary } from '../../orchestrator/kinds.ts';
import { factsOf } from '../../orchestrator/metrics/closed-form/facts.ts';
import { scenesOf, TROUBLED } from '../../orchestrator/verification/conformance/scenes.ts';
import { planOf, violations } from '../../orchestrator/verification/conformance/trial.ts';
import type { Scene } from '../../orchestrator/verification/conformance/trial.ts';
import { crashes, partitions, reconfigurations, SPARES } from '../../orchestrator/verification/conformance/trouble.ts';
import { conformance } from '../../test/conformance.ts';
import { comingBack } from '../../test/cut-off.ts';
import { sampleOf } from '../../test/sample.ts';
import { simulatorOf } from '../../test/simulated.ts';
import { runTrial } from '../../test/trial.ts';
import type { AnyProtocol, NodeId } from '../contract.ts';
import { paxos } from './paxos.ts';
import type { Options } from './paxos/options.ts';
import type { Process } from './paxos/process.ts';

for (const leader of sampleOf(0, ['any']))
  conformance({ ...paxos, name: 'paxos, any proposer,', defaults: { ...paxos.defaults, leader } });

test('acceptors that hear a stable leader keep it over a cut link', async () => {
  const hearingNobody: AnyProtocol = {
    ...paxos,
    create: (env: Parameters<typeof paxos.create>[0]) => {
      const machine = paxos.create(env) as Process;
      machine.candidacy.hasLeader = () => false;
      return machine;
    },
  };
  const problemsOf = async (protocol: AnyProtocol) =>
    (
      await scenesOf(protocol)
        .find(({ title }) => title.includes('one link is cut'))
        ?.run(protocol, '1', runTrial)
    )?.problems;
  expect(await problemsOf(paxos)).toEqual([]);
  expect(await problemsOf(hearingNobody)).toEqual([expect.stringMatching(/^the leader changed \d\d times: /)]);
});

describe('keeps its claims while nodes lose power', () => {
  test.each<Partial<Options>>([
    { leader: 'fixed:n1' },
    { leader: 'stable:n2', q1: 4, q2: 2 },
    { leader: 'any', q1: 2, q2: 4 },
    { leader: 'stable', window: 1 },
    { leader: 'roundRobin', thrifty: true },
    { leader: 'any', allAboard: true, phase1Bypass: true },
    { leader: 'any', learners: 'broadcast', backoff: 'fixed' },
    { allAboard: true, learners: 'broadcast' },
    { checkpointEvery: 7 },
    { leader: 'any', checkpointEvery: 2, thrifty: true },
    { grid: '1x5' },
  ])('with %j', async (options) => {
    for (const seed of sampleOf(1, ['1', '2'])) {
      const outcome = await runTrial(paxos, { ...TROUBLED, seed, options, actions: crashes(seed) });
      expect(violations(outcome)).toEqual([]);
      expect(outcome.calls.filter((call) => call.outcome === 'ok').length).toBeGreaterThan(outcome.calls.length / 2);
    }
  });
});

test('many duelling proposers still make progress', async () => {
  const seed = '3';
  const actions = [...reconfigurations(seed), ...crashes(seed), ...partitions(seed)].sort((a, b) => a.atMs - b.atMs);
  const link = { lossPct: 5, duplicatePct: 5, jitterMs: 15, order: 'reorder' } as const;
  const { calls } = await runTrial(paxos, {
    ...TROUBLED,
    seed,
    options: { leader: 'any' },
    spares: SPARES.length,
    link,
    actions,
  });
  expect(calls.filter(({ outcome }) => outcome === 'ok').length / calls.length).toBeGreaterThan(0.5);
});

test('all clients are answered soon after a node returns over a link of 1 Mbit/s', async () => {
  const { violated, asked, unanswered } = await comingBack(paxos, {
    link: { delayMs: 20, rateKbit: 1_000 },
    ratePerSecond: 250,
  });
  expect([violated, unanswered]).toEqual([[], []]);
  expect(asked).toBeGreaterThan(100);
});

const profileOf = (name: string) => PROFILES.find((profile) => profile.name === name) ?? { regions: [] };

/** Runs an experiment in the simulator and returns its results. */
async function measured(text: string): Promise<Summary> {
  const { plansOf, run } = simulatorOf(BUILTINS);
  const [plan] = plansOf(text);
  if (plan === undefined) throw new Error('no plan');
  return run(plan);
}

/** The successive leaders, and the latencies of all replies by the node that the client asked. */
async function watch(
  scene: Scene,
): Promise<{ readonly leaders: readonly NodeId[]; readonly latenciesMs: ReadonlyMap<NodeId, readonly number[]> }> {
  const leaders: NodeId[] = [];
  const asked = new Map<string, { readonly atMs: number; readonly to: NodeId }>();
  const latenciesMs = new Map<NodeId, number[]>();
  await runTrial(paxos, scene, (event) => {
    if (event.type === 'status' && event.status.role === 'leader' && leaders.at(-1) !== event.node)
      leaders.push(event.node);
    else if (event.type === 'attempt') asked.set(event.id, { atMs: event.atMs, to: event.to });
    else if (event.type === 'reply') {
      const { atMs, to } = asked.get(event.id) ?? { atMs: 0, to: '' };
      latenciesMs.set(to, [...(latenciesMs.get(to) ?? []), event.atMs - atMs]);
    }
  });
  return { leaders, latenciesMs };
}

describe('without faults', () => {
  test.each<Partial<Options>>([
    { leader: 'stable:n2' },
    { leader: 'fixed:n3', q1: 5, q2: 1 },
    { leader: 'stable:n1', q1: 1, q2: 5 },
  ])('every command takes exactly the expected time, with %j', async (options) => {
    const scene: Scene = { seed: '1', ratePerSecond: 5, options };
    const plan = planOf(paxos, scene);
    const leader = /:(.*)$/.exec(options.leader ?? '')?.[1] ?? null;
    const { leaders, latenciesMs } = await watch(scene);
    expect(leaders).toEqual([leader]);
    expect(latenciesMs.size).toBe(5);
    for (const [entry, latencies] of latenciesMs) {
      const [point] =
        paxos.expected?.(plan.options as Options, factsOf(plan, 2), {
          client: 'home',
          entry,
          leader,
          atFollower: 'forward',
          ratePerSecond: 5,
        }) ?? [];
      expect(latencies.length).toBeGreaterThan(3);
      const median = latencies.toSorted((a, b) => a - b)[Math.floor(latencies.length / 2)];
      expect(median).toBeCloseTo(point?.fromMs ?? 0, 6);
    }
  });

  const NETWORKS = ['aws-5', 'global-5'];
  const FORMS: readonly Partial<Options>[] = [
    { q1: 4, q2: 2 },
    { q1: 1, q2: 5 },
    { thrifty: true },
    { thrifty: true, q1: 4, q2: 2 },
    { allAboard: true },
    { learners: 'broadcast' },
    { learners: 'broadcast', q1: 4, q2: 2 },
    { learners: 'broadcast', allAboard: true },
    { phase1Bypass: true },
    { grid: '1x5' },
    { grid: '5x1' },
    { leader: 'roundRobin' },
    { leader: 'any' },
    { leader: 'any', q1: 4, q2: 2, thrifty: true },
    { leader: 'any', allAboard: true },
    { leader: 'any', learners: 'broadcast' },
  ];
  const CASES = FORMS.flatMap((options) => NETWORKS.map((network) => [network, options] as const));
  test.each(sampleOf(8, CASES))(
    'on %s with %j every region sees the expected latency within 1 %%',
    async (network, options) => {
      // Under `any` only one region writes at a time, because several would duel.
      const regions = profileOf(network).regions.slice(0, 5);
      for (const region of options.leader === 'any' ? regions.slice(0, 2) : [regions[1] ?? '']) {
        const { expected: rows } = await measured(`
name: closed-form
protocols: [{ paxos: ${JSON.stringify({ leader: 'fixed:n1', ...options })} }]
nodes: [${regions.join(', ')}]
network: { wan: ${network} }
load: { rate: 10/s, clients: { ${region}: 1 } }
run: { warmup: 6s, measure: 6s, settle: 5s }`);
        expect(rows.map((row) => row.region)).toEqual([region]);
        for (const { measuredP50Ms, expectedP50Ms, samples } of rows) {
          expect(samples).toBeGreaterThan(20);
          expect(Math.abs((measuredP50Ms ?? 0) / expectedP50Ms - 1)).toBeLessThan(0.01);
        }
      }
    },
  );

  test('a failed pinned leader is replaced, and does not lead again when it returns', async () => {
    const { leaders } = await watch({
      seed: '1',
      options: { leader: 'stable:n4' },
      actions: [
        { atMs: 3_000, action: { type: 'crash', node: 'n4', disk: 'keep' } },
        { atMs: 6_000, action: { type: 'restart', node: 'n4' } },
      ],
    });
    expect(leaders).toHaveLength(2);
    expect(leaders[0]).toBe('n4');
  });

  test('nobody replaces a fixed proposer', async () => {
    const { leaders } = await watch({
      seed: '1',
      options: { leader: 'fixed:n4' },
      actions: [{ atMs: 3_000, action: { type: 'crash', node: 'n4', disk: 'keep' } }],
    });
    expect(leaders).toEqual(['n4']);
  });

  test('a leader that hears nobody is replaced', async () => {
    const { leaders } = await watch({
      seed: '1',
      options: { leader: 'stable:n4' },
      actions: [
        {
          atMs: 3_000,
          action: { type: 'cut', overlay: 'deaf', cuts: [{ from: ['n1', 'n2', 'n3', 'n5'], to: ['n4'] }] },
        },
      ],
    });
    expect(leaders[0]).toBe('n4');
    expect(leaders.length).toBeGreaterThan(1);
    expect(leaders.at(-1)).not.toBe('n4');
  });
});
