// `leader: fixed:n1`: only n1 ever proposes, and nobody takes over. It queues commands while it has no ballot.

import type { NodeId } from '../../../contract.ts';
import type { LeaderMode, ModeParts } from './mode.ts';

export class FixedLeader implements LeaderMode {
  readonly hasLeader = true;
  readonly isElected = false;
  readonly isSticky = false;
  readonly refusal: 'not-leader' | null;
  readonly helpers: readonly (NodeId | null)[];

  constructor({ env, options: { leader } }: ModeParts) {
    this.refusal = leader.node === env.self ? null : 'not-leader';
    this.helpers = [leader.node];
  }

  campaignsAtStart(): boolean {
    return this.refusal === null;
  }

  onPreempted(): 'campaign' {
    return 'campaign';
  }
}
