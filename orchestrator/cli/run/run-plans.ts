// Runs the plans of one runner: simulated ones on all cores, real ones one after the other.

import type { Plan, Runner, Summary } from '../../kinds.ts';
import type { RunRecord } from '../../report/record/run-record.ts';
import { keepHeapSmall } from '../../runners/heap.ts';
import type { View } from '../../runners/sinks/open.ts';
import { type Report, showProgress } from '../shared/progress.ts';
import { type ParallelSetting, simulateAll } from './parallel.ts';
import { type Ran, runPlan } from './run-plan.ts';

/** What the runs of a command share. */
export type RunSetting = ParallelSetting & {
  readonly json: boolean;
  /** The experiment, where several run: progress names it, and is told only of long runs. */
  readonly partOf?: string;
};
/** The runs that have ended, in order. */
export type Finished = {
  readonly summaries: Summary[];
  readonly records: RunRecord[];
  readonly views: View[];
};

/** Adds each run to `finished` when it ends, so that a failure later on loses none. */
export async function runPlans(
  plans: readonly Plan[],
  runner: Runner,
  setting: RunSetting,
  finished: Finished = { summaries: [], records: [], views: [] },
): Promise<Finished> {
  keepHeapSmall(plans);
  const keep = ({ record, views }: Ran): void => {
    finished.views.push(...views);
    finished.records.push(record);
    finished.summaries.push(record.summary);
  };
  const isLive = process.stdout.isTTY && !setting.json;
  const title = `${setting.partOf === undefined ? '' : `${setting.partOf}: `}${runner.name}`;
  if (runner.name === 'sim' && plans.length > 1) {
    const run = (report: Report) => simulateAll(plans, runner, setting, keep, report);
    await showProgress([{ title, run }], isLive, true);
    return finished;
  }
  const isRepeated = (label: string) => plans.filter((plan) => plan.label === label).length > 1;
  const steps = plans.map((plan) => ({
    title: `${title} ${plan.label}${isRepeated(plan.label) ? ` (repetition ${plan.repetition})` : ''}`,
    run: async (report: Report) => {
      if (setting.stop.requested) return;
      keep(await runPlan(plan, runner, { ...setting, isFirst: finished.summaries.length === 0 }, report));
    },
  }));
  await showProgress(steps, isLive, setting.partOf !== undefined);
  return finished;
}
