// Does to the nodes and links of one machine what a fault says, and changes the links as they are planned over time.

import type { LinkOverlays } from '../../../netem/overlay.ts';
import { LinkSteps } from '../../../netem/schedule.ts';
import type { NodeId } from '../../../node/contract.ts';
import type { DiskChange, DiskKept } from '../../../node/disk-fault.ts';
import type { ResolvedAction } from '../../faults/targets.ts';
import type { Action, Plan, RunEvent } from '../../kinds.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { PAUSED, RESUMED } from '../load/config.ts';
import { untilAborted, untilTime } from '../run/clock.ts';

type ClockChange = Extract<Action, { type: 'clock' }>['change'];

/** Carries out what a FaultSchedule has decided. */
export interface Performer {
  /** How long before its time it must know of an action. Absent: it acts when it is called. */
  readonly leadMs?: number;
  perform(action: ResolvedAction, atMs: number): Promise<unknown>;
  /** Resolves when the node stands still in its next flush; false: the faults ended first. */
  haltInFlush(node: NodeId, ended: AbortSignal): Promise<boolean>;
  /** Follows the planned changes of links to their end. */
  changeLinks(ended: AbortSignal, record: (event: RunEvent) => void): Promise<void>;
}

export type ActionPorts = {
  readonly now: () => number;
  readonly overlays: LinkOverlays;
  /** Shapes the links as the overlays say. */
  readonly applyLinks: () => Promise<void>;
  readonly tellLoad: (line: string) => void;
};

export class FaultActions implements Performer {
  readonly #plan: Plan;
  readonly #cluster: Cluster;
  readonly #ports: ActionPorts;
  /**
   * What the clock of each node was told since the start, or since it was reset. A new life is told all of it again.
   */
  readonly #clocks = new Map<NodeId, ClockChange[]>();
  /** The same for disks. */
  readonly #disks = new Map<NodeId, DiskChange>();
  /** Nodes that will be killed in their next flush, in whichever life that is. */
  readonly #halting = new Set<NodeId>();

  constructor(plan: Plan, cluster: Cluster, ports: ActionPorts) {
    this.#plan = plan;
    this.#cluster = cluster;
    this.#ports = ports;
  }

  /** All changes that are due become one change. While it is being made, the next ones gather. */
  async changeLinks(ended: AbortSignal, record: (event: RunEvent) => void): Promise<void> {
    const { links: planned, linkSchedule } = this.#plan;
    const steps = new LinkSteps(planned, linkSchedule?.tracks ?? []);
    while (steps.nextMs < Infinity && (await untilTime(this.#ports.now, steps.nextMs, ended))) {
      const { plannedMs, skipped, links } = steps.advance(this.#ports.now());
      this.#ports.overlays.schedule(links);
      await this.#ports.applyLinks();
      if (!ended.aborted) record({ type: 'scheduled-links', plannedMs, skipped });
    }
  }

  async perform(action: ResolvedAction): Promise<unknown> {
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

  async haltInFlush(node: NodeId, ended: AbortSignal): Promise<boolean> {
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
