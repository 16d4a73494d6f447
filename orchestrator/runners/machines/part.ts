// The part of a run that an agent holds on its machine: some nodes, their links, and perhaps load generators. The lab
// hands it each fault ahead of time, and it fires them by its own clock.

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { basename, join, relative } from 'node:path';
import { tc } from '../../../netem/shell/tc.ts';
import { unshaped, userspace } from '../../../netem/shell/userspace.ts';
import { assert } from '../../../node/assert.ts';
import type { NodeId } from '../../../node/contract.ts';
import { LabError } from '../../errors.ts';
import type { ResolvedAction } from '../../faults/targets.ts';
import type { LabEvent, Plan, RunEvent } from '../../kinds.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { type Containers, type Docker, openContainers } from '../docker/cluster.ts';
import { type LoadConfig, ORIGIN } from '../load/config.ts';
import { LOAD } from '../netns/layout.ts';
import type { Child } from '../processes/children.ts';
import { monotonicMs, untilTime } from '../run/clock.ts';
import { writtenKeys } from '../run/event-file.ts';
import { tailEvents } from '../run/live-tail.ts';
import { asLabError, LocalStage } from '../run/stage.ts';
import { SystemCluster } from '../systems/system-cluster.ts';
import type { Answering, MachineNote, OpenedPart, PartCalls, PartOrder, Program } from './protocol.ts';

const BUSY_EVERY_MS = 1_000;
/** These are in force as soon as their signal is sent. */
const SIGNALS: ReadonlySet<ResolvedAction['type']> = new Set(['crash', 'stop', 'restart', 'pause', 'resume']);
/** These have no moment of effect here: a start takes its time, and the load generator follows the plan by itself. */
const WITHOUT_MOMENT: ReadonlySet<ResolvedAction['type']> = new Set(['start', 'load', 'reconfigure']);

type Question<Name extends keyof PartCalls> = PartCalls[Name][0];
export type PartSetting = PartOrder & {
  readonly plan: Plan;
  readonly folder: string;
  readonly plugins: readonly string[];
  /** How far this machine's clock is ahead of the one that times the run. */
  readonly offsetMs: () => number;
  readonly tell: (note: MachineNote) => void;
  readonly live: (event: LabEvent) => void;
};

/** The run's time zero, and what has gone wrong. A part needs both before its containers exist. */
class Bearings {
  hasFailed = false;
  readonly #setting: PartSetting;
  #originMs = NaN;
  #ownOriginNs = 0n;

  constructor(setting: PartSetting) {
    this.#setting = setting;
    this.moveOrigin(setting.originMs);
  }

  readonly now = (): number => monotonicMs() - this.#setting.offsetMs() - this.#originMs;
  /** Processes count from it by this machine's clock, which drifts. The lab corrects their events afterwards. */
  readonly originNs = (): bigint => this.#ownOriginNs;

  moveOrigin(originMs: number): void {
    if (originMs === this.#originMs) return;
    const ownMs = originMs + this.#setting.offsetMs();
    this.#originMs = originMs;
    this.#ownOriginNs = BigInt(Math.round(ownMs * 1e6));
    this.#setting.tell({ type: 'origin', originMs: ownMs });
  }

  readonly failed = (error: unknown): void => {
    const known = asLabError(error);
    const { code, message, hint } =
      known instanceof LabError ? known : new LabError('machine-lacks', String(error), 'try again');
    this.hasFailed = true;
    this.#setting.tell({ type: 'failed', code, message, hint });
  };
}

export class Part implements Answering<PartCalls> {
  readonly #setting: PartSetting;
  readonly #bearings: Bearings;
  readonly #containers: Containers;
  readonly #cluster: Cluster;
  readonly #stage: LocalStage;
  readonly #nodes: readonly NodeId[];
  readonly #programs = new Map<Program, Child>();
  readonly #faultsEnded = new AbortController();
  /** Actions of one moment wait together, so that they keep their order. */
  readonly #due = new Map<number, Promise<boolean>>();
  readonly #ticking: NodeJS.Timeout;
  #loadFiles: readonly string[] = [];
  #endTail = () => Promise.resolve();

