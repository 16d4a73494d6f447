// The nodes and the load generator of a run as containers. Their network leads nowhere else. The lab reaches the nodes
// through UNIX sockets in folders that it shares with them.

import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Site } from '../../../netem/shaper.ts';
import { userspace } from '../../../netem/shell/userspace.ts';
import { assert } from '../../../node/assert.ts';
import type { NodeId } from '../../../node/contract.ts';
import type { HostConfig } from '../../../node/replica-config.ts';
import { LabError } from '../../errors.ts';
import type { Plan } from '../../kinds.ts';
import type { SystemPlan } from '../../systems/member.ts';
import type { Cluster, ClusterSetup } from '../cluster/cluster.ts';
import { NodeCluster } from '../cluster/node-cluster.ts';
import { addressOf, DEVICE, LOAD, mtuOf, othersOf, type NetworkHost, hostsOf } from '../netns/layout.ts';
import { nodeModules, OWN_NAME_MODULE } from '../plugins/modules.ts';
import { type Child, nodeFlags } from '../processes/children.ts';
import { forgetProcesses } from '../state/process-records.ts';
import { agentPlan, isOfSystem } from '../systems/agents.ts';
import { belongingsOf } from '../systems/clients/secrets.ts';
import { placeMembers } from '../systems/places.ts';
import { SystemCluster } from '../systems/system-cluster.ts';
import type { Engine } from './engine.ts';
import { NodeContainer } from './node-container.ts';
import { labelsOf } from './owner.ts';
import {
  closeSocketFolder,
  moduleInside,
  openSocketFolder,
  openSocketPath,
  pluginMounts,
  seen,
  sharedFolder,
  type User,
} from './shared-files.ts';
import type { ContainerSpec, Labels, Limits, NetworkSpec } from './specs.ts';
import { type Block, blockText, freeBlocks, gatewayOf, relocate, routedBlocks } from './subnets.ts';
import { openSystem } from './system-containers.ts';
import type { TcAccess } from './tc-access.ts';
import { Volumes } from './volumes.ts';

/** All nodes can have the same port, because each has an address of its own. */
const PORT = 7_000;
/** The limits of a container for which the experiment sets none. */
export const LIMITS: Limits = { memoryBytes: 1 << 30, cpus: null, pids: 256 };
/** A volume in memory hands out room in pages, so a node reserves no more than one at a time for its log. */
const PAGE_BYTES = 4_096;
/** The configuration file in the folder of each container. */
const CONFIG = 'config.json';
/** Of the observer of a system, as a plan has addresses. No node and no client has it, so no link to it is shaped. */
const OBSERVER_ADDRESS = '198.18.7.254';
const GUEST_ADDRESS = '198.18.7.253';

/** What the daemon offers, found once for all runs. tcAccess: null when the lab cannot run tc in a container. */
export type Docker = {
  readonly engine: Engine;
  readonly image: string;
  readonly user: User;
  readonly tcAccess: TcAccess | null;
  /** A container that joins the network of the run, past the shaped links. */
  readonly guest?: string;
};

