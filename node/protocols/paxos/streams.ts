// Sends proposals to the other acceptors, and again when they are lost. stream.ts detects the losses of one acceptor.
//
// A retransmission carries its time, which the answer echoes. So every answer gives a sample of the round trip, and a
// late answer to the first copy is never taken for a quick one to the second.

import type { NodeId } from '../../contract.ts';
import { RoundTrip } from '../../kit/round-trip.ts';
import type { Learner } from './learner.ts';
import { type Accept, packetsOf } from './messages.ts';
import type { PaxosEnv, Settings } from './options.ts';
import type { Proposer } from './proposer.ts';
import { Stream } from './stream.ts';
import type { Proposal } from './values.ts';

/** An acceptor lags if this many proposals in a row are long overdue. Random loss hardly explains that. */
const LAGGING_SLOTS = 8;

/** Periods for which two losses within one period make the links count as lossy. */
const LOSSY_PERIODS = 8;

export class Streams {
  readonly env: PaxosEnv;
  readonly learner: Learner;
  readonly proposer: Proposer;
  readonly timeoutMs: Settings['timeoutMs'];
  readonly periodMs: number;
  byAcceptor = new Map<NodeId, Stream>();
  /** When recent slots were proposed in this ballot, oldest first. Distant acceptors answer after the decision. */
  proposedMs = new Map<number, number>();
  /** When the timer `resend` fires. It is only set again for an earlier time, so it may fire for nothing. */
  timerMs = Infinity;
  lastLossMs = -Infinity;
  lossyUntilMs = -Infinity;

  constructor(env: PaxosEnv, learner: Learner, proposer: Proposer, timeoutMs: Settings['timeoutMs'], periodMs: number) {
    this.env = env;
    this.learner = learner;
    this.proposer = proposer;
    this.timeoutMs = timeoutMs;
    this.periodMs = periodMs;
  }

  to(acceptor: NodeId): Stream {
    let stream = this.byAcceptor.get(acceptor);
    if (stream === undefined)
      this.byAcceptor.set(acceptor, (stream = new Stream(new RoundTrip(1.5 * this.periodMs, this.timeoutMs[0]))));
    return stream;
  }

  lags(member: NodeId): boolean {
    return this.byAcceptor.get(member)?.lags === true;
  }

  /** How long a member takes to answer. One that is silent or unknown comes last, and this node first. */
  responseMs(member: NodeId): number {
    if (member === this.env.self) return -1;
    const stream = this.byAcceptor.get(member);
    return stream === undefined || stream.isSilent ? Infinity : (stream.roundTrip.smoothedMs ?? Infinity);
  }

  get isLossy(): boolean {
    return this.env.now() < this.lossyUntilMs;
  }

  beginBallot(): void {
    this.proposedMs.clear();
    for (const stream of this.byAcceptor.values()) stream.reset();
  }

  propose(acceptors: readonly NodeId[], values: readonly Proposal[]): void {
    if (acceptors.length === 0) return;
    const nowMs = this.env.now();
    const { ballot } = this.proposer;
    this.env.sendBeforeDurable(acceptors, { type: 'propose', ballot, decidedTo: this.learner.decidedTo, values });
    for (const { slot } of values) {
      this.proposedMs.set(slot, nowMs);
      for (const acceptor of acceptors) this.to(acceptor).sent(slot, nowMs);
    }
  }

  onAccept(from: NodeId, { slots, resentMs }: Accept): void {
    if (from === this.env.self) return;
    const stream = this.to(from);
    for (const [first, last] of slots) for (let slot = first; slot <= last; slot++) stream.accepted(slot);
    const nowMs = this.env.now();
    const sentMs = resentMs ?? this.proposedMs.get(slots.at(-1)?.[1] ?? 0);
    if (sentMs === undefined || sentMs > nowMs) return;
    stream.answered(sentMs, nowMs);
    // It was needed in spite of its lag, and does its part.
    if (resentMs === undefined && sentMs > (stream.lagsSinceMs ?? Infinity)) stream.resume();
  }

  // Retransmission

  onTimer(): void {
    this.timerMs = Infinity;
  }

