// A lane simulates one plan after the other. This is the lane of a worker thread (simulation-thread.ts).

import { Worker } from 'node:worker_threads';
import { LabError } from '../../errors.ts';
import type { Plan } from '../../kinds.ts';
import type { RunRecord } from '../../report/record/run-record.ts';
import { modulePath } from '../../runners/package-files.ts';
import type { PlanSetting, Ran } from './run-plan.ts';

export type Watch = { readonly isStopped: () => boolean; readonly progress: (share: number) => void };
/** Resolves to null when the lane was ended, and the plan has to run elsewhere. */
export type Lane = (plan: Plan, watch: Watch) => Promise<Ran | null>;

export type ThreadSetting = Pick<PlanSetting, 'results' | 'environment'> & { readonly plugins: readonly string[] };
/** shared: memory of both threads, because a simulation does not look at its messages. */
export type ThreadData = ThreadSetting & { readonly shared: Int32Array };
/** Places in `shared`: 1 ends the run early; the progress of the run in thousandths. */
export const [STOP, PROGRESS] = [0, 1];
export type ThreadAnswer =
  | { readonly ready: true }
  | { readonly record: RunRecord }
  | { readonly refused: Pick<LabError, 'code' | 'message' | 'hint'> }
  | { readonly bug: unknown };

const POLL_MS = 50;

export type Thread = {
  /** Never resolves for a thread that does not start; the others do its share. */
  readonly ready: Promise<void>;
  readonly lane: Lane;
  readonly end: () => Promise<void>;
};

export function threadLane(setting: ThreadSetting): Thread {
  const shared = new Int32Array(new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT));
  const workerData: ThreadData = { ...setting, shared };
  const worker = new Worker(modulePath('orchestrator/cli/run/simulation-thread.ts'), { workerData });
  let answered: (answer: ThreadAnswer | null) => void = () => undefined;
  let hasEnded = false;
  worker.on('message', (answer: ThreadAnswer) => answered(answer));
  // What ended the thread will happen again in the main thread, which reports it, unless memory was short.
  worker.on('error', () => undefined);
  worker.on('exit', () => {
    hasEnded = true;
    answered(null);
  });
  const ready = new Promise<void>((resolve) => {
    answered = (answer) => {
      if (answer !== null) resolve();
    };
  });
  const lane: Lane = async (plan, watch) => {
    if (hasEnded) return null;
    shared.fill(0);
    const polling = setInterval(() => {
      if (watch.isStopped()) Atomics.store(shared, STOP, 1);
      watch.progress(Atomics.load(shared, PROGRESS) / 1000);
    }, POLL_MS);
    const answer = await new Promise<ThreadAnswer | null>((resolve) => {
      answered = resolve;
      // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread has no origin
      worker.postMessage(plan);
    });
    clearInterval(polling);
    if (answer === null || 'ready' in answer) return null;
    if ('refused' in answer) throw new LabError(answer.refused.code, answer.refused.message, answer.refused.hint);
    if ('bug' in answer) throw answer.bug;
    // The plans of a command share most of their parts, and the copy would not.
    return { record: { ...answer.record, summary: { ...answer.record.summary, plan } }, views: [] };
  };
  const end = async (): Promise<void> => {
    await worker.terminate();
  };
  return { ready, lane, end };
}
