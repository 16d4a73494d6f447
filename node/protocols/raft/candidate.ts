// A server that asks for votes (paper §5.2), or first whether it would get them (PreVote, dissertation §9.6). While a
// joint configuration is in force, it needs a majority of the old and of the new members (§4.3).

import type { Command, NodeId } from '../../contract.ts';
import type { Configurations } from './configurations.ts';
import type { RaftEnv } from './messages.ts';

export class Candidate {
  readonly env: RaftEnv;
  readonly name: 'pre-candidate' | 'candidate';
  readonly leader = null;
  /** A leader has handed leadership to this server, and clients may know. */
  readonly isSuccessor: boolean;
  votes = new Set<NodeId>();
  /** Commands for the leader that the successor is about to be. */
  held: Command[] = [];

  constructor(env: RaftEnv, name: Candidate['name'], isSuccessor: boolean) {
    this.env = env;
    this.name = name;
    this.isSuccessor = isSuccessor;
  }

  /** Adds a vote, and returns whether the votes received so far win the election. */
  count(voter: NodeId, configurations: Configurations): boolean {
    this.votes.add(voter);
    return configurations.hasQuorum((id) => this.votes.has(id));
  }

  end(): void {
    for (const { id } of this.held) this.env.reject(id, 'not-leader');
  }
}
