// Finds out by beacons how machines reach each other: by which addresses, through which ports, and how quickly.

import { lookup } from 'node:dns/promises';
import { LabError } from '../../errors.ts';
import type { Endpoint } from '../docker/endpoint.ts';
import { newSecret } from '../docker/layout.ts';
import { MANAGER_PORT } from '../docker/swarm.ts';
import type { Interface, Port } from './beacon-protocol.ts';
import { type Machine, onEach } from './machine.ts';

const PROBE_WITHIN_MS = 3_000;
/** Where links are not shaped: the port of the first node. The beacon has the one before it. */
export const FIRST_PORT = 7_001;
const BETWEEN_ALL: readonly Port[] = [
  { kind: 'udp', port: 4_789 },
  { kind: 'udp', port: 7_946 },
  { kind: 'tcp', port: 7_946 },
];

/** A machine, and the interface by which the others reach it. */
export type Site = Pick<Interface, 'address' | 'mtu'> & { readonly name: string; readonly machine: Machine };
/** roundTripMs null: it did not answer. */
export type Probed = Port & { readonly from: Site; readonly to: Site; readonly roundTripMs: number | null };
/** taken: ports at which somebody else listens. Those of UDP cannot be probed, because only a beacon answers. */
export type Probes = { readonly probed: readonly Probed[]; readonly taken: readonly (Port & { readonly at: Site })[] };

export function swarmPorts(manager: string): (site: Site) => readonly Port[] {
  return ({ name }) => [...BETWEEN_ALL, ...(name === manager ? [{ kind: 'tcp', port: MANAGER_PORT } as const] : [])];
}

/** Does the work while each machine has a beacon in its own network. */
export async function withBeacons<T>(machines: readonly Machine[], work: () => Promise<T>): Promise<T> {
  try {
    await onEach(machines, (machine) => machine.call('startBeacon', 'host'));
    return await work();
  } finally {
    await Promise.allSettled(machines.map((machine) => machine.call('stopBeacon', null)));
  }
}

/** Needs such beacons. */
export async function findSites(machines: readonly Machine[]): Promise<readonly Site[]> {
  const sites = await onEach(machines, async (machine) => {
    const { name, spec, engine } = machine;
    if (machines.length > 1 && (await engine.describe()).desktop)
      throw new LabError(
        'machine-lacks',
        'other machines cannot reach the virtual machine of Docker Desktop',
        'use machines with Linux and Docker Engine; the lab itself may run anywhere',
      );
    const known = [(await engine.swarm.membership())?.address, await hostOf(spec.endpoint)];
    const { address, mtu } = chooseInterface(await machine.askBeacon('interfaces', null), spec, known);
    return { name, machine, address, mtu };
  });
  for (const site of sites) {
    const first = sites.find(({ address }) => address === site.address);
    if (first !== site)
      throw new LabError(
        'bad-command-line',
        `${first?.name} and ${site.name} both have the address ${site.address}`,
        'name each machine once; NAME=ADDRESS chooses another of its addresses',
      );
  }
  return sites;
}

/** known: addresses that it probably has, the likeliest first. */
export function chooseInterface(
  interfaces: readonly Interface[],
  { name, address: given }: { readonly name: string; readonly address: string | null },
  known: readonly (string | undefined)[],
): Interface {
  const having = (wanted: string | undefined) => interfaces.filter(({ address }) => address === wanted);
  const [chosen] =
    given === null
      ? [...known.flatMap(having), ...interfaces.filter(({ isUsual }) => isUsual || interfaces.length === 1)]
      : having(given);
  if (chosen !== undefined) return chosen;
  const all = interfaces.map(({ address }) => address).join(', ') || 'none';
  throw new LabError(
    'machine-lacks',
    given === null
      ? `it is unclear by which address the others reach it; it has ${all}`
      : `it has not ${given}, but ${all}`,
    `write ${name}=ADDRESS; machines behind NAT need a common private network, such as WireGuard`,
  );
}

async function hostOf({ connection }: Endpoint): Promise<string | undefined> {
  if ('socketPath' in connection) return undefined;
  const host = 'ssh' in connection ? connection.ssh.host.replace(/^.*@/, '') : connection.host;
  return (await lookup(host, 4).catch(() => undefined))?.address;
}

/** Lets each beacon listen at its ports, and probes them from all others. The beacons go on listening. */
export async function probePorts(
  sites: readonly Site[],
  portsOf: (site: Site) => readonly Port[],
  withinMs = PROBE_WITHIN_MS,
): Promise<Probes> {
  const secret = newSecret();
  const listened = await onEach(sites, async (at) => {
    const ports = portsOf(at);
    const free = await at.machine.askBeacon('listen', { host: at.address, ports, secret });
    return ports.map((port, index) => ({ ...port, at, isFree: free[index] === true }));
  });
  const answering = listened.flat().filter(({ isFree, kind }) => isFree || kind === 'tcp');
  const probed = await onEach(sites, async (from) => {
    const others = answering.filter(({ at }) => at !== from);
    const targets = others.map(({ kind, port, at }) => ({ kind, port, host: at.address }));
    const found = await from.machine.askBeacon('probe', { targets, withinMs });
    return others.map(({ kind, port, at }, index) => ({ kind, port, from, to: at, roundTripMs: found[index] ?? null }));
  });
  return { probed: probed.flat(), taken: listened.flat().filter(({ isFree }) => !isFree) };
}

export function portsInWords(ports: readonly Port[]): string {
  return [...new Set(ports.map(({ kind, port }) => `${kind.toUpperCase()} ${port}`))].join(', ');
}

/** null: everything was reached. */
export function closedPorts({ probed }: Probes): LabError | null {
  const closed = probed.filter(({ roundTripMs }) => roundTripMs === null);
  const [first] = closed;
  if (first === undefined) return null;
  const ofFirst = closed.filter(({ to }) => to === first.to);
  const froms = [...new Set(ofFirst.map(({ from }) => from.name))].join(', ');
  const others = [...new Set(closed.filter(({ to }) => to !== first.to).map(({ to }) => to.name))].join(', ');
  return new LabError(
    'machine-lacks',
    `${first.to.name}: ${portsInWords(ofFirst)} at ${first.to.address} cannot be reached from ${froms}` +
      (others === '' ? '' : `; ports of ${others} are closed too`),
    'open them for the other machines in the firewall or security group (docs/machines.md), or choose another ' +
      'address with NAME=ADDRESS',
  );
}

/** Throws a LabError unless all ports are free and reached. */
export function checkPorts(probes: Probes, remedy: string): void {
  const [taken] = probes.taken;
  if (taken !== undefined)
    throw new LabError(
      'port-in-use',
      `${taken.at.name}: ${portsInWords([taken])} is in use at ${taken.at.address}`,
      remedy,
    );
  const closed = closedPorts(probes);
  if (closed !== null) throw closed;
}

/** Half the shortest round trip between each two sites, by UDP. */
export function distancesOf(sites: readonly Site[], { probed }: Probes): readonly (readonly number[])[] {
  const between = (one: Site, other: Site) => {
    const ofPair = probed.filter(
      ({ kind, from, to }) => kind === 'udp' && [from, to].includes(one) && [from, to].includes(other),
    );
    return Math.round(500 * Math.min(...ofPair.map(({ roundTripMs }) => roundTripMs ?? Infinity))) / 1_000;
  };
  return sites.map((from) => sites.map((to) => (from === to ? 0 : between(from, to))));
}
