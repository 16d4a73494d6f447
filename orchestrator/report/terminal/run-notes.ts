// What nobody may miss below the table of `lab run`: violated claims, findings, why a run is invalid, missed
// thresholds, warnings, nodes that take no part, and what the marks in the table mean.

import { formatMs } from '../../format/figures.ts';
import { groupsOf, type Group } from '../../format/groups.ts';
import { NORMAL } from '../../format/latency-metrics.ts';
import { failuresOf, invalidInWords, reasonsOf, rootCauseOf } from '../../format/reasons.ts';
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
    ...groups.flatMap(failureLines),
    ...groups.flatMap(invalidLines),
    ...groups.flatMap(runWarningLines),
    ...groups.flatMap(measurementLines),
    ...warningLines(groups),
    ...machineLines(summaries),
  ];
  return [...new Set([...lines, ...(explained ? legend(groups, width) : [])])]
    .map((line) => wrapped(line, width))
    .join('\n');
}

/** Only what the metrics of runs that passed do not show by themselves; '' where there is nothing. */
export function renderWarnings(summaries: readonly Summary[], width: number): string {
  const groups = groupsOf(summaries);
  return [...groups.flatMap(failureLines), ...groups.flatMap(runWarningLines)]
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
    ...(run.silentNodes ?? []).map(
      ({ node, sinceMs }) =>
        `silent   ${nameOf(group, run)}: ${node} has committed nothing since it started at ` +
        `${((sinceMs - run.plan.warmupMs) / 1_000).toFixed(1)} s`,
    ),
    ...run.missed.map((line) => `missed   ${nameOf(group, run)}: ${line}`),
  ]);
}

/** 'raft on sim', 'raft on sim, run 2' or 'raft on sim, 3 of 10 runs'. */
function nameOfSome(group: Group, some: readonly Summary[]): string {
  const [first] = some as readonly [Summary];
  if (some.length === 1) return nameOf(group, first);
  return `${group.label} on ${first.plan.runner}, ${some.length} of ${group.runs.length} runs`;
}

function failureLines(group: Group): readonly string[] {
  const failing = group.runs.filter((run) => failuresOf([run]) !== null);
  return failing.length === 0 ? [] : [`errors   ${nameOfSome(group, failing)}: ${failuresOf(failing)}`];
}

/** One line for each root cause: a busy machine can give dozens of reasons in every repetition. */
function invalidLines(group: Group): readonly string[] {
  const invalid = group.runs.filter((run) => rootCauseOf(run) !== null);
  return [...Map.groupBy(invalid, (run) => rootCauseOf(run)?.code).values()].map((runs) => {
    const [first] = runs as [Summary];
    const more = first.invalid.length - 1;
    const others = more === 0 ? '' : ` (${counted(more, 'more reason')} on the report page)`;
    return `invalid  ${nameOfSome(group, runs)}: ${invalidInWords(first)}${others}`;
  });
}

/** Repetitions share a line, with the numbers of the first. Failed requests have a line of their own. */
function runWarningLines(group: Group): readonly string[] {
  const found = group.runs.flatMap((run) =>
    reasonsOf(run, 'warning').flatMap((reason) => (reason.code === 'requests-failed' ? [] : { run, reason })),
  );
  return [...Map.groupBy(found, ({ reason }) => `${reason.code} ${reason.data['option'] ?? ''}`).values()].map(
    (same) => {
      const runs = same.map(({ run }) => run);
      return `warning  ${nameOfSome(group, runs)}: ${same[0]?.reason.text}`;
    },
  );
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

/** One line for everything that the table needs explained. */
function legend(groups: readonly Group[], width: number): readonly string[] {
  const summaries = groups.flatMap(({ runs }) => runs);
  const names = shownFigures(summaries, width);
  const shown = groups.filter(({ runs }) => !runs.some(({ verdicts }) => verdicts.some(isViolation)));
  const figures = shown.flatMap(({ runs }) =>
    shownRuns(runs).flatMap(({ metrics }) => names.flatMap((name) => metrics[name] ?? [])),
  );
  const isDisturbed = summaries.some(({ plan }) => plan.schedule.length > 0 || plan.linkSchedule !== undefined);
  const parts = [
    shown.some(({ runs }) => shownRuns(runs).length > 1) ? `medians of ${runsInWords(shown)}` : [],
    isDisturbed && shown.length > 0 && names.includes(NORMAL.p50) ? 'normal: before any disruption' : [],
    figures.some(({ bound }) => bound === '>') ? '> lower bound: an answer or a commit never came' : [],
    figures.some(({ bound }) => bound === 'failed') ? 'failed: the percentile falls on a failed request' : [],
    figures.some(({ uncertain, value }) => uncertain === true && value !== null) ? '* few samples' : [],
  ].flat();
  return parts.length === 0 ? [] : [`table    ${parts.join('; ')}`];
}

function runsInWords(groups: readonly Group[]): string {
  const counts = [...new Set(groups.map(({ runs }) => shownRuns(runs).length))].sort((a, b) => a - b);
  return counts.length === 1 ? `${counts[0]} runs` : `${counts[0]} to ${counts.at(-1)} runs`;
}
