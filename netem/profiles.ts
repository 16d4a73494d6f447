// Named networks, read from data files that state their source, date and statistic. They contain the delays between
// regions and the other properties of the links.
//
// A measured round trip is halved for each direction, as the mean of its two entries, because it does not tell which
// direction is slower.

import type { Link } from './link.ts';
import { PERFECT_LINK } from './link.ts';
import fourG from './profiles/4g-lte.json' with { type: 'json' };
import fiveG from './profiles/5g-nsa.json' with { type: 'json' };
import aws5 from './profiles/aws-5.json' with { type: 'json' };
import aws21 from './profiles/aws-21.json' with { type: 'json' };
import caspaxos3 from './profiles/caspaxos-3.json' with { type: 'json' };
import continentalEu from './profiles/continental-eu.json' with { type: 'json' };
import continentalNa from './profiles/continental-na.json' with { type: 'json' };
import geo from './profiles/geo-satellite.json' with { type: 'json' };
import global5 from './profiles/global-5.json' with { type: 'json' };
import ibmCloud from './profiles/ibm-cloud.json' with { type: 'json' };
import lan from './profiles/lan.json' with { type: 'json' };
import leo from './profiles/leo-satellite.json' with { type: 'json' };
import lossyEdge from './profiles/lossy-edge.json' with { type: 'json' };
import wanCloud from './profiles/wan-cloud.json' with { type: 'json' };
import zones from './profiles/zones.json' with { type: 'json' };

/** 'given' values come from a user's own file. */
export type Basis = 'measured' | 'chosen' | 'given';
/** The origin of a value in the profile. */
export type Origin = { readonly value: string; readonly basis: Basis; readonly from: string };

/** What links do besides delaying. */
export type LinkRule = {
  /** 'regions' means only links between two regions, 'nodes' all links. */
  readonly between: 'regions' | 'nodes';
  /** A percentage of the delay, but at least this much. */
  readonly jitter: { readonly pct: number; readonly leastMs: number };
  readonly distribution: Link['distribution'];
  readonly order: Link['order'];
  /** Percentages per datagram, as in netem: for entering the state in which everything is lost, and for leaving it. */
  readonly gemodel: { readonly p: number; readonly r: number };
};

/**
 * Changes that repeat in every period from the start of a run, on every link that the rule covers. A step changes one
 * direction and keeps what it does not name.
 */
export type Cycle = {
  readonly everyMs: number;
  readonly steps: readonly {
    readonly afterMs: number;
    readonly forMs: number;
    readonly delayMs?: number;
    readonly lossPct?: number;
  }[];
};

export type Profile = {
  readonly name: string;
  readonly summary: string;
  readonly source: string;
  /** Null if the source is a user's own file. */
  readonly statistic: string | null;
  readonly period: string | null;
  /** When the values were measured or published, in short. */
  readonly date: string | null;
  readonly retrieved: string | null;
  readonly values: readonly Origin[];
  readonly unit: 'rtt' | 'one-way';
  readonly regions: readonly string[];
  /** From row to column, as in the source. The diagonal is the network within a region. */
  readonly ms: readonly (readonly number[])[];
  readonly link?: LinkRule;
  readonly cycle?: Cycle;
};

/** Some regions of another profile, with properties of its own for their links. */
type Part = {
  readonly name: string;
  readonly summary: string;
  readonly of: string;
  readonly regions: readonly string[];
  readonly values?: readonly Origin[];
  readonly link?: LinkRule;
};

// In the order of `lab wan`. A part must come after its whole.
const FILES = [
  lan,
  zones,
  ibmCloud,
  aws21,
  aws5,
  global5,
  continentalEu,
  continentalNa,
  wanCloud,
  lossyEdge,
  leo,
  fourG,
  fiveG,
  geo,
  caspaxos3,
] as unknown as readonly (Profile | Part)[];

export const PROFILES: readonly Profile[] = FILES.reduce<readonly Profile[]>(
  (before, file) => [...before, whole(file, before)],
  [],
);

function whole(file: Profile | Part, before: readonly Profile[]): Profile {
  if (!('of' in file)) return file;
  const { of, regions, values = [], ...own } = file;
  const base = before.find(({ name }) => name === of);
  if (base === undefined) throw new Error(`assertion: ${file.name} is a part of ${of}, which comes later or never`);
  return { ...subsetOf(base, regions), ...own, values: [...base.values, ...values] };
}

/** Reduces a profile to these regions, in this order. It must contain all of them. */
export function subsetOf(profile: Profile, regions: readonly string[]): Profile {
  return { ...profile, regions, ms: regions.map((from) => regions.map((to) => entry(profile, from, to))) };
}

function entry({ name, regions, ms }: Profile, from: string, to: string): number {
  const found = ms[regions.indexOf(from)]?.[regions.indexOf(to)];
  if (found === undefined) throw new Error(`assertion: ${from} and ${to} are regions of ${name}`);
  return found;
}

/** The delay from one region to another. The profile must contain both. */
export function oneWayMs(profile: Profile, from: string, to: string): number {
  const there = entry(profile, from, to);
  return profile.unit === 'one-way' ? there : (there + entry(profile, to, from)) / 4;
}

/** The link that the profile describes. `scale` multiplies its delay and jitter; `baseMs` replaces its delay. */
export function linkBetween(
  profile: Profile,
  from: string,
  to: string,
  scale: number,
  baseMs = oneWayMs(profile, from, to),
): Link {
  const delayMs = baseMs * scale;
  const rule = profile.link;
  if (rule === undefined || (rule.between === 'regions' && from === to)) return { ...PERFECT_LINK, delayMs };
  const { jitter, distribution, order } = rule;
  return {
    ...PERFECT_LINK,
    delayMs,
    jitterMs: Math.max(jitter.leastMs * scale, (delayMs * jitter.pct) / 100),
    distribution,
    order,
    ...lossOf(rule.gemodel),
  };
}

/** The chain loses p/(p + r) of all datagrams, in bursts of 1/r on average. */
export function lossOf({ p, r }: LinkRule['gemodel']): { readonly lossPct: number; readonly lossBurst: number } {
  return { lossPct: (100 * p) / (p + r), lossBurst: 100 / r };
}

/** Sums up the origin of all values. */
export function basisOf({ values }: Profile): string {
  return [...new Set(values.map(({ basis }) => basis))].sort((left, right) => right.localeCompare(left)).join(' and ');
}

/** One line that is stored with a result. */
export function sourceOf(profile: Profile): string {
  const values = profile.values
    .filter(({ basis }) => basis === 'chosen')
    .map(({ value, from }) => `${value} chosen: ${from}`);
  return [profile.source, basisOf(profile), ...(profile.period === null ? [] : [profile.period]), ...values].join('; ');
}
