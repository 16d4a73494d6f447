// A follower in one term, of one leader or none (paper §5.3). What it knows of the leader's log ends with this object.

import type { Command, NodeId } from '../../contract.ts';
import { EarlyEntries } from './early-entries.ts';
import type { DurableLog } from './log.ts';
import type { Accepted, AppendEntries, Message, RaftEnv, ReadIndexReply, Refused } from './messages.ts';
import type { ReadNumbers } from './reads.ts';
import type { Votes } from './votes.ts';

/** Upper bounds for a reply without ranges, and for each range. */
const REPLY_BYTES = 180;
const RANGE_BYTES = 36;

type WaitingReads = { readonly commands: readonly Command[]; askedMs: number };

export class Follower {
  readonly name = 'follower';
  readonly leader: NodeId | null;
  readonly env: RaftEnv;
  readonly votes: Votes;
  readonly log: DurableLog;
  readonly readNumbers: ReadNumbers;
  /**
   * Whether the leader's entries have matched this log. From then on, a gap before new entries means that messages were
   * lost or overtaken, and not that the logs differ.
   */
  matchesLeader = false;
  earlyEntries = new EarlyEntries();
  /** The log equals the leader's up to here: first as far as it is committed, because every later leader has that. */
  verifiedIndex: number;
  /** Whether to acknowledge at the end of this turn. */
  acknowledges = false;
  /** The leader's timestamp, which that acknowledgement echoes. */
  sentMs: number | null = null;
  /** This server is to be the next leader, if its log reaches this index before the leader gives up. */
  succession: { readonly index: number; readonly untilMs: number } | null = null;
  /** Reads that wait for the leader's commit index, by the number under which it was asked. */
  reads = new Map<number, WaitingReads>();
  freshReads: Command[] = [];

  constructor(leader: NodeId | null, env: RaftEnv, votes: Votes, log: DurableLog, readNumbers: ReadNumbers) {
    this.leader = leader;
    this.env = env;
    this.votes = votes;
    this.log = log;
    this.readNumbers = readNumbers;
    this.verifiedIndex = log.commitIndex;
  }

  appendEntries(from: NodeId, message: AppendEntries): void {
    const { prevLogIndex } = message;
    const { log, env } = this;
    if (this.accept(message)) {
      this.matchesLeader = true;
      this.acceptEarly();
    } else if (prevLogIndex > log.lastIndex) {
      if (this.matchesLeader) {
        this.earlyEntries.add(message);
        this.acknowledges = true;
      } else env.send(from, refused(this.votes, prevLogIndex, 0, log.lastIndex + 1));
    } else {
      env.send(
        from,
        refused(this.votes, prevLogIndex, log.termAt(prevLogIndex), log.entries.firstOfTermAt(prevLogIndex)),
      );
    }
    if (this.acknowledges) this.sentMs = message.sentMs ?? this.sentMs;
  }

  acceptEarly(): void {
    const { earlyEntries, log } = this;
    for (let early = earlyEntries.take(log.lastIndex); early !== null; early = earlyEntries.take(log.lastIndex))
      this.accept(early);
  }

  /** Returns false if this log lacks the entry that comes before the new ones. */
  accept(message: AppendEntries): boolean {
    const { log } = this;
    const { leaderCommit } = message;
    // What this log has forgotten is committed, so the leader has the same.
    const forgotten = Math.min(Math.max(0, log.entries.base - message.prevLogIndex), message.entries.length);
    const prevLogIndex = message.prevLogIndex + forgotten;
    const entries = forgotten === 0 ? message.entries : message.entries.slice(forgotten);
    if (prevLogIndex >= log.entries.base) {
      const prevLogTerm = forgotten === 0 ? message.prevLogTerm : message.entries[forgotten - 1]?.term;
      if (prevLogIndex > log.lastIndex || log.termAt(prevLogIndex) !== prevLogTerm) return false;
    }
    let known = 0;
    while (known < entries.length && log.termAt(prevLogIndex + known + 1) === entries[known]?.term) known++;
    if (known < entries.length) log.replaceFrom(prevLogIndex + known + 1, entries.slice(known));
    this.verified(prevLogIndex + entries.length);
    log.commitUpTo(Math.min(leaderCommit, this.verifiedIndex));
    return true;
  }

