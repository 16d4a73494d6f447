// Default retry and timeout follow the expected latency, are equal for protocols that are compared, and never replace
// what the experiment sets.

import { expect, test } from 'vitest';
import { raft } from '../../node/protocols/raft.ts';
import { runPlan } from '../../test/run-plan.ts';
import { BUILTINS, createRegistry } from '../builtins.ts';
import { parseExperiment } from '../experiment/experiment.ts';
import { makePlans } from '../experiment/plan.ts';
import type { Plan } from '../kinds.ts';
import { NODE_BYTES } from '../runners/bytes.ts';
import { createSimulator } from '../simulate.ts';

const unmodelled = { ...raft, name: 'unmodelled', expected: () => null };
const registry = createRegistry([{ ...BUILTINS, protocols: [...(BUILTINS.protocols ?? []), unmodelled] }]);
const simulator = createSimulator(NODE_BYTES, () => Promise.resolve());
const SATELLITE = 'network: { wan: geo-satellite }';

const plansOf = (...lines: readonly string[]) =>
  makePlans(parseExperiment(['name: clients', ...lines].join('\n'), 'test', registry), {
    runner: 'sim',
    supports: simulator.supports,
  });
const timesOf = (...lines: readonly string[]) => plansOf(...lines).map(({ load }) => [load.retryMs, load.timeoutMs]);
const RUN = 'run: { warmup: 8s, measure: 12s }';

async function metricsOf(plan: Plan | undefined): Promise<(name: string) => number | null | undefined> {
  if (plan === undefined) throw new Error('no plan');
  const { metrics } = (await runPlan(simulator, plan)).summary;
  return (name) => metrics[name]?.value;
}

test('on a LAN, clients retry after 1.25 s and give up after 5 s', () => {
  expect(timesOf('protocols: [raft, paxos, stick, ccf, yasp, unmodelled]')).toEqual(
    Array.from({ length: 6 }, () => [1250, 5000]),
  );
});

test.each([
  ['raft', SATELLITE, 'rate: 10/s'],
  ['stick', SATELLITE, 'rate: max, connections: 3'],
  ['stick', 'disk: { fsync: 400ms }', 'rate: 10/s'],
  ['ccf', 'network: { wan: aws-5, scale: 2 }', 'rate: 10/s'],
])('%s with %s and %s needs no retry, though commits take longer than 1.25 s', async (protocol, conditions, rate) => {
  const metric = await metricsOf(plansOf(`protocols: [${protocol}]`, conditions, `load: { ${rate} }`, RUN)[0]);
  expect(metric('commit.max')).toBeGreaterThan(1250);
  expect([metric('retries'), metric('errors')]).toEqual([0, 0]);
});

test('a protocol without a model gets at least as much time as the same one with its model', () => {
  const retryOf = (protocol: string) => timesOf(`protocols: [${protocol}]`, SATELLITE)[0]?.[0] ?? NaN;
  expect(retryOf('raft')).toBeGreaterThan(1800);
  expect(retryOf('unmodelled')).toBeGreaterThanOrEqual(retryOf('raft'));
});

test('all protocols get the times of the slowest, at each point of a sweep', () => {
  const [slow] = timesOf('protocols: [{ stick: { roundMs: 3000 } }]');
  expect(slow?.[0]).toBeGreaterThan(3000);
  expect(timesOf('protocols: [raft, { stick: { roundMs: 3000 } }]')).toEqual([slow, slow]);
  const [near, far] = timesOf('protocols: [raft]', 'sweep: { network.wan: [lan, geo-satellite] }');
  expect([near, far]).toEqual([[1250, 5000], timesOf('protocols: [raft]', SATELLITE)[0]]);
});

test('what the experiment sets stays, with a warning where it is too short for a healthy commit', () => {
  const planWith = (line: string) => plansOf('protocols: [raft]', SATELLITE, line)[0];
  expect(planWith('load: { timeout: 5s }')).toMatchObject({ load: { timeoutMs: 5000 }, warnings: [] });
  expect(planWith('load: { timeout: 40s }')?.load).toMatchObject({ retryMs: 10_000, timeoutMs: 40_000 });
  expect(planWith('run: { settle: 6s }')).toMatchObject({ load: { timeoutMs: 6000 }, settleMs: 6000 });
  expect(planWith('load: { retry: 1s }')).toMatchObject({
    load: { retryMs: 1000 },
    warnings: [expect.stringMatching(/^clients retry after 1 s, but a commit without any fault can take 1.8 s/)],
  });
  expect(planWith('load: { timeout: 1s }')).toMatchObject({
    load: { retryMs: 1000, timeoutMs: 1000 },
    warnings: [expect.stringMatching(/^clients give up after 1 s.*raise load.timeout/)],
  });
});

test('clients keep asking a slow node that answers; in a plan of an earlier version they leave it', async () => {
  const load = 'load: { rate: 50/s, retry: 1250ms }';
  const [plan] = plansOf('protocols: [paxos]', 'nodes: 5', 'leader: n2', SATELLITE, load, RUN);
  if (plan === undefined) throw new Error('no plan');
  const { avoid: _, ...earlier } = plan.load;
  const firstAsked = async (clients: Plan['load']) => {
    const { events } = await runPlan(simulator, { ...plan, load: clients });
    const attempts = events.filter((event) => event.type === 'attempt');
    const first = [...Map.groupBy(attempts, ({ id }) => id).values()].flatMap((all) => all.slice(0, 1));
    return new Set(first.filter(({ atMs }) => atMs >= plan.warmupMs).map(({ to }) => to));
  };
  expect(await firstAsked(plan.load)).toEqual(new Set(['n1']));
  expect(await firstAsked(earlier)).toContain('n2');
});
