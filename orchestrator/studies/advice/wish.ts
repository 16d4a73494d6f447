// What a user wants to run: a network, nodes in its regions, how many of them may be down, and where the clients are.
// It is read from command-line flags; every error names the flag and the remedy.

import { z } from 'zod';
import type { Profile } from '../../../netem/profiles.ts';
import { LabError } from '../../errors.ts';
import { CONDITIONS_SHAPE, membersByRtt } from '../../experiment/conditions.ts';
import { looksLikeNode } from '../../faults/selector.ts';
import { didYouMean } from '../../format/suggest.ts';

const CONDITIONS = ['rtt', 'loss', 'jitter', 'bandwidth'] as const;
export type LinkConditions = { readonly [key in (typeof CONDITIONS)[number]]?: string };

export const LAN = 'lan';

export type Wish = {
  /** As in network.wan of an experiment. */
  readonly wan: string;
  /** The other keys of network, as they were typed. Absent: none. */
  readonly conditions?: LinkConditions;
  /** The region of each node. */
  readonly nodes: readonly string[];
  readonly tolerate: number;
  /** Weight of the clients of each region. */
  readonly clients: { readonly [region: string]: number };
  readonly rate: string;
};

const MOST_NODES = 9;
const MOST_WEIGHT = 10_000;

function refuse(message: string, hint: string): never {
  throw new LabError('bad-command-line', message, hint);
}

function regionOf(text: string, flag: string, { name, regions }: Profile): string {
  const region = text.trim();
  if (!regions.includes(region))
    refuse(`${flag}: ${JSON.stringify(region)} is not a region of ${name}`, didYouMean(region, regions));
  return region;
}

/** members: the number of nodes that --rtt has pairs for; null: any number. */
export function conditionsOf(flags: LinkConditions): {
  readonly conditions: LinkConditions;
  readonly members: number | null;
} {
  const conditions = Object.fromEntries(
    CONDITIONS.flatMap((key) => (flags[key] === undefined ? [] : [[key, flags[key]]])),
  );
  const parsed = z.object(CONDITIONS_SHAPE).safeParse(conditions);
  if (parsed.success) return { conditions, members: membersByRtt(parsed.data, 0) };
  const [issue] = parsed.error.issues;
  const [problem, remedy = 'see lab advise --help'] = issue?.message.split('\n') ?? [];
  return refuse(`--${String(issue?.path[0])}: ${problem}`, remedy);
}

/** --rtt without --wan: each node is in a region of its own, which --nodes may name. */
export function placesByRtt(given: string | undefined, members: number, lan: Profile): Profile {
  const isCount = given === undefined || /^\s*\d+\s*$/.test(given);
  const count = Math.max(1, Math.min(Number(given ?? members), MOST_NODES + 1));
  const regions = isCount
    ? Array.from({ length: count }, (_, index) => `dc${index + 1}`)
    : given.split(',').map((name) => name.trim());
  const bad = regions.find((name) => looksLikeNode(name) || !/^[a-z][a-z0-9-]{0,39}$/.test(name));
  if (bad !== undefined)
    refuse(
      `--nodes: ${JSON.stringify(bad)} cannot name a region`,
      'use up to 40 of a-z, 0-9 and -, such as fra; names like n1 are for nodes',
    );
  return { ...lan, name: 'the network of --rtt', regions };
}

/** given: a number of nodes, or their regions separated by commas. Absent: one node in each region. */
export function nodesOf(given: string | undefined, tolerate: number, profile: Profile): readonly string[] {
  const { regions } = profile;
  const round = (count: number) => Array.from({ length: count }, (_, index) => regions[index % regions.length] ?? '');
  const least = 2 * tolerate + 1;
  const nodes =
    given === undefined
      ? round(regions.length === 1 ? least : regions.length)
      : /^\s*\d+\s*$/.test(given)
        ? round(Math.min(Number(given), MOST_NODES + 1))
        : given.split(',').map((text) => regionOf(text, '--nodes', profile));
  if (nodes.length > MOST_NODES)
    refuse(
      given === undefined
        ? `${profile.name} has ${regions.length} regions, and advice is for up to ${MOST_NODES} nodes`
        : `--nodes: advice is for up to ${MOST_NODES} nodes`,
      `name the regions of the nodes: --nodes ${regions.slice(0, least).join(',')}`,
    );
  if (nodes.length < least)
    refuse(
      `--tolerate ${tolerate}: ${nodes.length} ${nodes.length === 1 ? 'node goes' : 'nodes go'} on with at most ` +
        `${Math.max(0, Math.floor((nodes.length - 1) / 2))} down`,
      `${least} nodes are needed for ${tolerate}: --nodes ${least}, or tolerate fewer`,
    );
  return nodes;
}

/**
 * given: regions with weights, such as us-east-1:4,eu-west-1:6; a missing weight is 1. Absent: the same weight for the
 * region of each node.
 */
export function clientsOf(given: string | undefined, nodes: readonly string[], profile: Profile): Wish['clients'] {
  if (given === undefined) return Object.fromEntries(nodes.map((region) => [region, 1]));
  const clients = new Map<string, number>();
  for (const part of given.split(',')) {
    const [name = '', weight = '1', ...rest] = part.split(':');
    const region = regionOf(name, '--clients', profile);
    const number = Number(weight);
    if (rest.length > 0 || !/^\s*\d+\s*$/.test(weight) || number < 1 || number > MOST_WEIGHT)
      refuse(
        `--clients: ${JSON.stringify(part.trim())} has no weight that counts`,
        `write a region, a colon and a whole number from 1 to ${MOST_WEIGHT}: ${region}:4`,
      );
    if (clients.has(region)) refuse(`--clients: ${region} is given twice`, 'name each region once');
    clients.set(region, number);
  }
  return Object.fromEntries(clients);
}
