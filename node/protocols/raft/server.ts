// One Raft server: a state machine over parts that own their state. What outlives a role is in votes.ts, log.ts and
// election-timer.ts. Everything else belongs to the present role (follower.ts, candidate.ts, leader.ts), and is gone
// when that ends.
//
// Invariants, and how they are kept:
//   one leader per term    A vote is durable before it leaves. A candidate's own vote is a message to itself (§5.2).
//   leader append-only     Only a follower truncates its log, and never at or below commitIndex (asserted).
//   log matching           Entries are accepted only after an entry with the same index and term (§5.3).
//   leader completeness    A log that is behind gets no vote (§5.4.1). Counting replicas commits only entries of the
//                          leader's own term (§5.4.2).
//   durability             An acknowledgement names the last entry that the leader verified, and leaves when that entry
//                          is durable.
//   majorities overlap     A configuration applies as soon as it is appended. A joint one needs both majorities (§6).
//                          A server that has lost its disk belongs to none until it has recovered (followers.ts).
//
// Only appendEntries may leave before the leader's own write is durable. Its term and vote are durable already, and
// after a restart the server never leads that term again.

import type { Command, Json, Machine, NodeId, Status } from '../../contract.ts';
import { type StateFetch, StateTransfer } from '../../kit/state-transfer.ts';
import { Candidate } from './candidate.ts';
import { ElectionTimer } from './election-timer.ts';
import { Follower, refused } from './follower.ts';
import { Leader } from './leader.ts';
import { DurableLog } from './log.ts';
import { readMessage } from './messages.ts';
import type {
  Accepted,
  AppendEntries,
  Confirmation,
  DiskEntry,
  FetchSnapshot,
  Message,
  RaftEnv,
  ReadIndex,
  ReadIndexReply,
  Recovered,
  Refused,
  RequestVote,
  RequestVoteReply,
  Snapshot,
  SnapshotPart,
  TimeoutNow,
} from './messages.ts';
import { type Settings, settingsOf } from './options.ts';
import { ReadNumbers } from './reads.ts';
import type { Attempts } from './succession.ts';
import { Votes } from './votes.ts';

export class Server implements Machine<Json, DiskEntry> {
  readonly env: RaftEnv;
  readonly settings: Settings;
  readonly votes: Votes;
  readonly log: DurableLog;
  readonly electionTimer: ElectionTimer;
  readonly transfer: StateTransfer;
  readonly readNumbers: ReadNumbers;
  readonly attempts: Attempts = new Map();
  role: Follower | Candidate | Leader;
  /** True for the pinned leader until a leader is known: it does not wait for an election timeout. */
  campaignsAtOnce = false;

  constructor(env: RaftEnv) {
    this.env = env;
    this.settings = settingsOf(env.options);
    this.votes = new Votes(env);
    this.log = new DurableLog(env);
    this.electionTimer = new ElectionTimer(env);
    this.transfer = new StateTransfer(env);
    this.readNumbers = new ReadNumbers(env);
    this.role = new Follower(null, env, this.votes, this.log, this.readNumbers);
  }

  start(entries: readonly DiskEntry[]): void {
    const { votes, log } = this;
    for (const entry of entries) {
      if ('snapshot' in entry) log.install(entry.snapshot);
      else if ('truncateFrom' in entry) log.truncate(entry.truncateFrom);
      else if ('recovery' in entry) votes.recovery = entry.recovery;
      else if ('votedFor' in entry) {
        votes.currentTerm = entry.term;
        votes.votedFor = entry.votedFor;
      } else log.append(entry);
    }
    for (let index = log.entries.base + 1; index <= log.lastIndex; index++) log.place(index);
    if (this.env.diskLost === true) votes.beginRecovery();
    this.campaignsAtOnce = entries.length === 0 && votes.recovery === null && this.settings.leader === this.env.self;
    if (this.campaignsAtOnce) this.startElection();
    else this.electionTimer.start();
  }

