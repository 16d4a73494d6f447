// Makes a swarm of machines with an overlay network, and undoes it. Labels in the swarm itself say what the lab has
// done, so that it never takes a daemon out of a swarm that somebody else has put it in.

import { setTimeout as sleep } from 'node:timers/promises';
import { assert } from '../../../node/assert.ts';
import { LabError } from '../../errors.ts';
import { type Block, blockText, freeBlocks } from '../docker/subnets.ts';
import { type Membership, OVERLAY, type Overlay, SWARM_POOL, type SwarmFacts } from '../docker/swarm.ts';
import { type Daemon, Machine, named, onEach } from './machine.ts';
import { checkPorts, findSites, probePorts, type Site, swarmPorts, withBeacons } from './survey.ts';

const MADE = 'consensus-lab.made';
/** Of a node. Its value says whether the daemon had the bridge of swarms before. */
const JOINED = 'consensus-lab.joined';
const [HAD_BRIDGE, NEW_BRIDGE] = ['had-bridge', 'new-bridge'];
/** Room for 15 runs at a time, and for Docker's own addresses. */
const OVERLAY_BITS = 17;
const VXLAN_BYTES = 50;
/** A daemon takes a moment to detach from its bridge, and a node that has just joined still changes. */
const AGAIN = { attempts: 20, everyMs: 250 };

type Member<D> = D & { readonly membership: Membership | null };
/** What became of a machine. kept: it is in a swarm that the lab has not put it in. */
export type SwarmChange = {
  readonly machine: string;
  readonly change: 'manages' | 'joined' | 'already' | 'left' | 'kept' | 'none';
};

function withMemberships<D extends Pick<Daemon, 'name' | 'engine'>>(daemons: readonly D[]): Promise<Member<D>[]> {
  return onEach(daemons, async (daemon) => ({ ...daemon, membership: await daemon.engine.swarm.membership() }));
}

function isWith({ membership }: Member<object>, manager: Member<object> | undefined): boolean {
  return membership?.state === 'active' && membership.managers.includes(manager?.membership?.node ?? '');
}

/** A machine that manages a swarm of them all, and its overlay. Rejects with a LabError when there is none. */
export async function findOverlay(
  daemons: readonly Pick<Daemon, 'name' | 'engine'>[],
): Promise<Overlay & { readonly manager: Pick<Daemon, 'name' | 'engine'> }> {
  const members = await withMemberships(daemons.map(({ name, engine }) => ({ name, engine })));
  const manager = members.find(({ membership }) => membership?.isManager);
  const outside = members.filter((member) => !isWith(member, manager)).map(({ name }) => name);
  const overlay = (await manager?.engine.swarm.overlay()) ?? null;
  if (manager !== undefined && overlay !== null && outside.length === 0) return { ...overlay, manager };
  const lacks = outside.length > 0 ? outside.join(', ') : "the lab's network";
  throw new LabError(
    'machine-lacks',
    'shaped links need a swarm of the machines, and ' +
      (manager === undefined ? 'none of them manages one' : `that of ${manager.name} lacks ${lacks}`),
    'lab machines join makes it; --shaper none needs no swarm, and leaves the links as they are',
  );
}

/** pool: from which the overlay takes its addresses. */
export async function joinSwarm(daemons: readonly Daemon[], pool: Block): Promise<readonly SwarmChange[]> {
  const members = await withMemberships(daemons);
  const found = members.find(({ membership }) => membership?.isManager);
  const stranger = members.find((member) => member.membership !== null && !isWith(member, found));
  if (stranger !== undefined)
    throw new LabError(
      'machine-lacks',
      found === undefined
        ? `${stranger.name} is in a swarm that none of these machines manages`
        : `${stranger.name} is in another swarm than ${found.name}`,
      'name a manager of that swarm too, or use --shaper none, which needs no swarm',
    );
  const outside = members.filter(({ membership }) => membership === null);
  if (found !== undefined && outside.length > 0 && !(MADE in (await found.engine.swarm.inspect()).labels))
    throw new LabError(
      'machine-lacks',
      `${found.name} manages a swarm that the lab has not made, whose services could then run on ${outside[0]?.name}`,
      'add it yourself with docker swarm join, or use --shaper none, which needs no swarm',
    );
  const manager = found ?? members[0];
  assert(manager !== undefined, 'no machine is named');
  const hasOverlay = found !== undefined && (await found.engine.swarm.overlay()) !== null;
  if (outside.length > 0 || !hasOverlay) {
    const sites = await survey(manager, outside, members);
    const overlay = hasOverlay ? null : await planOverlay(sites, pool);
    await admit(manager, outside, sites);
    if (overlay !== null) await manager.engine.swarm.createOverlay(overlay);
  }
  return members.map((member) => ({
    machine: member.name,
    change: member.membership !== null ? 'already' : member === manager ? 'manages' : 'joined',
  }));
}