  static async open(docker: Docker, setting: PartSetting): Promise<Part> {
    const { plan, layout, folder, plugins, token } = setting;
    const bearings = new Bearings(setting);
    mkdirSync(folder, { mode: 0o700 });
    const setup = { folder, plugins, token, originNs: bearings.originNs, died: bearings.failed };
    return new Part(setting, bearings, await openContainers(docker, layout, plan, setup));
  }

  private constructor(setting: PartSetting, bearings: Bearings, containers: Containers) {
    const { plan, layout, tell } = setting;
    const shaper = [tc, userspace].find(({ name }) => name === plan.shaper) ?? unshaped(plan.links);
    const ports = { now: bearings.now, failed: bearings.failed, tellLoad: () => undefined };
    const busyPct = watchProcessors();
    this.#setting = setting;
    this.#bearings = bearings;
    this.#containers = containers;
    this.#cluster = containers.cluster;
    this.#stage = new LocalStage(plan, this.#cluster, shaper, ports);
    this.#nodes = plan.nodes.map(({ id }) => id).filter((id) => layout.here?.includes(id));
    this.#ticking = setInterval(() => {
      tell({ type: 'busy', atMs: monotonicMs(), busyPct: busyPct() });
      this.#tellNodes();
    }, BUSY_EVERY_MS);
  }

  get opened(): OpenedPart {
    const { start: _start, ...load } = this.#cluster.load;
    const files = this.#cluster.eventFiles().map((file) => relative(this.#setting.folder, file));
    return { load, eventFiles: Object.fromEntries(this.#nodes.map((id, index) => [id, files[index] ?? ''])) };
  }

  async start(node: NodeId): Promise<void> {
    await this.#cluster.start(node);
    this.#tellNodes();
  }

  async kill({ node, kept }: Question<'kill'>): Promise<void> {
    await this.#cluster.kill(node, kept);
    this.#tellNodes();
  }

  async moveOrigin({ node, originMs }: Question<'moveOrigin'>): Promise<void> {
    this.#bearings.moveOrigin(originMs);
    if (node !== null) await this.#cluster.moveOrigin(node);
  }

  async release(node: NodeId): Promise<void> {
    if (await this.#until(0)) await this.#cluster.release(node);
  }

  readonly status = (node: NodeId) => this.#cluster.status(node);
  readonly control = ({ node, path, body }: Question<'control'>) => this.#cluster.control(node, path, body);
  readonly reconfigure = ({ node, command }: Question<'reconfigure'>) => this.#cluster.reconfigure(node, command);
  readonly applyLinks = () => this.#stage.applyLinks();
  readonly counters = () => this.#stage.counters();
  readonly haltInFlush = (node: NodeId) => this.#stage.performer.haltInFlush(node, this.#faultsEnded.signal);
  readonly changeLinks = () => this.#stage.performer.changeLinks(this.#faultsEnded.signal, this.#record);
  readonly endFaults = () => this.#faultsEnded.abort();
  readonly writtenKeys = () => writtenKeys(this.#loadFiles);
  readonly killProgram = (program: Program) => this.#programs.get(program)?.signal('SIGKILL');

  saw({ node, status }: Question<'saw'>): void {
    if (this.#cluster instanceof SystemCluster) this.#cluster.saw(node, status);
  }

  async perform({ action, atMs }: Question<'perform'>): Promise<void> {
    if (!(await this.#until(atMs))) return;
    const { type } = action;
    const inForce = () => this.#record({ type: 'effect', name: '', action: type, plannedMs: atMs });
    const done = this.#stage.performer.perform({
      ...action,
      nodes: action.nodes.filter((id) => this.#nodes.includes(id)),
    });
    const isSignalled = SIGNALS.has(type) && this.#containers.isInReach;
    if (isSignalled) inForce();
    this.#tellNodes();
    await done;
    // Of signals that the daemon passes on, only the end of a container shows when they arrived.
    if (SIGNALS.has(type) ? !isSignalled && type === 'crash' : !WITHOUT_MOMENT.has(type)) inForce();
    this.#tellNodes();
  }

  async runProgram(config: LoadConfig | null): Promise<PartCalls['runProgram'][1]> {
    const program = config === null ? 'observer' : 'load';
    const onLine = (line: string) => this.#setting.tell({ type: 'line', program, line });
    const child = config === null ? this.#containers.observe?.(onLine) : this.#startLoad(config, onLine);
    assert(child !== undefined, 'a protocol of the lab has no observer');
    this.#programs.set(program, child);
    return { ...(await child.exited), lastError: child.lastError() };
  }

  tellProgram({ program, line }: Question<'tellProgram'>): void {
    const child = this.#programs.get(program);
    if (line === null) child?.closeInput();
    else child?.writeLine(line.startsWith(`${ORIGIN} `) ? `${ORIGIN} ${this.#bearings.originNs()}` : line);
  }

  /** The lab puts the events of all machines in order, so none is held back here. */
  follow(): void {
    const files = [...this.#cluster.eventFiles(), ...this.#loadFiles];
    this.#endTail = tailEvents({ files, own: [], now: () => Infinity, observe: this.#setting.live });
  }

  async close(): Promise<void> {
    const { folder } = this.#setting;
    this.endFaults();
    clearInterval(this.#ticking);
    await this.#endTail();
    await this.#stage.close();
    await this.#cluster.close();
    // It holds the token.
    rmSync(this.#loadConfig, { force: true });
    // The folder travels to the lab, which needs the logs of nodes only to explain a failure.
    for (const id of this.#bearings.hasFailed ? [] : this.#nodes)
      for (const data of ['data', 'system/data']) rmSync(join(folder, id, data), { recursive: true, force: true });
  }

  get #loadConfig(): string {
    return join(this.#setting.folder, LOAD, 'config.json');
  }

  #startLoad(given: LoadConfig, onLine: (line: string) => void): Child {
    const { folder, plugins } = this.#setting;
    const files = [given.eventsFile, ...(given.moreEventsFiles ?? [])].map((file) =>
      join(folder, LOAD, basename(file)),
    );
    const [eventsFile = '', ...moreEventsFiles] = files;
    this.#loadFiles = files.filter((_, index) => given.here?.includes(index));
    writeFileSync(this.#loadConfig, JSON.stringify({ ...given, plugins, eventsFile, moreEventsFiles }), {
      mode: 0o600,
    });
    return this.#cluster.load.start(this.#loadConfig, onLine);
  }

  #until(atMs: number): Promise<boolean> {
    const due = this.#due.get(atMs) ?? untilTime(this.#bearings.now, atMs, this.#faultsEnded.signal);
    this.#due.set(atMs, due);
    return due.finally(() => this.#due.delete(atMs));
  }

  readonly #record = (event: RunEvent): void => this.#setting.tell({ type: 'event', atMs: monotonicMs(), event });

  #tellNodes(): void {
    const cluster = this.#cluster;
    const up = this.#nodes.filter((id) => cluster.isUp(id));
    const reachable = cluster instanceof SystemCluster ? up.filter((id) => cluster.isReachable(id)) : up;
    this.#setting.tell({ type: 'nodes', up, reachable });
  }
}

/** Returns a function that says how busy all processors of the machine were since it was last called. */
function watchProcessors(): () => number {
  const read = () => {
    const times = cpus().map((cpu) => cpu.times);
    const busy = times.reduce((sum, { user, nice, sys, irq }) => sum + user + nice + sys + irq, 0);
    return { busy, all: times.reduce((sum, { idle }) => sum + idle, busy) };
  };
  let last = read();
  return () => {
    const before = last;
    last = read();
    return Math.round((100 * (last.busy - before.busy)) / Math.max(1, last.all - before.all));
  };
}
