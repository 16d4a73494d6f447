// What a leader sends to its followers: entries, entries that were lost, snapshots and heartbeats (paper §5.3, §7).
// All of it may leave before the leader's own write is durable.

import type { NodeId } from '../../contract.ts';
import { reportLimit } from '../../kit/limits.ts';
import type { StateTransfer } from '../../kit/state-transfer.ts';
import type { Followers } from './followers.ts';
import type { DurableLog } from './log.ts';
import type { AppendEntries, FetchSnapshot, LogEntry, RaftEnv } from './messages.ts';
import type { Progress } from './progress.ts';
import { MIN_BATCH_BYTES } from './window.ts';

/** Room for `sentMs` in a message. */
const TIMESTAMP_BYTES = 36;
/** On a lossy link, a message repeats the entries of up to this many messages before it. */
const REPEATED_MESSAGES = 2;
/** In heartbeat intervals: the first and the longest wait before a snapshot is offered again. */
const FIRST_OFFER_WAIT = 2;
const LONGEST_OFFER_WAIT = 32;
/** A follower that has been silent for this many heartbeat intervals is offered no snapshot and pins no entries. */
const SILENT_HEARTBEATS = 20;
/** The most that compaction keeps in memory for followers that catch up. */
const MAX_RETAINED_BYTES = 64 * 2 ** 20;
/** A timer that fires this little before its time is on time: clocks round. */
const CLOCK_RESOLUTION_MS = 0.01;

type Batch = { readonly first: number; readonly last: number; readonly isTimed: boolean; readonly to: NodeId[] };

export class Replication {
  readonly env: RaftEnv;
  readonly term: number;
  readonly log: DurableLog;
  readonly followers: Followers;
  readonly transfer: StateTransfer;
  /** When the timers 'heartbeat' and 'resend' fire. */
  heartbeatAtMs = Infinity;
  resendAtMs = Infinity;

  constructor(env: RaftEnv, term: number, log: DurableLog, followers: Followers, transfer: StateTransfer) {
    this.env = env;
    this.term = term;
    this.log = log;
    this.followers = followers;
    this.transfer = transfer;
  }

  /** Sends what each follower's window allows. Followers that need the same entries share one encoded message. */
  turn(): void {
    const { env, log, followers } = this;
    const nowMs = env.now();
    const batches: Batch[] = [];
    let dueMs = Infinity;
    let isLimited = false;
    for (const id of followers.ids) {
      const progress = followers.of(id);
      progress.detectLoss(nowMs + CLOCK_RESOLUTION_MS);
      if (progress.sendsFrom <= log.entries.base) this.offerSnapshot(id, progress, nowMs);
      else while (this.addBatch(id, progress, batches, nowMs));
      dueMs = Math.min(dueMs, progress.flight.dueMs);
      isLimited ||= progress.flight.bytes >= followers.limits.windowBytes && this.waitsFor(progress);
    }
    for (const { first, last, isTimed, to } of batches) {
      const message = this.entriesAfter(first - 1, log.between(first, last));
      env.sendBeforeDurable(to, isTimed ? { ...message, sentMs: nowMs } : message);
    }
    if (isLimited && !this.isSentToQuorum) reportLimit(env, 'windowBytes');
    // Any turn detects loss, so the timer is needed only if none is certain to come in time.
    if (dueMs >= Math.min(this.resendAtMs, this.heartbeatAtMs)) return;
    this.resendAtMs = dueMs;
    env.setTimer('resend', dueMs - nowMs);
  }

  waitsFor(progress: Progress): boolean {
    return progress.nextIndex <= this.log.lastIndex && !progress.isSilent;
  }

  get isSentToQuorum(): boolean {
    return this.log.configurations.hasQuorum((id) => id === this.env.self || this.hasSentAll(id));
  }

  /** Whether the whole log is on its way to a follower that answers. */
  hasSentAll(id: NodeId): boolean {
    const progress = this.followers.progress.get(id);
    return progress !== undefined && progress.sendsFrom > this.log.lastIndex && !progress.isSilent;
  }

  /** Returns false if nothing more may leave for this follower. */
  addBatch(id: NodeId, progress: Progress, batches: Batch[], nowMs: number): boolean {
    const { log } = this;
    const first = progress.sendsFrom;
    if (first > log.lastIndex || !progress.canSend) return false;
    const lost = progress.lost[0];
    const isResend = lost !== undefined || (progress.probing && progress.hasTimedOut);
    const roomBytes = this.followers.limits.batchBytes - (isResend ? TIMESTAMP_BYTES : 0);
    const { last, bytes } = log.fit(
      first,
      lost?.last ?? log.lastIndex,
      Math.min(roomBytes, progress.window.batchBytes),
    );
    if (!isResend && last === log.lastIndex && progress.isPaced(nowMs)) return false;
    const from = isResend ? first : this.repeatFrom(progress, first, Math.min(roomBytes, MIN_BATCH_BYTES) - bytes);
    progress.sent({ first, last, bytes, atMs: nowMs, isResend });
    const isTimed = isResend && bytes <= roomBytes;
    // Each follower gets its messages in order.
    const same = batches.findLast((batch) => batch.to.includes(id) || (batch.first === from && batch.last === last));
    if (same?.isTimed === isTimed && !same.to.includes(id)) same.to.push(id);
    else batches.push({ first: from, last, isTimed, to: [id] });
    return true;
  }

