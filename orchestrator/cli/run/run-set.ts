// `lab run FOLDER`: runs all experiments of a folder one after the other, and says in one table which protocol passed
// which. What a runner or a protocol cannot do is left out, and named.

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { EXIT, LabError } from '../../errors.ts';
import type { Choice, Experiment } from '../../experiment/experiment.ts';
import { wrapped } from '../../format/text.ts';
import { exitCodeOf } from '../../judge.ts';
import type { Plan, Runner, Summary } from '../../kinds.ts';
import type { ExperimentSummary } from '../../report/experiment-summary.ts';
import { renderDurability } from '../../report/terminal/durability-lines.ts';
import { renderNotes, renderWarnings } from '../../report/terminal/run-notes.ts';
import { isPassed, outcomeOf, setTable } from '../../report/terminal/set-table.ts';
import type { Plugins } from '../../runners/plugins/load.ts';
import { readEnvironment } from '../../runners/results/environment.ts';
import { createResultsFolder } from '../../runners/results/results-folder.ts';
import { checkSystems } from '../../runners/systems/software.ts';
import type { Stop } from '../shared/flags.ts';
import { printJson } from '../shared/output.ts';
import { PAGE, writePage } from '../shared/report-page.ts';
import { terminalColumns, toStderr, toStdout } from '../shared/terminal.ts';
import { chosenRunners, chosenShapers, chosenSinks } from './choose.ts';
import { checkConditions } from './equal-conditions.ts';
import type { RunFlags } from './flag-types.ts';
import { planOn } from './plans.ts';
import { readExperiment } from './read-experiment.ts';
import { type Finished, runPlans, type RunSetting } from './run-plans.ts';
import { needsKernel } from './runner-for-systems.ts';
import { saveExperiment } from './save-experiment.ts';

type Asked = {
  readonly folder: string;
  /** Protocols and systems that run in place of those of the experiments. */
  readonly names: readonly string[];
  readonly plugins: Plugins;
  readonly given: RunFlags;
  readonly stop: Stop;
};
type LeftOut = { readonly experiment: string; readonly protocol: string; readonly because: string };
type Planned = {
  readonly name: string;
  /** For each runner. */
  readonly plans: readonly (readonly Plan[])[];
  readonly leftOut: readonly LeftOut[];
  readonly warnings: readonly string[];
};
/** page: null where no run has ended. */
type Ran = { readonly document: Document; readonly page: string | null };
type Document = Pick<ExperimentSummary, 'experiment' | 'groups' | 'agreements'> & {
  readonly summaries: readonly Summary[];
};

