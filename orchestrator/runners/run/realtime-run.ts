// One run on real processes. The nodes start and wait, the links are applied, and the idle network is measured. At the
// run's time zero all nodes are released and the load begins in a process of its own; faults follow at their times.
// Every process writes its events to its own file, and these are merged at the end. Whatever happens, no process is
// left.

import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Shaper } from '../../../netem/shaper.ts';
import type { NodeId } from '../../../node/contract.ts';
import { EXIT, LabError } from '../../errors.ts';
import { leaderOf } from '../../faults/targets.ts';
import { faultInWords } from '../../format/fault-words.ts';
import { formatMs } from '../../format/figures.ts';
import type { ClientEvent, LabEvent, Plan, RunContext, RunEvent } from '../../kinds.ts';
import { generatorsFor } from '../../load/generators.ts';
import { membersOf } from '../../members.ts';
import { ActiveFaults } from '../faults/active-faults.ts';
import { FaultSchedule } from '../faults/nemesis.ts';
import { eventsFileOf, type LoadConfig, type LoadMessage, MEASURE, MEMBERS, ORIGIN } from '../load/config.ts';
import { type Child, endWithin } from '../processes/children.ts';
import { removedError } from '../results/results-folder.ts';
import { farOriginNs, monotonicNs, openRunClock, type RunClock } from './clock.ts';
import { LineFile, mergeEvents, readEvents, writtenKeys } from './event-file.ts';
import { LinkProber } from './link-prober.ts';
import { tailEvents } from './live-tail.ts';
import type { ClusterSource, ConductedCluster, SpreadCluster } from './source.ts';
import { LocalStage, type Stage } from './stage.ts';

const POLL_MS = 50;
const GRACE_MS = 3_000;
/** How long before time zero everybody is told of it. */
const NOTICE_MS = 200;
/** After so many events the event loop gets its turn. */
const EVENTS_PER_TURN = 20_000;
/** Keys that are read after all members of a system have restarted. */
const MOST_READ_BACK = 1_000;
/** The folders of the load process and of the lab, beside those of the nodes. */
const LOAD = 'load';
const LAB = 'lab';

export class RealtimeRun {
  readonly #plan: Plan;
  readonly #context: RunContext;
  readonly #shaper: Shaper;
  readonly #folder: string;
  /** The file of each load generator. */
  readonly #loadEvents: readonly string[];
  readonly #clock: RunClock;
  readonly #now: () => number;
  #originNs = farOriginNs();
  /** Rejects when a node or the load process ends by itself. */
  readonly #broken = Promise.withResolvers<never>();
  readonly #events: LabEvent[] = [];
  /** Has the same events, in case that the lab is killed. */
  readonly #eventsFile: LineFile;
  /** Events from before time zero is known: they are recorded, with their time, as soon as it is. */
  readonly #idle: RunEvent[] = [];
  readonly #activeFaults = new ActiveFaults();
  /** As the nodes last reported it. */
  #leader: NodeId | null = null;
  #cluster: ConductedCluster | null = null;
  #spread: SpreadCluster | null = null;
  #stage: Stage | null = null;
  #load: Child | null = null;
  #loadReady = Promise.withResolvers<void>();
  #loadMeasured = Promise.withResolvers<void>();
  #loadFinished = Promise.withResolvers<void>();
  #released = false;
  /** Whether certify() is done: the events of the lab are then the whole result. */
  #certified = false;
  #closing = false;
  #endTail: () => Promise<void> = () => Promise.resolve();

