// Moves the state of one node to another that needs what the log has forgotten, in parts that fit into a message. The
// sender makes each part when it is asked for the first time, so that a large state does not hold up its other work.
// The receiver asks for as many parts at a time as the link carries (fetch-window.ts), and again for lost ones. The
// last part has a sum over all of them, so that a damaged state is never used.
//
// A protocol sends what these methods return, in messages of its own.

import type { Env, Json, NodeId } from '../contract.ts';
import { FetchWindow, MAX_REQUEST } from './fetch-window.ts';
import { digestOf } from './hash.ts';
import { piecesOf, textOf } from './pieces.ts';
import type { Piece } from './pieces.ts';
import { isNatural } from './shape.ts';
import type { Fields } from './shape.ts';

/** One part of a state that includes all slots up to `slot`. `part` counts from 0. Only the last one has a sum. */
export type StatePart = {
  readonly id: string;
  readonly slot: number;
  readonly part: number;
  readonly text: string;
  readonly sum?: string;
};
export type StateFetch = { readonly id: string; readonly parts: readonly number[] };
export type Offer = { readonly slot: number; readonly state: Json };

/** Without `now`, only ticks tell the time. */
type TransferEnv = Pick<Env<never, never, never>, 'self' | 'maxMessageBytes' | 'random'> & { now?(): number };

/** A heartbeat behind one part waits 20 ms on a link of 1 Mbit/s. */
const MAX_PART_UNITS = 2400;
const MAX_PARTS = 2 ** 20;
/** Room for the fields around the text. An escaped UTF-16 unit takes up to six bytes. */
const ENVELOPE_BYTES = 512;
const MAX_BYTES_PER_UNIT = 6;
/** Ticks without a request after which the sender drops its state. */
const IDLE_TICKS = 20;
/** The fewest ticks before the first, the second and every later timeout in a row. */
const PATIENCE_TICKS = [2, 4, 8];
/** Timeouts in a row after which the receiver turns to another sender, and after which it gives up. */
const SWITCH_TIMEOUTS = 3;
const MAX_TIMEOUTS = 5;

export function isStatePart(fields: Fields): boolean {
  const { id, slot, part, text, sum } = fields;
  return (
    typeof id === 'string' &&
    typeof text === 'string' &&
    (sum === undefined || typeof sum === 'string') &&
    isNatural(slot) &&
    isNatural(part) &&
    part < MAX_PARTS
  );
}

export function isStateFetch({ id, parts }: Fields): boolean {
  return typeof id === 'string' && Array.isArray(parts) && parts.length <= MAX_REQUEST && parts.every(isNatural);
}

type Offered = {
  readonly slot: number;
  readonly id: string;
  readonly pieces: readonly Piece[];
  /** The next piece that is not text yet, and text that is in no part yet. */
  next: number;
  rest: string;
  readonly parts: StatePart[];
  sum: string;
  idle: number;
};

type Arriving = {
  from: NodeId;
  readonly id: string;
  readonly parts: Map<number, string>;
  readonly window: FetchWindow;
  last: { readonly part: number; readonly sum: string } | null;
  /** Timeouts since the last part arrived. */
  timeouts: number;
  /** The last arrival or timeout: its time, and the ticks since. */
  waitsSinceMs: number;
  waitedTicks: number;
};

export class StateTransfer {
  readonly env: TransferEnv;
  offered: Offered | null = null;
  arriving: Arriving | null = null;

  constructor(env: TransferEnv) {
    this.env = env;
  }

  // The sender

  /** The slot of a state that another node fetches. The log must not forget what follows it. */
  get offeredSlot(): number | null {
    return this.offered?.slot ?? null;
  }

  /** The first part, for a node that needs slots from `first` on. `take` returns the present state. */
  offer(first: number, take: () => Offer): StatePart {
    // An older state would not help this node.
    if (this.offered !== null && this.offered.slot < first) this.offered = null;
    return this.#part(this.#present(take), 0) as StatePart;
  }

  /** The parts that a node has asked for. If their state is gone, the first part of the present one. */
  answer({ id, parts }: StateFetch, take: () => Offer): readonly StatePart[] {
    const offered = this.#present(take);
    const asked = offered.id === id ? parts : [0];
    return asked.flatMap((part) => this.#part(offered, part) ?? []);
  }

  #present(take: () => Offer): Offered {
    if (this.offered === null) {
      const { slot, state } = take();
      const id = `${this.env.self}.${slot}.${Math.floor(this.env.random() * 2 ** 32)}`;
      this.offered = { slot, id, pieces: piecesOf(state), next: 0, rest: '', parts: [], sum: '', idle: 0 };
    }
    this.offered.idle = 0;
    return this.offered;
  }

