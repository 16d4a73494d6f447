// Which runs of some folders are drawn. Whatever is left out is named.

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { LabError } from '../../errors.ts';
import { groupsOf, worldOf } from '../../format/groups.ts';
import type { Plan, Summary } from '../../kinds.ts';
import type { Outcome } from '../../metrics/commands.ts';
import { groupedBy, isInvalidByOverload, type PlottedRun } from '../../report/plots/plotted.ts';
import { protocolOf } from '../../report/plots/tidy-csv.ts';
import { readWholeRun } from '../../runners/results/manifest.ts';
import { findRuns, unreadable } from '../../runners/results/read-run.ts';
import { decodeSamples } from '../../sinks/run-files/samples.ts';
import { exclusionOf } from '../../studies/excluded-runs.ts';
import { finishedRuns } from '../shared/finished-runs.ts';
import { inOrder } from '../shared/report-page.ts';
import { toStderr } from '../shared/terminal.ts';

export type FoundRun = { readonly folder: string; readonly summary: Summary };

/**
 * A pattern such as results/name-* also finds earlier tries. Runs under other conditions are no repetitions of the
 * latest one, and a simulation that was made twice would narrow the intervals for nothing.
 */
export async function readLatest(folders: readonly string[]): Promise<readonly FoundRun[]> {
  const paths = new Set((await Promise.all(folders.map(findRuns))).flat());
  const found: FoundRun[] = [];
  for (const folder of finishedRuns(inOrder([...paths])))
    found.push({ folder, summary: (await readWholeRun(folder)).summary });
  const kept = groupedBy(found, ({ summary: { plan } }) => [plan.experiment, plan.label, worldOf(plan)]).flatMap(
    (runs) => {
      const latest = runs.at(-1) as FoundRun;
      const alike = runs.filter(({ summary }) => groupsOf([summary, latest.summary]).length === 1);
      return [
        ...new Map(
          alike.map((run) => [run.summary.plan.runner === 'sim' ? run.summary.plan.seed : run.folder, run]),
        ).values(),
      ];
    },
  );
  if (kept.length < found.length)
    toStderr(`left out ${found.length - kept.length} of ${found.length} runs: later ones take their place\n`);
  return kept;
}

export function plottedOf(found: readonly FoundRun[]): readonly PlottedRun[] {
  const differs = (part: (plan: Plan) => string) => new Set(found.map(({ summary }) => part(summary.plan))).size > 1;
  const parts = [protocolOf, ...[({ experiment }: Plan) => experiment, worldOf].filter(differs)];
  const plotted = found.flatMap(({ folder, summary }) => {
    const because = exclusionOf(isInvalidByOverload(summary) ? { ...summary, invalid: [] } : summary);
    if (because !== null) toStderr(`left out ${folder}: ${because}\n`);
    const series = parts.map((part) => part(summary.plan)).join(', ');
    return because === null ? { summary, series, outcomes: () => outcomesIn(folder, summary.plan) } : [];
  });
  if (plotted.length === 0)
    throw new LabError(
      'bad-result',
      'no run counts, so there is nothing to draw',
      'lab report shows why; run it again',
    );
  return plotted;
}

async function outcomesIn(folder: string, { warmupMs, measureMs }: Plan): Promise<readonly Outcome[]> {
  const path = join(folder, 'samples.parquet');
  const outcomes: Outcome[] = [];
  try {
    for await (const samples of decodeSamples(await readFile(path)))
      for (const { region, operation, intendedMs, sentMs, endedMs, outcome, reason } of samples) {
        const times = { intendedMs, sentMs, endedMs: endedMs ?? warmupMs + measureMs };
        outcomes.push({ region, reads: operation === 'get', ...times, outcome, reason });
      }
  } catch (cause) {
    throw unreadable(path, cause);
  }
  return outcomes;
}
