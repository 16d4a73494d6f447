// Log compaction and state transfer. When the log has grown long, or after `checkpointEvery` decided slots, it is
// replaced by the state of the state machine and the votes above it. Values before the previous checkpoint are
// forgotten, unless a node is still catching up on them. A node that needs a forgotten value gets the whole state, in
// parts (kit/state-transfer.ts).
//
// A promise says up to which slot its sender has forgotten the values. A candidate that knows less has to install a
// state first: a forgotten slot looks empty in the promise, but is decided.

import type { Json, NodeId, Position } from '../../contract.ts';
import { jsonBytes } from '../../json-bytes.ts';
import { type Offer, type StatePart, StateTransfer } from '../../kit/state-transfer.ts';
import type { Acceptor } from './acceptor.ts';
import type { CatchUp } from './catch-up.ts';
import type { Configurations, SlotConfiguration } from './configurations.ts';
import type { Learner } from './learner.ts';
import type { Entry, Fetch, Learn, StateMessage } from './messages.ts';
import type { PaxosEnv, Settings } from './options.ts';
import { type Proposal, valueOf } from './values.ts';

export type Installed = {
  readonly at: Position;
  readonly state: Json;
  readonly configurations: readonly SlotConfiguration[];
  /** Absent if no node has ever lost its disk. */
  readonly returns?: readonly number[];
};

/** The most bytes of values that are kept for a node that is catching up. Beyond that it gets a state. */
const MAX_KEPT_BYTES = 64 * 2 ** 20;
/** Periods after its last request for which they are kept. */
const KEPT_PERIODS = 20;
/** The size of these values is estimated from a sample. */
const SAMPLES = 32;

export class Compaction {
  readonly env: PaxosEnv;
  readonly options: Settings;
  readonly configurations: Configurations;
  readonly learner: Learner;
  readonly acceptor: Acceptor;
  readonly catchUp: CatchUp;
  readonly transfer: StateTransfer;
  /** The slot of the last checkpoint. */
  checkpointAt = 0;
  /** The nodes that are catching up: the last slot that each has, and the periods since it said so. */
  followers = new Map<NodeId, { readonly slot: number; idle: number }>();

  constructor(parts: Pick<Compaction, 'env' | 'options' | 'configurations' | 'learner' | 'acceptor' | 'catchUp'>) {
    this.env = parts.env;
    this.options = parts.options;
    this.configurations = parts.configurations;
    this.learner = parts.learner;
    this.acceptor = parts.acceptor;
    this.catchUp = parts.catchUp;
    this.transfer = new StateTransfer(this.env);
  }

  /** Called when the log has grown long. */
  compact(): void {
    if (this.options.checkpointEvery === 'auto') this.shorten();
  }

  /** Called at the end of a turn, when everything that the turn decided is committed. */
  keepPace(): void {
    const { checkpointEvery } = this.options;
    if (checkpointEvery !== 'auto' && this.learner.decidedTo - this.checkpointAt >= checkpointEvery) this.shorten();
  }

  shorten(): void {
    const { state, at } = this.env.snapshot();
    if (at.slot > this.checkpointAt) {
      const forgotten = Math.min(this.checkpointAt, ...this.neededAfter());
      this.learner.forget(forgotten);
      this.acceptor.forget(forgotten);
    }
    this.env.compact?.(this.shortLog(state, at));
  }

  /** The slots after which other nodes need the values. One that installs the offered state needs all that follow. */
  neededAfter(): readonly number[] {
    const slots = [this.transfer.offeredSlot ?? Infinity, ...[...this.followers.values()].map(({ slot }) => slot)];
    return slots.filter((slot) => slot < this.checkpointAt && this.bytesAfter(slot) <= MAX_KEPT_BYTES);
  }

