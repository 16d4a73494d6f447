// How many processes generate the load of a run, and which part each one plays.

import type { Plan } from '../kinds.ts';

/** Of the arrivals, connections and session numbers, a generator takes every `count`-th, from `index` on. */
export type Share = { readonly index: number; readonly count: number };
export const WHOLE: Share = { index: 0, count: 1 };

/** Commands per second at which one generator takes about half a core. */
const RATE_OF_ONE = { http: 4_000, udp: 20_000 };
const CONNECTIONS_OF_ONE = 64;

export function usesAutocannon({ load, system }: Pick<Plan, 'load' | 'system'>): boolean {
  return load.ratePerSecond === null && system === undefined && load.path !== 'udp';
}

/** Whether one generator may be the limit. */
export function isHighLoad({ ratePerSecond, clients, path }: Plan['load']): boolean {
  return ratePerSecond === null
    ? clients.reduce((sum, { count }) => sum + count, 0) > CONNECTIONS_OF_ONE
    : ratePerSecond > RATE_OF_ONE[path ?? 'http'];
}

/** A second one helps only where it takes no core from a node. */
export function generatorsFor(plan: Plan, cores: number): number {
  if (plan.machines !== undefined) return plan.machines.load.length;
  if (usesAutocannon(plan)) return 1;
  return plan.load.generators ?? (isHighLoad(plan.load) && cores >= plan.nodes.length + 2 ? 2 : 1);
}
