// The messages of the repaired variants, in the form of the original: an object with one key, which names the message.
// `parse` validates a message once; the machines then switch on its type.

import type { Command, Json, NodeId } from '../../contract.ts';
import { commandsOf, type Fields, fieldsOf, isNatural, listOf } from '../../kit/shape.ts';
import { isStateFetch, isStatePart, type StateFetch, type StatePart } from '../../kit/state-transfer.ts';
import { type Consensus, proposalOf, type Ref, refOf, refTo } from './chain.ts';

/** A round and its leader's address. Nodes promise ballots, and a ProtoConsensus is ranked by its ballot. */
export type Ballot = { readonly round: number; readonly leader: string };
/** The end of a chain. */
export type Head = Ballot & { readonly hash: string };

export const NO_BALLOT: Ballot = { round: 0, leader: '' };

/** Compares rounds, then addresses: during a membership change, one round may have two leaders. */
export function isBelow(a: Ballot, b: Ballot): boolean {
  return a.round < b.round || (a.round === b.round && a.leader < b.leader);
}

export function ballotOf({ round, leader }: Ballot): Ballot {
  return { round, leader };
}

/** A ProtoConsensus or a Consensus that has arrived, and waits to be voted for or stored. */
export type Waiting = { readonly from: NodeId; readonly proto: Consensus; readonly hash: string };

/** Only the one with the highest ballot waits. */
export function later(waiting: Waiting | null, from: NodeId, proto: Consensus): Waiting {
  return waiting !== null && isBelow(proto, waiting.proto) ? waiting : { from, proto, hash: refTo(proto).hash };
}

export type Forward = {
  readonly round: number;
  readonly last_consensus: Ref;
  readonly log_entries: readonly Command[];
};
/** `left` is the number of further messages with the same answer. */
export type Catchup = {
  readonly to: Ref | null;
  readonly consensuses: readonly Consensus[];
  readonly confirmed: Ref;
  readonly left: number;
  readonly serial?: number;
};

export type Message =
  /** `recovery` is the number of a node that has lost its disk, in a hello as long as it has no vote. */
  | { readonly hello: Hello }
  | { readonly idle: Hello }
  /** Asks for a `hello`. */
  | { readonly ping: { readonly round: number } }
  | { readonly report: Accepted }
  | { readonly forward: Forward }
  | { readonly protoconsensus: Consensus }
  | { readonly vote: Answer }
  | { readonly refusal: Accepted }
  | { readonly consensus: Consensus }
  | { readonly ack: Answer }
  | { readonly confirmation: Ref }
  | { readonly fetch: Fetch & { readonly round: number } }
  | { readonly catchup: Catchup & { readonly round: number } }
  | { readonly snapshot: StatePart & { readonly round: number } }
  | { readonly parts: StateFetch & { readonly round: number } };

/** For each message name, the reader of its body. It returns null for a malformed one. */
type Readers = { readonly [name: string]: (body: Fields) => object | null };
export type Parsed<R extends Readers> = {
  [Name in keyof R]: { readonly type: Name; readonly body: NonNullable<ReturnType<R[Name]>> };
}[keyof R];

/** Makes a parser that returns null for unknown and malformed messages. */
export function parserOf<R extends Readers>(readers: R): (json: Json) => Parsed<R> | null {
  return (json) => {
    const message = fieldsOf(json) ?? {};
    const type = Object.keys(message).find((name) => Object.hasOwn(readers, name));
    if (type === undefined) return null;
    const fields = fieldsOf(message[type]);
    const body = fields === null ? null : (readers[type]?.(fields) ?? null);
    return body === null ? null : ({ type, body } as Parsed<R>);
  };
}

function headOf(value: Json | undefined): Head | null {
  const ref = refOf(value);
  const leader = fieldsOf(value)?.['leader'];
  return ref === null || typeof leader !== 'string' ? null : { round: ref.round, leader, hash: ref.hash };
}

const recoveryOf = (recovery: Json | undefined): { readonly recovery?: number } =>
  isNatural(recovery) ? { recovery } : {};

export type Hello = { readonly round: number; readonly confirmed: Ref; readonly recovery?: number };

function helloOf({ round, confirmed, recovery }: Fields): Hello | null {
  const ref = refOf(confirmed);
  return isNatural(round) && ref !== null ? { round, confirmed: ref, ...recoveryOf(recovery) } : null;
}

/** A report or a refusal: both say what their sender has accepted. */
export type Accepted = { readonly round: number; readonly accepted: Head; readonly recovery?: number };

function acceptedOf({ round, accepted, recovery }: Fields): Accepted | null {
  const head = headOf(accepted);
  return isNatural(round) && head !== null ? { round, accepted: head, ...recoveryOf(recovery) } : null;
}

export type Forwarded = { readonly round: number; readonly commands: readonly Command[] };

export function forwardOf({ round, log_entries: entries }: Fields): Forwarded | null {
  const commands = commandsOf(entries);
  return isNatural(round) && commands !== null ? { round, commands } : null;
}

/** A vote or an ack. */
type Answer = { readonly round: number; readonly voter: string; readonly hash: string };

function answerOf({ round, voter, hash }: Fields): Answer | null {
  return isNatural(round) && typeof voter === 'string' && typeof hash === 'string' ? { round, voter, hash } : null;
}

/** A paced fetch says how large the answer may be, and has a number that the answer repeats. */
export type Fetch = {
  readonly from: readonly Ref[];
  readonly to: Ref | null;
  readonly bytes?: number;
  readonly serial?: number;
};

const serialOf = (serial: Json | undefined): { readonly serial?: number } => (isNatural(serial) ? { serial } : {});

function fetchOf({ from, to, bytes, serial }: Fields): Fetch | null {
  const known = listOf(from, refOf);
  const wanted = to === null || to === undefined ? null : refOf(to);
  if (known === null || (wanted === null && to !== null)) return null;
  return { from: known, to: wanted, ...(isNatural(bytes) ? { bytes } : {}), ...serialOf(serial) };
}

function catchupOf({ to, consensuses, confirmed, left, serial }: Fields): Catchup | null {
  const list = listOf(consensuses, proposalOf);
  const ref = refOf(confirmed);
  return list === null || ref === null || !isNatural(left)
    ? null
    : { to: refOf(to), consensuses: list, confirmed: ref, left, ...serialOf(serial) };
}

const READERS = {
  hello: helloOf,
  idle: helloOf,
  ping: ({ round }: Fields) => (isNatural(round) ? { round } : null),
  report: acceptedOf,
  refusal: acceptedOf,
  forward: forwardOf,
  protoconsensus: proposalOf,
  consensus: proposalOf,
  vote: answerOf,
  ack: answerOf,
  confirmation: refOf,
  fetch: fetchOf,
  catchup: catchupOf,
  snapshot: (body: Fields) => (isStatePart(body) ? (body as unknown as StatePart) : null),
  parts: (body: Fields) => (isStateFetch(body) ? (body as unknown as StateFetch) : null),
};

export type Received = Parsed<typeof READERS>;
export const parse = parserOf(READERS);
