// Who may become a member, and which changes the primary accepts.

import type { Env, Json, NodeId, Reconfigure } from '../../contract.ts';
import { majorityOf } from '../../kit/quorum.ts';
import type { Consensus } from './consensus.ts';
import type { Options } from './options.ts';

export class Membership {
  readonly env: Env<Json, never, Options>;
  readonly consensus: Consensus;
  /** Nodes that have asked to join, and are no members yet. */
  readonly pending = new Set<NodeId>();
  /** When the last message of each node arrived. */
  readonly heardMs = new Map<NodeId, number>();
  /** The last primary that has answered or invited this node. The first members may all have left. */
  contact: NodeId | null = null;

  constructor(env: Env<Json, never, Options>, consensus: Consensus) {
    this.env = env;
    this.consensus = consensus;
  }

  // On the primary

  /** The members after this change, or why it is rejected. */
  membersAfter({ add, remove }: Reconfigure): readonly NodeId[] | 'busy' | 'malformed' | 'no-quorum' {
    const { latest } = this.consensus.configurations;
    const next = [...latest.filter((id) => !remove.includes(id)), ...add];
    if (next.length === 0 || add.some((id) => latest.includes(id)) || remove.some((id) => !latest.includes(id)))
      return 'malformed';
    const unknown = add.filter((id) => !this.pending.has(id));
    for (const id of unknown) this.env.send(id, { type: 'joinResponse', status: 'PENDING' });
    if (unknown.length > 0) return 'busy';
    if (!this.env.options.strictReconfigCheck || this.hasLiveMajority(next, (id) => this.heardMs.get(id))) return next;
    // A new primary gives every node the time for a first answer.
    const mayAnswer = this.hasLiveMajority(next, (id) => this.consensus.peers.get(id)?.heardMs ?? this.heardMs.get(id));
    return mayAnswer ? 'busy' : 'no-quorum';
  }

  /** A node is live if it was heard within the shortest election timeout. */
  hasLiveMajority(nodes: readonly NodeId[], heardMs: (id: NodeId) => number | undefined): boolean {
    const sinceMs = this.env.now() - this.consensus.settings.electionTimeoutMs / 2;
    const live = nodes.filter((id) => id === this.env.self || (heardMs(id) ?? -Infinity) > sinceMs);
    return live.length >= majorityOf(nodes.length);
  }

  /** A new node is PENDING until a reconfiguration makes it TRUSTED. */
  admit(from: NodeId): void {
    if (!this.consensus.isLeader) return;
    const isMember = this.consensus.configurations.latest.includes(from);
    if (!isMember) this.pending.add(from);
    this.env.send(from, { type: 'joinResponse', status: isMember ? 'TRUSTED' : 'PENDING' });
  }

  // On a new node

  /** Goes on until its addition is committed: a new primary may drop that, and does not know who has asked. */
  askToJoin(): void {
    const { env, consensus, contact } = this;
    const { configurations, ledger, retirement } = consensus;
    const isMember = configurations.active.some(
      ({ index, nodes }) => index <= ledger.commitIndex && nodes.includes(env.self),
    );
    if (isMember || retirement.phase === 'Completed' || consensus.isRetiredCommitted) return;
    env.send(contact === null || env.members.includes(contact) ? env.members : [...env.members, contact], {
      type: 'join',
    });
    env.setTimer('join', consensus.settings.messageTimeoutMs);
  }
}
