// Runs plans one after the other. Each run has a folder of its own, with its plan, events and results.

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { named, type Registry, subjectOf } from '../../builtins.ts';
import { judge } from '../../judge.ts';
import type { Plan, Runner, Sink, Summary } from '../../kinds.ts';
import type { RunRecord } from '../../report/record/run-record.ts';
import { keepHeapSmall } from '../../runners/heap.ts';
import type { Environment } from '../../runners/results/environment.ts';
import { runInFolder } from '../../runners/results/results-folder.ts';
import { StartUpWatch, wordsOfStartUp } from '../../runners/run/start-up.ts';
import { openSinks, type View } from '../../runners/sinks/open.ts';
import { withSwap } from '../../runners/swap-file.ts';
import { softwareOf } from '../../runners/systems/software.ts';
import type { Swap } from '../../spool/spool.ts';
import type { Stop } from '../shared/flags.ts';
import { tellNow } from '../shared/notice.ts';
import { saveFile } from '../shared/output.ts';
import { type Report, showProgress } from '../shared/progress.ts';
import { recorderOf } from '../shared/report-page.ts';
import { toStderr } from '../shared/terminal.ts';

/** What the runs of a command share. */
export type RunSetting = {
  /** The folder above those of the runs. */
  readonly results: string;
  readonly registry: Registry;
  /** The sinks besides `files`, which every run writes to. */
  readonly sinks: readonly Sink[];
  readonly environment: Environment;
  readonly stop: Stop;
  readonly json: boolean;
  /** As --machines has them. */
  readonly machines?: string | undefined;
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
  keepHeapSmall();
  const isRepeated = (label: string) => plans.filter((plan) => plan.label === label).length > 1;
  const before = setting.partOf === undefined ? '' : `${setting.partOf}: `;
  const steps = plans.map((plan) => ({
    title: `${before}${runner.name} ${plan.label}${isRepeated(plan.label) ? ` (repetition ${plan.repetition})` : ''}`,
    run: async (report: Report) => {
      if (setting.stop.requested) return;
      const folder = runFolder(setting.results, plan);
      await runInFolder(folder, () =>
        withSwap((swap) => runPlan(plan, runner, setting, finished, report, swap), folder),
      );
    },
  }));
  await showProgress(steps, process.stdout.isTTY && !setting.json, setting.partOf !== undefined);
  return finished;
}

/** What a run emitted before it failed or was interrupted is kept, marked as partial. */
async function runPlan(
  plan: Plan,
  runner: Runner,
  { results, registry, sinks, environment, stop, machines }: RunSetting,
  finished: Finished,
  progress: Report,
  swap: Swap,
): Promise<void> {
  const folder = runFolder(results, plan);
  mkdirSync(folder);
  writeJson(join(folder, 'plan.json'), plan);
  const software = await softwareOf(plan, machines);
  let measuredOn: Environment = software === null ? environment : { ...environment, software };
  const note = (facts: Partial<Environment>): void => {
    measuredOn = { ...measuredOn, ...facts };
    writeJson(join(folder, 'environment.json'), measuredOn);
  };
  const began = (unixMs: number): void => note({ startedAt: new Date(unixMs).toISOString() });
  const isFirst = finished.summaries.length === 0;
  const watch = new StartUpWatch(isFirst ? 0 : processUptimeMs(), processUptimeMs());
  if (sinks.length > 0) note({ sinks: sinks.map(({ name }) => name) });
  // Simulated time begins here. Where time is real, the runner calls again when the run begins.
  began(Date.now());
  const sink = await openSinks(sinks, plan, folder, warnOnce, tellNow);
  const judgement = judge(plan, {
    protocol: subjectOf(plan, registry),
    workload: named(registry.workloads, plan.load.workload, 'workload'),
    checks: registry.checks,
    swap,
  });
  const recorder = recorderOf(plan, registry.protocols, swap);
  let isWhole = false;
  try {
    await runner.run(plan, {
      folder,
      stop,
      progress,
      began,
      ranOn: (machine) => note({ ...machine, byAgent: true }),
      reached: (phase) => watch.reached(phase, processUptimeMs()),
      ...(sink.live === undefined ? {} : { live: sink.live }),
      emit: (event) => {
        sink.write(event);
        watch.observe(event);
        judgement.observe(event);
        recorder.observe(event);
      },
    });
    // A check of a plug-in may throw here. The run is then kept as a partial one.
    if (!stop.requested) judgement.finish(false);
    isWhole = !stop.requested;
    const startUp = watch.finish();
    if (startUp !== null) {
      note({ startUp });
      progress(wordsOfStartUp(startUp), 1);
    }
  } finally {
    if (!isWhole) await sink.close(judgement.finish(true));
  }
  const summary = judgement.finish(!isWhole);
  if (isWhole) await sink.close(summary);
  finished.views.push(...sink.views());
  finished.records.push(recorder.finish(summary, measuredOn));
  finished.summaries.push(summary);
}

function processUptimeMs(): number {
  return 1_000 * process.uptime();
}

const warned = new Set<string>();

/** A warning that holds for every run is printed once. */
function warnOnce(text: string): void {
  if (!warned.has(text)) toStderr(`${text}\n`);
  warned.add(text);
}

/** The schema of experiments allows no label that is unsafe in a path, and a sweep adds nothing unsafe. */
export function runFolder(results: string, plan: Plan): string {
  return join(results, `${plan.label}-${plan.runner}-${plan.repetition}`);
}

export function writeJson(path: string, value: unknown): void {
  saveFile(path, `${JSON.stringify(value, null, 2)}\n`);
}
