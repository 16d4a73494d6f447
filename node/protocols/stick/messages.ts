// The messages of the repaired variants, in the form of the original: an object with one key, which names the message.
// Each reader returns null for anything else.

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
};

export type Message =
  /** `recovery` is the number of a node that has lost its disk, in a hello as long as it has no vote. */
  | { readonly hello: { readonly round: number; readonly confirmed: Ref; readonly recovery?: number } }
  | { readonly idle: { readonly round: number; readonly confirmed: Ref } }
  | { readonly report: { readonly round: number; readonly accepted: Head; readonly recovery?: number } }
  | { readonly forward: Forward }
  | { readonly protoconsensus: Consensus }
  | { readonly vote: { readonly round: number; readonly voter: string; readonly hash: string } }
  | { readonly refusal: { readonly round: number; readonly accepted: Head } }
  | { readonly consensus: Consensus }
  | { readonly ack: { readonly round: number; readonly voter: string; readonly hash: string } }
  | { readonly confirmation: Ref }
  | { readonly fetch: { readonly round: number; readonly from: readonly Ref[]; readonly to: Ref | null } }
  | { readonly catchup: Catchup & { readonly round: number } }
  | { readonly snapshot: StatePart & { readonly round: number } }
  | { readonly parts: StateFetch & { readonly round: number } };

/** Makes a reader for the messages with this name. */
function readerOf<T>(name: string, read: (fields: Fields, value: Json) => T | null): (message: Json) => T | null {
  return (message) => {
    const value = fieldsOf(message)?.[name];
    const fields = fieldsOf(value);
    return fields === null || value === undefined ? null : read(fields, value);
  };
}

function headOf(value: Json | undefined): Head | null {
  const ref = refOf(value);
  const leader = fieldsOf(value)?.['leader'];
  return ref === null || typeof leader !== 'string' ? null : { round: ref.round, leader, hash: ref.hash };
}

const recoveryOf = (recovery: Json | undefined): { readonly recovery?: number } =>
  isNatural(recovery) ? { recovery } : {};
const decidedOf = ({ round, confirmed, recovery }: Fields) => {
  const ref = refOf(confirmed);
  return isNatural(round) && ref !== null ? { round, confirmed: ref, ...recoveryOf(recovery) } : null;
};
export const helloOf = readerOf('hello', decidedOf);
export const idleOf = readerOf('idle', decidedOf);

/** Reads reports and refusals: both say what their sender has accepted. */
const acceptedOf = ({ round, accepted, recovery }: Fields) => {
  const head = headOf(accepted);
  return isNatural(round) && head !== null ? { round, accepted: head, ...recoveryOf(recovery) } : null;
};
export const reportOf = readerOf('report', acceptedOf);
export const refusalOf = readerOf('refusal', acceptedOf);

export const forwardOf = readerOf('forward', ({ round, log_entries: entries }) => {
  const commands = commandsOf(entries);
  return isNatural(round) && commands !== null ? { round, commands } : null;
});

export const protoOf = readerOf('protoconsensus', (_, value) => proposalOf(value));
export const publishedOf = readerOf('consensus', (_, value) => proposalOf(value));

const answerOf = ({ round, voter, hash }: Fields) =>
  isNatural(round) && typeof voter === 'string' && typeof hash === 'string' ? { round, voter, hash } : null;
export const voteOf = readerOf('vote', answerOf);
export const ackOf = readerOf('ack', answerOf);

export const confirmationOf = readerOf('confirmation', (_, value) => refOf(value));

export const fetchOf = readerOf('fetch', ({ from, to }) => {
  const known = listOf(from, refOf);
  const wanted = to === null || to === undefined ? null : refOf(to);
  return known === null || (wanted === null && to !== null) ? null : { from: known, to: wanted };
});

export const catchupOf = readerOf('catchup', ({ to, consensuses, confirmed, left }) => {
  const list = listOf(consensuses, proposalOf);
  const ref = refOf(confirmed);
  return list === null || ref === null || !isNatural(left)
    ? null
    : { to: refOf(to), consensuses: list, confirmed: ref, left };
});

export const snapshotOf = readerOf('snapshot', (fields, value) =>
  isStatePart(fields) ? (value as unknown as StatePart) : null,
);
export const partsOf = readerOf('parts', (fields, value) =>
  isStateFetch(fields) ? (value as unknown as StateFetch) : null,
);
