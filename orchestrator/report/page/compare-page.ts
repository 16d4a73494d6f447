// The page of `lab compare`: the figures that changed, each with what a statistical test of the runs says, the latency
// distributions of all set-ups, and sweeps as curves.

import { toldOnce } from '../../format/doubts.ts';
import { NOTHING } from '../../format/figures.ts';
import { latencyMetricsOf } from '../../format/latency-metrics.ts';
import { counted } from '../../format/text.ts';
import { unitOf } from '../../metrics/names.ts';
import {
  changeOf,
  type Compared,
  type Comparison,
  doubtsIn,
  intervalOf,
  intervalsInWords,
  medianOf,
  rangeOf,
  saysOf,
  titleOf,
} from '../../studies/compare/comparison-table.ts';
import { sideLetter } from '../../studies/compare/curves.ts';
import { type Row, runsNeeded } from '../../studies/compare/rank-rows.ts';
import { nameOf as subjectName, type Subject } from '../../studies/compare/subjects.ts';
import type { Chart } from '../charts/chart.ts';
import { distributionChart, distributionScale, type Series } from '../charts/run-charts.ts';
import { documentOf } from '../html/document.ts';
import { html, type Html, theirs } from '../html/html.ts';
import { foldedLast, section, type Section } from '../html/section.ts';
import { columnHead, scrollable } from '../html/table.ts';
import type { RunRecord } from '../record/run-record.ts';
import { agreementSection } from './sections/agreement.ts';
import { type CurveSection, curveSections } from './sections/curves.ts';

/** A set-up with the records of its runs, in the same order. */
export type Recorded = { readonly subject: Subject; readonly records: readonly RunRecord[] };

const MOST_DISTRIBUTIONS = 16;
/** Of more pairs, such as those of a sweep, only the ones that differ stand open. */
const MOST_OPEN = 3;
/** They repeat what the latency says, so the headline leaves them out. */
const RATIOS = ['normal.ratio', 'optimum.ratio'];

export function renderComparePage(comparison: Comparison, recorded: readonly Recorded[]): string {
  const { sides, excluded, pairs } = comparison;
  const subjects = recorded.map(({ subject }) => subject);
  const summaries = recorded.flatMap(({ records }) => records.map(({ summary }) => summary));
  const title =
    sides.length > 1
      ? sides.map(({ name }, side) => `${sideLetter(side)}: ${name}`).join(' · ')
      : (sides[0]?.name ?? '');
  const remarks = [
    ...excluded.map(({ folder, because }) => `Left out: ${folder}, ${because}.`),
    ...toldOnce(doubtsIn(comparison)).map(({ run, because }) => `No baseline: ${run}, ${because}.`),
  ];
  return documentOf({
    title: sides.map(({ name }) => name).join(' and '),
    scripted: true,
    header: html`<h1><b>${theirs(title)}</b></h1>
<p class="headline">${headline(pairs)}</p>${remarks.map((text) => html`<p class="trust">${text}</p>`)}`,
    main: html`${curvesAlong(subjects).map((curves) => curves.section)}
${distributionSection(recorded, sides.length)}
${foldedLast([agreementSection(summaries), ...pairs.map((pair) => pairSection(pair, comparison))])}`,
    footer:
      `Made by consensus-lab from the events of ${counted(summaries.length, 'run')}. Figures are medians of runs; ` +
      `the test is that of Mann and Whitney over runs, two-sided, with Holm's correction for all figures that vary.`,
  });
}

/** A change without a number, such as one from 0, ranks above all others. */
const sizeOf = ({ change }: Row) => Math.abs(change ?? Number.MAX_VALUE);

/** Names the figures that differ, the largest change first. */
function headline(pairs: readonly Compared[]): string {
  const clauses = pairs
    .flatMap((pair) =>
      pair.rows
        .filter(({ call, figure }) => call === 'differs' && !RATIOS.includes(figure))
        .map((row) => ({ pair, row })),
    )
    .sort((a, b) => sizeOf(b.row) - sizeOf(a.row))
    .slice(0, 3)
    .map(
      ({ pair, row }) =>
        `${row.figure} of ${subjectName(pair.other)} ` +
        (row.change === null ? `${medianOf(row.base)} → ${medianOf(row.other)}` : changeOf(row)),
    );
  if (clauses.length > 0) return `Differs: ${clauses.join('; ')}.`;
  const rows = pairs.flatMap((pair) => pair.rows);
  if (!rows.some(({ call }) => call === 'too few runs')) return 'No difference is seen.';
  const needed = runsNeeded(rows.filter(({ call }) => call !== 'always the same').length);
  return `Too few runs to say that anything differs: it takes ${needed} of each.`;
}

