// Leases by the log (Davis, Demirbas and others, "LeaseGuard", SIGMOD 2026): the newest committed entry is the lease.
// While it is younger than the lease is long, its leader answers reads alone, because a new leader commits nothing
// before that. No message and no vote differs.
//
// A clock shows a time that is at most `errorMs` off. So an entry was written between writtenMs - errorMs and
// writtenMs + errorMs, and both sides calculate with the worst: together four errors. docs/protocols/raft.md has the
// safety argument.

import type { Command } from '../../contract.ts';
import type { DurableLog } from './log.ts';
import type { RaftEnv, Written } from './messages.ts';

/** The monotonic clock is not disciplined. A wait that it measures is safe unless it runs this many times too fast. */
const OSCILLATOR_MARGIN = 2;

export class Lease {
  readonly env: RaftEnv;
  readonly log: DurableLog;
  readonly lengthMs: number;
  readonly errorMs: number;
  /** The last entry of earlier terms. */
  readonly inheritedTo: number;
  /** Before this time the new leader commits nothing, since another one may still read. */
  commitsFromMs: number;
  /** On the monotonic clock: the wait ends here at the latest, even if the wall clock is set back. */
  readonly waitsUntilMs: number;
  /**
   * Keys of the entries that the new leader has and does not know to be committed. It cannot tell what a read of them
   * would find.
   */
  readonly uncertain: ReadonlySet<string>;
  /** The last entry with which a leader gave up its lease. */
  endedAt: number;
  /** Whether anybody has read since the lease was renewed. */
  isUsed = false;

  /** Call it when the server becomes the leader, before it appends anything. */
  constructor(env: RaftEnv, log: DurableLog, term: number, lengthMs: number, errorMs: number) {
    this.env = env;
    this.log = log;
    this.lengthMs = lengthMs;
    this.errorMs = errorMs;
    this.inheritedTo = log.lastIndex;
    const { writtenMs = Infinity, endsLease } = log.writtenAt(log.lastIndex);
    // A leader of a term in between may lack the entry that ends the lease, and still read.
    const isKnownToAll = term === log.entries.lastTerm + 1 || log.commitIndex === log.lastIndex;
    const isFree = log.lastIndex === 0 || (endsLease === true && isKnownToAll);
    const waitMs = lengthMs + 2 * errorMs;
    // The entry was written before now, whatever its writer's clock said.
    this.commitsFromMs = isFree ? -Infinity : Math.min(writtenMs, env.wallClock()) + waitMs;
    this.waitsUntilMs = env.now() + OSCILLATOR_MARGIN * waitMs;
    const uncertain = new Set<string>();
    this.endedAt = log.writtenAt(log.commitIndex).endsLease === true ? log.commitIndex : 0;
    for (let index = log.commitIndex + 1; index <= log.lastIndex; index++) {
      const { command, endsLease: ends } = log.entries.at(index);
      if (command !== null && 'key' in command.op) uncertain.add(command.op.key);
      if (ends === true) this.endedAt = index;
    }
    this.uncertain = uncertain;
  }

  /** What an entry that is appended now has to carry. */
  stamp(): Written {
    return { writtenMs: this.env.wallClock() };
  }

  /** Whether the leases of all earlier leaders have ended. Once true, it stays true. */
  mayCommit(): boolean {
    if (this.env.wallClock() < this.commitsFromMs && this.env.now() < this.waitsUntilMs) return false;
    this.commitsFromMs = -Infinity;
    return true;
  }

  /** Whether the leader may answer this read from the state that it has applied. */
  mayRead({ op }: Command): boolean {
    this.isUsed = true;
    const { commitIndex } = this.log;
    if (commitIndex <= this.endedAt) return false;
    if (commitIndex < this.inheritedTo && 'key' in op && this.uncertain.has(op.key)) return false;
    const { writtenMs } = this.log.writtenAt(commitIndex);
    if (writtenMs === undefined || this.isInFuture(writtenMs)) return false;
    return this.env.wallClock() + 2 * this.errorMs < writtenMs + this.lengthMs;
  }

  /** Such a timestamp proves that a clock is wrong, and the next leader will not wait for it. */
  isInFuture(writtenMs: number): boolean {
    return writtenMs > this.env.wallClock() + 2 * this.errorMs;
  }

  /** Whether the leader should append something, so that reads go on without a wait. */
  get needsRenewal(): boolean {
    const { writtenMs = 0 } = this.log.writtenAt(this.log.lastIndex);
    const isYoung = this.env.wallClock() < writtenMs + (this.lengthMs - 2 * this.errorMs) / 2;
    if (!this.isUsed || (isYoung && !this.isInFuture(writtenMs))) return false;
    this.isUsed = false;
    return true;
  }
}
