// The acceptor: it promises ballots and accepts values. It never accepts below its promise. Each answer is sent after
// the record that it depends on was persisted, so it leaves when that record is on disk.

import type { NodeId } from '../../contract.ts';
import { pageOf } from '../../kit/pages.ts';
import type { Learner } from './learner.ts';
import { type Message, rangesOf } from './messages.ts';
import type { PaxosEnv } from './options.ts';
import type { Proposal, Vote } from './values.ts';
import { sameValue, valueOf } from './values.ts';

/** The most votes in one page of a promise; the size of a message may allow fewer. */
const PAGE = 1024;

export class Acceptor {
  readonly env: PaxosEnv;
  readonly learner: Learner;
  /** The highest ballot promised. Durable. */
  promised = 0;
  /** The highest own ballot whose promise was withdrawn. It stays on disk, so that it is never begun again. */
  withdrawn = 0;
  /** The latest acceptance in each slot. Durable. */
  votes = new Map<number, Vote>();
  lastAccepted = 0;
  /** A number drawn when this node found its disk lost. Until it is null again, the node has no vote. Durable. */
  recovery: number | null = null;
  /** Acceptances of this turn: each proposer gets one message with all of them. */
  accepts = new Map<NodeId, { readonly ballot: number; readonly slots: number[]; resentMs?: number }>();

  constructor(env: PaxosEnv, learner: Learner) {
    this.env = env;
    this.learner = learner;
  }

  /** The highest slot with an accepted or decided value. */
  get lastSlot(): number {
    return Math.max(this.lastAccepted, this.learner.lastDecided);
  }

  /** Phase 1. The same ballot is promised again, or a retransmitted prepare would be refused because of itself. */
  prepare(proposer: NodeId, ballot: number, from: number): void {
    if (this.recovery !== null) return;
    if (ballot < this.promised) {
      this.refuse(proposer, ballot);
      return;
    }
    if (ballot > this.promised) {
      this.promised = ballot;
      this.env.persist({ type: 'promise', ballot });
    }
    this.env.send(proposer, this.promise(ballot, from));
  }

  /**
   * Takes back the promise of this node's own ballot, and returns to the one before. That is safe only if its proposer
   * has given the ballot up in phase 1: nobody else relies on the promise, and nothing was proposed because of it.
   */
  withdraw(earlier: number): void {
    this.withdrawn = this.promised;
    this.promised = earlier;
  }

  /** Phase 2. Returns false if the ballot is refused. A node without a vote keeps the values, and tells nobody. */
  propose(proposer: NodeId, ballot: number, values: readonly Proposal[], resentMs?: number): boolean {
    if (ballot < this.promised) {
      this.refuse(proposer, ballot);
      return false;
    }
    const { configurations, decidedTo } = this.learner;
    // Values more than α slots ahead, or of a configuration that this node has not reached, are dropped: the node has
    // to catch up first.
    const near = values.filter(({ slot }) => configurations.isOpen(slot, decidedTo));
    const fresh = near.filter((value) => this.votes.get(value.slot)?.ballot !== ballot);
    if (fresh.length > 0) {
      this.promised = ballot;
      for (const value of fresh) {
        this.store(ballot, value);
        this.env.place(value.command?.id ?? null, { epoch: value.epoch, slot: value.slot });
      }
      this.env.persist({ type: 'accept', ballot, decidedTo, values: fresh });
    }
    if (this.recovery !== null) return true;
    let accepts = this.accepts.get(proposer);
    if (accepts?.ballot !== ballot) {
      accepts = { ballot, slots: [] };
      this.accepts.set(proposer, accepts);
    }
    for (const value of near) accepts.slots.push(value.slot);
    if (resentMs !== undefined) accepts.resentMs = resentMs;
    return true;
  }

  /** Acknowledges the proposals of this turn, to the proposer or to all learners. */
  flush(learners: readonly NodeId[] | null): void {
    for (const [proposer, { ballot, slots, resentMs }] of this.accepts) {
      const to = learners === null ? proposer : withOne(learners, proposer);
      // After a pause a node receives many proposals at once and in any order, so one message may not hold all ranges.
      for (const ranges of rangesOf(slots, this.env.maxMessageBytes))
        this.env.send(to, { type: 'accept', ballot, slots: ranges, ...(resentMs !== undefined && { resentMs }) });
    }
    if (this.accepts.size > 0) this.accepts.clear();
  }

  /** Also called at the start, with what an earlier life accepted. */
  store(ballot: number, value: Proposal): void {
    const { slot } = value;
    this.learner.noteReturn(value);
    this.updateIndex(value);
    this.votes.set(slot, { ballot, ...valueOf(value) });
    if (slot > this.lastAccepted) this.lastAccepted = slot;
  }

  /** Records that the command is in this slot, in place of the command that the slot held before. */
  updateIndex({ slot, command }: Proposal): void {
    if (slot <= this.learner.decidedTo) return;
    this.learner.index.remove(this.votes.get(slot)?.command ?? null, slot);
    this.learner.index.add(command, slot);
  }

  /** Whether the latest vote in this slot is for this value. */
  holds(value: Proposal): boolean {
    const vote = this.votes.get(value.slot);
    return vote !== undefined && sameValue(vote, value);
  }

  forget(upTo: number): void {
    for (const slot of this.votes.keys()) if (slot <= upTo) this.votes.delete(slot);
  }

  refuse(proposer: NodeId, ballot: number): void {
    this.env.send(proposer, { type: 'nack', ballot, promised: this.promised });
  }

  /** One page of the values that are accepted or decided from a slot on. */
  promise(ballot: number, from: number): Message {
    const votes: Vote[] = [];
    const { compactedTo } = this.learner;
    let slot = Math.max(from, compactedTo + 1);
    for (; slot <= this.lastSlot && votes.length < PAGE; slot++) {
      const decided = this.learner.decided.get(slot);
      const vote = decided === undefined ? this.votes.get(slot) : { ...decided, ballot: null };
      if (vote !== undefined) votes.push(vote);
    }
    const page = pageOf(votes, this.env.maxMessageBytes);
    const next = votes[page.length]?.slot ?? (slot <= this.lastSlot ? slot : null);
    return { type: 'promise', ballot, from, next, compactedTo, votes: page };
  }
}

function withOne(ids: readonly NodeId[], one: NodeId): readonly NodeId[] {
  return ids.includes(one) ? ids : [...ids, one];
}
