// Runs that differ only in their seed are repetitions and form a group. Every view of several runs shows groups.

import type { Figure, Plan, Summary } from '../kinds.ts';
import { medianFigure } from './figures.ts';

export type Group = { readonly label: string; readonly runs: readonly Summary[] };

/** Groups are in the order of their first runs. */
export function groupsOf(summaries: readonly Summary[]): readonly Group[] {
  const groups = new Map<string, Summary[]>();
  for (const summary of summaries) {
    const key = conditionsOf(summary.plan);
    const runs = groups.get(key);
    if (runs === undefined) groups.set(key, [summary]);
    else runs.push(summary);
  }
  return [...groups.values()].map((runs) => ({ label: (runs[0] as Summary).plan.label, runs }));
}

/** The fields of a plan that repetitions share. Arrivals, clocks and fault phases are drawn for each run. */
const SHARED = [
  'experiment',
  'label',
  'runner',
  'shaper',
  'time',
  'protocol',
  'options',
  'leader',
  'links',
  'network',
  'load',
  'fsyncMs',
  'cpu',
  'warmupMs',
  'measureMs',
] as const;

function conditionsOf(plan: Plan): string {
  return JSON.stringify([
    SHARED.map((field) => plan[field] ?? null),
    plan.schedule.map(({ fault, action }) => [fault.name, fault.index, fault.phase, action.type]),
    plan.nodes.map(({ id, region }) => [id, region]),
  ]);
}

/** Where it ran: 'netns, virtual time'. */
export function worldOf({ runner, time }: Plan): string {
  return time === undefined ? runner : `${runner}, ${time} time`;
}

/** The plan of the first run, for what all repetitions share. */
export function planOf({ runs }: Group): Plan {
  return (runs[0] as Summary).plan;
}

/** The median of the runs. */
export function figureOf({ runs }: Group, name: string): Figure {
  return medianFigure(runs.flatMap(({ metrics }) => metrics[name] ?? []));
}

/** The median as a number; null where there is none. */
export function valueOf(group: Group, name: string): number | null {
  const { value, bound } = figureOf(group, name);
  return bound === 'failed' ? null : value;
}
