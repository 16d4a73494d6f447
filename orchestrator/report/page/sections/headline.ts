// The sentences at the top of the page, made from the data alone. First comes what puts the results in question: a
// violation, an invalid run, failed requests, a fault that did not do what was asked. Then how long each protocol was
// stopped and by which fault, or else how fast it commits, and how the protocols compare.

import { figureOf, type Group } from '../../../format/groups.ts';
import { latencyMetricsOf, outageMetricOf } from '../../../format/latency-metrics.ts';
import { failuresOf, invalidInWords } from '../../../format/reasons.ts';
import { capitalized, counted, listed } from '../../../format/text.ts';
import { isViolation } from '../../../judge.ts';
import type { Figure, Summary } from '../../../kinds.ts';
import { violatedClaims } from '../../../studies/excluded-runs.ts';
import { formatNumber } from '../../charts/scale.ts';
import {
  commonCause,
  comparisonSentences,
  MOST_GROUPS,
  resultSentences,
  unmetSentences,
} from '../../conclusions/conclusions.ts';
import { causedCharges, lengthInWords } from '../../conclusions/fault-account.ts';
import { causeInWords } from '../../conclusions/fault-words.ts';
import { durationInWords, medianOf, spreadInWords } from '../../conclusions/spread.ts';
import { html, type Html } from '../../html/html.ts';
import { countedOf, type RunGroup } from '../run-group.ts';

const ENOUGH_LABELS = 4;

/** The runs of a set-up that have a result. */
type Told = Group & { readonly runner: string };

/** sweep: the sentence of a sweep, which stands for all its set-ups. */
export function headline(groups: readonly RunGroup[], sweep: Html | null): Html {
  const told = toldOf(groups);
  const first = firstOfEach(told);
  const isFew = sweep === null && first.length <= ENOUGH_LABELS;
  const sentences = [
    violations(groups),
    ...withoutResult(groups),
    ...failures(told),
    ...unmetSentences(groups.flatMap(summariesOf)).slice(0, ENOUGH_LABELS),
    told.length === 0 ? null : isFew ? results(told) : (sweep ?? fromLeastToMost(told)),
    ...(isFew ? comparisonSentences(first) : []),
  ].filter((sentence) => sentence !== null);
  return joined(sentences, ' ');
}

/** What each fault did to each protocol, as the terminal says it; null without faults. */
export function faultSummary(groups: readonly RunGroup[]): Html | null {
  const told = firstOfEach(toldOf(groups));
  if (told.length > MOST_GROUPS || !told.some(({ runs }) => runs.some(hasFaults))) return null;
  const sentences = told.flatMap((group) => resultSentences([group]));
  return html`<ul class="findings">${sentences.map((sentence) => html`<li>${sentence}</li>`)}</ul>`;
}

function summariesOf({ runs }: RunGroup): readonly Summary[] {
  return runs.map(({ summary }) => summary);
}

function isVoid(group: RunGroup): boolean {
  return violatedClaims(summariesOf(group)).length > 0;
}

function hasFaults({ timeline, outages }: Summary): boolean {
  return (timeline?.faults ?? outages).length > 0;
}

function toldOf(groups: readonly RunGroup[]): readonly Told[] {
  return groups.flatMap((group) => {
    const runs = countedOf(group.runs).flatMap(({ summary }) => (summary.invalid.length > 0 ? [] : summary));
    return isVoid(group) || runs.length === 0 ? [] : { label: group.label, runner: group.runner, runs };
  });
}

function firstOfEach(told: readonly Told[]): readonly Told[] {
  return told.filter(({ label }, index) => told.findIndex((group) => group.label === label) === index);
}

function joined(parts: readonly (Html | string)[], between: string): Html {
  return html`${parts.map((part, index) => html`${index === 0 ? null : between}${part}`)}`;
}

function violations(groups: readonly RunGroup[]): Html | null {
  const broken = groups.filter(isVoid);
  const clauses = broken
    .slice(0, ENOUGH_LABELS)
    .map(
      (group) =>
        html`<strong>${group.label}</strong> broke what it claims: ${violatedClaims(summariesOf(group)).join(', ')}`,
    );
  const more = broken.length > clauses.length ? `; ${broken.length - clauses.length} more broke theirs` : '';
  return broken.length === 0 ? null : html`${joined(clauses, '; ')}${more}.`;
}

function withoutResult(groups: readonly RunGroup[]): readonly string[] {
  const invalid = groups.filter((group) => !isVoid(group) && toldOf([group]).length === 0);
  const [because] = invalid.flatMap(summariesOf).flatMap((summary) => invalidInWords(summary) ?? []);
  if (because === undefined) return [];
  const names = invalid.map(({ label, runner }) => `${label} on ${runner}`);
  const who = names.length > ENOUGH_LABELS ? counted(names.length, 'set-up') : listed(names);
  const several = invalid.flatMap(summariesOf).length > 1;
  const lead = several ? 'The runs are invalid; in the first,' : 'The run is invalid:';
  return [`No result for ${who}. ${lead} ${because}.`];
}

function failures(told: readonly Told[]): readonly string[] {
  const isPlaced = firstOfEach(told).length < told.length;
  return told
    .flatMap(({ label, runner, runs }) => {
      const words = failuresOf(runs);
      return words === null ? [] : `${label}${isPlaced ? ` on ${runner}` : ''}: ${words}.`;
    })
    .slice(0, ENOUGH_LABELS);
}

