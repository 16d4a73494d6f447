// Raft's messages and disk records, with the paper's names. The sender of a message is the paper's candidateId or
// leaderId. A message with the wrong shape reads as null and never reaches the state machine.
//
//   preVote · requestVote      candidate → all        asks for a vote
//   appendEntries              leader → followers     replicates entries; without entries it is a heartbeat
//   snapshotPart               leader → follower      a part of a state, instead of entries that are forgotten
//   fetchSnapshot              follower → leader      asks for parts
//   confirmLeader              leader → followers     does anybody know a later term? Reads wait for the answers
//   readIndex                  follower → leader      up to which index has a read to wait?
//   timeoutNow                 leader → follower      be the next leader
//   …Reply                     the answer to each of them
//   recovered                  leader → follower      ends the recovery of a server that had lost its disk

import type { Command, Env, Json } from '../../contract.ts';
import { areMembers, form, isBoolean, isCommand, list, optional, readerByType, type Test } from '../../kit/forms.ts';
import { type Fields, fieldsOf, isNatural, membersOf } from '../../kit/shape.ts';
import { isStateFetch, isStatePart, type StateFetch, type StatePart } from '../../kit/state-transfer.ts';
import type { Configuration, LoggedConfiguration } from './configurations.ts';
import type { Options } from './options.ts';

/** With leases (lease.ts): the leader's clock when it appended the entry, and whether it gave its lease up then. */
export type Written = { readonly writtenMs?: number; readonly endsLease?: true };
/** `command` is null for the no-op that begins a term, and for every configuration but the last one of a change. */
export type LogEntry = Written & {
  readonly term: number;
  readonly command: Command | null;
  readonly configuration?: Configuration;
};
/** The state after the entry at `index`, which stands for all entries up to there. */
export type Snapshot = Written & {
  readonly index: number;
  readonly term: number;
  readonly configurations: readonly LoggedConfiguration[];
  readonly state: Json;
};

/** The `term` of a preVote is the one in which the sender would campaign. */
export type RequestVote = {
  readonly type: 'preVote' | 'requestVote';
  readonly term: number;
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
};
/** `term` is the term of the request if the vote is granted, else the voter's own. */
export type RequestVoteReply = {
  readonly type: 'preVoteReply' | 'requestVoteReply';
  readonly term: number;
  readonly voteGranted: boolean;
};
export type AppendEntries = {
  readonly type: 'appendEntries';
  readonly term: number;
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  readonly entries: readonly LogEntry[];
  readonly leaderCommit: number;
  /** The leader's monotonic clock, in a retransmission. The reply echoes it, and so tells which copy has arrived. */
  readonly sentMs?: number;
};
/** Log indexes, both included. */
export type Range = readonly [first: number, last: number];
/** Replies of a server that has lost its disk carry the number of its recovery, until that ends (recovery.ts). */
type OfFollower = { readonly recovery?: number };
/** The follower's log is durable, and equals the leader's, up to `matchIndex`. */
export type Accepted = OfFollower & {
  readonly type: 'appendEntriesReply';
  readonly term: number;
  readonly success: true;
  readonly matchIndex: number;
  /** Entries that wait in the follower's memory behind a gap. They count for no commit. */
  readonly held?: readonly Range[];
  readonly sentMs?: number;
};
/**
 * The follower does not have the leader's entry at `prevLogIndex`. `conflictTerm` is the term of its own entry there,
 * and `conflictIndex` the first index of that term. If its log is too short, they are 0 and the index after its last
 * entry.
 */
export type Refused = OfFollower & {
  readonly type: 'appendEntriesReply';
  readonly term: number;
  readonly success: false;
  readonly prevLogIndex: number;
  readonly conflictTerm: number;
  readonly conflictIndex: number;
};
export type Recovered = { readonly type: 'recovered'; readonly term: number; readonly recovery: number };
export type SnapshotPart = StatePart & { readonly type: 'snapshotPart'; readonly term: number };
export type FetchSnapshot = StateFetch & { readonly type: 'fetchSnapshot'; readonly term: number };
/** `round` counts up, so that a late reply confirms nothing new. */
export type Confirmation = {
  readonly type: 'confirmLeader' | 'confirmLeaderReply';
  readonly term: number;
  readonly round: number;
};
/** `read` is a number of the follower's. */
export type ReadIndex = { readonly type: 'readIndex'; readonly term: number; readonly read: number };
export type ReadIndexReply = {
  readonly type: 'readIndexReply';
  readonly term: number;
  readonly read: number;
  readonly index: number;
};
/** The receiver campaigns as soon as its log has reached `lastLogIndex`. */
export type TimeoutNow = { readonly type: 'timeoutNow'; readonly term: number; readonly lastLogIndex: number };
export type Message =
  | RequestVote
  | RequestVoteReply
  | AppendEntries
  | Accepted
  | Refused
  | Recovered
  | SnapshotPart
  | FetchSnapshot
  | Confirmation
  | ReadIndex
  | ReadIndexReply
  | TimeoutNow;

