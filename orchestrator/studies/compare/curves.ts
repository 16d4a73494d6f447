// Sweeps as curves: how a figure changes with the delay of the network, with the load, or with any other numeric field,
// or how two figures change together as the load grows. A curve needs at least two points.

import { medianFigure } from '../../format/figures.ts';
import type { Figure, Plan } from '../../kinds.ts';
import { membersOf } from '../../members.ts';
import { quantityOf } from '../../units.ts';
import type { Subject } from './subjects.ts';

/**
 * name: used in file names. noun: stands in sentences. fields: paths of the experiment fields that place a run on this
 * axis.
 */
export type Axis = {
  readonly name: string;
  readonly noun: string;
  readonly head: string;
  readonly title: string;
  readonly unit: string;
  readonly fields: readonly string[];
  readonly of: (plan: Plan) => number | null;
};
/** y: the median of the runs, between their least and most. */
export type CurvePoint = {
  readonly x: number;
  readonly y: number;
  readonly least: number;
  readonly most: number;
  readonly runs: number;
};
/** Points are in the order of the varied value. */
export type Curve = { readonly name: string; readonly side: number; readonly points: readonly CurvePoint[] };

/** Mean round trip between two nodes, in ms. */
function meanRoundTripMs(plan: Plan): number | null {
  const ids = membersOf(plan);
  const trips = ids.flatMap((from) =>
    ids
      .filter((to) => to > from)
      .map((to) => (plan.links[from]?.[to]?.delayMs ?? 0) + (plan.links[to]?.[from]?.delayMs ?? 0)),
  );
  return trips.length === 0 ? null : trips.reduce((sum, ms) => sum + ms, 0) / trips.length;
}

const DELAY: Axis = {
  name: 'delay',
  noun: 'the round trip between nodes',
  head: 'As the network grows',
  title: 'mean round trip between two nodes',
  unit: 'ms',
  fields: ['network.scale', 'network.rtt', 'network.wan', 'network.regions'],
  of: meanRoundTripMs,
};
/** Axes along which the throughput grows until it is saturated. */
export const LOADS: readonly Axis[] = [
  {
    name: 'load',
    noun: 'the load',
    head: 'As the load grows',
    title: 'commands asked for',
    unit: '/s',
    fields: ['load.rate'],
    of: ({ load }) => load.ratePerSecond,
  },
  {
    name: 'connections',
    noun: 'the number of connections',
    head: 'As connections are added',
    title: 'connections that each ask again at once',
    unit: '',
    fields: ['load.connections', 'load.clients'],
    of: ({ load }) => (load.ratePerSecond === null ? load.clients.reduce((sum, { count }) => sum + count, 0) : null),
  },
];
const MEASURED = [DELAY, ...LOADS];

/**
 * The axes for these runs: the network and the load as they were, and every other swept field as written in the
 * experiment.
 */
export function axesOf(subjects: readonly Subject[]): readonly Axis[] {
  const paths = new Set(subjects.flatMap((subject) => Object.keys(planOf(subject).swept ?? {})));
  for (const { fields } of MEASURED) for (const path of fields) paths.delete(path);
  return [
    ...MEASURED,
    ...[...paths].flatMap((path): readonly Axis[] => {
      const units = new Set(subjects.flatMap((subject) => quantityOf(planOf(subject).swept?.[path])?.unit ?? []));
      const [unit] = units;
      if (unit === undefined || units.size > 1) return [];
      return [
        {
          name: path.replaceAll(/[^\w.]+/g, '_'),
          noun: path.split('.').findLast((part) => !/^\d+$/.test(part)) ?? path,
          head: `By ${path}`,
          title: path,
          unit,
          fields: [path],
          of: ({ swept }) => quantityOf(swept?.[path])?.value ?? null,
        },
      ];
    }),
  ];
}

const exact = (figures: readonly Figure[]) =>
  figures.flatMap(({ value, bound }) => (value !== null && bound === '=' ? [value] : []));

const planOf = ({ entries }: Subject) => (entries[0] as Subject['entries'][number]).summary.plan;

/**
 * One curve for each label of each side, and for each value of the other swept fields, that was measured at two or more
 * places.
 */
export function curvesOf(subjects: readonly Subject[], axis: Axis, figure: string): readonly Curve[] {
  return familiesOf(subjects, axis).flatMap(({ name, of }) =>
    curve(name, of, axis, (subject, x) => pointOf(subject, x, figure)),
  );
}

/** For an axis of load: latency against throughput, as the load grows. */
export function trajectoriesOf(
  subjects: readonly Subject[],
  axis: Axis,
  across: string,
  figure: string,
): readonly Curve[] {
  return familiesOf(subjects, axis).flatMap(({ name, of }) =>
    curve(name, of, axis, (subject) => {
      const x = medianOf(subject, across);
      return x === null ? null : pointOf(subject, x, figure);
    }),
  );
}

/** The set-ups that differ only in their place on this axis, under the name of their curve. */
export function familiesOf(
  subjects: readonly Subject[],
  { fields }: Axis,
): readonly { readonly name: string; readonly of: readonly Subject[] }[] {
  const sides = new Set(subjects.map(({ side }) => side)).size;
  const names = new Map<string, Subject[]>();
  for (const subject of subjects) {
    const others = Object.entries(planOf(subject).swept ?? {})
      .filter(([path]) => !fields.includes(path))
      .map(([path, value]) => `${path.split('.').at(-1)}=${typeof value === 'string' ? value : JSON.stringify(value)}`);
    const name = [
      subject.label,
      ...(sides > 1 ? [sideLetter(subject.side)] : []),
      ...(subject.world === 'sim' ? [] : [subject.world]),
      ...(others.length === 0 ? [] : [`at ${others.join(', ')}`]),
    ].join(' ');
    names.set(name, [...(names.get(name) ?? []), subject]);
  }
  return [...names].map(([name, of]) => ({ name, of }));
}

/** Empty for fewer than two places on the axis, or where two set-ups share a place. */
function curve(
  name: string,
  subjects: readonly Subject[],
  axis: Axis,
  pointAt: (subject: Subject, x: number) => CurvePoint | null,
): readonly Curve[] {
  const placed = subjects
    .flatMap((subject) => {
      const at = axis.of(planOf(subject));
      const point = at === null ? null : pointAt(subject, at);
      return at === null || point === null ? [] : [{ at, point }];
    })
    .sort((a, b) => a.at - b.at);
  const distinct = new Set(placed.map(({ at }) => at)).size;
  return distinct < 2 || distinct < placed.length
    ? []
    : [{ name, side: (subjects[0] as Subject).side, points: placed.map(({ point }) => point) }];
}

function figuresOf({ entries }: Subject, figure: string): readonly Figure[] {
  return entries.flatMap(({ summary }) => summary.metrics[figure] ?? []);
}

/** Returns null where the median is not a number. */
function medianOf(subject: Subject, figure: string): number | null {
  const { value, bound } = medianFigure(figuresOf(subject, figure));
  return bound === '=' ? value : null;
}

function pointOf(subject: Subject, x: number, figure: string): CurvePoint | null {
  const figures = figuresOf(subject, figure);
  const [y, values] = [medianOf(subject, figure), exact(figures)];
  return y === null || values.length === 0
    ? null
    : { x, y, least: Math.min(...values), most: Math.max(...values), runs: figures.length };
}

export function sideLetter(side: number): string {
  return String.fromCharCode('A'.charCodeAt(0) + side);
}
