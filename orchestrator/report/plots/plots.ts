// From requests and runs to specifications of Vega-Lite. Runs that differ in a swept value are never pooled: what is on
// no axis makes a picture for each of its values.

import { suffixOf } from '../../experiment/experiment.ts';
import type { Plan } from '../../kinds.ts';
import { LOADS } from '../../studies/compare/curves.ts';
import { isSameValue } from './choices.ts';
import { cdf, timeline } from './of-commands.ts';
import { phases, regions, surface, sweep, throughputLatency } from './of-figures.ts';
import { type Drawing, groupedBy, type PlottedRun } from './plotted.ts';
import type { PlotRequest } from './request.ts';
import { type Spec, styled, WIDTH_PT } from './style.ts';

/** axes: how many swept values it shows. */
const KINDS: {
  readonly [kind in PlotRequest['kind']]: {
    readonly axes: number;
    readonly draw: (drawing: Drawing) => Spec | Promise<Spec>;
  };
} = {
  cdf: { axes: 0, draw: cdf },
  regions: { axes: 0, draw: regions },
  timeline: { axes: 0, draw: timeline },
  phases: { axes: 0, draw: phases },
  'throughput-latency': { axes: 1, draw: throughputLatency },
  sweep: { axes: 1, draw: sweep },
  surface: { axes: 2, draw: surface },
};
const AXIS_PT = 46;

const isLoad = (path: string) => LOADS.some(({ fields }) => fields.includes(path));

/** For an experiment without `plots`: every kind that fits, and of a sweep the first combination in detail. */
export function usualPlots({ swept: where = {}, schedule, phases: named }: Plan): readonly PlotRequest[] {
  const paths = Object.keys(where);
  const fitting: readonly (readonly [boolean, PlotRequest])[] = [
    [true, { kind: 'cdf', where }],
    [true, { kind: 'regions', where }],
    [schedule.length > 0, { kind: 'timeline', where }],
    [named !== undefined, { kind: 'phases', where }],
    [paths.some(isLoad), { kind: 'throughput-latency' }],
    [paths.length > 0, { kind: paths.length > 1 ? 'surface' : 'sweep' }],
  ];
  return fitting.flatMap(([fits, request]) => (fits ? request : []));
}

/** command: what made the pictures; each one holds it. Yields nothing where no run fits. */
export async function* plotsFor(
  request: PlotRequest,
  all: readonly PlottedRun[],
  command: string,
): AsyncGenerator<{ readonly name: string; readonly spec: Spec }> {
  const { kind, name = kind, figure = 'commit.p50', where = {}, width = 'column' } = request;
  const { axes, draw } = KINDS[kind];
  const series = [...new Set(all.map((run) => run.series))];
  const sweptOf = ({ summary }: PlottedRun) => summary.plan.swept ?? {};
  const chosen = all.filter((run) =>
    Object.entries(where).every(([path, value]) => isSameValue(sweptOf(run)[path], value)),
  );
  const free = [...new Set(chosen.flatMap((run) => Object.keys(sweptOf(run))))].filter((path) => !(path in where));
  const first =
    request.x ??
    (kind === 'throughput-latency' ? free.find(isLoad) : undefined) ??
    free.find((path) => path !== request.y);
  const [x = '', y = ''] = [first, request.y ?? free.find((path) => path !== first)].slice(0, axes);
  const restOf = (run: PlottedRun) =>
    Object.entries(sweptOf(run)).filter(([path]) => free.includes(path) && path !== x && path !== y);
  for (const runs of groupedBy(chosen, restOf)) {
    const spec = await draw({ runs, series, figure, x, y, widthPt: WIDTH_PT[width] - AXIS_PT });
    yield { name: name + suffixOf(restOf(runs[0])), spec: styled(spec, series, WIDTH_PT[width], command) };
  }
}
