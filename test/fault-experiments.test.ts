// Each built-in fault has an experiment that shows it, and under each of them every protocol keeps what it claims.

import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parseExperiment } from '../orchestrator/experiment/experiment.ts';
import { makePlans } from '../orchestrator/experiment/plan.ts';
import { isViolation } from '../orchestrator/judge.ts';
import type { LabEvent, Plan } from '../orchestrator/kinds.ts';
import { NODE_BYTES } from '../orchestrator/runners/bytes.ts';
import { createDockerRunner } from '../orchestrator/runners/docker/runner.ts';
import { filesBeside } from '../orchestrator/runners/experiment-files.ts';
import { createSimulator } from '../orchestrator/simulate.ts';
import { REGISTRY, runPlan } from './run-plan.ts';
import { sampleOf } from './sample.ts';

const root = join(import.meta.dirname, '..');
const simulator = createSimulator(NODE_BYTES, () => Promise.resolve());
const files = globSync('experiments/**/*.yaml', { cwd: root }).sort();
const shown = files.filter((file) => file.startsWith('experiments/faults/'));

/** Faults that only containers support are planned, not run, here. runner.docker.test.ts runs them. */
const supports = (file: string) =>
  new Set([
    ...simulator.supports,
    ...(/^experiments\/(docker\/|strict\/overload-processor)/.test(file)
      ? (['limit', 'detach', 'attach'] as const)
      : []),
  ]);

function plansOf(file: string) {
  return makePlans(
    parseExperiment(readFileSync(join(root, file), 'utf8'), file, REGISTRY, [], filesBeside(join(root, file))),
    { runner: 'sim', supports: supports(file) },
  );
}

const simulate = (plan: Plan) => runPlan(simulator, plan, { keep: ['trace', 'action', 'durable', 'invoke'] });

test.each(files)('%s can be run in containers', (file) => {
  const { supports } = createDockerRunner();
  expect(
    makePlans(
      parseExperiment(readFileSync(join(root, file), 'utf8'), file, REGISTRY, [], filesBeside(join(root, file))),
      { runner: 'docker', supports },
    ).length,
  ).toBeGreaterThan(0);
});

test('every fault is in an experiment', () => {
  const used = new Set(
    files.flatMap((file) => plansOf(file)).flatMap((plan) => plan.schedule.map(({ fault }) => fault.name)),
  );
  expect(REGISTRY.faults.map(({ name }) => name).filter((name) => !used.has(name))).toEqual([]);
});

describe.each(shown)('%s', (file) => {
  const plans = plansOf(file).map((plan) => ({ label: plan.label, plan }));
  // A sample of one takes another protocol in each file.
  const turn = shown.indexOf(file) % plans.length;
  test.each(sampleOf(1, [...plans.slice(turn), ...plans.slice(0, turn)]))(
    '$label keeps what it claims, and goes on after it',
    async ({ plan }) => {
      const { summary, events } = await simulate(plan);
      expect(summary.verdicts.filter(isViolation)).toEqual([]);
      expect(events.filter(({ type }) => type === 'action')).toHaveLength(plan.schedule.length);
      // STICK as written may lose writes that it has confirmed; all other protocols answer before long.
      expect(summary.metrics['throughput']?.value).toBeGreaterThan(30);
    },
  );
});

const traces = (events: readonly LabEvent[]) =>
  events.flatMap((event) =>
    event.type === 'trace' && ['disk-failed', 'log-damaged', 'torn-tail-cut'].includes(event.name)
      ? `${event.name} ${JSON.stringify(event.detail ?? null)}`
      : [],
  );

test('a failed disk ends its node, a flipped bit keeps it down, a torn tail is cut: each is told', async () => {
  const [failed, flipped, torn] = await Promise.all(
    ['disk-failure', 'flip-bit', 'crash-disk'].map((name) =>
      simulate(plansOf(`experiments/faults/${name}.yaml`)[0] as ReturnType<typeof plansOf>[number]),
    ),
  );
  expect(traces(failed?.events ?? [])).toEqual(['disk-failed "error"', 'disk-failed "full"']);
  expect(traces(flipped?.events ?? [])).toEqual(['log-damaged null']);
  expect(traces(torn?.events ?? [])).toEqual(['torn-tail-cut null']);
});

test('a crash during fsync waits for the next flush of its node, and what follows comes as much later', async () => {
  const [plan] = plansOf('experiments/faults/crash-in-flush.yaml');
  const { events } = await simulate(plan as NonNullable<typeof plan>);
  const actions = events.flatMap((event) => (event.type === 'action' ? [event] : []));
  for (const [index, { action, atMs, plannedMs, nodes }] of actions.entries()) {
    if (action.type !== 'crash') continue;
    // The flush that the fault waits for never begins exactly at the planned time.
    expect(atMs).toBeGreaterThan(plannedMs);
    expect(nodes).toHaveLength(1);
    expect((actions[index + 1]?.atMs ?? 0) - atMs).toBeCloseTo(1_000, 6);
  }
  expect(traces(events)).toEqual(['torn-tail-cut null']);
});

test('a slow disk slows the flushes of its node alone, and only while the fault lasts', async () => {
  const [plan] = plansOf('experiments/faults/slow-disk.yaml');
  const { events } = await simulate(plan as NonNullable<typeof plan>);
  const actions = events.flatMap((event) => (event.type === 'action' ? [event] : []));
  const [node] = actions[0]?.nodes ?? [];
  const slow = events.flatMap((event) => (event.type === 'durable' && event.tookMs >= 100 ? [event] : []));
  expect(slow.length).toBeGreaterThan(10);
  expect(new Set(slow.map((event) => event.node))).toEqual(new Set([node]));
  expect(slow.every(({ atMs }) => atMs > (actions[0]?.atMs ?? 0) && atMs <= (actions[1]?.atMs ?? 0) + 100)).toBe(true);
});

test('an overload multiplies the arrivals while it lasts, and moves none that came before it', async () => {
  const [plan] = plansOf('experiments/faults/overload.yaml');
  const { events } = await simulate(plan as NonNullable<typeof plan>);
  const { events: calm } = await simulate({ ...(plan as NonNullable<typeof plan>), schedule: [] });
  const [beginMs = 0, endMs = 0] = plan?.schedule.map(({ atMs }) => atMs) ?? [];
  const between = (list: readonly LabEvent[], fromMs: number, toMs: number) =>
    list.flatMap((event) =>
      event.type === 'invoke' && event.intendedMs >= fromMs && event.intendedMs < toMs ? [event.intendedMs] : [],
    );
  expect(between(events, 0, beginMs)).toEqual(between(calm, 0, beginMs));
  const ratio = between(events, beginMs, endMs).length / ((40 * (endMs - beginMs)) / 1000);
  expect(ratio).toBeGreaterThan(2.5);
  expect(ratio).toBeLessThan(3.5);
});
