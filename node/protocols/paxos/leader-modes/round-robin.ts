// `leader: roundRobin`: when the leader fails, the next node in order waits one timeout, the one after it two, and so
// on, so that candidates do not meet.

import type { NodeId } from '../../../contract.ts';
import { BALLOT_STEP, numberOf } from '../messages.ts';
import type { LeaderMode, ModeParts } from './mode.ts';

export class RoundRobinLeader implements LeaderMode {
  readonly hasLeader = true;
  readonly isElected = true;
  readonly isSticky = false;
  readonly self: NodeId;
  readonly configurations: ModeParts['configurations'];
  readonly proposer: ModeParts['proposer'];
  readonly detector: ModeParts['detector'];

  constructor({ env, configurations, proposer, detector }: ModeParts) {
    this.self = env.self;
    this.configurations = configurations;
    this.proposer = proposer;
    this.detector = detector;
  }

  get refusal(): 'not-leader' | null {
    return this.proposer.phase === 'established' ? null : 'not-leader';
  }

  get helpers(): readonly (NodeId | null)[] {
    return [this.detector.leader];
  }

  campaignsAtStart(): boolean {
    return false;
  }

  onPreempted(): 'follow' {
    return 'follow';
  }

  waitForLeader(): void {
    const { members } = this.configurations;
    const last = members.findIndex((member) => numberOf(member) === this.detector.leaderBallot % BALLOT_STEP);
    const own = members.indexOf(this.self);
    if (own < 0) return;
    const after = this.detector.leaderBallot === 0 ? own + 1 : (own - last + members.length) % members.length;
    this.detector.wait(after === 0 ? members.length : after);
  }
}
