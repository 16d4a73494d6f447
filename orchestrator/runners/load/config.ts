// How the lab and the load process talk: the file that configures it, the lines on its stdin, and the JSON lines on its
// stdout.

import type { NodeId } from '../../../node/contract.ts';
import type { Plan } from '../../kinds.ts';
import { openClientDelay } from '../../load/client-delay.ts';
import type { LoadSetup } from '../cluster/cluster.ts';
import type { RecentFigures } from './recent.ts';
import type { ClientLink } from './relay.ts';

export type LoadConfig = Pick<LoadSetup, 'sources' | 'token' | 'secret' | 'addresses' | 'keyPrefix'> & {
  readonly plan: Plan;
  /** Absolute paths. One of them may define the workload. */
  readonly plugins: readonly string[];
  readonly urls: { readonly [node: NodeId]: string };
  /** Where it writes its LabEvents, as NDJSON. */
  readonly eventsFile: string;
  /** The same for each further generator. */
  readonly moreEventsFiles?: readonly string[];
  /** The generators that run on this machine, counted from 0; absent: all. */
  readonly here?: readonly number[];
};

export function eventsFileOf(generator: number): string {
  return generator === 0 ? 'events.ndjson' : `${generator + 1}.events.ndjson`;
}

export type LoadMessage =
  /** Everything is loaded. */
  | { readonly type: 'ready' }
  /** The round trips of its clients are measured; the results come with its events. */
  | { readonly type: 'measured' }
  | ({
      readonly type: 'progress';
      readonly ok: number;
      readonly notOk: number;
      readonly outstanding: number;
    } & RecentFigures)
  /** No command is open, none will come, and the events are written. */
  | { readonly type: 'finished' };

/** On stdin: the links are as planned and nothing else happens, so that the round trips can be measured. */
export const MEASURE = 'measure';

/** On stdin, once: 'origin NANOSECONDS', the value of CLOCK_MONOTONIC at the run's time zero, when the load begins. */
export const ORIGIN = 'origin';

/**
 * On stdin: 'paused PID' when a fault stops a node, 'resumed PID' when it goes on. A stopped process cannot see that
 * the lab is gone. The load process is never stopped: at the end of its input it wakes such nodes, so that they end.
 */
export const PAUSED = 'paused';
export const RESUMED = 'resumed';
/** On stdin: 'members ID …', the new membership. */
export const MEMBERS = 'members';

/**
 * The links from client regions to nodes. Where nothing else shapes them, the generator adds their delays; otherwise
 * the address that a client sends from selects its link.
 */
export function openClientLinks({ plan, sources }: LoadConfig): (region: string, to: NodeId) => ClientLink {
  if (sources !== null)
    return (region) => ({ delays: false, thereMs: () => 0, backMs: () => 0, from: sources[region] });
  const delay = openClientDelay(plan);
  const changing = new Set(
    plan.linkSchedule?.tracks.flatMap(({ links }) => links.map(([from, to]) => `${from} ${to}`)),
  );
  const links = new Map<string, ClientLink>();
  return (region, to) => {
    const known = links.get(`${region} ${to}`);
    if (known !== undefined) return known;
    const delays = [
      [region, to],
      [to, region],
    ].some(([from = '', there = '']) => changing.has(`${from} ${there}`) || delay(from, there, 0) > 0);
    const link = {
      delays,
      thereMs: (atMs: number) => delay(region, to, atMs),
      backMs: (atMs: number) => delay(to, region, atMs),
    };
    links.set(`${region} ${to}`, link);
    return link;
  };
}

/** The HTTP headers of a request with commands. */
export function headersOf({ token }: LoadConfig): { readonly [name: string]: string } {
  return { 'content-type': 'application/json', ...(token === null ? {} : { authorization: `Bearer ${token}` }) };
}
