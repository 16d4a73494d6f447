// The nodes and the load generator of a run as containers: all of them, or those of one machine among several. The lab
// reaches the nodes through UNIX sockets in folders that it shares with them.

import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Site } from '../../../netem/shaper.ts';
import { tc } from '../../../netem/shell/tc.ts';
import { UNSHAPED } from '../../../netem/tolerance.ts';
import { assert } from '../../../node/assert.ts';
import type { NodeId } from '../../../node/contract.ts';
import type { HostConfig } from '../../../node/replica-config.ts';
import { LabError } from '../../errors.ts';
import type { Plan } from '../../kinds.ts';
import type { SystemPlan } from '../../systems/member.ts';
import type { Cluster, ClusterSetup } from '../cluster/cluster.ts';
import { type Backend, NodeCluster } from '../cluster/node-cluster.ts';
import { addressOf, DEVICE, LOAD, mtuOf, othersOf, type NetworkHost } from '../netns/layout.ts';
import { nodeModules, OWN_NAME_MODULE } from '../plugins/modules.ts';
import { type Child, nodeFlags } from '../processes/children.ts';
import { forgetProcesses } from '../state/process-records.ts';
import { agentPlan, isOfSystem } from '../systems/agents.ts';
import { belongingsOf } from '../systems/clients/secrets.ts';
import type { StartObserver } from '../systems/observer-client.ts';
import { placeMembers, type SystemPlaces } from '../systems/places.ts';
import { SystemCluster } from '../systems/system-cluster.ts';
import type { Engine } from './engine.ts';
import { completion, createNetwork, GUEST_ADDRESS, type Layout, layoutIn, OBSERVER_ADDRESS } from './layout.ts';
import { NodeContainer, type NodeContainerSpec } from './node-container.ts';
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
import type { ContainerSpec, Labels, Limits } from './specs.ts';
import { type Block, relocate } from './subnets.ts';
import { type Beside, openSystem } from './system-containers.ts';
import type { TcAccess } from './tc-access.ts';
import { Volumes } from './volumes.ts';

/** The limits of a container for which the experiment sets none. */
export const LIMITS: Limits = { memoryBytes: 1 << 30, cpus: null, pids: 256 };
/** A volume in memory hands out room in pages, so a node reserves no more than one at a time for its log. */
const PAGE_BYTES = 4_096;
/** The configuration file in the folder of each container. */
const CONFIG = 'config.json';

/** What the daemon offers, found once for all runs. tcAccess: null when the lab cannot run tc in a container. */
export type Docker = {
  readonly engine: Engine;
  readonly image: string;
  readonly user: User;
  readonly tcAccess: TcAccess | null;
  /** A container that joins the network of the run, past the shaped links. */
  readonly guest?: string;
};

/** A running container that keeps the network of a node through its crashes, or the node's own container. */
type Placed = { readonly container: NodeContainer; readonly holder: NodeContainer };
/** observe: null for a protocol of the lab. isInReach: see ChildContainer. */
export type Containers = {
  readonly cluster: Cluster;
  readonly observe: StartObserver | null;
  readonly isInReach: boolean;
};