  message(from: NodeId, json: Json): void {
    const message = readMessage(json);
    if (message === null || this.isDisruptive(from, message)) return;
    if (message.term > this.votes.currentTerm) this.enterTerm(from, message);
    switch (message.type) {
      case 'preVote':
      case 'requestVote':
        return this.requestVote(from, message);
      case 'preVoteReply':
      case 'requestVoteReply':
        return this.requestVoteReply(from, message);
      case 'appendEntries':
        return this.appendEntries(from, message);
      case 'snapshotPart':
        return this.snapshotPart(from, message);
      case 'confirmLeader':
        return this.confirmLeader(from, message);
      case 'recovered':
      case 'readIndexReply':
      case 'timeoutNow':
        return this.fromLeader(from, message);
      default:
        return this.toLeader(from, message);
    }
  }

  /** A removed server may not know that it was removed, and must not disturb the leader (dissertation §4.2.3). */
  isDisruptive(from: NodeId, { type }: Message): boolean {
    return type === 'requestVote' && this.hearsLeader && !this.log.configurations.includes(from);
  }

  /** A higher term makes every server a follower (§5.1). After this, no handler sees one, except in a pre-vote. */
  enterTerm(from: NodeId, message: Message): void {
    // These name a term that has not begun.
    if (message.type === 'preVote' || (message.type === 'preVoteReply' && message.voteGranted)) return;
    // The term and the vote share one write.
    const votedFor = message.type === 'requestVote' && this.isUpToDate(message) ? from : null;
    this.votes.save(message.term, votedFor);
    this.becomeFollower(null, votedFor);
  }

  commands(batch: readonly Command[]): void {
    const { role } = this;
    if (role.name === 'leader') role.commands(batch);
    else if (role.name === 'candidate' && role.isSuccessor) role.held.push(...batch);
    else {
      for (const command of batch) {
        if (role.name === 'follower' && role.leader !== null && this.servesHere(command)) role.read(command);
        else this.env.reject(command.id, 'not-leader', role.leader ?? undefined);
      }
    }
  }

  servesHere({ op }: Command): boolean {
    return this.settings.reads === 'index' && op.type === 'get' && this.votes.recovery === null;
  }

  timer(name: string): void {
    const { role } = this;
    if (name === 'election' && role.name !== 'leader') {
      if (this.electionTimer.hasPassed()) this.startElection();
    } else if (name === 'heartbeat' && role.name === 'leader') {
      if (!role.heartbeat()) this.becomeFollower(null);
      else this.stepDownIfRemoved(role);
    } else if (name === 'resend' && role.name === 'leader') role.replication.resendAtMs = Infinity;
    else if (name === 'lease' && role.name === 'leader') {
      role.commitByCounting();
      this.stepDownIfRemoved(role);
    }
  }

  turn(): void {
    // Only now: a server that stood still may find in the same turn that the leader has given the transfer up.
    if (this.role.name === 'follower') this.succeedIfReady(this.role);
    if (this.role.name === 'leader' || this.role.name === 'follower') this.role.turn();
  }

  compact(): void {
    const { env, votes, log } = this;
    const snapshot = log.takeSnapshot();
    const records = [...votes.records, ...log.recordsAfter(snapshot.index)];
    env.compact?.(snapshot.index === 0 ? records : [{ snapshot }, ...records]);
    // Followers that lag a little, or fetch an older snapshot, still find their entries here.
    const neededAfter = this.role.name === 'leader' ? this.role.replication.neededAfter : Infinity;
    const forgetTo = Math.min(log.snapshot.index, this.transfer.offeredSlot ?? Infinity, neededAfter);
    log.noteSnapshot(snapshot);
    log.entries.forget(forgetTo);
  }

  transferLeadership(to: NodeId | null): void {
    if (this.role.name === 'leader') this.role.transferLeadership(to);
  }

  status(): Status {
    const { log, votes, role } = this;
    return {
      role: votes.recovery === null ? role.name : 'recovering',
      leader: role.leader,
      epoch: votes.currentTerm,
      lastSlot: log.lastIndex,
      commitSlot: log.commitIndex,
      configurations: log.configurations.current,
    };
  }

  // Elections (§5.2, §5.4.1)

  startElection(): void {
    const { env, votes, log } = this;
    this.becomeFollower(null);
    if (votes.recovery !== null || !log.configurations.mayCampaign(env.self, log.commitIndex))
      this.electionTimer.start();
    else if (this.settings.preVote) this.preVote();
    else this.campaign(false);
  }

