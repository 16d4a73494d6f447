// The consensus of one CCF node, as a state machine without timers and input or output: the lab's machine (machine.ts)
// and the player of CCF's scenario files drive the same code.
//
// It is Raft with these differences:
//   - Only signatures are committed. So an election compares the last signatures, and a new primary, or who hears
//     of a new view, drops what is not signed.
//   - A reconfiguration takes effect when it is appended, and several may be in force (configurations.ts).
//   - A backup drops signed entries only for the first message of a new primary, and both sides search for the point
//     where their ledgers part.

import { assert } from '../../assert.ts';
import type { NodeId } from '../../contract.ts';
import { Batches } from './batches.ts';
import { Configurations } from './configurations.ts';
import type { ConsensusHost, Settings } from './host.ts';
import { Ledger } from './ledger.ts';
import type {
  AppendEntries,
  AppendEntriesResponse,
  ConsensusMessage,
  Entry,
  ProposeRequestVote,
  RequestVote,
  RequestVoteResponse,
} from './messages.ts';
import { type Peer, successorAmong } from './peers.ts';
import { Retirement } from './retirement.ts';

/** A timer that fires this little before its time is on time: clocks round. */
export const CLOCK_RESOLUTION_MS = 0.01;

export class Consensus {
  readonly host: ConsensusHost;
  readonly settings: Settings;
  readonly ledger = new Ledger();
  readonly configurations = new Configurations();
  readonly retirement = new Retirement();
  readonly batches: Batches;
  view = 0;
  votedFor: NodeId | null = null;
  leader: NodeId | null = null;
  role: 'None' | 'Follower' | 'PreVoteCandidate' | 'Candidate' | 'Leader' = 'None';
  votes = new Set<NodeId>();
  peers = new Map<NodeId, Peer>();
  /** When the present timeout began: of messages on the primary, of the election elsewhere. */
  sinceMs: number;
  /** Whether the node stands for election: it has seen a signature with itself in the latest configuration. */
  isTicking = false;
  /** Whether the next appendEntries may replace signed entries, as only the first one of a new view may. */
  isNewFollower = false;
  /** A new primary can commit nothing before it has signed in its own view. */
  shouldSign = false;

  constructor(host: ConsensusHost, settings: Settings) {
    this.host = host;
    this.settings = settings;
    this.batches = new Batches(settings.firstBatch);
    this.sinceMs = host.now();
  }

  get isLeader(): boolean {
    return this.role === 'Leader';
  }

  get isRetiredCommitted(): boolean {
    return this.retirement.phase === 'RetiredCommitted';
  }

  startTicking(): void {
    this.isTicking = true;
    this.sinceMs = this.host.now();
  }

  /** The first node of a network leads without an election. */
  startNetwork(): void {
    this.view += 2;
    this.becomeLeader();
  }

  /** Call it at least once per message timeout. */
  tick(): void {
    const nowMs = this.host.now();
    const elapsedMs = nowMs - this.sinceMs + CLOCK_RESOLUTION_MS;
    if (this.isLeader) {
      if (elapsedMs >= this.settings.messageTimeoutMs) {
        this.sinceMs = nowMs;
        this.batches.update();
        this.flush();
      }
      if (this.settings.checkQuorum && !this.configurations.hasQuorum((id) => this.isHeard(id))) this.becomeFollower();
    } else if (this.isTicking && !this.isRetiredCommitted && elapsedMs >= this.settings.electionTimeoutMs) {
      if (this.settings.preVote) this.becomePreVoteCandidate();
      else this.becomeCandidate();
    }
  }

  isHeard(id: NodeId): boolean {
    const peer = this.peers.get(id);
    return peer === undefined || this.host.now() - peer.heardMs < this.settings.electionTimeoutMs;
  }

  receive(from: NodeId, message: ConsensusMessage, entries: readonly Entry[] = []): void {
    switch (message.type) {
      case 'appendEntries':
        return this.appendEntries(from, message, entries);
      case 'appendEntriesResponse':
        return this.appendEntriesResponse(from, message);
      case 'requestVote':
      case 'requestPreVote':
        return this.requestVote(from, message);
      case 'requestVoteResponse':
      case 'requestPreVoteResponse':
        return this.requestVoteResponse(from, message);
      case 'proposeRequestVote':
        return this.proposeRequestVote(message);
    }
  }

  // The ledger

