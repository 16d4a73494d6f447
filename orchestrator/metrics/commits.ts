// When client commands were committed: by the first node, by the node that placed them, and by the last node. A slot
// counts once for each node, even if a later life of the node commits it again.

import type { CommandId, NodeId } from '../../node/contract.ts';
import type { Figure, LabEvent, Plan } from '../kinds.ts';
import { membersOf } from '../members.ts';
import { Spool, type Swap } from '../spool/spool.ts';
import { isIn, measureWindow } from './commands.ts';
import type { Window } from './commands.ts';
import { Percentiles } from './percentiles.ts';

type Placed = { readonly atMs: number; readonly node: NodeId };
type Applying = { readonly placedMs: number; nodes: number };

export class Commits {
  /** When each slot with a client command was first committed, in ascending order. */
  readonly timesMs: Spool<number>;
  readonly #nodes: number;
  readonly #window: Window;
  readonly #placed = new Map<CommandId, Placed>();
  readonly #applying: Spool<Applying | null>;
  readonly #reached = new Map<NodeId, number>();
  readonly #atLeaderMs: Spool<number>;
  readonly #applyMs: Spool<number>;
  #lastSlot = 0;

  constructor(plan: Plan, swap?: Swap) {
    this.timesMs = new Spool(swap);
    this.#atLeaderMs = new Spool(swap);
    this.#applyMs = new Spool(swap);
    this.#applying = new Spool(swap);
    this.#nodes = membersOf(plan).length;
    this.#window = measureWindow(plan);
  }

  /** For systems, whose members report no commits: the answer to a write stands for its commit. */
  answered(atMs: number): void {
    this.timesMs.push(atMs);
  }

  observe(event: LabEvent): void {
    if (event.type === 'placed') {
      if (!this.#placed.has(event.id)) this.#placed.set(event.id, { atMs: event.atMs, node: event.node });
      return;
    }
    if (event.type !== 'committed') return;
    const {
      atMs,
      node,
      command,
      at: { slot },
    } = event;
    if (slot <= (this.#reached.get(node) ?? 0)) return;
    this.#reached.set(node, slot);
    const first = slot > this.#lastSlot;
    this.#lastSlot = Math.max(slot, this.#lastSlot);
    if (command === null || command.op.type === 'reconfigure') return;
    if (first) this.timesMs.push(atMs);
    const placed = this.#placed.get(command.id);
    if (first && placed !== undefined && isIn(this.#window, placed.atMs))
      this.#applying.set(slot, { placedMs: placed.atMs, nodes: 0 });
    if (placed?.node === node) {
      if (isIn(this.#window, placed.atMs)) this.#atLeaderMs.push(atMs - placed.atMs);
      this.#placed.delete(command.id);
    }
    this.#applied(slot, atMs);
  }

  figures(): { readonly [name: string]: Figure } {
    const atLeader = new Percentiles({ okMs: this.#atLeaderMs.all });
    const apply = new Percentiles({ okMs: this.#applyMs.all });
    return {
      'commitAtLeader.p50': atLeader.percentile(0.5),
      'commitAtLeader.p99': atLeader.percentile(0.99),
      'apply.p50': apply.percentile(0.5),
      'apply.p99': apply.percentile(0.99),
    };
  }

  inWindow(): number {
    return this.timesMs.all.filter((atMs) => isIn(this.#window, atMs)).length;
  }

  #applied(slot: number, atMs: number): void {
    const applying = this.#applying.get(slot);
    if (applying === undefined || applying === null) return;
    const isLast = ++applying.nodes >= this.#nodes;
    if (isLast) this.#applyMs.push(atMs - applying.placedMs);
    this.#applying.set(slot, isLast ? null : applying);
  }
}
