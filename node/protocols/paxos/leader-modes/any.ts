// `leader: any`: every node proposes the commands of its own clients, and keeps its ballot until another begins a
// higher one. The loser of such a duel backs off. Nodes gossip how far they know every slot decided, since no leader
// tells them.

import type { NodeId } from '../../../contract.ts';
import type { LeaderMode, ModeParts } from './mode.ts';

/**
 * How often the back-off may double. It has to become long enough for every member to complete both phases in turn:
 * with 3 doublings, eight proposers decided nothing for 20 s over links with 5 % loss.
 */
const MAX_DOUBLINGS = 6;
/** Length of a fixed back-off, in periods. */
const FIXED_PERIODS = 3;

export class AnyProposer implements LeaderMode {
  readonly hasLeader = false;
  readonly isElected = false;
  readonly isSticky = false;
  readonly env: ModeParts['env'];
  readonly backoff: string;
  readonly periodMs: number;
  readonly learner: ModeParts['learner'];
  readonly acceptor: ModeParts['acceptor'];
  readonly proposer: ModeParts['proposer'];
  readonly membership: ModeParts['membership'];
  /** Ticks without progress after slot `stuckAt`, while a later slot has a value and no proposer is heard. */
  stuckTicks = 0;
  stuckAt = 0;
  backingOff = false;
  duels = 0;

  constructor({ env, options, detector, learner, acceptor, proposer, membership }: ModeParts) {
    this.env = env;
    this.backoff = options.backoff;
    this.periodMs = detector.periodMs;
    this.learner = learner;
    this.acceptor = acceptor;
    this.proposer = proposer;
    this.membership = membership;
  }

  get refusal(): 'no-quorum' | null {
    const votes = this.membership.isMember && this.acceptor.recovery === null;
    return votes || this.proposer.phase === 'established' ? null : 'no-quorum';
  }

  get helpers(): readonly NodeId[] {
    return this.membership.others;
  }

  /** Whether there is something to propose, or a slot to finish for another proposer. */
  get hasWork(): boolean {
    return this.proposer.hasValues || this.proposer.waiting.size > 0 || this.stuckTicks >= 2;
  }

  campaignsAtStart(): boolean {
    return false;
  }

  wantsBallot(): boolean {
    return this.proposer.hasValues && !this.backingOff && this.proposer.isPassive;
  }

  onPreempted(): 'wait' {
    if (this.hasWork) this.backOff();
    return 'wait';
  }

  onRival(): void {
    this.stuckTicks = 0;
  }

  onChosen(): void {
    this.duels = 0;
  }

  tick(): void {
    const { isMember, others, change } = this.membership;
    if (!isMember) return;
    this.membership.gossip(others, change !== null);
    this.watchStuckSlots();
  }

  /**
   * Some node must finish a slot or a change of members whose proposer is gone. It campaigns after two periods without
   * progress.
   */
  watchStuckSlots(): void {
    const { decidedTo, configurations } = this.learner;
    const isUnfinished = this.acceptor.lastSlot > decidedTo || !configurations.latest.settled;
    const stuck = isUnfinished && decidedTo === this.stuckAt && this.proposer.isPassive;
    this.stuckTicks = stuck ? this.stuckTicks + 1 : 0;
    this.stuckAt = decidedTo;
    if (this.stuckTicks >= 2) this.backOff();
  }

  /** Waits before the next ballot, so that a duelling proposer has time for its two round trips. */
  backOff(): void {
    if (this.backingOff) return;
    this.backingOff = true;
    this.env.setTimer('backOff', this.backOffPeriods() * this.periodMs);
  }

  backOffPeriods(): number {
    switch (this.backoff) {
      case 'none':
        return 0;
      case 'fixed':
        return FIXED_PERIODS;
      default:
        return 2 + this.env.random() * 2 ** Math.min(this.duels++, MAX_DOUBLINGS);
    }
  }

  endBackOff(): boolean {
    this.backingOff = false;
    return this.hasWork && this.proposer.isPassive;
  }
}
