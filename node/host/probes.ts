// Measures links with probe datagrams. They take the same links and the same socket as a protocol's frames, but never
// reach a replica, so that a held node can measure too. Delays are one-way: times count from the run's time zero,
// which all nodes share. The receiver keeps the samples until the lab fetches them.

import type { ProbeOrder, ProbeReport, ProbeSample } from '../../netem/probe.ts';
import type { NodeId } from '../contract.ts';
import type { ReplicaConfig } from '../replica-config.ts';
import { decodeFrame, encodeFrames, kindOf, roomIn, runTag } from '../wire.ts';
import type { Bytes, Part } from '../wire.ts';

export type ProbeParts = {
  readonly config: Pick<ReplicaConfig, 'self' | 'run' | 'life' | 'frameBytes'>;
  /** The nodes that may be probed, and whose probes are accepted. */
  readonly peers: ReadonlySet<NodeId>;
  readonly bytes: Bytes;
  readonly originNs: () => bigint;
  readonly monotonicNs: () => bigint;
  readonly send: (to: NodeId, frame: Uint8Array) => void;
};

/** Samples kept between two reports. Further ones are only counted. */
const MAX_RECORDS = 262_144;
/** Orders in progress at the same time. */
const MAX_ORDERS = 16;
/** A full probe has zeros behind them. */
const BODY_BYTES = 16;
const MAX_DELAY_NS = 3_600_000_000_000n;
/** Clocks of different machines drift apart, so a probe can seem to arrive before it left. The lab corrects that. */
const MAX_SKEW_NS = 60_000_000_000n;
const WARM_UP = 0;

type Running = { readonly order: ProbeOrder; readonly startMs: number; sent: number; timer: NodeJS.Timeout | null };

export class Probes {
  /** Counts dropped probes by reason. */
  readonly counters = { corrupt: 0, foreign: 0 };
  readonly #parts: ProbeParts;
  readonly #running = new Set<Running>();
  readonly #sent = new Map<string, { readonly to: NodeId; readonly batch: number; count: number }>();
  readonly #received = new Map<
    string,
    { readonly from: NodeId; readonly batch: number; readonly samples: ProbeSample[] }
  >();
  #records = 0;
  #unkept = 0;
  #frame = 0;
  #frameBytes = 0;

  constructor(parts: ProbeParts) {
    this.#parts = parts;
  }

  /** Starts to send. Returns null, or what is wrong with the order. */
  start(order: ProbeOrder): string | null {
    const stranger = order.to.find((to) => !this.#parts.peers.has(to));
    if (stranger !== undefined) return `${stranger} is no peer of this node`;
    if (this.#running.size >= MAX_ORDERS) return `at most ${MAX_ORDERS} orders at once`;
    if (order.warmUpMs > 0) for (const to of order.to) this.#send(order, to, WARM_UP);
    const running: Running = { order, startMs: performance.now() + order.warmUpMs, sent: 0, timer: null };
    this.#running.add(running);
    this.#continue(running);
    return null;
  }

  /** Returns false if the datagram is no probe. */
  received(frame: Uint8Array): boolean {
    if (kindOf(frame) !== 'probe') return false;
    const arrivedNs = this.#parts.monotonicNs();
    const part = decodeFrame(frame, this.#parts.bytes);
    const { self, run } = this.#parts.config;
    if (part === 'corrupt' || part === 'foreign') this.counters[part]++;
    else if (part.run !== runTag(run) || part.to !== self || !this.#parts.peers.has(part.from)) this.counters.foreign++;
    else if (!this.#record(part, arrivedNs)) this.counters.corrupt++;
    return true;
  }

  /** Returns everything since the last report. */
  report(): ProbeReport {
    const report = {
      pending: [...this.#running].reduce((sum, { order, sent }) => sum + order.count * order.to.length - sent, 0),
      frameBytes: this.#frameBytes,
      sent: [...this.#sent.values()],
      received: [...this.#received.values()],
      unkept: this.#unkept,
    };
    this.#sent.clear();
    this.#received.clear();
    this.#records = 0;
    this.#unkept = 0;
    return report;
  }

  stop(): void {
    for (const { timer } of this.#running) if (timer !== null) clearTimeout(timer);
    this.#running.clear();
  }

  /** Sends what is due and sleeps until the next probe is. Late ones follow at once. */
  #continue(running: Running): void {
    const { order, startMs } = running;
    const { to, count, everyMs } = order;
    const gapMs = everyMs / to.length;
    const all = count * to.length;
    while (running.sent < all && startMs + running.sent * gapMs <= performance.now()) {
      const peer = to[running.sent % to.length] as NodeId;
      this.#send(order, peer, 1 + Math.floor(running.sent / to.length));
      running.sent++;
    }
    if (running.sent === all) this.#running.delete(running);
    else
      running.timer = setTimeout(
        () => this.#continue(running),
        Math.max(1, startMs + running.sent * gapMs - performance.now()),
      );
  }

  #send({ batch, full }: ProbeOrder, to: NodeId, sequence: number): void {
    const { config, bytes, monotonicNs, send } = this.#parts;
    const header = { run: config.run, from: config.self, to, life: config.life, kind: 'probe' } as const;
    const body = new Uint8Array(full === true ? roomIn(header, config.frameBytes, bytes) : BODY_BYTES);
    const view = new DataView(body.buffer);
    view.setUint32(0, batch);
    view.setUint32(4, sequence);
    if (sequence !== WARM_UP) {
      const key = `${to} ${batch}`;
      const counted = this.#sent.get(key) ?? { to, batch, count: 0 };
      counted.count++;
      this.#sent.set(key, counted);
    }
    view.setBigInt64(8, monotonicNs() - this.#parts.originNs());
    const [frame] = encodeFrames(header, this.#frame++ >>> 0, body, config.frameBytes, bytes);
    this.#frameBytes = (frame as Uint8Array).length;
    send(to, frame as Uint8Array);
  }

  /** Returns false if the content is malformed. */
  #record({ from, chunk }: Part, arrivedNs: bigint): boolean {
    if (chunk.length < BODY_BYTES) return false;
    const view = new DataView(chunk.buffer, chunk.byteOffset, chunk.length);
    const sentNs = view.getBigInt64(8);
    const delayNs = arrivedNs - this.#parts.originNs() - sentNs;
    if (delayNs < -MAX_SKEW_NS || delayNs > MAX_DELAY_NS) return false;
    const batch = view.getUint32(0);
    const sequence = view.getUint32(4);
    if (sequence === WARM_UP) return true;
    if (this.#records >= MAX_RECORDS) {
      this.#unkept++;
      return true;
    }
    this.#records++;
    const key = `${from} ${batch}`;
    const kept = this.#received.get(key) ?? { from, batch, samples: [] };
    // Times are rounded down to whole microseconds.
    kept.samples.push([sequence, Number(sentNs / 1_000n) / 1_000, Number(delayNs / 1_000n) / 1_000]);
    this.#received.set(key, kept);
    return true;
  }
}
