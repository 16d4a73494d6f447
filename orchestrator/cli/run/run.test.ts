// `lab run` on two runners: its progress, and how far their figures agree.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runLab } from '../../../test/lab-in-process.ts';

const folder = mkdtempSync(join(tmpdir(), 'lab-run-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('a run on both worlds shows how it goes, and ends with how far they agree', async () => {
  const { code, stdout, stderr } = await runLab(folder, [
    'run',
    'raft',
    '--on',
    'sim,local',
    '--nodes',
    '3',
    '--rate',
    '50/s',
    '--set',
    'run.warmup=2s',
    '--set',
    'run.measure=3s',
    '--fault',
    'pause:n3@1s,for=1s',
    '--details',
  ]);
  expect(stderr).toMatch(/local raft … \d+ % \(measuring: \d+\/s, p50 [\d.]+ ms, p99 [\d.]+ ms, leader (n\d|none), /);
  // On a machine that is too busy, the run is invalid, and nothing is compared.
  const busy = /^invalid +raft on local: (the machine|the load generator|n\d|commits were quicker)/m.test(stdout);
  expect(code).toBe(busy ? 2 : 0);
  expect(stdout).toMatch(
    busy
      ? /^agreement: no two runners have runs that count\nleft out raft on local, run 1: it is invalid: /m
      : /^agreement .*p50 ms .*p99 ms .*throughput +\/s +verdict\n/m,
  );
  if (!busy) expect(stdout).toMatch(/^raft: sim – local .* (agree|explained|differ)$/m);
});
