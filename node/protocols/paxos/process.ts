// One Paxos process, which has all of Lamport's roles (proposer.ts, acceptor.ts, learner.ts). It keeps no state of its
// own: it says which part hears what, and passes each decision on to those that it concerns. A part knows only the
// parts that are made before it.
//
// State              | Durable | Meaning
// acceptor.promised  | yes     | the highest ballot promised; on disk never below a ballot that this node began
// acceptor.votes     | yes     | the latest acceptance in each slot
// learner.decided    | yes     | as a vote, or as a `learned` record if the node voted for something else; the last few
//                    |         | decisions may be missing on disk and are learned again
// proposer.*         | no      | ballot, phase, proposals in flight, queue; a restarted node begins a new ballot
// detector.leader    | no      | the distinguished proposer of the highest ballot heard
//
// Invariants:
// - Only one life of one proposer begins a given ballot.
// - A promise or an acceptance is durable before its answer leaves.
// - Every phase-1 quorum meets every phase-2 quorum of lower ballots.
// - There is one value for each (ballot, slot).
// - A slot is decided when a phase-2 quorum has accepted durably.

import type { Command, Json, Machine, NodeId, Status } from '../../contract.ts';
import { CommandIndex } from '../../kit/command-index.ts';
import { reportLimit } from '../../kit/limits.ts';
import { Acceptor } from './acceptor.ts';
import { Candidacy } from './candidacy.ts';
import { CatchUp } from './catch-up.ts';
import { Commander } from './commander.ts';
import { Compaction, type Installed } from './compaction.ts';
import { Configurations } from './configurations.ts';
import { FailureDetector } from './failure-detector.ts';
import { AnyProposer } from './leader-modes/any.ts';
import { FixedLeader } from './leader-modes/fixed.ts';
import type { LeaderMode } from './leader-modes/mode.ts';
import { RoundRobinLeader } from './leader-modes/round-robin.ts';
import { StableLeader } from './leader-modes/stable.ts';
import { Learner } from './learner.ts';
import { Membership } from './membership.ts';
import {
  type Accept,
  type Entry,
  type Gossip,
  type LearnReply,
  messageFrom,
  type Prepare,
  type ProgressMessage,
  type PromisePage,
  type Propose,
} from './messages.ts';
import { type PaxosEnv, permanentLeader, type Settings, settledOptions } from './options.ts';
import { Proposer } from './proposer.ts';
import { Quorums } from './quorums.ts';
import { Recovery } from './recovery.ts';
import { Scout } from './scout.ts';
import { Tally } from './tally.ts';
import { type Proposal, valueOf } from './values.ts';

const MODES = { stable: StableLeader, roundRobin: RoundRobinLeader, fixed: FixedLeader, any: AnyProposer };

export class Process implements Machine<Json, Entry> {
  readonly env: PaxosEnv;
  readonly options: Settings;
  readonly quorums: Quorums;
  readonly configurations: Configurations;
  readonly learner: Learner;
  readonly acceptor: Acceptor;
  readonly proposer: Proposer;
  readonly detector: FailureDetector;
  readonly tally: Tally;
  readonly catchUp: CatchUp;
  readonly membership: Membership;
  readonly mode: LeaderMode;
  readonly scout: Scout;
  readonly commander: Commander;
  readonly candidacy: Candidacy;
  readonly compaction: Compaction;
  readonly recovery: Recovery;

  constructor(env: PaxosEnv) {
    this.env = env;
    this.options = settledOptions(env.options);
    const { leader, timeoutMs, window } = this.options;
    this.quorums = new Quorums(this.options);
    this.configurations = new Configurations(window, env.joining ? [] : env.members);
    this.learner = new Learner(env, new CommandIndex(), this.configurations);
    this.acceptor = new Acceptor(env, this.learner);
    this.proposer = new Proposer(this.learner, this.quorums, this.options);
    this.detector = new FailureDetector(env, timeoutMs, permanentLeader(leader));
    this.tally = new Tally(this.quorums, this.learner);
    this.catchUp = new CatchUp(env, this.learner, this.detector.periodMs);
    this.membership = new Membership(this);
    this.mode = new MODES[leader.mode](this);
    this.scout = new Scout(this);
    this.commander = new Commander(this);
    this.candidacy = new Candidacy(this);
    this.compaction = new Compaction(this);
    this.recovery = new Recovery(this);
  }

