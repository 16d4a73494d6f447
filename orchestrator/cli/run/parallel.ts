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
  const { results, plugins, sinks, stop } = setting;
  const environment =
    sinks.length === 0 ? setting.environment : { ...setting.environment, sinks: sinks.map(({ name }) => name) };
  const queue = new PlanQueue(plans);
  const isStopped = (index: number) => stop.requested || index > queue.failedAt;
  const folderOf = (index: number) => runFolder(results, plans[index] as Plan);
  const remove = (index: number) => rmSync(folderOf(index), { recursive: true, force: true });
  const work = async (lane: Lane, between?: () => Promise<void>): Promise<void> => {
    for (let index; !stop.requested && (index = queue.take()) !== undefined; await between?.()) {
      const taken = index;
      try {
        const watch = { isStopped: () => isStopped(taken), progress: (share: number) => queue.advance(taken, share) };
        const ran = await lane(plans[taken] as Plan, watch);
        if (ran === null) {
          remove(taken);
          return queue.putBack(taken);
        }
        queue.end(taken, ran);
      } catch (error) {
        queue.fail(taken, error);
      }
    }
  };
  let madeSeconds = Date.now() / 1000;
  const deliver = async (ended: Iterable<Ran>): Promise<void> => {
    for (const { record } of ended) {
      const { summary } = record;
      const folder = runFolder(results, summary.plan);
      // Commands that read results order the runs by this time.
      madeSeconds += 1e-5;
      utimesSync(join(folder, 'plan.json'), madeSeconds, madeSeconds);
      keep({ record, views: await copyRun(sinks, summary, folder, warnOnce) });
    }
  };
  const here: Lane = (plan, watch) => {
    const own = {
      get requested() {
        return watch.isStopped();
      },
    };
    return runPlan(plan, runner, { ...setting, environment, sinks: [], stop: own }, (_, share) =>
      watch.progress(share),
    );
  };

  const others: SimulationThread[] = [];
  const working = new Set<Promise<void>>();
  const start = (): void => {
    for (let count = Math.min(threads - 1, queue.waiting); count > 0; count--) {
      const thread = SimulationThread.take(plugins, setting);
      others.push(thread);
      void thread.ready.then(() => {
        if (!others.includes(thread)) return;
        const done = work((plan, watch) => thread.run({ plan, results, environment }, watch));
        working.add(done);
        void done.then(() => working.delete(done));
      });
    }
  };
  const starting = setTimeout(start, SimulationThread.hasIdle() ? 0 : aloneMs);
  const ticking = setInterval(() => {
    report(`${queue.ended} of ${plans.length} runs`, queue.share);
    if (others.length > 0 && isMemoryShort()) others.pop()?.end();
  }, TICK_MS);
  try {
    do {
      if (working.size > 0 && (queue.waiting === 0 || stop.requested)) await Promise.race(working);
      await work(here, () => deliver(queue.inOrder()));
      await deliver(queue.inOrder());
    } while (working.size > 0 || (queue.waiting > 0 && !stop.requested));
    await deliver(queue.rest());
  } finally {
    clearTimeout(starting);
    clearInterval(ticking);
    for (const thread of others.splice(0)) thread.release();
  }
  if (queue.failedAt === Infinity) return;
  for (let index = queue.failedAt + 1; index < plans.length; index++) remove(index);
  throw queue.error;
}

/** Which plans wait, run and have ended, by their index. */
class PlanQueue {
  /** The first plan that failed. Those after it do not count. */
  failedAt = Infinity;
  error: unknown;
  ended = 0;
  readonly #plans: readonly Plan[];
  #waiting: number[];
  /** How much of each running plan is done. */
  readonly #shares = new Map<number, number>();
  readonly #results = new Map<number, Ran>();
  #delivered = 0;

  constructor(plans: readonly Plan[]) {
    this.#plans = plans;
    this.#waiting = [...plans.keys()];
  }

  get waiting(): number {
    return this.#waiting.length;
  }

  get share(): number {
    return [...this.#shares.values()].reduce((sum, share) => sum + share, this.ended) / this.#plans.length;
  }

  take(): number | undefined {
    return this.#waiting.shift();
  }

  putBack(index: number): void {
    this.#shares.delete(index);
    if (index < this.failedAt) this.#waiting = [index, ...this.#waiting].sort((a, b) => a - b);
  }

  advance(index: number, share: number): void {
    this.#shares.set(index, share);
  }

  end(index: number, ran: Ran): void {
    this.#shares.delete(index);
    this.#results.set(index, ran);
    this.ended++;
  }

  fail(index: number, error: unknown): void {
    this.#shares.delete(index);
    if (index > this.failedAt) return;
    this.failedAt = index;
    this.error = error;
    this.#waiting = this.#waiting.filter((each) => each < index);
  }

  /** The new results up to the first plan that has none yet. */
  *inOrder(): Generator<Ran> {
    for (let ran; (ran = this.#results.get(this.#delivered)) !== undefined; yield ran) this.#delivered++;
  }

  /** Those behind a plan that Ctrl-C kept from running again. */
  rest(): readonly Ran[] {
    return [...this.#results]
      .filter(([index]) => index >= this.#delivered && index < this.failedAt)
      .sort(([a], [b]) => a - b)
      .map(([, ran]) => ran);
  }
}
