// What each node reports of itself, and what happens to it. Nodes report totals of their current life; points have the
// increase per second since the report before.

import type { NodeId } from '../../node/contract.ts';
import type { LabEvent, Plan } from '../kinds.ts';
import { NodeStates } from '../metrics/node-states.ts';
import { type Emit, type Fields, nsOf } from './points.ts';

/** What a node spent between two of its reports. */
export type Spent = {
  readonly messages: number;
  readonly bytes: number;
  readonly fsyncs: number;
  readonly cpuMs: number | null;
};

type Meter = { readonly life: number; readonly atMs: number | null; readonly totals: readonly number[] };

/** A rate over a shorter time is noise; a node sends a last report as it ends. */
const LEAST_MS = 100;

export class NodePoints {
  readonly #emit: Emit;
  readonly #emitApart: Emit;
  readonly #regions: ReadonlyMap<NodeId, string>;
  readonly #virtual: boolean;
  readonly #states = new NodeStates();
  readonly #began = new Map<NodeId, { readonly life: number; readonly atMs: number }>();
  readonly #meters = new Map<string, Meter>();
  readonly #committedSecond = new Map<NodeId, number>();
  /** The last slot that a node has placed. */
  readonly #placedTo = new Map<NodeId, number>();
  readonly #flushes = new Map<NodeId, { readonly second: number; slowestMs: number }>();
  #newestSlot = 0;
  readonly #clockNs = new Map<NodeId, number>();

  /** emit merges what is of one time, emitApart takes points of other times than the event's. */
  constructor(plan: Plan, emit: Emit, emitApart: Emit) {
    this.#emit = emit;
    this.#emitApart = emitApart;
    this.#regions = new Map(plan.nodes.map(({ id, region }) => [id, region]));
    this.#virtual = plan.time === 'virtual';
  }

  /** Returns null where the event reports no spending. */
  observe(event: LabEvent): Spent | null {
    switch (event.type) {
      case 'status':
        if (this.#began.get(event.node)?.life !== event.life)
          this.#began.set(event.node, { life: event.life, atMs: event.atMs });
        this.#turned(event);
        return null;
      case 'action':
        this.#turned(event);
        return null;
      case 'placed':
        this.#placedTo.set(event.node, event.at.slot);
        return null;
      case 'committed':
        this.#committed(event);
        return null;
      case 'durable':
        this.#flushed(event);
        return null;
      case 'clock':
        this.#clock(event);
        return null;
      case 'traffic':
        return this.#traffic(event);
      case 'usage':
        return this.#usage(event);
      default:
        return null;
    }
  }

  /**
   * A clock that jumps has two values at one time, but a database keeps one point for each time. The second point is
   * therefore a nanosecond later.
   */
  #clock({ node, atMs, errorMs }: LabEvent & { readonly type: 'clock' }): void {
    const atNs = Math.max(nsOf(atMs), (this.#clockNs.get(node) ?? -1) + 1);
    this.#clockNs.set(node, atNs);
    this.#emit('node', this.#tags(node), atNs, { clock_error_ms: errorMs });
  }

  #turned(event: LabEvent & { readonly type: 'status' | 'action' }): void {
    this.#states.observe(event, (node, { state, epoch }) => {
      const leader = event.type === 'status' ? (event.status.leader ?? '') : null;
      this.#emit('node', this.#tags(node), nsOf(event.atMs), {
        role: state,
        epoch,
        up: state === 'down' || state === 'paused' ? 0 : 1,
        leader,
      });
      // Ends the lines of the node in charts. They know only ms, so that this is a point of its own.
      if (state === 'down') this.#emitApart('node', this.#tags(node), nsOf(event.atMs + 1) + 1, { down: 1 });
    });
  }

  finish(): void {
    for (const node of this.#flushes.keys()) this.#writeFlushes(node);
  }

  #flushed({ node, atMs, tookMs }: LabEvent & { readonly type: 'durable' }): void {
    const second = Math.floor(atMs / 1000);
    const now = this.#flushes.get(node);
    if (now?.second === second) now.slowestMs = Math.max(now.slowestMs, tookMs);
    else {
      this.#writeFlushes(node);
      this.#flushes.set(node, { second, slowestMs: tookMs });
    }
  }

  #writeFlushes(node: NodeId): void {
    const flushes = this.#flushes.get(node);
    if (flushes !== undefined)
      this.#emitApart('node', this.#tags(node), nsOf((flushes.second + 1) * 1000) - 1, {
        flush_ms: flushes.slowestMs,
      });
  }

  #committed({ node, atMs, at: { slot } }: LabEvent & { readonly type: 'committed' }): void {
    this.#newestSlot = Math.max(this.#newestSlot, slot);
    const second = Math.floor(atMs / 1000);
    if (this.#committedSecond.get(node) === second) return;
    this.#committedSecond.set(node, second);
    this.#emit('node', this.#tags(node), nsOf(atMs), {
      commit_slot: slot,
      behind: this.#newestSlot - slot,
      pending: Math.max(0, (this.#placedTo.get(node) ?? 0) - slot + 1),
    });
  }

  #traffic(event: LabEvent & { readonly type: 'traffic' }): Spent {
    const { added, perSecond } = this.#since('traffic', event, [
      event.sent,
      event.bytes,
      event.received,
      event.lost,
      event.fsyncs,
    ]);
    const [messages, bytes, received, lost, fsyncs] = added as [number, number, number, number, number];
    this.#write(event, {
      messages: perSecond(messages),
      bytes: perSecond(bytes),
      received: perSecond(received),
      lost: perSecond(lost),
      fsyncs: perSecond(fsyncs),
    });
    return { messages, bytes, fsyncs, cpuMs: null };
  }

  #usage(event: LabEvent & { readonly type: 'usage' }): Spent {
    const first = this.#meters.get(`usage ${event.node}`)?.life !== event.life;
    const {
      added: [cpuMs = 0],
      perSecond,
    } = this.#since('usage', event, [event.cpuUserMs + event.cpuSystemMs]);
    // The first report includes the start of the process. In virtual time processors are not measured.
    const perCore = perSecond(cpuMs);
    this.#write(event, {
      rss_bytes: event.rssBytes,
      cpu_pct: first || this.#virtual || perCore === null ? null : perCore / 10,
      loop_delay_ms: this.#virtual ? null : event.loopDelayMs,
    });
    return { messages: 0, bytes: 0, fsyncs: 0, cpuMs: this.#virtual ? null : cpuMs };
  }

  /** A life begins at zero, at its first status. */
  #since(
    kind: string,
    { node, life, atMs }: LabEvent,
    totals: readonly number[],
  ): { readonly added: readonly number[]; readonly perSecond: (added: number) => number | null } {
    const key = `${kind} ${node}`;
    const meter = this.#meters.get(key);
    const began = this.#began.get(node);
    const before = meter?.life === life ? meter : { atMs: began?.life === life ? began.atMs : null, totals: [] };
    this.#meters.set(key, { life, atMs, totals });
    const spanMs = before.atMs === null ? 0 : atMs - before.atMs;
    return {
      added: totals.map((total, index) => total - (before.totals[index] ?? 0)),
      perSecond: (added) => (spanMs < LEAST_MS ? null : (1000 * added) / spanMs),
    };
  }

  #write({ node, atMs }: LabEvent, fields: Fields): void {
    this.#emit('node', this.#tags(node), nsOf(atMs), fields);
  }

  #tags(node: NodeId): { readonly node: string; readonly region: string } {
    return { node, region: this.#regions.get(node) ?? '' };
  }
}
