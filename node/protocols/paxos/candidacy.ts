// When a process begins a ballot, and how it reacts to a higher one. What differs between the values of the option
// `leader` is in leader-modes/. Nothing here is durable. Safety needs only that a new ballot lies above this node's
// promise; all else serves progress.

import type { Command, NodeId, Reconfigure } from '../../contract.ts';
import type { Acceptor } from './acceptor.ts';
import type { Configurations } from './configurations.ts';
import type { FailureDetector } from './failure-detector.ts';
import type { LeaderMode } from './leader-modes/mode.ts';
import type { Learner } from './learner.ts';
import type { Membership } from './membership.ts';
import { BALLOT_STEP, ballotAbove, type Nack, numberOf } from './messages.ts';
import type { PaxosEnv, Settings } from './options.ts';
import type { Proposer } from './proposer.ts';
import { FIRST_LATE_BALLOT, type Quorums } from './quorums.ts';
import type { Scout } from './scout.ts';

export class Candidacy {
  readonly env: PaxosEnv;
  readonly options: Settings;
  readonly quorums: Quorums;
  readonly configurations: Configurations;
  readonly learner: Learner;
  readonly acceptor: Acceptor;
  readonly proposer: Proposer;
  readonly detector: FailureDetector;
  readonly membership: Membership;
  readonly scout: Scout;
  readonly mode: LeaderMode;
  /** The highest ballot seen in any message. */
  highestBallot = 0;
  /** What this node had promised when it began its ballot. */
  promisedBefore = 0;
  /** The first slot of the last page that the candidate of the promised ballot has asked for. */
  lastAskedPage = 0;
  /** Whether an early ballot has failed, so that this process uses ordinary quorums until it restarts. */
  allAboardFailed = false;

  constructor(
    parts: Pick<
      Candidacy,
      | 'env'
      | 'options'
      | 'quorums'
      | 'configurations'
      | 'learner'
      | 'acceptor'
      | 'proposer'
      | 'detector'
      | 'membership'
      | 'scout'
      | 'mode'
    >,
  ) {
    this.env = parts.env;
    this.options = parts.options;
    this.quorums = parts.quorums;
    this.configurations = parts.configurations;
    this.learner = parts.learner;
    this.acceptor = parts.acceptor;
    this.proposer = parts.proposer;
    this.detector = parts.detector;
    this.membership = parts.membership;
    this.scout = parts.scout;
    this.mode = parts.mode;
  }

  get isStickyLeader(): boolean {
    return this.mode.isSticky && this.proposer.phase === 'established';
  }

  submit(command: Command): void {
    if (this.proposer.owned.has(command.id)) return;
    const { refusal } = this.mode;
    if (refusal !== null) this.env.reject(command.id, refusal, this.detector.leader ?? undefined);
    else if (!this.proposer.enqueue(command)) this.env.reject(command.id, 'busy');
  }

  reconfigure(command: Command<Reconfigure>): void {
    const { latest } = this.configurations;
    if (this.membership.change?.command.id === command.id || latest.change?.id === command.id) return;
    if (this.mode.refusal !== null) this.env.reject(command.id, 'not-leader', this.detector.leader ?? undefined);
    else this.membership.begin(command);
  }

  // Beginning a ballot

  start(isNew: boolean): void {
    this.highestBallot = this.acceptor.promised;
    if (this.mode.campaignsAtStart(isNew)) this.campaign();
    else this.mode.waitForLeader?.();
  }

  /** Begins phase 1 in a new ballot, or repeats it in the current one if no higher ballot was seen. */
  campaign(): void {
    if (!this.membership.isMember || this.acceptor.recovery !== null) {
      this.mode.waitForLeader?.();
      return;
    }
    if (this.proposer.phase !== 'preparing') {
      this.promisedBefore = this.acceptor.promised;
      this.proposer.begin(this.nextBallot());
      this.highestBallot = this.proposer.ballot;
      if (this.mode.isElected) this.detector.leader = null;
    }
    this.scout.prepareAll();
    this.mode.waitForLeader?.();
  }

  campaignAnew(): void {
    this.proposer.lose();
    this.campaign();
  }

  nextBallot(): number {
    const above = Math.max(this.highestBallot, this.acceptor.promised);
    const number = numberOf(this.env.self) ?? 0;
    const ballot = ballotAbove(above, number);
    const early = this.quorums.isEarly(ballot) && !this.allAboardFailed;
    return early || !this.options.allAboard
      ? ballot
      : ballotAbove(Math.max(above, FIRST_LATE_BALLOT - BALLOT_STEP), number);
  }

  // Giving it up

  /**
   * A node that refuses because of its own ballot has only missed this leader, and the others have promised it nothing.
   * The leader then goes on in a higher ballot, which takes one round trip.
   */
  onNack(from: NodeId, { promised }: Nack): void {
    this.highestBallot = Math.max(this.highestBallot, promised);
    if (promised <= this.proposer.ballot) return;
    const wasMissed = this.isStickyLeader && promised % BALLOT_STEP === numberOf(from);
    if (wasMissed && this.hearsQuorum(Infinity)) this.campaignAnew();
    else this.lose();
  }

  /** Whether this node is a candidate with no promise but its own, which it may still withdraw. */
  get isTentative(): boolean {
    const { phase, ballot, promises } = this.proposer;
    return (
      phase === 'preparing' &&
      this.mode.isSticky &&
      this.acceptor.promised === ballot &&
      [...promises.pages.keys()].every((node) => node === this.env.self)
    );
  }

