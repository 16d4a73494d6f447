// What the consensus of a node needs from its surroundings, which are the lab's machine or the player of scenario
// files.

import type { NodeId } from '../../contract.ts';
import type { ConsensusMessage, Entry } from './messages.ts';

export interface ConsensusHost {
  readonly self: NodeId;
  now(): number;
  /** Returns a number in [0, 1). */
  random(): number;
  /** Sends a message. To appendEntries, the host adds the entries. */
  send(to: NodeId, message: ConsensusMessage): void;
  /** The most bytes of entries that the next message to this node may have; 0 if entries have to wait. */
  roomTo(to: NodeId): number;
  bytesOf(entry: Entry): number;
  /** Whether the signature of the entry that is about to be appended is right. */
  verifies(entry: Entry): boolean;
  /** Everything up to this index is committed. */
  committed(index: number): void;
  rolledBack(to: number): void;
}

export type Settings = {
  readonly messageTimeoutMs: number;
  readonly electionTimeoutMs: number;
  readonly preVote: boolean;
  /** Whether a node that knows a primary refuses pre-votes too. */
  readonly leaderStickiness: boolean;
  readonly checkQuorum: boolean;
  /** The most bytes of entries in one message. */
  readonly mostBytes: number;
  /** How many entries to expect in a message at the start. */
  readonly firstBatch: number;
};
