// STICK's hash chain. Each consensus names the round and hash of the one before it, and can only be stored after that
// one. The repaired variants may remove undecided consensuses again.

import { assert } from '../../assert.ts';
import type { Command, CommandId, Json, NodeId, Reconfigure } from '../../contract.ts';
import { sha256, sha256OfJson } from '../../kit/hash.ts';
import { commandOf, commandsOf, fieldsOf, isNatural, membersOf } from '../../kit/shape.ts';

export type Ref = { readonly round: number; readonly hash: string };
/**
 * A new configuration. It applies from the ProtoConsensus that contains it, together with the earlier ones until it is
 * confirmed. It takes one slot.
 */
export type Configuration = { readonly members: readonly NodeId[]; readonly change: Command<Reconfigure> };
/** Says that a node has lost its disk. It drew the number when it returned (state.ts). */
export type Return = { readonly node: NodeId; readonly recovery: number };
/**
 * A Consensus or a ProtoConsensus, with the field names of the original document. `confirmed` is the last consensus
 * that the leader knew to be decided. `literal` has neither this field nor configurations.
 */
export type Consensus = {
  readonly round: number;
  readonly leader: string;
  readonly last_consensus: Ref;
  readonly log_entries: readonly Command[];
  readonly confirmed?: Ref;
  readonly configuration?: Configuration;
  readonly returned?: Return;
};

/** The parent of the first consensus. */
const GENESIS: Ref = { round: 0, hash: sha256('') };

export function refOf(value: Json | undefined): Ref | null {
  const fields = fieldsOf(value);
  if (fields === null || !isNatural(fields['round']) || typeof fields['hash'] !== 'string') return null;
  return { round: fields['round'], hash: fields['hash'] };
}

// A consensus is hashed when it is checked, stored and confirmed. Remembering the hash is safe because nobody changes
// it.
const refs = new WeakMap<Consensus, Ref>();

export function refTo(consensus: Consensus): Ref {
  let ref = refs.get(consensus);
  if (ref === undefined) {
    ref = { round: consensus.round, hash: sha256OfJson(consensus) };
    refs.set(consensus, ref);
  }
  return ref;
}

/** Reads a consensus of `literal`: it has at least one entry, and a later round than its parent. */
export function consensusOf(value: Json | undefined): Consensus | null {
  const consensus = partsOf(value);
  return consensus === null || consensus.log_entries.length === 0 ? null : consensus;
}

function partsOf(value: Json | undefined): Consensus | null {
  const fields = fieldsOf(value);
  const last = refOf(fields?.['last_consensus']);
  const entries = commandsOf(fields?.['log_entries']);
  const { round, leader } = fields ?? {};
  if (last === null || entries === null || !isNatural(round) || round <= last.round || typeof leader !== 'string')
    return null;
  return { round, leader, last_consensus: last, log_entries: entries };
}

function configurationOf(value: Json | undefined): Configuration | null {
  const fields = fieldsOf(value);
  const members = membersOf(fields?.['members']);
  const change = fields?.['change'] === undefined ? null : commandOf(fields['change']);
  if (members === null || members.length === 0 || change?.op.type !== 'reconfigure') return null;
  return { members, change: { id: change.id, op: change.op } };
}

/** Simulated nodes receive the same object. Read as the same consensus, it is hashed only once for all of them. */
const proposals = new WeakMap<object, Consensus | null>();

/** Reads a consensus of a repaired variant: it may have no entries, and says what its leader knew to be confirmed. */
export function proposalOf(value: Json | undefined): Consensus | null {
  const fields = fieldsOf(value);
  if (fields === null) return null;
  if (!proposals.has(fields)) proposals.set(fields, readProposal(fields));
  return proposals.get(fields) ?? null;
}

function readProposal(value: Json): Consensus | null {
  const fields = fieldsOf(value);
  const parts = partsOf(value);
  const confirmed = refOf(fields?.['confirmed']);
  if (parts === null || confirmed === null || confirmed.round > parts.last_consensus.round) return null;
  const returned = fields?.['returned'] === undefined ? undefined : returnOf(fields['returned']);
  if (returned === null) return null;
  const proposal = returned === undefined ? { ...parts, confirmed } : { ...parts, confirmed, returned };
  if (fields?.['configuration'] === undefined) return proposal;
  const configuration = configurationOf(fields['configuration']);
  return configuration === null ? null : { ...proposal, configuration };
}

function returnOf(value: Json): Return | null {
  const { node, recovery } = fieldsOf(value) ?? {};
  return typeof node === 'string' && isNatural(recovery) ? { node, recovery } : null;
}

/** Of so many membership changes the ids are kept, because a late copy of one must not be carried out. */
const MOST_CHANGES = 1000;

type At<T> = T & { /** The length of the chain that ends with its consensus. */ readonly length: number };

/** What is still needed of a chain that is decided up to its consensus `last`. */
export type Decided = At<{
  readonly last: Consensus;
  readonly returns: readonly At<Return>[];
  readonly changes: readonly At<{ readonly id: CommandId }>[];
}>;

