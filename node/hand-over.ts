// A leader that is stopped in order first hands over, so that nobody has to find out by a timeout that it is gone. It
// goes on until it knows the next leader: its vote may be needed to elect one. A node that leaves the members goes on
// until the others can do without it.

import type { Replica } from './replica.ts';

/** A node never takes longer than this to hand over before it ends. */
export const HAND_OVER_MS = 3_000;

/** Begins to hand over. Returns whether that is done; null: there is nothing to hand over. */
export function handOver(replica: Replica): (() => boolean) | null {
  const { canHandOver } = replica;
  if (!canHandOver && replica.status().leaving !== true) return null;
  if (canHandOver) replica.deliver({ type: 'transfer', to: null });
  return () => {
    const { leader, leaving } = replica.status();
    return leaving !== true && (!canHandOver || (leader !== null && leader !== replica.config.self));
  };
}
