// `leader: stable` is Multi-Paxos: one distinguished proposer until it fails. The first node whose random timeout ends
// takes over.

import type { NodeId } from '../../../contract.ts';
import type { LeaderMode, ModeParts } from './mode.ts';

export class StableLeader implements LeaderMode {
  readonly hasLeader = true;
  readonly isElected = true;
  readonly isSticky = true;
  readonly proposer: ModeParts['proposer'];
  readonly detector: ModeParts['detector'];
  /** Whether this node is the one that begins, as in `stable:n1`. */
  readonly isFirst: boolean;

  constructor({ env, options, proposer, detector }: ModeParts) {
    this.proposer = proposer;
    this.detector = detector;
    this.isFirst = options.leader.node === env.self;
  }

  get refusal(): 'not-leader' | null {
    return this.proposer.phase === 'established' ? null : 'not-leader';
  }

  get helpers(): readonly (NodeId | null)[] {
    return [this.detector.leader];
  }

  campaignsAtStart(isNew: boolean): boolean {
    return this.isFirst && isNew;
  }

  onPreempted(): 'follow' {
    return 'follow';
  }

  waitForLeader(): void {
    this.detector.wait(null);
  }
}
