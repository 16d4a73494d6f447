// The nodes of a run as processes, which a backend starts on loopback, in network namespaces or in containers. A crash
// is SIGKILL, a pause is SIGSTOP, and every start begins a new life. A node that has started waits until it is
// released, when its links are applied. Whatever happens, close() leaves no process.

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import type { KernelSite, Site } from '../../../netem/shaper.ts';
import { assert } from '../../../node/assert.ts';
import { WRONG } from '../../../node/carried.ts';
import type { Command, NodeId, Reconfigure, Status } from '../../../node/contract.ts';
import { type DiskChange, type DiskKept, IN_FLUSH } from '../../../node/disk-fault.ts';
import type { Reply } from '../../../node/ports.ts';
import type { HostConfig } from '../../../node/replica-config.ts';
import { LabError } from '../../errors.ts';
import type { LimitChange, Plan } from '../../kinds.ts';
import { replicaConfigOf } from '../../members.ts';
import type { NodeContainer } from '../docker/node-container.ts';
import { readReply } from '../load/reply.ts';
import type { Address } from '../local/ports.ts';
import { nodeModules } from '../plugins/modules.ts';
import { type Child, endWithin, type Exit } from '../processes/children.ts';
import type { Cluster, ClusterSetup, LoadSetup } from './cluster.ts';
import { askNode, askStatus, type NodeAddress, openProgram, untilReady } from './node-client.ts';

const STATUS_WITHIN_MS = 250;
const CONTROL_WITHIN_MS = 5_000;
const GRACE_MS = 3_000;
const MAX_PENDING = 10_000;
/**
 * Exit codes of a node. Its machine lacks something, such as a disk or a free port; its input is wrong, or a plug-in
 * throws.
 */
const MACHINE_LACKS = 4;
const BAD_INPUT = 3;

/** Where one node runs, and how it is reached. */
export type NodeLocation = {
  readonly id: NodeId;
  /** For its UDP socket, and for the HTTP requests of clients. */
  readonly address: Address;
  /** The UNIX socket for requests of the lab; absent: the lab uses the address. */
  readonly path?: string;
  /** Where a kernel can shape what the present life of the node sends. */
  readonly kernel?: () => KernelSite;
};

/** Starts the nodes of a run, and knows what is particular to where they run. */
export type Backend = {
  readonly nodes: readonly NodeLocation[];
  /** The nodes on other machines. */
  readonly others?: readonly Pick<NodeLocation, 'id' | 'address'>[];
  /** Starts a life of the node with this configuration file. onLine gets each line of its stdout. */
  launch(node: NodeId, configFile: string, onLine: (line: string) => void): Child;
  /** Signs the frames between nodes; null: they do not leave the machine's loopback device. */
  readonly secret: string | null;
  readonly load: LoadSetup;
  /** Where a kernel shapes what the load generator sends; null: the generator delays by itself. */
  readonly loadSite: Site | null;
  /** The container of a node, where nodes are containers. */
  readonly container?: (node: NodeId) => ContainerControls;
  /** See HostConfig. */
  readonly logGrowthBytes?: number;
  /** Called after the last node has ended. */
  close(): Promise<void>;
};

/** What faults can change about the container of a node. */
export type ContainerControls = Pick<NodeContainer, 'limit' | 'detach' | 'attach' | 'fillDisk'>;

type NodeState = {
  readonly id: NodeId;
  readonly location: NodeLocation;
  readonly folder: string;
  life: number;
  child: Child | null;
  /** Settles when the life before has ended. */
  ended: Promise<unknown>;
  ready: boolean;
  paused: boolean;
  /** What the next life finds on the disk. */
  kept: DiskKept;
  /** Whether the present life was released: one that was not has written nothing to the disk. */
  released: boolean;
  /** A fault makes the disk fail, so the node may end by itself. */
  diskFails: boolean;
  /** Settles when the volume of the node is filled or freed. */
  filling: Promise<void>;
  logDamaged: boolean;
  /** A fault limits the memory, so the node may end for want of it. */
  memoryLimited: boolean;
  /** Resolved when the node stands still in a flush. */
  halted: PromiseWithResolvers<void> | null;
};

export class NodeCluster implements Cluster {
  readonly load: LoadSetup;
  readonly #plan: Plan;
  readonly #setup: ClusterSetup;
  readonly #backend: Backend;
  readonly #nodes: ReadonlyMap<NodeId, NodeState>;
  #closed = false;

