// The conditions that an experiment asks for and a third-party system does not get. Its plan has the links and clocks
// that it really meets, so that its optimum and its timeouts fit them.

import type { Link } from '../../netem/link.ts';
import { UNSHAPED } from '../../netem/tolerance.ts';
import type { Plan } from '../kinds.ts';
import { isCarried } from '../systems/client-spec.ts';
import { ATTACHED } from '../systems/spec.ts';
import { isTrue } from './clocks.ts';
import type { Environment } from './environment.ts';
import type { Choice } from './experiment.ts';
import { doesNothing } from './links.ts';

export type Unapplied = NonNullable<Plan['unapplied']>[number];
type Where = { readonly runner: string; readonly shaper?: string };

/** The delay of the profile lan, which loopback has by itself. */
const LOOPBACK_MS = 0.05;
const NO_RANGE = { from: 0, to: 0 };

/** Only a kernel delays what third-party programs send, unless the lab carries it. */
export function isShapedFor(system: Choice['system'], { runner, shaper }: Where): boolean {
  return (
    system === undefined ||
    isCarried(system.client) ||
    (runner !== 'local' && shaper !== 'userspace' && shaper !== UNSHAPED)
  );
}

function isLoopback(link: Link | undefined): boolean {
  return link === undefined || (link.delayMs <= LOOPBACK_MS && doesNothing({ ...link, delayMs: 0 }));
}

function withoutMemberLinks(environment: Environment): Environment | null {
  const { nodes, links, linkSchedule } = environment;
  const isBetweenNodes = (...ends: readonly string[]) => ends.every((end) => nodes.some(({ id }) => id === end));
  const isScheduled = linkSchedule?.tracks.some((track) => track.links.some((ends) => isBetweenNodes(...ends)));
  if (isScheduled !== true && nodes.every((a) => nodes.every((b) => isLoopback(links[a.id]?.[b.id])))) return null;
  const rows = Object.entries(links).map(
    ([from, row]) =>
      [from, Object.fromEntries(Object.entries(row).filter(([to]) => !isBetweenNodes(from, to)))] as const,
  );
  const tracks = (linkSchedule?.tracks ?? [])
    .map((track) => ({ ...track, links: track.links.filter((ends) => !isBetweenNodes(...ends)) }))
    .filter((track) => track.links.length > 0);
  return {
    ...environment,
    links: Object.fromEntries(rows),
    linkSchedule: linkSchedule === undefined || tracks.length === 0 ? undefined : { ...linkSchedule, tracks },
  };
}

/** The environment as this protocol or system meets it. */
export function environmentFor({ system }: Choice, asked: Environment, where: Where): Environment {
  if (system === undefined) return asked;
  // Machines and attached clusters have real links, which the experiment may describe.
  const isReal = where.shaper === UNSHAPED || where.runner === ATTACHED;
  const unshaped = isReal || isShapedFor(system, where) ? null : withoutMemberLinks(asked);
  const { fsync } = asked.settings.disk;
  const unapplied: readonly Unapplied[] = [
    ...(unshaped === null ? [] : (['network'] as const)),
    ...(asked.clocks.every(isTrue) ? [] : (['clocks'] as const)),
    ...(fsync === 'real' || fsync === 0 ? [] : (['disk.fsync'] as const)),
  ];
  const clocks = asked.clocks.map(() => ({ offset: NO_RANGE, drift: NO_RANGE, ntp: null }));
  return { ...(unshaped ?? asked), clocks, unapplied };
}
