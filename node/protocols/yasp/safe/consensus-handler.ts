// The consensus handler of the safe variant, which is the acceptor and the learner of Paxos. It accepts nothing below
// its promise. Answers are sent after the record was persisted, so they leave when it is durable. Commits have no gaps.
// A value commits only if it was accepted in the round of the leader that announces it, or fetched from a node that
// committed it.

import type { Command, CommandId, Env } from '../../../contract.ts';
import { CommandIndex } from '../../../kit/command-index.ts';
import { pageOf, pagesOf } from '../../../kit/pages.ts';
import { traceInstance } from '../data.ts';
import type { Options } from '../options.ts';
import { valueOf } from './messages.ts';
import type { Accepted, Entry, Fetched, Gather, Installed, Message, Value } from './messages.ts';

/**
 * Proposals this far beyond the last known slot are dropped, because the node must catch up first. Bounds all loops.
 */
const HORIZON = 65_536;
/** The most values that stay in memory for a node that is catching up. */
const MAX_KEPT = 262_144;
const PAGE = 1024;
/** Stands for the round of a fetched value. Such a value is committed, so no gather reports its round. */
const FETCHED = -1;

export class ConsensusHandler {
  readonly env: Env<Message, Entry, Options>;
  /** The highest round promised, which covers every round that this node began. Durable. */
  promised = -1;
  /**
   * The highest round heard of from a leader or with a fetched value. No committed value was decided in a higher one.
   */
  heard = -1;
  /** A number drawn when this node found its disk lost. Until it is null again, the node has no vote. Durable. */
  recovery: number | null = null;
  /** The slots in which this node has seen a value that was proposed for a node without its disk. */
  returns = new Set<number>();
  /** The slot of the last checkpoint, and the one up to which values are forgotten. */
  checkpointAt = 0;
  forgottenTo = 0;
  /** The latest acceptance in each later slot, or the value of a committed one. Durable. */
  accepted = new Map<number, Accepted>();
  lastSlot = 0;
  committed = 0;
  /** The slot of each command. */
  index = new CommandIndex();
  /** Fetched values that wait for earlier slots, each with the round that came with it. */
  early = new Map<number, Accepted>();
  /** How far the leader of each round has committed, where that is further than this node. */
  announced = new Map<number, number>();
  /** Uncommitted commands of this node's clients. */
  pending = new Map<CommandId, Command>();

  constructor(env: Env<Message, Entry, Options>) {
    this.env = env;
  }

  restore(entries: readonly Entry[]): void {
    for (const entry of entries) {
      if (entry.type === 'state') {
        this.install(entry);
        continue;
      }
      if (entry.type === 'recovery') {
        this.recovery = entry.recovery;
        continue;
      }
      if (entry.type === 'learned') this.heard = Math.max(this.heard, entry.round);
      else this.promised = Math.max(this.promised, entry.round);
      if (entry.type === 'promise') continue;
      while (this.committed < entry.committed && this.accepted.has(this.committed + 1)) this.advance();
      for (const value of entry.values) {
        this.store(entry.type === 'accept' ? entry.round : FETCHED, value);
        if (entry.type === 'learned' && value.slot === this.committed + 1) this.advance();
      }
    }
    for (const { slot, epoch, command } of this.accepted.values()) this.env.place(command?.id ?? null, { epoch, slot });
  }

  /** The highest round that this node knows of. */
  get round(): number {
    return Math.max(0, this.promised, this.heard);
  }

  promise(round: number): void {
    if (round <= this.promised) return;
    this.promised = round;
    this.env.persist({ type: 'promise', round });
  }

  /**
   * Returns the slots to acknowledge, including committed ones. The caller has checked the round against the promise.
   */
  accept(round: number, values: readonly Value[]): readonly number[] {
    const horizon = this.lastSlot + HORIZON;
    const near = values.filter((value) => value.slot <= horizon);
    const fresh = near.filter(({ slot }) => slot > this.committed && this.accepted.get(slot)?.round !== round);
    if (fresh.length === 0) this.promise(round);
    else {
      this.promised = round;
      this.env.persist({
        type: 'accept',
        round,
        committed: this.committed,
        values: fresh.map(valueOf),
      });
      for (const value of fresh) {
        this.store(round, value);
        this.env.place(value.command?.id ?? null, { epoch: value.epoch, slot: value.slot });
        if (this.env.options.dataSize !== null) traceInstance(this.env, 'generate', value.command, value.slot);
      }
    }
    return near.map(({ slot }) => slot);
  }

  store(round: number, value: Value): void {
    const { slot, command } = value;
    this.noteReturn(value);
    this.index.remove(this.accepted.get(slot)?.command ?? null, slot);
    this.accepted.set(slot, { ...valueOf(value), round });
    this.index.add(command, slot);
    if (slot > this.lastSlot) this.lastSlot = slot;
  }

  noteReturn({ slot, returned }: Value): void {
    if (returned !== undefined) this.returns.add(slot);
  }

  /** Called when the leader of a round announces how far it has committed. */
  commit(round: number, committed: number): void {
    if (committed > (this.announced.get(round) ?? this.committed)) this.announced.set(round, committed);
    this.commitDecided();
  }