function results(told: readonly Told[]): Html {
  const first = firstOfEach(told);
  const runs = told.flatMap((group) => group.runs);
  const elsewhere = (group: Told, words: (other: Told) => string) => {
    const others = told.filter((other) => other !== group && other.label === group.label);
    return others.length === 0 ? '' : ` (${others.map((other) => `${words(other)} on ${other.runner}`).join(', ')})`;
  };
  if (!told.some((group) => causedCharges(group.runs).length > 0)) {
    const clauses = first.map((group) => {
      const others = elsewhere(group, (other) => latencyOf(other, runs));
      return html`<strong>${group.label}</strong> ${speedOf(group, runs)}${others}`;
    });
    const isKnown = runs.some(hasFaults) && runs.every(({ timeline }) => timeline !== undefined);
    return html`${joined(clauses, '; ')}.${isKnown ? ' No fault caused an outage.' : null}`;
  }
  const common = commonCause(first);
  const clauses = first.map((group, place) => {
    const name = html`<strong>${group.label}</strong>`;
    const others = elsewhere(group, (other) => downtimeOf(other));
    const [worst] = causedCharges(group.runs);
    if (worst === undefined) return html`${name} had no outage${others}`;
    const cause = common ?? causeInWords(group.runs, worst.outage);
    const subject = place === 0 ? `${capitalized(cause)} stopped ` : common === null ? `${cause} stopped ` : '';
    return html`${subject}${name} ${lengthInWords(worst, group.runs, [])}${others}`;
  });
  return html`${joined(clauses, common === null ? '; ' : ', ')}.`;
}

function downtimeOf(group: Group): string {
  const figure = figureOf(group, 'downtime');
  return figure.value === 0 ? 'none' : durationInWords(figure);
}

function figuresOf({ runs }: Group, metric: string): readonly Figure[] {
  return runs.flatMap(({ metrics }) => metrics[metric] ?? []);
}

function latencyOf(group: Group, all: readonly Summary[]): string {
  return inWords(medianOf(figuresOf(group, latencyMetricsOf(all).p50)));
}

function speedOf(group: Group, all: readonly Summary[]): string {
  const { p50, optimum } = latencyMetricsOf(all);
  const figures = figuresOf(group, p50);
  const median = medianOf(figures);
  if (median.bound === 'failed') return 'failed most commands';
  if (median.value === null) return 'answered no command';
  const optimumMs = optimum === null ? null : figureOf(group, optimum).value;
  const isOptimum = optimumMs !== null && median.bound === '=' && milliseconds(optimumMs) === inWords(median);
  const beside = [
    spreadInWords(figures) ?? [],
    optimumMs === null || isOptimum ? [] : `optimum ${milliseconds(optimumMs)}`,
  ].flat();
  const remark = beside.length === 0 ? '' : ` (${beside.join('; ')})`;
  return `commits in ${inWords(median)}${remark}${isOptimum ? ', the optimum' : ''}`;
}

/** For many set-ups that have no axis in common. */
function fromLeastToMost(told: readonly Told[]): Html | null {
  const runs = told.flatMap((group) => group.runs);
  const hasOutages = runs.some(({ metrics }) => (metrics[outageMetricOf(runs)]?.value ?? 0) > 0);
  const metric = hasOutages ? outageMetricOf(runs) : latencyMetricsOf(runs).p50;
  const known = told
    .map((group) => ({ label: group.label, figure: medianOf(figuresOf(group, metric)) }))
    .filter(({ figure }) => figure.value !== null && figure.bound !== 'failed')
    .sort((a, b) => (a.figure.value ?? 0) - (b.figure.value ?? 0));
  const [least, most] = [known[0], known.at(-1)];
  if (least === undefined || most === undefined) return null;
  const [from, to] = [least, most].map(({ label, figure }) => html`${inWords(figure)} (<strong>${label}</strong>)`);
  return html`${hasOutages ? 'Outages last' : 'Commits take'} from ${from ?? null} to ${to ?? null}.`;
}

function inWords({ value, bound }: Figure): string {
  if (value === null || bound === 'failed') return 'no result';
  return `${bound === '>' ? 'more than ' : ''}${milliseconds(value)}`;
}

function milliseconds(ms: number): string {
  return `${formatNumber(ms >= 10 ? Math.round(ms) : ms)} ms`;
}

/** Says in one sentence whether the figures can be trusted. */
export function trustLine(groups: readonly RunGroup[]): string {
  const summaries = groups.flatMap(({ runs }) => runs.map(({ summary }) => summary));
  const verdicts = summaries.flatMap((summary) => summary.verdicts);
  const violations = verdicts.filter(isViolation).length;
  const findings = verdicts.filter(({ finding }) => finding === true).length;
  const unknown = verdicts.filter(({ valid }) => valid === 'unknown').length;
  const invalid = summaries.filter((summary) => summary.invalid.length > 0).length;
  const parts = [
    violations > 0
      ? `${counted(violations, 'safety claim')} violated: the results of such runs are void`
      : verdicts.length > 0
        ? 'No safety claim was violated'
        : 'Safety was not checked',
    summaries.some(({ plan }) => plan.system !== undefined) ? 'power loss was not checked' : [],
    findings > 0 ? `${counted(findings, 'finding')}: violated, but the protocol does not claim it` : [],
    unknown > 0 ? `${counted(unknown, 'check')} of unknown outcome` : [],
    invalid > 0 ? `${counted(invalid, 'run')} invalid as a measurement` : [],
    summaries.some(({ partial }) => partial) ? 'interrupted: the results cover a part' : [],
  ].flat();
  const repeated = summaries.length > groups.length ? ` of ${counted(groups.length, 'set-up')}` : '';
  return `${parts.join('; ')}. ${counted(summaries.length, 'run')}${repeated}.`;
}
