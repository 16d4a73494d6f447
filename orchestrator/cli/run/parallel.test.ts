// Tests that simulating on several threads has the outcome of simulating on one.

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { parseExperiment } from '../../experiment/experiment.ts';
import { makePlans } from '../../experiment/plan.ts';
import type { Runner, Sink } from '../../kinds.ts';
import { createRunners } from '../../runners/all.ts';
import { loadPlugins } from '../../runners/plugins/with-sinks.ts';
import { readEnvironment } from '../../runners/results/environment.ts';
import { simulateAll } from './parallel.ts';
import type { Ran } from './run-plan.ts';

const folder = mkdtempSync(join(tmpdir(), 'lab-parallel-'));
afterAll(() => rmSync(folder, { recursive: true }));

// Its check marks each run that began in another thread, where it never ends in one experiment. In another it fails.
const plugin = join(folder, 'plugin.mjs');
writeFileSync(
  plugin,
  `import { writeFileSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';
export default { checks: [{ name: 'mine', summary: 'a check', claim: null, begin(plan) {
  if (!isMainThread) writeFileSync(${JSON.stringify(folder)} + '/began-' + plan.id, '');
  if (plan.id === 'short-raft-2' && !isMainThread) for (;;);
  if (plan.id === 'fails-raft-2') throw new Error('broken');
  return { observe() {}, finish: () => ({ check: 'mine', claim: null, valid: true, because: 'fine' }) };
} }] };`,
);
const plugins = await loadPlugins([plugin]);
const environment = await readEnvironment(plugins.modules);
const simulator = createRunners(null, plugins)[0]!;

type Trial = {
  readonly threads: number;
  readonly measure?: string;
  readonly sinks?: readonly Sink[];
  /** What happens once the other thread has begun the second run. */
  readonly meanwhile?: 'Ctrl-C' | 'memory is short';
};

async function simulate(name: string, { threads, measure = '1s', sinks = [], meanwhile }: Trial) {
  const text = `name: ${name}\nprotocols: [raft]\nnodes: 3\nrun: { warmup: 1s, measure: ${measure}, repeat: 3 }`;
  const plans = makePlans(parseExperiment(text, 'x.yaml', plugins.registry), { ...simulator, runner: 'sim' });
  const results = mkdtempSync(join(folder, 'results-'));
  const hasBegun = () => readdirSync(folder).includes(`began-${name}-raft-2`);
  const stop = { requested: false };
  // The first run waits, so that the other thread takes the second.
  const runner: Runner = {
    ...simulator,
    async run(plan, context) {
      if (threads > 1) await expect.poll(hasBegun, { timeout: 100_000 }).toBe(true);
      stop.requested = meanwhile === 'Ctrl-C';
      return simulator.run(plan, context);
    },
  };
  const ran: Ran[] = [];
  const setting = { results, registry: plugins.registry, plugins: [plugin], sinks, environment, stop };
  const resources = { threads, aloneMs: 0, isMemoryShort: () => meanwhile === 'memory is short' && hasBegun() };
  const error: unknown = await simulateAll(plans, runner, setting, (one) => ran.push(one), Boolean, resources).catch(
    (thrown: unknown) => thrown,
  );
  const checksums = (run: string) => {
    const { files } = JSON.parse(readFileSync(join(results, run, 'manifest.json'), 'utf8')) as { files: object };
    return { ...files, 'environment.json': null };
  };
  const records = ran.map(({ record }) => ({ ...record, environment: null }));
  return { error, records, runs: readdirSync(results).sort(), checksums };
}

const SLOW = { timeout: 120_000 };

test('files and records are the same, and sinks get one run after the other', SLOW, async () => {
  const seen: string[] = [];
  const sink: Sink = {
    name: 'list',
    summary: '',
    open({ repetition }) {
      let events = 0;
      seen.push(`open ${repetition}`);
      const close = () => Promise.resolve(void seen.push(`close ${repetition} after ${events}`));
      return Promise.resolve({ write: () => void events++, close });
    },
  };
  const alone = await simulate('same', { threads: 1, sinks: [sink] });
  const seenAlone = seen.splice(0);
  const both = await simulate('same', { threads: 2, sinks: [sink] });
  expect(both.records).toHaveLength(3);
  expect(both.records).toStrictEqual(alone.records);
  expect(both.runs.map(both.checksums)).toEqual(alone.runs.map(alone.checksums));
  expect(seen).toEqual(seenAlone);
  expect(seen.join()).toMatch(/^open 1,close 1 after \d{3,},open 2,close 2 /);
});

test('a failure in a thread keeps the runs before it, and none after it', SLOW, async () => {
  const { error, records, runs } = await simulate('fails', { threads: 2 });
  expect(error).toMatchObject({ code: 'bad-plugin', message: expect.stringContaining('broken') as string });
  expect(records.map(({ summary }) => [summary.plan.repetition, summary.partial])).toEqual([[1, false]]);
  expect(runs).toEqual(['raft-sim-1', 'raft-sim-2']);
});

test('Ctrl-C ends the runs of all threads as partial ones', SLOW, async () => {
  const { records, runs } = await simulate('stops', { threads: 2, measure: '1h', meanwhile: 'Ctrl-C' });
  expect(records.map(({ summary }) => summary.partial)).toEqual([true, true]);
  expect(runs).toEqual(['raft-sim-1', 'raft-sim-2']);
});

test('when memory is short a thread is ended, and its run is repeated', SLOW, async () => {
  const { error, records } = await simulate('short', { threads: 2, meanwhile: 'memory is short' });
  expect(error).toBeUndefined();
  expect(records.map(({ summary }) => [summary.plan.repetition, summary.partial])).toEqual(
    [1, 2, 3].map((repetition) => [repetition, false]),
  );
});