  /** Learns fetched values. Returns whether any of them was new. */
  learn({ round, values }: Fetched): boolean {
    const fresh = values.filter(({ slot }) => !this.isDecided(slot) && slot <= this.lastSlot + HORIZON);
    for (const value of fresh) this.early.set(value.slot, { ...valueOf(value), round });
    this.commitDecided();
    return fresh.length > 0;
  }

  isAnnounced(slot: number): boolean {
    const value = this.accepted.get(slot);
    return value !== undefined && slot <= (this.announced.get(value.round) ?? 0);
  }

  /** Whether this node has the decided value of the slot, even if it cannot commit it yet. */
  isDecided(slot: number): boolean {
    return slot <= this.committed || this.early.has(slot) || this.isAnnounced(slot);
  }

  /** A leader that proposes commits only by its own quorum. */
  forgetDecided(): void {
    this.early.clear();
    this.announced.clear();
  }

  commitDecided(): void {
    while (this.isDecided(this.committed + 1)) {
      if (this.isAnnounced(this.committed + 1)) this.advance();
      else this.takeEarly();
    }
    for (const [round, committed] of this.announced) if (committed <= this.committed) this.announced.delete(round);
  }

  takeEarly(): void {
    const fresh: Value[] = [];
    for (let value; (value = this.early.get(this.committed + fresh.length + 1)) !== undefined;) {
      this.heard = Math.max(this.heard, value.round);
      fresh.push(valueOf(value));
    }
    this.env.persist({ type: 'learned', round: this.heard, committed: this.committed, values: fresh });
    for (const value of fresh) {
      this.store(FETCHED, value);
      if (this.env.options.dataSize !== null) traceInstance(this.env, 'generate', value.command, value.slot);
      this.advance();
    }
  }

  advance(): void {
    const value = this.accepted.get(this.committed + 1);
    if (value === undefined) return;
    const { slot, epoch, command } = value;
    this.committed = slot;
    this.early.delete(slot);
    if (command !== null) this.pending.delete(command.id);
    this.env.commit(command, { epoch, slot });
    if (this.env.options.dataSize !== null) traceInstance(this.env, 'commit', command, slot);
  }

  installed(): Installed {
    const { state, at } = this.env.snapshot();
    return { at, state, round: this.round, returns: [...this.returns] };
  }

  /** Installs a state from another node or from disk. */
  install({ at, state, round, returns }: Installed): void {
    // What still waits comes again with the next commands.
    this.pending.clear();
    this.env.restore(state, at);
    this.heard = Math.max(this.heard, round);
    for (const slot of returns) this.returns.add(slot);
    this.committed = at.slot;
    this.lastSlot = Math.max(this.lastSlot, at.slot);
    this.checkpointAt = at.slot;
    this.forget(at.slot);
    for (const slot of this.early.keys()) if (slot <= at.slot) this.early.delete(slot);
  }

  /** Replaces the log by a state. Values are forgotten one checkpoint later, and those after `kept` stay longer. */
  shorten(kept: number): void {
    const installed = this.installed();
    if (installed.at.slot > this.checkpointAt)
      this.forget(Math.min(this.checkpointAt, Math.max(kept, this.committed - MAX_KEPT)));
    this.checkpointAt = installed.at.slot;
    this.env.compact?.(this.shortLog(installed));
  }

  /** The state, the promise, and what is accepted after the state. */
  shortLog(installed: Installed): readonly Entry[] {
    const rounds = new Map<number, Value[]>();
    for (const value of this.accepted.values()) {
      if (value.slot <= installed.at.slot) continue;
      const values = rounds.get(value.round) ?? [];
      values.push(valueOf(value));
      rounds.set(value.round, values);
    }
    return [
      { type: 'state', ...installed },
      ...(this.recovery === null ? [] : [{ type: 'recovery', recovery: this.recovery } as const]),
      { type: 'promise', round: this.promised },
      ...[...rounds].map(([round, values]) => ({ type: 'accept', round, committed: 0, values }) as const),
    ];
  }

  forget(upTo: number): void {
    for (const [slot, { command }] of this.accepted) {
      if (slot > upTo) continue;
      this.index.remove(command, slot);
      this.accepted.delete(slot);
    }
    this.forgottenTo = Math.max(this.forgottenTo, upTo);
  }

  /** One page of the values accepted above the commit index. */
  gather(round: number, from: number): Gather {
    const found: Accepted[] = [];
    let slot = Math.max(from, this.committed + 1);
    for (; slot <= this.lastSlot && found.length < PAGE; slot++) {
      const value = this.accepted.get(slot);
      if (value !== undefined) found.push(value);
    }
    const values = found.length === 0 ? found : pageOf(found, this.env.maxMessageBytes);
    const next = found[values.length]?.slot ?? (slot <= this.lastSlot ? slot : null);
    return { type: 'gather', round, from, next, committed: this.committed, values };
  }

  /** The committed values from a slot on, divided into messages. */
  history(from: number, most: number): readonly (readonly Value[])[] {
    const values: Value[] = [];
    for (let slot = from; slot <= this.committed && values.length < most; slot++) {
      const value = this.accepted.get(slot);
      if (value !== undefined) values.push(valueOf(value));
    }
    return [...pagesOf(values, this.env.maxMessageBytes)];
  }
}
