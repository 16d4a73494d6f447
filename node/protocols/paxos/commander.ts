// The commander sends the messages of phase 2 for the proposer's ballot: it chooses who gets a proposal, and announces
// decisions. streams.ts repeats what is lost. Nothing of it is durable.
//
// Two messages may leave before the disk is done. `propose` may, because its ballot is durable and a later life begins
// a higher one, so nobody can propose another value at this (ballot, slot). `decided` may, because a decision never
// changes.

import type { NodeId, Reconfigure } from '../../contract.ts';
import { pageOf } from '../../kit/pages.ts';
import type { Acceptor } from './acceptor.ts';
import type { Configurations } from './configurations.ts';
import type { FailureDetector } from './failure-detector.ts';
import type { Learner } from './learner.ts';
import type { Membership } from './membership.ts';
import type { ProgressMessage } from './messages.ts';
import type { PaxosEnv, Settings } from './options.ts';
import type { Proposer } from './proposer.ts';
import type { Quorums } from './quorums.ts';
import { Streams } from './streams.ts';
import type { Proposal } from './values.ts';

/** Under load, a lagging acceptor gets heartbeats more often, so that it begins to catch up soon after its return. */
const LAGGING_HEARTBEATS_PER_PERIOD = 5;

export class Commander {
  readonly env: PaxosEnv;
  readonly options: Settings;
  readonly quorums: Quorums;
  readonly configurations: Configurations;
  readonly learner: Learner;
  readonly acceptor: Acceptor;
  readonly proposer: Proposer;
  readonly detector: FailureDetector;
  readonly membership: Membership;
  readonly streams: Streams;
  heartbeatMs = 0;
  /** The last decided slot that was announced to the others; -1 makes a new leader announce it in any case. */
  announcedTo = 0;
  /** Whether a message went to all others since the last tick, so that they need no heartbeat. */
  announcedToAll = false;

  constructor(
    parts: Pick<
      Commander,
      'env' | 'options' | 'quorums' | 'configurations' | 'learner' | 'acceptor' | 'proposer' | 'detector' | 'membership'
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
    this.streams = new Streams(this.env, this.learner, this.proposer, this.options.timeoutMs, this.detector.periodMs);
  }

  takeOver(): void {
    this.announcedTo = -1;
  }

  propose(values: readonly Proposal[]): void {
    const { ballot } = this.proposer;
    for (let first = 0; first < values.length;) {
      const members = this.membersAt(values[first]);
      const alike = pageOf(values, this.env.maxMessageBytes, first);
      const end = alike.findIndex((value) => this.membersAt(value) !== members);
      const page = end < 0 ? alike : alike.slice(0, end);
      first += page.length;
      const to = this.askedOf(members).filter((member) => member !== this.env.self);
      this.streams.propose(to, page);
      this.acceptor.propose(this.env.self, ballot, page);
    }
    if (this.options.thrifty) return;
    this.announcedTo = this.learner.decidedTo;
    this.announcedToAll = true;
    if (this.env.now() - this.heartbeatMs >= this.detector.periodMs / LAGGING_HEARTBEATS_PER_PERIOD)
      this.sendHeartbeat(this.configurations.members.filter((member) => this.streams.lags(member)));
  }

  membersAt(value: Proposal | undefined): readonly NodeId[] {
    return this.configurations.at(value?.slot ?? 0).members;
  }

  /**
   * The acceptors that get a proposal: with thrifty sending the quickest phase-2 quorum, else all. Those that lag are
   * left out if the rest is a quorum. They fetch the decisions at their own pace, which keeps their links from filling.
   */
  askedOf(members: readonly NodeId[]): readonly NodeId[] {
    const { ballot } = this.proposer;
    if (this.options.thrifty) return this.quickestOf(members);
    const keepsUp = (member: NodeId) => !this.streams.lags(member);
    return this.quorums.phase2(ballot, members, keepsUp) ? members.filter(keepsUp) : members;
  }

  /** Without a spare vote each loss delays all later slots, so on lossy links one more acceptor is asked. */
  quickestOf(members: readonly NodeId[]): readonly NodeId[] {
    const responseMs = (member: NodeId) => this.streams.responseMs(member);
    const quorum = this.quorums.quickest(this.proposer.ballot, members, responseMs);
    if (!this.streams.isLossy) return quorum;
    const rest = members.filter((member) => !quorum.includes(member)).toSorted((a, b) => responseMs(a) - responseMs(b));
    return [...quorum, ...rest.slice(0, 1)];
  }

  heartbeatAnswered(from: NodeId, decidedTo: number): void {
    const stream = this.streams.to(from);
    if (decidedTo >= this.learner.decidedTo) stream.resume();
    // A heartbeat waits for no disk, so it gives only a first estimate for thrifty sending.
    if (stream.isSilent && stream.roundTrip.smoothedMs === null) stream.measured(this.env.now() - this.heartbeatMs);
    stream.isSilent = false;
  }

  /** Called once per period in phase 2. */
  tick(overdueMs: number): void {
    this.streams.tick(overdueMs);
    this.proposer.adjustWindow(this.env.now(), this.detector.periodMs);
  }

  /** Called once per period on a leader. Those who got its proposals need no heartbeat. */
  heartbeat(): void {
    if (!this.options.thrifty) this.streams.findLagging();
    const { others, change } = this.membership;
    const isUntold = (id: NodeId) => this.streams.lags(id) || change?.command.op.add.includes(id) === true;
    this.sendHeartbeat(this.announcedToAll ? others.filter(isUntold) : others);
    if (!this.announcedToAll && others.length > 0) this.announcedTo = this.learner.decidedTo;
  }

  sendHeartbeat(to: readonly NodeId[]): void {
    if (to.length === 0) return;
    this.env.send(to, this.progressMessage('heartbeat'));
    this.heartbeatMs = this.env.now();
  }

  endPeriod(): void {
    this.announcedToAll = false;
  }

  progressMessage(type: ProgressMessage['type']): ProgressMessage {
    return { type, ballot: this.proposer.ballot, decidedTo: this.learner.decidedTo };
  }

  announceDecided(): void {
    if (this.proposer.inFlight.size > 0 || this.learner.decidedTo <= this.announcedTo) return;
    const to = this.membership.others.filter((id) => !this.streams.lags(id));
    if (to.length > 0) this.env.sendBeforeDurable(to, this.progressMessage('decided'));
    this.announcedTo = this.learner.decidedTo;
  }

  /** The proposer of the change tells the removed nodes that it is complete, because no other node will. */
  tellRemoved({ remove }: Reconfigure): void {
    const told = [...remove, ...(this.membership.isMember ? [] : this.configurations.members)].filter(
      (id) => id !== this.env.self,
    );
    if (told.length > 0 && this.proposer.phase === 'established')
      this.env.sendBeforeDurable(told, this.progressMessage('decided'));
  }
}