function pairSection(pair: Compared, { sides, pairs }: Comparison): Section | null {
  const { base, other, forced, differences, rows } = pair;
  const names = sides.length > 1 ? ['before', 'after'] : [subjectName(base), subjectName(other)];
  const heads = [...names, 'change', 'p'].map((text) => columnHead(text, true));
  const title = titleOf(pair, sides);
  const intervals = intervalsInWords(rows);
  const table = html`<table><thead><tr>${columnHead('metric', false)}${heads}${columnHead('says', false)}</tr></thead>
<tbody>${rows.map(figureRow)}</tbody></table>`;
  return section(
    { title, folded: pairs.length > MOST_OPEN && !rows.some(({ call }) => call === 'differs') },
    html`${forced.length === 0 ? null : html`<p class="void">Not the same measurement: ${forced.join(', ')}.</p>`}
${differences.length === 0 ? null : html`<p>Differs: ${differences.join(', ')}.</p>`}
${scrollable(title, table)}
${
  intervals === null
    ? null
    : html`<p class="notes">Next to a median: the range of the runs. Next to a change: \
the ${intervals}.</p>`
}`,
  );
}

function figureRow(row: Row): Html {
  const { figure, base, other, p } = row;
  const [before, after] = [base, other].map((shown) => html`${medianOf(shown)} <small>${rangeOf(shown)}</small>`);
  const change = html`${changeOf(row)} <small>${intervalOf(row)}</small>`;
  const cells = [before, after, change, p === null ? NOTHING : p.toPrecision(2)].map(
    (cell = '') => html`<td class="number">${cell}</td>`,
  );
  const name = html`<th>${figure} <small>${unitOf(figure) ?? ''}</small></th>`;
  return html`<tr>${name}${cells}<td class="name">${saysOf(row)}</td></tr>`;
}

/** The charts of the page, in its order. */
export function comparedCharts({ sides }: Comparison, recorded: readonly Recorded[]): readonly Chart[] {
  return [
    ...curvesAlong(recorded.map(({ subject }) => subject)).flatMap(({ charts }) => charts),
    ...distributions(recorded, sides.length),
  ];
}

/** With the latency that the page of each run shows. */
function curvesAlong(subjects: readonly Subject[]): readonly CurveSection[] {
  const summaries = subjects.flatMap(({ entries }) => entries.map(({ summary }) => summary));
  return curveSections(subjects, latencyMetricsOf(summaries));
}

function distributions(recorded: readonly Recorded[], sides: number): readonly Chart[] {
  const drawn = recorded.slice(0, MOST_DISTRIBUTIONS);
  const x = distributionScale(drawn.flatMap(({ records }) => records));
  if (x === null) return [];
  const series = drawn.flatMap(({ subject, records }, hue) =>
    records.map((record): Series => {
      const label = `${subjectName(subject)}${sides > 1 ? ` in ${sideLetter(subject.side)}` : ''}`;
      return {
        label,
        name: records.length > 1 ? `${label}, run ${record.summary.plan.repetition}` : label,
        file: label,
        hue,
        record,
      };
    }),
  );
  return [distributionChart('all', 'all', series, x)];
}

function distributionSection(recorded: readonly Recorded[], sides: number): Html | null {
  const charts = distributions(recorded, sides);
  const left = recorded.length - MOST_DISTRIBUTIONS;
  if (charts.length === 0) return null;
  const text =
    'Share of all commands answered within this time, a line for each run. Dashed: the theoretical optimum.' +
    (left > 0 ? ` ${left} more set-ups are not drawn.` : '');
  return section({ title: 'Latency distribution', about: text }, html`${charts}`);
}