  /**
   * Asks whether this server could win an election. No term changes, so a server that was cut off does not disturb the
   * leader when it returns.
   */
  preVote(): void {
    const candidate = this.beCandidate('pre-candidate', false);
    this.env.send(this.others, this.voteRequest('preVote', this.votes.currentTerm + 1));
    if (candidate.count(this.env.self, this.log.configurations)) this.campaign(false);
  }

  campaign(isSuccessor: boolean): void {
    const { env, votes } = this;
    votes.save(votes.currentTerm + 1, env.self);
    this.beCandidate('candidate', isSuccessor);
    env.send(this.others, this.voteRequest('requestVote', votes.currentTerm));
    env.send(env.self, { type: 'requestVoteReply', term: votes.currentTerm, voteGranted: true });
  }

  beCandidate(name: Candidate['name'], isSuccessor: boolean): Candidate {
    const candidate = new Candidate(this.env, name, isSuccessor);
    this.role = candidate;
    const isFirstQuestion = name === 'pre-candidate' || !this.settings.preVote;
    this.electionTimer.start(
      this.campaignsAtOnce && isFirstQuestion ? this.electionTimer.heartbeatMs : this.electionTimer.randomMs(),
    );
    return candidate;
  }

  get others(): readonly NodeId[] {
    const { configurations, commitIndex } = this.log;
    return configurations.membersAndLeaving(commitIndex).filter((id) => id !== this.env.self);
  }

  voteRequest(type: RequestVote['type'], term: number): RequestVote {
    return { type, term, lastLogIndex: this.log.lastIndex, lastLogTerm: this.log.entries.lastTerm };
  }

  get hearsLeader(): boolean {
    return this.role.name === 'leader' || this.electionTimer.hearsLeader;
  }

  /** Whether the candidate's log deserves this server's vote. A server that has lost its disk cannot tell. */
  isUpToDate({ lastLogIndex, lastLogTerm }: RequestVote): boolean {
    const { lastIndex, lastTerm } = this.log.entries;
    if (this.votes.recovery !== null) return false;
    return lastLogTerm > lastTerm || (lastLogTerm === lastTerm && lastLogIndex >= lastIndex);
  }

  requestVote(from: NodeId, request: RequestVote): void {
    const { env, votes, role, hearsLeader } = this;
    const { type, term } = request;
    const isUpToDate = this.isUpToDate(request);
    if (type === 'preVote') {
      const voteGranted = isUpToDate && term > votes.currentTerm && !hearsLeader;
      env.send(from, { type: 'preVoteReply', term: voteGranted ? term : votes.currentTerm, voteGranted });
      return;
    }
    const isFree =
      term === votes.currentTerm && role.leader === null && (votes.votedFor === null || votes.votedFor === from);
    const voteGranted = isUpToDate && isFree;
    if (voteGranted && votes.votedFor === null) votes.save(term, from);
    if (voteGranted) this.electionTimer.restart(false);
    env.send(from, { type: 'requestVoteReply', term: votes.currentTerm, voteGranted });
  }

  requestVoteReply(from: NodeId, { type, term, voteGranted }: RequestVoteReply): void {
    const { role, votes, log } = this;
    if (type === 'preVoteReply' && voteGranted) {
      if (role.name !== 'pre-candidate' || term !== votes.currentTerm + 1) return;
      if (role.count(from, log.configurations)) this.campaign(false);
    } else if (voteGranted && role.name === 'candidate' && term === votes.currentTerm) {
      if (role.count(from, log.configurations)) this.becomeLeader(role.held);
    }
  }

  becomeLeader(held: readonly Command[]): void {
    const { env } = this;
    const leader = new Leader(
      env,
      this.settings,
      this.votes,
      this.log,
      this.electionTimer,
      this.transfer,
      this.attempts,
    );
    this.role = leader;
    this.campaignsAtOnce = false;
    env.clearTimer('election');
    leader.begin();
    leader.commands(held);
  }

