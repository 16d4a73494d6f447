// Real systems of others under load, while their leader crashes.

import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runLab } from './lab-in-process.ts';
import { entryOf, skipsSystem, type TestedSystem } from './systems-place.ts';

const folder = mkdtempSync(join(tmpdir(), 'lab-systems-'));
afterAll(() => rmSync(folder, { recursive: true }));

type Summary = {
  readonly verdicts: readonly { readonly check: string; readonly valid: boolean }[];
  readonly metrics: { readonly [name: string]: { readonly value: number | null } | undefined };
  readonly leader?: { readonly node: string };
};

async function summaryOf(name: string, entry: object | string, load: object = {}): Promise<Summary> {
  const file = join(folder, `${name}.yaml`);
  const experiment = {
    name,
    protocols: [entry],
    nodes: 3,
    load: { workload: 'read-increment', keys: 4, rate: '20/s', timeout: '5s', ...load },
    run: { warmup: '2s', measure: '10s', settle: '6s' },
    faults: [{ at: '3s', crash: 'leader', for: '1s' }],
  };
  writeFileSync(file, JSON.stringify(experiment));
  const { code, stderr } = await runLab(folder, ['run', file, '--on', 'local', '--out', join(folder, name)]);
  // A machine that is too busy to measure ends with 2; what the system did counts all the same.
  expect([0, 2], stderr).toContain(code);
  const [run = ''] = globSync('*/*/summary.json', { cwd: join(folder, name) });
  return JSON.parse(readFileSync(join(folder, name, run), 'utf8')) as Summary;
}

function expectSafe({ verdicts, metrics }: Summary): void {
  expect(verdicts.map(({ check, valid }) => [check, valid])).toEqual([
    ['durability', true],
    ['linearizability', true],
  ]);
  expect(metrics['samples']?.value).toBeGreaterThan(20);
}

test.each<TestedSystem>(['etcd', 'zookeeper', 'nats'])('%s serves, crashes and keeps what it said', async (system) => {
  if (skipsSystem(system, 'a crash of the leader')) return;
  expectSafe(await summaryOf(system, entryOf(system)));
});

test('etcd does so in the closed loop too, which speaks gRPC', async () => {
  if (skipsSystem('etcd', 'the closed loop')) return;
  const load = { workload: 'register', keys: 200, reads: '40%', cas: '30%', rate: 'max', connections: 2 };
  const summary = await summaryOf('closed', entryOf('etcd'), load);
  expectSafe(summary);
  expect(summary.metrics['errors']?.value).toBeLessThan((summary.metrics['samples']?.value ?? 0) / 2);
});

test('the server that lab new system writes does so too', async () => {
  expect((await runLab(folder, ['new', 'system', 'mine'])).code).toBe(0);
  expectSafe(await summaryOf('own', './mine.yaml'));
});
