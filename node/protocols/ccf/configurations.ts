// The configurations in force, oldest first: the last committed one, and every later one in the ledger. A configuration
// takes effect when it is appended, and elections and commits need a majority in each of them.

import type { NodeId } from '../../contract.ts';
import { majorityOf, quorumSlot } from '../../kit/quorum.ts';

export type Configuration = { readonly index: number; readonly nodes: readonly NodeId[] };

export class Configurations {
  active: Configuration[] = [];

  get latest(): readonly NodeId[] {
    return this.active.at(-1)?.nodes ?? [];
  }

  /** Returns false if these are the latest nodes already. */
  add(index: number, nodes: readonly NodeId[]): boolean {
    const { latest } = this;
    if (latest.length === nodes.length && latest.every((id) => nodes.includes(id))) return false;
    this.active.push({ index, nodes });
    return true;
  }

  /** Forgets those that a committed one has replaced. */
  committed(index: number): void {
    while ((this.active[1]?.index ?? Infinity) <= index) this.active.shift();
  }

  rollBack(to: number): void {
    while ((this.active.at(-1)?.index ?? 0) > to) this.active.pop();
  }

  /** Everybody in any of them. */
  get nodes(): readonly NodeId[] {
    return [...new Set(this.active.flatMap(({ nodes }) => nodes))];
  }

  hasQuorum(has: (id: NodeId) => boolean): boolean {
    return (
      this.active.length > 0 && this.active.every(({ nodes }) => nodes.filter(has).length >= majorityOf(nodes.length))
    );
  }

  /** The highest index that a majority of each configuration has. */
  quorumIndex(matchOf: (id: NodeId) => number): number {
    return Math.min(...this.active.map(({ nodes }) => quorumSlot(nodes.map(matchOf), majorityOf(nodes.length))));
  }
}
