// The Merkle tree over the entries of a ledger. Its root stands for all of them, and a path of a few hashes proves that
// one entry is among them. With 2^k entries or more, the left side has as many as the largest 2^k below their number.

import { sha256 } from '../../kit/hash.ts';

export type PathStep = { readonly side: 'left' | 'right'; readonly hash: string };

export function hashOfPair(left: string, right: string): string {
  return sha256(`${left}${right}`);
}

export class MerkleTree {
  /** At level k, the hashes of 2^k entries each. */
  levels: string[][] = [[]];

  get size(): number {
    return this.levels[0]?.length ?? 0;
  }

  append(leaf: string): void {
    let hash = leaf;
    for (let level = 0; ; level++) {
      const hashes = (this.levels[level] ??= []);
      hashes.push(hash);
      if (hashes.length % 2 === 1) return;
      hash = hashOfPair(hashes.at(-2) ?? '', hash);
    }
  }

  truncate(size: number): void {
    for (const [level, hashes] of this.levels.entries()) hashes.length = Math.floor(size / 2 ** level);
  }

  /** The root over the first `size` entries. */
  root(size = this.size): string {
    return size === 0 ? sha256('') : this.#hash(0, size);
  }

  /**
   * The way from an entry, counted from 0, to the root over the first `size` entries: who stands beside it at each
   * step.
   */
  path(leaf: number, size: number): readonly PathStep[] {
    const steps: PathStep[] = [];
    let from = 0;
    let to = size;
    while (to - from > 1) {
      const middle = from + halfOf(to - from);
      if (leaf < middle) {
        steps.unshift({ side: 'right', hash: this.#hash(middle, to) });
        to = middle;
      } else {
        steps.unshift({ side: 'left', hash: this.#hash(from, middle) });
        from = middle;
      }
    }
    return steps;
  }

  #hash(from: number, to: number): string {
    const size = to - from;
    const level = Math.log2(size);
    if (Number.isInteger(level)) return this.levels[level]?.[from / size] ?? '';
    const middle = from + halfOf(size);
    return hashOfPair(this.#hash(from, middle), this.#hash(middle, to));
  }
}

/** The largest power of two below this number. */
function halfOf(size: number): number {
  return 2 ** (Math.ceil(Math.log2(size)) - 1);
}
