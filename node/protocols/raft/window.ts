// Congestion control for one follower: how many bytes may be in flight, and how many in one message. The signal is
// delay, not loss, so random loss costs no throughput. The window aims at a short queue, because heartbeats and answers
// to clients wait in the same one. It starts fully open, and stays so on a link that keeps up.

import type { InFlight } from './flight.ts';

/** Where the window starts for a follower that has to catch up: about TCP's initial window. */
const RESTART_BYTES = 16_384;
const MIN_BYTES = 4_096;
/** About one datagram. */
export const MIN_BATCH_BYTES = 1_024;
/** A follower hears nothing until a message is complete, so one message takes only a part of the window. */
const BATCHES_PER_WINDOW = 4;
/** The most that the window grows in a round trip because a burst met no queue. */
const MAX_BURST_GAIN = 8;
/** Batches halve with a loss and grow by this share of what arrives. They settle where about 1 in 16 is lost. */
const BATCH_GROWTH = 1 / 32;

export type Limits = { readonly windowBytes: number; readonly batchBytes: number; readonly heartbeatMs: number };

export class Window {
  readonly limits: Limits;
  bytes: number;
  /** A message is lost with any one of its datagrams, so batches shrink on a lossy link. */
  lossyBatchBytes: number;
  /** The round trip without a queue, a flush included. Infinity: it has to be measured. */
  baseMs = Infinity;
  /** Messages that left before this time tell nothing about the present window. */
  shrunkMs = -Infinity;
  /** Whether the last message waited in a queue for a good part of what is tolerated. */
  isQueueing = false;

  constructor(limits: Limits) {
    this.limits = limits;
    this.bytes = limits.windowBytes;
    this.lossyBatchBytes = limits.batchBytes;
  }

  get batchBytes(): number {
    return Math.min(this.lossyBatchBytes, Math.max(MIN_BATCH_BYTES, this.bytes / BATCHES_PER_WINDOW));
  }

  /** A backlog is about to leave, and the link's bandwidth is unknown. */
  restart(): void {
    this.bytes = Math.min(this.bytes, RESTART_BYTES);
  }

  lost(bytes: number): void {
    if (bytes > MIN_BATCH_BYTES)
      this.lossyBatchBytes = Math.min(this.lossyBatchBytes, Math.max(MIN_BATCH_BYTES, bytes / 2));
  }

  arrived({ bytes, atMs, flightBytes, burstBytes }: InFlight, nowMs: number): void {
    const { limits } = this;
    const tookMs = nowMs - atMs;
    this.lossyBatchBytes = Math.min(limits.batchBytes, this.lossyBatchBytes + BATCH_GROWTH * bytes);
    if (atMs < this.shrunkMs || tookMs <= 0) return;
    this.baseMs = Math.min(this.baseMs, tookMs);
    const queueMs = tookMs - this.baseMs;
    const toleratedMs = Math.max(limits.heartbeatMs / 2, this.baseMs);
    const bytesPerMs = flightBytes / tookMs;
    this.isQueueing = queueMs > toleratedMs / 2;
    if (queueMs > 2 * toleratedMs) {
      // Drain the queue and measure again: the path or the disk may just have become slower.
      this.bytes = Math.min(this.bytes, Math.max(MIN_BYTES, (bytesPerMs * this.baseMs) / 2));
      this.baseMs = Infinity;
      this.shrunkMs = nowMs;
      return;
    }
    const targetMs = this.baseMs + toleratedMs;
    const byBurst = burstBytes === 0 ? 0 : Math.min(MAX_BURST_GAIN * flightBytes, (burstBytes / queueMs) * targetMs);
    this.widen(Math.max(bytesPerMs * targetMs, byBurst));
  }

  widen(bytes: number): void {
    this.bytes = Math.min(this.limits.windowBytes, Math.max(this.bytes, bytes));
  }
}
