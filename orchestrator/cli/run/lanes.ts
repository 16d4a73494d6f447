// A lane simulates one plan after the other. This is the main thread's end of a worker (simulation-thread.ts).

import { Worker } from 'node:worker_threads';
import { LabError } from '../../errors.ts';
import type { Plan } from '../../kinds.ts';
import type { RunRecord } from '../../report/record/run-record.ts';
import { modulePath } from '../../runners/package-files.ts';
import type { PlanSetting, Ran } from './run-plan.ts';

export type Watch = { readonly isStopped: () => boolean; readonly progress: (share: number) => void };
/** Resolves to null when the lane was ended, and the plan has to run elsewhere. */
export type Lane = (plan: Plan, watch: Watch) => Promise<Ran | null>;

type Place = Pick<PlanSetting, 'results' | 'environment'>;
export type ThreadJob = Place & { readonly plan: Plan };
/** shared: memory of both threads, because a simulation does not look at its messages. */
export type ThreadData = { readonly plugins: readonly string[]; readonly shared: Int32Array };
/** Places in `shared`: 1 ends the run early; the progress of the run in thousandths. */
export const [STOP, PROGRESS] = [0, 1];
export type ThreadAnswer =
  | { readonly ready: true }
  | { readonly record: RunRecord }
  | { readonly refused: Pick<LabError, 'code' | 'message' | 'hint'> }
  | { readonly bug: unknown };

const POLL_MS = 50;
/** Searches and folders simulate in many small batches, and a new thread is slow until its code is compiled. */
const IDLE_MS = 2_000;

/** Threads between two batches, with the timer that ends each. */
const idle = new Map<SimulationThread, NodeJS.Timeout>();

export class SimulationThread {
  /** Never resolves for a thread that does not start; the others do its share. */
  readonly ready: Promise<void>;
  /** Names the plug-ins that it has loaded. */
  readonly #key: string;
  readonly #shared = new Int32Array(new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT));
  readonly #worker: Worker;
  #answered: (answer: ThreadAnswer | null) => void = () => undefined;
  #isBusy = false;
  #hasEnded = false;

  static hasIdle(): boolean {
    return idle.size > 0;
  }

  /** An idle thread with these plug-ins, or a new one. */
  static take(plugins: readonly string[], { environment }: Place): SimulationThread {
    const key = JSON.stringify([process.cwd(), environment.plugins]);
    const thread = [...idle.keys()].find((each) => each.#key === key) ?? new SimulationThread(plugins, key);
    clearTimeout(idle.get(thread));
    idle.delete(thread);
    thread.#worker.ref();
    return thread;
  }

  private constructor(plugins: readonly string[], key: string) {
    this.#key = key;
    const workerData: ThreadData = { plugins, shared: this.#shared };
    this.#worker = new Worker(modulePath('orchestrator/cli/run/simulation-thread.ts'), { workerData })
      .on('message', (answer: ThreadAnswer) => this.#answered(answer))
      // What ended the thread will happen again in the main thread, which reports it, unless memory was short.
      .on('error', () => undefined)
      .on('exit', () => {
        this.#hasEnded = true;
        this.#answered(null);
      });
    this.ready = new Promise((resolve) => {
      this.#answered = (answer) => {
        if (answer !== null) resolve();
      };
    });
  }

  async run(job: ThreadJob, watch: Watch): ReturnType<Lane> {
    if (this.#hasEnded) return null;
    this.#isBusy = true;
    this.#shared.fill(0);
    const polling = setInterval(() => {
      if (watch.isStopped()) Atomics.store(this.#shared, STOP, 1);
      watch.progress(Atomics.load(this.#shared, PROGRESS) / 1000);
    }, POLL_MS);
    const answer = await new Promise<ThreadAnswer | null>((resolve) => {
      this.#answered = resolve;
      // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread has no origin
      this.#worker.postMessage(job);
    });
    clearInterval(polling);
    this.#isBusy = false;
    if (answer === null || 'ready' in answer) return null;
    if ('refused' in answer) throw new LabError(answer.refused.code, answer.refused.message, answer.refused.hint);
    if ('bug' in answer) throw answer.bug;
    // The plans of a command share most of their parts, and the copy would not.
    return { record: { ...answer.record, summary: { ...answer.record.summary, plan: job.plan } }, views: [] };
  }

  /** Keeps it for the next batch. It does not keep the process alive. */
  release(): void {
    if (this.#isBusy || this.#hasEnded) return this.end();
    this.#worker.unref();
    idle.set(this, setTimeout(() => this.end(), IDLE_MS).unref());
  }

  end(): void {
    idle.delete(this);
    void this.#worker.terminate();
  }
}