  message(from: NodeId, json: Json): void {
    const message = messageFrom(from, json);
    if (message === null) return;
    switch (message.type) {
      case 'prepare':
        return this.onPrepare(from, message);
      case 'promise':
        return this.onPromise(from, message);
      case 'propose':
        return this.onPropose(from, message);
      case 'accept':
        return this.onAccept(from, message);
      case 'nack':
        return this.candidacy.onNack(from, message);
      case 'decided':
      case 'heartbeat':
      case 'heartbeatReply':
        return this.onProgress(from, message);
      case 'gossip':
        return this.onGossip(from, message);
      case 'learn':
        if (this.compaction.onLearn(from, message)) this.commander.streams.byAcceptor.get(from)?.resume();
        return;
      case 'learnReply':
        return this.onLearnReply(from, message);
      case 'state':
        this.candidacy.heardData(from);
        return this.received(this.compaction.onState(from, message));
      case 'fetch':
        this.membership.onFetch(from);
        return this.compaction.onFetch(from, message);
      case 'recovering':
        this.membership.onReport(from, message.decidedTo, false);
        return this.recovery.onRecovering(from, message, !this.mode.hasLeader);
      case 'recovered':
        return this.recovery.onRecovered(message);
    }
  }

  timer(name: string): void {
    if (name === 'tick') this.tick();
    else if (name === 'resend') this.commander.streams.onTimer();
    else if (name === 'learn') this.catchUp.onTimer();
    else if (name === 'election') this.candidacy.campaign();
    else if (name === 'backOff' && this.mode.endBackOff?.() === true) this.candidacy.campaign();
  }

  commands(batch: readonly Command[]): void {
    for (const command of batch) {
      const { id, op } = command;
      if (op.type === 'reconfigure') this.candidacy.reconfigure({ id, op });
      else this.candidacy.submit(command);
    }
  }

  turn(): void {
    if (this.mode.wantsBallot?.() === true) this.candidacy.campaign();
    if (this.proposer.phase === 'established' && !this.proposeAll()) this.commander.announceDecided();
    if (this.proposer.phase === 'established') this.commander.streams.resend();
    this.acceptor.flush(this.options.learners === 'broadcast' ? [...this.membership.others, this.env.self] : null);
    this.recovery.end();
    this.compaction.keepPace();
  }

  compact(): void {
    this.compaction.compact();
  }

  status(): Status {
    const { phase, ballot } = this.proposer;
    const { hasLeader } = this.mode;
    const leads = phase === 'established';
    const idle = hasLeader ? 'follower' : 'acceptor';
    const working = hasLeader ? 'leader' : 'proposer';
    const passive = this.acceptor.recovery === null ? idle : 'recovering';
    return {
      role: leads ? working : phase === 'preparing' ? 'candidate' : passive,
      leader: hasLeader ? this.detector.leader : null,
      epoch: leads ? ballot : Math.max(this.candidacy.firmPromise, this.detector.leaderBallot),
      lastSlot: this.acceptor.lastSlot,
      commitSlot: this.learner.decidedTo,
      configurations: this.configurations.all,
    };
  }

  start(entries: readonly Entry[]): void {
    for (const entry of entries) this.restore(entry);
    if (this.env.diskLost === true) this.recovery.begin();
    for (const vote of this.acceptor.votes.values()) {
      if (!this.learner.has(vote.slot))
        this.env.place(vote.command?.id ?? null, { epoch: vote.epoch, slot: vote.slot });
    }
    this.env.setTimer('tick', this.detector.periodMs);
    this.candidacy.start(entries.length === 0);
  }

  restore(entry: Entry): void {
    if (entry.type === 'state') this.install(entry);
    else if (entry.type === 'recovery') this.acceptor.recovery = entry.recovery;
    else if (entry.type === 'promise') this.acceptor.promised = Math.max(this.acceptor.promised, entry.ballot);
    else if (entry.type === 'learned') {
      for (const value of entry.values) this.noteDecided(value);
    } else {
      this.acceptor.promised = Math.max(this.acceptor.promised, entry.ballot);
      for (let slot = this.learner.decidedTo + 1; slot <= entry.decidedTo; slot++) {
        const vote = this.acceptor.votes.get(slot);
        if (vote !== undefined) this.noteDecided(vote);
      }
      for (const value of entry.values) this.acceptor.store(entry.ballot, value);
    }
    this.learner.advance();
  }

