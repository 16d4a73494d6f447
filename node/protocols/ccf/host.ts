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
  readonly checkQuorum: boolean;
  /** The most bytes of entries in one message. */
  readonly mostBytes: number;
  /** How many entries to expect in a message at the start. */
  readonly firstBatch: number;
  /** How many messages leave for one node at a time; absent: all that it lacks. */
  readonly mostMessages?: number;
};
