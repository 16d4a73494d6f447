// The commander sends the messages of phase 2 for the proposer's ballot, repeats them, and announces decisions. It
// remembers what the others were told and how quickly they answer. Nothing of it is durable.
//
// Two messages may leave before the disk is done. `propose` may, because its ballot is durable and a later life begins
// a higher one, so nobody can propose another value at this (ballot, slot). `decided` may, because a decision never
// changes.

import type { NodeId, Reconfigure } from '../../contract.ts';
import { pageOf, pagesOf } from '../../kit/pages.ts';
import type { Acceptor } from './acceptor.ts';
import type { Configurations } from './configurations.ts';
import type { FailureDetector } from './failure-detector.ts';
import type { Learner } from './learner.ts';
import type { Membership } from './membership.ts';
import type { Accept, ProgressMessage } from './messages.ts';
import type { PaxosEnv, Settings } from './options.ts';
import type { Proposer } from './proposer.ts';
import type { Quorums } from './quorums.ts';
import { Resends } from './resends.ts';
import { ResponseTimes } from './response-times.ts';
import type { Proposal } from './values.ts';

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
  readonly responseTimes: ResponseTimes;
  readonly resends: Resends;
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
    this.responseTimes = new ResponseTimes(this.env.self);
    this.resends = new Resends(this.detector.periodMs);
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
      if (to.length > 0)
        this.env.sendBeforeDurable(to, { type: 'propose', ballot, decidedTo: this.learner.decidedTo, values: page });
      this.acceptor.propose(this.env.self, ballot, page);
    }
    if (this.options.thrifty) return;
    this.announcedTo = this.learner.decidedTo;
    this.announcedToAll = true;
  }

  membersAt(value: Proposal | undefined): readonly NodeId[] {
    return this.configurations.at(value?.slot ?? 0).members;
  }

  /** The acceptors that get a proposal: all, or with thrifty sending the quickest phase-2 quorum. */
  askedOf(members: readonly NodeId[]): readonly NodeId[] {
    return this.options.thrifty
      ? this.quorums.quickest(this.proposer.ballot, members, (member) => this.responseTimes.of(member))
      : members;
  }

  noteTime(from: NodeId, { slots }: Accept): void {
    const flight = from === this.env.self ? undefined : this.proposer.inFlight.get(slots[0]?.[0] ?? 0);
    if (flight !== undefined) this.responseTimes.answered(from, this.env.now() - flight.sentMs);
  }

  heartbeatAnswered(from: NodeId): void {
    this.responseTimes.alive(from, this.env.now() - this.heartbeatMs);
  }

  /** Sends retransmissions. */
  repeat(overdueMs: number): void {
    for (const member of this.configurations.members) if (member !== this.env.self) this.resend(member, overdueMs);
    this.proposer.resent(overdueMs, this.env.now());
  }

  /** Sends a heartbeat to those who got no proposal in this period. */
  heartbeat(): void {
    const untold = this.announcedToAll ? (this.membership.change?.command.op.add ?? []) : this.membership.others;
    if (untold.length === 0) return;
    this.env.send(untold, this.progressMessage('heartbeat'));
    this.heartbeatMs = this.env.now();
    if (!this.announcedToAll) this.announcedTo = this.learner.decidedTo;
  }

  /**
   * Sends overdue proposals again: one message per period, and twice as many as before while those are accepted. This
   * happens only by the timer, because answers may be duplicated.
   */
  resend(acceptor: NodeId, overdueMs: number): void {
    const overdue = this.proposer.overdue(acceptor, overdueMs);
    const [next] = overdue;
    if (next === undefined) return;
    this.responseTimes.silent(acceptor);
    const messages = this.resends.allowed(acceptor, next.slot, this.env.now());
    const { ballot } = this.proposer;
    for (const values of pagesOf(overdue, this.env.maxMessageBytes, messages))
      this.env.sendBeforeDurable(acceptor, { type: 'propose', ballot, decidedTo: this.learner.decidedTo, values });
  }

  endPeriod(): void {
    this.announcedToAll = false;
  }

  progressMessage(type: ProgressMessage['type']): ProgressMessage {
    return { type, ballot: this.proposer.ballot, decidedTo: this.learner.decidedTo };
  }

  announceDecided(): void {
    if (this.proposer.inFlight.size > 0 || this.learner.decidedTo <= this.announcedTo) return;
    if (this.membership.others.length > 0)
      this.env.sendBeforeDurable(this.membership.others, this.progressMessage('decided'));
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
