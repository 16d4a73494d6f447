// Checks the bodies of POST /control/*, which only the orchestrator may send, with the token of the run.

import type { Link } from '../../netem/link.ts';
import type { ProbeOrder } from '../../netem/probe.ts';
import type { ClockChange } from '../clock.ts';
import type { NodeId } from '../contract.ts';
import type { DiskChange } from '../disk-fault.ts';
import { isFields } from '../kit/shape.ts';
import { between, isNtp, NODE_ID, whole } from './checks.ts';
import type { Check } from './checks.ts';
import type { Malformed } from './commands.ts';

/** Regions are allowed besides node ids, because a row of links also leads to the places of clients. */
const PLACE = /^[a-z0-9][a-z0-9-]{0,62}$/;
const MAX_LINKS = 512;
const MAX_MS = 3_600_000;

const isPercent = between(0, 100);

const LINK: { readonly [K in keyof Link]: Check } = {
  delayMs: between(0, MAX_MS),
  jitterMs: between(0, MAX_MS),
  distribution: (value) => value === 'uniform' || value === 'normal' || value === 'pareto',
  lossPct: isPercent,
  lossBurst: (value) => value === null || between(1, 1e6)(value),
  duplicatePct: isPercent,
  reorderPct: isPercent,
  corruptPct: isPercent,
  rateKbit: (value) => value === null || between(0.001, 1e9)(value),
  queuePackets: between(0, 1e6),
  order: (value) => value === 'keep' || value === 'reorder',
};

/** Reads {links: {n2: Link, …}}, all links of this node. */
export function readLinks(body: unknown): { readonly links: { readonly [to: NodeId]: Link } } | Malformed {
  const links = isFields(body) ? body['links'] : undefined;
  if (!isFields(links)) return { malformed: 'links: an object of links by node' };
  const rows = Object.entries(links);
  if (rows.length > MAX_LINKS) return { malformed: `links: at most ${MAX_LINKS}` };
  for (const [to, link] of rows) {
    if (!PLACE.test(to)) return { malformed: 'links: each is named by a node or a region' };
    if (!isFields(link)) return { malformed: `links.${to}: a Link` };
    for (const [field, check] of Object.entries(LINK)) {
      if (!check(link[field])) return { malformed: `links.${to}.${field}: out of range or missing` };
    }
  }
  return { links: links as { readonly [to: NodeId]: Link } };
}

const CHANGE: { readonly [K in keyof ClockChange]-?: Check } = {
  offsetMs: between(-1e12, 1e12),
  stepMs: between(-1e12, 1e12),
  driftPpm: between(-500_000, 500_000),
  ntp: (value) => value === null || isNtp(value),
  asymmetryMs: between(-1e6, 1e6),
};

/** Reads {change: ClockChange}, or {change: null} for the plan's clock. */
export function readClockChange(body: unknown): { readonly change: ClockChange | null } | Malformed {
  return readChange(body, CHANGE);
}

const MAX_FSYNC_MS = 10_000;
const DISK: { readonly [K in keyof DiskChange]-?: Check } = {
  fsyncMs: between(0, MAX_FSYNC_MS),
  fault: (value) => value === 'error' || value === 'full',
};

/** Reads {change: DiskChange}, or {change: null} for the plan's disk. */
export function readDiskChange(body: unknown): { readonly change: DiskChange | null } | Malformed {
  return readChange(body, DISK);
}

/** Reads {originNs: '123'}, the time zero of the run as in its configuration. */
export function readOrigin(body: unknown): { readonly originNs: bigint } | Malformed {
  const originNs = isFields(body) ? body['originNs'] : undefined;
  return typeof originNs === 'string' && /^\d{1,20}$/.test(originNs)
    ? { originNs: BigInt(originNs) }
    : { malformed: 'originNs: decimal digits' };
}

/** Reads {inFlush: true}, or false to cancel it. */
export function readHalt(body: unknown): { readonly inFlush: boolean } | Malformed {
  const inFlush = isFields(body) ? body['inFlush'] : undefined;
  return typeof inFlush === 'boolean' ? { inFlush } : { malformed: 'inFlush: true or false' };
}

/** Reads {to: 'n2'}, or {to: null} for whichever node is ready first. */
export function readTransfer(body: unknown): { readonly to: NodeId | null } | Malformed {
  const to = isFields(body) ? body['to'] : undefined;
  return to === null || (typeof to === 'string' && NODE_ID.test(to))
    ? { to }
    : { malformed: 'to: a node such as n2, or null for any' };
}

const MAX_PROBED = 64;
const MAX_PROBES = 100_000;
const PROBE: { readonly [K in keyof ProbeOrder]-?: Check } = {
  batch: whole(0, 0xffff_ffff),
  to: (value) =>
    Array.isArray(value) &&
    value.length > 0 &&
    value.length <= MAX_PROBED &&
    value.every((id) => typeof id === 'string') &&
    new Set(value).size === value.length,
  count: whole(1, MAX_PROBES),
  everyMs: between(1, MAX_MS),
  warmUpMs: between(0, MAX_MS),
  full: (value) => value === undefined || typeof value === 'boolean',
};

/** Reads a ProbeOrder. */
export function readProbes(body: unknown): { readonly order: ProbeOrder } | Malformed {
  if (!isFields(body)) return { malformed: 'an object with batch, to, count, everyMs, warmUpMs' };
  for (const [field, check] of Object.entries(PROBE))
    if (!check(body[field])) return { malformed: `${field}: out of range or missing` };
  const order = body as unknown as ProbeOrder;
  return order.count * order.to.length > MAX_PROBES
    ? { malformed: `count: at most ${MAX_PROBES} probes in all` }
    : { order };
}

function readChange(
  body: unknown,
  checks: { readonly [field: string]: Check },
): { readonly change: { readonly [field: string]: unknown } | null } | Malformed {
  const change = isFields(body) ? body['change'] : undefined;
  if (change === null) return { change };
  if (!isFields(change)) return { malformed: 'change: null or an object' };
  for (const [field, value] of Object.entries(change)) {
    const check = Object.hasOwn(checks, field) ? checks[field] : undefined;
    if (check === undefined) return { malformed: `change: has ${Object.keys(checks).join(', ')}` };
    if (!check(value)) return { malformed: `change.${field}: out of range` };
  }
  return { change };
}