  /** The log equals the leader's up to this index, which is acknowledged at the end of the turn. */
  verified(index: number): void {
    this.verifiedIndex = Math.max(this.verifiedIndex, index);
    this.acknowledges = true;
  }

  /**
   * Whether the leader has chosen this server as the next one, and its log is ready. Later entries show that the leader
   * has given up and gone on.
   */
  get isReadyToLead(): boolean {
    const { succession } = this;
    if (succession === null || this.env.now() >= succession.untilMs) return false;
    return this.verifiedIndex === succession.index && this.earlyEntries.latest.length === 0;
  }

  /** Asks the leader once for all reads of a turn. */
  read(command: Command): void {
    this.freshReads.push(command);
  }

  /**
   * The leader had committed this index after it was asked. Entries that equal the leader's are committed here, too, so
   * the read need not wait for the next heartbeat.
   */
  readIndexReply({ read, index }: ReadIndexReply): void {
    if (!this.reads.has(read)) return;
    this.log.commitUpTo(Math.min(index, this.verifiedIndex));
    // The index also holds for reads that were waiting before, whose request or answer was lost.
    for (const [earlier, { commands }] of this.reads) {
      if (earlier > read) break;
      this.reads.delete(earlier);
      for (const command of commands) this.env.serve(command, index);
    }
  }

  /** Asks again for reads that have waited for this long. */
  repeatReads(afterMs: number): void {
    const nowMs = this.env.now();
    for (const [read, waiting] of this.reads) {
      if (nowMs - waiting.askedMs < afterMs) continue;
      waiting.askedMs = nowMs;
      this.tell({ type: 'readIndex', term: this.votes.currentTerm, read });
    }
  }

  turn(): void {
    if (this.leader === null) return;
    if (this.freshReads.length > 0) {
      const read = this.readNumbers.next();
      this.reads.set(read, { commands: this.freshReads, askedMs: this.env.now() });
      this.freshReads = [];
      this.tell({ type: 'readIndex', term: this.votes.currentTerm, read });
    }
    if (!this.acknowledges) return;
    this.acknowledges = false;
    this.env.send(this.leader, this.acknowledgement());
    this.sentMs = null;
  }

  acknowledgement(): Accepted {
    const { sentMs } = this;
    const { latest } = this.earlyEntries;
    const reply = accepted(this.votes, this.verifiedIndex);
    if (sentMs === null && latest.length === 0) return reply;
    const room = Math.max(1, Math.floor((this.env.maxMessageBytes - REPLY_BYTES) / RANGE_BYTES));
    return {
      ...reply,
      ...(latest.length === 0 ? {} : { held: latest.slice(-room) }),
      ...(sentMs === null ? {} : { sentMs }),
    };
  }

  /** Questions to the leader promise nothing, so they need not wait for the disk. */
  tell(message: Message): void {
    if (this.leader !== null) this.env.sendBeforeDurable(this.leader, message);
  }

  /** Its leader leads no longer: whoever comes next has to answer. */
  end(): void {
    const waiting = [...this.reads.values()].flatMap(({ commands }) => commands);
    for (const { id } of [...waiting, ...this.freshReads]) this.env.reject(id, 'not-leader');
  }
}

const ownRecovery = ({ recovery }: Votes): { readonly recovery?: number } => (recovery === null ? {} : { recovery });

export function accepted(votes: Votes, matchIndex: number): Accepted {
  const { currentTerm: term } = votes;
  return { type: 'appendEntriesReply', term, success: true, matchIndex, ...ownRecovery(votes) };
}

export function refused(votes: Votes, prevLogIndex: number, conflictTerm: number, conflictIndex: number): Refused {
  return {
    type: 'appendEntriesReply',
    term: votes.currentTerm,
    success: false,
    prevLogIndex,
    conflictTerm,
    conflictIndex,
    ...ownRecovery(votes),
  };
}
