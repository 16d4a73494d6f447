// Plots that are made of single commands: the distribution of latency, and a run over time.

import type { Plan } from '../../kinds.ts';
import { isIn, latenciesOf, measureWindow } from '../../metrics/commands.ts';
import { figuresOfSome } from '../../metrics/regions.ts';
import { CDF_SHARES } from '../record/run-record.ts';
import { type Drawing, groupedBy, panelsOf, type PlottedRun } from './plotted.ts';
import { dashedLines, HEIGHT_PT, numbers, type Spec, titleOf } from './style.ts';

const PANEL_HEIGHT_PT = 75;
const MOST_COLUMNS = 120;

/** Repetitions are pooled. Where commands got no answer, a line ends below 100 %. */
export async function cdf({ runs, series, widthPt }: Drawing): Promise<Spec> {
  const values: { series: string; region: string; share: number; ms: number }[] = [];
  for (const group of groupedBy(runs, (run) => run.series)) {
    const window = measureWindow(group[0].summary.plan);
    const outcomes = (await Promise.all(group.map((run) => run.outcomes()))).flat();
    for (const { region } of group[0].summary.regions) {
      const own = outcomes.filter((each) => each.region === region && isIn(window, each.intendedMs));
      const latencies = latenciesOf(own, 'intendedMs');
      for (const share of [0, ...CDF_SHARES]) {
        const { value, bound } = latencies.percentile(share);
        if (value !== null && bound === '=')
          values.push({ series: group[0].series, region, share: 100 * share, ms: value });
      }
    }
  }
  const regions = [...new Set(runs.flatMap(({ summary }) => summary.regions.map(({ region }) => region)))];
  const { width, ...layout } = panelsOf(regions.length, widthPt);
  const x = numbers(
    'ms',
    'latency (ms)',
    values.map(({ ms }) => ms),
  );
  const y = { ...numbers('share', 'commands (%)'), scale: { domain: [0, 100] }, axis: { values: [0, 50, 100] } };
  return {
    data: { values },
    facet: { field: 'region', type: 'nominal', title: null, sort: regions },
    ...layout,
    resolve: { axis: { x: 'independent' } },
    spec: {
      width,
      height: regions.length > 1 ? PANEL_HEIGHT_PT : HEIGHT_PT,
      mark: 'line',
      encoding: { x, y, order: { field: 'share' }, ...dashedLines(series) },
    },
  };
}

/** Shows the first repetition: the others have their faults at other times, and a mean would blur the outage. */
export async function timeline({ runs, series, figure, widthPt }: Drawing): Promise<Spec> {
  const firsts = groupedBy(runs, (run) => run.series).map(([first]) => first);
  const values = (await Promise.all(firsts.map((run) => columnsOf(run, figure)))).flat();
  const { plan } = (firsts[0] as PlottedRun).summary;
  const x = { ...numbers('seconds', 'time (s)'), scale: { domain: [0, plan.measureMs / 1000], nice: false } };
  const data = { values: spansOf(plan, widthPt) };
  const shade = {
    data,
    mark: { type: 'rect', color: '#000000', opacity: 0.08 },
    encoding: { x, x2: { field: 'until' } },
  };
  const names = {
    data,
    mark: { type: 'text', align: 'left', baseline: 'bottom', y: -2, limit: { expr: 'datum.roomPt' } },
    encoding: { x, text: { field: 'name' } },
  };
  const panel = (y: Spec, ...more: readonly Spec[]) => ({
    width: widthPt,
    height: PANEL_HEIGHT_PT + 15,
    layer: [shade, ...more, { mark: { type: 'line', strokeWidth: 0.9 }, encoding: { x, y, ...dashedLines(series) } }],
  });
  return {
    data: { values },
    spacing: 6,
    vconcat: [
      panel(
        numbers(
          'value',
          titleOf(figure),
          values.map(({ value }) => value),
        ),
        names,
      ),
      panel(numbers('throughput', titleOf('throughput'))),
    ],
  };
}

async function columnsOf(run: PlottedRun, figure: string) {
  const { warmupMs, measureMs } = run.summary.plan;
  const columns = Math.min(MOST_COLUMNS, Math.max(10, Math.round(measureMs / 1000)));
  const columnMs = measureMs / columns;
  const columnOf = (atMs: number) => Math.floor((atMs - warmupMs) / columnMs);
  const outcomes = await run.outcomes();
  const sent = Map.groupBy(outcomes, ({ intendedMs }) => columnOf(intendedMs));
  const answered = Map.groupBy(outcomes, ({ outcome, endedMs }) => (outcome === 'ok' ? columnOf(endedMs) : null));
  return Array.from({ length: columns }, (_, column) => {
    const measured = figuresOfSome(sent.get(column) ?? [])[figure];
    return {
      series: run.series,
      seconds: ((column + 0.5) * columnMs) / 1000,
      value: measured?.bound === '=' ? measured.value : null,
      throughput: (1000 * (answered.get(column)?.length ?? 0)) / columnMs,
    };
  });
}

/** The phases, or else the faults. A name has room until the next one begins. */
function spansOf({ phases, schedule, warmupMs, measureMs }: Plan, widthPt: number): readonly Spec[] {
  const endMs = warmupMs + measureMs;
  const faults = groupedBy(schedule, ({ fault }) => fault.index).map(([first, ...later]) => ({
    name: first.fault.name,
    fromMs: Math.min(endMs, first.atMs),
    toMs: Math.min(endMs, later.at(-1)?.atMs ?? first.atMs + measureMs / widthPt),
  }));
  return (phases ?? faults).map(({ name, fromMs, toMs }, index, all) => ({
    name,
    seconds: (fromMs - warmupMs) / 1000,
    until: (toMs - warmupMs) / 1000,
    roomPt: Math.max(1, (widthPt * ((all[index + 1]?.fromMs ?? endMs) - fromMs)) / measureMs),
  }));
}
