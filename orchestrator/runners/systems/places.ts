// Where the members of a system run, and how they are started there. Processes of this machine are the usual case;
// docker/system-containers.ts has the other one.

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeId } from '../../../node/contract.ts';
import type { LimitChange } from '../../kinds.ts';
import { membersOf } from '../../members.ts';
import { isCarried } from '../../systems/client-spec.ts';
import type { MemberPlace, SystemPlan } from '../../systems/member.ts';
import type { Cluster, ClusterSetup } from '../cluster/cluster.ts';
import type { Child } from '../processes/children.ts';
import { observerProcess, type StartObserver } from './observer-client.ts';
import type { ObserverConfig } from './observer-protocol.ts';
import { type MemberProgram, startMember } from './program.ts';

export type MemberPlaces = ReadonlyMap<NodeId, MemberPlace>;
export type SystemPlaces = {
  readonly members: MemberPlaces;
  /** The members on this machine, where others run elsewhere. */
  readonly here?: readonly NodeId[];
  /** Begins a life of a member whose agent runs. */
  readonly start: (node: NodeId, program: MemberProgram) => Child;
  readonly observe: StartObserver;
  /** Absent: members are no containers. */
  readonly limit?: (node: NodeId, change: LimitChange) => Promise<void>;
};

/** Makes the data folder of each member. */
export function placeMembers(
  plan: SystemPlan,
  { folder }: ClusterSetup,
  addressOf: (node: NodeId) => string,
): MemberPlaces {
  return new Map(
    membersOf(plan).map((id) => {
      const data = join(folder, id, 'system', 'data');
      mkdirSync(data, { recursive: true, mode: 0o700 });
      return [id, { address: addressOf(id), data }];
    }),
  );
}

export function addressesOf(members: MemberPlaces): { readonly [node: NodeId]: string } {
  return Object.fromEntries([...members].map(([id, { address }]) => [id, address]));
}

export function observerConfig(plan: SystemPlan, members: MemberPlaces): ObserverConfig {
  return { client: plan.system.client, addresses: addressesOf(members) };
}

export type ProcessPlaces = {
  readonly addressOf: (node: NodeId) => string;
  /** Words before the program of a member. */
  readonly within: (node: NodeId) => readonly string[];
  /** Words before the observer, which must reach every member past the shaped links. */
  readonly observe: readonly string[];
};

export function asProcesses(
  plan: SystemPlan,
  setup: ClusterSetup,
  agents: Cluster,
  places: ProcessPlaces,
): SystemPlaces {
  // Clients ask the agents of members whose messages the lab carries.
  const addressOf = isCarried(plan.system.client) ? (id: NodeId) => new URL(agents.url(id)).host : places.addressOf;
  const members = placeMembers(plan, setup, addressOf);
  return {
    members,
    start: (node, program) => startMember(node, program, places.within(node)),
    observe: observerProcess(observerConfig(plan, members), places.observe),
  };
}
