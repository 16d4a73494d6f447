// The events that the path of a commit consists of, kept for as long as a command can be open. They can be looked up by
// frame, command and slot, and followed along a node's own timeline. Each record has the number of its node's events
// that are missing so far: between two records with the same number nothing was lost.

import type { CommandId, NodeId } from '../../../node/contract.ts';
import type { LabEvent } from '../../kinds.ts';

type Kind = 'arrived' | 'placed' | 'committed' | 'sent' | 'received' | 'durable';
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

type Line = {
  readonly records: Recorded[];
  readonly sent: Map<number, Recorded>;
  dropped: number;
  sequence: number | null;
  missing: number;
};

/** When there are more records than this, the older half is dropped. */
const MAX_RECORDS = 250_000;
const KINDS: ReadonlySet<string> = new Set<Kind>(['arrived', 'placed', 'committed', 'sent', 'received', 'durable']);

/** A number, because it is looked up several times as fast as a text. */
function frameKey(life: number, frame: number): number {
  return (life - 1) * 2 ** 32 + frame;
}

export class Trail {
  readonly #keepMs: number;
  readonly #lines = new Map<NodeId, Line>();
  #all: Recorded[] = [];
  #order = 0;
  readonly #byCommand = new Map<CommandId, Recorded[]>();
  readonly #bySlot = new Map<number, Recorded[]>();
  #forgotMs = 0;

  /** keepMs: how long a command can be open. */
  constructor(keepMs: number) {
    this.#keepMs = keepMs;
  }

  /** Takes the events of the nodes, in order of atMs. */
  observe(event: LabEvent): void {
    const line = this.#lineOf(event.node);
    if (line.sequence !== null && event.sequence > line.sequence + 1)
      line.missing += event.sequence - line.sequence - 1;
    line.sequence = event.sequence;
    if (!KINDS.has(event.type)) return;
    const record = recordOf(event, this.#order++, line.dropped + line.records.length, line.missing);
    line.records.push(record);
    this.#all.push(record);
    if (event.type === 'sent') line.sent.set(frameKey(event.life, event.frame), record);
    else if (event.type === 'received') {
      const sent = this.#lineOf(event.peer).sent.get(frameKey(event.peerLife, event.frame));
      if (sent !== undefined) {
        record.other = sent;
        // The first arrival counts; a duplicate adds nothing.
        sent.other ??= record;
      }
    }
    if (record.id !== null) push(this.#byCommand, record.id, record);
    if (record.kind === 'committed') push(this.#bySlot, record.slot, record);
    if (this.#all.length > MAX_RECORDS || event.atMs - this.#forgotMs > 2 * this.#keepMs) this.#forget(event.atMs);
  }

  ofCommand(id: CommandId): readonly Recorded[] {
    return this.#byCommand.get(id) ?? [];
  }

  commitsOf(slot: number): readonly Recorded[] {
    return this.#bySlot.get(slot) ?? [];
  }

  /** The record before this one at its node; null where none is kept. */
  before(record: Recorded): Recorded | null {
    return this.#at(record.node, record.index - 1);
  }

  after(record: Recorded): Recorded | null {
    return this.#at(record.node, record.index + 1);
  }

  /** The records of all nodes from one to another, both included, in the order observed. */
  between(from: Recorded, to: Recorded): readonly Recorded[] {
    const first = this.#all[0]?.order ?? 0;
    return this.#all.slice(Math.max(0, from.order - first), to.order - first + 1);
  }

  #at(node: NodeId, index: number): Recorded | null {
    const line = this.#lines.get(node);
    return line?.records[index - line.dropped] ?? null;
  }

  #lineOf(node: NodeId): Line {
    const known = this.#lines.get(node);
    if (known !== undefined) return known;
    const line = { records: [], sent: new Map<number, Recorded>(), dropped: 0, sequence: null, missing: 0 };
    this.#lines.set(node, line);
    return line;
  }

  #forget(nowMs: number): void {
    this.#forgotMs = nowMs;
    const tooMany = this.#all.length > MAX_RECORDS ? (this.#all[this.#all.length >> 1] as Recorded).atMs : -Infinity;
    const sinceMs = Math.max(nowMs - this.#keepMs, tooMany);
    const kept = (record: Recorded) => record.atMs >= sinceMs;
    this.#all = this.#all.filter(kept);
    for (const line of this.#lines.values()) {
      const first = line.records.findIndex(kept);
      line.dropped += line.records.splice(0, first < 0 ? line.records.length : first).length;
      line.sent.forEach((record, key) => kept(record) || line.sent.delete(key));
    }
    this.#byCommand.forEach((records, id) => kept(records.at(-1) as Recorded) || this.#byCommand.delete(id));
    this.#bySlot.forEach((records, slot) => kept(records.at(-1) as Recorded) || this.#bySlot.delete(slot));
  }
}

function push<Key>(map: Map<Key, Recorded[]>, key: Key, record: Recorded): void {
  const list = map.get(key);
  if (list === undefined) map.set(key, [record]);
  else list.push(record);
}

function recordOf(event: LabEvent, order: number, index: number, missing: number): Recorded {
  const { type, atMs, node } = event;
  const at = type === 'placed' || type === 'committed' ? event.at : null;
  const forwarder = type === 'arrived' ? event.from : null;
  const committed = type === 'committed' ? event.command?.id : null;
  return {
    order,
    index,
    missing,
    kind: type as Kind,
    atMs,
    node,
    peer: type === 'sent' || type === 'received' ? event.peer : (forwarder ?? null),
    name: type === 'sent' ? (event.message ?? '') : null,
    id: type === 'arrived' || type === 'placed' ? event.id : (committed ?? null),
    slot: at?.slot ?? 0,
    epoch: at?.epoch ?? 0,
    tookMs: type === 'durable' ? event.tookMs : 0,
    other: null,
  };
}
