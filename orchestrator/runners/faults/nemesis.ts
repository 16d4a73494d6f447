// Performs faults and planned changes of links on real processes. faults/nemesis.ts decides which nodes a fault
// strikes, and when. This file asks the nodes for their statuses, waits, and tells the cluster what to do.

import { setTimeout as sleep } from 'node:timers/promises';
import type { LinkOverlays } from '../../../netem/overlay.ts';
import { LinkSteps } from '../../../netem/schedule.ts';
import type { NodeId } from '../../../node/contract.ts';
import type { DiskChange, DiskKept } from '../../../node/disk-fault.ts';
import type { Reply } from '../../../node/ports.ts';
import { Nemesis } from '../../faults/nemesis.ts';
import type { NemesisPorts } from '../../faults/nemesis.ts';
import type { ResolvedAction, View } from '../../faults/targets.ts';
import type { Action, LabEvent, Plan, RunEvent } from '../../kinds.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { PAUSED, RESUMED } from '../load/config.ts';

/** The nodes are asked for their statuses this long before a fault, which would otherwise be late. */
const ASKED_BEFORE_MS = 50;

type ClockChange = Extract<Action, { type: 'clock' }>['change'];

export type FaultPorts = {
  readonly now: () => number;
  readonly overlays: LinkOverlays;
  /** Shapes the links as the overlays say. */
  readonly applyLinks: () => Promise<void>;
  readonly tellLoad: (line: string) => void;
  /** The nodes that clients should ask from now on. */
  readonly membersAre: (members: readonly NodeId[]) => void;
  readonly emit: (event: LabEvent) => void;
};

/** Resolves with the work, or as soon as the signal is aborted. */
async function untilAborted(signal: AbortSignal, work: Promise<unknown>): Promise<void> {
  const aborted = Promise.withResolvers<void>();
  const onAbort = () => aborted.resolve();
  signal.addEventListener('abort', onAbort);
  if (signal.aborted) onAbort();
  await Promise.race([work, aborted.promise]).finally(() => signal.removeEventListener('abort', onAbort));
}

export class FaultSchedule {
  readonly #plan: Plan;
  readonly #cluster: Cluster;
  readonly #ports: FaultPorts;
  readonly #nemesis: Nemesis;
  /**
   * What the clock of each node was told since the start, or since it was reset. A new life is told all of it again.
   */
  readonly #clocks = new Map<NodeId, ClockChange[]>();
  /** The same for disks. */
  readonly #disks = new Map<NodeId, DiskChange>();
  /** Nodes that will be killed in their next flush, in whichever life that is. */
  readonly #halting = new Set<NodeId>();
  #sequence = 0;

  constructor(plan: Plan, cluster: Cluster, ports: FaultPorts) {
    this.#plan = plan;
    this.#cluster = cluster;
    this.#ports = ports;
    this.#nemesis = new Nemesis(plan);
  }

