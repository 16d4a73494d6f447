// Faults happen at their times. The clock of this test only goes on when it is read, and while nodes are asked.

import { expect, test } from 'vitest';
import { LinkOverlays } from '../../../netem/overlay.ts';
import { BUILTINS, createRegistry } from '../../builtins.ts';
import { parseExperiment } from '../../experiment/experiment.ts';
import { makePlans } from '../../experiment/plan.ts';
import type { LabEvent, Plan } from '../../kinds.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { createLocalRunner } from '../local/runner.ts';
import { FaultActions, type Performer } from './actions.ts';
import { FaultSchedule } from './nemesis.ts';

const READING_MS = 5;
const ASKING_MS = 8;

function planOf(faults: string): Plan {
  const text =
    'name: faults\nprotocols: [raft]\nnodes: 3\nload: { rate: 1/s, timeout: 1s }\nrun: { warmup: 0s, measure: 1s, ' +
    `settle: 1s }\nfaults: ${faults}\n`;
  const [plan] = makePlans(parseExperiment(text, 'test', createRegistry([BUILTINS])), {
    runner: 'local',
    supports: createLocalRunner(null).supports,
  });
  return plan as Plan;
}

test('who leads is asked before the time of a fault, so that the fault is not late by the answers', async () => {
  let clockMs = 0;
  const askedMs: number[] = [];
  const events: LabEvent[] = [];
  const cluster: Partial<Cluster> = {
    isUp: () => true,
    status: (node) => {
      askedMs.push(clockMs);
      clockMs += ASKING_MS;
      return Promise.resolve({
        role: node === 'n2' ? 'leader' : 'follower',
        leader: 'n2',
        epoch: 1,
        lastSlot: 0,
        commitSlot: 0,
        configurations: [],
      });
    },
    freeze: () => null,
  };
  const plan = planOf('[{ at: 200ms, phase: fixed, pause: leader }]');
  const ports = {
    now: () => (clockMs += READING_MS),
    overlays: new LinkOverlays(plan.links),
    applyLinks: () => Promise.resolve(),
    tellLoad: () => undefined,
    membersAre: () => undefined,
    emit: (event: LabEvent) => events.push(event),
  };
  const schedule = new FaultSchedule(
    plan,
    cluster as Cluster,
    new FaultActions(plan, cluster as Cluster, ports),
    ports,
  );
  await schedule.perform(new AbortController().signal);
  expect(events.filter(({ type }) => type === 'action')).toMatchObject([{ plannedMs: 200, nodes: ['n2'] }]);
  expect(askedMs.every((atMs) => atMs < 200)).toBe(true);
  for (const { atMs } of events) expect(atMs - 200).toBeLessThan(askedMs.length * ASKING_MS);
});

test('a performer far away gets named nodes at once and the leader just in time; events keep their times', async () => {
  let clockMs = 0;
  const handed: (readonly [string, number, number])[] = [];
  const events: LabEvent[] = [];
  const status = { role: 'leader', leader: 'n2', epoch: 1, lastSlot: 0, commitSlot: 0, configurations: [] };
  const cluster: Partial<Cluster> = { isUp: () => true, status: () => Promise.resolve(status) };
  const performer: Performer = {
    leadMs: 100,
    perform: ({ nodes }, atMs) => Promise.resolve(handed.push([nodes.join(), atMs, clockMs])),
    haltInFlush: () => Promise.resolve(false),
    changeLinks: () => Promise.resolve(),
  };
  const plan = planOf('[{ at: 200ms, phase: fixed, pause: n1 }, { at: 400ms, phase: fixed, pause: leader }]');
  const ports = { now: () => clockMs, membersAre: () => undefined, emit: (event: LabEvent) => events.push(event) };
  const actions = () => events.filter(({ type }) => type === 'action').map(({ atMs }) => atMs);
  const done = new FaultSchedule(plan, cluster as Cluster, performer, ports).perform(new AbortController().signal);
  await expect.poll(() => handed, { timeout: 60_000 }).toEqual([['n1', 200, 0]]);
  expect(events).toEqual([]);
  clockMs = 300;
  await done;
  expect(handed[1]).toEqual(['n2', 400, 300]);
  clockMs = 450;
  await expect.poll(actions, { timeout: 60_000 }).toEqual([200, 400]);
});
