// The events of a trail, numbered in order. They are kept as rows of numbers and become objects when somebody looks at
// them: few are ever looked at, and the collector would have to walk through all the others again and again.

import type { CommandId, NodeId } from '../../../node/contract.ts';
import type { LabEvent } from '../../kinds.ts';

export const KINDS = ['sent', 'received', 'placed', 'committed', 'durable', 'arrived'] as const;
type Kind = (typeof KINDS)[number];
/**
 * order: place among all events. index: place among the events of its node. missing: how many events of this node are
 * missing up to here.
 */
export type Recorded = {
  readonly kind: Kind;
  readonly order: number;
  readonly index: number;
  readonly atMs: number;
  readonly node: NodeId;
  readonly missing: number;
  /** The other node of a message that was sent or received, or the node that forwarded a command. */
  readonly peer: NodeId | null;
  /** The name of a message that was sent. */
  readonly name: string | null;
  readonly id: CommandId | null;
  readonly slot: number;
  readonly epoch: number;
  readonly tookMs: number;
  /** The record at the other end of a message; null where it was not seen or is no longer kept. */
  other: Recorded | null;
};

/** The columns of a row. NODE, PEER and NAME are places in a list of words, OTHER is an order. */
const [KIND, INDEX, AT_MS, NODE, MISSING, PEER, NAME, SLOT, EPOCH, TOOK_MS, OTHER] = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10];
const WIDTH = 11;
const NONE = -1;

export class Records {
  /** The order of the oldest record that is kept, and of the next one. */
  first = 0;
  end = 0;
  #rows = new Float64Array(1024 * WIDTH);
  readonly #ids: (CommandId | null)[] = [];
  readonly #objects: (Recorded | null)[] = [];
  readonly #words: string[] = [];
  readonly #places = new Map<string, number>();

  /** kind: a place in KINDS. id: the command that the event is about. Returns the order. */
  add(event: LabEvent, kind: number, id: CommandId | null, index: number, missing: number): number {
    const row = (this.end - this.first) * WIDTH;
    if (row === this.#rows.length) this.#grow();
    const rows = this.#rows;
    const { type } = event;
    const at = type === 'placed' || type === 'committed' ? event.at : null;
    const peer = type === 'sent' || type === 'received' ? event.peer : type === 'arrived' ? event.from : undefined;
    rows[row + KIND] = kind;
    rows[row + INDEX] = index;
    rows[row + AT_MS] = event.atMs;
    rows[row + NODE] = this.#placeOf(event.node);
    rows[row + MISSING] = missing;
    rows[row + PEER] = peer === undefined ? NONE : this.#placeOf(peer);
    rows[row + NAME] = type === 'sent' ? this.#placeOf(event.message ?? '') : NONE;
    rows[row + SLOT] = at?.slot ?? 0;
    rows[row + EPOCH] = at?.epoch ?? 0;
    rows[row + TOOK_MS] = type === 'durable' ? event.tookMs : 0;
    rows[row + OTHER] = NONE;
    this.#ids.push(id);
    this.#objects.push(null);
    return this.end++;
  }

  /** Notes the two ends of a message. Its first arrival counts; a duplicate adds nothing. */
  connect(sent: number, received: number): void {
    this.#rows[(received - this.first) * WIDTH + OTHER] = sent;
    if (this.#read(sent, OTHER) !== NONE) return;
    this.#rows[(sent - this.first) * WIDTH + OTHER] = received;
    const object = this.#objects[sent - this.first] ?? null;
    if (object !== null) object.other = this.get(received);
  }

  atMs(order: number): number {
    return this.#read(order, AT_MS);
  }

  /** Always the same object for the same order. */
  get(order: number): Recorded {
    return this.#objects[order - this.first] ?? this.#make(order);
  }

  /**
   * Visits the messages that arrived from one order to another, both included, with the orders of their two ends,
   * until the visitor returns true.
   */
  eachMessage(
    first: number,
    last: number,
    visit: (from: NodeId, to: NodeId, sent: number, received: number) => boolean,
  ): void {
    const rows = this.#rows;
    const words = this.#words;
    for (let order = Math.max(first, this.first); order <= last; order++) {
      const row = (order - this.first) * WIDTH;
      const other = rows[row + OTHER]!;
      if (other === NONE || other > order) continue;
      if (visit(words[rows[row + PEER]!]!, words[rows[row + NODE]!]!, other, order)) return;
    }
  }

  /** A message that was under way at that point keeps its sender. */
  forgetBefore(first: number): void {
    for (let order = first; order < this.end; order++) {
      const other = this.#read(order, OTHER);
      if (other !== NONE && other < first) this.get(order);
    }
    const count = first - this.first;
    this.#rows.copyWithin(0, count * WIDTH, (this.end - this.first) * WIDTH);
    this.#ids.splice(0, count);
    this.#objects.splice(0, count);
    this.first = first;
  }

  #make(order: number): Recorded {
    const rows = this.#rows;
    const row = (order - this.first) * WIDTH;
    const record: Recorded = {
      order,
      index: rows[row + INDEX]!,
      missing: rows[row + MISSING]!,
      kind: KINDS[rows[row + KIND]!]!,
      atMs: rows[row + AT_MS]!,
      node: this.#wordAt(rows[row + NODE]!)!,
      peer: this.#wordAt(rows[row + PEER]!),
      name: this.#wordAt(rows[row + NAME]!),
      id: this.#ids[order - this.first] ?? null,
      slot: rows[row + SLOT]!,
      epoch: rows[row + EPOCH]!,
      tookMs: rows[row + TOOK_MS]!,
      other: null,
    };
    this.#objects[order - this.first] = record;
    const other = rows[row + OTHER]!;
    if (other !== NONE) record.other = this.get(other);
    return record;
  }

  #read(order: number, column: number): number {
    return this.#rows[(order - this.first) * WIDTH + column]!;
  }

  #wordAt(place: number): string | null {
    return place === NONE ? null : this.#words[place]!;
  }

  #placeOf(word: string): number {
    let place = this.#places.get(word);
    if (place === undefined) this.#places.set(word, (place = this.#words.push(word) - 1));
    return place;
  }

  #grow(): void {
    const rows = new Float64Array(2 * this.#rows.length);
    rows.set(this.#rows);
    this.#rows = rows;
  }
}
