// Tests what the judge makes of a run whose events come from the clocks of several machines.

import { expect, test } from 'vitest';
import type { KeyOperation } from '../../node/contract.ts';
import { BUILTINS, createRegistry, named, subjectOf } from '../builtins.ts';
import { linearizability } from '../checks/linearizability.ts';
import { parseExperiment } from '../experiment/experiment.ts';
import { makePlans } from '../experiment/plan.ts';
import { judge } from '../judge.ts';
import type { Figure, LabEvent, Plan } from '../kinds.ts';
import { Machines } from './machines.ts';

const registry = createRegistry([BUILTINS]);
const TEXT = 'name: m\nprotocols: [raft]\nnodes: 2\nrun: { warmup: 0s }\nmachines: { a: [n1, load], b: [n2, load] }\n';
const plan = makePlans(parseExperiment(TEXT, 'm.yaml', registry), {
  runner: 'docker',
  supports: new Set(),
  shaper: 'tc',
  machines: { names: ['a', 'b'] },
}).map((one) => ({ ...one, machines: { nodes: { n1: 'a', n2: 'b' }, load: ['a', 'b'] } }))[0] as Plan;

const at = (atMs: number, event: object) => ({ atMs, node: 'lab', life: 0, sequence: 0, ...event }) as LabEvent;
const head = (clockBoundMs: number) =>
  at(0, { type: 'machines', clockBoundMs, machines: [{ name: 'a', cpu: { model: '', cores: 1 }, clockBoundMs }] });

function judged(events: readonly LabEvent[]) {
  const workload = named(registry.workloads, 'register', 'workload');
  const judgement = judge(plan, { protocol: subjectOf(plan, registry), workload, checks: [linearizability] });
  for (const event of events) judgement.observe(event);
  return judgement.finish(false);
}

test.each([
  [0.5, true],
  [0.1, false],
])('a stale read 0.3 ms after a write, by clocks within %d ms: linearizable is %s', (boundMs, valid) => {
  const call = (client: string, fromMs: number, op: KeyOperation) => [
    at(fromMs, { type: 'invoke', client, region: 'lan', intendedMs: fromMs, command: { id: `${client}:1`, op } }),
    at(fromMs + 1, {
      type: 'reply',
      client,
      id: `${client}:1`,
      reply: { outcome: 'ok', value: null, at: { epoch: 1, slot: 1 } },
    }),
  ];
  const calls = [
    ...call('c1', 1, { type: 'put', key: 'k', value: 'v' }),
    ...call('c2', 2.3, { type: 'get', key: 'k' }),
  ];
  expect(judged([head(boundMs), ...calls]).verdicts).toMatchObject([{ valid }]);
});

test.each([
  [0.5, 'ok'],
  [0.1, 'out'],
])('probes that come 0.4 ms early, by clocks within %d ms, are %s', (boundMs, verdict) => {
  const delayMs = (plan.links['n1']?.['n2']?.delayMs ?? NaN) - 0.4;
  const samples = Array.from({ length: 20 }, (_, index) => [index + 1, 50 * index, delayMs]);
  const probes = {
    type: 'certificate',
    phase: 'idle',
    from: 'n1',
    to: 'n2',
    trip: 'one-way',
    bytes: 0,
    sent: 20,
    samples,
  };
  expect(judged([head(boundMs), at(0, probes)]).certificate).toMatchObject({ verdict, clockBoundMs: boundMs });
});

test('a fault that takes effect late is recorded, and the run is no baseline', () => {
  const late = (ms: number) =>
    judged([head(0), at(100 + ms, { type: 'effect', name: 'a', action: 'crash', plannedMs: 100 })]);
  expect(late(21).machines).toMatchObject([{ name: 'a', hosts: ['n1', 'load'], lateMs: 21 }]);
  expect(late(21).baseline.because).toContain('a fault took effect 21.0 ms late on a');
  expect(late(19).baseline.because.join()).not.toContain('took effect');
});

test('no time between machines is claimed finer than their clocks', () => {
  const machines = new Machines(plan);
  const ms = (value: number): Figure => ({ value, unit: 'ms', bound: '=' });
  machines.observe(head(1) as LabEvent & { type: 'machines' });
  expect(
    machines.limited({ 'apply.p50': ms(0.9), 'apply.p99': ms(5), outage: ms(10), 'commitAtLeader.p50': ms(0.5) }),
  ).toEqual({
    'apply.p50': { ...ms(0), value: null },
    'apply.p99': { ...ms(5), uncertain: true },
    outage: ms(10),
    'commitAtLeader.p50': ms(0.5),
  });
});