  /** A server that steps down within a term keeps its vote of that term, or it could vote twice. */
  becomeFollower(leader: NodeId | null, votedFor: NodeId | null = null): Follower {
    const { env, votes, log, role } = this;
    const follower = new Follower(leader, env, votes, log, this.readNumbers);
    this.role = follower;
    if (leader !== null) this.attempts.delete(leader);
    role.end(votedFor);
    if (role.name === 'leader') this.electionTimer.start();
    return follower;
  }

  // From a leader

  /** This server as a follower of the sender, or null if that leads no longer. */
  follow(from: NodeId, term: number): Follower | null {
    const { role, votes } = this;
    if (term < votes.currentTerm || role.name === 'leader') return null;
    const follower = role.name === 'follower' && role.leader === from ? role : this.becomeFollower(from);
    this.campaignsAtOnce = false;
    this.electionTimer.restart();
    return follower;
  }

  appendEntries(from: NodeId, message: AppendEntries): void {
    const follower = this.follow(from, message.term);
    if (follower === null) {
      if (message.term < this.votes.currentTerm) this.env.send(from, refused(this.votes, message.prevLogIndex, 0, 0));
      return;
    }
    follower.appendEntries(from, message);
    if (message.entries.length === 0) this.askAgain(follower);
  }

  /** With a heartbeat, a follower asks again for what has not arrived. */
  askAgain(follower: Follower): void {
    follower.repeatReads(this.electionTimer.heartbeatMs);
    const missing = this.transfer.tick(follower.leader);
    if (missing !== null) this.fetchSnapshot(missing.to, missing.fetch);
  }

  fetchSnapshot(from: NodeId, fetch: StateFetch): void {
    this.env.sendBeforeDurable(from, { type: 'fetchSnapshot', term: this.votes.currentTerm, ...fetch });
  }

  snapshotPart(from: NodeId, { type: _type, term, ...part }: SnapshotPart): void {
    const { log, env, votes } = this;
    const follower = this.follow(from, term);
    if (follower === null) return;
    const { fetch, state } = this.transfer.receive(from, part, log.commitIndex);
    if (fetch !== null) this.fetchSnapshot(from, fetch);
    if (state === null) return;
    const snapshot = state as Snapshot;
    log.install(snapshot);
    env.checkpoint([{ snapshot }, ...votes.records, ...log.recordsAfter(snapshot.index)]);
    follower.verified(snapshot.index);
    follower.acceptEarly();
  }

  /** A server that has forgotten its votes cannot tell who leads. */
  confirmLeader(from: NodeId, { term, round }: Confirmation): void {
    if (this.follow(from, term) !== null && this.votes.recovery === null)
      this.env.sendBeforeDurable(from, { type: 'confirmLeaderReply', term, round });
  }

  fromLeader(from: NodeId, message: Recovered | ReadIndexReply | TimeoutNow): void {
    const { role, votes } = this;
    if (message.term !== votes.currentTerm || role.name !== 'follower' || role.leader !== from) return;
    if (message.type === 'readIndexReply') role.readIndexReply(message);
    else if (message.type === 'timeoutNow')
      role.succession = { index: message.lastLogIndex, untilMs: this.env.now() + this.electionTimer.rangeMs[0] };
    else if (message.recovery === votes.recovery) votes.endRecovery(from);
  }

  /** The leader has chosen this server as the next one (dissertation §3.10). The others need not be asked first. */
  succeedIfReady(follower: Follower): void {
    if (!follower.isReadyToLead || this.votes.recovery !== null || !this.log.configurations.isVoter(this.env.self))
      return;
    follower.end();
    this.campaign(true);
  }

  // To a leader

  toLeader(from: NodeId, message: Accepted | Refused | FetchSnapshot | Confirmation | ReadIndex): void {
    const { role } = this;
    if (role.name !== 'leader' || message.term < this.votes.currentTerm) return;
    if (message.type === 'appendEntriesReply') role.appendEntriesReply(from, message);
    else if (message.type === 'fetchSnapshot') role.replication.fetchSnapshot(from, message);
    else if (message.type === 'readIndex') role.readIndex(from, message);
    else role.confirmed(from, message.round);
    this.stepDownIfRemoved(role);
  }

  stepDownIfRemoved(leader: Leader): void {
    if (leader.isRemoved) this.becomeFollower(null);
  }
}
