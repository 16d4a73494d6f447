// The term of a server and its vote in that term (paper, figure 2). Both are on disk before a message leaves that
// depends on them.

import type { NodeId } from '../../contract.ts';
import type { DiskEntry, RaftEnv } from './messages.ts';

const RECOVERY_NUMBERS = 2 ** 32;

export class Votes {
  readonly env: RaftEnv;
  currentTerm = 0;
  votedFor: NodeId | null = null;
  /** A number drawn when this server found its disk lost. Until it is null again, the server has no vote. */
  recovery: number | null = null;

  constructor(env: RaftEnv) {
    this.env = env;
  }

  save(term: number, votedFor: NodeId | null): void {
    this.currentTerm = term;
    this.votedFor = votedFor;
    this.env.persist({ term, votedFor });
  }

  beginRecovery(): void {
    this.recovery = Math.floor(this.env.random() * RECOVERY_NUMBERS);
    this.env.persist({ recovery: this.recovery });
  }

  /** In this term, the server may have voted for the leader. It must not vote for another candidate. */
  endRecovery(leader: NodeId): void {
    this.save(this.currentTerm, leader);
    this.recovery = null;
    this.env.persist({ recovery: null });
  }

  /** What the disk has to hold instead of all that was saved. */
  get records(): readonly DiskEntry[] {
    const { currentTerm: term, votedFor, recovery } = this;
    return [{ term, votedFor }, ...(recovery === null ? [] : [{ recovery }])];
  }
}
