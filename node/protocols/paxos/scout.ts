// The scout sends the messages of phase 1 for the proposer's ballot. It remembers only when it last asked, and nothing
// of it is durable. A prepare leaves after this node's own promise is on disk, so no later life begins the same ballot.

import type { NodeId } from '../../contract.ts';
import type { Acceptor } from './acceptor.ts';
import type { Configurations } from './configurations.ts';
import type { PaxosEnv } from './options.ts';
import type { Proposer } from './proposer.ts';
import type { Quorums } from './quorums.ts';

export class Scout {
  readonly env: PaxosEnv;
  readonly quorums: Quorums;
  readonly configurations: Configurations;
  readonly acceptor: Acceptor;
  readonly proposer: Proposer;
  preparedMs = 0;
  /** The slot beyond all promises at the last tick of phase 1. It has not changed if no page arrived since. */
  preparedBeyond = 0;

  constructor(parts: Pick<Scout, 'env' | 'quorums' | 'configurations' | 'acceptor' | 'proposer'>) {
    this.env = parts.env;
    this.quorums = parts.quorums;
    this.configurations = parts.configurations;
    this.acceptor = parts.acceptor;
    this.proposer = parts.proposer;
  }

  prepare(acceptor: NodeId): void {
    const page = this.proposer.pageFor(acceptor);
    if (page === null) return;
    this.preparedMs = this.env.now();
    if (acceptor === this.env.self) this.acceptor.prepare(acceptor, this.proposer.ballot, page);
    else this.env.send(acceptor, { type: 'prepare', ballot: this.proposer.ballot, from: page });
  }

  /**
   * This node promises first, so that the ballot is durable before any prepare leaves. It may have to ask itself again,
   * too: a page is dropped if its slots were decided while it waited for the disk.
   */
  prepareAll(): void {
    this.prepare(this.env.self);
    this.prepareOthers();
  }

  /** In an early ballot of `allAboard`, the proposer's own promise is a phase-1 quorum. */
  prepareOthers(): void {
    const own = this.configurations.all.every(({ members }) => members.includes(this.env.self));
    if (own && this.quorums.isEarly(this.proposer.ballot)) return;
    for (const member of this.configurations.members) if (member !== this.env.self) this.prepare(member);
  }

  /** Asks for the promises that are missing, also of members of a configuration that does not apply yet. */
  prepareMissing(): void {
    for (const member of this.configurations.members) {
      if (member !== this.env.self && this.proposer.needsPromise(member)) this.prepare(member);
    }
  }

  /**
   * An acceptor whose promise is complete would hear nothing until phase 1 ends. It could then start an election while
   * the candidate still reads the pages of others. While pages arrive, it is therefore asked for the slots beyond.
   */
  prepareBeyond(): void {
    const { ballot, promises } = this.proposer;
    const { beyond } = promises;
    if (beyond === this.preparedBeyond) return;
    this.preparedBeyond = beyond;
    const complete = this.configurations.members.filter(
      (member) => member !== this.env.self && promises.isComplete(member),
    );
    if (complete.length > 0) this.env.send(complete, { type: 'prepare', ballot, from: beyond });
  }
}
