// Runs plans in the simulator, in as many processes as there are cores. Results are in the order of the plans.

import { LabError } from '../../errors.ts';
import type { Plan } from '../../kinds.ts';
import type { Value } from '../../studies/gate/figures.ts';
import { processesFor, startWorker } from '../processes/workers.ts';

export type Run = {
  readonly figures: { readonly [name: string]: Value };
  /** The violated claims, with the reason. */
  readonly violated: readonly string[];
  /** Why the run does not count as a measurement. */
  readonly invalid: readonly string[];
  /** Those of these reasons that earlier versions did not have. */
  readonly newlyInvalid: readonly string[];
  /** For each leader that a fault took, the time until the next one, in ms; null: it was not replaced. */
  readonly electionsMs: readonly (number | null)[];
};
export type WorkerLine =
  | Run
  | { readonly bug: string }
  | { readonly refused: Pick<LabError, 'code' | 'message' | 'hint'> };

export interface Pool {
  /** Returns null when interrupted. */
  run(
    plans: readonly Plan[],
    stop: { readonly requested: boolean },
    done: (count: number) => void,
  ): Promise<readonly Run[] | null>;
  close(): void;
}

function answered(line: WorkerLine, { id, seed }: Plan): Run {
  if ('refused' in line)
    throw new LabError(line.refused.code, `${id} under seed ${seed}: ${line.refused.message}`, line.refused.hint);
  if (!('bug' in line)) return line;
  const error = new Error(`${id} under seed ${seed}: ${line.bug.split('\n')[0]}`);
  error.stack = line.bug;
  throw error;
}

/** plugins: absolute paths. */
export function openPool(jobs: number, plugins: readonly string[]): Pool {
  const workers = Array.from({ length: processesFor(jobs) }, (_, index) =>
    startWorker<Plan, WorkerLine>(`simulator ${index + 1}`, 'orchestrator/runners/simulations/worker.ts', plugins),
  );
  return {
    async run(plans, stop, done) {
      const runs: Run[] = [];
      let next = 0;
      let count = 0;
      await Promise.all(
        workers.map(async ({ ask }) => {
          for (let index = next++; index < plans.length && !stop.requested; index = next++) {
            const plan = plans[index] as Plan;
            runs[index] = answered(await ask(plan), plan);
            done(++count);
          }
        }),
      );
      return count === plans.length ? runs : null;
    },
    close() {
      for (const { child } of workers) child.closeInput();
    },
  };
}