  constructor(plan: Plan, context: RunContext, shaper: Shaper, folder: string) {
    this.#plan = plan;
    this.#context = context;
    this.#folder = folder;
    this.#loadEvents = Array.from({ length: generatorsFor(plan, availableParallelism()) }, (_, index) =>
      join(folder, LOAD, eventsFileOf(index)),
    );
    mkdirSync(join(folder, LAB), { mode: 0o700 });
    // So `lab clean` knows whose folder it is, also when all processes of the run have ended.
    writeFileSync(join(folder, LAB, 'pid'), String(process.pid));
    this.#eventsFile = new LineFile(join(folder, LAB, 'events.ndjson'));
    this.#clock = openRunClock(this.#originNs);
    this.#now = () => this.#clock.now() + (this.#spread?.driftMs ?? 0);
    this.#shaper = shaper;
    // It may reject while nobody waits for it; whoever waits next gets the error.
    this.#broken.promise.catch(() => undefined);
  }

  async conduct({ open, plugins }: ClusterSource): Promise<void> {
    const members = membersOf(this.#plan);
    const { cluster, stage } = await this.#open(open, plugins);
    this.#context.reached?.('placed');
    this.#startLoad(cluster, plugins);
    await this.#unlessBroken(Promise.all([this.#loadReady.promise, ...members.map((id) => cluster.start(id))]));
    await this.#unlessBroken(stage.applyLinks());
    if (this.#context.stop.requested) return;
    if (cluster.settle !== undefined) {
      this.#context.progress('waiting for the system to serve', 0);
      await this.#unlessBroken(cluster.settle());
    }
    this.#context.reached?.('ready');
    const prober = this.#prober(cluster);
    if (cluster.isAttached !== true) await this.#unlessBroken(this.#measure(prober));
    this.#context.reached?.('certified');
    if (this.#context.stop.requested) return;
    const { leadMs = 0 } = stage.performer;
    await this.#unlessBroken(this.#announce(cluster, NOTICE_MS + 2 * leadMs));
    // Other machines wait for time zero by themselves.
    await sleep(Math.max(0, -this.#now() - leadMs));
    this.#released = true;
    this.#context.reached?.('released');
    await this.#unlessBroken(Promise.all(members.map((id) => cluster.release(id))));
    this.#context.began?.(Math.round(Date.now() - this.#now()));
    this.#tail(cluster);
    await this.#untilFinished(cluster, stage, prober);
    await this.#count(stage);
    await this.#readBack(cluster);
  }

  async #readBack(cluster: ConductedCluster): Promise<void> {
    const isAsked = this.#plan.system?.durable !== false && !this.#context.stop.requested;
    if (cluster.readBack === undefined || !isAsked) return;
    const written = (await this.#spread?.writtenKeys()) ?? writtenKeys(this.#loadEvents);
    const keys = written.slice(0, MOST_READ_BACK);
    this.#context.progress(`restarting all members, and reading ${keys.length} keys`, 1);
    const read = cluster.readBack(keys, (event) => this.#own(event));
    await this.#unlessBroken(read);
  }

  /**
   * Sets time zero as early as everybody can know it in time. The load process, which begins by itself, is told last.
   */
  async #announce(cluster: ConductedCluster, leastMs: number): Promise<void> {
    for (let noticeMs = leastMs; ; noticeMs *= 2) {
      this.#beginIn(noticeMs);
      await Promise.all(membersOf(this.#plan).map((id) => cluster.moveOrigin(id)));
      if (this.#now() < -noticeMs / 2) break;
    }
    this.#load?.writeLine(`${ORIGIN} ${this.#originNs}`);
    for (const event of this.#idle) this.#own(event);
  }

  #beginIn(ms: number): void {
    this.#originNs = monotonicNs() + BigInt(ms * 1e6);
    this.#clock.moveOrigin(this.#originNs);
  }

  /** Measures the links between nodes that are never released. There is no load, and no run. */
  async certify({ open, plugins }: ClusterSource): Promise<void> {
    const { cluster, stage } = await this.#open(open, plugins);
    await this.#unlessBroken(Promise.all(membersOf(this.#plan).map((id) => cluster.start(id))));
    await this.#unlessBroken(stage.applyLinks());
    await this.#unlessBroken(this.#prober(cluster).idle());
    this.#beginIn(0);
    for (const event of this.#idle) this.#own(event);
    await this.#count(stage);
    this.#certified = true;
  }

  async #open(open: ClusterSource['open'], plugins: readonly string[]) {
    this.#context.progress(`starting ${membersOf(this.#plan).length} nodes`, 0);
    const failed = (error: unknown) => {
      if (!this.#closing) this.#broken.reject(error);
    };
    const cluster = await open(this.#plan, {
      folder: this.#folder,
      plugins,
      token: randomBytes(24).toString('hex'),
      originNs: () => this.#originNs,
      died: failed,
    });
    const ports = { now: this.#now, failed, tellLoad: (line: string) => this.#load?.writeLine(line) };
    this.#cluster = cluster;
    this.#spread = 'stage' in cluster ? cluster : null;
    this.#stage = 'stage' in cluster ? cluster.stage : new LocalStage(this.#plan, cluster, this.#shaper, ports);
    return { cluster: this.#cluster, stage: this.#stage };
  }

  #prober(cluster: ConductedCluster): LinkProber {
    return new LinkProber({
      plan: this.#plan,
      cluster,
      now: this.#now,
      emit: (event) => {
        if (this.#released) this.#own(event);
        else this.#idle.push(event);
      },
      progress: (text) => this.#context.progress(text, 0),
      stopped: () => this.#context.stop.requested || this.#closing,
    });
  }

  /** Measures the idle network: first between the nodes, then from the clients to them. */
  async #measure(prober: LinkProber): Promise<void> {
    await prober.idle();
    if (this.#context.stop.requested) return;
    this.#load?.writeLine(MEASURE);
    const measured = new AbortController();
    await Promise.race([this.#loadMeasured.promise, this.#untilStopRequested(measured.signal)]);
    measured.abort();
  }

  /** Records what the kernel has counted on the links that no fault has changed. */
  async #count(stage: Stage): Promise<void> {
    const links = await stage.counters();
    if (links !== null) this.#own({ type: 'counters', links });
  }

  #own(event: ClientEvent | RunEvent): void {
    this.#record({ atMs: this.#now(), node: 'lab', life: 0, sequence: 0, ...event });
  }

  /** For events of the lab itself, which are numbered in one sequence. */
  #record(event: LabEvent): void {
    // A clock that follows another machine's may be set back.
    const atMs = Math.max(event.atMs, this.#events.at(-1)?.atMs ?? -Infinity);
    const numbered = { ...event, atMs, sequence: this.#events.length };
    this.#events.push(numbered);
    this.#activeFaults.observe(event);
    if (this.#closing) return;
    this.#eventsFile.write(numbered);
    this.#eventsFile.flush();
  }

  /** Milliseconds until the next fault or repair; 0: a fault is on. */
  #quietMs(): number {
    if (this.#activeFaults.rows().length > 0) return 0;
    const nowMs = this.#now();
    return Math.min(Infinity, ...this.#plan.schedule.flatMap(({ atMs }) => (atMs > nowMs ? [atMs - nowMs] : [])));
  }

  async #untilFinished(cluster: ConductedCluster, stage: Stage, prober: LinkProber): Promise<void> {
    const schedule = new FaultSchedule(this.#plan, cluster, stage.performer, {
      now: this.#now,
      membersAre: (members) => this.#load?.writeLine([MEMBERS, ...members].join(' ')),
      emit: (event) => this.#record(event),
    });
    const stopped = new AbortController();
    const faults = schedule.perform(stopped.signal);
    // Nobody waits for a fault that is still being done when the run ends.
    faults.catch(() => undefined);
    const interrupted = this.#untilStopRequested(stopped.signal);
    // In virtual time nothing disturbs the links of a system, and each probe takes long.
    const isExact = this.#plan.time === 'virtual' && this.#plan.system !== undefined;
    const probing =
      cluster.isAttached === true || isExact
        ? interrupted
        : prober.during(stage, () => this.#quietMs(), stopped.signal);
    probing.catch(() => undefined);
    try {
      // The load usually lasts longer than the faults, but a fault that cannot be done ends the run.
      await this.#unlessBroken(
        Promise.race([
          this.#loadFinished.promise,
          interrupted,
          faults.then(() => this.#loadFinished.promise),
          probing.then(() => this.#loadFinished.promise),
        ]),
      );
    } finally {
      stopped.abort();
    }
  }

  async #untilStopRequested(ended: AbortSignal): Promise<void> {
    while (!this.#context.stop.requested && !ended.aborted) await sleep(POLL_MS);
  }

  #unlessBroken<T>(work: Promise<T>): Promise<T> {
    return Promise.race([work, this.#broken.promise]);
  }

  #startLoad(cluster: ConductedCluster, plugins: readonly string[]): void {
    const { start, ...setup } = cluster.load;
    const [eventsFile = '', ...moreEventsFiles] = this.#loadEvents;
    const config: LoadConfig = {
      ...setup,
      plan: this.#plan,
      plugins,
      eventsFile,
      moreEventsFiles,
      urls: Object.fromEntries(this.#plan.nodes.map(({ id }) => [id, cluster.url(id)])),
    };
    mkdirSync(join(this.#folder, LOAD), { recursive: true, mode: 0o700 });
    writeFileSync(this.#loadConfig, JSON.stringify(config), { mode: 0o600 });
    const onLine = (line: string) => this.#receive(JSON.parse(line) as LoadMessage);
    const load = start(this.#loadConfig, onLine);
    this.#load = load;
    void load.exited.then(({ code, signal }) => {
      if (this.#closing) return;
      // The input was checked before, so only a plug-in can be at fault.
      if (code === EXIT.badInput)
        this.#broken.reject(
          new LabError('bad-plugin', load.lastError(), 'its events are kept in the run folder, under work/'),
        );
      else if (code === EXIT.machineLacks)
        this.#broken.reject(
          new LabError('machine-lacks', load.lastError(), 'its events are kept in the run folder, under work/'),
        );
      else
        this.#broken.reject(
          new LabError(
            'load-failed',
            `the load process ended (${signal ?? `exit code ${code}`}): ${load.lastError()}`,
            'its events are kept in the run folder, under work/',
          ),
        );
    });
  }

  #receive(message: LoadMessage): void {
    if (message.type === 'ready') this.#loadReady.resolve();
    else if (message.type === 'measured') this.#loadMeasured.resolve();
    else if (message.type === 'finished') this.#loadFinished.resolve();
    else if (this.#released) {
      const { warmupMs, measureMs, settleMs } = this.#plan;
      const nowMs = this.#now();
      const phase = nowMs < warmupMs ? 'warm-up' : nowMs < warmupMs + measureMs ? 'measuring' : 'settling';
      this.#context.progress(`${phase}: ${this.#progressOf(message)}`, nowMs / (warmupMs + measureMs + settleMs));
      void this.#askLeader();
    }
  }

  #progressOf({
    ok,
    notOk,
    outstanding,
    okPerSecond,
    p50Ms,
    p99Ms,
  }: Extract<LoadMessage, { type: 'progress' }>): string {
    const faults = this.#activeFaults.rows().map(faultInWords);
    return [
      `${okPerSecond.toFixed(0)}/s`,
      ...(p50Ms === null || p99Ms === null ? [] : [`p50 ${formatMs(p50Ms)} ms`, `p99 ${formatMs(p99Ms)} ms`]),
      `leader ${this.#leader ?? 'none'}`,
      ...faults,
      `${ok} ok`,
      ...(notOk === 0 ? [] : [`${notOk} not`]),
      `${outstanding} open`,
    ].join(', ');
  }

  /** Finds the leader for the next progress line. */
  async #askLeader(): Promise<void> {
    const cluster = this.#cluster;
    if (cluster === null || this.#closing) return;
    const ids = this.#plan.nodes.map(({ id }) => id);
    const statuses = await Promise.all(ids.map((id) => cluster.status(id)));
    this.#leader = leaderOf(
      new Map(ids.map((id, index) => [id, { status: statuses[index] ?? null, up: cluster.isUp(id) }])),
    );
  }

  #tail(cluster: ConductedCluster): void {
    const { live } = this.#context;
    if (live !== undefined)
      this.#endTail = tailEvents({
        files: this.#spread?.follow() ?? [...cluster.eventFiles(), ...this.#loadEvents],
        own: this.#events,
        now: this.#now,
        observe: live,
      });
  }

  get #loadConfig(): string {
    return join(this.#folder, LOAD, 'config.json');
  }

  /** Ends the load first, so that it records no failures when the nodes end. */
  async close(): Promise<void> {
    this.#closing = true;
    this.#eventsFile.close();
    await this.#endTail();
    if (this.#load !== null) {
      this.#load.closeInput();
      await endWithin(this.#load, GRACE_MS);
    }
    // It may hold the token, and people pass on the folder of a failed run.
    rmSync(this.#loadConfig, { force: true });
    await this.#stage?.close();
    await this.#cluster?.close();
  }

  /** Throws a LabError when the events of a process are gone: figures without them would look complete. */
  checkEvents(): void {
    const cluster = this.#cluster;
    if (cluster === null || !this.#released) return;
    const started = cluster.eventFiles().filter((_, index) => this.#plan.nodes[index]?.joining !== true);
    const gone = [...started, ...this.#loadEvents].find((path) => !existsSync(path));
    if (gone !== undefined) throw removedError(gone);
  }

  async emitEvents(): Promise<void> {
    if (this.#certified) for (const event of this.#events) this.#context.emit(event);
    if (this.#cluster === null || !this.#released) return;
    this.#context.progress('reading the events', 1);
    const files = [...this.#cluster.eventFiles(), ...this.#loadEvents];
    const events =
      this.#spread?.align(files, this.#events) ??
      mergeEvents([...files.map((path) => readEvents(path)), this.#events.values()]);
    let count = 0;
    for (const event of events) {
      this.#context.emit(event);
      if (++count % EVENTS_PER_TURN === 0) await sleep(0);
    }
  }
}
