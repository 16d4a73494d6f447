// The conditions of all links between nodes: network.rtt, loss, jitter and bandwidth. They apply on top of the network
// profile and below network.links, from the start of the run, so they are part of the steady state and no faults.

import { z } from 'zod';
import type { Link } from '../../netem/link.ts';
import type { Profile } from '../../netem/profiles.ts';
import { looksLikeNode } from '../faults/selector.ts';
import { bitrate, percent, readDuration, shown } from '../units.ts';
import type { Quantity } from '../units.ts';
import { fail } from './document.ts';
import type { ExperimentDocument } from './document.ts';

type Network = z.output<z.ZodObject<typeof CONDITIONS_SHAPE>> & {
  readonly wan: string;
  readonly scale: number;
  readonly links: object;
};
/** Each is a count, or a list of regions. */
type Placement = { readonly [key in 'nodes' | 'spares']: number | readonly string[] };

const MAX_MS = 60_000;
const PAIR_ORDER = 'n1-n2, n1-n3, n2-n3, n1-n4, …';
/** The profile that has no distances of its own. */
const LAN = 'lan';

/** A bare number counts as milliseconds, as in the output of ping. */
function readDelay(input: unknown): Quantity<number> {
  const isBare = typeof input === 'number' || (typeof input === 'string' && /^\s*-?\d+(\.\d+)?\s*$/.test(input));
  const result = readDuration(isBare ? `${String(input).trim()}ms` : input);
  if (!('value' in result)) return isBare ? result : { ...result, remedy: result.remedy.replace('20s', '20ms') };
  return result.value > MAX_MS ? { problem: `${shown(input)} is too long`, remedy: 'a delay is at most 60s' } : result;
}

function delayIn(input: unknown, context: z.RefinementCtx): number {
  const result = readDelay(input);
  if ('value' in result) return result.value;
  context.issues.push({ code: 'custom', message: `${result.problem}\n${result.remedy}`, input });
  return z.NEVER;
}

function pairsOf(nodes: number): number {
  return (nodes * (nodes - 1)) / 2;
}

/** The number of nodes that have this many pairs; a fraction if there is none. */
function nodesWith(pairs: number): number {
  return (1 + Math.sqrt(1 + 8 * pairs)) / 2;
}

const rtt = z.unknown().transform((input, context): readonly number[] => {
  const list: readonly unknown[] =
    typeof input === 'string' ? input.split(',') : Array.isArray(input) ? input : [input];
  const nodes = Math.max(2, nodesWith(list.length));
  if (list.length > 0 && Number.isInteger(nodes)) return list.map((each) => delayIn(each, context));
  const counts = [Math.max(3, Math.floor(nodes)), Math.max(4, Math.ceil(nodes))];
  const message =
    `${list.length} values fit no number of nodes\ngive one for all pairs, or one for each pair (${PAIR_ORDER}): ` +
    counts.map((count) => `${pairsOf(count)} for ${count} nodes`).join(', ');
  context.issues.push({ code: 'custom', message, input });
  return z.NEVER;
});

export const CONDITIONS_SHAPE = {
  /** Round-trip times in ms: one for all pairs of nodes, or one for each. */
  rtt: rtt.optional(),
  loss: percent.optional(),
  jitter: z.unknown().transform(delayIn).optional(),
  bandwidth: bitrate.optional(),
};

/** The key of network.links that replaces each condition. */
export const CONDITION_KEYS = { rtt: 'delay', loss: 'loss', jitter: 'jitter', bandwidth: 'rate' } as const;

function countOf(nodes: Placement['nodes']): number {
  return typeof nodes === 'number' ? nodes : nodes.length;
}

/** The members that network.rtt has pairs for; null: it fits any number. */
export function membersByRtt({ rtt: values = [] }: Pick<Network, 'rtt'>, spares: Placement['spares']): number | null {
  return values.length > 1 ? Math.max(1, nodesWith(values.length) - countOf(spares)) : null;
}

