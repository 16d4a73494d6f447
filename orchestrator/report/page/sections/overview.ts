// The table on the first screen: the most important figures, in a row for each protocol and runner. On a narrow screen
// a row becomes a card.

import { extremesOf, formatFigure, formatMs, medianFigure } from '../../../format/figures.ts';
import { groupsOf } from '../../../format/groups.ts';
import {
  ALL_REQUESTS,
  formatRatio,
  headingOf,
  latencyMetricsOf,
  NORMAL,
  outageMetricOf,
} from '../../../format/latency-metrics.ts';
import type { Figure, Summary } from '../../../kinds.ts';
import { nameOf } from '../../charts/chart.ts';
import { grouped } from '../../charts/scale.ts';
import { html, type Html } from '../../html/html.ts';
import type { RunRecord } from '../../record/run-record.ts';
import { changesOfLeader, leaderSentences, readsApart } from '../../run-facts.ts';
import { countedOf, figuresOf, type RunGroup, type VerdictWord, verdictOf } from '../run-group.ts';

const SIGNS: { readonly [word in VerdictWord]: string } = {
  ok: '✓',
  violated: '✕',
  finding: '!',
  unknown: '?',
  invalid: '!',
  missed: '!',
  partial: '…',
};
type Column = {
  /** The heading names it. */
  readonly metric: string;
  readonly unit: string;
  /** Set for the column that divides the median of `metric` by the median of this one. */
  readonly over?: string;
  readonly format?: (value: number) => string;
  /** What stands below the figure, of the runs that count. */
  readonly below?: (runs: readonly RunRecord[]) => string | null;
};

/** Normal operation stands next to its optimum, and what the faults cost apart from it. */
function columnsOf(groups: readonly RunGroup[]): readonly Column[] {
  const summaries = summariesOf(groups);
  const { p50, p99, optimum } = latencyMetricsOf(summaries);
  const hasFaults = summaries.some(({ outages }) => outages.length > 0);
  const isKnown = summaries.every(({ metrics }) => 'answered' in metrics);
  const outage = (value: number) => (value === 0 ? '0' : formatMs(value));
  return [
    { metric: p50, unit: 'ms', below: readsAndWrites },
    { metric: p99, unit: 'ms' },
    ...(optimum === null
      ? []
      : [
          { metric: optimum, unit: 'ms' },
          { metric: p50, unit: '', over: optimum },
        ]),
    isKnown ? { metric: 'answered', unit: '/s', below: ofOffered } : { metric: 'throughput', unit: '/s' },
    ...(hasFaults ? [{ metric: outageMetricOf(summaries), unit: 'ms', format: outage }] : []),
    { metric: 'errors', unit: '', format: String },
  ];
}

function summariesOf(groups: readonly RunGroup[]): readonly Summary[] {
  return groups.flatMap(({ runs }) => runs.map(({ summary }) => summary));
}

function headOf({ metric, over }: Column): string {
  return over === undefined ? headingOf(metric) : 'p50 / optimum';
}

function medianOf(runs: readonly RunRecord[], metric: string): number | null {
  return medianFigure(figuresOf(runs, metric)).value;
}

function readsAndWrites(runs: readonly RunRecord[]): string | null {
  const apart = readsApart({ label: '', runs: countedOf(runs).map(({ summary }) => summary) });
  return apart === null ? null : `reads ${formatMs(apart.readMs)}, writes ${formatMs(apart.writeMs)}`;
}

/** Says how many were sent where not all of them were answered. */
function ofOffered(runs: readonly RunRecord[]): string | null {
  const [answered, offered] = [medianOf(runs, 'answered') ?? 0, medianOf(runs, 'offered') ?? 0];
  return formatMs(answered) === formatMs(offered) ? null : `of ${formatMs(offered)} offered`;
}

function badge(group: RunGroup): Html {
  const word = verdictOf(group);
  return html`<span class="badge ${word}"><span aria-hidden="true">${SIGNS[word]}</span> ${word}</span>`;
}

export function overview(groups: readonly RunGroup[]): Html {
  const columns = columnsOf(groups);
  const heads = [
    ...['protocol', 'verdict', 'runs on'].map((head) => html`<th role="columnheader" scope="col">${head}</th>`),
    ...columns.map(
      (column) => html`<th role="columnheader" scope="col" class="number">${headOf(column)} \
<small>${column.unit}</small></th>`,
    ),
  ];
  const caption = html`<caption class="unseen">Metrics of each protocol and runner</caption>`;
  return html`<table class="overview" role="table">${caption}
<thead role="rowgroup"><tr role="row">${heads}</tr></thead>
<tbody role="rowgroup">${groups.map((group) => row(group, columns))}</tbody></table>
${[legend(groups, columns), leaders(groups)]}`;
}

