// The consensus handler of the literal variant: it takes proposals and commits, and writes the log. Nothing is written
// to disk. The original's slots may have gaps, but those of the lab may not. So a commit takes the next slot of this
// node, and the log line has the original's number.

import type { Command, Env, Json } from '../../../contract.ts';
import { jsonBytes } from '../../../json-bytes.ts';
import { traceInstance } from '../data.ts';
import { intervalOf, type Options } from '../options.ts';
import type { Instance } from './messages.ts';

/** Space for the fields around a history. */
const ENVELOPE_BYTES = 512;

export class ConsensusHandler {
  readonly env: Env<Json, never, Options>;
  proposing = new Map<number, Command>();
  /** In the order of the commits. */
  committed: Instance[] = [];
  committedSlots = new Set<number>();

  constructor(env: Env<Json, never, Options>) {
    this.env = env;
  }

  propose(slot: number, command: Command): void {
    this.proposing.set(slot, command);
    if (this.env.options.dataSize !== null) traceInstance(this.env, 'generate', command, slot);
  }

  /** Proposes what is not committed here, and returns its slots. They commit when the leader sends `decide`. */
  merge(history: readonly Instance[]): readonly number[] {
    const fresh = history.filter(({ slot }) => !this.committedSlots.has(slot));
    for (const { slot, command } of fresh) this.propose(slot, command);
    return fresh.map(({ slot }) => slot);
  }

  commit(slot: number): void {
    const command = this.proposing.get(slot);
    if (command === undefined) return;
    this.proposing.delete(slot);
    this.committedSlots.add(slot);
    this.env.commit(command, {
      epoch: Math.floor(slot / intervalOf(this.env.options)),
      slot: this.committed.push({ slot, command }),
    });
    if (this.env.options.dataSize !== null) traceInstance(this.env, 'commit', command, slot);
  }

  /** Divides a history into parts that fit into a message. There is always at least one part. */
  parts(history: readonly Instance[]): readonly (readonly Instance[])[] {
    const parts: Instance[][] = [[]];
    let room = this.env.maxMessageBytes - ENVELOPE_BYTES;
    for (const instance of history) {
      const bytes = jsonBytes(instance) + 1;
      if (bytes > room && parts.at(-1)?.length !== 0) {
        parts.push([]);
        room = this.env.maxMessageBytes - ENVELOPE_BYTES;
      }
      room -= bytes;
      parts.at(-1)?.push(instance);
    }
    return parts;
  }
}
