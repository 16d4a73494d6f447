// A sweep as a whole: one sentence that says how the figure changes along the swept value, and a table with a row for
// each value and a column for each protocol.

import { formatFigure, formatMs, medianFigure, NOTHING } from '../../../format/figures.ts';
import { headingOf, type LatencyMetrics, outageMetricOf } from '../../../format/latency-metrics.ts';
import { isViolation } from '../../../judge.ts';
import type { Summary } from '../../../kinds.ts';
import { type Axis, type Curve, type CurvePoint, curvesOf, familiesOf } from '../../../studies/compare/curves.ts';
import type { Subject } from '../../../studies/compare/subjects.ts';
import { shownRuns } from '../../../studies/excluded-runs.ts';
import { nameOf } from '../../charts/chart.ts';
import { formatNumber, grouped } from '../../charts/scale.ts';
import { html, type Html } from '../../html/html.ts';
import { number, table, words } from '../../html/table.ts';

export type Sweep = {
  readonly axis: Axis;
  readonly curves: readonly Curve[];
  /** The figure that the sweep is about, and the one that stands beside it. Both are in ms. */
  readonly figures: readonly [main: SweptFigure, beside: SweptFigure];
};
type SweptFigure = { readonly name: string; readonly title: string };

const MOST_NAMED = 4;
/** Changes up to this share are not called a rise or a fall. */
const STEADY = 0.1;

/** axes: those of the subjects. Returns null where nothing was swept that has numbers. */
export function sweepOf(subjects: readonly Subject[], axes: readonly Axis[], latency: LatencyMetrics): Sweep | null {
  const summaries = subjects.flatMap(({ entries }) => entries.map(({ summary }) => summary));
  const outage = outageMetricOf(summaries);
  const p50 = { name: latency.p50, title: 'Median latency' };
  const figures: Sweep['figures'] = summaries.some(({ outages }) => outages.length > 0)
    ? [{ name: outage, title: outage === 'outage' ? 'Outage' : 'Downtime' }, p50]
    : [p50, { name: latency.p99, title: 'Latency, 99th percentile' }];
  for (const axis of axes) {
    const curves = curvesOf(subjects, axis, figures[0].name);
    if (curves.length > 0) return { axis, curves, figures };
  }
  return null;
}

/** 'Median latency as loss grows from 0 to 5 %: raft rises from 355 to 590 ms, stick stays near 937 ms.' */
export function sweepSentence({ axis, curves, figures: [{ title }] }: Sweep): Html {
  const all = curves.flatMap(({ points }) => points.map(({ x }) => x));
  const [from, to] = [Math.min(...all), Math.max(...all)];
  const range = `${formatNumber(from)} to ${inUnit(to, axis.unit)}`;
  const growth = ({ points }: Curve) => (points.at(-1)?.y ?? 0) / Math.max(points[0]?.y ?? 0, Number.MIN_VALUE);
  const ordered = [...curves].sort((a, b) => growth(b) - growth(a));
  const named = curves.length > MOST_NAMED ? [ordered[0] as Curve, ordered.at(-1) as Curve] : curves;
  const clauses = named.map(
    (curve, index) => html`${index === 0 ? null : ', '}<strong>${curve.name}</strong> ${courseOf(curve, axis, to)}`,
  );
  const others =
    curves.length > named.length ? `; the other ${curves.length - named.length} change by factors between theirs` : '';
  return html`${title} as ${axis.noun} grows from ${range}: ${clauses}${others}.`;
}

/** lastX: where the axis ends. */
function courseOf({ points }: Curve, { unit }: Axis, lastX: number): string {
  const [first, last] = [points[0] as CurvePoint, points.at(-1) as CurvePoint];
  const highest = points.reduce((most, point) => (point.y > most.y ? point : most));
  const end = last.x < lastX ? ` at ${inUnit(last.x, unit)}, and has no valid figure beyond` : '';
  if (highest.y > (1 + STEADY) * Math.max(first.y, last.y))
    return `is highest at ${inUnit(highest.x, unit)}, with ${milliseconds(highest.y)}${end && `; ends${end}`}`;
  if (Math.abs(last.y - first.y) <= STEADY * first.y) return `stays near ${milliseconds(last.y)}${end}`;
  const verb = last.y > first.y ? 'rises' : 'falls';
  return `${verb} from ${formatNumber(rounded(first.y))} to ${milliseconds(last.y)}${end}`;
}

function inUnit(value: number, unit: string): string {
  return `${formatNumber(value)}${unit === '' || unit === '/s' ? unit : `\u00a0${unit}`}`;
}

const rounded = (ms: number) => (ms >= 10 ? Math.round(ms) : ms);
const milliseconds = (ms: number) => `${formatNumber(rounded(ms))} ms`;

/** subjects: with the runs that do not count, which are marked. */
export function sweepTable(subjects: readonly Subject[], { axis, curves, figures }: Sweep): Html {
  const families = familiesOf(subjects, axis).map(({ name, of }) => ({ name, of, places: of.map(placeOn(axis)) }));
  const hueOf = (name: string, index: number) => {
    const drawn = curves.findIndex((curve) => curve.name === name);
    return drawn < 0 ? curves.length + index : drawn;
  };
  const values = [...new Set(families.flatMap(({ places }) => places.filter((value) => value !== null)))];
  const rows = values
    .sort((a, b) => a - b)
    .map((value) => [
      inUnit(value, axis.unit),
      ...families.map(({ of, places }) => cell(of[places.indexOf(value)], figures)),
    ]);
  const [main, beside] = figures.map(({ name }) => headingOf(name));
  const heads = families.map(({ name }, index) => number(nameOf({ name, hue: hueOf(name, index) })));
  const caption = `${main} in ms, next to it ${beside}, by ${axis.noun}`;
  return html`${table(caption, [words(axis.noun), ...heads], rows)}
<p class="notes">${caption}. ${LEGEND}</p>`;
}

const LEGEND = '* few samples.';

const placeOn = (axis: Axis) => (subject: Subject) => {
  const plan = subject.entries[0]?.summary.plan;
  return plan === undefined ? null : axis.of(plan);
};

function cell(subject: Subject | undefined, [main, beside]: Sweep['figures']): Html | string {
  if (subject === undefined) return NOTHING;
  const runs = subject.entries.map(({ summary }) => summary);
  if (runs.some(({ verdicts }) => verdicts.some(isViolation))) return html`<span class="void">✕ violated</span>`;
  const text = (name: string) => grouped(formatFigure(medianFigure(figuresOf(runs, name)), formatMs));
  const marks = shownRuns(runs).some(({ invalid }) => invalid.length > 0)
    ? html` <span class="void">invalid</span>`
    : null;
  return html`<b>${text(main.name)}</b>${marks} <small>${text(beside.name)}</small>`;
}

function figuresOf(runs: readonly Summary[], name: string) {
  return shownRuns(runs).flatMap(({ metrics }) => metrics[name] ?? []);
}
