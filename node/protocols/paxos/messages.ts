// The messages and disk records of Paxos. A message reaches a role only if its shape is right and its ballot belongs to
// its sender, so the roles need not check that.
//
//   prepare · promise · nack        phase 1, for every slot from `from` on; a promise comes in pages
//   propose · accept · nack         phase 2, several slots in one message
//   decided · heartbeat · gossip    how far the sender knows every slot decided
//   learn · learnReply              a lagging learner fetches decided values
//   state · fetch                   if they are forgotten, it fetches the state, in parts
//   recovering · recovered          a node that has lost its disk asks for its vote

import type { Json, NodeId, Position } from '../../contract.ts';
import { jsonBytes } from '../../json-bytes.ts';
import {
  areMembers,
  form,
  isBoolean,
  isCommand,
  isSlot,
  isText,
  list,
  optional,
  orNull,
  readerByType,
} from '../../kit/forms.ts';
import { ENVELOPE_BYTES } from '../../kit/pages.ts';
import { commandOf, isNatural } from '../../kit/shape.ts';
import { isStateFetch, isStatePart, type StateFetch, type StatePart } from '../../kit/state-transfer.ts';
import type { SlotConfiguration } from './configurations.ts';
import type { Proposal, Vote } from './values.ts';

export type Prepare = { readonly type: 'prepare'; readonly ballot: number; readonly from: number };
/** One page of votes from slot `from` on. `next` is the first slot of the next page, or null on the last one. */
export type PromisePage = {
  readonly type: 'promise';
  readonly ballot: number;
  readonly from: number;
  readonly next: number | null;
  /** Every slot up to this one is decided and forgotten, so none of them is among the votes. */
  readonly compactedTo: number;
  readonly votes: readonly Vote[];
};
export type Propose = {
  readonly type: 'propose';
  readonly ballot: number;
  readonly decidedTo: number;
  readonly values: readonly Proposal[];
  /** Only in a retransmission: when it was sent, by the proposer's clock. The answer echoes it. */
  readonly resentMs?: number;
};
/** `slots` are ranges that include both ends. */
export type Accept = {
  readonly type: 'accept';
  readonly ballot: number;
  readonly slots: readonly (readonly [number, number])[];
  readonly resentMs?: number;
};
/** `ballot` was refused because the acceptor has promised the higher ballot `promised`. */
export type Nack = { readonly type: 'nack'; readonly ballot: number; readonly promised: number };
/**
 * Every slot up to `decidedTo` is decided. Where the sender proposed a value in this ballot, that value is the decided
 * one.
 */
export type ProgressMessage = {
  readonly type: 'decided' | 'heartbeat' | 'heartbeatReply';
  readonly ballot: number;
  readonly decidedTo: number;
};
/**
 * `asks` requests an answer, to learn before a change of members who is up, and how far a joining node has caught up.
 * `recovering` is set by a node without a vote.
 */
export type Gossip = {
  readonly type: 'gossip';
  readonly decidedTo: number;
  readonly asks: boolean;
  readonly recovering?: boolean;
};
/** `bytes` limits the values in the answer. With `gaps`, only the slots of these ranges are wanted. */
export type Learn = {
  readonly type: 'learn';
  readonly from: number;
  readonly bytes: number;
  /** When it was sent, by the learner's clock. The answer echoes it. */
  readonly askedMs: number;
  readonly gaps?: Accept['slots'];
};
/** One of the `parts` packets of an answer, from 0. With `more`, the answer was cut off at the requested size. */
export type LearnReply = {
  readonly type: 'learnReply';
  readonly decidedTo: number;
  readonly askedMs: number;
  readonly part: number;
  readonly parts: number;
  readonly more: boolean;
  readonly values: readonly Proposal[];
};
/** One part of a state. `decidedTo` is how far its sender knows every slot decided. */
export type StateMessage = StatePart & { readonly type: 'state'; readonly decidedTo: number };
export type Fetch = StateFetch & { readonly type: 'fetch' };

/** Sent by a node without a vote. `recovery` is the number that it drew when it found its disk lost. */
export type Recovering = { readonly type: 'recovering'; readonly recovery: number; readonly decidedTo: number };
/** The node has its vote again when it knows all slots up to `slot` decided. It then accepts nothing below `ballot`. */
export type Recovered = {
  readonly type: 'recovered';
  readonly recovery: number;
  readonly ballot: number;
  readonly slot: number;
};

export type Message =
  | Prepare
  | PromisePage
  | Propose
  | Accept
  | Nack
  | ProgressMessage
  | Gossip
  | Learn
  | LearnReply
  | StateMessage
  | Fetch
  | Recovering
  | Recovered;

/** One record on disk. */
export type Entry =
  /** Also makes a proposer's own ballot durable: its acceptor promises before any prepare leaves. */
  | { readonly type: 'promise'; readonly ballot: number }
  /** This node knew every slot up to `decidedTo` decided, and their values are in earlier records. */
  | {
      readonly type: 'accept';
      readonly ballot: number;
      readonly decidedTo: number;
      readonly values: readonly Proposal[];
    }
  /** Decided values that this node had not accepted itself. */
  | { readonly type: 'learned'; readonly values: readonly Proposal[] }
  /** This node has lost its disk. It has no vote until a `state` record follows. */
  | { readonly type: 'recovery'; readonly recovery: number }
  /** The state after a slot, with the configurations of later slots. Always the first record. */
  | {
      readonly type: 'state';
      readonly at: Position;
      readonly state: Json;
      readonly configurations: readonly SlotConfiguration[];
      readonly returns?: readonly number[];
    };

