// What `lab run --details` adds to its table: the optimum of each region, what each fault led to and what its outage
// should have cost, where the time of a commit went, how exact the links were, and why a run cannot be a baseline.

import { doubtsAbout, toldOnce } from '../../format/doubts.ts';
import { formatMs, NOTHING } from '../../format/figures.ts';
import { groupsOf, type Group, planOf } from '../../format/groups.ts';
import { regionRowsOf } from '../../format/latency-metrics.ts';
import { plainTable } from '../../format/plain-table.ts';
import { wrapped } from '../../format/text.ts';
import { isViolation } from '../../judge.ts';
import type { Summary } from '../../kinds.ts';
import { networkOf } from '../../metrics/network-certificate.ts';
import { shownRuns } from '../../studies/excluded-runs.ts';
import { attributionInWords } from '../attribution-sentence.ts';
import { withOwnOutages } from '../conclusions/own-outages.ts';
import { faultsInWords } from '../fault-sentences.ts';
import { linksInWords, unexpectedInWords } from '../link-sentences.ts';
import { comparisonRows } from '../predictions.ts';
import { notCheckedInWords, rowName } from '../run-facts.ts';
import { nameOf } from './run-notes.ts';

/** Smaller standard errors are not shown. */
const LEAST_ERROR_MS = 0.5;

export function renderDetails(summaries: readonly Summary[], width: number): string {
  const groups = groupsOf(summaries);
  const lines = groups.flatMap((group) => [
    ...regionLines(group),
    ...outageLines(group),
    ...faultLines(group),
    ...attributionLines(group),
    ...uncheckedLines(group),
    ...networkLines(group),
  ]);
  return [...new Set([...lines, ...baselineLines(groups), ...legend(groups)])]
    .map((line) => wrapped(line, width))
    .join('\n');
}

/** The experiment's predictions beside what was measured; '' where it makes none. */
export function renderPredictions(summaries: readonly Summary[]): string {
  const rows = comparisonRows(groupsOf(summaries)).map(({ of, figure, predicted, measured, difference, range }) => [
    `${of}, ${figure}`,
    predicted,
    measured,
    difference,
    range,
  ]);
  if (rows.length === 0) return '';
  const head = ['predicted by the experiment', 'predicted', 'measured', 'difference', ''];
  return plainTable(head, ['left', 'right', 'right', 'right', 'left'], rows).join('\n');
}

/** The p50 of the table is that of the middle client region; this line shows all of them, for one run. */
function regionLines(group: Group): readonly string[] {
  const { runs } = group;
  const run = shownRuns(runs)[0] as Summary;
  if (regionRowsOf(run).length < 2 || isVoid(runs)) return [];
  const rows = regionRowsOf(run).map((row) => {
    const { measuredP50Ms, expectedP50Ms, samplingErrorMs } = row;
    const errorMs = samplingErrorMs ?? 0;
    const measured = measuredP50Ms === null ? NOTHING : formatMs(measuredP50Ms);
    const error = errorMs < LEAST_ERROR_MS ? '' : ` ±${formatMs(errorMs)}`;
    return `${rowName(row)} ${measured}/${formatMs(expectedP50Ms)}${error}`;
  });
  return [`regions  ${nameOf(group, run)}, measured/optimum p50 ms: ${rows.join(', ')}`];
}

/**
 * Compares the outage after the crash of a leader with what its elections should cost: their mean, and the range of
 * nine out of ten.
 */
function outageLines(group: Group): readonly string[] {
  const { runs } = group;
  if (isVoid(runs)) return [];
  return shownRuns(runs).flatMap((run) =>
    withOwnOutages(run).outages.flatMap(({ outageMs, expected, index }) => {
      if (expected === undefined) return [];
      const words =
        expected.meanMs === null || expected.p5Ms === null || expected.p95Ms === null
          ? 'which may last until nodes are back'
          : `expected ${formatMs(expected.meanMs)} ms in the mean, nine of ten ${formatMs(expected.p5Ms)} … ` +
            formatMs(expected.p95Ms);
      return [`outage   ${nameOf(group, run)}, fault ${index + 1}: ${formatMs(outageMs)} ms, ${words}`];
    }),
  );
}

/** Covers all repetitions that count. */
function faultLines(group: Group): readonly string[] {
  const { label, runs } = group;
  return isVoid(runs)
    ? []
    : faultsInWords(shownRuns(runs).map(withOwnOutages)).map(
        (line) => `fault    ${label} on ${planOf(group).runner}, ${line}`,
      );
}

function attributionLines(group: Group): readonly string[] {
  const { label, runs } = group;
  const words = isVoid(runs) ? null : attributionInWords(shownRuns(runs));
  return words === null ? [] : [`parts    ${label} on ${planOf(group).runner}: ${words}`];
}

function uncheckedLines({ label, runs }: Group): readonly string[] {
  const left = runs[0]?.notChecked ?? [];
  return left.length === 0 ? [] : [`safety   ${label}: ${notCheckedInWords(left)}`];
}

/** How exact the links were, and how they changed. */
function networkLines({ label, runs }: Group): readonly string[] {
  const network = networkOf(runs);
  const where = `${label} on ${runs[0]?.plan.runner ?? ''}`;
  const changes = runs.flatMap((run) => linksInWords(run) ?? []);
  return [
    ...(network === null
      ? []
      : network.worstMs === null || network.verdict === 'unverified'
        ? [`network  ${where}: nothing speaks against it, but this shaper cannot show its delays`]
        : [`network  ${where}: median delays of idle links were within ${network.worstMs.toFixed(1)} ms`]),
    ...changes.map((words) => `links    ${where}: ${words}`),
  ];
}

function baselineLines(groups: readonly Group[]): readonly string[] {
  const doubts = groups.flatMap((group) => group.runs.flatMap((run) => doubtsAbout(run, nameOf(group, run))));
  return toldOnce(doubts).map(({ run, because }) => `baseline ${run} cannot become one: ${because}`);
}

function legend(groups: readonly Group[]): readonly string[] {
  const shown = groups.filter(({ runs }) => !isVoid(runs)).flatMap(({ runs }) => shownRuns(runs));
  const rough = unexpectedInWords(shown);
  const withErrors = shown
    .map(regionRowsOf)
    .some((rows) => rows.length > 1 && rows.some(({ samplingErrorMs }) => (samplingErrorMs ?? 0) >= LEAST_ERROR_MS));
  return [
    ...(rough === null ? [] : [rough]),
    ...(withErrors ? ['±        one standard error of the median of so few samples'] : []),
  ];
}

function isVoid(runs: readonly Summary[]): boolean {
  return runs.some(({ verdicts }) => verdicts.some(isViolation));
}
