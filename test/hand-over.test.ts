// A leader hands over when a fault asks it to, and before it is stopped in order: in the simulator and as a process.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import type { Json, Status } from '../node/contract.ts';
import { BUILTINS, createRegistry } from '../orchestrator/builtins.ts';
import type { LabEvent, Plan } from '../orchestrator/kinds.ts';
import { handedLeader } from './handed-leader.ts';
import { Processes } from './processes.ts';
import { simulatorOf } from './simulated.ts';

const { plansOf, run } = simulatorOf(createRegistry([BUILTINS, { protocols: [handedLeader] }]));

function planOf(faults: string, options = '{}', spares = ''): Plan {
  const [plan] = plansOf(
    `name: a\nprotocols: [{ handed: ${options} }]\nnodes: 3\n${spares}network: { wan: lan }\n` +
      `load: { rate: 200/s }\nrun: { warmup: 1s, measure: 6s }\nfaults: [${faults}]\n`,
  );
  return plan as Plan;
}

test('the fault lasts until the next node leads, and its gap is told like any outage', async () => {
  const seen: LabEvent[] = [];
  const { outages, metrics } = await run(planOf('{ at: 3s, transfer-leader: n3 }'), (event) => seen.push(event));
  expect(outages).toMatchObject([{ fault: 'transfer-leader', nodes: ['n1'], leaderAfter: 'n3' }]);
  expect(metrics['errors']?.value).toBe(0);
  const [begin, end] = seen.flatMap((event) => (event.type === 'fault' ? [event] : []));
  expect(begin).toMatchObject({ phase: 'begin', sides: 'n1 -> n3' });
  expect((end?.atMs ?? 0) - (begin?.atMs ?? 0)).toBeLessThan(100);
});

test('a transfer to the node that leads already struck nobody, which makes the run invalid', async () => {
  const { invalid } = await run(planOf('{ at: 3s, transfer-leader: n1 }'));
  expect(invalid).toEqual([expect.stringMatching(/^transfer-leader \(fault 1\) struck no node .*led already/)]);
});

test.each([
  ['once the next one leads, which costs no command', '{}', 0],
  ['after half of its grace, if none does', '{ stubborn: true }', 1_000],
])('a leader that is stopped ends %s', async (_, options, leastMs) => {
  const seen: LabEvent[] = [];
  const plan = planOf('{ at: 3s, stop: leader, grace: 2s }', options);
  const { metrics } = await run(plan, (event) => seen.push(event));
  const lastMs = seen.findLast(({ node }) => node === 'n1')?.atMs ?? 0;
  expect(lastMs - (plan.schedule[0]?.atMs ?? 0)).toBeCloseTo(leastMs, -1);
  expect(metrics['errors']?.value === 0).toBe(leastMs === 0);
});

test('a member of CCF that was removed ends once the others can do without it', async () => {
  const [plan] = plansOf(
    'name: a\nprotocols: [ccf]\nnodes: 4\nnetwork: { wan: lan }\nload: { rate: 200/s }\n' +
      'run: { warmup: 1s, measure: 6s }\nfaults: [{ at: 3s, remove-node: n4 }]\n',
  );
  const seen: LabEvent[] = [];
  await run(plan as Plan, (event) => seen.push(event));
  const stopMs = seen.find((event) => event.type === 'action' && event.action.type === 'stop')?.atMs ?? 0;
  const ended = seen.find((event) => event.type === 'fault' && event.phase === 'end');
  // It is still needed for one signature, and would be killed after half of its grace.
  const signatureMs = 1_000;
  expect((ended?.atMs ?? 0) - stopMs).toBeGreaterThan(signatureMs / 2);
  expect((ended?.atMs ?? 0) - stopMs).toBeLessThan(signatureMs * 1.2);
});

const folder = mkdtempSync(join(tmpdir(), 'lab-hand-over-'));
afterAll(() => rmSync(folder, { recursive: true }));
const plugin = join(folder, 'toy.mjs');
writeFileSync(
  plugin,
  `import { handedLeader } from ${JSON.stringify(join(import.meta.dirname, 'handed-leader.ts'))};\n` +
    'export default { protocols: [handedLeader] };\n',
);

async function started(name: string, options: Json = {}): Promise<Processes> {
  const processes = new Processes({
    folder: join(folder, name),
    protocol: 'handed',
    options,
    count: 3,
    change: { plugins: [plugin] },
  });
  await processes.startAll();
  return processes;
}

const leaderAt = async (processes: Processes, id: string) =>
  (JSON.parse((await processes.ask(id, 'GET', '/status')).body) as Status).leader;

test('a process hands over on demand, and before it ends on SIGTERM', async () => {
  const processes = await started('willing');
  try {
    expect(await processes.control('n1', 'transfer', { to: 'n9' })).toMatchObject({ status: 400 });
    expect((await processes.control('n1', 'transfer', { to: 'n3' })).status).toBe(200);
    await vi.waitFor(async () => expect(await leaderAt(processes, 'n2')).toBe('n3'), 10_000);
    expect(await processes.end('n3', 'SIGTERM')).toMatchObject({ code: 0 });
    expect(await leaderAt(processes, 'n1')).toBe('n1');
    expect(processes.events('n3').findLast(({ type }) => type === 'status')).toMatchObject({
      status: { leader: 'n1' },
    });
  } finally {
    await processes.close();
  }
});

test('a second SIGTERM ends a process that waits for the next leader, and SIGINT does not wait', async () => {
  const processes = await started('stubborn', { stubborn: true });
  try {
    processes.signal('n1', 'SIGTERM');
    expect(await leaderAt(processes, 'n1')).toBe('n1');
    expect(await processes.end('n1', 'SIGTERM')).toMatchObject({ code: 0 });
    expect(await processes.end('n2', 'SIGINT')).toMatchObject({ code: 0 });
  } finally {
    await processes.close();
  }
});
