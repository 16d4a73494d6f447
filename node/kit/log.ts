// A replicated log in memory. Indices count from 1 without gaps, and terms never fall from one entry to the next. The
// encoded size of an entry is measured once, however often it is sent. The first entries may be forgotten.

import { assert } from '../assert.ts';

export class Log<Entry extends { readonly term: number }> {
  entries: Entry[] = [];
  /** The size of the entry at the same place in `entries`, or 0 if it was not measured yet. */
  bytes: number[] = [];
  /** Entries up to this index are forgotten, and the last of them had this term. */
  base = 0;
  baseTerm = 0;

  get lastIndex(): number {
    return this.base + this.entries.length;
  }

  get lastTerm(): number {
    return this.termAt(this.lastIndex);
  }

  /** Returns 0 where the log has no entry, or has forgotten it. */
  termAt(index: number): number {
    return index === this.base ? this.baseTerm : (this.entries[index - this.base - 1]?.term ?? 0);
  }

  at(index: number): Entry {
    const entry = this.entries[index - this.base - 1];
    assert(entry !== undefined, () => `the log of ${this.lastIndex} entries has no index ${index}`);
    return entry;
  }

  append(entry: Entry, bytes = 0): number {
    assert(entry.term >= this.lastTerm, () => `the term falls from ${this.lastTerm} to ${entry.term}`);
    this.bytes.push(bytes);
    return this.base + this.entries.push(entry);
  }

  /** Removes all entries from this index on. */
  truncate(from: number): void {
    assert(from > this.base, () => `index ${from} does not exist`);
    if (from > this.lastIndex) return;
    this.entries.length = from - this.base - 1;
    this.bytes.length = this.entries.length;
  }

  /** Forgets the entries up to this index. */
  forget(to: number): void {
    if (to <= this.base) return;
    const term = this.at(to).term;
    this.entries.splice(0, to - this.base);
    this.bytes.splice(0, to - this.base);
    this.base = to;
    this.baseTerm = term;
  }

  /** Begins anew behind an entry of this index and term. */
  reset(base: number, baseTerm: number): void {
    this.entries = [];
    this.bytes = [];
    this.base = base;
    this.baseTerm = baseTerm;
  }

  /** The entries from this index on that together fit into maxBytes, but at least one if there is one. */
  slice(
    from: number,
    maxBytes: number,
    bytesOf: (entry: Entry) => number,
  ): { readonly entries: readonly Entry[]; readonly bytes: number } {
    const start = from - this.base - 1;
    assert(start >= 0, () => `the entry ${from} is forgotten`);
    let end = start;
    let bytes = 0;
    for (; end < this.entries.length; end++) {
      const size = this.bytes[end] || bytesOf(this.entries[end] as Entry);
      this.bytes[end] = size;
      if (bytes > 0 && bytes + size > maxBytes) break;
      bytes += size;
    }
    return { entries: this.entries.slice(start, end), bytes };
  }

  /** The first index with the same term as this one, among those that are not forgotten. */
  firstOfTermAt(index: number): number {
    return this.lastUpToTerm(this.termAt(index) - 1) + 1;
  }

  /** The last index whose term is at most this one; if there is none, that of the last forgotten entry, or 0. */
  lastUpToTerm(term: number): number {
    let low = this.base;
    let high = this.lastIndex;
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if (this.termAt(middle) <= term) low = middle;
      else high = middle - 1;
    }
    return low;
  }
}
