// Load over UDP and from several generators, on real processes.

import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { bytesUnder } from '../node/host/bytes.ts';
import { BUILTINS } from '../orchestrator/builtins.ts';
import type { Plan, Summary } from '../orchestrator/kinds.ts';
import { arrivals } from '../orchestrator/load/arrivals.ts';
import { generatorsFor } from '../orchestrator/load/generators.ts';
import { signedBytes } from '../orchestrator/runners/bytes.ts';
import { readEvents } from '../orchestrator/runners/run/event-file.ts';
import { runLab } from './lab-in-process.ts';
import { simulatorOf } from './simulated.ts';

const folder = mkdtempSync(join(tmpdir(), 'lab-udp-'));
afterAll(() => rmSync(folder, { recursive: true }));

const experimentOf = (name: string, load: object) =>
  JSON.stringify({
    name,
    protocols: [{ raft: { electionTimeoutMs: [1500, 3000] } }],
    nodes: 3,
    load: { timeout: '60s', retry: '1s', target: 'spread', ...load },
    run: { warmup: '0s', measure: '2s' },
    faults: [{ at: '1s', crash: 'n3', for: '200ms' }],
    leader: 'n1',
  });

test.each([
  ['open', { rate: '50/s' }],
  ['closed', { rate: 'max', connections: 5 }],
])('two generators share the %s loop, and every command is answered though a node crashes', async (name, load) => {
  writeFileSync(join(folder, 'a.yaml'), experimentOf(name, { ...load, path: 'udp', generators: 2 }));
  const { code, stderr } = await runLab(folder, ['run', 'a.yaml', '--on', 'local']);
  expect([0, 2], stderr).toContain(code);
  const [file = ''] = globSync(join(folder, `results/${name}-*/*/summary.json`));
  const { plan } = JSON.parse(readFileSync(file, 'utf8')) as Summary;
  const events = [...readEvents(join(dirname(file), 'events.ndjson'))];
  const invoked = events.filter((event) => event.type === 'invoke');
  const answered = events.flatMap((event) => (event.type === 'reply' && event.reply.outcome === 'ok' ? event.id : []));
  expect(new Set(answered).size).toBe(invoked.length);
  if (name === 'closed') expect(new Set(invoked.map(({ client }) => client)).size).toBe(5);
  else
    expect(invoked.map(({ intendedMs }) => intendedMs).sort((a, b) => a - b)).toEqual(
      [...arrivals(plan)].map(({ atMs }) => atMs),
    );
  expect((await runLab(folder, ['verify', dirname(file)])).code).toBe(0);
});

test.each([
  [{ rate: '100/s' }, 16, 1],
  [{ rate: '5000/s' }, 5, 2],
  [{ rate: '5000/s' }, 4, 1],
  [{ rate: '5000/s', path: 'udp' }, 16, 1],
  [{ rate: 'max', connections: 256, path: 'udp' }, 16, 2],
  [{ rate: 'max', connections: 256, generators: 3 }, 16, 1],
])('%j on %d cores has %d generators', (load, cores, generators) => {
  const [plan] = simulatorOf(BUILTINS).plansOf(experimentOf('a', load));
  expect(generatorsFor(plan as Plan, cores)).toBe(generators);
});

test('the generator signs as the nodes do', () => {
  const frame = Uint8Array.of(1, 2, 3);
  expect(signedBytes('ä secret').mac?.(frame)).toEqual(bytesUnder('ä secret').mac?.(frame) ?? 'a signature');
});