export class Chain {
  /** The number of consensuses that are forgotten. */
  forgotten = 0;
  consensuses: Consensus[] = [];
  /** Round and hash of the last forgotten consensus, and of each that follows. */
  refs: Ref[] = [GENESIS];
  /** Number of slots in the whole chain. */
  slots = 0;
  /** The commands in the chain, without those of forgotten consensuses. */
  ids = new Set<CommandId>();
  /** The length of the chain that ends with a consensus, by its hash. */
  lengths = new Map<string, number>([[GENESIS.hash, 0]]);
  /** The returns of nodes that had lost their disks, oldest first. */
  returns: At<Return>[] = [];
  /** The commands that changed the members, oldest first. */
  changes: At<{ readonly id: CommandId }>[] = [];

  get length(): number {
    return this.forgotten + this.consensuses.length;
  }

  get head(): Ref {
    return this.refs.at(-1) as Ref;
  }

  continuedBy(consensus: Consensus): boolean {
    return consensus.last_consensus.hash === this.head.hash;
  }

  append(consensus: Consensus): void {
    assert(
      this.continuedBy(consensus),
      `the consensus of round ${consensus.round} does not continue the chain at round ${this.head.round}`,
    );
    this.refs.push(refTo(consensus));
    this.consensuses.push(consensus);
    this.lengths.set(this.head.hash, this.length);
    this.slots += slotsOf(consensus);
    for (const { id, op } of consensus.log_entries) {
      this.ids.add(id);
      if (op.type === 'reconfigure') this.changes.push({ id, length: this.length });
    }
    if (consensus.returned !== undefined) this.returns.push({ ...consensus.returned, length: this.length });
  }

  /** Removes what comes after the first `length` consensuses. */
  truncate(length: number): void {
    while (this.length > length) {
      const { log_entries: entries } = this.consensuses.at(-1) as Consensus;
      for (const command of entries) this.ids.delete(command.id);
      this.slots -= slotsOf(this.consensuses.pop() as Consensus);
      this.lengths.delete((this.refs.pop() as Ref).hash);
    }
    while ((this.returns.at(-1)?.length ?? 0) > length) this.returns.pop();
    while ((this.changes.at(-1)?.length ?? 0) > length) this.changes.pop();
  }

  /** Forgets the consensuses of earlier rounds, which must be decided. The next one stays. */
  forgetBefore(round: number): void {
    const first = this.consensuses.findIndex((each) => each.round >= round);
    const gone = this.consensuses.splice(0, first);
    this.forgotten += gone.length;
    for (const { hash } of this.refs.splice(0, gone.length)) this.lengths.delete(hash);
    const oldest = this.changes.splice(0, this.changes.length - MOST_CHANGES);
    for (const { id } of [...gone.flatMap(({ log_entries: entries }) => entries), ...oldest]) this.ids.delete(id);
    for (const { id } of this.changes) this.ids.add(id);
    this.returns = this.returns.filter(
      (each) => each.length > this.forgotten || each.recovery === this.recoveryOf(each.node),
    );
  }

  /** What is needed of a decided chain of this length. */
  decidedTo(length: number): Decided {
    const before = (each: { readonly length: number }) => each.length < length;
    return {
      length,
      last: this.at(length) as Consensus,
      returns: this.returns.filter(before),
      changes: this.changes.filter(before),
    };
  }

  /** Replaces the whole chain by a decided one with so many slots. */
  begin({ length, last, returns, changes }: Decided, slots: number): void {
    this.forgotten = length - 1;
    this.consensuses = [];
    this.refs = [last.last_consensus];
    this.slots = slots - slotsOf(last);
    this.ids = new Set(changes.map(({ id }) => id));
    this.lengths = new Map([[last.last_consensus.hash, length - 1]]);
    this.returns = [...returns];
    this.changes = [...changes];
    this.append(last);
  }

  /** The number of the node's last return; null if it has never lost its disk. */
  recoveryOf(node: NodeId): number | null {
    return this.returns.findLast((each) => each.node === node)?.recovery ?? null;
  }

  /** The last consensus in a chain of this length, unless it is forgotten. */
  at(length: number): Consensus | undefined {
    return this.consensuses[length - this.forgotten - 1];
  }

  /** The consensuses after the first `from` ones, up to a length of the chain. */
  between(from: number, length: number): readonly Consensus[] {
    return this.consensuses.slice(from - this.forgotten, Math.max(from, length) - this.forgotten);
  }

  /** Round and hash of the last consensus in a chain of this length. */
  refAt(length: number): Ref {
    return this.refs[length - this.forgotten] as Ref;
  }

  /** The consensuses after `last`, up to this length of the chain. Empty if `last` is not in it. */
  after(last: Ref, length: number): readonly Consensus[] {
    const known = this.lengths.get(last.hash);
    return known === undefined ? [] : this.between(known, length);
  }
}

export function slotsOf({ log_entries: entries, configuration }: Consensus): number {
  return entries.length + (configuration === undefined ? 0 : 1);
}
