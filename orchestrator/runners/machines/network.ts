// The network of one run on several machines: an overlay where links are shaped, or else the machines' own. Each
// machine gets a beacon in it, and the run begins only when all of them reach each other.

import { UNSHAPED } from '../../../netem/tolerance.ts';
import { LabError } from '../../errors.ts';
import type { Plan } from '../../kinds.ts';
import { beaconAddress, type Layout, layoutIn, newSecret, type RunNetwork } from '../docker/layout.ts';
import { relocate } from '../docker/subnets.ts';
import { LOAD } from '../netns/layout.ts';
import type { Port, Target } from './beacon-protocol.ts';
import { type Machine, onEach } from './machine.ts';
import { checkPorts, closedPorts, probePorts, type Site, swarmPorts, withBeacons } from './survey.ts';
import { findManager } from './swarm.ts';

/** What VXLAN, and IP and UDP, add to a datagram. */
const [OVERLAY_BYTES, IP_AND_UDP_BYTES] = [50, 28];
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
  #overlay: { readonly manager: Machine; readonly name: string } | null = null;
  #beaconOf: (site: Site) => Target = () => ({ ...OVERLAY_BEACON, host: '' });

  constructor(sites: readonly Site[]) {
    this.#sites = sites;
    this.#machines = sites.map(({ machine }) => machine);
  }

  /** Where the others find the beacon of a machine, once the network is open. */
  beaconOf(site: Site): Target {
    return this.#beaconOf(site);
  }

  async open(plan: Plan, firstPort: number, all: readonly Machine[]): Promise<Layout> {
    if (plan.shaper === UNSHAPED) return this.#openOwn(plan, firstPort);
    const mtu = this.#mtu();
    if (plan.frameBytes + IP_AND_UDP_BYTES > mtu)
      throw new LabError(
        'not-supported',
        `frames of ${plan.frameBytes} bytes do not fit into the overlay network of these machines, whose MTU is ${mtu}`,
        `--set network.frame=${mtu - IP_AND_UDP_BYTES}B`,
      );
    return layoutIn(plan, await this.openOverlay(all));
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

  #mtu(): number {
    return Math.min(...this.#sites.map(({ mtu }) => mtu)) - OVERLAY_BYTES;
  }

  /** all: these machines and others, one of which manages their swarm. */
  async openOverlay(all: readonly Machine[]): Promise<RunNetwork> {
    const managerName = await findManager(all);
    const manager = all.find(({ name }) => name === managerName) as Machine;
    const taken = await onEach(all, (machine) => machine.call('takenSubnets', null));
    const network = await manager.call('createOverlay', { taken: taken.flat(), mtu: this.#mtu() });
    this.#overlay = { manager, name: network.name };
    const addressOf = (site: Site) => relocate(beaconAddress(this.#sites.indexOf(site)), network.block);
    this.#beaconOf = (site) => ({ ...OVERLAY_BEACON, host: addressOf(site) });
    const inside = this.#sites.map((site) => ({ ...site, address: addressOf(site) }));
    await onEach(inside, ({ machine, address }) => machine.call('startBeacon', { name: network.name, address }));
    const { probed } = await probePorts(inside, () => [OVERLAY_BEACON], OVERLAY_WITHIN_MS);
    const silent = probed.find(({ roundTripMs }) => roundTripMs === null);
    if (silent === undefined) return network;
    // The kernel holds the port of the overlay as long as there is one.
    await this.close();
    const probes = await withBeacons(this.#machines, () => probePorts(this.#sites, swarmPorts(managerName)));
    throw (
      closedPorts(probes) ??
      new LabError(
        'machine-lacks',
        `the overlay network carries nothing from ${silent.from.name} to ${silent.to.name}`,
        'open UDP 7946 and 4789 between them, which cannot be probed while Docker holds them (docs/machines.md)',
      )
    );
  }

  /** Where a machine is lost, the agent of the manager removes the overlay as soon as Docker lets it. */
  async close(): Promise<void> {
    const overlay = this.#overlay;
    this.#overlay = null;
    await onEach(this.#machines, (machine) => machine.call('stopBeacon', null));
    await overlay?.manager.call('removeOverlay', overlay.name);
  }
}
