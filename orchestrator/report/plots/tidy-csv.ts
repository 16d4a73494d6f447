// All figures of an experiment as one table: a row for each figure of a run, of a client region and of a phase.

import { csvText } from '../../format/csv.ts';
import type { Plan, Summary } from '../../kinds.ts';
import { exclusionOf, violatedClaims } from '../../studies/excluded-runs.ts';
import { quantityOf } from '../../units.ts';
import { textOf } from './choices.ts';

/** The label without what a sweep has added. */
export function protocolOf({ label }: Plan): string {
  return label.replace(/@.*?(?=(\+open|\+closed)?$)/, '');
}

/** Swept quantities are numbers in ms, /s, % and bytes. A run that violates a claim has no values. */
export function tidyCsv(summaries: readonly Summary[], command: string): string {
  const paths = [...new Set(summaries.flatMap(({ plan }) => Object.keys(plan.swept ?? {})))];
  const rows = summaries.flatMap((summary) => {
    const { plan, regions, phases = [] } = summary;
    const swept = paths.map((path) => quantityOf(plan.swept?.[path])?.value ?? textOf(plan.swept?.[path] ?? ''));
    const run = [plan.experiment, protocolOf(plan), plan.runner, ...swept, plan.repetition, plan.seed];
    const [isVoid, doubt] = [violatedClaims([summary]).length > 0, exclusionOf(summary) ?? ''];
    const rowsOf = (region: string, phase: string, metrics: Summary['metrics']) =>
      Object.entries(metrics)
        .filter(([, { value, bound }]) => value !== null || bound === 'failed')
        .map(([figure, { value, unit, bound }]) => [
          ...run,
          region,
          phase,
          figure,
          isVoid ? '' : (value ?? ''),
          unit,
          bound,
          doubt,
          command,
        ]);
    return [
      ...rowsOf('', '', summary.metrics),
      ...regions.flatMap(({ region, metrics }) => rowsOf(region, '', metrics)),
      ...phases.flatMap(({ name, metrics }) => rowsOf('', name, metrics)),
    ];
  });
  const ofRun = ['experiment', 'protocol', 'runner', ...paths, 'repetition', 'seed'];
  return csvText([[...ofRun, 'region', 'phase', 'figure', 'value', 'unit', 'bound', 'doubt', 'command'], ...rows]);
}
