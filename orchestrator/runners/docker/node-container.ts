// The container of one node, or of the load generator, over several lives. Docker makes its network anew at every
// start, so the links that were shaped there are gone, and are made again before the next life is released.

import type { KernelSite } from '../../../netem/shaper.ts';
import { LabError } from '../../errors.ts';
import type { LimitChange } from '../../kinds.ts';
import type { Child } from '../processes/children.ts';
import { recordProcess } from '../state/process-records.ts';
import { startContainer } from './container-child.ts';
import type { Engine } from './engine.ts';
import type { Limits } from './specs.ts';
import { configure, type Entrance, findDevice, isolated, kernelOf, type TcAccess } from './tc-access.ts';

export type NodeContainerSpec = {
  /** The network of the run. */
  readonly network: string;
  readonly container: { readonly id: string; readonly name: string; readonly limits: Limits };
  readonly isInReach: boolean;
  readonly place: Pick<KernelSite, 'device' | 'sources' | 'addresses'>;
  /** Part of its command line, by which its process is recognized. */
  readonly configFile: string;
  /** Lines for `ip -batch` that complete a new network device, which Docker gives only one address. */
  readonly completes: (device: string) => readonly string[];
  /** null: the kernel does not shape its links. */
  readonly tcAccess: TcAccess | null;
  /** Fills the volume of its log, or frees it again; null: it has no volume of its own. */
  readonly fillDisk: ((full: boolean) => Promise<void>) | null;
  /** Called when the daemon cannot do what it is asked. */
  readonly failed: (error: unknown) => void;
};

export class NodeContainer {
  readonly #engine: Engine;
  readonly #spec: NodeContainerSpec;
  #kernel: KernelSite;
  /** The entrance into the network of the present life. */
  #entering: Promise<Entrance> = Promise.reject(new Error('it was not started'));
  /** Aborted when the present life ends. */
  #gone: AbortSignal = AbortSignal.abort();
  /** Aborted when the network device is taken away. */
  #device = new AbortController();
  #detached = false;

  constructor(engine: Engine, spec: NodeContainerSpec) {
    this.#engine = engine;
    this.#spec = spec;
    this.#kernel = kernelOf(this.#entering, spec.place, this.#gone);
  }

  /** Where links of the present life are shaped, or of the last one. */
  get kernel(): KernelSite {
    return this.#kernel;
  }

  get id(): string {
    return this.#spec.container.id;
  }

  get fillDisk(): NodeContainerSpec['fillDisk'] {
    return this.#spec.fillDisk;
  }

  /** Begins a life. onLine gets each line of its stdout. */
  start(onLine?: (line: string) => void): Child {
    const { container, configFile, place, tcAccess, failed, isInReach } = this.#spec;
    const gone = new AbortController();
    const entered = Promise.withResolvers<Entrance>();
    const entering = entered.promise.then(async (entrance) => {
      await configure(entrance, this.#spec.completes(place.device));
      return entrance;
    });
    this.#entering = entering;
    this.#gone = gone.signal;
    this.#shapes(place.device);
    return startContainer(
      this.#engine,
      { id: container.id, name: container.name, memoryBytes: container.limits.memoryBytes, isInReach },
      {
        ...(onLine === undefined ? {} : { onLine }),
        failed,
        began: (pid) => {
          // A record keeps `lab clean` from taking the run for one that is gone.
          recordProcess({ name: container.name, pid, mark: configFile });
          if (tcAccess !== null) entered.resolve(enter(tcAccess, { id: container.id, pid }));
        },
        ended: () => {
          gone.abort();
          entered.reject(new Error(`${container.name} has ended`));
          void entering.then(
            (entrance) => entrance.close(),
            () => undefined,
          );
        },
      },
    );
  }

  limit(change: LimitChange): Promise<void> {
    const { id, limits } = this.#spec.container;
    return limitContainer(this.#engine, id, limits, change);
  }

  /** Takes the network device away, and the shaped links with it. */
  async detach(): Promise<void> {
    if (this.#detached) return;
    this.#detached = true;
    this.#device.abort();
    await this.#engine.disconnect(this.#spec.container.id, this.#spec.network);
  }

  /**
   * The function that it returns lets the container send again: before that, the links of the new device must be made.
   */
  async attach(): Promise<() => Promise<void>> {
    if (!this.#detached) return () => Promise.resolve();
    this.#detached = false;
    const {
      container: { id, name },
      network,
      tcAccess,
      place,
    } = this.#spec;
    const address = Object.values(place.sources)[0] ?? '';
    const inside = tcAccess === null || this.#gone.aborted ? null : await this.#entering;
    if (inside !== null) await isolated(inside, true);
    await this.#engine.connect(id, network, address);
    if (inside === null || this.#gone.aborted) return () => Promise.resolve();
    const device = await findDevice(inside, address);
    if (device === null)
      throw new LabError(
        'machine-lacks',
        `${name} has no network device with ${address} after it was connected again`,
        'docker network inspect shows who has it',
      );
    await configure(inside, this.#spec.completes(device));
    this.#shapes(device);
    return () => isolated(inside, false);
  }

  /** Gives the shaper a new object, by which it sees that the links are gone. */
  #shapes(device: string): void {
    this.#device = new AbortController();
    this.#kernel = kernelOf(
      this.#entering,
      { ...this.#spec.place, device },
      AbortSignal.any([this.#gone, this.#device.signal]),
    );
  }
}

/** limits: those of the plan, to which a change can lead back. */
export async function limitContainer(
  engine: Engine,
  id: string,
  limits: Limits,
  { cpus, memoryBytes }: LimitChange,
): Promise<void> {
  await engine.limit(id, {
    ...(cpus === undefined ? {} : { cpus: cpus ?? limits.cpus }),
    ...(memoryBytes === undefined ? {} : { memoryBytes: memoryBytes ?? limits.memoryBytes }),
  });
}

/** Rejects when the life has ended; the error shows when something is asked of the entrance. */
async function enter(tcAccess: TcAccess, inside: Parameters<TcAccess['enter']>[0]): Promise<Entrance> {
  return tcAccess.enter(inside);
}
