// The events that the path of a commit consists of, kept for as long as a command can be open. They can be looked up by
// frame, command and slot, and followed along a node's own timeline. Each record has the number of its node's events
// that are missing so far: between two records with the same number nothing was lost.

import type { CommandId, NodeId } from '../../../node/contract.ts';
import type { LabEvent } from '../../kinds.ts';
import { KINDS, type Recorded, Records } from './records.ts';

type Line = {
  /** The orders of the node's records. */
  readonly orders: number[];
  /** The frames that it sent, which ascend, and the orders of their records. */
  readonly frames: number[];
  readonly sent: number[];
  dropped: number;
  sequence: number | null;
  missing: number;
};

/** Orders. Where a list outlives its first records, it holds these themselves. */
type List = (number | Recorded)[];

/** When there are more records than this, the older half is dropped. */
const MAX_RECORDS = 250_000;

function frameKey(life: number, frame: number): number {
  return (life - 1) * 2 ** 32 + frame;
}

export class Trail {
  readonly #keepMs: number;
  readonly #lines = new Map<NodeId, Line>();
  readonly records = new Records();
  readonly #byCommand = new Map<CommandId, List>();
  readonly #bySlot = new Map<number, List>();
  #forgotMs = 0;

  /** keepMs: how long a command can be open. */
  constructor(keepMs: number) {
    this.#keepMs = keepMs;
  }

  /** Takes the events of the nodes, in order of atMs. */
  observe(event: LabEvent): void {
    const { type, sequence } = event;
    const line = this.#lineOf(event.node);
    if (line.sequence !== null && sequence > line.sequence + 1) line.missing += sequence - line.sequence - 1;
    line.sequence = sequence;
    const kind = (KINDS as readonly string[]).indexOf(type);
    if (kind < 0) return;
    const { records } = this;
    const id = type === 'arrived' || type === 'placed' ? event.id : type === 'committed' ? event.command?.id : null;
    const order = records.add(event, kind, id ?? null, line.dropped + line.orders.length, line.missing);
    line.orders.push(order);
    if (type === 'sent') {
      line.frames.push(frameKey(event.life, event.frame));
      line.sent.push(order);
    } else if (type === 'received') {
      const { frames, sent } = this.#lineOf(event.peer);
      const key = frameKey(event.peerLife, event.frame);
      const place = countBelow(frames, key);
      if (frames[place] === key) records.connect(sent[place]!, order);
    } else if (type === 'committed') push(this.#bySlot, event.at.slot, order);
    if (typeof id === 'string') push(this.#byCommand, id, order);
    if (records.end - records.first > MAX_RECORDS || event.atMs - this.#forgotMs > 2 * this.#keepMs)
      this.#forget(event.atMs);
  }

  get nodes(): number {
    return this.#lines.size;
  }

  ofCommand(id: CommandId): readonly Recorded[] {
    return this.#recordsOf(this.#byCommand.get(id) ?? []);
  }

  commitsOf(slot: number): readonly Recorded[] {
    return this.#recordsOf(this.#bySlot.get(slot) ?? []);
  }

  /** The record before this one at its node; null where none is kept. */
  before(record: Recorded): Recorded | null {
    return this.#at(record.node, record.index - 1);
  }

  after(record: Recorded): Recorded | null {
    return this.#at(record.node, record.index + 1);
  }

  #recordsOf(list: List): readonly Recorded[] {
    return list.map((item) => (typeof item === 'number' ? this.records.get(item) : item));
  }

  #at(node: NodeId, index: number): Recorded | null {
    const line = this.#lines.get(node);
    const order = line?.orders[index - line.dropped];
    return order === undefined ? null : this.records.get(order);
  }

  #lineOf(node: NodeId): Line {
    const known = this.#lines.get(node);
    if (known !== undefined) return known;
    const line = { orders: [], frames: [], sent: [], dropped: 0, sequence: null, missing: 0 };
    this.#lines.set(node, line);
    return line;
  }

  #forget(nowMs: number): void {
    this.#forgotMs = nowMs;
    const { records } = this;
    const count = records.end - records.first;
    const halfMs = count > MAX_RECORDS ? records.atMs(records.first + (count >> 1)) : -Infinity;
    const sinceMs = Math.max(nowMs - this.#keepMs, halfMs);
    let { first } = records;
    while (records.atMs(first) < sinceMs) first++;
    for (const line of this.#lines.values()) {
      line.dropped += line.orders.splice(0, countBelow(line.orders, first)).length;
      line.frames.splice(0, line.sent.splice(0, countBelow(line.sent, first)).length);
    }
    this.#shorten(this.#byCommand, first);
    this.#shorten(this.#bySlot, first);
    records.forgetBefore(first);
  }

  #shorten<Key>(lists: Map<Key, List>, first: number): void {
    lists.forEach((list, key) => {
      if ((list.at(-1) as number) < first) lists.delete(key);
      else
        list.forEach((item, place) => {
          if (typeof item === 'number' && item < first) list[place] = this.records.get(item);
        });
    });
  }
}

function push<Key>(lists: Map<Key, List>, key: Key, order: number): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [order]);
  else list.push(order);
}

function countBelow(ascending: readonly number[], bound: number): number {
  let low = 0;
  for (let high = ascending.length; low < high;) {
    const middle = (low + high) >>> 1;
    if (ascending[middle]! < bound) low = middle + 1;
    else high = middle;
  }
  return low;
}
