// The messages and disk records of the safe variant. A message reaches a processor only if its shape is right. If only
// the leader of a round may send it, it must come from that leader. So the processors need not check this.
//
//   read · gather              the leader asks; a follower promises the round and reports accepted values, in pages
//   impose · ack · decide      the leader proposes the reported values again in its round
//   propose · ack · commit     new values
//   nack                       the round is below the promise
//   fetch · fetched            values for a node that has missed them
//   state · fetchState         if they are forgotten, it gets the state, in parts
//   forward                    commands of clients, to the leader
//   recovering · recovered     a node that has lost its disk asks for its vote

import type { Command, Json, NodeId, Position } from '../../../contract.ts';
import { jsonBytes } from '../../../json-bytes.ts';
import {
  form,
  isBoolean,
  isCommand,
  isSlot,
  isText,
  list,
  optional,
  orNull,
  readerByType,
} from '../../../kit/forms.ts';
import { ENVELOPE_BYTES } from '../../../kit/pages.ts';
import { isNatural } from '../../../kit/shape.ts';
import { isStateFetch, isStatePart, type StateFetch, type StatePart } from '../../../kit/state-transfer.ts';

/**
 * `epoch` is the round in which the value was first proposed for this slot. A null command fills a gap, or was proposed
 * because the node `returned` has lost its disk (recovery.ts).
 */
export type Value = {
  readonly slot: number;
  readonly epoch: number;
  readonly command: Command | null;
  readonly returned?: NodeId;
};
/** `round` is the one in which the value was last accepted. */
export type Accepted = Value & { readonly round: number };

export type Read = { readonly type: 'read'; readonly round: number; readonly from: number };
/**
 * One page of accepted values. `next` is the first slot of the next page, or null. Values up to `committed`, the
 * sender's commit index, are left out.
 */
export type Gather = {
  readonly type: 'gather';
  readonly round: number;
  readonly from: number;
  readonly next: number | null;
  readonly committed: number;
  readonly values: readonly Accepted[];
};
/** `again` marks a retransmission. */
export type Propose = {
  readonly type: 'impose' | 'propose';
  readonly again?: boolean;
  readonly round: number;
  readonly committed: number;
  readonly values: readonly Value[];
};
export type Ack = { readonly type: 'ack'; readonly round: number; readonly slots: readonly number[] };
/** Also a leader's heartbeat. `ends` says that its round is over. */
export type Commit = {
  readonly type: 'decide' | 'commit';
  readonly round: number;
  readonly committed: number;
  readonly ends: boolean;
};
export type Nack = { readonly type: 'nack'; readonly promised: number };
/** `most` limits the number of values in the answer. */
export type Fetch = { readonly type: 'fetch'; readonly from: number; readonly most: number };
/** Decided values. `round` is the highest round that the sender knows of, so none was decided in a higher one. */
export type Fetched = {
  readonly type: 'fetched';
  readonly round: number;
  readonly committed: number;
  readonly values: readonly Value[];
};
/** `round` and `committed` as in Fetched. */
export type StateMessage = StatePart & { readonly type: 'state'; readonly round: number; readonly committed: number };
export type FetchState = StateFetch & { readonly type: 'fetchState' };
export type Forward = { readonly type: 'forward'; readonly commands: readonly Command[] };
/** `recovery` is the number that the sender drew when it found its disk lost. */
export type Recovering = { readonly type: 'recovering'; readonly recovery: number };
/** The node has its vote again when it has committed `slot`. It then accepts nothing below `round`. */
export type Recovered = {
  readonly type: 'recovered';
  readonly round: number;
  readonly slot: number;
  readonly recovery: number;
};

export type LeaderMessage = Read | Propose | Commit;
export type Message =
  | LeaderMessage
  | Gather
  | Ack
  | Nack
  | Fetch
  | Fetched
  | StateMessage
  | FetchState
  | Forward
  | Recovering
  | Recovered;

/** The state after a slot. `round` is the highest that its first node knew of. */
export type Installed = {
  readonly at: Position;
  readonly state: Json;
  readonly round: number;
  /** The slots of values that were proposed for nodes without their disks. */
  readonly returns: readonly number[];
};

/** One record on disk. */
export type Entry =
  | { readonly type: 'promise'; readonly round: number }
  /** This node has lost its disk and has no vote, or with null, has its vote again. */
  | { readonly type: 'recovery'; readonly recovery: number | null }
  /** Also promises the round. The values of all slots up to `committed` are in earlier records. */
  | { readonly type: 'accept'; readonly round: number; readonly committed: number; readonly values: readonly Value[] }
  /** Everything up to a slot. Always the first record. */
  | ({ readonly type: 'state' } & Installed)
  /** Fetched values that follow the commit index, and the round that came with them. */
  | { readonly type: 'learned'; readonly round: number; readonly committed: number; readonly values: readonly Value[] };

export function leaderOf(round: number, members: readonly NodeId[]): NodeId {
  return members[round % members.length] ?? '';
}

export function valueOf({ slot, epoch, command, returned }: Value): Value {
  return returned === undefined ? { slot, epoch, command } : { slot, epoch, command, returned };
}

/** Whether a message can hold this command. */
export function fits(command: Command, maxMessageBytes: number): boolean {
  return jsonBytes(command) <= maxMessageBytes - ENVELOPE_BYTES;
}

/** No correct node sends more. A larger round would make a number overflow. */
const MAX_ROUND = 2 ** 50;
const MAX_SLOTS = 65_536;

function isRound(value: Json | undefined): value is number {
  return isNatural(value) && value < MAX_ROUND;
}

const isValue = form({ slot: isSlot, epoch: isRound, command: orNull(isCommand), returned: optional(isText) });
const areAccepted = list(form({ round: isRound }, isValue), MAX_SLOTS);
const hasValues = form({ round: isRound, committed: isNatural, values: list(isValue, MAX_SLOTS) });
const isProposal = form({ again: optional(isBoolean) }, hasValues);
const isDecision = form({ round: isRound, committed: isNatural, ends: isBoolean });

const read = readerByType<Message>({
  read: form({ round: isRound, from: isSlot }),
  gather: form({ round: isRound, from: isSlot, next: orNull(isSlot), committed: isNatural, values: areAccepted }),
  impose: isProposal,
  propose: isProposal,
  ack: form({ round: isRound, slots: list(isSlot, MAX_SLOTS) }),
  decide: isDecision,
  commit: isDecision,
  nack: form({ promised: isRound }),
  fetch: form({ from: isSlot, most: isNatural }),
  fetched: hasValues,
  state: form({ round: isRound, committed: isNatural }, isStatePart),
  fetchState: form({}, isStateFetch),
  forward: form({ commands: list(isCommand) }),
  recovering: form({ recovery: isNatural }),
  recovered: form({ round: isRound, slot: isSlot, recovery: isNatural }),
});
const OF_LEADERS = new Set<Message['type']>(['read', 'impose', 'propose', 'decide', 'commit', 'recovered']);

/** Returns null if this is no message of YASP, or if only the leader of its round may send it and the sender is not. */
export function messageFrom(from: NodeId, json: Json, members: readonly NodeId[]): Message | null {
  const message = read(json);
  if (message === null || !members.includes(from)) return null;
  return OF_LEADERS.has(message.type) && leaderOf((message as Read).round, members) !== from ? null : message;
}
