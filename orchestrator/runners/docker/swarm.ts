// The swarm of a Docker daemon. The lab uses it only for a network that spans machines, never to schedule containers.

import type Docker from 'dockerode';
import { callDaemon, unless } from './call.ts';
import type { Labels } from './specs.ts';

export const MANAGER_PORT = 2_377;
/** For the network that a swarm makes by itself. Docker would take 10.0.0.0/24, which machines often are in. */
export const SWARM_POOL = '198.19.248.0/21';
/** Docker makes this bridge when a daemon enters a swarm, and keeps it when the daemon leaves. */
const BRIDGE = 'docker_gwbridge';

/**
 * All runs share it. Docker cannot remove a network while a machine that had a container in it is away, so a network
 * for each run would stay behind whenever a machine is lost.
 */
export const OVERLAY = 'consensus-lab';
const OVERLAY_LABEL = 'consensus-lab.overlay';
const MTU = 'com.docker.network.driver.mtu';

/** reserved: the block from which Docker takes addresses for itself. */
export type Overlay = { readonly subnet: string; readonly reserved: string; readonly mtu: number };
/** state: as Docker says it; only 'active' works. managers: the ids of their nodes. */
export type Membership = {
  readonly state: string;
  readonly node: string;
  readonly address: string;
  readonly isManager: boolean;
  readonly managers: readonly string[];
};
export type SwarmNode = { readonly id: string; readonly labels: Labels };
/** What only a manager knows. token: lets a worker join. */
export type SwarmFacts = {
  readonly labels: Labels;
  readonly token: string;
  readonly nodes: readonly SwarmNode[];
  readonly services: number;
};
type Described = {
  readonly ID: string;
  readonly Version: { readonly Index: number };
  readonly Spec: { readonly Labels?: Labels };
};

export class Swarm {
  readonly #docker: Docker;
  readonly #url: string;

  constructor(docker: Docker, url: string) {
    this.#docker = docker;
    this.#url = url;
  }

  /** null: the daemon is in no swarm. */
  async membership(): Promise<Membership | null> {
    const { Swarm: swarm } = (await this.#call('asking for its swarm', () => this.#docker.info())) as {
      readonly Swarm?: {
        readonly LocalNodeState: string;
        readonly NodeID: string;
        readonly NodeAddr: string;
        readonly ControlAvailable: boolean;
        readonly RemoteManagers: readonly { readonly NodeID: string }[] | null;
      };
    };
    if (swarm === undefined || swarm.LocalNodeState === 'inactive') return null;
    return {
      state: swarm.LocalNodeState,
      node: swarm.NodeID,
      address: swarm.NodeAddr,
      isManager: swarm.ControlAvailable,
      managers: (swarm.RemoteManagers ?? []).map(({ NodeID }) => NodeID),
    };
  }

  async inspect(): Promise<SwarmFacts> {
    const [{ Spec, JoinTokens }, nodes, services] = (await this.#call('looking at its swarm', () =>
      Promise.all([this.#docker.swarmInspect(), this.#docker.listNodes(), this.#docker.listServices()]),
    )) as [Described & { readonly JoinTokens: { readonly Worker: string } }, Described[], unknown[]];
    return {
      labels: Spec.Labels ?? {},
      token: JoinTokens.Worker,
      nodes: nodes.map(({ ID, Spec }) => ({ id: ID, labels: Spec.Labels ?? {} })),
      services: services.length,
    };
  }

  async init(address: string, labels: Labels): Promise<void> {
    await this.#call('making a swarm', () =>
      this.#docker.swarmInit({
        ...listening(address),
        DefaultAddrPool: [SWARM_POOL],
        SubnetSize: 24,
        Spec: { Labels: labels },
      }),
    );
  }

  async join(address: string, manager: string, token: string): Promise<void> {
    await this.#call(`joining the swarm at ${manager}`, () =>
      this.#docker.swarmJoin({ ...listening(address), RemoteAddrs: [`${manager}:${MANAGER_PORT}`], JoinToken: token }),
    );
  }

  /** The last manager ends the swarm by leaving it. */
  async leave(isLastManager: boolean): Promise<void> {
    await this.#call('leaving the swarm', () => this.#docker.swarmLeave({ force: isLastManager }));
  }

  async label(id: string, labels: Labels): Promise<void> {
    await this.#call('labelling a node of the swarm', async () => {
      const node = this.#docker.getNode(id);
      const { Version, Spec } = (await node.inspect()) as Described;
      await node.update({ ...Spec, Labels: { ...Spec.Labels, ...labels }, version: Version.Index });
    });
  }

  async forget(id: string): Promise<void> {
    await this.#call('removing a node from the swarm', () => this.#docker.getNode(id).remove({ force: true })).catch(
      unless(404),
    );
  }

  async createOverlay({ subnet, reserved, mtu }: Overlay): Promise<void> {
    await this.#call(`creating the network ${OVERLAY} with ${subnet}`, () =>
      this.#docker.createNetwork({
        Name: OVERLAY,
        Driver: 'overlay',
        Attachable: true,
        Internal: true,
        Options: { [MTU]: String(mtu) },
        CheckDuplicate: true,
        Labels: { [OVERLAY_LABEL]: 'true' },
        IPAM: { Driver: 'default', Config: [{ Subnet: subnet, IPRange: reserved }] },
      }),
    );
  }

  /** null: the lab has not made one in this swarm. */
  async overlay(): Promise<Overlay | null> {
    const filters = { label: [OVERLAY_LABEL] };
    const [found] = await this.#call('listing the networks', () => this.#docker.listNetworks({ filters }));
    const { Subnet = '', IPRange = '' } = found?.IPAM?.Config?.[0] ?? {};
    return found === undefined ? null : { subnet: Subnet, reserved: IPRange, mtu: Number(found.Options?.[MTU]) };
  }

  /** The addresses that containers of any machine have in networks of the swarm. */
  async attached(): Promise<readonly string[]> {
    const filters = { runtime: ['attachment'] };
    const tasks = (await this.#call('listing the tasks', () => this.#docker.listTasks({ filters }))) as readonly {
      readonly NetworksAttachments?: readonly { readonly Addresses?: readonly string[] }[];
    }[];
    return tasks
      .flatMap(({ NetworksAttachments = [] }) => NetworksAttachments.flatMap(({ Addresses = [] }) => Addresses))
      .map((address) => address.replace(/\/.*/, ''));
  }

  async hasBridge(): Promise<boolean> {
    return (await this.#call('listing the networks', () => this.#docker.listNetworks())).some(
      ({ Name }) => Name === BRIDGE,
    );
  }

  async removeBridge(): Promise<void> {
    await this.#call(`removing ${BRIDGE}`, () => this.#docker.getNetwork(BRIDGE).remove()).catch(unless(404));
  }

  #call<T>(doing: string, work: () => Promise<T>): Promise<T> {
    return callDaemon({ doing, url: this.#url }, work);
  }
}

function listening(address: string): object {
  return { AdvertiseAddr: address, ListenAddr: `${address}:${MANAGER_PORT}` };
}
