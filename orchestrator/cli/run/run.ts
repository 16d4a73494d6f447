// `lab run`: plans an experiment for each runner, runs the plans, and prints one table of them all. The rows of a
// runner are printed before the next one begins.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { EXIT, LabError } from '../../errors.ts';
import { exitCodeOf } from '../../judge.ts';
import type { Plan, Runner } from '../../kinds.ts';
import { loadPlugins } from '../../runners/plugins/with-sinks.ts';
import { readEnvironment } from '../../runners/results/environment.ts';
import { createResultsFolder } from '../../runners/results/results-folder.ts';
import { comparedBy, linesOf } from '../../runners/sinks/open.ts';
import { checkSystems } from '../../runners/systems/software.ts';
import { isVirtualTime, runInVirtualTime } from '../../runners/virtual-time.ts';
import type { Stop } from '../shared/flags.ts';
import { tellNow } from '../shared/notice.ts';
import { printJson } from '../shared/output.ts';
import { openPage, PAGE, writePage } from '../shared/report-page.ts';
import { TablePrinter, textBelow } from '../shared/results-text.ts';
import { toStderr, toStdout } from '../shared/terminal.ts';
import { attachedFlags } from './attach.ts';
import { chosenRunners, chosenShapers, chosenSinks } from './choose.ts';
import { checkConditions } from './equal-conditions.ts';
import type { ChosenFlags, RunFlags } from './flag-types.ts';
import { planOn } from './plans.ts';
import { isFolder, readExperiment } from './read-experiment.ts';
import { type Finished, runPlans, type RunSetting } from './run-plans.ts';
import { runSet } from './run-set.ts';
import { type ChosenRunner, hasSystems, needsKernel, runnerForSystems } from './runner-for-systems.ts';
import { saveExperiment } from './save-experiment.ts';
import { runSearch, searchFor } from './search.ts';

/** The only runner whose processes wait for nothing outside their kernel. */
const IN_VIRTUAL_TIME = 'netns';

/** Returns the exit code. */
export async function runExperiment(targets: readonly string[], given: RunFlags, stop: Stop): Promise<number> {
  const plugins = await loadPlugins(given.plugin);
  const { registry } = plugins;
  const folder = targets.find((target) => isFolder(target, registry));
  if (folder !== undefined) {
    const names = targets.filter((target) => target !== folder);
    return runSet({ folder, names, plugins, given, stop });
  }
  const asked = readExperiment(targets, given, registry);
  const isOpen = !given.attach && given.on === undefined && hasSystems(asked);
  const found = isOpen ? await runnerForSystems(asked) : null;
  const flags = given.attach ? attachedFlags(asked, given) : withRunner(given, found);
  const experiment = given.attach ? readExperiment(targets, flags, registry) : asked;
  const runners = chosenRunners(flags, plugins);
  const search = searchFor(experiment, flags);
  const permission = { isRunnerChosen: given.on !== undefined, kernelRemedy: found?.remedy ?? null };
  if (flags.virtualTime && !isVirtualTime()) {
    // A mistake in the experiment shows here, before a kernel starts, which takes half a minute.
    const { plans } = planOn(runners, [], experiment, search, flags);
    for (const some of plans) checkConditions(some, permission);
    await checkSystems(plans.flat());
    if (found !== null) toStderr(`runs ${found.because}\n`);
    return startInVirtualTime(flags, stop);
  }
  const sinks = chosenSinks(flags, registry);
  // All plans are made before the first run begins.
  const shapers = await chosenShapers(runners, flags.shaper, needsKernel(experiment));
  const { on, plans } = orRemedy(
    () => planOn(runners, shapers, experiment, search, flags),
    () => planOn(chosenRunners({ on: 'netns' }, plugins), [{ shaper: 'tc' }], experiment, search, flags),
    permission.kernelRemedy,
  );
  const warnings = plans.flatMap((some) => checkConditions(some, permission));
  // A program that is missing shows here, before anything runs.
  await checkSystems(plans.flat(), flags.machines);
  if (found !== null && !isVirtualTime()) toStderr(`runs ${found.because}\n`);
  for (const line of new Set([...conditionsLine(plans.flat()), ...warnings])) toStderr(`${line}\n`);
  const results = createResultsFolder(flags.out, experiment.name);
  const environment = await readEnvironment(plugins.modules);
  const setting: RunSetting = {
    results,
    registry,
    plugins: given.plugin,
    sinks,
    environment,
    stop,
    json: flags.json,
    machines: flags.machines,
  };
  if (search !== null) {
    const run = async (some: readonly Plan[], runner: Runner) => (await runPlans(some, runner, setting)).summaries;
    return runSearch({ experiment, search, on, results, stop, json: flags.json, open: flags.open, run });
  }
  const finished: Finished = { summaries: [], records: [], views: [] };
  const table = flags.json ? null : new TablePrinter(plans.flat());
  const compared = plans.flat().length > 1 ? comparedBy(sinks, experiment.name, Date.now()) : [];
  for (const { line } of compared) tellNow(line);
  try {
    await runOnEach(runners, plans, setting, finished, table);
  } catch (error) {
    if (existsSync(results)) keepFinished(experiment.name, results, finished, flags);
    throw error;
  }
  printResults(experiment.name, results, finished, linesOf(finished.views, compared), flags);
  if (stop.requested) {
    toStderr('interrupted: what is there covers a part of the experiment\n');
    return EXIT.interrupted;
  }
  return exitCodeOf(finished.summaries);
}

