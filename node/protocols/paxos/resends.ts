// Limits how many messages a proposer sends again at once. Repeating a lost burst as one burst would lose it again, but
// one message per period would never catch up under load. So the number doubles while the acceptor makes progress.

import type { NodeId } from '../../contract.ts';
import { Repeats } from '../../kit/repeats.ts';

const MAX_MESSAGES = 32;
/** A retransmission is overdue after one and a half periods. After this many, a gap counts as a new loss. */
const SAME_LOSS_PERIODS = 3;

export class Resends {
  readonly periodMs: number;
  /** The latest retransmission to each acceptor: its first slot, number of messages and time. */
  latest = new Map<NodeId, { readonly slot: number; readonly messages: number; readonly atMs: number }>();
  readonly repeats = new Repeats();

  constructor(periodMs: number) {
    this.periodMs = periodMs;
  }

  /** How many messages may be sent again now. `slot` is the first one that the acceptor lacks. */
  allowed(acceptor: NodeId, slot: number, nowMs: number): number {
    if (!this.repeats.admit(acceptor, slot, slot, nowMs)) return 0;
    const before = this.latest.get(acceptor);
    const goesOn =
      before !== undefined && slot > before.slot && nowMs - before.atMs <= SAME_LOSS_PERIODS * this.periodMs;
    const messages = goesOn ? Math.min(2 * before.messages, MAX_MESSAGES) : 1;
    this.latest.set(acceptor, { slot, messages, atMs: nowMs });
    return messages;
  }
}
