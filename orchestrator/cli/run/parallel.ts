// Simulates plans on all cores: in this thread, and in one more for each other core. The outcome is that of running
// them one after the other. Results arrive in the order of the plans, the first failure in that order ends the command
// and nothing after it stays, and sinks get one run after the other, in this thread.

import { rmSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import type { Plan, Runner } from '../../kinds.ts';
import { memoryBytes, processesFor } from '../../runners/processes/workers.ts';
import { copyRun } from '../../runners/sinks/open.ts';
import type { Report } from '../shared/progress.ts';
import { type Lane, SimulationThread } from './lanes.ts';
import { PlanQueue } from './plan-queue.ts';
import { type PlanSetting, type Ran, runFolder, runPlan, warnOnce } from './run-plan.ts';

export type ParallelSetting = PlanSetting & {
  /** As --plugin has them. */
  readonly plugins: readonly string[];
};
export type Resources = {
  /** With this one. */
  readonly threads: number;
  /** How long this thread works alone. A new one takes about this long to load the lab. */
  readonly aloneMs: number;
  readonly isMemoryShort: () => boolean;
};

const TICK_MS = 100;
/** Of the memory of the machine. Above it a thread is ended, and another one repeats its run later. */
const MOST_MEMORY = 0.5;

function resourcesFor(plans: number): Resources {
  const mostBytes = MOST_MEMORY * memoryBytes();
  return { threads: processesFor(plans), aloneMs: 300, isMemoryShort: () => process.memoryUsage.rss() > mostBytes };
}

/** keep: is called for each run that ended, in the order of the plans. */
export async function simulateAll(
  plans: readonly Plan[],
  runner: Runner,
  setting: ParallelSetting,
  keep: (ran: Ran) => void,
  report: Report,
  { threads, aloneMs, isMemoryShort }: Resources = resourcesFor(plans.length),
): Promise<void> {
  const batch = new Batch(plans, setting, keep);
  const { queue } = batch;
  const starting = setTimeout(() => batch.addThreads(threads - 1), SimulationThread.hasIdle() ? 0 : aloneMs);
  const ticking = setInterval(() => {
    report(`${queue.ended} of ${plans.length} runs`, queue.share);
    if (isMemoryShort()) batch.threads.pop()?.end();
  }, TICK_MS);
  try {
    await batch.run(runner);
  } finally {
    clearTimeout(starting);
    clearInterval(ticking);
    for (const thread of batch.threads.splice(0)) thread.release();
  }
}

class Batch {
  readonly queue: PlanQueue;
  /** Those besides this one. */
  readonly threads: SimulationThread[] = [];
  readonly #plans: readonly Plan[];
  readonly #setting: ParallelSetting;
  readonly #keep: (ran: Ran) => void;
  readonly #working = new Set<Promise<void>>();
  #madeSeconds = Date.now() / 1000;

  constructor(plans: readonly Plan[], setting: ParallelSetting, keep: (ran: Ran) => void) {
    const sinks = setting.sinks.map(({ name }) => name);
    this.queue = new PlanQueue(plans);
    this.#plans = plans;
    this.#setting = sinks.length === 0 ? setting : { ...setting, environment: { ...setting.environment, sinks } };
    this.#keep = keep;
  }

  /** Works in this thread until all threads are done. */
  async run(runner: Runner): Promise<void> {
    const { queue } = this;
    const here: Lane = (plan, { isStopped, progress }) => {
      const stop = {
        get requested() {
          return isStopped();
        },
      };
      return runPlan(plan, runner, { ...this.#setting, sinks: [], stop }, (_, share) => progress(share));
    };
    const hasWork = () => queue.waiting > 0 && !this.#setting.stop.requested;
    while (hasWork() || this.#working.size > 0) {
      await (hasWork() ? this.#runNext(here) : Promise.race(this.#working));
      await this.#deliver(queue.inOrder());
    }
    await this.#deliver(queue.rest());
    if (queue.failedAt === Infinity) return;
    for (const plan of this.#plans.slice(queue.failedAt + 1)) this.#remove(plan);
    throw queue.error;
  }

  addThreads(most: number): void {
    for (let count = Math.min(most, this.queue.waiting); count > 0; count--) {
      const thread = SimulationThread.take(this.#setting.plugins, this.#setting);
      this.threads.push(thread);
      void thread.ready.then(() => {
        const done = this.#workIn(thread).finally(() => this.#working.delete(done));
        this.#working.add(done);
      });
    }
  }

  async #workIn(thread: SimulationThread): Promise<void> {
    const { results, environment } = this.#setting;
    const lane: Lane = (plan, watch) => thread.run({ plan, results, environment }, watch);
    for (let goesOn = true; goesOn && this.threads.includes(thread);) goesOn = await this.#runNext(lane);
  }

  /** Returns false when nothing is left for this lane to do. */
  async #runNext(lane: Lane): Promise<boolean> {
    const { queue } = this;
    const { stop } = this.#setting;
    const index = stop.requested ? undefined : queue.take();
    if (index === undefined) return false;
    const plan = this.#plans[index] as Plan;
    try {
      const ran = await lane(plan, {
        isStopped: () => stop.requested || index > queue.failedAt,
        progress: (share) => queue.advance(index, share),
      });
      if (ran === null) {
        this.#remove(plan);
        queue.putBack(index);
        return false;
      }
      queue.end(index, ran);
    } catch (error) {
      queue.fail(index, error);
    }
    return true;
  }

  async #deliver(ended: Iterable<Ran>): Promise<void> {
    for (const { record } of ended) {
      const folder = runFolder(this.#setting.results, record.summary.plan);
      // Commands that read results order the runs by this time.
      this.#madeSeconds += 1e-5;
      utimesSync(join(folder, 'plan.json'), this.#madeSeconds, this.#madeSeconds);
      this.#keep({ record, views: await copyRun(this.#setting.sinks, record.summary, folder, warnOnce) });
    }
  }

  #remove(plan: Plan): void {
    rmSync(runFolder(this.#setting.results, plan), { recursive: true, force: true });
  }
}
