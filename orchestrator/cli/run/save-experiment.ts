// Writes what the runs of an experiment have in common beside their folders.

import { basename, join } from 'node:path';
import type { Summary } from '../../kinds.ts';
import { type ExperimentSummary, summarizeExperiment } from '../../report/experiment-summary.ts';
import { EXPERIMENT_FILE } from '../../runners/results/read-run.ts';
import { runFolder, writeJson } from './run-plan.ts';

export function saveExperiment(name: string, results: string, summaries: readonly Summary[]): ExperimentSummary {
  const runs = new Map(summaries.map((summary) => [basename(runFolder(results, summary.plan)), summary]));
  const together = summarizeExperiment(name, runs);
  writeJson(join(results, EXPERIMENT_FILE), together);
  return together;
}
