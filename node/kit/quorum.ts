// Quorums: how many votes decide, up to which slot a quorum has got, and the moment at which a vote is won.

import type { NodeId } from '../contract.ts';

/** The size of a majority. Any two majorities have a member in common. */
export function majorityOf(members: number): number {
  return Math.floor(members / 2) + 1;
}

/**
 * The highest slot that at least `quorum` members have reached, or 0 if there are too few members. `held` has one slot
 * per member, and is sorted in place.
 */
export function quorumSlot(held: number[], quorum: number): number {
  // For so few numbers, inserting is several times as fast as Array.sort.
  for (let next = 1; next < held.length; next++) {
    const slot = held[next] as number;
    let at = next;
    for (; at > 0 && (held[at - 1] as number) < slot; at--) held[at] = held[at - 1] as number;
    held[at] = slot;
  }
  return held[quorum - 1] ?? 0;
}

/** Counts each voter once. */
export class Votes {
  readonly quorum: number;
  voters = new Set<NodeId>();

  constructor(quorum: number) {
    this.quorum = quorum;
  }

  /** Returns true exactly once, for the vote that completes the quorum. */
  add(voter: NodeId): boolean {
    if (this.voters.has(voter)) return false;
    this.voters.add(voter);
    return this.voters.size === this.quorum;
  }
}
