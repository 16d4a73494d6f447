// The learner: it collects decided values and commits them in slot order, without gaps. A decision never changes.

import type { CommandIndex } from '../../kit/command-index.ts';
import type { Configurations } from './configurations.ts';
import type { PaxosEnv } from './options.ts';
import type { Proposal } from './values.ts';
import { valueOf } from './values.ts';

export class Learner {
  readonly env: PaxosEnv;
  /** The slots of commands that are accepted or decided but not yet committed, to recognise retries. */
  readonly index: CommandIndex;
  readonly configurations: Configurations;
  /** Decided values by slot. */
  decided = new Map<number, Proposal>();
  /** Every slot up to this one is decided and committed. */
  decidedTo = 0;
  /** The highest decided slot; there may be gaps before it. */
  lastDecided = 0;
  /** The values of slots up to this one are forgotten. */
  compactedTo = 0;
  /** The slots in which this node has seen a value that was proposed for a node without its disk. */
  returns = new Set<number>();

  constructor(env: PaxosEnv, index: CommandIndex, configurations: Configurations) {
    this.env = env;
    this.index = index;
    this.configurations = configurations;
  }

  has(slot: number): boolean {
    return slot <= this.decidedTo || this.decided.has(slot);
  }

  /** Returns false if the slot was known to be decided. */
  learn(value: Proposal): boolean {
    this.noteReturn(value);
    if (this.has(value.slot)) return false;
    this.decided.set(value.slot, valueOf(value));
    if (value.slot > this.lastDecided) this.lastDecided = value.slot;
    return true;
  }

  noteReturn({ slot, returned }: Proposal): void {
    if (returned !== undefined) this.returns.add(slot);
  }

  /** Commits the decided values that follow without a gap. */
  advance(): void {
    for (
      let next = this.decided.get(this.decidedTo + 1);
      next !== undefined;
      next = this.decided.get(this.decidedTo + 1)
    ) {
      this.decidedTo++;
      this.index.remove(next.command, next.slot);
      this.configurations.decided(next);
      this.env.commit(next.command, { epoch: next.epoch, slot: next.slot });
    }
  }

  forget(upTo: number): void {
    for (let slot = this.compactedTo + 1; slot <= upTo; slot++) this.decided.delete(slot);
    this.compactedTo = Math.max(this.compactedTo, upTo);
  }

  /** Called after a state was installed that includes all slots up to `upTo`. */
  install(upTo: number): void {
    for (const slot of this.decided.keys()) if (slot <= upTo) this.decided.delete(slot);
    for (const [id, slot] of this.index.slots) if (slot <= upTo) this.index.slots.delete(id);
    this.compactedTo = upTo;
    this.decidedTo = upTo;
    this.lastDecided = Math.max(this.lastDecided, upTo);
  }

  get hasGap(): boolean {
    return this.lastDecided > this.decidedTo;
  }

  /** The first `limit` slots that are missing up to `upTo`, or before a decided one. */
  gaps(upTo: number, limit: number): readonly number[] {
    const slots: number[] = [];
    const last = Math.max(upTo, this.lastDecided);
    for (let slot = this.decidedTo + 1; slot <= last && slots.length < limit; slot++)
      if (!this.decided.has(slot)) slots.push(slot);
    return slots;
  }

  /** The committed values in these ranges of slots, up to the first one that is forgotten. */
  *valuesIn(ranges: readonly (readonly [number, number])[]): Generator<Proposal> {
    for (const [first, last] of ranges) {
      for (let slot = first; slot <= Math.min(last, this.decidedTo); slot++) {
        const value = this.decided.get(slot);
        if (value === undefined) return;
        yield value;
      }
    }
  }
}