  /** The promise that binds this node. */
  get firmPromise(): number {
    return this.isTentative ? this.promisedBefore : this.acceptor.promised;
  }

  /**
   * Called for a message of phase 2. A candidate that has merely missed the leader gives up and follows again.
   * Otherwise it would refuse the leader's ballot, and force it into a new one.
   */
  withdrawFor(from: NodeId, ballot: number): void {
    if (!this.isTentative || ballot > this.proposer.ballot || !this.configurations.members.includes(from)) return;
    if (ballot < Math.max(this.promisedBefore, this.detector.leaderBallot)) return;
    this.lose();
    this.acceptor.withdraw(this.promisedBefore);
  }

  /** Called when a higher ballot is seen. */
  lose(): void {
    if (this.proposer.isPassive) return;
    if (this.quorums.isEarly(this.proposer.ballot)) this.allAboardFailed = true;
    this.proposer.lose();
    const next = this.mode.onPreempted();
    if (next === 'campaign') this.campaign();
    else if (next === 'follow') this.becomeFollower('not-leader');
  }

  stepDown(): void {
    this.proposer.lose();
    this.becomeFollower('no-quorum');
  }

  becomeFollower(reason: 'not-leader' | 'no-quorum'): void {
    if (this.detector.leader === this.env.self) this.detector.leader = null;
    this.mode.waitForLeader?.();
    for (const command of this.proposer.drop()) this.env.reject(command.id, reason, this.detector.leader ?? undefined);
    this.membership.giveUpChange('not-leader');
  }

  /** Called once per period in phase 2. A leader that no quorum answers steps down for one that has a quorum. */
  keepsBallot(): boolean {
    if (this.mode.isElected && !this.hearsQuorum(Infinity)) {
      this.stepDown();
      return false;
    }
    const { ballot } = this.proposer;
    return !(
      this.quorums.isEarly(ballot) && this.fallBackToMajorities(!this.mode.hasLeader || this.hearsQuorum(ballot))
    );
  }

  /** Whether a phase-2 quorum for this ballot answers this leader. */
  hearsQuorum(ballot: number): boolean {
    const { members } = this.configurations.at(this.learner.decidedTo + 1);
    return this.quorums.phase2(ballot, members, (member) => this.detector.hears(member));
  }

  /**
   * Ends the early ballots of `allAboard` if an acceptor does not answer, and campaigns with ordinary quorums. Returns
   * whether it did.
   */
  fallBackToMajorities(hearsAll: boolean): boolean {
    const sinceMs = this.proposer.waitingSinceMs;
    if (hearsAll && (sinceMs === null || this.env.now() - sinceMs < this.options.timeoutMs[0])) return false;
    this.allAboardFailed = true;
    this.proposer.lose();
    this.campaign();
    return true;
  }

  // Other proposers

  /** Returns false if the candidate is to be ignored, because there is a leader. */
  heardCandidate(from: NodeId, ballot: number, slot: number): boolean {
    this.highestBallot = Math.max(this.highestBallot, ballot);
    if (ballot > this.acceptor.promised && from !== this.detector.leader && this.hasLeader()) return false;
    this.mode.onRival?.();
    if (ballot > this.acceptor.promised) this.yieldTo(ballot);
    // Each new page that the candidate asks for postpones this node's own campaign, or long promises would never end.
    else if (ballot === this.acceptor.promised && slot > this.lastAskedPage && this.detector.leader === null)
      this.mode.waitForLeader?.();
    if (ballot >= this.acceptor.promised) this.lastAskedPage = slot;
    return true;
  }

  /**
   * Whether there is a stable leader that has its quorum, as far as this node hears. It then promises nothing to
   * others: a node that only misses this leader would depose it. A leader without its quorum falls silent.
   */
  hasLeader(): boolean {
    return this.isStickyLeader || (this.mode.isSticky && this.detector.hearsLeader);
  }

  /** Gives the candidate of a higher ballot one timeout to become the leader. */
  yieldTo(ballot: number): void {
    if (ballot > this.proposer.ballot) this.lose();
    if (!this.mode.isElected || ballot <= this.detector.leaderBallot) return;
    this.detector.leader = null;
    this.mode.waitForLeader?.();
  }

  heardProposal(from: NodeId, ballot: number, decidedTo: number): void {
    this.withdrawFor(from, ballot);
    this.heardProposer(from, ballot, decidedTo);
    this.mode.onRival?.();
    if (ballot > this.acceptor.promised && ballot > this.proposer.ballot) this.lose();
  }

  /** Decided values or a state arrive. If the leader sends them, its heartbeats may be waiting behind them. */
  heardData(from: NodeId): void {
    if (from === this.detector.leader) this.mode.waitForLeader?.();
  }

  /** Follows a proposer that has completed phase 1, unless this node knows that the proposer was removed. */
  heardProposer(from: NodeId, ballot: number, decidedTo: number): void {
    this.highestBallot = Math.max(this.highestBallot, ballot);
    const { members, latest } = this.configurations;
    const left =
      latest.settled && decidedTo <= this.learner.decidedTo && this.membership.isMember && !members.includes(from);
    if (
      !this.mode.isElected ||
      left ||
      ballot < this.acceptor.promised ||
      ballot < this.detector.leaderBallot ||
      from === this.env.self
    )
      return;
    if (ballot > this.proposer.ballot) this.lose();
    this.detector.follow(from, ballot);
    this.mode.waitForLeader?.();
  }
}
