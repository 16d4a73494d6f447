// Reads that wait for no entry (ReadIndex, dissertation §6.4). The leader notes its commit index, asks the others once
// whether anybody knows a later term, and answers when a majority has confirmed it: nobody can have committed more in
// between. Only replies to a question that was asked after the read count.

import type { Command, NodeId } from '../../contract.ts';
import type { Configurations } from './configurations.ts';
import type { RaftEnv } from './messages.ts';

/** Of a client of the leader, or of a follower that serves the read itself. */
export type Read = { readonly command: Command } | { readonly follower: NodeId; readonly read: number };
type Round = {
  readonly round: number;
  readonly index: number;
  readonly reads: readonly Read[];
  readonly by: Set<NodeId>;
};

/** A leader refuses reads while this many wait. */
const MAX_WAITING = 16_384;
const FIRST_NUMBERS = 2 ** 32;

/**
 * Numbers the questions of a follower. A late answer to an earlier question has an old index, so no number may come
 * twice in a term: they go on when the server changes its role, and begin at a random one in each life.
 */
export class ReadNumbers {
  readonly env: RaftEnv;
  last: number | null = null;

  constructor(env: RaftEnv) {
    this.env = env;
  }

  next(): number {
    this.last ??= Math.floor(this.env.random() * FIRST_NUMBERS);
    return ++this.last;
  }
}

export class Reads {
  /** Not asked for yet. */
  fresh: Read[] = [];
  /** Oldest first. */
  rounds: Round[] = [];
  lastRound = 0;
  waiting = 0;

  /** Returns false if too many wait. */
  add(read: Read): boolean {
    if (this.waiting >= MAX_WAITING) return false;
    this.waiting++;
    this.fresh.push(read);
    return true;
  }

  /** Begins a round for all new reads. Returns its number, or null if there is none. */
  ask(commitIndex: number, leader: NodeId): number | null {
    if (this.fresh.length === 0) return null;
    this.rounds.push({ round: ++this.lastRound, index: commitIndex, reads: this.fresh, by: new Set([leader]) });
    this.fresh = [];
    return this.lastRound;
  }

  /** Whoever confirms a round confirms those before it. Returns the rounds that a quorum has confirmed now. */
  confirm(round: number, by: NodeId, configurations: Configurations): readonly Round[] {
    for (const open of this.rounds) if (open.round <= round) open.by.add(by);
    const last = this.rounds.findLastIndex((open) => configurations.hasQuorum((id) => open.by.has(id)));
    const confirmed = this.rounds.splice(0, last + 1);
    for (const { reads } of confirmed) this.waiting -= reads.length;
    return confirmed;
  }

  /** The commands that were not answered. */
  get commands(): readonly Command[] {
    const reads = [...this.rounds.flatMap((open) => open.reads), ...this.fresh];
    return reads.flatMap((read) => ('command' in read ? read.command : []));
  }
}
