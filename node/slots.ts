// Tracks what a replica knows of each log position: whether a command was placed there, or applied and in which epoch.

import type { CommandId, Position } from './contract.ts';

/** The state of a transaction, as GET /tx/<epoch>.<slot> answers it. */
export type Transaction = 'Unknown' | 'Pending' | 'Committed' | 'Invalid';

/** Of so many epochs the slots are remembered. STICK has a new one up to 40 times a second. */
export const MOST_RANGES = 100_000;

export class Slots {
  applied = 0;
  readonly #epochsRise: boolean;
  /** Where each epoch begins, in ascending order. A slot belongs to the last range that starts at or before it. */
  #ranges: { readonly slot: number; readonly epoch: number }[] = [];
  #placed = new Map<number, { readonly id: CommandId | null; readonly epoch: number }>();

  constructor(epochsRise: boolean) {
    this.#epochsRise = epochsRise;
  }

  get last(): Position {
    return { epoch: this.#ranges.at(-1)?.epoch ?? 0, slot: this.applied };
  }

  /** Returns false if nothing is new: the slot was applied, or holds this command already. */
  place(id: CommandId | null, at: Position): boolean {
    if (at.slot <= this.applied) return false;
    const before = this.#placed.get(at.slot);
    if (before !== undefined && before.id === id && before.epoch === at.epoch) return false;
    this.#placed.set(at.slot, { id, epoch: at.epoch });
    return true;
  }

  commit(at: Position): void {
    this.applied = at.slot;
    this.#placed.delete(at.slot);
    if (this.#ranges.at(-1)?.epoch === at.epoch) return;
    this.#ranges.push({ slot: at.slot, epoch: at.epoch });
    if (this.#ranges.length > 2 * MOST_RANGES) this.#ranges = this.#ranges.slice(-MOST_RANGES);
  }

  restore(at: Position): void {
    this.applied = at.slot;
    this.#ranges = [{ slot: at.slot, epoch: at.epoch }];
    for (const slot of this.#placed.keys()) if (slot <= at.slot) this.#placed.delete(slot);
  }

  transaction(at: Position): Transaction {
    if (at.slot <= this.applied) {
      const epoch = this.#epochOf(at.slot);
      if (epoch === null) return 'Unknown';
      return epoch === at.epoch ? 'Committed' : 'Invalid';
    }
    if (this.#epochsRise && at.epoch < this.last.epoch) return 'Invalid';
    return this.#placed.get(at.slot)?.epoch === at.epoch ? 'Pending' : 'Unknown';
  }

  /** Returns null for slots that only a snapshot covers, and for very old ones. */
  #epochOf(slot: number): number | null {
    let low = 0;
    let high = this.#ranges.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#ranges[middle]?.slot ?? 0) <= slot) low = middle + 1;
      else high = middle;
    }
    return this.#ranges[low - 1]?.epoch ?? null;
  }
}
