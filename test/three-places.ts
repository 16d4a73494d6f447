// Three nodes and a client in Paris, for tests of options and latency formulas.

import type { Facts } from '../node/contract.ts';

const RTT_MS: { readonly [pair: string]: number } = {
  'n1 n2': 20,
  'n1 n3': 80,
  'n2 n3': 90,
  'paris n1': 6,
  'paris n2': 2,
  'paris n3': 70,
};
const ends = (a: string, b: string) => (RTT_MS[`${a} ${b}`] ?? RTT_MS[`${b} ${a}`] ?? 0) / 2;
const places = ['n1', 'n2', 'n3', 'paris'];

export function facts(more: Partial<Facts> = {}): Facts {
  return {
    members: ['n1', 'n2', 'n3'],
    leader: null,
    clockErrorMs: 0,
    fsyncMs: 1,
    frameBytes: 1400,
    oneWayMs: Object.fromEntries(places.map((a) => [a, Object.fromEntries(places.map((b) => [b, ends(a, b)]))])),
    ...more,
  };
}