function row(group: RunGroup, columns: readonly Column[]): Html {
  const { label, runner, shaper, time, runs, hue } = group;
  const leftOut = runs.length - countedOf(runs).length;
  const where = [runner, ...(shaper === runner ? [] : [shaper]), ...(time === undefined ? [] : [`${time} time`])].join(
    ' · ',
  );
  const repetitions = `${runs.length} runs${leftOut > 0 ? `, ${leftOut} left out` : ''}`;
  const figures =
    verdictOf(group) === 'violated'
      ? html`<td role="cell" class="void" colspan="${columns.length}">no results: a safety property is violated</td>`
      : html`${columns.map((column) => cell(group, column))}`;
  const name = html`<th role="rowheader" scope="row">${nameOf({ name: label, hue })}</th>`;
  return html`<tr role="row">${name}<td role="cell" class="verdict">${badge(group)}</td>
<td role="cell" class="where">${where}${runs.length > 1 ? html` <small>${repetitions}</small>` : null}</td>
${figures}</tr>`;
}

function cell({ runs }: RunGroup, column: Column): Html {
  const { unit, metric, over, format = formatMs, below = () => null } = column;
  const figures = figuresOf(runs, metric);
  const name = html`<span class="short">${headOf(column)} <small>${unit}</small></span>`;
  if (over !== undefined) {
    const ratio = formatRatio(medianFigure(figures), medianFigure(figuresOf(runs, over)));
    return html`<td role="cell" class="number">${name}<b>${ratio}</b></td>`;
  }
  const extremes = figures.length > 1 ? extremesOf(figures) : null;
  const textOf = (figure: Figure) => formatFigure(figure, format);
  const endOf = (figure: Figure) => textOf({ ...figure, uncertain: false });
  const range =
    extremes === null ? null : html`<small>${grouped(`${endOf(extremes.least)} – ${endOf(extremes.most)}`)}</small>`;
  const median = html`<b>${grouped(textOf(medianFigure(figures)))}</b>`;
  const beside = below(runs);
  const note = beside === null ? null : html`<small>${grouped(beside)}</small>`;
  return html`<td role="cell" class="number">${name}${median}${note}${range}</td>`;
}

function legend(groups: readonly RunGroup[], columns: readonly Column[]): Html | null {
  const figures = groups.flatMap(({ runs }) => columns.flatMap(({ metric }) => figuresOf(runs, metric)));
  const has = (wanted: (figure: Figure) => boolean) => figures.some(wanted);
  const summaries = summariesOf(groups);
  const latency = latencyMetricsOf(summaries);
  const hasFaults = summaries.some(({ outages }) => outages.length > 0);
  const notes = [
    !hasFaults
      ? []
      : latency === ALL_REQUESTS
        ? 'Latency is of all requests: the faults left no time of normal operation.'
        : `Latency is of the requests before the first ${latency === NORMAL ? 'harmful ' : ''}fault.`,
    latency !== ALL_REQUESTS && summaries.some(({ regions }) => regions.length > 1)
      ? 'p50 is the median of the middle client region.'
      : [],
    latency.optimum !== null && figures.some(({ value }) => value !== null)
      ? 'Optimum: the lowest p50 that the protocol can reach with this leader on this network, without loss.'
      : [],
    has(({ bound }) => bound === '>')
      ? '> a lower bound: it falls on a command whose outcome is unknown, or on an outage that did not end.'
      : [],
    has(({ bound }) => bound === 'failed') ? 'failed: it falls on a command that certainly did not happen.' : [],
    has(({ uncertain, value }) => uncertain === true && value !== null) ? '* few samples.' : [],
    groups.some(({ runs }) => runs.length > 1) ? 'Of repeated runs: the median, below it the range.' : [],
  ].flat();
  return notes.length === 0 ? null : html`<p class="notes">${notes.join(' ')}</p>`;
}

/** Who led, and where the leader would be better placed. */
function leaders(groups: readonly RunGroup[]): Html | null {
  const counted = groupsOf(groups.flatMap(({ runs }) => countedOf(runs).map(({ summary }) => summary)));
  const firsts = counted.filter(({ label }, index) => counted.findIndex((group) => group.label === label) === index);
  const changes = firsts.flatMap((group) => {
    const changed = changesOfLeader(group);
    return changed === null ? [] : [`${group.label}: ${changed}.`];
  });
  const sentences = [...leaderSentences(firsts), ...changes];
  return sentences.length === 0 ? null : html`<p class="notes">${sentences.join(' ')}</p>`;
}
