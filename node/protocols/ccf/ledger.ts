// The ledger of one node: its entries, and which of them are signed. Only signatures can be committed, and everything
// before them with them.

import { sha256 } from '../../kit/hash.ts';
import { Log } from '../../kit/log.ts';
import { MerkleTree } from './merkle.ts';
import type { Entry } from './messages.ts';

/** The hash covers the transaction ID, or a receipt would prove any. */
export const leafOf = (transactionId: string, entry: string): string => sha256(`${transactionId} ${entry}`);

export class Ledger {
  readonly entries = new Log<Entry>();
  commitIndex = 0;
  /** Signatures that are not committed, oldest first. */
  committable: number[] = [];
  readonly tree = new MerkleTree();

  /** A ledger forgets nothing. */
  get all(): readonly Entry[] {
    return this.entries.entries;
  }

  get lastIndex(): number {
    return this.entries.lastIndex;
  }

  termAt(index: number): number {
    return this.entries.termAt(index);
  }

  get lastCommittable(): number {
    return this.committable.at(-1) ?? this.commitIndex;
  }

  /** The last signature up to this index, or null if there is none that is not committed. */
  committableUpTo(index: number): number | null {
    return this.committable.findLast((signature) => signature <= index) ?? null;
  }

  append(entry: Entry, bytes = 0): number {
    const index = this.entries.append(entry, bytes);
    if (entry.signature !== undefined) this.committable.push(index);
    this.tree.append(leafOf(`${entry.term}.${index}`, JSON.stringify(entry)));
    return index;
  }

  commit(index: number): void {
    this.commitIndex = index;
    while ((this.committable[0] ?? Infinity) <= index) this.committable.shift();
  }

  rollBack(to: number): void {
    this.entries.truncate(to + 1);
    this.tree.truncate(to);
    while ((this.committable.at(-1) ?? 0) > to) this.committable.pop();
  }

  /** The latest entry that may equal entry `index` of term `term` elsewhere, or an entry before it. */
  latestPossibleMatch(term: number, index: number): number {
    return Math.min(index, this.lastIndex, this.entries.lastUpToTerm(term));
  }

  /** The last entry of the same term as this one, or the end of the ledger. */
  endOfTermAt(index: number): number {
    return index > this.lastIndex ? this.lastIndex : this.entries.lastUpToTerm(this.termAt(index));
  }
}