/** Makes a network with addresses that nothing else uses. When another run was faster, the next free block is tried. */
async function createNetwork(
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

/** The hosts of a plan with their addresses in the network of this run. */
function relocated(hosts: readonly NetworkHost[], block: Block): readonly NetworkHost[] {
  return hosts.map(({ id, sources }) => ({
    id,
    sources: Object.fromEntries(Object.entries(sources).map(([row, address]) => [row, relocate(address, block)])),
  }));
}

/** Everything that a run has on the daemon; close() removes it. */
class ClusterResources {
  readonly run = `lab-${randomBytes(3).toString('hex')}`;
  readonly #docker: Docker;
  readonly #plan: Plan;
  readonly #setup: ClusterSetup;
  readonly #labels: Labels;
  readonly #sockets: string;
  readonly #containers: string[] = [];
  #volumes: Volumes | null = null;
  readonly #failed = (error: unknown): void => {
    if (error instanceof LabError) this.#setup.died(error);
  };

  constructor(docker: Docker, plan: Plan, setup: ClusterSetup) {
    this.#docker = docker;
    this.#plan = plan;
    this.#setup = setup;
    this.#labels = labelsOf(plan.id);
    this.#sockets = openSocketFolder(this.run);
  }

  async open(pool: Block): Promise<Cluster> {
    const { engine, guest } = this.#docker;
    const block = await createNetwork(engine, pool, {
      name: this.run,
      mtu: mtuOf(this.#plan),
      labels: this.#labels,
    });
    if (guest !== undefined) await engine.connect(guest, this.run, relocate(GUEST_ADDRESS, block));
    const hosts = relocated(hostsOf(this.#plan), block);
    await this.#openVolumes(hosts);
    // The shaper in user space works only in the nodes, so the generator then delays its own requests.
    const shapedByKernel = this.#plan.shaper !== userspace.name;
    const containers = new Map(
      await Promise.all(
        hosts.map(async (host) => [host.id, await this.#createNode(host, hosts, block, shapedByKernel)] as const),
      ),
    );
    const containerOf = (id: string): NodeContainer => {
      const container = containers.get(id);
      assert(container !== undefined, `${id} has no container`);
      return container;
    };
    const clients = hosts.find(({ id }) => id === LOAD)?.sources ?? {};
    const loadSite: Site = {
      id: LOAD,
      address: Object.values(clients)[0] ?? '',
      control: () => Promise.resolve(),
      get kernel() {
        return containerOf(LOAD).kernel;
      },
    };
    const nodes = new NodeCluster(agentPlan(this.#plan), this.#setup, {
      nodes: hosts
        .filter(({ id }) => id !== LOAD)
        .map(({ id, sources }) => ({
          id,
          address: { host: sources[id] ?? '', port: PORT },
          path: this.#socketPath(id),
          ...(shapedByKernel ? { kernel: () => containerOf(id).kernel } : {}),
        })),
      container: containerOf,
      launch: (node, configFile, onLine) => this.#launch(containerOf(node), configFile, onLine),
      secret: randomBytes(24).toString('hex'),
      load: {
        start: (configFile, onLine) => {
          this.#docker.user.give(dirname(configFile));
          return containerOf(LOAD).start(onLine);
        },
        sources: shapedByKernel ? clients : null,
        token: this.#setup.token,
      },
      loadSite: shapedByKernel ? loadSite : null,
      ...(this.#volumes === null ? {} : { logGrowthBytes: PAGE_BYTES }),
      close: () => this.close(),
    });
    return isOfSystem(this.#plan) ? this.#openSystem(this.#plan, nodes, hosts, block, containerOf) : nodes;
  }

  async #openSystem(
    plan: SystemPlan,
    agents: Cluster,
    hosts: readonly NetworkHost[],
    block: Block,
    agentOf: (id: string) => NodeContainer,
  ): Promise<Cluster> {
    const { engine, image, user } = this.#docker;
    const limits = plan.limits ?? LIMITS;
    const places = await openSystem(plan, {
      engine,
      user,
      members: placeMembers(plan, this.#setup, (id) => addressOf(hosts, id)),
      agentOf,
      observer: {
        image,
        network: { name: this.run, address: relocate(OBSERVER_ADDRESS, block) },
        ...this.#ofClients(),
      },
      limits,
      create: (name, spec) =>
        this.#create({
          name: `${this.run}-${name}`,
          user: user.text,
          labels: this.#labels,
          limits: LIMITS,
          mounts: [],
          ...spec,
        }),
      failed: this.#failed,
    });
    return new SystemCluster(plan, this.#setup, agents, places);
  }

  /** What whoever speaks to a system needs of this machine: secrets and certificates. */
  #ofClients(): Required<Pick<ContainerSpec, 'env' | 'mounts'>> {
    if (!isOfSystem(this.#plan)) return { env: {}, mounts: [] };
    const { env, files } = belongingsOf(this.#plan.system.client);
    if (Object.keys(env).length === 0) return { env, mounts: files.map(seen) };
    // The daemon would store the variables of a container, and `docker inspect` would show them.
    const secrets = join(this.#sockets, 'secrets.cjs');
    writeFileSync(secrets, `Object.assign(process.env, ${JSON.stringify(env)});\n`, { mode: 0o600 });
    this.#docker.user.give(secrets);
    return { env: { NODE_OPTIONS: `--require ${JSON.stringify(secrets)}` }, mounts: [...files, secrets].map(seen) };
  }

  /** Makes a container that is removed with the run, and returns its id. */
  async #create(spec: ContainerSpec): Promise<string> {
    const id = await this.#docker.engine.createContainer(spec);
    this.#containers.push(id);
    return id;
  }

  async #openVolumes(hosts: readonly NetworkHost[]): Promise<void> {
    const { engine, image, user } = this.#docker;
    const bytes = this.#plan.limits?.diskBytes;
    if (bytes === undefined) return;
    const nodes = hosts.map(({ id }) => id).filter((id) => id !== LOAD);
    this.#volumes = new Volumes(engine, {
      run: this.run,
      nodes,
      bytes,
      image,
      user: user.text,
      labels: this.#labels,
      failed: this.#setup.died,
    });
    await this.#volumes.open();
  }

  async #createNode(
    host: NetworkHost,
    hosts: readonly NetworkHost[],
    block: Block,
    shapedByKernel: boolean,
  ): Promise<NodeContainer> {
    const { engine, image, user, tcAccess } = this.#docker;
    const { id, sources } = host;
    // The limits of the plan are for what is measured: a generator that waits for a processor would send late.
    const limits = id === LOAD || isOfSystem(this.#plan) ? LIMITS : (this.#plan.limits ?? LIMITS);
    const folder = join(this.#setup.folder, id);
    const [first = '', ...more] = Object.values(sources);
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const module = id === LOAD ? 'orchestrator/runners/load/main.ts' : 'node/host/main.ts';
    const name = `${this.run}-${id}`;
    const configFile = join(folder, CONFIG);
    const volumes = id === LOAD ? null : this.#volumes;
    const sockets = id === LOAD ? [] : [sharedFolder(dirname(openSocketPath(this.#sockets, id, user)))];
    const belongings = id === LOAD ? this.#ofClients() : { env: {}, mounts: [] };
    const container = await this.#create({
      name,
      image,
      command: ['node', ...nodeFlags(), moduleInside(module), configFile],
      user: user.text,
      labels: this.#labels,
      limits,
      network: { name: this.run, address: first },
      env: belongings.env,
      mounts: [sharedFolder(folder), ...sockets, ...pluginMounts(this.#setup.plugins), ...belongings.mounts],
      volumes: volumes === null ? [] : [{ name: volumes.nameOf(id), inside: join(folder, 'data') }],
    });
    return new NodeContainer(engine, {
      container: { id: container, name: id === LOAD ? 'the load process' : id, limits },
      network: this.run,
      configFile,
      place: { device: DEVICE, sources, addresses: othersOf(hosts, host) },
      moreAddresses: shapedByKernel ? more.map((address) => `${address}/${block.bits}`) : [],
      tcAccess: shapedByKernel ? tcAccess : null,
      fillDisk: volumes === null ? null : (full) => volumes.fill(id, full),
      failed: this.#failed,
    });
  }

  #socketPath(id: NodeId): string {
    return openSocketPath(this.#sockets, id, this.#docker.user);
  }

  /** The command of a container never changes, so the file that it names links to the configuration of the new life. */
  #launch(container: NodeContainer, configFile: string, onLine: (line: string) => void): Child {
    const config = JSON.parse(readFileSync(configFile, 'utf8')) as HostConfig;
    const own = nodeModules(config.plugins)[0];
    const plugins = config.plugins.map((path) => (path === own ? moduleInside(OWN_NAME_MODULE) : path));
    writeFileSync(configFile, JSON.stringify({ ...config, plugins }));
    const folder = dirname(configFile);
    const link = join(folder, CONFIG);
    rmSync(link, { force: true });
    symlinkSync(basename(configFile), link);
    this.#docker.user.give(folder);
    return container.start(onLine);
  }

  async close(): Promise<void> {
    const { engine, guest } = this.#docker;
    await Promise.all(this.#containers.map((id) => engine.removeContainer(id)));
    await this.#volumes?.close();
    if (guest !== undefined) await engine.disconnect(guest, this.run);
    await engine.removeNetwork(this.run);
    forgetProcesses();
    closeSocketFolder(this.#sockets);
  }
}

export async function openCluster(docker: Docker, pool: Block, plan: Plan, setup: ClusterSetup): Promise<Cluster> {
  const resources = new ClusterResources(docker, plan, setup);
  try {
    return await resources.open(pool);
  } catch (error) {
    await resources.close();
    throw error;
  }
}