  /** Starts no node yet. */
  constructor(plan: Plan, setup: ClusterSetup, backend: Backend) {
    this.#plan = plan;
    this.#setup = setup;
    this.#backend = backend;
    const { load, secret } = backend;
    this.load = plan.load.path === 'udp' && secret !== null ? { ...load, secret } : load;
    this.#nodes = new Map(
      backend.nodes.map((location) => [
        location.id,
        {
          id: location.id,
          location,
          folder: join(setup.folder, location.id),
          life: 0,
          child: null,
          ended: Promise.resolve(),
          ready: false,
          paused: false,
          kept: 'keep',
          released: false,
          diskFails: false,
          filling: Promise.resolve(),
          logDamaged: false,
          memoryLimited: false,
          halted: null,
        },
      ]),
    );
    for (const { folder } of this.#nodes.values()) mkdirSync(join(folder, 'data'), { recursive: true, mode: 0o700 });
  }

  get sites(): readonly Site[] {
    const nodes = this.#backend.nodes.map(({ id, address, kernel }): Site => ({
      id,
      address: address.host,
      control: async (path, body) => {
        await this.control(id, path, body);
      },
      ...(kernel === undefined ? {} : { kernel: kernel() }),
    }));
    return this.#backend.loadSite === null ? nodes : [...nodes, this.#backend.loadSite];
  }

  url(node: NodeId): string {
    const { host, port } = this.#nodeOf(node).location.address;
    return `http://${host}:${port}`;
  }

  isUp(node: NodeId): boolean {
    const { child, ready, paused } = this.#nodeOf(node);
    return child !== null && ready && !paused;
  }

  eventFiles(): readonly string[] {
    return [...this.#nodes.values()].map((state) => this.#eventsFile(state));
  }

  async start(node: NodeId): Promise<void> {
    const state = this.#nodeOf(node);
    await state.ended;
    if (this.#closed) return;
    assert(state.child === null, `${node} is started while it runs`);
    await state.filling;
    // The node listens at its address in the network, so it must be attached.
    const release = await this.#backend.container?.(node).attach();
    await release?.();
    state.life++;
    state.ready = false;
    state.released = false;
    const file = configFile(state);
    writeFileSync(file, JSON.stringify(this.#config(state)), { mode: 0o600 });
    const child = this.#backend.launch(node, file, (line) => {
      if (line.startsWith(WRONG))
        this.#setup.died(
          new LabError('bad-message', line.slice(WRONG.length), 'systems/examples has programs that run'),
        );
      if (line !== IN_FLUSH || state.child !== child) return;
      state.halted?.resolve();
      state.halted = null;
    });
    state.child = child;
    void child.exited.then((exit) => {
      // Whoever ends a node on purpose takes its child away first.
      if (state.child !== child) return;
      state.child = null;
      if (
        (exit.code === MACHINE_LACKS && (state.diskFails || state.logDamaged)) ||
        (exit.signal === 'SIGKILL' && state.memoryLimited)
      )
        state.kept = 'lose-unsynced';
      else this.#setup.died(died(child, exit));
    });
    try {
      await this.#ready(state, child);
    } finally {
      // The node has read it. It holds the token, and people pass on the folder of a failed run.
      rmSync(file, { force: true });
    }
  }

  async moveOrigin(node: NodeId): Promise<void> {
    await this.control(node, '/control/origin', { originNs: this.#setup.originNs().toString() });
  }

  async release(node: NodeId): Promise<void> {
    this.#nodeOf(node).released = true;
    await this.control(node, '/control/go', {});
  }

  isDown(node: NodeId): boolean {
    return this.#nodeOf(node).child === null;
  }

  /**
   * A node with a volume of its own is not told that its disk is full: the volume is filled, and the kernel refuses
   * room.
   */
  async changeDisk(node: NodeId, change: DiskChange | null): Promise<void> {
    const state = this.#nodeOf(node);
    const full = change?.fault === 'full';
    state.diskFails = change?.fault !== undefined;
    const fillDisk = this.#backend.container?.(node).fillDisk ?? null;
    if (fillDisk !== null) {
      state.filling = fillDisk(full);
      await state.filling;
    }
    const told = fillDisk !== null && full ? { fsyncMs: change.fsyncMs ?? 0 } : change;
    await this.control(node, '/control/disk', { change: told });
  }

  async kill(node: NodeId, kept: DiskKept): Promise<number | null> {
    const state = this.#nodeOf(node);
    const child = this.#takeAway(state, kept);
    child?.signal('SIGKILL');
    await child?.exited;
    return child?.pid ?? null;
  }

  async inFlush(node: NodeId): Promise<void> {
    const state = this.#nodeOf(node);
    state.halted ??= Promise.withResolvers<void>();
    await state.halted.promise;
  }

  async stop(node: NodeId, graceMs: number): Promise<number | null> {
    const state = this.#nodeOf(node);
    const child = this.#takeAway(state, 'keep');
    if (child === null) return null;
    child.signal('SIGTERM');
    // A leader hands over first. A second signal ends its wait for the next one.
    const late = setTimeout(() => child.signal('SIGTERM'), graceMs / 2);
    const { signal } = await endWithin(child, graceMs);
    clearTimeout(late);
    if (signal === 'SIGKILL') state.kept = 'lose-unsynced';
    return child.pid;
  }

  /**
   * Called before a node is ended on purpose. A node that is down already keeps what its own end has left on the disk.
   */
  #takeAway(state: NodeState, kept: DiskKept): Child | null {
    const { child } = state;
    if (child === null) return null;
    if (state.released || kept === 'wipe') state.kept = kept;
    if (kept === 'wipe' || kept === 'flip-bit') state.logDamaged = kept === 'flip-bit';
    state.child = null;
    state.ended = child.exited;
    state.paused = false;
    return child;
  }

  freeze(node: NodeId): number | null {
    const state = this.#nodeOf(node);
    state.child?.signal('SIGSTOP');
    state.paused = state.child !== null;
    return state.child?.pid ?? null;
  }

  thaw(node: NodeId): number | null {
    const state = this.#nodeOf(node);
    state.paused = false;
    state.child?.signal('SIGCONT');
    return state.child?.pid ?? null;
  }

  async limit(node: NodeId, change: LimitChange): Promise<void> {
    if (change.memoryBytes !== undefined) this.#nodeOf(node).memoryLimited = change.memoryBytes !== null;
    await this.#container(node).limit(change);
  }

  async detach(node: NodeId): Promise<void> {
    await this.#container(node).detach();
  }

  async attach(node: NodeId): Promise<() => Promise<void>> {
    return this.#container(node).attach();
  }

  #container(node: NodeId): ContainerControls {
    const container = this.#backend.container?.(node);
    assert(container !== undefined, `${node} is no container`);
    return container;
  }

  async openProgram(node: NodeId): Promise<Socket> {
    try {
      return await openProgram(controlAddressOf(this.#nodeOf(node)), this.#setup.token);
    } catch (error) {
      throw new LabError('node-died', `${node} takes no program`, 'the machine may be overloaded', error);
    }
  }

  /** null: the node does not run, or does not answer in time. */
  async status(node: NodeId): Promise<Status | null> {
    return this.isUp(node) ? askStatus(controlAddressOf(this.#nodeOf(node)), STATUS_WITHIN_MS) : null;
  }

  /** Does nothing for a node that is down or paused: it is told everything when it is back. */
  async control(node: NodeId, path: `/control/${string}`, body: unknown): Promise<unknown> {
    if (!this.isUp(node)) return undefined;
    const { child } = this.#nodeOf(node);
    try {
      const { status, text } = await askNode(controlAddressOf(this.#nodeOf(node)), {
        method: 'POST',
        route: path,
        token: this.#setup.token,
        body,
        withinMs: CONTROL_WITHIN_MS,
      });
      assert(status >= 200 && status < 300, `${node} answers ${status} to ${path}: ${text.trim()}`);
      return JSON.parse(text);
    } catch (error) {
      // A fault may have ended or paused the node meanwhile; died() reports when it has ended by itself.
      const { diskFails, logDamaged, memoryLimited } = this.#nodeOf(node);
      if (child?.exit !== null || !this.isUp(node) || diskFails || logDamaged || memoryLimited) return undefined;
      if (error instanceof Error && error.message.startsWith('assertion:')) throw error;
      throw new LabError(
        'node-died',
        `${node} does not answer ${path}`,
        'the machine may be overloaded: fewer nodes or a lower rate',
        error,
      );
    }
  }

  async reconfigure(node: NodeId, command: Command<Reconfigure>): Promise<Reply> {
    if (!this.isUp(node)) return { outcome: 'fail', reason: 'no-quorum' };
    try {
      const { status, text } = await askNode(controlAddressOf(this.#nodeOf(node)), {
        method: 'POST',
        route: '/control/reconfigure',
        token: this.#setup.token,
        body: command,
        withinMs: CONTROL_WITHIN_MS,
      });
      return readReply(status, text);
    } catch {
      return { outcome: 'unknown', reason: 'connection' };
    }
  }

  async close(): Promise<void> {
    this.#closed = true;
    const children = [...this.#nodes.values()].flatMap((state) => state.child ?? []);
    for (const state of this.#nodes.values()) {
      if (state.paused) this.thaw(state.id);
      // Nobody is left to take over: SIGINT lets leaders end at once. A node that still starts may ignore it.
      state.child?.signal(state.ready ? 'SIGINT' : 'SIGTERM');
      state.child = null;
    }
    await Promise.all(children.map((child) => endWithin(child, GRACE_MS)));
    // A node that was still starting when another one failed has left its file.
    for (const state of this.#nodes.values()) rmSync(configFile(state), { force: true });
    await this.#backend.close();
  }

  #nodeOf(node: NodeId): NodeState {
    const state = this.#nodes.get(node);
    assert(state !== undefined, `${node} is no node of this plan`);
    return state;
  }

  #eventsFile(state: NodeState): string {
    return join(state.folder, 'events.ndjson');
  }

  async #ready(state: NodeState, child: Child): Promise<void> {
    // It has ended by itself, which is reported, or a fault or the end of the run has ended it.
    const isGone = () => state.child !== child;
    await untilReady(state.id, controlAddressOf(state), isGone);
    if (!isGone()) state.ready = true;
  }

  #config(state: NodeState): HostConfig {
    const plan = this.#plan;
    const spec = plan.nodes.find(({ id }) => id === state.id);
    assert(spec !== undefined, `${state.id} is no node of this plan`);
    const { address, path } = state.location;
    const { nodes, others = [] } = this.#backend;
    return {
      seat: { ...replicaConfigOf(plan, state.id), life: state.life },
      protocol: plan.protocol,
      plugins: nodeModules(this.#setup.plugins),
      seed: plan.seed,
      sockets: Object.fromEntries([...nodes, ...others].map(({ id, address }) => [id, address])),
      http: { ...address, ...(path === undefined ? {} : { path }) },
      token: this.#setup.token,
      secret: this.#backend.secret,
      dataDir: join(state.folder, 'data'),
      ...(this.#backend.logGrowthBytes === undefined ? {} : { logGrowthBytes: this.#backend.logGrowthBytes }),
      diskKept: state.kept,
      eventsFile: this.#eventsFile(state),
      epochMs: plan.epochMs,
      originNs: this.#setup.originNs().toString(),
      clock: spec.clock,
      fsyncMs: plan.fsyncMs,
      detail: plan.detail,
      maxPending: MAX_PENDING,
      requestTimeoutMs: plan.load.timeoutMs,
      held: true,
    };
  }
}

function controlAddressOf({ location: { address, path } }: NodeState): NodeAddress {
  return path === undefined ? address : { path };
}

function died(child: Child, exit: Exit): LabError {
  const line = child.lastError();
  if (exit.code === MACHINE_LACKS && line.includes('in use'))
    return new LabError(
      'port-in-use',
      line,
      'end the process that holds it, choose another --port, or leave --port out',
    );
  if (exit.code === BAD_INPUT && line.includes('plug-in'))
    return new LabError('bad-plugin', line, 'its events and its log are kept in the run folder, under work/');
  if (exit.code === MACHINE_LACKS && line !== '')
    return new LabError('machine-lacks', line, 'its events and its log are kept in the run folder, under work/');
  const how = exit.signal === null ? `exit code ${exit.code}` : exit.signal;
  return new LabError(
    'node-died',
    `${child.name} ended (${how})${line === '' ? '' : `: ${line}`}`,
    'its events and its log are kept in the run folder, under work/',
  );
}

/** The configuration of the present life. */
function configFile({ folder, life }: NodeState): string {
  return join(folder, `config-${life}.json`);
}