  tick(): void {
    this.env.setTimer('tick', this.detector.periodMs);
    const { phase } = this.proposer;
    const overdueMs = this.env.now() - 1.5 * this.detector.periodMs;
    if (phase === 'preparing') {
      if (this.scout.preparedMs <= overdueMs) this.scout.prepareAll();
      this.scout.prepareBeyond();
      this.endPhase1();
    } else if (phase === 'established' && this.candidacy.keepsBallot()) {
      if (this.scout.preparedMs <= overdueMs) this.scout.prepareMissing();
      this.commander.tick(overdueMs);
      if (this.mode.hasLeader) this.commander.heartbeat();
    }
    this.mode.tick?.();
    this.membership.tick();
    this.recovery.askForVote(this.mode.helpers);
    this.compaction.tick();
    this.commander.endPeriod();
  }

  // Phase 1

  onPrepare(from: NodeId, { ballot, from: slot }: Prepare): void {
    if (this.membership.isOutsider(from, slot - 1)) this.membership.gossip([from], false);
    else if (this.candidacy.heardCandidate(from, ballot, slot)) this.acceptor.prepare(from, ballot, slot);
  }

  onPromise(from: NodeId, message: PromisePage): void {
    if (message.ballot === this.proposer.ballot && this.proposer.isBehind(message)) this.catchUp.ask(from);
    if (!this.proposer.promised(from, message)) return;
    for (const vote of message.votes) this.learner.noteReturn(vote);
    if (from !== this.env.self) this.commander.streams.to(from).measured(this.env.now() - this.scout.preparedMs);
    this.decide(message.votes.filter((vote) => vote.ballot === null));
    if (message.next !== null) this.scout.prepare(from);
    else this.endPhase1();
  }

  /** Also tried once a period: a candidate may learn of a configuration in which its promises are enough already. */
  endPhase1(): void {
    if (this.proposer.phase !== 'preparing' || !this.proposer.hasQuorum) return;
    if (this.recovery.mayCountForgotten) this.candidacy.campaignAnew();
    else this.establish();
  }

  establish(): void {
    this.proposer.establish();
    this.commander.streams.beginBallot();
    if (this.mode.hasLeader) {
      this.detector.lead(this.proposer.ballot, this.membership.others);
      this.commander.takeOver();
    }
    this.scout.prepareMissing();
  }

  // Phase 2

  /** Proposes as much as the window allows. Returns false if there was nothing to propose. */
  proposeAll(): boolean {
    let some = false;
    for (let more = true; more && this.proposer.phase === 'established';) {
      const { proposed, decided } = this.proposer.nextProposals(this.env.now());
      this.membership.noteChangeSlot(proposed);
      this.recovery.noteReturnSlots(proposed);
      if (proposed.length > 0) this.commander.propose(proposed);
      if (decided.length > 0) this.decide(decided);
      some ||= proposed.length > 0;
      more = decided.length > 0;
    }
    if (some && this.proposer.isWindowFull) reportLimit(this.env, 'window');
    return some;
  }

  onPropose(from: NodeId, { ballot, decidedTo, values, resentMs }: Propose): void {
    this.candidacy.heardProposal(from, ballot, decidedTo);
    // Values too far ahead may become acceptable once the decisions in this message are applied.
    if (values.some(({ slot }) => !this.configurations.isOpen(slot, this.learner.decidedTo)))
      this.decideVotes(ballot, decidedTo);
    if (!this.acceptor.propose(from, ballot, values, resentMs)) return;
    this.decideVotes(ballot, decidedTo);
    this.catchUp.noteProgress(from, decidedTo, true);
  }

  onAccept(from: NodeId, message: Accept): void {
    if (message.ballot === this.proposer.ballot) {
      this.detector.answered(from);
      this.commander.streams.onAccept(from, message);
    } else if (this.options.learners === 'broadcast') this.learnFrom(from, message);
    const chosen = this.proposer.accepted(from, message);
    if (chosen.length === 0) return;
    this.proposer.timeChosen(chosen, this.env.now(), this.detector.periodMs);
    this.mode.onChosen?.();
    this.recovery.noteReturnsChosen(chosen);
    this.decide(chosen);
  }

  // Decisions

  /**
   * Stores and commits decided values. Commands of this node's clients that lost their slot to another value are
   * submitted again.
   */
  decide(values: readonly Proposal[]): void {
    const fresh = values.filter((value) => !this.learner.has(value.slot));
    const unvoted = fresh.filter((value) => !this.acceptor.holds(value));
    if (unvoted.length > 0) this.env.persist({ type: 'learned', values: unvoted.map(valueOf) });
    const returned: Command[] = [];
    for (const value of fresh) {
      this.noteDecided(value);
      if (!this.proposer.settle(value)) this.candidacy.lose();
      returned.push(...this.proposer.returned(value));
      this.membership.onSlotDecided(value);
    }
    this.advance();
    for (const command of returned) this.candidacy.submit(command);
  }

