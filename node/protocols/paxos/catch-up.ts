// Fetches decided values for a learner that lags. Messages tell how far their sender knows every slot decided, and a
// node that is behind asks one that is ahead.
//
// One request is open at a time, for a number of bytes. The answer comes in packets, and the time from the first to the
// last shows what the link carries: the next request asks for as much as arrives in less than a period. So a fast link
// is used however long it is, and on a slow one no heartbeat waits behind the answer for long.

import type { NodeId } from '../../contract.ts';
import { RoundTrip } from '../../kit/round-trip.ts';
import type { Learner } from './learner.ts';
import { type Learn, type LearnReply, packetsOf, rangesOf } from './messages.ts';
import type { PaxosEnv } from './options.ts';

/** The bytes of a request: at first, at least and at most. */
const FIRST_BYTES = 8192;
const MIN_BYTES = 1024;
const MAX_BYTES = 2 ** 22;
const MAX_GROWTH = 4;
/** The share of a period that the transmission of one answer should take. */
const TARGET_PERIODS = 0.75;
/** The longest back-off. Nothing after the missing slots can be committed, so it stays short. */
const MAX_WAIT_PERIODS = 2;
/** The most slots that one request lists. */
const MAX_GAP_SLOTS = 16_384;

type Request = {
  readonly to: NodeId;
  readonly askedMs: number;
  /** When the first packet of the answer arrived, and when the latest one did. */
  firstMs: number | null;
  heardMs: number;
  packets: number;
  isUseful: boolean;
};

export class CatchUp {
  readonly env: PaxosEnv;
  readonly learner: Learner;
  readonly periodMs: number;
  readonly roundTrip: RoundTrip;
  /** The node that last reported more decided slots than this one knows. */
  ahead: { readonly from: NodeId; readonly to: number } | null = null;
  /** The last slot known to be decided at the last tick. Newer decisions are usually on their way here already. */
  goal = 0;
  request: Request | null = null;
  bytes = FIRST_BYTES;
  /** While a state arrives, nothing is requested. */
  isSuspended = false;

  constructor(env: PaxosEnv, learner: Learner, periodMs: number) {
    this.env = env;
    this.learner = learner;
    this.periodMs = periodMs;
    this.roundTrip = new RoundTrip(1.5 * periodMs, MAX_WAIT_PERIODS * periodMs);
  }

  /**
   * Asks at once if the missing values cannot be on their way: there is a gap, or `isOverdue` says that their proposals
   * would have come before this message.
   */
  noteProgress(from: NodeId, decidedTo: number, isOverdue = false): void {
    if (decidedTo <= this.learner.decidedTo) return;
    this.ahead = { from, to: decidedTo };
    if (isOverdue || this.learner.hasGap) this.ask(from);
  }

  ask(to: NodeId): void {
    if (this.request !== null || this.isSuspended) return;
    const { learner, bytes } = this;
    const askedMs = this.env.now();
    this.request = { to, askedMs, firstMs: null, heardMs: askedMs, packets: 0, isUseful: false };
    const missing = learner.hasGap ? learner.gaps(this.ahead?.to ?? 0, MAX_GAP_SLOTS) : [];
    const [gaps] = rangesOf(missing, this.env.maxMessageBytes);
    this.env.send(to, { type: 'learn', from: learner.decidedTo + 1, bytes, askedMs, ...(gaps && { gaps }) });
    this.env.setTimer('learn', Math.ceil(this.roundTrip.timeoutMs));
  }

  /** Returns whether the answer has all that was asked for. */
  answer(to: NodeId, { from, bytes, askedMs, gaps = [[from, Infinity]] }: Learn): boolean {
    const packets = [];
    let room = Math.min(bytes, MAX_BYTES);
    let more = false;
    for (const packet of packetsOf(this.learner.valuesIn(gaps), this.env.maxMessageBytes)) {
      more = packets.length > 0 && packet.bytes > room;
      if (more) break;
      room -= packet.bytes;
      packets.push(packet.values);
    }
    const { decidedTo } = this.learner;
    for (const [part, values] of packets.entries())
      this.env.send(to, { type: 'learnReply', decidedTo, askedMs, part, parts: packets.length, more, values });
    return !more;
  }

  /** Called after the values of a packet were learned. `isUseful` is whether some of them were new. */
  answered(from: NodeId, { decidedTo, askedMs, part, parts, more }: LearnReply, isUseful: boolean): void {
    const nowMs = this.env.now();
    const { request } = this;
    if (part === 0) this.roundTrip.sample(nowMs - askedMs);
    if (decidedTo > Math.max(this.learner.decidedTo, this.ahead?.to ?? 0)) this.ahead = { from, to: decidedTo };
    if (request === null) return;
    // The rest of an earlier answer shows that the link is busy, and the present one behind it.
    request.heardMs = nowMs;
    if (request.to !== from || request.askedMs !== askedMs) return;
    request.firstMs ??= nowMs;
    request.isUseful ||= isUseful;
    if (++request.packets < parts && part < parts - 1) return;
    this.resize(nowMs - request.firstMs, request.packets, parts, more);
    this.close();
    // Only progress causes another request, or duplicated messages would multiply.
    if (request.isUseful && decidedTo > this.learner.decidedTo && (more || this.learner.hasGap)) this.ask(from);
  }

  /** `isLimit` is whether the answer was cut off at the requested size. Only then is there a reason to grow. */
  resize(spreadMs: number, arrived: number, parts: number, isLimit: boolean): void {
    // The transmission of the first packet cannot be timed, so a single one justifies only a small step.
    const fitting =
      arrived < 2 ? 1.5 : (TARGET_PERIODS * this.periodMs * (parts - 1)) / parts / Math.max(spreadMs, 0.001);
    const factor = Math.min(fitting, 2 * arrived < parts ? 0.5 : isLimit ? MAX_GROWTH : 1);
    this.bytes = Math.max(MIN_BYTES, Math.min(MAX_BYTES, Math.floor(this.bytes * factor)));
  }

  close(): void {
    if (this.request === null) return;
    this.request = null;
    this.env.clearTimer('learn');
  }

  suspend(isSuspended: boolean): void {
    this.isSuspended = isSuspended;
    if (isSuspended) this.close();
  }

  /** Asks for the values that follow an installed state. */
  resume(): void {
    this.isSuspended = false;
    this.askAhead();
  }

  askAhead(): void {
    if (this.ahead !== null && this.ahead.to > this.learner.decidedTo) this.ask(this.ahead.from);
  }

  /** Called when the timer `learn` fires. */
  onTimer(): void {
    const { request } = this;
    if (request === null) return;
    const leftMs = request.heardMs + this.roundTrip.timeoutMs - this.env.now();
    if (leftMs > 0) {
      this.env.setTimer('learn', Math.ceil(leftMs));
      return;
    }
    this.request = null;
    this.roundTrip.backOff();
    if (request.packets === 0) this.bytes = Math.max(MIN_BYTES, Math.floor(this.bytes / 2));
    this.askAhead();
  }

  tick(): void {
    const { decidedTo } = this.learner;
    if (this.ahead !== null && this.ahead.to <= decidedTo) this.ahead = null;
    if (this.ahead !== null && decidedTo < this.goal) this.ask(this.ahead.from);
    this.goal = this.ahead?.to ?? 0;
  }
}
