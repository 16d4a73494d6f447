// A simulated cluster in virtual time. It is synchronous and deterministic: a heap of future events, no promises, no
// host clock, and a separate random stream for each link, clock, and life of a node or disk. Seed and code determine
// every byte of the event stream.
//
// All inputs of a node at one instant form one turn. Frames are encoded and decoded by the same code as on a host, so
// that a flipped bit meets the real checksum. Where a protocol allows it, that is saved for most of them (parcels.ts).

import { openLink, scheduledJitter, withBitFlipped } from '../netem/link.ts';
import type { Link, LinkMatrix, LinkState } from '../netem/link.ts';
import { LinkOverlays } from '../netem/overlay.ts';
import type { ChangedLink } from '../netem/overlay.ts';
import type { ScheduledLink } from '../netem/schedule.ts';
import { assert } from '../node/assert.ts';
import { openClock } from '../node/clock.ts';
import type { ClockChange, ClockSpec } from '../node/clock.ts';
import type { AnyProtocol, Command, Json, NodeId, Status } from '../node/contract.ts';
import type { DiskChange, DiskKept } from '../node/disk-fault.ts';
import { HAND_OVER_MS } from '../node/hand-over.ts';
import { EventQueue } from '../node/kit/event-queue.ts';
import { randomStream } from '../node/kit/random.ts';
import type { Reply } from '../node/ports.ts';
import type { Detail, ReplicaConfig } from '../node/replica-config.ts';
import type { Bytes, Parcel } from '../node/wire.ts';
import type { WorldEvent } from './node-ports.ts';
import { SimulatedNode } from './node.ts';
import { bytesOf, isSampled, sealed } from './parcels.ts';
import type { CpuCosts } from './processor.ts';
import type { TriggerPoint } from './trigger-points.ts';

export type WorldSpec = {
  readonly protocol: AnyProtocol;
  readonly replicas: readonly Omit<ReplicaConfig, 'life'>[];
  readonly clocks: { readonly [id: NodeId]: ClockSpec };
  readonly seed: string;
  /** The Unix time in ms at which every wall clock starts. */
  readonly epochMs: number;
  readonly links: LinkMatrix;
  readonly fsyncMs: number;
  /**
   * The most time that a node needs for a turn, drawn for each one. Whatever arrives meanwhile is handled together, in
   * the next turn. Default: none.
   */
  readonly turnMs?: number;
  readonly cpu?: CpuCosts | undefined;
  /** A node answers 'unknown' to a command that has waited for this long. */
  readonly requestTimeoutMs: number;
  readonly detail: Detail;
  readonly bytes: Bytes;
};

type Channel = {
  readonly from: NodeId;
  readonly to: SimulatedNode;
  readonly random: () => number;
  link: Link;
  state: LinkState;
  cut: boolean;
};

/** The interval of the traffic and clock events. */
const REPORT_EVERY_MS = 1000;

export class World {
  readonly #spec: WorldSpec;
  readonly #nodes = new Map<NodeId, SimulatedNode>();
  readonly #channels = new Map<NodeId, Map<NodeId, Channel>>();
  readonly #overlays: LinkOverlays;
  readonly #queue = new EventQueue();
  #awake: { turn(): void }[] = [];
  #nowMs = 0;

  /** `triggered` is called at every trigger point. It may inject a fault in the same instant. */
  constructor(
    spec: WorldSpec,
    emit: (event: WorldEvent) => void,
    triggered: (node: NodeId, point: TriggerPoint) => void = () => undefined,
  ) {
    this.#spec = spec;
    this.#overlays = new LinkOverlays(spec.links);
    const { protocol, seed, fsyncMs, turnMs = 0, requestTimeoutMs, detail, bytes } = spec;
    for (const config of spec.replicas) {
      const clock = spec.clocks[config.self];
      assert(clock !== undefined, `no clock for ${config.self}`);
      this.#nodes.set(
        config.self,
        new SimulatedNode(config, openClock(clock, spec.epochMs, randomStream(seed, 'clock', config.self)), {
          protocol,
          seed,
          fsyncMs,
          turnMs,
          cpu: spec.cpu,
          requestTimeoutMs,
          detail,
          bytes,
          emit,
          triggered,
          now: () => this.#nowMs,
          at: (atMs, run) => this.at(atMs, run),
          transmit: (from, to, frame) => this.#transmit(from, to, frame),
          wake: (node) => {
            if (!this.#awake.includes(node)) this.#awake.push(node);
          },
        }),
      );
    }
    this.#reportAt(REPORT_EVERY_MS);
  }

  /** Virtual time in ms since the start of the simulation. */
  get nowMs(): number {
    return this.#nowMs;
  }

  /** Starts the first life of a node, or the next one from what its disk kept. Does nothing if the node is up. */
  start(node: NodeId): void {
    this.#node(node).start();
  }

  /** Starts a new life. A node that is up first crashes, and loses what no flush covers. */
  restart(node: NodeId): void {
    this.#node(node).crash('lose-unsynced');
    this.#node(node).start();
  }

  crash(node: NodeId, disk: DiskKept): void {
    this.#node(node).crash(disk);
  }

  /**
   * Stops a node in order, so that everything handed to the disk is durable. A leader that can hand over does so first,
   * within half the grace. Otherwise it takes no time, whatever a real process would need.
   */
  stop(node: NodeId, graceMs: number, ended: () => void = () => undefined): void {
    this.#node(node).stop(Math.min(HAND_OVER_MS, graceMs / 2), ended);
  }

