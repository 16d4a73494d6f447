// A leader in its term (paper §5.3, §5.4.2; dissertation §10.2). All that it remembers of others ends with this object,
// so nothing of one term reaches another. In the order of this file: commands and reads, replication, commits,
// membership, and handing over.

import type { Command, NodeId, Reconfigure } from '../../contract.ts';
import { CommandIndex } from '../../kit/command-index.ts';
import type { StateTransfer } from '../../kit/state-transfer.ts';
import type { Configuration } from './configurations.ts';
import type { ElectionTimer } from './election-timer.ts';
import { accepted } from './follower.ts';
import { Followers } from './followers.ts';
import { Lease } from './lease.ts';
import type { DurableLog } from './log.ts';
import { MembershipChange } from './membership.ts';
import type { Accepted, AppendEntries, LogEntry, Message, RaftEnv, ReadIndex, Refused, Written } from './messages.ts';
import type { Settings } from './options.ts';
import { type Read, Reads } from './reads.ts';
import { Replication } from './replication.ts';
import { type Attempts, Succession } from './succession.ts';
import type { Votes } from './votes.ts';

/** A leader refuses commands while this many entries are not committed. */
const MAX_UNCOMMITTED = 16_384;
/** An empty appendEntries of the greatest possible length. */
const ENVELOPE: AppendEntries = {
  type: 'appendEntries',
  term: Number.MAX_SAFE_INTEGER,
  prevLogIndex: Number.MAX_SAFE_INTEGER,
  prevLogTerm: Number.MAX_SAFE_INTEGER,
  entries: [],
  leaderCommit: Number.MAX_SAFE_INTEGER,
};

export class Leader {
  readonly name = 'leader';
  readonly leader: NodeId;
  readonly env: RaftEnv;
  readonly votes: Votes;
  readonly log: DurableLog;
  readonly timer: ElectionTimer;
  readonly batchLimitBytes: number;
  readonly followers: Followers;
  readonly replication: Replication;
  readonly membership: MembershipChange;
  readonly transfer: StateTransfer;
  readonly succession: Succession;
  readonly lease: Lease | null;
  readonly servesReads: boolean;
  reads = new Reads();
  /** How far its own log is durable. */
  ownMatchIndex = 0;
  uncommitted = new CommandIndex();
  /** Servers that the last change removed, and that may not know that it is committed. */
  removed: readonly NodeId[] = [];
  /** Whether it has to step down, because it is no member any more. */
  isRemoved = false;

  constructor(
    env: RaftEnv,
    settings: Settings,
    votes: Votes,
    log: DurableLog,
    timer: ElectionTimer,
    transfer: StateTransfer,
    attempts: Attempts,
  ) {
    this.leader = env.self;
    this.env = env;
    this.votes = votes;
    this.log = log;
    this.timer = timer;
    this.batchLimitBytes = env.maxMessageBytes - env.sizeOf(ENVELOPE);
    this.followers = new Followers(env, log, {
      windowBytes: settings.windowBytes,
      batchBytes: this.batchLimitBytes,
      heartbeatMs: timer.heartbeatMs,
    });
    this.replication = new Replication(env, votes.currentTerm, log, this.followers, transfer);
    this.membership = new MembershipChange(env, log, this.followers, timer.rangeMs, settings);
    this.transfer = transfer;
    this.succession = new Succession(timer.rangeMs, settings.preferredLeaders, attempts, env.now());
    this.servesReads = settings.reads !== 'log';
    this.lease =
      settings.reads === 'lease'
        ? new Lease(env, log, votes.currentTerm, settings.leaseMs, settings.clockErrorMs)
        : null;
  }

  begin(): void {
    const { log } = this;
    this.followers.update([], log.lastIndex + 1);
    for (let index = log.commitIndex + 1; index <= log.lastIndex; index++)
      this.uncommitted.add(log.entries.at(index).command, index);
    this.replication.setHeartbeatTimer();
    this.append(this.entry(null));
  }