  /** Appends an entry of the primary. It leaves with the next flush, or when a batch is full. */
  replicate(entry: Entry): void {
    const bytes = this.host.bytesOf(entry);
    this.append(entry, bytes);
    if (entry.signature !== undefined) this.shouldSign = false;
    if (this.batches.add(bytes)) {
      this.batches.update();
      this.batches.sent();
      this.flush();
    }
    this.commitAlone();
  }

  append(entry: Entry, bytes = 0): void {
    const { ledger, retirement, host } = this;
    const index = ledger.lastIndex + 1;
    if (entry.nodes !== undefined) this.configure(index, entry.nodes);
    if (entry.signature !== undefined) {
      retirement.signature(index);
      if (!this.isTicking && this.configurations.latest.includes(host.self)) this.startTicking();
    }
    ledger.append(entry, bytes);
  }

  /** New nodes receive only later entries at first, and then say what they lack. */
  configure(index: number, nodes: readonly NodeId[]): void {
    const { configurations, host, ledger } = this;
    const isLeaving = configurations.latest.includes(host.self) && !nodes.includes(host.self);
    if (isLeaving) this.retirement.order(index);
    if (!configurations.add(index, nodes)) return;
    for (const id of configurations.nodes) {
      if (id === host.self || this.peers.has(id)) continue;
      this.peers.set(id, { sentIndex: ledger.lastIndex + 1, matchIndex: 0, heardMs: host.now() });
      if (this.isLeader) this.sendFrom(id, ledger.lastIndex + 1);
    }
  }

  /** Drops the entries behind this index. What is committed stays. */
  rollBack(to: number): void {
    if (to < this.ledger.commitIndex || to === this.ledger.lastIndex) return;
    this.ledger.rollBack(to);
    this.retirement.rollBack(to);
    this.configurations.rollBack(to);
    this.host.rolledBack(to);
  }

  commit(index: number): void {
    const { ledger, host } = this;
    if (index <= ledger.commitIndex) return;
    assert(
      ledger.entries.at(index).signature !== undefined,
      `${host.self} would commit ${index}, which is no signature`,
    );
    const before = ledger.commitIndex;
    ledger.commit(index);
    this.retirement.committed(index);
    host.committed(index);
    for (let slot = before + 1; slot <= index; slot++) this.retire(ledger.entries.at(slot).retired ?? []);
    this.configurations.committed(index);
  }

  /** All future primaries know that these nodes have left. */
  retire(nodes: readonly NodeId[]): void {
    for (const id of nodes) this.peers.delete(id);
    if (!nodes.includes(this.host.self) || this.retirement.phase !== 'Completed') return;
    if (this.isLeader) this.nominateSuccessor();
    this.retirement.phase = 'RetiredCommitted';
    this.leader = null;
    this.role = 'None';
  }

  // Replication, on the primary

  /** Sends everybody what is new to them, or an empty message. */
  flush(): void {
    for (const [id, { sentIndex }] of this.peers) this.sendFrom(id, sentIndex + 1);
  }

  sendFrom(to: NodeId, first: number): void {
    const { lastIndex } = this.ledger;
    let start = first;
    let end: number;
    do {
      const room = start > lastIndex ? Infinity : this.host.roomTo(to);
      if (room === 0) return;
      end = this.endOfBatch(start, Math.min(room, this.settings.mostBytes));
      this.sendRange(to, start - 1, end);
      start = Math.min(end + 1, lastIndex);
    } while (end < lastIndex);
  }

  /** A message carries entries of one view only, so its header says the view of each. */
  endOfBatch(start: number, mostBytes: number): number {
    const { ledger, batches, host } = this;
    const last = Math.min(start + batches.most - 1, ledger.endOfTermAt(start));
    if (last < start) return last;
    const { entries } = ledger.entries.slice(start, mostBytes, (entry) => host.bytesOf(entry));
    return Math.min(last, start + entries.length - 1);
  }

  sendRange(to: NodeId, prevIndex: number, index: number): void {
    // A node that has left for good sends no heartbeats.
    if (this.isRetiredCommitted && prevIndex + 1 >= index) return;
    this.host.send(to, this.appendEntriesOf(prevIndex, index));
    const peer = this.peers.get(to);
    if (peer !== undefined) peer.sentIndex = index;
  }

