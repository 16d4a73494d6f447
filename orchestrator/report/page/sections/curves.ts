// Sweeps as curves, for the pages of a run and of a comparison: latency against throughput, and figures along every
// swept field.

import { headingOf, type LatencyMetrics, outageMetricOf } from '../../../format/latency-metrics.ts';
import { unitOf } from '../../../metrics/names.ts';
import { type Axis, axesOf, curvesOf, LOADS, trajectoriesOf } from '../../../studies/compare/curves.ts';
import type { Subject } from '../../../studies/compare/subjects.ts';
import type { Chart } from '../../charts/chart.ts';
import { curveChart } from '../../charts/curve-chart.ts';
import { html } from '../../html/html.ts';
import { section, type Section } from '../../html/section.ts';

/** The charts along one axis, the most important ones first, and the section that shows them. */
export type CurveSection = { readonly axis: Axis; readonly charts: readonly Chart[]; readonly section: Section | null };

const ABOUT =
  'A point is the median of the runs at one value; the bar reaches from the least to the most. Where too many ' +
  'commands were never answered, there is no point.';

/** Empty where nothing was swept. */
export function curveSections(subjects: readonly Subject[], latency: LatencyMetrics): readonly CurveSection[] {
  const { p50, p99 } = latency;
  const throughput = 'throughput';
  const outage = outageMetricOf(subjects.flatMap(({ entries }) => entries.map(({ summary }) => summary)));
  return axesOf(subjects).flatMap((axis) => {
    const along = (each: string) => alongAxis(subjects, axis, each);
    const charts = LOADS.includes(axis)
      ? [
          along(outage),
          along(p50),
          byThroughput(subjects, axis, p50),
          along(p99),
          byThroughput(subjects, axis, p99),
          along(throughput),
        ]
      : [outage, p50, p99, throughput].map(along);
    const known = charts.filter((each) => each !== null);
    return known.length === 0 ? [] : [{ axis, charts: known, section: curveSection(axis.head, known) }];
  });
}

function alongAxis(subjects: readonly Subject[], axis: Axis, figure: string): Chart | null {
  return curveChart(
    curvesOf(subjects, axis, figure),
    axis,
    { title: headingOf(figure), unit: unitOf(figure) ?? '' },
    `${figure}-by-${axis.name}.csv`,
  );
}

function byThroughput(subjects: readonly Subject[], axis: Axis, figure: string): Chart | null {
  return curveChart(
    trajectoriesOf(subjects, axis, 'throughput', figure),
    { title: 'throughput', unit: '/s', linear: true },
    { title: `${headingOf(figure)} by throughput`, unit: unitOf(figure) ?? '' },
    `${figure}-by-throughput.csv`,
  );
}

/** Returns null without charts. */
export function curveSection(title: string, charts: readonly Chart[]): Section | null {
  return section({ title, about: ABOUT }, charts.length === 0 ? null : html`<div class="panels">${charts}</div>`);
}