  /** Rejects all that waits for this leader. Its successor may take over at once what was held for it. */
  end(votedFor: NodeId | null): void {
    const { env, succession } = this;
    const successor = succession.to === votedFor ? (votedFor ?? undefined) : undefined;
    env.clearTimer('heartbeat');
    env.clearTimer('resend');
    if (this.lease !== null) env.clearTimer('lease');
    this.giveUpChange('not-leader');
    for (const { id } of this.reads.commands) env.reject(id, 'not-leader');
    for (const { id } of succession.held) env.reject(id, 'not-leader', successor);
  }

  // Commands and reads

  commands(batch: readonly Command[]): void {
    if (this.succession.to !== null) {
      this.succession.held.push(...batch);
      return;
    }
    const entries: LogEntry[] = [];
    const changes: (readonly [Command, Reconfigure])[] = [];
    for (const command of batch) {
      if (this.uncommitted.has(command.id)) continue;
      if (command.op.type === 'reconfigure') changes.push([command, command.op]);
      else if (command.op.type === 'get' && this.servesReads) this.read({ command });
      else {
        const entry = this.entry(command);
        const bytes = this.log.bytesOf(entry);
        if (bytes > this.batchLimitBytes || this.log.lastIndex - this.log.commitIndex >= MAX_UNCOMMITTED)
          this.env.reject(command.id, 'busy');
        else {
          this.place(entry, bytes);
          entries.push(entry);
        }
      }
    }
    if (entries.length > 0) this.persist(entries);
    // Membership changes append entries too, which have to come after these in the log and on disk.
    for (const [command, op] of changes) this.reconfigure(command, op);
  }

  read(read: Read): void {
    if ('command' in read && this.lease?.mayRead(read.command) === true)
      this.env.serve(read.command, this.log.commitIndex);
    else if (!this.reads.add(read) && 'command' in read) this.env.reject(read.command.id, 'busy');
  }

  readIndex(from: NodeId, { read }: ReadIndex): void {
    this.read({ follower: from, read });
  }

  /** Reads may be served only after an entry of this term is committed: only then is the commit index the latest. */
  askForReads(): void {
    const { log, votes, env } = this;
    if (log.termAt(log.commitIndex) !== votes.currentTerm) return;
    const round = this.reads.ask(log.commitIndex, env.self);
    if (round === null) return;
    env.sendBeforeDurable(this.voters, { type: 'confirmLeader', term: votes.currentTerm, round });
    this.confirmed(env.self, round);
  }

  get voters(): readonly NodeId[] {
    return this.followers.ids.filter((id) => this.log.configurations.includes(id));
  }

  confirmed(by: NodeId, round: number): void {
    const progress = this.followers.progress.get(by);
    if (progress !== undefined) progress.lastContactMs = this.env.now();
    for (const { index, reads } of this.reads.confirm(round, by, this.log.configurations)) {
      for (const read of reads) {
        if ('command' in read) this.env.serve(read.command, index);
        else this.tell(read.follower, { type: 'readIndexReply', term: this.term, read: read.read, index });
      }
    }
  }

  // Replication

  get term(): number {
    return this.votes.currentTerm;
  }

  /** For what no later life can contradict: the term of this leader is durable, and never used again. */
  tell(to: NodeId | readonly NodeId[], message: Message): void {
    this.env.sendBeforeDurable(to, message);
  }

  entry(command: Command | null, more: { readonly configuration?: Configuration } & Written = {}): LogEntry {
    return { term: this.term, command, ...more, ...this.lease?.stamp() };
  }

  place(entry: LogEntry, bytes: number): void {
    const index = this.log.append(entry, bytes);
    this.uncommitted.add(entry.command, index);
    this.log.place(index);
  }

  /**
   * The acknowledgement to itself also covers earlier entries: those that this server stored as a follower may not have
   * been durable when it became the leader.
   */
  persist(entries: readonly LogEntry[]): void {
    this.env.persist(...entries);
    this.env.send(this.env.self, accepted(this.votes, this.log.lastIndex));
  }

  append(entry: LogEntry): void {
    this.place(entry, this.log.bytesOf(entry));
    this.persist([entry]);
  }

  turn(): void {
    this.replication.turn();
    this.askForReads();
    this.tellSuccessor();
  }

