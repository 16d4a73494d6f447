// Phase Zero, as all variants have it: commands go to the leader of a round, in batches that fit into a message, and
// wait there for its proposal. Nothing here is durable, and no batch has a command that is in the chain.

import type { Command, CommandId, Env, Json, NodeId } from '../../contract.ts';
import { reportLimit } from '../../kit/limits.ts';
import type { Chain } from './chain.ts';
import { batchBytesOf, delayMs, type Options, timesOf } from './options.ts';
import { MAX_PENDING } from './sizing.ts';

type OwnEnv = Pick<
  Env<Json, never, Options>,
  'self' | 'options' | 'maxMessageBytes' | 'sizeOf' | 'wallClock' | 'now' | 'trace'
>;

export class Batches {
  readonly env: OwnEnv;
  readonly chain: Chain;
  /** The room for entries in a message, and how much of it a batch of several entries may take. */
  readonly roomBytes: number;
  readonly maxBytes: number;
  /** The most commands in a batch. */
  size = MAX_PENDING;
  /** The most bytes in a batch for now; up to maxBytes. */
  bytes: number;
  /** Commands forwarded to this node, by the round in which it will propose them. */
  collected = new Map<number, Map<CommandId, Command>>();

  /** `envelopeBytes` is the space for the other fields of a message. */
  constructor(env: OwnEnv, chain: Chain, envelopeBytes: number) {
    this.env = env;
    this.chain = chain;
    this.roomBytes = env.maxMessageBytes - envelopeBytes;
    this.maxBytes = Math.min(batchBytesOf(env.options), this.roomBytes);
    this.bytes = this.maxBytes;
  }

  fits(command: Command): boolean {
    return this.env.sizeOf(command) <= this.roomBytes;
  }

  /** As many of these commands as one batch holds. */
  of(commands: Iterable<Command>): readonly Command[] {
    return this.#fill(commands, 0).batch;
  }

  /** The entries of a proposal in which `reservedBytes` are taken. Reports the limit if it leaves commands waiting. */
  proposed(commands: Iterable<Command>, reservedBytes = 0): readonly Command[] {
    const { batch, isFull } = this.#fill(commands, reservedBytes);
    if (isFull)
      reportLimit(this.env, batchBytesOf(this.env.options) <= this.roomBytes ? 'batchBytes' : 'network.message');
    return batch;
  }

  #fill(commands: Iterable<Command>, reservedBytes: number): { batch: readonly Command[]; isFull: boolean } {
    const batch: Command[] = [];
    let bytes = reservedBytes;
    for (const command of commands) {
      if (this.chain.ids.has(command.id)) continue;
      if (batch.length === this.size) break;
      bytes += this.env.sizeOf(command) + 1;
      if (bytes > (batch.length === 0 ? this.roomBytes : this.bytes) + 1)
        return { batch, isFull: this.bytes === this.maxBytes };
      batch.push(command);
    }
    return { batch, isFull: false };
  }

  /** The first of these rounds whose leader a message reaches before its Phase One, or else the last one. */
  reachable(first: number, last: number, leaderOf: (round: number) => NodeId, sendMs = 0): number {
    const { options, self } = this.env;
    const { roundMs, slackMs } = timesOf(options);
    const sentMs = this.env.wallClock() + sendMs;
    let round = first;
    while (round < last && sentMs + delayMs(options, self, leaderOf(round)) > round * roundMs + slackMs) round++;
    return round;
  }

  handOver(leader: NodeId, round: number, all: readonly Command[], send: (batch: readonly Command[]) => void): void {
    if (leader === this.env.self) return this.collect(round, all);
    for (let rest = all; rest.length > 0;) {
      const batch = this.of(rest);
      send(batch);
      rest = rest.slice(Math.max(1, batch.length));
    }
  }

  collect(round: number, commands: readonly Command[]): void {
    const entries = this.collected.get(round) ?? new Map<CommandId, Command>();
    for (const command of commands)
      if (entries.size < MAX_PENDING && this.fits(command)) entries.set(command.id, command);
    this.collected.set(round, entries);
  }

  take(round: number): readonly Command[] {
    const commands = [...(this.collected.get(round)?.values() ?? [])];
    this.collected.delete(round);
    return commands;
  }

  forgetBefore(round: number): void {
    for (const old of this.collected.keys()) if (old < round) this.collected.delete(old);
  }
}