  /** Asks a leader to make the other node the leader; null: whichever is ready first. */
  transferLeadership(leader: NodeId, to: NodeId | null): void {
    this.#node(leader).transferLeadership(to);
  }

  /** Keeps the node's inputs until it resumes. Beyond 4,096 frames they are lost. */
  pause(node: NodeId): void {
    this.#node(node).pause();
  }

  resume(node: NodeId): void {
    this.#node(node).resume();
  }

  /** Cuts these links, one way each. Null removes the overlay. */
  cut(overlay: string, pairs: readonly (readonly [NodeId, NodeId])[] | null): void {
    this.#overlays.cut(overlay, pairs);
    for (const row of this.#channels.values()) {
      for (const channel of row.values()) channel.cut = this.#overlays.isCut(channel.from, channel.to.id);
    }
  }

  /** Changes these links, one way each. Null removes the overlay. A link that stays the same keeps its state. */
  links(overlay: string, changes: readonly ChangedLink[] | null): void {
    this.#overlays.change(overlay, changes);
    for (const row of this.#channels.values()) for (const channel of row.values()) this.#refresh(channel);
  }

  /** Sets what the plan has for these links from this time on. Faults on them stay in force. */
  schedule(links: readonly ScheduledLink[]): void {
    this.#overlays.schedule(links);
    for (const [from, to] of links) {
      const channel = this.#channels.get(from)?.get(to);
      if (channel !== undefined) this.#refresh(channel);
    }
  }

  #refresh(channel: Channel): void {
    const link = this.#overlays.uncut(channel.from, channel.to.id);
    if (link === channel.link) return;
    channel.link = link;
    channel.state = this.#openLink(link, channel.from, channel.to.id, channel.random);
  }

  /** Null returns to the plan's disk. */
  disk(node: NodeId, change: DiskChange | null): void {
    this.#node(node).changeDisk(change);
  }

  /** Null returns to the plan's clock. */
  clock(node: NodeId, change: ClockChange | null): void {
    this.#node(node).changeClock(change);
  }

  /** Delivers a command to the node in this instant. It is answered exactly once, whatever happens to the node. */
  request(node: NodeId, command: Command, answer: (reply: Reply) => void): void {
    this.at(this.#nowMs, () => this.#node(node).request(command, answer));
  }

  at(timeMs: number, run: () => void): void {
    assert(timeMs >= this.#nowMs, () => `${timeMs} ms lies before now, ${this.#nowMs} ms`);
    this.#queue.push(timeMs, run);
  }

  /** Returns null if the node is down. */
  status(node: NodeId): Status | null {
    return this.#node(node).status();
  }

  isUp(node: NodeId): boolean {
    return this.#node(node).isUp;
  }

  /** Returns null if the node is down. */
  query(
    node: NodeId,
    route: `GET /${string}`,
    query: { readonly [key: string]: string | undefined },
  ): { readonly status: number; readonly body: Json } | null {
    return this.#node(node).query(route, query);
  }

  /** Runs all events up to and including this time. Returns how many they were. */
  advance(toMs: number): number {
    let events = 0;
    for (;;) {
      const { nextMs } = this.#queue;
      if (nextMs > this.#nowMs && this.#awake.length > 0) {
        this.#turns();
        continue;
      }
      if (nextMs > toMs) break;
      this.#nowMs = nextMs;
      this.#queue.pop()?.();
      events++;
    }
    this.#nowMs = Math.max(this.#nowMs, toMs);
    return events;
  }

  /** Reports the last totals of every life. */
  close(): void {
    for (const node of this.#nodes.values()) node.report();
  }

  #turns(): void {
    const awake = this.#awake;
    this.#awake = [];
    for (const node of awake) node.turn();
  }

  #reportAt(atMs: number): void {
    this.at(atMs, () => {
      for (const node of this.#nodes.values()) node.report();
      this.#reportAt(atMs + REPORT_EVERY_MS);
    });
  }

  #node(id: NodeId): SimulatedNode {
    const node = this.#nodes.get(id);
    assert(node !== undefined, () => `no node ${id} in this world`);
    return node;
  }

  #transmit(from: NodeId, to: NodeId, frame: Uint8Array | Parcel): boolean {
    const channel = this.#channels.get(from)?.get(to) ?? this.#openChannel(from, to);
    if (channel === null || channel.cut) return false;
    const deliveries = channel.state.transmit(frame.length, this.#nowMs);
    for (const { afterMs, corrupt } of deliveries) {
      const arriving = corrupt ? withBitFlipped(bytesOf(frame, this.#spec.bytes), channel.random) : frame;
      const opened = isSampled(arriving) ? sealed(arriving, this.#spec.bytes) : null;
      this.#queue.push(this.#nowMs + afterMs, () => channel.to.receive(opened?.() ?? arriving));
    }
    return deliveries.length > 0;
  }

  #openLink(link: Link, from: NodeId, to: NodeId, random: () => number): LinkState {
    return openLink(link, random, scheduledJitter(link, this.#spec.seed, from, to));
  }

  /** Returns null if there is no such node. */
  #openChannel(from: NodeId, to: NodeId): Channel | null {
    const target = this.#nodes.get(to);
    if (target === undefined) return null;
    const link = this.#overlays.uncut(from, to);
    const random = randomStream(this.#spec.seed, 'link', from, to);
    const channel = {
      from,
      to: target,
      random,
      link,
      cut: this.#overlays.isCut(from, to),
      state: this.#openLink(link, from, to, random),
    };
    const row = this.#channels.get(from);
    if (row === undefined) this.#channels.set(from, new Map([[to, channel]]));
    else row.set(to, channel);
    return channel;
  }
}