async function survey(manager: Daemon, outside: readonly Daemon[], all: readonly Daemon[]): Promise<readonly Site[]> {
  const machines = await onEach(all, (spec) => Machine.open(spec, [], {}));
  return withBeacons(machines, async () => {
    const sites = await findSites(machines);
    const { probed, taken } = await probePorts(sites, swarmPorts(manager.name));
    const ofNew = taken.filter(({ at }) => outside.some(({ name }) => name === at.name));
    checkPorts({ probed, taken: ofNew }, 'a swarm needs it: end what listens there, or use --shaper none');
    return sites;
  });
}

async function planOverlay(sites: readonly Site[], pool: Block): Promise<Overlay> {
  const taken = await onEach(sites, ({ machine }) => machine.call('takenSubnets', null));
  const [block] = freeBlocks(pool, [...taken.flat(), SWARM_POOL], Math.max(OVERLAY_BITS, pool.bits));
  const [reserved, forRun] = block === undefined ? [] : freeBlocks(block, []);
  if (block === undefined || reserved === undefined || forRun === undefined)
    throw new LabError(
      'port-in-use',
      `${blockText(pool)} has no room for an overlay network that no machine uses`,
      `name a free block of addresses with --subnet, such as one of ${OVERLAY_BITS} bits`,
    );
  const mtu = Math.min(...sites.map((site) => site.mtu)) - VXLAN_BYTES;
  return { subnet: blockText(block), reserved: blockText(reserved), mtu };
}

async function admit(manager: Daemon, outside: readonly Daemon[], sites: readonly Site[]): Promise<void> {
  const addressOf = ({ name }: Daemon) => sites.find((site) => site.name === name)?.address ?? '';
  for (const daemon of outside) {
    const { swarm } = daemon.engine;
    try {
      const labels = { [JOINED]: (await swarm.hasBridge()) ? HAD_BRIDGE : NEW_BRIDGE };
      if (daemon === manager) await swarm.init(addressOf(daemon), { [MADE]: 'true' });
      else await swarm.join(addressOf(daemon), addressOf(manager), (await manager.engine.swarm.inspect()).token);
      const { node = '' } = (await swarm.membership()) ?? {};
      await again(() => manager.engine.swarm.label(node, labels));
    } catch (error) {
      throw named(daemon.name, error);
    }
  }
}

export async function leaveSwarm(daemons: readonly Daemon[]): Promise<readonly SwarmChange[]> {
  const members = await withMemberships(daemons);
  const manager = members.find(({ membership }) => membership?.isManager);
  const inside = members.find(({ membership }) => membership !== null);
  if (manager === undefined && inside !== undefined)
    throw new LabError(
      'machine-lacks',
      `${inside.name} is in a swarm, and only its manager knows whether the lab has put it there`,
      'name the manager too; where that is gone, run docker swarm leave there yourself',
    );
  const facts = await manager?.engine.swarm.inspect();
  const markOf = ({ membership }: Member<Daemon>) =>
    facts?.nodes.find(({ id }) => id === membership?.node)?.labels[JOINED];
  const leaving = members.filter((member) => markOf(member) !== undefined);
  if (manager !== undefined && facts !== undefined) checkUnused(manager, facts, leaving);
  if (manager !== undefined && !leaving.includes(manager) && (await manager.engine.swarm.overlay()) !== null)
    await again(() => manager.engine.removeNetwork(OVERLAY));
  for (const member of [...leaving.filter((each) => each !== manager), ...leaving.filter((each) => each === manager)]) {
    const { swarm } = member.engine;
    try {
      await swarm.leave(member === manager);
      if (member !== manager) await manager?.engine.swarm.forget(member.membership?.node ?? '');
      if (markOf(member) === NEW_BRIDGE) await again(() => swarm.removeBridge());
    } catch (error) {
      throw named(member.name, error);
    }
  }
  return members.map((member) => ({
    machine: member.name,
    change: leaving.includes(member) ? 'left' : member.membership === null ? 'none' : 'kept',
  }));
}

function checkUnused(
  manager: Member<Daemon>,
  { nodes, services }: SwarmFacts,
  leaving: readonly Member<Daemon>[],
): void {
  const staying = nodes.length - leaving.length;
  if (leaving.length > 0 && services > 0)
    throw new LabError(
      'machine-lacks',
      `the swarm of ${manager.name} runs services, which are not the lab's`,
      'docker service ls shows them there; remove them first',
    );
  if (leaving.includes(manager) && staying > 0)
    throw new LabError(
      'machine-lacks',
      `the swarm of ${manager.name} has ${staying} more ${staying === 1 ? 'machine' : 'machines'}, ` +
        'which would be left without a manager',
      'name all of them; docker node ls shows them there, and docker node rm --force removes one that is gone',
    );
}

async function again(work: () => Promise<void>): Promise<void> {
  for (let attempt = 1; attempt < AGAIN.attempts; attempt++) {
    try {
      return await work();
    } catch {
      await sleep(AGAIN.everyMs);
    }
  }
  return work();
}