/** Returns the exit code. */
export async function runSet({ folder, names, plugins, given, stop }: Asked): Promise<number> {
  const flags = { ...given, on: given.on ?? 'sim' };
  for (const flag of ['attach', 'virtualTime', 'open'] as const)
    if (flags[flag])
      throw new LabError(
        'bad-command-line',
        `--${flag === 'virtualTime' ? 'virtual-time' : flag} is for one experiment, and ${folder} is a folder`,
        'run its experiments one by one',
      );
  const { registry } = plugins;
  const runners = chosenRunners(flags, plugins);
  const experiments = filesIn(folder).map((file) => readExperiment([file, ...names], flags, registry));
  const shapers = await chosenShapers(runners, flags.shaper, experiments.some(needsKernel));
  const planned = experiments.map((experiment) => planEach(experiment, runners, shapers, flags));
  const all = planned.flatMap(({ plans }) => plans.flat());
  const leftOut = planned.flatMap((each) => each.leftOut);
  if (all.length === 0)
    throw new LabError('not-supported', `nothing of ${folder} can run: ${leftOut[0]?.because}`, 'see lab list');
  await checkSystems(all, flags.machines);
  for (const line of new Set(planned.flatMap(({ warnings }) => warnings))) toStderr(`${line}\n`);
  const results = createResultsFolder(flags.out, folder.replace(/\/+$/, '').replace(/^.*\//, ''));
  const setting = {
    registry,
    plugins: flags.plugin,
    sinks: chosenSinks(flags, registry),
    environment: await readEnvironment(plugins.modules),
    stop,
    json: flags.json,
    machines: flags.machines,
  };
  const columns = [...new Set([...all, ...leftOut].map((each) => ('label' in each ? each.label : each.protocol)))];
  const table = setTable(
    planned.map(({ name }) => name),
    columns,
  );
  if (!flags.json) toStdout(`${table.head}\n`);
  const ran: Ran[] = [];
  for (const { name, plans } of planned) {
    if (stop.requested || plans.flat().length === 0) continue;
    const one = await runOne(name, plans, runners, {
      ...setting,
      partOf: name,
      results: createResultsFolder(results, name),
    });
    ran.push(one);
    const cells = columns.map((label) => outcomeOf(one.document.summaries.filter(({ plan }) => plan.label === label)));
    if (!flags.json) toStdout(`${table.row(name, cells)}\n`);
  }
  if (flags.json) printJson<'run'>({ folder, experiments: ran.map(({ document }) => document), leftOut });
  else toStdout(`${textBelow(ran, leftOut)}\nresults: ${results}\n`);
  if (stop.requested) {
    toStderr('interrupted: what is there covers a part of the experiments\n');
    return EXIT.interrupted;
  }
  return exitCodeOf(ran.flatMap(({ document }) => document.summaries));
}

function filesIn(folder: string): readonly string[] {
  const files = readdirSync(folder)
    .filter((name) => /\.ya?ml$/.test(name))
    .sort();
  if (files.length > 0) return files.map((name) => join(folder, name));
  throw new LabError('bad-command-line', `${folder} has no experiments`, 'give a folder of .yaml files');
}

/** Each protocol is planned alone, so that one that cannot take part does not stop the others. */
function planEach(
  experiment: Experiment,
  runners: readonly Runner[],
  shapers: Awaited<ReturnType<typeof chosenShapers>>,
  flags: RunFlags,
): Planned {
  if (experiment.search !== null)
    throw new LabError('bad-command-line', `${experiment.file} is a search`, 'run it alone: lab run FILE');
  const leftOut: LeftOut[] = [];
  const plans: Plan[][] = runners.map(() => []);
  for (const { label } of experiment.variants[0]?.settings.protocols ?? []) {
    try {
      const planned = planOn(runners, shapers, only(experiment, label), null, flags).plans;
      for (const [index, some] of planned.entries()) plans[index]?.push(...some);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      leftOut.push({ experiment: experiment.name, protocol: label, because: error.message });
    }
  }
  const { name } = experiment;
  try {
    const permission = { isRunnerChosen: true, kernelRemedy: null };
    return { name, plans, leftOut, warnings: plans.flatMap((some) => checkConditions(some, permission)) };
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    const systems = new Set(plans.flat().flatMap(({ system, label }) => (system === undefined ? [] : [label])));
    for (const protocol of systems) leftOut.push({ experiment: name, protocol, because: error.message });
    return { name, plans: plans.map((some) => some.filter(({ label }) => !systems.has(label))), leftOut, warnings: [] };
  }
}

function only(experiment: Experiment, label: string): Experiment {
  const isIt = (choice: Choice) => choice.label === label;
  return {
    ...experiment,
    variants: experiment.variants.map((variant) => ({
      ...variant,
      settings: { ...variant.settings, protocols: variant.settings.protocols.filter(isIt) },
    })),
  };
}

async function runOne(
  name: string,
  plans: readonly (readonly Plan[])[],
  runners: readonly Runner[],
  setting: RunSetting,
): Promise<Ran> {
  const finished: Finished = { summaries: [], records: [], views: [] };
  for (const [index, runner] of runners.entries()) await runPlans(plans[index] ?? [], runner, setting, finished);
  const { summaries, records } = finished;
  const page = records.length === 0 ? null : writePage(join(setting.results, PAGE), records);
  const { experiment, groups, agreements } = saveExperiment(name, setting.results, summaries);
  return { document: { experiment, summaries, groups, agreements }, page };
}

/** What broke or has a warning, by experiment, and why something did not run. */
function textBelow(ran: readonly Ran[], leftOut: readonly LeftOut[]): string {
  const width = terminalColumns();
  const broken = ran.flatMap(({ document: { experiment, summaries }, page }) => {
    const failed = summaries.filter((summary) => !isPassed(summary));
    const notes = [renderNotes(failed, width, false), renderWarnings(summaries.filter(isPassed), width)];
    const text = notes.filter((note) => note !== '').join('\n');
    return text === '' && failed.length === 0 ? [] : [`\n${experiment}\n${text}\nreport   ${page}\n`];
  });
  const reasons = new Map<string, string[]>();
  for (const { experiment, protocol, because } of leftOut) {
    const reason = `${experiment}: ${because}`;
    reasons.set(reason, [...(reasons.get(reason) ?? []), protocol]);
  }
  const left = [...reasons].map(
    ([reason, labels]) => `${wrapped(`left out ${labels.join(', ')} of ${reason}`, width)}\n`,
  );
  const all = ran.flatMap(({ document }) => document.summaries);
  const durability = renderDurability(all, width);
  const safety = durability === '' ? [] : [`\n${durability}\n`];
  return [...broken, ...safety, ...(left.length === 0 ? [] : ['\n', ...left])].join('');
}