  /**
   * A lost message holds up all later ones for a round trip. So on a lossy link, a message starts with the
   * unacknowledged entries just before its own, as far as they fit into the same datagram.
   */
  repeatFrom({ lossyFor, window, flight, matchIndex }: Progress, first: number, roomBytes: number): number {
    if (lossyFor === 0 || window.isQueueing) return first;
    let from = first;
    let leftBytes = roomBytes;
    for (let place = flight.messages.length - 1, count = 0; place >= 0 && count < REPEATED_MESSAGES; place--) {
      const before = flight.messages[place];
      if (before === undefined || before.isResend) continue;
      leftBytes -= before.bytes;
      if (before.last !== from - 1 || leftBytes < 0 || before.first <= Math.max(matchIndex, this.log.entries.base))
        break;
      from = before.first;
      count++;
    }
    return from;
  }

  /** To a follower that needs forgotten entries, a heartbeat verifies nothing. */
  entriesAfter(index: number, entries: readonly LogEntry[]): AppendEntries {
    const { log, term } = this;
    const prevLogIndex = index < log.entries.base ? 0 : index;
    const prevLogTerm = log.termAt(prevLogIndex);
    return { type: 'appendEntries', term, prevLogIndex, prevLogTerm, entries, leaderCommit: log.commitIndex };
  }

  /** Sends heartbeats to the followers that get no entries in this turn. */
  heartbeat(): void {
    const { env, log, followers } = this;
    const nowMs = env.now();
    const idle = new Map<number, NodeId[]>();
    for (const id of followers.ids) {
      const progress = followers.of(id);
      progress.detectLoss(nowMs + CLOCK_RESOLUTION_MS);
      const { sendsFrom } = progress;
      if (progress.canSend && sendsFrom <= log.lastIndex && sendsFrom > log.entries.base) continue;
      const index = progress.probing ? progress.nextIndex - 1 : progress.matchIndex;
      // The answer of a follower that was silent shows at once what it has missed.
      if (progress.isSilent) env.sendBeforeDurable(id, { ...this.entriesAfter(index, []), sentMs: nowMs });
      else idle.set(index, [...(idle.get(index) ?? []), id]);
    }
    for (const [index, ids] of idle) env.sendBeforeDurable(ids, this.entriesAfter(index, []));
    this.setHeartbeatTimer();
  }

  setHeartbeatTimer(): void {
    const { heartbeatMs } = this.followers.limits;
    this.heartbeatAtMs = this.env.now() + heartbeatMs;
    this.env.setTimer('heartbeat', heartbeatMs);
  }

  /** The first part of a snapshot is the offer, and the follower fetches the others. */
  offerSnapshot(id: NodeId, progress: Progress, nowMs: number): void {
    if (!progress.probing) progress.probeFrom(progress.matchIndex + 1);
    const { offer } = progress;
    if (!this.isAlive(progress) || (offer !== null && nowMs < offer.atMs + offer.waitMs)) return;
    const { heartbeatMs } = this.followers.limits;
    const waitMs = offer === null ? FIRST_OFFER_WAIT * heartbeatMs : 2 * offer.waitMs;
    progress.offer = {
      atMs: nowMs,
      waitMs: Math.min(waitMs, LONGEST_OFFER_WAIT * heartbeatMs),
      fetchedBytes: 0,
      sinceMs: nowMs,
    };
    const part = this.transfer.offer(progress.nextIndex, () => this.log.offer());
    this.env.sendBeforeDurable(id, { type: 'snapshotPart', term: this.term, ...part });
  }

  fetchSnapshot(from: NodeId, message: FetchSnapshot): void {
    let bytes = 0;
    for (const part of this.transfer.answer(message, () => this.log.offer())) {
      this.env.sendBeforeDurable(from, { type: 'snapshotPart', term: this.term, ...part });
      bytes += part.text.length;
    }
    this.followers.progress.get(from)?.fetched(bytes, this.env.now());
  }

  isAlive({ lastContactMs }: Progress): boolean {
    return this.env.now() - lastContactMs < SILENT_HEARTBEATS * this.followers.limits.heartbeatMs;
  }

  /** Compaction keeps the entries after this index, or a follower that catches up would need another snapshot. */
  get neededAfter(): number {
    const { log } = this;
    const needed = [...this.followers.progress.values()]
      .filter((progress) => this.isAlive(progress))
      .map(({ probing, nextIndex, matchIndex }) => (probing ? nextIndex - 1 : matchIndex))
      .filter(
        (index) => index >= log.entries.base && log.fit(index + 1, log.lastIndex, Infinity).bytes <= MAX_RETAINED_BYTES,
      );
    return Math.min(...needed);
  }
}
