// The messages between two records whose senders had heard, directly or not, from the node of the first record since
// then. On a long link they are thousands for each command, so only those that are asked for become objects.

import type { CommandId, NodeId } from '../../../node/contract.ts';
import type { Recorded } from './records.ts';
import type { Trail } from './trail.ts';

export class Told {
  readonly #trail: Trail;
  readonly #id: CommandId;
  readonly #begin: Recorded;
  readonly #end: Recorded;
  /** For each node, the order of the record at which it heard first. */
  readonly #since: Map<NodeId, number>;

  constructor(trail: Trail, id: CommandId, begin: Recorded, end: Recorded) {
    this.#trail = trail;
    this.#id = id;
    this.#begin = begin;
    this.#end = end;
    const since = (this.#since = new Map([[begin.node, begin.order]]));
    trail.records.eachMessage(begin.order, end.order, (from, to, sent, received) => {
      if (!since.has(to) && this.#hadHeard(from, sent)) since.set(to, received);
      return since.size === trail.nodes;
    });
  }

  /** Whether this is the arrival of such a message. */
  has(record: Recorded): boolean {
    const { kind, order, other: sent } = record;
    if (kind !== 'received' || sent === null || order > this.#end.order) return false;
    if (!this.#hadHeard(sent.node, sent.order)) return false;
    // A message that only forwards another command says nothing about this one.
    const after = this.#trail.after(record);
    return after?.kind !== 'arrived' || after.peer !== record.peer || after.id === this.#id;
  }

  /** Visits their arrivals between the nodes that are wanted, in order, until the visitor returns true. */
  each(
    isWanted: (from: NodeId, to: NodeId) => boolean,
    visit: (received: Recorded) => boolean,
    before = Infinity,
  ): void {
    const { records } = this.#trail;
    records.eachMessage(this.#begin.order, Math.min(this.#end.order, before - 1), (from, to, sent, received) => {
      if (!this.#hadHeard(from, sent) || !isWanted(from, to)) return false;
      const record = records.get(received);
      return this.has(record) && visit(record);
    });
  }

  /** Those that arrived at this node before that order. */
  at(node: NodeId, before: number): readonly Recorded[] {
    const found: Recorded[] = [];
    const keep = (record: Recorded) => {
      found.push(record);
      return false;
    };
    this.each((_, to) => to === node, keep, before);
    return found;
  }

  #hadHeard(node: NodeId, order: number): boolean {
    return order >= (this.#since.get(node) ?? Infinity);
  }
}