/** With network.rtt and no other network, each node is in a region of its own, or in the one that `nodes` names. */
export function profileWithRtt(
  profile: Profile,
  { network, nodes, spares }: Placement & { readonly network: Network },
  document: ExperimentDocument,
): Profile {
  if (network.rtt === undefined) return profile;
  const count = countOf(nodes) + countOf(spares);
  if (network.rtt.length > 1 && network.rtt.length !== pairsOf(count))
    fail(
      document,
      ['network', 'rtt'],
      `${network.rtt.length} values are for ${nodesWith(network.rtt.length)} nodes, and there are ${count}` +
        (countOf(spares) > 0 ? ' with the spares' : ''),
      `give one value or ${pairsOf(count)} (${PAIR_ORDER}), or run it with --nodes ${membersByRtt(network, spares)}`,
    );
  const given = { value: 'delay', basis: 'given', from: 'network.rtt' } as const;
  if (network.wan !== LAN)
    return { ...profile, name: `${profile.name}+rtt`, source: `network.rtt, on ${profile.source}`, values: [given] };
  const named = (placed: Placement['nodes'], key: string, before: number) => {
    if (typeof placed === 'number') return Array.from({ length: placed }, (_, index) => `dc${before + index + 1}`);
    const bad = placed.findIndex((region) => looksLikeNode(region) || !/^[a-z][a-z0-9-]{0,39}$/.test(region));
    if (bad >= 0)
      fail(
        document,
        [key, bad],
        `${shown(placed[bad])} cannot name a region`,
        'use up to 40 of a-z, 0-9 and -, such as fra; names like n1 are for nodes',
      );
    return placed;
  };
  const regions = [...new Set([...named(nodes, 'nodes', 0), ...named(spares, 'spares', countOf(nodes))])];
  const withinMs = profile.ms[0]?.[0] ?? 0;
  return {
    ...profile,
    name: 'custom',
    source: 'network.rtt',
    period: null,
    values: [given],
    regions,
    ms: regions.map(() => regions.map(() => withinMs)),
  };
}

/** Half the round trip between the nodes with these indexes; undefined: network.rtt does not say. */
export function oneWayByRtt({ rtt: values }: Network, a: number, b: number): number | undefined {
  if (values === undefined || a < 0 || b < 0 || a === b) return undefined;
  // Each node adds its pairs with the nodes before it, so one more node only appends values.
  return (values[values.length === 1 ? 0 : pairsOf(Math.max(a, b)) + Math.min(a, b)] ?? 0) / 2;
}

/** What the other conditions change of a link between two nodes. Losses are independent, without a profile's bursts. */
export function conditionsOf({ loss, jitter, bandwidth }: Network): Partial<Link> {
  return {
    ...(loss === undefined ? {} : { lossPct: loss, lossBurst: null }),
    ...(jitter === undefined ? {} : { jitterMs: jitter }),
    ...(bandwidth === undefined ? {} : { rateKbit: bandwidth }),
  };
}

/** The conditions as the output shows them; more than ten pairs are shown as a range. */
export function wordsOfConditions(network: Network, nodes: readonly { readonly id: string }[]): readonly string[] {
  const { rtt: values, loss, jitter, bandwidth, scale, links } = network;
  const ms = (value: number) => Number((value * scale).toPrecision(6));
  const pairs = (all: readonly number[]) =>
    nodes.flatMap((to, b) => nodes.slice(0, b).map((from, a) => `${from.id}-${to.id} ${ms(all[pairsOf(b) + a] ?? 0)}`));
  const rtts = (all: readonly number[]) => {
    if (all.length === 1) return String(ms(all[0] ?? 0));
    return all.length <= 10 ? pairs(all).join(', ') : `${ms(Math.min(...all))} to ${ms(Math.max(...all))}`;
  };
  const words = [
    ...(values === undefined ? [] : [`RTT ${rtts(values)} ms`]),
    ...(loss === undefined ? [] : [`loss ${loss} %`]),
    ...(jitter === undefined ? [] : [`jitter ${jitter} ms`]),
    ...(bandwidth === undefined ? [] : [`bandwidth ${bandwidth / 1000} Mbit/s`]),
  ];
  return words.length > 0 && Object.keys(links).length > 0 ? [...words, 'except as in network.links'] : words;
}