/** Everything that a run has on the daemon; close() removes it. */
class ClusterResources {
  readonly run = `lab-${randomBytes(3).toString('hex')}`;
  readonly #docker: Docker;
  readonly #plan: Plan;
  readonly #setup: ClusterSetup;
  readonly #labels: Labels;
  readonly #sockets: string;
  readonly #containers: string[] = [];
  readonly #isInReach: boolean;
  #volumes: Volumes | null = null;
  #hasNetwork = false;
  #closed = false;
  readonly #failed = (error: unknown): void => {
    if (error instanceof LabError) this.#setup.died(error);
  };

  constructor(docker: Docker, plan: Plan, setup: ClusterSetup) {
    this.#docker = docker;
    this.#plan = plan;
    this.#setup = setup;
    this.#labels = labelsOf(plan.id);
    this.#sockets = openSocketFolder(this.run);
    // nsenter works only where this process sees those of containers, as root.
    this.#isInReach = plan.machines !== undefined && docker.tcAccess?.name === 'nsenter';
  }

  /** Makes a network on this daemon alone. */
  async layOut(pool: Block): Promise<Layout> {
    const { engine, guest } = this.#docker;
    const network = { name: this.run, mtu: mtuOf(this.#plan), labels: this.#labels };
    this.#hasNetwork = true;
    const block = await createNetwork(engine, pool, network);
    if (guest !== undefined) await engine.connect(guest, this.run, relocate(GUEST_ADDRESS, block));
    return layoutIn(this.#plan, { name: this.run, block });
  }

  async open(layout: Layout): Promise<Containers> {
    const own = layout.hosts.filter(({ id }) => layout.here?.includes(id) ?? true);
    await this.#openVolumes(own);
    const placing = own.map(async (host) => [host.id, await this.#place(host, layout)] as const);
    // What is made after a failure would escape close().
    await Promise.allSettled(placing);
    const placed = new Map(await Promise.all(placing));
    const placedOf = (id: string): Placed => {
      const found = placed.get(id);
      assert(found !== undefined, `${id} has no container`);
      return found;
    };
    const nodes = new NodeCluster(agentPlan(this.#plan), this.#setup, this.#backend(layout, placed, placedOf));
    const containers = { cluster: nodes, observe: null, isInReach: this.#isInReach };
    if (!isOfSystem(this.#plan)) return containers;
    const places = await this.#openSystem(this.#plan, layout, [...placed.keys()], (id) => placedOf(id).container);
    return {
      ...containers,
      cluster: new SystemCluster(this.#plan, this.#setup, nodes, places),
      observe: places.observe,
    };
  }

  #backend(layout: Layout, placed: ReadonlyMap<string, Placed>, placedOf: (id: string) => Placed): Backend {
    const { shaper } = this.#plan;
    const shapedByKernel = shaper === tc.name;
    const clients = layout.hosts.find(({ id }) => id === LOAD)?.sources ?? {};
    const loadSite: Site = {
      id: LOAD,
      address: Object.values(clients)[0] ?? '',
      control: () => Promise.resolve(),
      get kernel() {
        return placedOf(LOAD).holder.kernel;
      },
    };
    const nodes = this.#plan.nodes.map(({ id }) => ({
      id,
      address: { host: addressOf(layout.hosts, id), port: layout.ports[id] ?? 0 },
    }));
    return {
      nodes: nodes
        .filter(({ id }) => placed.has(id))
        .map((node) => ({
          ...node,
          path: this.#socketPath(node.id),
          ...(shapedByKernel ? { kernel: () => placedOf(node.id).holder.kernel } : {}),
        })),
      others: nodes.filter(({ id }) => !placed.has(id)),
      container: (node) => {
        const { container, holder } = placedOf(node);
        const { fillDisk } = container;
        const network = { detach: () => holder.detach(), attach: () => holder.attach() };
        return { ...network, fillDisk, limit: (change) => container.limit(change) };
      },
      launch: (node, configFile, onLine) => this.#launch(placedOf(node).container, configFile, onLine),
      secret: layout.secret,
      load: {
        start: (configFile, onLine) => {
          this.#docker.user.give(dirname(configFile));
          return placedOf(LOAD).container.start(onLine);
        },
        // The shaper in user space works only in the nodes, so the generator then delays its own requests.
        sources: shapedByKernel ? clients : shaper === UNSHAPED ? {} : null,
        token: this.#setup.token,
      },
      loadSite: shapedByKernel && placed.has(LOAD) ? loadSite : null,
      ...(this.#volumes === null ? {} : { logGrowthBytes: PAGE_BYTES }),
      close: () => this.close(),
    };
  }

  async #openSystem(
    plan: SystemPlan,
    { hosts, network, here }: Layout,
    own: readonly string[],
    agentOf: (id: string) => NodeContainer,
  ): Promise<SystemPlaces> {
    const { engine, image, user } = this.#docker;
    const place = network === 'host' ? network : { ...network, address: relocate(OBSERVER_ADDRESS, network.block) };
    const places = await openSystem(plan, {
      engine,
      user,
      members: placeMembers(plan, this.#setup, (id) => addressOf(hosts, id)),
      own: own.filter((id) => id !== LOAD),
      isInReach: this.#isInReach,
      agentOf,
      observer: own.includes(LOAD) ? { image, network: place, ...this.#ofClients() } : null,
      limits: plan.limits ?? LIMITS,
      create: (name, spec) => this.#create(name, spec),
      failed: this.#failed,
    });
    return here === undefined ? places : { ...places, here };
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
  async #create(name: string, spec: Beside & Pick<ContainerSpec, 'volumes'>): Promise<string> {
    const usual = { user: this.#docker.user.text, labels: this.#labels, limits: LIMITS, mounts: [] };
    const id = await this.#docker.engine.createContainer({ name: `${this.run}-${name}`, ...usual, ...spec });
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

  async #place(host: NetworkHost, layout: Layout): Promise<Placed> {
    const { engine, image, user, tcAccess } = this.#docker;
    const { id, sources } = host;
    const { network } = layout;
    const isNode = id !== LOAD && !isOfSystem(this.#plan);
    // The limits of the plan are for what is measured: a generator that waits for a processor would send late.
    const limits = isNode ? (this.#plan.limits ?? LIMITS) : LIMITS;
    const folder = join(this.#setup.folder, id);
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const configFile = join(folder, CONFIG);
    const volumes = id === LOAD ? null : this.#volumes;
    const place = network === 'host' ? network : { name: network.name, address: Object.values(sources)[0] ?? '' };
    const spec = {
      network: network === 'host' ? network : network.name,
      configFile,
      place: { device: DEVICE, sources, addresses: othersOf(layout.hosts, host) },
      completes: (device: string) => completion(layout, host, device),
      tcAccess: this.#plan.shaper === tc.name ? tcAccess : null,
      fillDisk: volumes === null ? null : (full: boolean) => volumes.fill(id, full),
      isInReach: this.#isInReach,
      failed: this.#failed,
    };
    // A container that joins an overlay network again is not reached for seconds.
    const holder =
      isNode && network !== 'host' && network.isOverlay === true ? await this.#hold(id, place, spec) : null;
    const module = id === LOAD ? 'orchestrator/runners/load/main.ts' : 'node/host/main.ts';
    const sockets = id === LOAD ? [] : [sharedFolder(dirname(openSocketPath(this.#sockets, id, user)))];
    const belongings = id === LOAD ? this.#ofClients() : { env: {}, mounts: [] };
    const created = await this.#create(id, {
      image,
      command: ['node', ...nodeFlags(), moduleInside(module), configFile],
      limits,
      network: holder === null ? place : { of: holder.id },
      env: belongings.env,
      mounts: [sharedFolder(folder), ...sockets, ...pluginMounts(this.#setup.plugins), ...belongings.mounts],
      volumes: volumes === null ? [] : [{ name: volumes.nameOf(id), inside: join(folder, 'data') }],
    });
    const container = new NodeContainer(engine, {
      ...spec,
      container: { id: created, name: id === LOAD ? 'the load process' : id, limits },
      ...(holder === null ? {} : { tcAccess: null }),
    });
    return { container, holder: holder ?? container };
  }

  async #hold(
    node: NodeId,
    network: ContainerSpec['network'],
    spec: Omit<NodeContainerSpec, 'container'>,
  ): Promise<NodeContainer> {
    const { engine, image } = this.#docker;
    const name = `the holder of the network of ${node}`;
    const id = await this.#create(`${node}-holder`, { image, network, command: ['sh', '-c', 'echo; read _'] });
    const holder = new NodeContainer(engine, { ...spec, container: { id, name, limits: LIMITS } });
    const running = Promise.withResolvers<void>();
    const child = holder.start(() => running.resolve());
    void child.exited.then(() => {
      const error = new LabError('node-died', `${name} has ended: ${child.lastError()}`, 'docker events shows why');
      running.reject(error);
      if (!this.#closed) this.#failed(error);
    });
    await running.promise;
    return holder;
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
    this.#closed = true;
    await Promise.all(this.#containers.map((id) => engine.removeContainer(id)));
    await this.#volumes?.close();
    if (guest !== undefined) await engine.disconnect(guest, this.run);
    if (this.#hasNetwork) await engine.removeNetwork(this.run);
    forgetProcesses();
    closeSocketFolder(this.#sockets);
  }
}

/** where: the layout of a run on several machines, or the pool for a network on this daemon alone. */
export async function openContainers(
  docker: Docker,
  where: Layout | Block,
  plan: Plan,
  setup: ClusterSetup,
): Promise<Containers> {
  const resources = new ClusterResources(docker, plan, setup);
  try {
    return await resources.open('hosts' in where ? where : await resources.layOut(where));
  } catch (error) {
    await resources.close();
    throw error;
  }
}