  /**
   * Performs the faults and the link changes of the plan, or only the faults that are given. Ends when the last is
   * done, and fails with the first that cannot be done.
   */
  async perform(ended: AbortSignal, faults?: Plan['schedule']): Promise<void> {
    const failed = Promise.withResolvers<never>();
    const done = [
      this.#timeline(faults ?? this.#plan.schedule, ended, failed.reject),
      ...(faults === undefined ? [this.#changeLinks(ended)] : []),
    ];
    await Promise.race([Promise.all(done), failed.promise]);
  }

  /** All changes that are due become one change. While it is being made, the next ones gather. */
  async #changeLinks(ended: AbortSignal): Promise<void> {
    const { links: planned, linkSchedule } = this.#plan;
    const steps = new LinkSteps(planned, linkSchedule?.tracks ?? []);
    while (steps.nextMs < Infinity && (await this.#until(steps.nextMs, ended))) {
      const { plannedMs, skipped, links } = steps.advance(this.#ports.now());
      this.#ports.overlays.schedule(links);
      await this.#ports.applyLinks();
      if (!ended.aborted) this.#record({ type: 'scheduled-links', plannedMs, skipped });
    }
  }

  /** false: the faults ended first. */
  async #until(atMs: number, ended: AbortSignal): Promise<boolean> {
    while (this.#ports.now() < atMs && !ended.aborted) {
      // A timer may fire a millisecond early, so the clock is read again.
      await sleep(Math.max(1, atMs - this.#ports.now()), undefined, { signal: ended }).catch(() => undefined);
    }
    return !ended.aborted;
  }

  async #timeline(schedule: Plan['schedule'], ended: AbortSignal, fail: (error: unknown) => void): Promise<void> {
    const work: Promise<void>[] = [];
    const ports = this.#nemesisPorts(ended, (step) => work.push(step.catch(fail)));
    const settled: Promise<void>[] = [];
    for (const entry of schedule) {
      const view = await this.#viewAt(entry.atMs, ended);
      if (view === null) return;
      // The next fault does not wait until this one is done: a process takes a while to start.
      const over = Promise.withResolvers<void>();
      this.#nemesis.act(entry, view, ports, over.resolve);
      settled.push(over.promise);
    }
    await untilAborted(ended, Promise.all(settled));
    // This takes back what nodes were told to do in their next flush.
    if (ended.aborted) await Promise.all(work);
  }

  /** Nothing calls back once the faults have ended. */
  #nemesisPorts(ended: AbortSignal, run: (step: Promise<void>) => void): NemesisPorts {
    return {
      now: this.#ports.now,
      at: (atMs, use) => run(this.#viewAt(atMs, ended).then((view) => (view === null ? undefined : use(view)))),
      inFlush: (node, strike) => run(this.#haltInFlush(node, ended).then((halted) => (halted ? strike() : undefined))),
      perform: (action, done) => run(this.#perform(action).then(done)),
      ask: (node, command, answer) =>
        run(this.#cluster.reconfigure(node, command).then((reply) => (ended.aborted ? undefined : answer(reply)))),
      membersAre: this.#ports.membersAre,
      emit: (event) => this.#record(event),
    };
  }

  /** The answer that refused a change of membership by this fault; null: none did. */
  refusalOf(index: number): Reply | null {
    return this.#nemesis.refusalOf(index);
  }

  /** Waits until this time, and returns what the nodes reported just before; null: the faults ended first. */
  async #viewAt(atMs: number, ended: AbortSignal): Promise<View | null> {
    if (!(await this.#until(atMs - ASKED_BEFORE_MS, ended))) return null;
    const view = await this.#view();
    return (await this.#until(atMs, ended)) ? view : null;
  }

  async #view(): Promise<View> {
    const ids = this.#plan.nodes.map(({ id }) => id);
    const statuses = await Promise.all(ids.map((id) => this.#cluster.status(id)));
    return new Map(ids.map((id, index) => [id, { status: statuses[index] ?? null, up: this.#cluster.isUp(id) }]));
  }

  #record(event: RunEvent): void {
    this.#ports.emit({ atMs: this.#ports.now(), node: 'lab', life: 0, sequence: this.#sequence++, ...event });
  }

  async #perform(action: ResolvedAction): Promise<unknown> {
    const { overlays, applyLinks } = this.#ports;
    const each = (act: (node: NodeId) => unknown) => Promise.all(action.nodes.map(act));
    switch (action.type) {
      case 'crash':
        return each((node) => this.#crash(node, action.disk));
      case 'stop':
        return each(async (node) => this.#tell(RESUMED, await this.#cluster.stop(node, action.graceMs)));
      case 'transfer':
        return each((node) => this.#cluster.control(node, '/control/transfer', { to: action.to }));
      case 'start':
        return each((node) => (this.#cluster.isDown(node) ? this.#begin(node) : undefined));
      case 'restart':
        return each(async (node) => {
          await this.#crash(node, 'lose-unsynced');
          await this.#begin(node);
        });
      case 'pause':
        return each((node) => this.#tell(PAUSED, this.#cluster.freeze(node)));
      case 'resume':
        for (const node of action.nodes) this.#tell(RESUMED, this.#cluster.thaw(node));
        // Nodes hear nothing while they are paused, so they are told now.
        return Promise.all([applyLinks(), each((node) => this.#haltAgain(node))]);
      case 'detach':
        return each((node) => this.#cluster.detach(node));
      case 'attach':
        return this.#attach(action.nodes);
      case 'limit':
        return each((node) => this.#cluster.limit(node, action));
      case 'cut':
        overlays.cut(action.overlay, action.pairs);
        return applyLinks();
      case 'links':
        overlays.change(action.overlay, action.links);
        return applyLinks();
      case 'clock':
        return each((node) => this.#clock(node, action.change));
      case 'disk':
        return each((node) => this.#disk(node, action.change));
      case 'reconfigure':
      case 'load':
        // The load process follows the schedule by itself.
        return undefined;
    }
  }

  /** false: the faults ended first. */
  async #haltInFlush(node: NodeId, ended: AbortSignal): Promise<boolean> {
    this.#halting.add(node);
    // The node may stand still in its flush before it has answered the request.
    const inFlush = this.#cluster.inFlush(node);
    const asked = this.#cluster.control(node, '/control/halt', { inFlush: true });
    await untilAborted(ended, Promise.race([inFlush, asked.then(() => inFlush)]));
    this.#halting.delete(node);
    if (ended.aborted) await this.#cluster.control(node, '/control/halt', { inFlush: false });
    return !ended.aborted;
  }

  #tell(word: string, pid: number | null): void {
    if (pid !== null) this.#ports.tellLoad(`${word} ${pid}`);
  }

  /** A new device has no links yet, and nothing may be sent before they are made. */
  async #attach(nodes: readonly NodeId[]): Promise<void> {
    const releases = await Promise.all(nodes.map((node) => this.#cluster.attach(node)));
    await this.#ports.applyLinks();
    await Promise.all(releases.map((release) => release()));
  }

  async #crash(node: NodeId, kept: DiskKept): Promise<void> {
    // The load process must not wake a node that was killed while it was paused: its process id may be another's by
    // then.
    this.#tell(RESUMED, await this.#cluster.kill(node, kept));
  }

  /** Starts a new life and tells it all that its node was told before. */
  async #begin(node: NodeId): Promise<void> {
    await this.#cluster.start(node);
    await this.#ports.applyLinks();
    for (const change of this.#clocks.get(node) ?? []) await this.#cluster.control(node, '/control/clock', { change });
    const disk = this.#disks.get(node);
    if (disk !== undefined) await this.#cluster.changeDisk(node, disk);
    await this.#haltAgain(node);
    await this.#cluster.release(node);
  }

  async #haltAgain(node: NodeId): Promise<void> {
    if (this.#halting.has(node)) await this.#cluster.control(node, '/control/halt', { inFlush: true });
  }

  async #disk(node: NodeId, change: DiskChange | null): Promise<void> {
    if (change === null) this.#disks.delete(node);
    else this.#disks.set(node, { ...this.#disks.get(node), ...change });
    await this.#cluster.changeDisk(node, this.#disks.get(node) ?? null);
  }

  async #clock(node: NodeId, change: ClockChange): Promise<void> {
    this.#clocks.set(node, change === null ? [] : [...(this.#clocks.get(node) ?? []), change]);
    await this.#cluster.control(node, '/control/clock', { change });
  }
}