/** A ballot is n · 1024 + the proposer's number, so two proposers never share one, however many there are. */
export const BALLOT_STEP = 1024;

/** The smallest ballot of this proposer that is higher than the given one. */
export function ballotAbove(ballot: number, proposer: number): number {
  return (Math.floor(ballot / BALLOT_STEP) + 1) * BALLOT_STEP + proposer;
}

/** 0 for n1, 1 for n2 and so on, whoever the members are. Null for what is no node. */
export function numberOf(id: NodeId): number | null {
  const number = Number(/^n(\d{1,4})$/.exec(id)?.[1] ?? 0) - 1;
  return number >= 0 && number < BALLOT_STEP ? number : null;
}

/** The longest encoding of a range: two numbers of 16 digits. */
const RANGE_BYTES = 36;

/** Turns slots in any order into ascending ranges, with one list of ranges per message. */
export function rangesOf(
  slots: readonly number[],
  maxMessageBytes: number,
): readonly (readonly (readonly [number, number])[])[] {
  const ranges: [number, number][] = [];
  for (const slot of slots.length > 1 ? slots.toSorted((a, b) => a - b) : slots) {
    const last = ranges.at(-1);
    if (last !== undefined && slot <= last[1] + 1) last[1] = slot;
    else ranges.push([slot, slot]);
  }
  const most = Math.max(1, Math.floor((maxMessageBytes - ENVELOPE_BYTES) / RANGE_BYTES));
  const pages: (typeof ranges)[] = [];
  for (let first = 0; first < ranges.length; first += most) pages.push(ranges.slice(first, first + most));
  return pages;
}

/** The values that fit into one datagram of the default size, next to its header and the other fields. */
const PACKET_BYTES = 1200;

/**
 * Divides values among messages of one datagram each, as far as their size allows. A longer message is lost with any of
 * its datagrams, so it is of little use for repairing a loss.
 */
export function* packetsOf(
  values: Iterable<Proposal>,
  maxMessageBytes: number,
): Generator<{ readonly values: readonly Proposal[]; readonly bytes: number }> {
  const room = Math.min(PACKET_BYTES, maxMessageBytes - ENVELOPE_BYTES);
  let packet: { readonly values: Proposal[]; bytes: number } = { values: [], bytes: 0 };
  for (const value of values) {
    const bytes = jsonBytes(value) + 1;
    if (packet.bytes > 0 && packet.bytes + bytes > room) {
      yield packet;
      packet = { values: [], bytes: 0 };
    }
    packet.values.push(value);
    packet.bytes += bytes;
  }
  if (packet.bytes > 0) yield packet;
}

/** No correct node sends more. Larger values would make a loop endless or a number overflow. */
const MAX_RANGE = 65_536;
const MAX_BALLOT = 2 ** 50;

function isBallot(value: Json | undefined): value is number {
  return isNatural(value) && value >= BALLOT_STEP && value < MAX_BALLOT;
}

const isTime = (value: Json | undefined) => typeof value === 'number' && Number.isFinite(value);
const isChange = (value: Json | undefined) => commandOf(value)?.op.type === 'reconfigure';
const isProposal = form({
  slot: isSlot,
  epoch: isBallot,
  command: orNull(isCommand),
  configuration: optional(form({ base: isNatural, members: areMembers, change: isChange })),
  returned: optional(isText),
});
const areVotes = list(form({ ballot: orNull(isBallot) }, isProposal));
const isProgress = form({ ballot: isBallot, decidedTo: isNatural });

function isRange(value: Json | undefined): boolean {
  if (!Array.isArray(value) || value.length !== 2) return false;
  const [first, last] = value as readonly Json[];
  return isNatural(first) && isNatural(last) && first <= last && last - first < MAX_RANGE;
}

const read = readerByType<Message>({
  prepare: form({ ballot: isBallot, from: isSlot }),
  promise: form({
    ballot: isBallot,
    from: isNatural,
    next: orNull(isNatural),
    compactedTo: isNatural,
    votes: areVotes,
  }),
  propose: form({ values: list(isProposal), resentMs: optional(isTime) }, isProgress),
  accept: form({ ballot: isBallot, slots: list(isRange), resentMs: optional(isTime) }),
  nack: form({ ballot: isBallot, promised: isBallot }),
  decided: isProgress,
  heartbeat: isProgress,
  heartbeatReply: isProgress,
  gossip: form({ decidedTo: isNatural, asks: isBoolean, recovering: optional(isBoolean) }),
  learn: form({ from: isSlot, bytes: isNatural, askedMs: isTime, gaps: optional(list(isRange)) }),
  learnReply: form({
    decidedTo: isNatural,
    askedMs: isTime,
    part: isNatural,
    parts: isSlot,
    more: isBoolean,
    values: list(isProposal),
  }),
  state: form({ decidedTo: isNatural }, isStatePart),
  fetch: form({}, isStateFetch),
  recovering: form({ recovery: isNatural, decidedTo: isNatural }),
  recovered: form({ ballot: isBallot, recovery: isNatural, slot: isNatural }),
});
const OF_PROPOSERS = new Set<Message['type']>(['prepare', 'propose', 'decided', 'heartbeat', 'recovered']);

/** Returns null if this is no message of Paxos, or if it uses another proposer's ballot. */
export function messageFrom(from: NodeId, json: Json): Message | null {
  const number = numberOf(from);
  const message = read(json);
  if (number === null || message === null) return null;
  return OF_PROPOSERS.has(message.type) && (message as Prepare).ballot % BALLOT_STEP !== number ? null : message;
}