  /** Infinity if some of the values are forgotten already. */
  bytesAfter(slot: number): number {
    const { decided, decidedTo, compactedTo } = this.learner;
    if (slot < compactedTo) return Infinity;
    const step = Math.ceil((decidedTo - slot) / SAMPLES);
    let bytes = 0;
    for (let at = slot + 1; at <= decidedTo; at += step) bytes += step * jsonBytes(decided.get(at) ?? null);
    return bytes;
  }

  /** A log with the state, the promise, and all values accepted or decided after the state. */
  shortLog(state: Json, at: Position): readonly Entry[] {
    this.checkpointAt = at.slot;
    const { votes } = this.acceptor;
    const promised = Math.max(this.acceptor.promised, this.acceptor.withdrawn);
    const ballots = new Map<number, Proposal[]>();
    for (const vote of votes.values()) {
      if (vote.slot <= at.slot || vote.ballot === null) continue;
      const values = ballots.get(vote.ballot) ?? [];
      values.push(valueOf(vote));
      ballots.set(vote.ballot, values);
    }
    const learned = [...this.learner.decided.values()].filter(({ slot }) => slot > at.slot);
    const { recovery } = this.acceptor;
    return [
      { type: 'state', ...this.installed(state, at) },
      ...(recovery === null ? [] : [{ type: 'recovery', recovery } as const]),
      { type: 'promise', ballot: promised },
      ...[...ballots].map(([ballot, values]) => ({ type: 'accept', ballot, decidedTo: at.slot, values }) as const),
      ...(learned.length === 0 ? [] : [{ type: 'learned', values: learned } as const]),
    ];
  }

  installed(state: Json, at: Position): Installed {
    const { returns } = this.learner;
    const installed = { at, state, configurations: this.configurations.all };
    return returns.size === 0 ? installed : { ...installed, returns: [...returns] };
  }

  present(): Offer {
    const { state, at } = this.env.snapshot();
    return { slot: at.slot, state: this.installed(state, at) };
  }

  /**
   * Answers with decided values, or with the state if the first of them is forgotten. Returns whether the node has
   * caught up with that.
   */
  onLearn(from: NodeId, learn: Learn): boolean {
    if (learn.from <= this.learner.compactedTo) {
      this.sendParts(from, [this.transfer.offer(learn.from, () => this.present())]);
      return false;
    }
    const isAll = this.catchUp.answer(from, learn);
    if (isAll) this.followers.delete(from);
    else this.followers.set(from, { slot: learn.from - 1, idle: 0 });
    return isAll;
  }

  onFetch(from: NodeId, fetch: Fetch): void {
    this.sendParts(
      from,
      this.transfer.answer(fetch, () => this.present()),
    );
  }

  sendParts(to: NodeId, parts: readonly StatePart[]): void {
    const { decidedTo } = this.learner;
    for (const part of parts) this.env.send(to, { type: 'state', decidedTo, ...part });
  }

  /** Returns the state once it is whole. */
  onState(from: NodeId, message: StateMessage): Installed | null {
    const { fetch, state } = this.transfer.receive(from, message, this.learner.decidedTo);
    if (fetch !== null) this.env.send(from, { type: 'fetch', ...fetch });
    this.catchUp.suspend(state !== null || this.transfer.arriving !== null);
    this.catchUp.noteProgress(from, message.decidedTo);
    return state as unknown as Installed | null;
  }

  /** Installs a state that came from another node or from disk. */
  install({ at, state, configurations, returns = [] }: Installed): void {
    for (const slot of returns) this.learner.returns.add(slot);
    this.env.restore(state, at);
    this.configurations.replace(configurations);
    this.learner.install(at.slot);
    this.acceptor.forget(at.slot);
    this.checkpointAt = at.slot;
  }

  tick(): void {
    const again = this.transfer.tick(this.catchUp.ahead?.from ?? null);
    if (again !== null) this.env.send(again.to, { type: 'fetch', ...again.fetch });
    this.catchUp.suspend(this.transfer.arriving !== null);
    this.catchUp.tick();
    for (const [node, follower] of this.followers) if (++follower.idle > KEPT_PERIODS) this.followers.delete(node);
  }
}
