// Moves the state of one node to another that needs what the log has forgotten, in parts that fit into a message. The
// sender makes each part when it is asked for the first time, so that a large state does not hold up its other work.
// The receiver asks for a few parts at first and ever more of them at a time, and again for lost ones when tick() is
// called. The last part has a sum over all of them, so that a damaged state is never used.
//
// A protocol sends what these methods return, in messages of its own.

import type { Env, Json, NodeId } from '../contract.ts';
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

/** The most parts that are requested and have not arrived. */
const WINDOW = 16;
const MAX_PARTS = 2 ** 20;
/** Room for the fields around the text. An escaped UTF-16 unit takes up to six bytes. */
const ENVELOPE_BYTES = 512;
const MAX_BYTES_PER_UNIT = 6;
/** Ticks without a message after which a transfer is given up, on either side. */
const IDLE_TICKS = 20;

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
  return typeof id === 'string' && Array.isArray(parts) && parts.length <= WINDOW && parts.every(isNatural);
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
  /** The next part that was never requested. */
  next: number;
  /** Parts that were requested and have not arrived. */
  readonly open: Set<number>;
  last: { readonly part: number; readonly sum: string } | null;
  idle: number;
};

export class StateTransfer {
  readonly env: Pick<Env<never, never, never>, 'self' | 'maxMessageBytes' | 'random'>;
  offered: Offered | null = null;
  arriving: Arriving | null = null;

  constructor(env: Pick<Env<never, never, never>, 'self' | 'maxMessageBytes' | 'random'>) {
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
    const units = Math.max(1, Math.floor((this.env.maxMessageBytes - ENVELOPE_BYTES) / MAX_BYTES_PER_UNIT));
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
    if (this.arriving === null || (this.arriving.from === from && this.arriving.id !== message.id)) {
      if (message.part !== 0) return nothing;
      this.arriving = { from, id: message.id, parts: new Map(), next: 1, open: new Set(), last: null, idle: 0 };
    }
    const { id, parts, open } = this.arriving;
    if (message.id !== id || parts.has(message.part)) return nothing;
    parts.set(message.part, message.text);
    open.delete(message.part);
    if (message.sum !== undefined) this.arriving.last = { part: message.part, sum: message.sum };
    this.arriving.idle = 0;
    if (parts.size <= (this.arriving.last?.part ?? Infinity)) return { fetch: this.#more(this.arriving), state: null };
    const text = wholeText(this.arriving);
    this.arriving = null;
    return { fetch: null, state: text === null ? null : (JSON.parse(text) as Json) };
  }

  #more(arriving: Arriving): StateFetch | null {
    const { id, open, last } = arriving;
    const asked: number[] = [];
    const window = Math.min(WINDOW, 2 * arriving.parts.size);
    for (; open.size < window && arriving.next < (last?.part ?? MAX_PARTS); arriving.next++) {
      if (arriving.parts.has(arriving.next)) continue;
      open.add(arriving.next);
      asked.push(arriving.next);
    }
    return asked.length === 0 ? null : { id, parts: asked };
  }

  /**
   * Call it once a period. Ends transfers that are idle, and returns what to ask for again. `other` is another node
   * that has such a state; if the sender stays silent, the transfer begins anew with it.
   */
  tick(other: NodeId | null): { readonly to: NodeId; readonly fetch: StateFetch } | null {
    if (this.offered !== null && ++this.offered.idle > IDLE_TICKS) this.offered = null;
    const { arriving } = this;
    if (arriving === null) return null;
    if (++arriving.idle > IDLE_TICKS) this.arriving = null;
    if (this.arriving === null || arriving.idle < 2) return null;
    if (arriving.idle % 4 === 0 && other !== null) arriving.from = other;
    return { to: arriving.from, fetch: { id: arriving.id, parts: [...arriving.open] } };
  }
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