  appendEntriesOf(prevIndex: number, index: number): AppendEntries {
    const { ledger, view: term } = this;
    const [prevTerm, termOfIndex] = [ledger.termAt(prevIndex), ledger.termAt(index)];
    return { type: 'appendEntries', term, prevIndex, prevTerm, index, termOfIndex, leaderCommit: ledger.commitIndex };
  }

  appendEntriesResponse(from: NodeId, { term, index, success }: AppendEntriesResponse): void {
    const peer = this.peers.get(from);
    if (peer === undefined || !this.isLeader) return;
    peer.heardMs = this.host.now();
    if (term > this.view) this.hearOfView(term);
    else if (!success) {
      // The term is that of a possible match, and may be an old one.
      const match = this.ledger.latestPossibleMatch(term, index);
      peer.sentIndex = Math.max(Math.min(match, peer.sentIndex), peer.matchIndex);
    } else if (term === this.view && index >= peer.matchIndex) {
      peer.matchIndex = index;
      this.commitByCounting();
    }
  }

  /** Commits the last signature that a majority of each configuration has, if it is of the present view. */
  commitByCounting(): void {
    const { ledger, configurations, host, view } = this;
    const agreed = configurations.quorumIndex((id) =>
      id === host.self ? ledger.lastIndex : (this.peers.get(id)?.matchIndex ?? 0),
    );
    const index = ledger.committableUpTo(agreed);
    if (index !== null && ledger.termAt(index) === view) this.commit(index);
  }

  commitAlone(): void {
    if (this.isLeader && this.configurations.nodes.every((id) => id === this.host.self)) this.commitByCounting();
  }

  // Replication, on a backup

  appendEntries(from: NodeId, message: AppendEntries, entries: readonly Entry[]): void {
    const { ledger } = this;
    const { term, prevIndex, prevTerm, index, termOfIndex } = message;
    if (term > this.view || (term === this.view && this.role === 'Candidate')) this.hearOfView(term);
    else if (term < this.view) return this.refuse(from, this.view, ledger.lastIndex);
    // Who only asked whether it may campaign keeps what it has told this primary to have.
    else if (this.role === 'PreVoteCandidate') this.role = 'Follower';
    const ownTerm = ledger.termAt(prevIndex);
    if (ownTerm !== prevTerm) {
      if (ownTerm === 0) return this.refuse(from, this.view, ledger.lastIndex);
      const match = ledger.latestPossibleMatch(prevTerm, prevIndex);
      return this.refuse(from, ledger.termAt(match), match);
    }
    // Only now is it sure that the sender leads in this view.
    this.follow(from);
    if (prevIndex < ledger.commitIndex) return;
    for (let next = prevIndex + 1; next <= index; next++) {
      if (next <= ledger.lastIndex) {
        if (ledger.termAt(next) === termOfIndex) continue;
        if (!this.isNewFollower) return;
        this.rollBack(next - 1);
        this.isNewFollower = false;
      }
      const entry = entries[next - prevIndex - 1];
      if (entry === undefined || (entry.signature !== undefined && !this.host.verifies(entry)))
        return this.refuse(from, this.view, ledger.lastIndex);
      this.append(entry);
    }
    this.commitUpTo(Math.min(message.leaderCommit, index));
    this.host.send(from, { type: 'appendEntriesResponse', term: this.view, index, success: true });
  }

  follow(primary: NodeId): void {
    if (this.role === 'PreVoteCandidate') this.role = 'Follower';
    this.restartElectionTimeout();
    this.leader = primary;
  }

  refuse(to: NodeId, term: number, index: number): void {
    this.host.send(to, { type: 'appendEntriesResponse', term, index, success: false });
  }

  commitUpTo(index: number): void {
    const committable = this.ledger.committableUpTo(index);
    if (committable !== null) this.commit(committable);
  }

  // Elections

  /** The timeout is between half and the whole of the option's. */
  restartElectionTimeout(): void {
    this.sinceMs = this.host.now() - Math.floor((this.host.random() * this.settings.electionTimeoutMs) / 2);
  }

  becomePreVoteCandidate(): void {
    if (this.configurations.active.length === 0) return;
    this.role = 'PreVoteCandidate';
    this.leader = null;
    this.votes.clear();
    this.restartElectionTimeout();
    this.askForVotes('requestPreVote');
  }

  becomeCandidate(): void {
    if (this.configurations.active.length === 0) return;
    this.role = 'Candidate';
    this.leader = null;
    this.votedFor = this.host.self;
    this.votes.clear();
    this.view++;
    this.restartElectionTimeout();
    this.resetContacts();
    this.askForVotes('requestVote');
  }

