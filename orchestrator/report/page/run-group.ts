// The repetitions of an experiment with the same label and runner. Figures are the median and range of the runs that
// count, never an average. Charts show a single run, the one in the middle.

import { medianFigure } from '../../format/figures.ts';
import { groupsOf } from '../../format/groups.ts';
import { latencyMetricsOf, outageMetricOf } from '../../format/latency-metrics.ts';
import { isViolation } from '../../judge.ts';
import type { Figure, Plan } from '../../kinds.ts';
import { shownRuns } from '../../studies/excluded-runs.ts';
import { nameOf } from '../charts/chart.ts';
import type { Html } from '../html/html.ts';
import type { RunRecord } from '../record/run-record.ts';

export type RunGroup = {
  readonly label: string;
  readonly runner: string;
  readonly shaper: string;
  readonly time: Plan['time'];
  readonly runs: readonly RunRecord[];
  /** The run in the middle: by outage where there was a fault, otherwise by median latency. */
  readonly shown: RunRecord;
  /** Number of the colour; a label has the same one on every runner. */
  readonly hue: number;
};

/** Groups with the same label stand together. */
export function runGroups(records: readonly RunRecord[]): readonly RunGroup[] {
  const groups = groupsOf(records.map(({ summary }) => summary));
  const several = new Set(records.map(({ summary }) => summary.plan.experiment)).size > 1;
  const labels = [...new Set(groups.map(({ label }) => label))];
  return groups
    .map(({ label, runs: summaries }): RunGroup => {
      const runs = records.filter(({ summary }) => summaries.includes(summary));
      const { runner, shaper, time, experiment } = (runs[0] as RunRecord).summary.plan;
      return {
        label: several ? `${label} (${experiment})` : label,
        runner,
        shaper,
        time,
        runs,
        shown: middleOf(runs),
        hue: labels.indexOf(label),
      };
    })
    .sort((a, b) => a.hue - b.hue);
}

function middleOf(runs: readonly RunRecord[]): RunRecord {
  const summaries = runs.map(({ summary }) => summary);
  const by = runs.some(({ faults }) => faults.length > 0) ? outageMetricOf(summaries) : latencyMetricsOf(summaries).p50;
  const median = medianFigure(figuresOf(runs, by));
  const counted = countedOf(runs);
  return counted.find(({ summary }) => summary.metrics[by]?.value === median.value) ?? (counted[0] as RunRecord);
}

/** The runs whose figures are shown. */
export function countedOf(runs: readonly RunRecord[]): readonly RunRecord[] {
  const shown = shownRuns(runs.map(({ summary }) => summary));
  return runs.filter(({ summary }) => shown.includes(summary));
}

export function figuresOf(runs: readonly RunRecord[], name: string): readonly Figure[] {
  return countedOf(runs).flatMap(({ summary }) => summary.metrics[name] ?? []);
}

/** 'raft on local', followed by the number of the run where there are several. */
export function titleOf({ label, runner, runs }: RunGroup, run: RunRecord | null): string {
  return (
    `${label} on ` +
    `${runner}${runs.length > 1 && run !== null ? `, run ${run.summary.plan.repetition} of ${runs.length}` : ''}`
  );
}

/** The same with the sign and the colour of the group. */
export function runNameOf(group: RunGroup, run: RunRecord | null): Html {
  return nameOf({ name: titleOf(group, run), hue: group.hue });
}

export type VerdictWord = 'ok' | 'violated' | 'finding' | 'unknown' | 'invalid' | 'missed' | 'partial';

/** The most serious verdict of all runs. */
export function verdictOf({ runs }: RunGroup): VerdictWord {
  const summaries = runs.map(({ summary }) => summary);
  const verdicts = summaries.flatMap((summary) => summary.verdicts);
  if (verdicts.some(isViolation)) return 'violated';
  if (summaries.some(({ invalid }) => invalid.length > 0)) return 'invalid';
  if (summaries.some(({ partial }) => partial)) return 'partial';
  if (summaries.some(({ missed }) => missed.length > 0)) return 'missed';
  if (verdicts.some(({ finding }) => finding === true)) return 'finding';
  return verdicts.length > 0 && verdicts.every(({ valid }) => valid === true) ? 'ok' : 'unknown';
}