  /**
   * Returns false if no majority answers, so that the leader has to step down (CheckQuorum, dissertation §6.2). Else
   * sends heartbeats, and does all else that is periodic.
   */
  heartbeat(): boolean {
    const { env, log, followers } = this;
    const sinceMs = env.now() - this.timer.rangeMs[1];
    if (!log.configurations.hasQuorum((id) => id === env.self || followers.hasAnsweredSince(id, sinceMs))) return false;
    this.replication.heartbeat();
    if (this.membership.isHopeless) this.giveUpChange('no-quorum');
    if (this.reads.rounds.length > 0)
      this.tell(this.voters, { type: 'confirmLeader', term: this.term, round: this.reads.lastRound });
    if (this.lease?.needsRenewal === true) this.append(this.entry(null));
    this.transfer.tick(null);
    this.continueSuccession();
    // The alarm for the end of the old lease does not ring in time if the wall clock was set back.
    if (this.lease?.mayCommit() === true) this.commitByCounting();
    return true;
  }

  appendEntriesReply(from: NodeId, reply: Accepted | Refused): void {
    const { followers } = this;
    if (from === this.env.self) {
      if (reply.success) this.ownMatchIndex = Math.max(this.ownMatchIndex, reply.matchIndex);
    } else {
      const recovery = followers.noteRecovery(from, reply);
      if (recovery === 'old') return;
      if (recovery === 'new') this.append(this.entry(null));
      if (recovery === 'recovered')
        this.env.send(from, { type: 'recovered', term: this.term, recovery: reply.recovery ?? 0 });
      const progress = followers.progress.get(from);
      if (progress === undefined) {
        if (reply.success) this.tellRemoved(from, reply.matchIndex);
        return;
      }
      progress.lastContactMs = this.env.now();
      if (!reply.success) progress.refused(reply, this.retryAt(reply));
      else if (reply.matchIndex <= this.log.lastIndex) progress.accepted(reply, this.env.now());
    }
    if (!reply.success) return;
    if (reply.matchIndex > this.log.commitIndex) this.commitByCounting();
    this.endRound();
  }

  /**
   * Skips a whole term per refusal (end of §5.3). If this log has entries of the conflicting term, the leader continues
   * after the last of them; else the follower replaces all of its entries of that term.
   */
  retryAt({ conflictTerm, conflictIndex }: Refused): number {
    const index = this.log.entries.lastUpToTerm(conflictTerm);
    return conflictTerm > 0 && this.log.termAt(index) === conflictTerm ? index + 1 : conflictIndex;
  }

  // Commits

  /**
   * Counting replicas commits only entries of the leader's own term; earlier entries commit with them. Figure 8 of the
   * paper shows why.
   */
  commitByCounting(): void {
    const { log, env, lease } = this;
    const index = log.configurations.quorumSlot((id) =>
      id === env.self ? this.ownMatchIndex : this.followers.matchOf(id),
    );
    if (log.termAt(index) !== this.term || index <= log.commitIndex) return;
    if (lease?.mayCommit() === false) {
      env.setAlarm('lease', lease.commitsFromMs);
      return;
    }
    const before = log.commitIndex;
    for (let slot = before + 1; slot <= index; slot++) this.uncommitted.remove(log.entries.at(slot).command, slot);
    log.commitUpTo(index);
    const { latest } = log.configurations;
    if (latest === null || latest.slot > index) return;
    if (latest.slot > before && latest.configuration.change === undefined)
      this.changeCommitted(latest.configuration.members);
    this.continueChange();
  }

  // Membership

  reconfigure(command: Command, op: Reconfigure): void {
    const { log, membership, env } = this;
    // Without this rule of 2015, majorities of two changes by one member need not overlap.
    const isEarly = membership.oneByOne && log.termAt(log.commitIndex) !== this.term;
    const refusal = isEarly ? 'busy' : membership.begin(command, op);
    if (refusal === 'known') return;
    if (refusal !== null) env.reject(command.id, refusal);
    else if (this.log.bytesOf(this.entry(null, { configuration: membership.firstStep() })) > this.batchLimitBytes)
      this.giveUpChange('malformed');
    else {
      this.followers.update(membership.joining);
      if (membership.isHopeless) this.giveUpChange('no-quorum');
      else this.endRound();
    }
  }

