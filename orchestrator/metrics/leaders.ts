// Who led when, as the nodes report it: the node that last began to lead, until it gives that up.

import type { NodeId } from '../../node/contract.ts';
import { leads } from '../../node/leads.ts';
import type { LabEvent } from '../kinds.ts';
import { isIn } from './commands.ts';
import type { Window } from './commands.ts';
import { countBelow } from './statistics.ts';

type Reign = { readonly fromMs: number; readonly node: NodeId | null; readonly epoch: number };
type News = { readonly atMs: number; readonly node: NodeId; readonly epoch: number; readonly leader: NodeId | null };

export class Leaders {
  readonly #reigns: Reign[] = [];
  readonly #news: News[] = [];
  readonly #timesMs: number[] = [];

  observe(event: LabEvent): void {
    if (event.type !== 'status') return;
    const { epoch, leader } = event.status;
    this.#news.push({ atMs: event.atMs, node: event.node, epoch, leader });
    this.#timesMs.push(event.atMs);
    const last = this.#reigns.at(-1);
    if (leads(event.node, event.status)) {
      if (last?.node !== event.node || last.epoch !== epoch)
        this.#reigns.push({ fromMs: event.atMs, node: event.node, epoch });
    } else if (last?.node === event.node) this.#reigns.push({ fromMs: event.atMs, node: null, epoch });
  }

  /** Who led from when on; null: nobody. */
  reigns(): readonly { readonly fromMs: number; readonly node: NodeId | null }[] {
    return this.#reigns.map(({ fromMs, node }) => ({ fromMs, node }));
  }

  /** The nodes that any node began to take for the leader between these times, whether they were up or not. */
  named(fromMs: number, toMs: number): readonly NodeId[] {
    const [first, last] = [fromMs, toMs].map((ms) => countBelow(this.#timesMs, ms));
    return this.#news.slice(first, last).flatMap(({ leader }) => leader ?? []);
  }

  /** How many new epochs began with a leader in the window. */
  changes(window: Window): number {
    return this.#reigns.filter(({ fromMs, node }) => node !== null && isIn(window, fromMs)).length;
  }

  /** By how much the newest epoch rose in the window, whoever reported it. */
  risen({ fromMs, toMs }: Window): number {
    const newest = (untilMs: number) =>
      this.#news.reduce((most, { atMs, epoch }) => (atMs < untilMs ? Math.max(most, epoch) : most), 0);
    return newest(toMs) - newest(fromMs);
  }

  /** Who led at this time; null where no node did. */
  at(atMs: number): NodeId | null {
    return this.#reigns.findLast(({ fromMs }) => fromMs <= atMs)?.node ?? null;
  }

  /** Who led when the window began, or first in it where nobody led then; null: nobody did. */
  first(window: Window): NodeId | null {
    return (
      this.at(window.fromMs) ??
      this.#reigns.find(({ fromMs, node }) => node !== null && isIn(window, fromMs))?.node ??
      null
    );
  }

  /** When a node outside this list first reported a change between these times; null where none did. */
  noticed(others: readonly NodeId[], fromMs: number, toMs: number): number | null {
    return this.#news.find(({ atMs, node }) => atMs > fromMs && atMs <= toMs && !others.includes(node))?.atMs ?? null;
  }

  /** When the last leader that came to power between these times did so; null where none did. */
  begun(fromMs: number, toMs: number): number | null {
    return (
      this.#reigns.findLast((reign) => reign.node !== null && reign.fromMs > fromMs && reign.fromMs <= toMs)?.fromMs ??
      null
    );
  }

  /** The node that led during the whole window; null where there is none. */
  throughout(window: Window): NodeId | null {
    const before = this.at(window.fromMs);
    const changed = this.#reigns.some(
      ({ fromMs, node }) => fromMs > window.fromMs && fromMs < window.toMs && node !== before,
    );
    return changed ? null : before;
  }
}
