// The network of one run on several machines: an overlay where links are shaped, or else the machines' own. Each
// machine gets a beacon in it, and the run begins only when all of them reach each other.

import { randomInt } from 'node:crypto';
import { UNSHAPED } from '../../../netem/tolerance.ts';
import { LabError } from '../../errors.ts';
import type { Plan } from '../../kinds.ts';
import { beaconAddress, type Layout, layoutIn, newSecret, type RunNetwork } from '../docker/layout.ts';
import { freeBlocks, readPool, relocate } from '../docker/subnets.ts';
import { OVERLAY } from '../docker/swarm.ts';
import { LOAD } from '../netns/layout.ts';
import type { Port, Target } from './beacon-protocol.ts';
import { type Machine, onEach } from './machine.ts';
import { checkPorts, closedPorts, probePorts, type Site, swarmPorts, withBeacons } from './survey.ts';
import { findOverlay } from './swarm.ts';

const IP_AND_UDP_BYTES = 28;
/** Daemons tell each other of new containers by gossip. */
const OVERLAY_WITHIN_MS = 15_000;
const OVERLAY_BEACON: Port = { kind: 'udp', port: 7_000 };
export const PORT_REMEDY = 'end what listens there, or choose other ports with --port';

export function beaconPort(firstPort: number): Port {
  return { kind: 'udp', port: firstPort - 1 };
}

export class SpreadNetwork {
  readonly #sites: readonly Site[];
  readonly #machines: readonly Machine[];
  #beaconOf: (site: Site) => Target = () => ({ ...OVERLAY_BEACON, host: '' });

  constructor(sites: readonly Site[]) {
    this.#sites = sites;
    this.#machines = sites.map(({ machine }) => machine);
  }

  /** Where the others find the beacon of a machine, once the network is open. */
  beaconOf(site: Site): Target {
    return this.#beaconOf(site);
  }

  /** all: these machines and others, one of which may manage their swarm. */
  async open(plan: Plan, firstPort: number, all: readonly Machine[]): Promise<Layout> {
    if (plan.shaper === UNSHAPED) return this.#openOwn(plan, firstPort);
    const overlay = await findOverlay(all);
    const { mtu } = overlay;
    if (plan.frameBytes + IP_AND_UDP_BYTES > mtu)
      throw new LabError(
        'not-supported',
        `frames of ${plan.frameBytes} bytes do not fit into the overlay network of these machines, whose MTU is ${mtu}`,
        `--set network.frame=${mtu - IP_AND_UDP_BYTES}B`,
      );
    return layoutIn(plan, await this.openOverlay(overlay));
  }

  async #openOwn({ nodes, machines }: Plan, firstPort: number): Promise<Layout> {
    const addressOf = (name?: string) => this.#sites.find((site) => site.name === name)?.address ?? '';
    const ports = Object.fromEntries(nodes.map(({ id }, index) => [id, firstPort + index]));
    const beacon = beaconPort(firstPort);
    const portsOf = ({ name }: Site): readonly Port[] =>
      Object.entries(ports).flatMap(([id, port]) =>
        machines?.nodes[id] === name ? (['tcp', 'udp'] as const).map((kind) => ({ kind, port })) : [],
      );
    await onEach(this.#machines, (machine) => machine.call('startBeacon', 'host'));
    checkPorts(await probePorts(this.#sites, (site) => [beacon, ...portsOf(site)]), PORT_REMEDY);
    const secret = newSecret();
    await onEach(this.#sites, ({ machine, address }) =>
      machine.askBeacon('listen', { host: address, ports: [beacon], secret }),
    );
    this.#beaconOf = ({ address }) => ({ ...beacon, host: address });
    const hosts = nodes.map(({ id }) => ({ id, sources: { [id]: addressOf(machines?.nodes[id]) } }));
    return { network: 'host', hosts: [...hosts, { id: LOAD, sources: {} }], ports, secret: newSecret() };
  }

  /** Takes a block of addresses in the overlay: a random one, because two labs may look at the same time. */
  async openOverlay({ subnet, reserved, manager }: Awaited<ReturnType<typeof findOverlay>>): Promise<RunNetwork> {
    const taken = (await manager.engine.swarm.attached()).map((address) => `${address}/32`);
    const free = freeBlocks(readPool(subnet), [reserved, ...taken]);
    const block = free[randomInt(Math.max(1, free.length))];
    if (block === undefined)
      throw new LabError(
        'port-in-use',
        `no addresses are free in the overlay network ${subnet}`,
        'wait for other runs; lab clean --machines removes what killed ones have left',
      );
    const network = { name: OVERLAY, block, isOverlay: true } as const;
    const addressOf = (site: Site) => relocate(beaconAddress(this.#sites.indexOf(site)), network.block);
    this.#beaconOf = (site) => ({ ...OVERLAY_BEACON, host: addressOf(site) });
    const inside = this.#sites.map((site) => ({ ...site, address: addressOf(site) }));
    await onEach(inside, ({ machine, address }) => machine.call('startBeacon', { name: network.name, address }));
    const { probed } = await probePorts(inside, () => [OVERLAY_BEACON], OVERLAY_WITHIN_MS);
    const silent = probed.find(({ roundTripMs }) => roundTripMs === null);
    if (silent === undefined) return network;
    // The kernel holds the port of the overlay as long as a container is in it.
    await this.close();
    const probes = await withBeacons(this.#machines, () => probePorts(this.#sites, swarmPorts(manager.name)));
    throw (
      closedPorts(probes) ??
      new LabError(
        'machine-lacks',
        `the overlay network carries nothing from ${silent.from.name} to ${silent.to.name}`,
        'open UDP 7946 and 4789 between them, which cannot be probed while Docker holds them (docs/machines.md)',
      )
    );
  }

  async close(): Promise<void> {
    await onEach(this.#machines, (machine) => machine.call('stopBeacon', null));
  }
}