  noteDecided(value: Proposal): void {
    this.acceptor.updateIndex(value);
    this.learner.learn(value);
    this.tally.forget(value.slot);
  }

  /** Commits what it can, and reacts to configurations that have changed by that. */
  advance(): void {
    this.learner.advance();
    if (!this.membership.adapt()) return;
    const { latest, members } = this.configurations;
    if (this.proposer.phase === 'established') this.scout.prepareMissing();
    const { leader } = this.detector;
    if (latest.settled && leader !== null && this.membership.isMember && !members.includes(leader))
      this.detector.leader = null;
    if (!latest.settled || latest.change === null) return;
    this.commander.tellRemoved(latest.change.op);
    if (!this.membership.isMember && this.proposer.phase !== 'idle') this.candidacy.stepDown();
  }

  /**
   * Handles a proposer's message that all slots up to `decidedTo` are decided. In a slot where this node accepted a
   * value in the proposer's ballot, that value is the decided one. A vote of another ballot says nothing.
   */
  decideVotes(ballot: number, decidedTo: number): void {
    const values: Proposal[] = [];
    const last = Math.min(decidedTo, this.acceptor.lastAccepted);
    for (let slot = this.learner.decidedTo + 1; slot <= last; slot++) {
      const vote = this.acceptor.votes.get(slot);
      if (vote?.ballot === ballot && !this.learner.has(slot)) values.push(vote);
    }
    if (values.length > 0) this.decide(values);
  }

  /** Counts acceptances under `learners: broadcast`. */
  learnFrom(from: NodeId, message: Accept): void {
    const votes = this.tally.add(from, message).flatMap((slot) => this.acceptor.votes.get(slot) ?? []);
    const values = votes.filter((vote) => vote.ballot === message.ballot);
    if (values.length > 0) this.decide(values);
  }

  onProgress(from: NodeId, message: ProgressMessage): void {
    if (message.type === 'heartbeatReply') {
      if (message.ballot === this.proposer.ballot) {
        this.detector.answered(from);
        this.commander.heartbeatAnswered(from, message.decidedTo);
      }
      this.membership.onReport(from, message.decidedTo, true);
    } else {
      this.candidacy.withdrawFor(from, message.ballot);
      if (message.type === 'heartbeat' && message.ballot < this.acceptor.promised)
        this.acceptor.refuse(from, message.ballot);
      else this.candidacy.heardProposer(from, message.ballot, message.decidedTo);
      this.decideVotes(message.ballot, message.decidedTo);
      if (message.type === 'heartbeat' && this.acceptor.recovery === null)
        this.env.send(from, { type: 'heartbeatReply', ballot: message.ballot, decidedTo: this.learner.decidedTo });
    }
    this.catchUp.noteProgress(from, message.decidedTo, message.type === 'heartbeat');
  }

  onGossip(from: NodeId, { decidedTo, asks, recovering }: Gossip): void {
    this.catchUp.noteProgress(from, decidedTo);
    this.membership.onReport(from, decidedTo, recovering !== true);
    if (asks || this.membership.isOutsider(from, decidedTo)) this.membership.gossip([from], false);
  }

  onLearnReply(from: NodeId, message: LearnReply): void {
    const isUseful = message.values.some(({ slot }) => !this.learner.has(slot));
    if (isUseful) this.candidacy.heardData(from);
    this.decide(message.values);
    this.catchUp.answered(from, message, isUseful);
  }

  received(installed: Installed | null): void {
    if (installed === null) return;
    this.install(installed);
    this.env.checkpoint(this.compaction.shortLog(installed.state, installed.at));
    this.advance();
    if (this.proposer.phase === 'preparing') this.scout.prepareOthers();
    this.catchUp.resume();
  }

  install(installed: Installed): void {
    this.compaction.install(installed);
    const { at } = installed;
    this.tally.forgetTo(at.slot);
    // These slots may have been decided in a higher ballot, so this one must not be named beside them again.
    const waited = this.proposer.returnedTo(at.slot);
    if (this.proposer.phase === 'established') this.candidacy.lose();
    for (const command of waited) this.candidacy.submit(command);
  }
}
