// The gate on a lab with planted costs: they are found and named, and refactorings are not called regressions. A plant
// is a replaced text in the sources of the lab's processes (plant-preload.ts).

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Replacement } from './planting.ts';
import { EXPERIMENT, FSYNC, openGate, SEEDS } from './simulated-gate.ts';

const { folder, place, gate, findings, begin } = openGate();
/** The same experiment on links that lose datagrams, where chance changes every figure. */
const LOSSY = ['--experiments', 'lossy', '--baselines', 'lossy-baselines'];

beforeAll(async () => {
  await begin();
  mkdirSync(place('lossy'));
  // Nodes draw random numbers for their elections alone.
  const lossy = EXPERIMENT.replace('aws-5', 'aws-5, links: { "* - *": { loss: 2% } }');
  writeFileSync(place('lossy/small.yaml'), `${lossy}\nleader: elected\n`);
  const { code, stderr } = await gate([...LOSSY, '--update', '--seeds', String(SEEDS), '--because', 'the first one']);
  expect(code, stderr).toBe(0);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const SERVER = '/node/protocols/raft/server.ts';
const REPLICATION = '/node/protocols/raft/replication.ts';
const ROUND_TRIP: Replacement = {
  file: REPLICATION,
  from: 'if (first > log.lastIndex || !progress.canSend) return false;',
  to: 'if (first > log.lastIndex || progress.flight.messages.length > 0) return false;',
};
const MESSAGES: Replacement = {
  file: REPLICATION,
  from: 'env.sendBeforeDurable(to, isTimed ?',
  to: 'for (let copies = first % 4 === 0 ? 2 : 1; copies > 0; copies--) env.sendBeforeDurable(to, isTimed ?',
};

describe('a planted cost is found, and named', () => {
  test('entries that wait until the last ones are acknowledged', async () => {
    const { code, called, all } = await findings(ROUND_TRIP);
    expect(code).toBe(2);
    expect(called('regressed')).toEqual(['commit.p50', 'commit.p99', 'commit.mean', 'apply.p50']);
    expect(all.find(({ figure }) => figure === 'commit.p50')?.share).toBeGreaterThan(0.05);
  });

  test('a flush more in each commit: that figure alone', async () => {
    const { code, called } = await findings(FSYNC);
    expect(code).toBe(2);
    expect(called('regressed')).toEqual(['fsyncsPerCommit']);
  });

  test('10 % more messages: messages and their bytes, no latency', async () => {
    const { code, called, all } = await findings(MESSAGES);
    expect(code).toBe(2);
    expect([...called('regressed')].sort()).toEqual(['bytesPerCommit', 'messagesPerCommit']);
    const share = all.find(({ figure }) => figure === 'messagesPerCommit')?.share ?? 0;
    expect(share).toBeGreaterThan(0.05);
    expect(share).toBeLessThan(0.15);
  });
});

describe('what only draws or orders differently is no regression', () => {
  test.each<readonly [string, Replacement]>([
    [
      'events of one instant in another order',
      { file: '/node/kit/event-queue.ts', from: '(aMs === bMs && a < b)', to: '(aMs === bMs && a > b)' },
    ],
    [
      'one random number more in each node',
      {
        file: SERVER,
        from: '    this.campaignsAtOnce = entries.length === 0',
        to: '    this.env.random();\n    this.campaignsAtOnce = entries.length === 0',
      },
    ],
    [
      'one random number more in each link',
      {
        file: '/node/kit/random.ts',
        from: '  for (let round = 0; round < 12; round++) next();',
        to: "  for (let round = name[0] === 'link' ? -1 : 0; round < 12; round++) next();",
      },
    ],
  ])('%s', async (_, plant) => {
    const { code, all, called } = await findings(plant, LOSSY);
    expect(called('regressed')).toEqual([]);
    expect(code).toBe(0);
    // Otherwise the plant would not have changed anything.
    expect(all.some(({ kind }) => kind !== 'identical')).toBe(true);
  });
});
