// What `lab doctor --machines` says: by which addresses the machines reach each other, and whether the ports of both
// kinds of runs are open. Beacons probe them, so the images are built where they are missing.

import { formatMs } from '../../format/figures.ts';
import { Machine, onEach, readMachines } from '../../runners/machines/machine.ts';
import { beaconPort, PORT_REMEDY, SpreadNetwork } from '../../runners/machines/network.ts';
import {
  checkPorts,
  closedPorts,
  distancesOf,
  findSites,
  FIRST_PORT,
  portsInWords,
  probePorts,
  type Site,
  swarmPorts,
  withBeacons,
} from '../../runners/machines/survey.ts';
import { findOverlay } from '../../runners/machines/swarm.ts';
import type { Examined } from '../json-documents.ts';
import { type Finding, findingOf, ok } from './finding.ts';

export async function examineMachines(list: string): Promise<readonly Examined[]> {
  const machines = await onEach(readMachines(list), (spec) => Machine.open(spec, [], {}));
  const swarm = await findOverlay(machines).catch((error: unknown) => findingOf(error));
  const missing = (error: unknown) => findingOf(error, 'missing');
  const { sites, own, ofSwarm } = await withBeacons(machines, async () => {
    const sites = await findSites(machines);
    const own = await examineOwnPorts(sites).catch(missing);
    const first = 'manager' in swarm ? swarm.manager.name : (sites[0]?.name ?? '');
    return { sites, own, ofSwarm: await examineSwarmPorts(sites, first).catch(missing) };
  });
  const overlay = 'manager' in swarm ? await examineOverlay(sites, swarm).catch(missing) : swarm;
  return [
    ...(await onEach(sites, async (site) => ({
      name: site.name,
      neededFor: '--machines',
      ...(await examineSite(site)),
    }))),
    { name: 'own network', neededFor: '--shaper none', ...own },
    { name: 'swarm ports', neededFor: 'shaped links', ...ofSwarm },
    { name: 'overlay', neededFor: 'shaped links', ...overlay },
  ];
}

async function examineSite({ machine, address, mtu }: Site): Promise<Finding> {
  const { shaper } = await machine.channel.call('chooseShaper', 'auto');
  const { version } = await machine.engine.describe();
  const { cores } = machine.agent.machine.cpu;
  return ok(`${address}, MTU ${mtu}, ${cores} cores, server ${version}, ${shaper === 'tc' ? 'netem' : 'no netem'}`);
}

async function examineOwnPorts(sites: readonly Site[]): Promise<Finding> {
  const ports = [beaconPort(FIRST_PORT), ...(['tcp', 'udp'] as const).map((kind) => ({ kind, port: FIRST_PORT }))];
  const probes = await probePorts(sites, () => ports);
  checkPorts(probes, PORT_REMEDY);
  const longestMs = 2 * Math.max(...distancesOf(sites, probes).flat());
  return ok(`${portsInWords(ports)} are open; round trips take at most ${formatMs(longestMs)} ms`);
}

async function examineSwarmPorts(sites: readonly Site[], manager: string): Promise<Finding> {
  const probes = await probePorts(sites, swarmPorts(manager));
  const closed = closedPorts(probes);
  if (closed !== null) throw closed;
  const held = probes.taken.filter(({ kind }) => kind === 'udp');
  const open = probes.probed.filter(({ kind, port }) => !held.some((each) => each.kind === kind && each.port === port));
  const rest = held.length === 0 ? '' : `; ${portsInWords(held)} cannot be probed while in use`;
  return ok(`${portsInWords(open) || 'none is needed, and all'} are open${rest}`);
}

async function examineOverlay(
  sites: readonly Site[],
  overlay: Awaited<ReturnType<typeof findOverlay>>,
): Promise<Finding> {
  const network = new SpreadNetwork(sites);
  try {
    await network.openOverlay(overlay);
    return ok(`all reach each other in ${overlay.subnet}, with an MTU of ${overlay.mtu}`);
  } finally {
    await network.close();
  }
}
