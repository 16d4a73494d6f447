// Fetches the values that a node lacks: a single lost proposal as well as a long backlog. It asks for each missing slot
// once, keeps as many in flight as the link carries, and asks again only for those that were lost.

import type { Env, NodeId } from '../../../contract.ts';
import { jsonBytes } from '../../../json-bytes.ts';
import type { Flights } from '../../../kit/flights.ts';
import type { Options } from '../options.ts';
import type { ConsensusHandler } from './consensus-handler.ts';
import type { Entry, Message, Value } from './messages.ts';
import { newFlights, tickMsOf, TICKS } from './timing.ts';

/** The most values in one fetch. */
export const MAX_FETCH = 8_192;
/** A follower outside a thrifty leader's quorum fetches every value. It lets this many gather while a fetch is open. */
const THRIFTY_BATCH = 64;
/** The weight of the newest observation in the estimates of value size and reordering. */
const GAIN = 1 / 8;
/** A guess until the first value arrives. */
const FIRST_VALUE_BYTES = 1_024;

/** A node that has the slots up to `to`. Those beyond `committed` are proposals of the current round. */
type Source = { readonly id: NodeId; committed: number; to: number; readonly flights: Flights<number> };

export class Fetcher {
  readonly env: Env<Message, Entry, Options>;
  readonly consensus: ConsensusHandler;
  /** What is known about the link to each node. */
  readonly links = new Map<NodeId, Flights<number>>();
  source: Source | null = null;
  /** The first slot that was not looked at yet, and lost ones that wait for room in the window. */
  next = 1;
  lost: number[] = [];
  /** The round of the current leader, which will announce the commit of what this node has accepted from it. */
  round = -1;
  valueBytes = FIRST_VALUE_BYTES;
  /** How late overtaken proposals have arrived. A gap counts as a loss only after that time. */
  reorderMs = 0;
  /** Gaps up to `goal` are that old, and those up to `noticed.to` will be next. */
  goal = 0;
  noticed = { to: 0, atMs: 0 };

  constructor(env: Env<Message, Entry, Options>, consensus: ConsensusHandler) {
    this.env = env;
    this.consensus = consensus;
  }

  /** What another node has. A source is kept while it helps, because it keeps what this node needs. */
  hears(from: NodeId, committed: number, proposed = 0): void {
    const to = Math.max(committed, proposed);
    const { source, consensus, env } = this;
    if (from === env.self || to <= consensus.committed) return;
    const isHelping = source !== null && !source.flights.isSilent;
    if (isHelping && source.id === from) {
      source.committed = Math.max(source.committed, committed);
      source.to = Math.max(source.to, to);
    } else if (!isHelping || source.to <= consensus.committed) {
      const flights = this.links.get(from) ?? newFlights<number>(env.options, TICKS);
      this.links.set(from, flights);
      this.reset();
      flights.restart();
      this.source = { id: from, committed, to, flights };
    }
  }

  reset(): void {
    this.source = null;
    this.next = 1;
    this.lost = [];
    this.goal = this.noticed.to = 0;
  }

  /** Values of the last round whose commit was not announced have to be fetched after all. */
  follow(round: number): void {
    if (round === this.round) return;
    this.round = round;
    const { source } = this;
    if (source !== null && source.committed <= this.consensus.committed) this.reset();
    else if (source !== null) source.to = source.committed;
    this.next = 1;
    this.goal = this.noticed.to = 0;
  }

  /** `isAnswer` is false for proposals that were on their way anyway. */
  arrived(values: readonly Value[], isAnswer: boolean): void {
    const flights = this.source?.flights;
    const nowMs = this.env.now();
    for (const value of values) {
      const asked = flights?.open.get(value.slot);
      if (flights === undefined || asked === undefined) continue;
      this.valueBytes += GAIN * (jsonBytes(value) - this.valueBytes);
      const reorderMs = isAnswer ? (1 - GAIN) * this.reorderMs : this.reorderMs + nowMs - asked.sentMs;
      this.reorderMs = Math.min(reorderMs, tickMsOf(this.env.options) / 2);
      flights.answered(value.slot, nowMs, isAnswer);
    }
  }

  lacks(slot: number): boolean {
    return !this.consensus.isDecided(slot) && this.consensus.accepted.get(slot)?.round !== this.round;
  }

  /** Called at the end of each turn in which fetched values are of use. */
  step(): void {
    const { source, consensus } = this;
    if (source === null) return;
    const { flights } = source;
    const nowMs = this.env.now();
    const lost = flights.takeLost(nowMs);
    if (lost.length > 0) this.lost = [...this.lost, ...lost].toSorted((a, b) => a - b);
    const probe = flights.takeProbe(nowMs);
    if (probe !== null && !this.lacks(probe)) flights.answered(probe, nowMs, false);
    else if (probe !== null) this.send(source.id, [probe], 1);
    const slots: number[] = [];
    const most = Math.max(1, Math.min(MAX_FETCH, Math.floor(flights.room / this.valueBytes)));
    const ask = (slot: number, copy: 'first' | 'repeated') => {
      if (flights.open.has(slot) || !this.lacks(slot)) return;
      flights.sent(slot, nowMs, copy, Math.ceil(this.valueBytes));
      slots.push(slot);
    };
    while (this.lost.length > 0 && flights.room > 0) ask(this.lost.shift() ?? 0, 'repeated');
    this.next = Math.max(this.next, consensus.committed + 1);
    const goal = this.goalOf(source, nowMs);
    while (this.next <= goal && flights.room > 0) ask(this.next++, 'first');
    this.send(source.id, slots, most);
  }

  /** The last slot to ask for now. */
  goalOf({ to, flights }: Source, nowMs: number): number {
    if (this.reorderMs < 1) this.goal = to;
    else if (nowMs >= this.noticed.atMs + this.reorderMs) {
      this.goal = Math.max(this.goal, this.noticed.to);
      this.noticed = { to, atMs: nowMs };
    }
    const isGathering =
      this.env.options.bcpeers === 'quorum' && flights.open.size > 0 && to - this.next < THRIFTY_BATCH;
    return isGathering ? 0 : this.goal;
  }

  /** Sends one fetch for each run of up to `most` consecutive slots. */
  send(to: NodeId, slots: readonly number[], most: number): void {
    for (let first = 0, end = 1; first < slots.length; first = end++) {
      const from = slots[first] ?? 0;
      while (end - first < most && slots[end] === from + end - first) end++;
      this.env.send(to, { type: 'fetch', from, most: end - first });
    }
  }

  /** When step() has something to do even if no message arrives. */
  get dueAtMs(): number {
    const { source } = this;
    if (source === null) return Infinity;
    const isWaiting = this.reorderMs >= 1 && this.goal < source.to && this.consensus.committed < source.to;
    const gapAtMs = isWaiting ? this.noticed.atMs + this.reorderMs : Infinity;
    return Math.min(source.flights.dueAtMs, gapAtMs);
  }
}