  endRound(): void {
    if (this.membership.catchingUp === null) return;
    const { command } = this.membership.catchingUp;
    const next = this.membership.endRound();
    if (next === 'busy') this.giveUpChange('busy');
    else if (next !== null) this.appendConfiguration(next, next.change === undefined ? command : null);
  }

  appendConfiguration(configuration: Configuration, command: Command | null): void {
    this.append(this.entry(command, { configuration }));
    this.followers.update([]);
  }

  /** Appends the configuration that follows on the last one, if that is committed. */
  continueChange(): void {
    const { log, membership } = this;
    const committed = log.committedConfiguration;
    const next = committed === null ? null : membership.next(committed);
    if (next !== null) this.appendConfiguration(next.configuration, next.command);
  }

  giveUpChange(reason: 'busy' | 'no-quorum' | 'not-leader' | 'malformed'): void {
    const { catchingUp } = this.membership;
    if (catchingUp === null) return;
    this.membership.catchingUp = null;
    this.followers.update([]);
    this.env.reject(catchingUp.command.id, reason);
  }

  changeCommitted(members: readonly NodeId[]): void {
    const { followers, log, env } = this;
    const matched = new Map([...followers.progress].map(([id, { matchIndex }]) => [id, matchIndex]));
    const before = followers.ids;
    followers.update([]);
    this.removed = before.filter((id) => !followers.ids.includes(id));
    for (const id of this.removed) this.tellRemoved(id, matched.get(id) ?? 0);
    if (members.includes(env.self)) return;
    // This is the last chance to tell the others that C_new is committed: this leader sends no more heartbeats.
    this.tell(followers.ids, this.replication.entriesAfter(log.commitIndex, []));
    const successor = followers.successor(env.now() - this.timer.rangeMs[0]);
    if (successor !== null) this.tell(successor, { type: 'timeoutNow', term: this.term, lastLogIndex: log.lastIndex });
    this.isRemoved = true;
  }

  /**
   * Tells a removed server once that C_new is committed. A server that misses this message keeps asking for votes, in
   * vain.
   */
  tellRemoved(follower: NodeId, matchIndex: number): void {
    const slot = this.log.configurations.latest?.slot ?? 0;
    if (!this.removed.includes(follower) || matchIndex < slot) return;
    this.removed = this.removed.filter((id) => id !== follower);
    this.tell(follower, this.replication.entriesAfter(slot, []));
  }

  // Handing over (dissertation §3.10)

  transferLeadership(to: NodeId | null): void {
    const { env, followers, log, succession } = this;
    const successor = to ?? followers.successor(env.now() - this.timer.rangeMs[0]);
    if (successor === null || successor === env.self || !log.configurations.isVoter(successor)) return;
    if (!succession.begin(successor, env.now())) return;
    // The successor need not wait for a lease that has ended, unless an earlier leader may still have one.
    if (this.lease?.mayCommit() !== true) return;
    this.append(this.entry(null, { endsLease: true }));
    this.lease.endedAt = log.lastIndex;
  }

  /** A request that took effect only after the attempt is given up would depose this leader for nothing. */
  tellSuccessor(): void {
    const { succession, log } = this;
    const { to } = succession;
    if (to === null || !this.replication.hasSentAll(to)) return;
    if ((this.followers.of(to).roundTrip.smoothedMs ?? 0) >= succession.patienceMs) return;
    if (succession.tells(log.lastIndex))
      this.tell(to, { type: 'timeoutNow', term: this.term, lastLogIndex: log.lastIndex });
  }

  /** Repeats the request to the successor, gives it up after an election timeout, or returns to a preferred leader. */
  continueSuccession(): void {
    const { env, followers, log, succession } = this;
    const held = succession.heartbeat(env.now());
    if (held !== null) this.commands(held);
    const isReady = (id: NodeId) =>
      followers.hasAnsweredSince(id, env.now() - this.timer.rangeMs[0]) &&
      log.configurations.isVoter(id) &&
      followers.of(id).matchIndex >= log.commitIndex;
    const preferred = succession.preferred(env.self, isReady, env.now());
    if (preferred !== null) this.transferLeadership(preferred);
  }
}
