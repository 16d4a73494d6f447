// Plots that are made of one figure of each run: bars, curves and surfaces. Each mark is the median of the repetitions.

import type { PhaseRow, Summary } from '../../kinds.ts';
import { quantityOf } from '../../units.ts';
import { textOf } from './choices.ts';
import { type Drawing, groupedBy, isOverloaded, panelsOf } from './plotted.ts';
import {
  bySeries,
  type Estimate,
  estimateOf,
  FONT_PT,
  HEIGHT_PT,
  ranges,
  numbers,
  type Spec,
  titleOf,
} from './style.ts';

const BOUND = '>: a lower bound, as commands got no answer';
const OVERLOADED = 'hollow: overloaded, fewer answers than commands';

/** The lines below a picture: what marks of several runs mean, and `note` where it applies. */
function caption(values: readonly Estimate[], what: string, note: string | false): readonly string[] | undefined {
  const counts = values.map(({ runs }) => runs);
  const [least, most] = [Math.min(...counts), Math.max(...counts)];
  const lines = [most > 1 && `${what} of ${least === most ? most : `${least} to ${most}`} runs`, note];
  return lines.some((line) => line !== false) ? lines.filter((line) => line !== false) : undefined;
}

export function regions(drawing: Drawing): Spec {
  return bars(drawing, 'client region', (summary) =>
    summary.regions.map(({ region, metrics }) => ({ name: region, metrics })),
  );
}

export function phases(drawing: Drawing): Spec {
  return bars(drawing, 'phase', (summary) => summary.phases ?? []);
}

function bars(
  { runs, series, figure, widthPt }: Drawing,
  title: string,
  rowsOf: (summary: Summary) => readonly PhaseRow[],
): Spec {
  const rows = runs.flatMap((run) => rowsOf(run.summary).map((row) => ({ ...row, series: run.series })));
  const values = groupedBy(rows, (row) => [row.series, row.name]).map((group) => {
    const estimate = estimateOf(group.map(({ metrics }) => metrics[figure]));
    return { series: group[0].series, name: group[0].name, ...estimate, top: estimate.high ?? estimate.value ?? 0 };
  });
  const y = numbers('value', titleOf(figure));
  return {
    data: { values },
    width: widthPt,
    height: HEIGHT_PT,
    title: caption(values, 'median and range', values.some(({ isBound }) => isBound) && BOUND),
    encoding: {
      x: categories(
        'name',
        title,
        values.map(({ name }) => name),
        widthPt,
      ),
      xOffset: bySeries(series),
    },
    layer: [
      {
        mark: { type: 'bar', stroke: 'black', strokeWidth: 0.3 },
        encoding: { y, fill: { ...bySeries(series), legend: { symbolStrokeWidth: 0.3, symbolSize: 50 } } },
      },
      ranges(y),
      {
        transform: [{ filter: 'datum.isBound' }],
        mark: { type: 'text', text: '>', dy: -4 },
        encoding: { y: { ...y, field: 'top' } },
      },
    ],
  };
}

function categories(field: string, title: string, all: readonly string[], widthPt: number): Spec {
  const names = [...new Set(all)];
  const fit = names.every(({ length }) => 0.52 * FONT_PT * length < widthPt / names.length);
  return {
    field,
    type: 'ordinal',
    title,
    scale: { domain: names },
    axis: { labelAngle: fit ? 0 : -35, labelOverlap: false },
  };
}

function pointsOf({ runs, figure, x, y }: Drawing) {
  return groupedBy(runs, ({ series, summary }) => [series, summary.plan.swept]).map((group, index) => {
    const { swept = {} } = group[0].summary.plan;
    const estimate = estimateOf(group.map(({ summary }) => summary.metrics[figure]));
    return {
      series: group[0].series,
      x: textOf(swept[x]),
      y: textOf(swept[y]),
      place: quantityOf(swept[x])?.value ?? index,
      // The first series is drawn first, and larger, so that an equal one does not hide it.
      size: group[0].series === runs[0]?.series ? 70 : 28,
      ...estimate,
      throughput: estimateOf(group.map(({ summary }) => summary.metrics['throughput'])).value,
      isOverloaded: estimate.isBound || 2 * group.filter(({ summary }) => isOverloaded(summary)).length > group.length,
    };
  });
}

function curves({ series, figure, widthPt }: Drawing, values: ReturnType<typeof pointsOf>, x: Spec): Spec {
  const y = numbers(
    'value',
    titleOf(figure),
    values.map(({ value }) => value),
  );
  const [color, shape] = [{ ...bySeries(series), legend: { symbolSize: 40, symbolStrokeWidth: 0 } }, bySeries(series)];
  const point = { type: 'point', filled: true, opacity: 1 };
  return {
    data: { values },
    width: widthPt,
    height: HEIGHT_PT,
    title: caption(values, 'median and range', values.some((each) => each.isOverloaded) && OVERLOADED),
    encoding: { x },
    layer: [
      ranges(y),
      { mark: 'line', encoding: { y, color, order: { field: 'place' } } },
      { mark: { ...point, size: { expr: 'datum.size' } }, encoding: { y, color, shape } },
      {
        transform: [{ filter: 'datum.isOverloaded' }],
        mark: { ...point, size: 11, color: 'white' },
        encoding: { y, shape },
      },
    ],
  };
}

export function throughputLatency(drawing: Drawing): Spec {
  return curves(drawing, pointsOf(drawing), numbers('throughput', titleOf('throughput')));
}

export function sweep(drawing: Drawing): Spec {
  const values = pointsOf(drawing);
  const [unit, ...others] = new Set(values.map(({ x }) => quantityOf(x)?.unit));
  const title = unit === '' ? drawing.x : `${drawing.x} (${unit === '/s' ? 'commands/s' : unit})`;
  const x =
    unit === undefined || others.length > 0
      ? categories(
          'x',
          drawing.x,
          values.map((each) => each.x),
          drawing.widthPt,
        )
      : numbers(
          'place',
          title,
          values.map(({ place }) => place),
        );
  return curves(drawing, values, x);
}

export function surface(drawing: Drawing): Spec {
  const { series, figure, widthPt } = drawing;
  const values = pointsOf(drawing);
  const { width, ...layout } = panelsOf(series.length, widthPt);
  const {
    scale,
    axis: _axis,
    ...shade
  } = numbers(
    'value',
    titleOf(figure),
    values.map(({ value }) => value),
  );
  const color = {
    ...shade,
    scale: { type: scale === undefined ? 'linear' : 'log', scheme: 'cividis' },
    legend: { gradientLength: 150, gradientThickness: 6 },
  };
  return {
    data: { values },
    title: caption(values, 'median', values.some(({ isBound }) => isBound) && BOUND),
    facet: { field: 'series', type: 'nominal', title: null, sort: series },
    ...layout,
    resolve: { axis: { x: 'independent' } },
    spec: {
      width,
      height: { step: 14 },
      encoding: {
        x: categories(
          'x',
          drawing.x,
          values.map(({ x }) => x),
          width,
        ),
        y: categories('y', drawing.y, values.map(({ y }) => y).reverse(), Infinity),
      },
      layer: [
        { mark: 'rect', encoding: { color } },
        { transform: [{ filter: 'datum.isBound' }], mark: { type: 'text', text: '>' } },
      ],
    },
  };
}
