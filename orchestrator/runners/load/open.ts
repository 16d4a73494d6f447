// The Sessions of the simulator on real timers, over HTTP, over UDP or by the client of a system. They play every load
// but the closed loop over HTTP.

import type { NodeId } from '../../../node/contract.ts';
import type { ClientEvent, Workload } from '../../kinds.ts';
import { WHOLE } from '../../load/generators.ts';
import { type ClientPorts, Sessions } from '../../load/sessions.ts';
import { type LoadConfig, openClientLinks } from './config.ts';
import { Connections } from './connections.ts';
import { Datagrams } from './datagrams.ts';
import type { ClientLink } from './relay.ts';
import type { Ask } from './round-trips.ts';
import { SystemConnections } from './system-connections.ts';
import { Timers } from './timers.ts';

/** What the load process needs of the open and of the closed loop. */
export interface Loop {
  /** Asks a node for its status, over the same links as the load. */
  readonly ask: Ask;
  start(): void;
  readonly finished: boolean;
  readonly outstanding: number;
  readonly sessions: number;
  readonly capped: number;
  /** The membership has changed: only these nodes get commands from now on. */
  membersAre(members: readonly NodeId[]): void;
  /** Ends every connection. Commands that are open stay without an outcome. */
  close(): Promise<void>;
}

export function openLoop(
  config: LoadConfig,
  workload: Workload,
  now: () => number,
  emit: (event: ClientEvent) => void,
  share = WHOLE,
): Loop {
  const timers = new Timers(now);
  const linkOf = openClientLinks(config);
  const sourceOf = (region: string, to: NodeId) => linkOf(region, to).from;
  const connections = new Connections(config, sourceOf);
  const { system, load } = config.plan;
  const nodes = load.path === 'udp' ? new Datagrams(config, sourceOf) : connections;
  const members = system === undefined ? nodes : new SystemConnections(config, system.client, sourceOf, now);
  const after = (delayMs: ClientLink['thereMs'], run: () => void) => {
    const nowMs = now();
    const dueMs = nowMs + delayMs(nowMs);
    if (dueMs > nowMs) timers.at(dueMs, run);
    else run();
  };
  const ask: Ask = async (region, to) => {
    const { thereMs, backMs } = linkOf(region, to);
    await new Promise<void>((resolve) => {
      after(thereMs, resolve);
    });
    await connections.askStatus(region, to);
    await new Promise<void>((resolve) => {
      after(backMs, resolve);
    });
  };
  const request: ClientPorts['request'] = (region, to, commands, answer) => {
    const link = linkOf(region, to);
    after(link.thereMs, () => {
      void members.submit(region, to, commands).then((replies) => after(link.backMs, () => answer(replies)));
    });
  };
  const times = { now, at: timers.at.bind(timers), deadline: timers.deadline.bind(timers) };
  const sessions = new Sessions(config.plan, workload, { ...times, request, emit }, share);
  return {
    ask,
    start() {
      members.openAhead();
      sessions.start();
    },
    membersAre: (members) => sessions.membersAre(members),
    get finished() {
      return sessions.finished;
    },
    get outstanding() {
      return sessions.outstanding;
    },
    get sessions() {
      return sessions.opened;
    },
    get capped() {
      return sessions.capped;
    },
    async close() {
      await timers.stop();
      await connections.close();
      if (members !== connections) await members.close();
    },
  };
}