  askForVotes(type: RequestVote['type']): void {
    const { ledger, view, host } = this;
    const { role } = this;
    this.countVote(host.self);
    if (this.role !== role || this.view !== view) return;
    const { lastCommittable } = ledger;
    const termOfLastCommittable = ledger.termAt(lastCommittable);
    for (const id of this.configurations.nodes)
      if (id !== host.self) host.send(id, { type, term: view, lastCommittable, termOfLastCommittable });
  }

  requestVote(from: NodeId, { type, term, lastCommittable, termOfLastCommittable }: RequestVote): void {
    const { ledger, host } = this;
    const isReal = type === 'requestVote';
    const answer = (voteGranted: boolean) =>
      host.send(from, {
        type: isReal ? 'requestVoteResponse' : 'requestPreVoteResponse',
        term: this.view,
        voteGranted,
      });
    if (term < this.view) return answer(false);
    if (term > this.view) this.hearOfView(term);
    const own = ledger.lastCommittable;
    const ownTerm = ledger.termAt(own);
    const isUpToDate = termOfLastCommittable > ownTerm || (termOfLastCommittable === ownTerm && lastCommittable >= own);
    const isFree = this.leader === null && (this.votedFor === null || this.votedFor === from);
    const voteGranted = isUpToDate && (isReal ? isFree : !this.hasLivePrimary);
    if (voteGranted && isReal) {
      this.restartElectionTimeout();
      this.votedFor = from;
    }
    return answer(voteGranted);
  }

  /** The timeout is checked here too, because a node that does not tick never forgets its primary. */
  get hasLivePrimary(): boolean {
    const { leaderStickiness, electionTimeoutMs } = this.settings;
    const isTimedOut = !this.isLeader && this.host.now() - this.sinceMs >= electionTimeoutMs;
    return leaderStickiness && this.leader !== null && !isTimedOut;
  }

  requestVoteResponse(from: NodeId, { type, term, voteGranted }: RequestVoteResponse): void {
    if (!this.peers.has(from)) return;
    if (term > this.view) return this.hearOfView(term);
    const awaited = type === 'requestVoteResponse' ? 'Candidate' : 'PreVoteCandidate';
    if (term === this.view && voteGranted && this.role === awaited) this.countVote(from);
  }

  countVote(voter: NodeId): void {
    this.votes.add(voter);
    if (!this.configurations.hasQuorum((id) => this.votes.has(id))) return;
    if (this.role === 'PreVoteCandidate') this.becomeCandidate();
    else this.becomeLeader();
  }

  becomeLeader(): void {
    const { ledger, host } = this;
    if (this.isRetiredCommitted) return;
    if (ledger.commitIndex > 0) this.rollBack(ledger.lastCommittable);
    this.role = 'Leader';
    this.leader = host.self;
    this.shouldSign = true;
    this.sinceMs = host.now();
    this.resetContacts();
    this.commitAlone();
    for (const [id, peer] of this.peers) {
      peer.matchIndex = 0;
      this.sendFrom(id, ledger.lastIndex + 1);
    }
  }

  resetContacts(): void {
    for (const peer of this.peers.values()) peer.heardMs = this.host.now();
  }

  /** Drops what is not signed. Signed entries go only when a new primary has others in their place. */
  becomeFollower(): void {
    this.leader = null;
    this.restartElectionTimeout();
    this.resetContacts();
    this.rollBack(this.ledger.lastCommittable);
    this.role = 'Follower';
  }

  /** A candidate that meets the primary of its own view keeps its vote, or it could vote twice. */
  hearOfView(view: number): void {
    assert(view >= this.view, `${this.host.self} would go back from view ${this.view} to ${view}`);
    if (view > this.view) this.votedFor = null;
    this.view = view;
    this.votes.clear();
    this.becomeFollower();
    this.isNewFollower = true;
  }

  // Handing over

  nominateSuccessor(): void {
    const successor = successorAmong(this.peers, this.configurations);
    if (successor !== undefined) this.host.send(successor, { type: 'proposeRequestVote', term: this.view });
  }

  proposeRequestVote({ term }: ProposeRequestVote): void {
    if (term === this.view && this.isTicking && !this.isRetiredCommitted) this.becomeCandidate();
  }
}
