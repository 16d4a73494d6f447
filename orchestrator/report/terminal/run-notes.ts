// What nobody may miss below the table of `lab run`: violated claims, findings, why a run is invalid, missed
// thresholds, warnings, nodes that take no part, and what the marks in the table mean.

import { formatMs } from '../../format/figures.ts';
import { groupsOf, type Group, planOf } from '../../format/groups.ts';
import { counted, wrapped } from '../../format/text.ts';
import { isViolation } from '../../judge.ts';
import type { Summary } from '../../kinds.ts';
import { shownRuns } from '../../studies/excluded-runs.ts';
import { shownFigures } from './run-table.ts';

/** explained: with what the marks in the table mean. */
export function renderNotes(summaries: readonly Summary[], width: number, explained = true): string {
  const groups = groupsOf(summaries);
  const lines = [
    ...groups.flatMap(verdictLines),
    ...groups.flatMap(measurementLines),
    ...warningLines(groups),
    ...machineLines(summaries),
  ];
  return [...new Set([...lines, ...(explained ? legend(groups, width) : [])])]
    .map((line) => wrapped(line, width))
    .join('\n');
}

/** 'raft on sim, run 2'. */
export function nameOf({ label, runs }: Group, { plan }: Summary): string {
  return `${label} on ${plan.runner}${runs.length > 1 ? `, run ${plan.repetition}` : ''}`;
}

function verdictLines(group: Group): readonly string[] {
  return group.runs.flatMap((run) =>
    run.verdicts
      .filter(({ valid }) => valid !== true)
      .map((verdict) => {
        const { check, claim, because } = verdict;
        const where = nameOf(group, run);
        if (isViolation(verdict))
          return `VIOLATED ${where}, ${check}${claim === null ? '' : ` (it claims ${claim})`}: ${because}`;
        if (verdict.finding === true) return `finding  ${where}, ${check} (it does not claim ${claim}): ${because}`;
        return `unknown  ${where}, ${check}: ${because}`;
      }),
  );
}

function measurementLines(group: Group): readonly string[] {
  return group.runs.flatMap((run) => [
    ...invalidLine(group, run),
    ...(run.silentNodes ?? []).map(
      ({ node, sinceMs }) =>
        `silent   ${nameOf(group, run)}: ${node} has committed nothing since it started at ` +
        `${((sinceMs - run.plan.warmupMs) / 1_000).toFixed(1)} s`,
    ),
    ...run.missed.map((line) => `missed   ${nameOf(group, run)}: ${line}`),
  ]);
}

/** The first reason tells what is wrong; a busy machine can give dozens. */
function invalidLine(group: Group, run: Summary): readonly string[] {
  const [first, ...more] = run.invalid;
  if (first === undefined) return [];
  const others = more.length === 0 ? '' : ` (${counted(more.length, 'more reason')} on the report page)`;
  return [`invalid  ${nameOf(group, run)}: ${first}${others}`];
}

/** A warning that several protocols share is printed once. */
function warningLines(groups: readonly Group[]): readonly string[] {
  const labels = new Map<string, Set<string>>();
  for (const group of groups)
    for (const warning of group.runs.flatMap(({ plan }) => plan.warnings))
      labels.set(warning, (labels.get(warning) ?? new Set()).add(group.label));
  const all = new Set(groups.map(({ label }) => label));
  return [...labels].map(
    ([warning, of]) => `warning  ${of.size === all.size && all.size > 1 ? '' : `${[...of].join(', ')}: `}${warning}`,
  );
}

/** One line for all runs, with the worst of each figure. */
function machineLines(summaries: readonly Summary[]): readonly string[] {
  const rows = summaries.flatMap(({ machines }) => machines ?? []);
  if (rows.length === 0) return [];
  const places = [...new Set(rows.map(({ name }) => name))].map((name) => {
    const own = rows.filter((row) => row.name === name);
    const busy = own.flatMap(({ busyPct }) => busyPct?.mean ?? []);
    const hosts = [...new Set(own.flatMap(({ hosts }) => hosts))].join(' ');
    return `${name} (${hosts}${busy.length === 0 ? '' : `, ${Math.round(Math.max(...busy))} % busy`})`;
  });
  const boundMs = Math.max(...summaries.map(({ certificate }) => certificate?.clockBoundMs ?? 0));
  const late = rows.flatMap(({ lateMs }) => lateMs ?? []);
  const faults = late.length === 0 ? '' : `; faults took effect within ${formatMs(Math.max(...late))} ms`;
  return [`machines ${places.join(', ')}; clocks agree within ${formatMs(boundMs)} ms${faults}`];
}

function legend(groups: readonly Group[], width: number): readonly string[] {
  const names = shownFigures(groups.map(planOf), width);
  const shown = groups.filter(({ runs }) => !runs.some(({ verdicts }) => verdicts.some(isViolation)));
  const figures = shown.flatMap(({ runs }) =>
    shownRuns(runs).flatMap(({ metrics }) => names.flatMap((name) => metrics[name] ?? [])),
  );
  return [
    ...(figures.some(({ bound }) => bound === '>')
      ? ['>        at least so much: an answer or a commit never came']
      : []),
    ...(figures.some(({ bound }) => bound === 'failed') ? ['failed   so many commands certainly did not happen'] : []),
    ...(figures.some(({ uncertain, value }) => uncertain === true && value !== null)
      ? ['*        rough: too few samples']
      : []),
    ...(groups.some((group) => shownRuns(group.runs).length > 1)
      ? [`runs     the median of ${runsInWords(groups)}; below it the least and the most`]
      : []),
  ];
}

function runsInWords(groups: readonly Group[]): string {
  const counts = [...new Set(groups.map(({ runs }) => shownRuns(runs).length))].sort((a, b) => a - b);
  return counts.length === 1 ? `${counts[0]} runs` : `${counts[0]} to ${counts.at(-1)} runs`;
}
