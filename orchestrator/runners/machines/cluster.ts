// The cluster of a run on several machines. Each agent holds a part; this routes what the run asks to the part that has
// the node, and fetches the events of all parts at the end.

import { appendFileSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { assert } from '../../../node/assert.ts';
import type { Command, NodeId, Reconfigure, Status } from '../../../node/contract.ts';
import type { Reply } from '../../../node/ports.ts';
import { LabError } from '../../errors.ts';
import type { LabEvent, Plan } from '../../kinds.ts';
import type { SystemPlan } from '../../systems/member.ts';
import { readArchive } from '../agent/archive.ts';
import type { Job, Note } from '../agent/protocol.ts';
import type { ClusterSetup, LoadSetup } from '../cluster/cluster.ts';
import { type Layout, partOf } from '../docker/layout.ts';
import { tellProgress } from '../docker/progress.ts';
import { eventsFileOf, type LoadConfig, type LoadMessage } from '../load/config.ts';
import { speakAsOne } from '../load/team.ts';
import { addressOf, LOAD } from '../netns/layout.ts';
import type { Child } from '../processes/children.ts';
import { readEvents } from '../run/event-file.ts';
import type { SpreadCluster } from '../run/source.ts';
import { isOfSystem } from '../systems/agents.ts';
import { Observer } from '../systems/observer-client.ts';
import { SystemWatch, type WatchedMembers } from '../systems/system-watch.ts';
import { FarClock } from './far-clock.ts';
import { farProgram } from './far-program.ts';
import { type Machine, named, onEach } from './machine.ts';
import { SpreadNetwork } from './network.ts';
import type { OpenedPart, Program } from './protocol.ts';
import { SpreadStage } from './stage.ts';
import type { Site } from './survey.ts';
import { alignEvents, MachineTime } from './timeline.ts';

export type Fleet = { readonly sites: readonly Site[]; readonly firstPort: number };

/** A machine that has a part of the run. */
type Holder = Site & {
  /** Its nodes, and LOAD if it has generators. */
  readonly hosts: readonly string[];
  readonly time: MachineTime;
  readonly hears: Map<Program, (line: string) => void>;
  part: OpenedPart | null;
  up: readonly NodeId[];
  reachable: readonly NodeId[];
};

export class MachinesCluster implements SpreadCluster {
  readonly stage: SpreadStage;
  readonly #plan: Plan;
  readonly #setup: ClusterSetup;
  readonly #holders: readonly Holder[];
  /** The machine of the first load generator. Its clock times the run, so its latencies need no correction. */
  readonly #reference: Holder;
  readonly #network: SpreadNetwork;
  readonly #clock: FarClock;
  #layout: Layout | null = null;
  #watch: SystemWatch | null = null;
  #isWhole = false;
  #closed = false;

  static async open(fleet: Fleet, plan: Plan, setup: ClusterSetup): Promise<MachinesCluster> {
    const cluster = new MachinesCluster(fleet, plan, setup);
    try {
      await cluster.#open(fleet);
    } catch (error) {
      await cluster.close().catch(() => undefined);
      throw error;
    }
    return cluster;
  }

  private constructor({ sites }: Fleet, plan: Plan, setup: ClusterSetup) {
    assert(plan.machines !== undefined, 'the plan is for one machine');
    const { nodes, load } = plan.machines;
    this.#plan = plan;
    this.#setup = setup;
    this.#holders = sites
      .map((site) => ({
        ...site,
        hosts: [
          ...Object.keys(nodes).filter((id) => nodes[id] === site.name),
          ...(load.includes(site.name) ? [LOAD] : []),
        ],
        time: new MachineTime(site.name, site.machine.agent.machine),
        hears: new Map(),
        part: null,
        up: [],
        reachable: [],
      }))
      .filter(({ hosts }) => hosts.length > 0);
    this.#reference = this.#named(load[0]);
    this.#network = new SpreadNetwork(this.#holders);
    this.#clock = new FarClock(
      this.#holders.map(({ machine }) => machine),
      this.#reference.machine,
      setup.originNs,
    );
    this.stage = new SpreadStage(plan, this.#holders, this.#clock);
  }

  async #open({ sites, firstPort }: Fleet): Promise<void> {
    const plan = this.#plan;
    const all = sites.map(({ machine }) => machine);
    const jobs = await onEach(all, (machine) => machine.prepare(plan, tellProgress));
    const layout = await this.#network.open(plan, firstPort, all);
    this.#layout = layout;
    await onEach(this.#holders, (holder) => this.#listen(holder));
    await Promise.all([this.#align(), this.#clock.open()]);
    const order = { token: this.#setup.token, originMs: this.#clock.originMs };
    await onEach(this.#holders, async (holder, index) => {
      const job = jobs[all.indexOf(holder.machine)] as Job;
      const own = partOf(layout, holder.hosts, index, holder === this.#reference);
      holder.part = await holder.machine.channel.call('openPart', { ...job, ...order, layout: own });
    });
    if (isOfSystem(plan)) this.#watch = this.#openWatch(plan);
  }

  /** Resolves once nothing that the agent tells is missed. */
  #listen(holder: Holder): Promise<void> {
    const listening = Promise.withResolvers<void>();
    const hear = (note: Note) => (note.type === 'reached' ? listening.resolve() : this.#hear(holder, note));
    holder.machine.channel.call('listen', null, hear).catch((error: unknown) => {
      listening.reject(error);
      if (error instanceof LabError) this.#failed(holder, error);
    });
    return listening.promise;
  }

  #hear(holder: Holder, told: Note): void {
    if (told.type === 'live' && !this.#closed) appendFileSync(this.#liveFile, `${JSON.stringify(told.event)}\n`);
    if (told.type !== 'machine') return;
    const { note } = told;
    if (note.type === 'nodes') Object.assign(holder, { up: note.up, reachable: note.reachable });
    else if (note.type === 'line') holder.hears.get(note.program)?.(note.line);
    else if (note.type === 'failed') this.#failed(holder, new LabError(note.code, note.message, note.hint));
    else if (note.type !== 'event' || this.stage.isRecorded(holder, note.event)) holder.time.hear(note);
  }

  #failed({ name }: Holder, error: LabError): void {
    this.#setup.died(named(name, error) as LabError);
  }

  /** Before the run and after it, so that every event lies between two samples of the clocks. */
  async #align(): Promise<void> {
    const target = this.#network.beaconOf(this.#reference);
    const others = this.#holders.filter((holder) => holder !== this.#reference);
    await onEach(others, async ({ machine }) => {
      if (await machine.askBeacon('align', target)) return;
      throw new LabError(
        'machine-lacks',
        `its clock cannot be aligned, because it no longer reaches ${this.#reference.name}`,
        'lab doctor --machines shows what the machines reach',
      );
    });
  }

  #openWatch(plan: SystemPlan): SystemWatch {
    const { machine, hears } = this.#reference;
    const observer = new Observer((onLine) => {
      hears.set('observer', onLine);
      return farProgram('observer', [{ machine, config: null }]);
    }, this.#setup.token);
    const members: WatchedMembers = {
      start: (node) => this.start(node),
      kill: (node, kept) =>
        this.#machineOf(node)
          .askPart('kill', { node, kept })
          .then(() => null),
      isReachable: (node) => this.#holderOf(node).reachable.includes(node),
      // A machine that is lost ends the run by itself.
      saw: (node, status) =>
        void this.#machineOf(node)
          .askPart('saw', { node, status })
          .catch(() => undefined),
    };
    return new SystemWatch(plan, members, observer, () => this.#clock.now());
  }

  get driftMs(): number {
    return this.#clock.driftMs;
  }

  get load(): LoadSetup {
    assert(this.#reference.part !== null, 'the cluster is not open');
    return { ...this.#reference.part.load, start: (configFile, onLine) => this.#startLoad(configFile, onLine) };
  }

  #startLoad(configFile: string, onLine: (line: string) => void): Child {
    const config = JSON.parse(readFileSync(configFile, 'utf8')) as LoadConfig;
    const heard = speakAsOne(this.#loaders.length, (message) => onLine(JSON.stringify(message)));
    const places = this.#loaders.map(({ name, machine, hears }, index) => {
      hears.set('load', (line) => heard(index, JSON.parse(line) as LoadMessage));
      return { machine, config: { ...config, here: this.#generatorsOn(name) } };
    });
    return farProgram('load', places);
  }

  url(node: NodeId): string {
    assert(this.#layout !== null, 'the cluster is not open');
    return `http://${addressOf(this.#layout.hosts, node)}:${this.#layout.ports[node]}`;
  }

  isUp(node: NodeId): boolean {
    return this.#holderOf(node).up.includes(node);
  }

  start(node: NodeId): Promise<void> {
    return this.#machineOf(node).askPart('start', node);
  }

  /** A machine that has only load generators or spares needs time zero too. */
  async moveOrigin(node: NodeId): Promise<void> {
    const { originMs } = this.#clock;
    const told = this.#holders.filter(({ hosts }) => hosts.includes(node) || node === this.#plan.nodes[0]?.id);
    await onEach(told, ({ machine, hosts }) =>
      machine.askPart('moveOrigin', { node: hosts.includes(node) ? node : null, originMs }),
    );
  }

  release(node: NodeId): Promise<void> {
    return this.#machineOf(node).askPart('release', node);
  }

  /** A machine that is lost ends the run by itself, so here it only has no status. */
  status(node: NodeId): Promise<Status | null> {
    return (this.#watch?.status(node) ?? this.#machineOf(node).askPart('status', node)).catch(() => null);
  }

  async control(node: NodeId, path: `/control/${string}`, body: unknown): Promise<unknown> {
    return (await this.#machineOf(node).askPart('control', { node, path, body })) ?? undefined;
  }

  reconfigure(node: NodeId, command: Command<Reconfigure>): Promise<Reply> {
    return this.#machineOf(node).askPart('reconfigure', { node, command });
  }

  get settle(): SpreadCluster['settle'] {
    return this.#watch?.settle.bind(this.#watch);
  }

  get readBack(): SpreadCluster['readBack'] {
    return this.#watch?.readBack.bind(this.#watch);
  }

  async writtenKeys(): Promise<readonly string[]> {
    return [...new Set((await onEach(this.#loaders, ({ machine }) => machine.askPart('writtenKeys', null))).flat())];
  }

  follow(): readonly string[] {
    for (const { machine } of this.#holders) void machine.askPart('follow', null).catch(() => undefined);
    return [this.#liveFile];
  }

  eventFiles(): readonly string[] {
    return this.#plan.nodes.map(({ id }) => join(this.#setup.folder, this.#holderOf(id).part?.eventFiles[id] ?? ''));
  }

  /** Without the events of a machine, checks would find commands that nobody asked for. So then there are none. */
  align(files: readonly string[], own: readonly LabEvent[]): Iterable<LabEvent> {
    if (!this.#isWhole) return [];
    const { nodes, machines } = this.#plan;
    const holders = [
      ...nodes.map(({ id }) => this.#holderOf(id)),
      ...(machines?.load ?? []).map((name) => this.#named(name)),
    ];
    return alignEvents({
      times: this.#holders.map(({ time }) => time),
      originMs: this.#clock.originMs,
      timeOfNode: (node) => this.#holderOf(node).time,
      files: holders.map(({ time }, index) => ({ time, events: readEvents(files[index] ?? '') })),
      own,
    });
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#clock.close();
    await this.#watch?.close();
    const opened = this.#holders.filter(({ part }) => part !== null);
    try {
      await onEach(opened, ({ machine }) => machine.askPart('close', null));
      await onEach(opened, (holder) => this.#fetch(holder));
      if (opened.length === this.#holders.length) await this.#align();
      this.#isWhole = true;
    } finally {
      await this.#network.close();
    }
  }

  /** A machine may send only the files of its own hosts. */
  #fetch({ name, machine, hosts }: Holder): Promise<void> {
    const work = basename(this.#setup.folder);
    const folders = hosts.filter((id) => id !== LOAD).map((id) => `${work}/${id}/`);
    const files = [
      ...hosts.map((id) => `logs/${id}.log`),
      ...this.#generatorsOn(name).map((index) => `${work}/${LOAD}/${eventsFileOf(index)}`),
    ];
    const isOwn = (file: string) => files.includes(file) || folders.some((folder) => file.startsWith(folder));
    return machine.channel.download((from) => readArchive(from, dirname(this.#setup.folder), isOwn));
  }

  get #liveFile(): string {
    return join(this.#setup.folder, 'live.ndjson');
  }

  get #loaders(): readonly Holder[] {
    return this.#holders.filter(({ hosts }) => hosts.includes(LOAD));
  }

  #generatorsOn(name: string): readonly number[] {
    return (this.#plan.machines?.load ?? []).flatMap((each, index) => (each === name ? index : []));
  }

  #named(name: string | undefined): Holder {
    const holder = this.#holders.find((each) => each.name === name);
    assert(holder !== undefined, `${name} is no machine of this run`);
    return holder;
  }

  #holderOf(node: NodeId): Holder {
    return this.#named(this.#plan.machines?.nodes[node]);
  }

  #machineOf(node: NodeId): Machine {
    return this.#holderOf(node).machine;
  }
}