  #part(offered: Offered, number: number): StatePart | null {
    const { id, slot, pieces, parts } = offered;
    const room = Math.floor((this.env.maxMessageBytes - ENVELOPE_BYTES) / MAX_BYTES_PER_UNIT);
    const units = Math.max(1, Math.min(MAX_PART_UNITS, room));
    while (parts.length <= number && parts.at(-1)?.sum === undefined) {
      while (offered.rest.length <= units && offered.next < pieces.length)
        offered.rest += textOf(pieces[offered.next++] as Piece);
      const text = offered.rest.slice(0, units);
      offered.rest = offered.rest.slice(units);
      offered.sum = digestOf(offered.sum + text);
      const isLast = offered.rest === '' && offered.next === pieces.length;
      parts.push({ id, slot, part: parts.length, text, ...(isLast ? { sum: offered.sum } : {}) });
    }
    return parts[number] ?? null;
  }

  // The receiver

  /**
   * Returns what to ask the sender for, and the state once it is whole. `reached` is the last slot that this node
   * knows: it ignores a state that brings nothing new.
   */
  receive(
    from: NodeId,
    message: StatePart,
    reached: number,
  ): { readonly fetch: StateFetch | null; readonly state: Json } {
    const nothing = { fetch: null, state: null };
    if (message.slot <= reached) return nothing;
    const nowMs = this.env.now?.() ?? 0;
    if (message.part === 0 && this.#isReplacedBy(from, message.id)) this.arriving = begun(from, message.id, nowMs);
    const { arriving } = this;
    if (arriving?.id !== message.id) return nothing;
    const { parts, window } = arriving;
    // A duplicate shows that the link is slow, not dead. Part 0 shows nothing, since it comes unasked.
    if (message.part > 0) {
      arriving.timeouts = arriving.waitedTicks = 0;
      arriving.waitsSinceMs = nowMs;
    }
    if (parts.has(message.part)) return nothing;
    parts.set(message.part, message.text);
    window.arrived(message.part, nowMs);
    if (message.sum !== undefined) {
      arriving.last = { part: message.part, sum: message.sum };
      window.endsAt(message.part);
    }
    if (parts.size <= (arriving.last?.part ?? Infinity)) return { fetch: nextFetch(arriving, nowMs), state: null };
    const text = wholeText(arriving);
    this.arriving = null;
    return { fetch: null, state: text === null ? null : (JSON.parse(text) as Json) };
  }

  /** A transfer gives way to a newer state of its sender, or to another sender while its own is silent. */
  #isReplacedBy(from: NodeId, id: string): boolean {
    const { arriving } = this;
    return arriving === null || (arriving.id !== id && (arriving.from === from || arriving.timeouts > 1));
  }

  /**
   * Call it once a period. Ends transfers that are idle, and returns what to ask for again. `other` is another node
   * that has such a state; if the sender stays silent, the transfer begins anew with it.
   */
  tick(other: NodeId | null): { readonly to: NodeId; readonly fetch: StateFetch } | null {
    if (this.offered !== null && ++this.offered.idle > IDLE_TICKS) this.offered = null;
    const { arriving } = this;
    if (arriving === null) return null;
    const { window } = arriving;
    const { roundTrip } = window;
    const nowMs = this.env.now?.() ?? 0;
    // Until a round trip is known, only the ticks can back off.
    const timeouts = roundTrip.smoothedMs === null ? roundTrip.timeouts : arriving.timeouts;
    if (++arriving.waitedTicks < (PATIENCE_TICKS[Math.min(timeouts, PATIENCE_TICKS.length - 1)] ?? 0)) return null;
    // Where the clock stands still, as in a recorded scenario, the ticks alone decide.
    const waitedMs = nowMs - arriving.waitsSinceMs;
    if (waitedMs > 0 && waitedMs < roundTrip.timeoutMs) return null;
    if (++arriving.timeouts >= MAX_TIMEOUTS) {
      this.arriving = null;
      return null;
    }
    arriving.waitedTicks = 0;
    arriving.waitsSinceMs = nowMs;
    window.timedOut();
    if (arriving.timeouts >= SWITCH_TIMEOUTS && other !== null) arriving.from = other;
    const fetch = nextFetch(arriving, nowMs);
    return fetch === null ? null : { to: arriving.from, fetch };
  }
}

function begun(from: NodeId, id: string, nowMs: number): Arriving {
  const waits = { timeouts: 0, waitsSinceMs: nowMs, waitedTicks: 0 };
  return { from, id, parts: new Map(), window: new FetchWindow(), last: null, ...waits };
}

function nextFetch({ id, parts, window, last }: Arriving, nowMs: number): StateFetch | null {
  const asked = window.take(last?.part ?? MAX_PARTS, (part) => parts.has(part), nowMs);
  return asked.length === 0 ? null : { id, parts: asked };
}

/** Null if it is damaged. */
function wholeText({ parts, last }: Arriving): string | null {
  let text = '';
  let sum = '';
  for (let part = 0; part < parts.size; part++) {
    const next = parts.get(part) ?? '';
    text += next;
    sum = digestOf(sum + next);
  }
  return sum === last?.sum ? text : null;
}
