// The network of a run in containers, and who has which address in it.

import { randomBytes } from 'node:crypto';
import type { NodeId } from '../../../node/contract.ts';
import { LabError } from '../../errors.ts';
import type { Plan } from '../../kinds.ts';
import { hostsOf, LOAD, type NetworkHost } from '../netns/layout.ts';
import type { Engine } from './engine.ts';
import type { NetworkSpec } from './specs.ts';
import { type Block, blockText, freeBlocks, gatewayOf, relocate, routedBlocks } from './subnets.ts';

/** All nodes can have the same port, because each has an address of its own. */
const PORT = 7_000;
/** Addresses as a plan has them. No node and no client has one of these, so no link to them is shaped. */
export const OBSERVER_ADDRESS = '198.18.7.254';
export const GUEST_ADDRESS = '198.18.7.253';

export function beaconAddress(machine: number): string {
  return `198.18.7.${machine + 1}`;
}

/** The layout for one of several machines. A further one with load generators needs another address for them. */
export function partOf(layout: Layout, here: readonly string[], machine: number, isFirstLoader: boolean): Layout {
  const { network, hosts } = layout;
  if (network === 'host' || isFirstLoader || !here.includes(LOAD)) return { ...layout, here };
  const load = { id: LOAD, sources: { [LOAD]: relocate(`198.18.7.${machine + 129}`, network.block) } };
  return { ...layout, here, hosts: hosts.map((host) => (host.id === LOAD ? load : host)) };
}

/** isOverlay: it spans the machines of a swarm. */
export type RunNetwork = { readonly name: string; readonly block: Block; readonly isOverlay?: true };

export type Layout = {
  /** 'host': containers are in the networks of their machines. */
  readonly network: RunNetwork | 'host';
  /** All hosts of the run, with the addresses that they really have. */
  readonly hosts: readonly NetworkHost[];
  readonly ports: { readonly [node: NodeId]: number };
  /** Signs the frames between nodes. */
  readonly secret: string;
  /** The hosts on this daemon; absent: all. */
  readonly here?: readonly string[];
};

export function newSecret(): string {
  return randomBytes(24).toString('hex');
}

export function layoutIn(plan: Plan, network: RunNetwork): Layout {
  const hosts = hostsOf(plan).map(({ id, sources }) => ({
    id,
    sources: Object.fromEntries(
      Object.entries(sources).map(([row, address]) => [row, relocate(address, network.block)]),
    ),
  }));
  return { network, hosts, ports: Object.fromEntries(plan.nodes.map(({ id }) => [id, PORT])), secret: newSecret() };
}

/**
 * Lines for `ip -batch` that give a host the addresses of all its client regions. An overlay network delivers only to
 * the first address of a container, so the others are routed over it: onlink, because a container that is being
 * attached again finds no route to anywhere yet.
 */
export function completion({ network, hosts }: Layout, host: NetworkHost, device: string): readonly string[] {
  if (network === 'host') return [];
  return hosts.flatMap(({ id, sources }) => {
    const [first, ...more] = Object.values(sources);
    if (id === host.id) return more.map((address) => `addr add ${address}/${network.block.bits} dev ${device}`);
    return network.isOverlay === true
      ? more.map((address) => `route add ${address} via ${first} dev ${device} onlink`)
      : [];
  });
}

/** Makes a network with addresses that nothing else uses. When another run was faster, the next free block is tried. */
export async function createNetwork(
  engine: Engine,
  pool: Block,
  network: Pick<NetworkSpec, 'name' | 'mtu' | 'labels'>,
): Promise<Block> {
  const free = freeBlocks(pool, [...(await engine.subnets()), ...routedBlocks()]);
  for (const block of free) {
    try {
      await engine.createNetwork({ ...network, subnet: blockText(block), gateway: gatewayOf(block) });
      return block;
    } catch (error) {
      if (!(error instanceof LabError && error.code === 'port-in-use') || block === free.at(-1)) throw error;
    }
  }
  throw new LabError(
    'port-in-use',
    `no addresses are free in ${blockText(pool)} for a network`,
    'lab clean removes networks that a killed lab has left; --subnet names another pool',
  );
}
