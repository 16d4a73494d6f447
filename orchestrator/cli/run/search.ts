// `lab run` of an experiment with a search: tries one value after the other, for each protocol on each runner, and
// writes a map of where the targets hold. The runs of a value have folders like any others.

import { basename, join } from 'node:path';
import { EXIT, LabError } from '../../errors.ts';
import type { Experiment } from '../../experiment/experiment.ts';
import type { PlanRequest } from '../../experiment/plan.ts';
import { type Search, written } from '../../experiment/search.ts';
import { wrapped } from '../../format/text.ts';
import { isViolation } from '../../judge.ts';
import type { Plan, Runner, Summary } from '../../kinds.ts';
import { unitOf } from '../../metrics/names.ts';
import { summarizeExperiment } from '../../report/experiment-summary.ts';
import { renderSearchPage } from '../../report/page/search-page.ts';
import { EXPERIMENT_FILE } from '../../runners/results/read-run.ts';
import { BoundarySearch } from '../../studies/search/boundary.ts';
import {
  certaintyInWords,
  type Found,
  foundInWords,
  mapTable,
  searchCsv,
  targetsInWords,
} from '../../studies/search/found.ts';
import { plansAt } from '../../studies/search/plans.ts';
import { type JudgedPoint, judgePoint } from '../../studies/search/point.ts';
import type { Stop } from '../shared/flags.ts';
import { printJson, saveFile } from '../shared/output.ts';
import { openPage, PAGE } from '../shared/report-page.ts';
import { terminalColumns, toStderr, toStdout } from '../shared/terminal.ts';
import { runFolder, writeJson } from './run-plan.ts';

/** A runner, and how plans are made for it. */
export type SearchOn = { readonly runner: Runner; readonly request: PlanRequest };
export type SearchRun = {
  readonly experiment: Experiment;
  readonly search: Search;
  readonly on: readonly SearchOn[];
  /** The folder above those of the runs. */
  readonly results: string;
  readonly json: boolean;
  readonly open: boolean;
  /** Returns the summaries in the order of the plans; fewer when it was interrupted. */
  readonly run: (plans: readonly Plan[], runner: Runner) => Promise<readonly Summary[]>;
  readonly stop: Stop;
};

/** The search of an experiment, with the repetitions that the command line asks for; null: it has none. */
export function searchFor(
  { search }: Experiment,
  { repeat, load }: { readonly repeat?: number; readonly load?: string },
): Search | null {
  if (search !== null && load === 'both')
    throw new LabError(
      'bad-command-line',
      '--load both is two measurements, and a search judges one',
      'search with --load open, then with --load closed',
    );
  if (search === null || repeat === undefined) return search;
  return { ...search, repeat, runs: Math.max(search.runs, repeat * search.points) };
}

/** Plans both ends, so that a mistake shows before anything runs. Returns the plans of each runner. */
export function plansAtEnds({
  experiment,
  search,
  on,
}: Pick<SearchRun, 'experiment' | 'search' | 'on'>): readonly (readonly Plan[])[] {
  return on.map(({ request }) =>
    [search.low, search.high].flatMap((end) => plansAt(experiment, search, end, request, null)),
  );
}

/** Returns the exit code: `missed` when the targets hold nowhere or everywhere. */
export async function runSearch(run: SearchRun): Promise<number> {
  const { search, on, stop } = run;
  const found: Found[] = [];
  const summaries: Summary[] = [];
  for (const { runner, request } of on) {
    for (const { label } of run.experiment.variants[0]?.settings.protocols ?? []) {
      if (stop.requested) break;
      const one = await searchLabel(run, { runner, request }, label, summaries);
      found.push(one);
      if (!run.json) toStdout(`${renderFound(search, one)}\n\n`);
    }
  }
  writeResults(run, found, summaries);
  if (stop.requested) {
    toStderr('interrupted: what is there covers a part of the search\n');
    return EXIT.interrupted;
  }
  if (summaries.some(({ verdicts }) => verdicts.some(isViolation))) return EXIT.claimViolated;
  return found.every(({ outcome }) => outcome === 'boundary') ? EXIT.ok : EXIT.missed;
}

async function searchLabel(
  { experiment, search, run, stop }: SearchRun,
  { runner, request }: SearchOn,
  label: string,
  summaries: Summary[],
): Promise<Found> {
  const boundary = new BoundarySearch(search);
  const points = new Map<number, JudgedPoint>();
  for (let value = boundary.next(); value !== null && !stop.requested; value = boundary.next()) {
    const done = await run(plansAt(experiment, search, value, request, label), runner);
    if (stop.requested || done.length < search.repeat) break;
    summaries.push(...done);
    const point = judgePoint(search, done);
    points.set(value, point);
    boundary.judge(value, point.holds);
    const [held, unknown] = [true, null].map((wanted) => point.holds.filter((one) => one === wanted).length);
    toStderr(
      `${label} on ${runner.name}: ${written(search, value)}: ${held} of ${done.length} runs ` +
        `hold${unknown === 0 ? '' : `, ${unknown} have no value`} (${points.size * search.repeat} of at most ` +
        `${search.runs} runs)\n`,
    );
  }
  const result = boundary.result();
  return {
    ...result,
    label,
    runner: runner.name,
    points: result.points.map((judged) => {
      const { figures = {}, wrong = [], doubts = [] } = points.get(judged.value) ?? {};
      return { ...judged, figures, wrong, doubts };
    }),
  };
}

function renderFound(search: Search, found: Found): string {
  const [answer, ...remarks] = foundInWords(search, found);
  return [
    `${found.label} on ${found.runner}: ${answer}`,
    mapTable(search, found),
    ...remarks.map((text) => `  ${text}`),
  ].join('\n');
}

function writeResults(
  { experiment: { name }, search, results, json, open }: SearchRun,
  found: readonly Found[],
  summaries: readonly Summary[],
): void {
  const runs = new Map(summaries.map((summary) => [basename(runFolder(results, summary.plan)), summary]));
  const document = { version: 1, experiment: name, search, found };
  writeJson(join(results, EXPERIMENT_FILE), summarizeExperiment(name, runs));
  writeJson(join(results, 'search.json'), document);
  saveFile(join(results, 'search.csv'), searchCsv(search, found));
  const page = join(results, PAGE);
  saveFile(page, renderSearchPage(name, search, found));
  if (json) printJson<'run'>(document);
  else {
    const target = targetsInWords(search.hold, (metric) => unitOf(metric) ?? '');
    const columns = terminalColumns();
    const lines = [`target: ${target}`, certaintyInWords(search.repeat)].map((line) => wrapped(line, columns, 2));
    toStdout(`${lines.join('\n')}\nresults: ${results}\n`);
  }
  (json ? process.stderr : process.stdout).write(`report: ${page}\n`);
  if (open) openPage(page);
}
