// A worker thread of `lab run`: simulates each plan that it is sent, writes its folder, and answers with its record.

import { parentPort, workerData } from 'node:worker_threads';
import { LabError } from '../../errors.ts';
import { NODE_BYTES } from '../../runners/bytes.ts';
import { heapMemory } from '../../runners/heap.ts';
import { loadPlugins } from '../../runners/plugins/with-sinks.ts';
import { createSimulator } from '../../simulate.ts';
import { PROGRESS, STOP, type ThreadAnswer, type ThreadData, type ThreadJob } from './lanes.ts';
import { runPlan } from './run-plan.ts';

const { plugins, shared } = workerData as ThreadData;
const { registry } = await loadPlugins(plugins);
const simulator = createSimulator(NODE_BYTES, () => Promise.resolve(), registry, heapMemory);
const stop = {
  get requested() {
    return Atomics.load(shared, STOP) === 1;
  },
};

function answer(message: ThreadAnswer): void {
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread has no origin
  parentPort?.postMessage(message);
}

function failed(error: unknown): ThreadAnswer {
  if (error instanceof LabError) return { refused: { code: error.code, message: error.message, hint: error.hint } };
  return { bug: error instanceof Error ? error : String(error) };
}

parentPort?.on('message', ({ plan, results, environment }: ThreadJob) => {
  void runPlan(plan, simulator, { results, environment, registry, sinks: [], stop }, (_, share) => {
    Atomics.store(shared, PROGRESS, Math.floor(1000 * share));
  })
    .then(({ record }) => ({ record }), failed)
    .then(answer);
});
answer({ ready: true });