  /** Called at the end of each turn in phase 2. */
  resend(): void {
    const nowMs = this.env.now();
    const { inFlight } = this.proposer;
    for (const [acceptor, stream] of this.byAcceptor) {
      const dueBefore = stream.due.size;
      if (stream.findLost(inFlight, nowMs) <= nowMs) this.probe(acceptor, stream);
      if (stream.due.size > dueBefore) this.noteLoss(nowMs);
      // The second copy may be lost too, so acceptors that thrifty sending has left out get one as well.
      if (stream.resentBytes < this.env.maxMessageBytes) for (const slot of stream.due) this.askAll(slot, false);
    }
    let nextMs = Infinity;
    for (const [acceptor, stream] of this.byAcceptor) {
      if (stream.due.size > 0) this.sendDue(acceptor, stream);
      nextMs = Math.min(nextMs, stream.findLost(inFlight, nowMs));
    }
    const afterMs = Math.ceil(nextMs - nowMs);
    if (nowMs + afterMs >= this.timerMs) return;
    this.timerMs = nowMs + afterMs;
    this.env.setTimer('resend', afterMs);
  }

  noteLoss(nowMs: number): void {
    if (nowMs - this.lastLossMs <= this.periodMs) this.lossyUntilMs = nowMs + LOSSY_PERIODS * this.periodMs;
    this.lastLossMs = nowMs;
  }

  /** Sends the oldest unanswered values again, and offers all of them to the acceptors that were not asked. */
  probe(acceptor: NodeId, stream: Stream): void {
    stream.timedOut(this.env.now());
    const unanswered = [...stream.sentMs.keys()];
    const [oldest] = packetsOf(this.valuesOf(unanswered), this.env.maxMessageBytes);
    if (oldest !== undefined) this.sendAgain(acceptor, stream, oldest.values);
    // A lagging acceptor is the last resort: more data only makes it lag more.
    for (const slot of unanswered) this.askAll(slot, stream.roundTrip.timeouts > 1);
  }

  askAll(slot: number, withLagging: boolean): void {
    const flight = this.proposer.inFlight.get(slot);
    if (flight === undefined) return;
    for (const member of this.learner.configurations.at(slot).members) {
      if (member === this.env.self || flight.voters.has(member)) continue;
      const stream = this.to(member);
      if (!stream.sentMs.has(slot) && (withLagging || !stream.lags)) stream.due.add(slot);
    }
  }

  sendDue(acceptor: NodeId, stream: Stream): void {
    const { maxMessageBytes } = this.env;
    for (const slot of stream.due) if (!this.proposer.inFlight.has(slot)) stream.due.delete(slot);
    if (stream.resentBytes >= maxMessageBytes) return;
    for (const { values, bytes } of packetsOf(this.valuesOf([...stream.due]), maxMessageBytes)) {
      this.sendAgain(acceptor, stream, values);
      stream.resentBytes += bytes;
      if (stream.resentBytes >= maxMessageBytes) return;
    }
  }

  sendAgain(acceptor: NodeId, stream: Stream, values: readonly Proposal[]): void {
    const { ballot } = this.proposer;
    const { decidedTo } = this.learner;
    const resentMs = this.env.now();
    this.env.sendBeforeDurable(acceptor, { type: 'propose', ballot, decidedTo, values, resentMs });
    for (const { slot } of values) stream.sent(slot, resentMs);
  }

  valuesOf(slots: readonly number[]): readonly Proposal[] {
    return slots.flatMap((slot) => this.proposer.inFlight.get(slot)?.value ?? []);
  }

  /** Called once per period. Whatever holds up a value since `overdueMs`, such as this node's disk, all get it now. */
  tick(overdueMs: number): void {
    for (const [slot, { sinceMs }] of this.proposer.inFlight) {
      if (sinceMs > overdueMs) break;
      this.askAll(slot, true);
    }
    const forgottenMs = this.env.now() - 2 * this.timeoutMs[1];
    for (const [slot, atMs] of this.proposedMs) {
      if (atMs > forgottenMs) break;
      this.proposedMs.delete(slot);
    }
  }

  // Lagging acceptors

  /** The delay of an answer at which a queue must have formed. It leaves room for a wait for the previous flush. */
  lagMs({ roundTrip: { minMs } }: Stream): number {
    return 2 * (minMs === Infinity ? this.periodMs : minMs) + this.periodMs;
  }

  findLagging(): void {
    const nowMs = this.env.now();
    for (const stream of this.byAcceptor.values()) {
      const sentMs = stream.answeredTo === null ? undefined : this.proposedMs.get(stream.answeredTo + LAGGING_SLOTS);
      if (sentMs !== undefined && nowMs - sentMs > this.lagMs(stream)) stream.lagsSinceMs ??= nowMs;
    }
  }
}