/** One record on disk. Entries have no stored index: it follows from their order and from the truncations. */
export type DiskEntry =
  | LogEntry
  | { readonly term: number; readonly votedFor: string | null }
  | { readonly truncateFrom: number }
  /** Stands for all entries up to its index. */
  | { readonly snapshot: Snapshot }
  /** A recovery begins, or ends with null. */
  | { readonly recovery: number | null };

export type RaftEnv = Env<Json, DiskEntry, Options>;

const isTime = optional(Number.isFinite);
const isRange: Test = (value) => Array.isArray(value) && value.length === 2 && value.every(isNatural);
const isRequest = form({ term: isNatural, lastLogIndex: isNatural, lastLogTerm: isNatural });
const isVote = form({ term: isNatural, voteGranted: isBoolean });
const isMembership = form({ members: areMembers, learners: optional((value) => membersOf(value) !== null) });
const isChange = form({ old: optional(areMembers), goal: optional(isMembership), change: isCommand });

export const readMessage = readerByType<Message>({
  appendEntries: form({ term: isNatural, sentMs: isTime }, isAppendEntries),
  appendEntriesReply: form({ term: isNatural, sentMs: isTime, held: optional(list(isRange)) }, isAppendEntriesReply),
  preVote: isRequest,
  requestVote: isRequest,
  preVoteReply: isVote,
  requestVoteReply: isVote,
  snapshotPart: form({ term: isNatural }, isStatePart),
  fetchSnapshot: form({ term: isNatural }, isStateFetch),
  recovered: form({ term: isNatural, recovery: isNatural }),
  confirmLeader: form({ term: isNatural, round: isNatural }),
  confirmLeaderReply: form({ term: isNatural, round: isNatural }),
  readIndex: form({ term: isNatural, read: isNatural }),
  readIndexReply: form({ term: isNatural, read: isNatural, index: isNatural }),
  timeoutNow: form({ term: isNatural, lastLogIndex: isNatural }),
});

function isAppendEntriesReply(fields: Fields): boolean {
  if (fields['recovery'] !== undefined && !isNatural(fields['recovery'])) return false;
  return fields['success'] === true
    ? isNatural(fields['matchIndex'])
    : fields['success'] === false &&
        isNatural(fields['prevLogIndex']) &&
        isNatural(fields['conflictTerm']) &&
        isNatural(fields['conflictIndex']);
}

/** Terms start at 1, never decrease along a log, and none exceeds the leader's. */
function isAppendEntries(fields: Fields): boolean {
  const { term, prevLogIndex, prevLogTerm, leaderCommit, entries } = fields;
  if (!isNatural(prevLogIndex) || !isNatural(prevLogTerm) || !isNatural(leaderCommit) || !Array.isArray(entries))
    return false;
  let lastTerm = Math.max(1, prevLogTerm);
  for (const entry of entries as readonly Json[]) {
    const read = fieldsOf(entry);
    if (read === null || !isNatural(read['term']) || read['term'] < lastTerm) return false;
    if (read['command'] !== null && !isCommand(read['command'])) return false;
    if (read['configuration'] !== undefined && !isConfiguration(read['configuration'])) return false;
    if (read['writtenMs'] !== undefined && typeof read['writtenMs'] !== 'number') return false;
    lastTerm = read['term'];
  }
  return entries.length === 0 || lastTerm <= (term as number);
}

function isConfiguration(value: Json): boolean {
  const { old, goal, change } = fieldsOf(value) ?? {};
  return isMembership(value) && (old === undefined && goal === undefined ? change === undefined : isChange(value));
}