function withRunner(flags: RunFlags, found: ChosenRunner | null): ChosenFlags {
  return {
    ...flags,
    on: found?.on ?? flags.on ?? 'sim',
    virtualTime: flags.virtualTime || found?.virtualTime === true,
  };
}

/** Where only the lack of netem makes planning fail, as for a partition of a system, the hint says how to get it. */
function orRemedy<T>(plan: () => T, planWithNetem: () => T, remedy: string | null): T {
  try {
    return plan();
  } catch (error) {
    if (remedy === null || !(error instanceof LabError)) throw error;
    planWithNetem();
    throw new LabError('machine-lacks', error.message, remedy, error);
  }
}

/** Shows how the flags were read, unless a sweep varies the conditions. Warnings name the exceptions. */
function conditionsLine(plans: readonly Plan[]): readonly string[] {
  const complete = plans.filter(({ unapplied }) => unapplied === undefined);
  const [only, ...others] = new Set(complete.map(({ network }) => network.conditions));
  return only === undefined || others.length > 0 ? [] : [`conditions: ${only}`];
}

async function runOnEach(
  runners: readonly Runner[],
  plans: readonly (readonly Plan[])[],
  setting: RunSetting,
  finished: Finished,
  table: TablePrinter | null,
): Promise<void> {
  for (const [index, runner] of runners.entries()) {
    const before = finished.summaries.length;
    try {
      await runPlans(plans[index] ?? [], runner, setting, finished);
    } finally {
      table?.print(finished.summaries.slice(before));
    }
    if (setting.stop.requested) return;
  }
}

/** What was measured before a failure is still worth a table and a page. */
function keepFinished(name: string, results: string, { summaries, records }: Finished, flags: RunFlags): void {
  if (!flags.json) toStdout(textBelow(summaries, flags.details));
  try {
    saveExperiment(name, results, summaries);
    if (records.length > 0) writePage(join(results, PAGE), records);
  } catch (error) {
    // The failure of the run is what counts, and on a full disk it is the same.
    if (!(error instanceof LabError)) throw error;
  }
  toStderr(`results: ${results}\n`);
}

function printResults(
  name: string,
  results: string,
  { summaries, records }: Finished,
  views: readonly string[],
  flags: RunFlags,
): void {
  const { groups, agreements } = saveExperiment(name, results, summaries);
  if (flags.json) printJson<'run'>({ experiment: name, summaries, groups, agreements });
  else toStdout(textBelow(summaries, flags.details));
  // With --json, stdout is one document, and the rest goes to stderr.
  const beside = flags.json ? process.stderr : process.stdout;
  for (const view of views) beside.write(`${view}\n`);
  if (records.length === 0) {
    beside.write(`results: ${results}\n`);
    return;
  }
  const page = writePage(join(results, PAGE), records);
  beside.write(`report: ${page}\n`);
  if (flags.open) openPage(page);
}

/** Refuses first what is impossible inside the kernel of virtual time. */
function startInVirtualTime({ on, open, out }: ChosenFlags, stop: Stop): Promise<number> {
  if (!on.split(',').some((name) => name.trim() === IN_VIRTUAL_TIME))
    throw new LabError(
      'bad-command-line',
      `--virtual-time is not for --on ${on}`,
      `it is for nodes in namespaces: --on ${IN_VIRTUAL_TIME}`,
    );
  if (open)
    throw new LabError(
      'bad-command-line',
      '--open cannot open a browser from inside the kernel of --virtual-time',
      'afterwards: lab report results/<folder> --open',
    );
  return runInVirtualTime(process.argv.slice(2), out, stop);
}
