// The questions that other terminals ask a live cluster, and its answers. Each is one JSON document over loopback,
// with a token that only the user's own processes can read.

import type { NodeId, KeyOperation } from '../../../node/contract.ts';
import type { Reply } from '../../../node/ports.ts';
import type { ErrorCode } from '../../errors.ts';
import type { FaultRow } from '../faults/active-faults.ts';

export type Question =
  | { readonly ask: 'status' }
  /** at: the node to ask; null: the leader, or else any that answers. */
  | { readonly ask: 'submit'; readonly op: KeyOperation; readonly at: NodeId | null }
  /** words: as typed after `lab fault`. */
  | { readonly ask: 'fault'; readonly words: readonly string[] }
  | { readonly ask: 'heal' };

export type NodeRow = {
  readonly id: NodeId;
  readonly region: string;
  readonly url: string;
  readonly up: boolean;
  /** null: the node is down, or did not answer in time. */
  readonly role: string | null;
  readonly leader: NodeId | null;
  readonly epoch: number | null;
  readonly lastSlot: number | null;
  readonly commitSlot: number | null;
};
export type ClusterStatus = {
  readonly cluster: string;
  readonly protocol: string;
  readonly network: string;
  readonly upMs: number;
  readonly leader: NodeId | null;
  readonly nodes: readonly NodeRow[];
  readonly faults: readonly FaultRow[];
};
/** node: the one that answered; null: none did. */
export type Submitted = { readonly reply: Reply; readonly node: NodeId | null; readonly tookMs: number };
export type FaultBegun = {
  readonly name: string;
  readonly nodes: readonly NodeId[];
  /** Of a partition, such as 'n1 n2 | n3', of a hand-over or of a replacement: 'n2 -> n4'. */
  readonly sides?: string;
  readonly endsAfterMs: number | null;
};
/** undone: a line for each action. faults: those that were on; release 0.1.0 does not tell them. */
export type Healed = { readonly undone: readonly string[]; readonly faults?: readonly FaultRow[] };

export type Answers = {
  readonly status: ClusterStatus;
  readonly submit: Submitted;
  readonly fault: FaultBegun;
  readonly heal: Healed;
};
export type Answer<Ask extends keyof Answers> =
  | { readonly answer: Answers[Ask] }
  | { readonly error: { readonly code: ErrorCode; readonly message: string; readonly hint: string } };
