// Runs one plan in a folder of its own, which gets its plan, events and results.

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { named, type Registry, subjectOf } from '../../builtins.ts';
import { judge } from '../../judge.ts';
import type { Plan, Runner, Sink } from '../../kinds.ts';
import type { RunRecord } from '../../report/record/run-record.ts';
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
import type { Report } from '../shared/progress.ts';
import { recorderOf } from '../shared/report-page.ts';
import { toStderr } from '../shared/terminal.ts';

export type PlanSetting = {
  /** The folder above those of the runs. */
  readonly results: string;
  readonly registry: Registry;
  /** The sinks besides `files`, which every run writes to. */
  readonly sinks: readonly Sink[];
  readonly environment: Environment;
  readonly stop: Stop;
  /** As --machines has them. */
  readonly machines?: string | undefined;
  /** The start-up time of the first run includes that of the command. */
  readonly isFirst?: boolean;
};
export type Ran = { readonly record: RunRecord; readonly views: readonly View[] };

export function runPlan(plan: Plan, runner: Runner, setting: PlanSetting, progress: Report): Promise<Ran> {
  const folder = runFolder(setting.results, plan);
  return runInFolder(folder, () => withSwap((swap) => record(plan, runner, setting, progress, swap), folder));
}

/** What a run emitted before it failed or was interrupted is kept, marked as partial. */
async function record(
  plan: Plan,
  runner: Runner,
  { results, registry, sinks, environment, stop, machines, isFirst = false }: PlanSetting,
  progress: Report,
  swap: Swap,
): Promise<Ran> {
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
  return { views: sink.views(), record: recorder.finish(summary, measuredOn) };
}

function processUptimeMs(): number {
  return 1_000 * process.uptime();
}

const warned = new Set<string>();

/** A warning that holds for every run is printed once. */
export function warnOnce(text: string): void {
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
