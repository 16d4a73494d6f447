// Phase Zero, as all variants have it: commands go to the leader of a round, in batches that fit into a message, and
// wait there for its proposal. Nothing here is durable, and no batch has a command that is in the chain.

import type { Command, CommandId, Env, Json, NodeId } from '../../contract.ts';
import type { Chain } from './chain.ts';
import { delayMs, type Options, timesOf } from './options.ts';

type OwnEnv = Pick<Env<Json, never, Options>, 'self' | 'options' | 'maxMessageBytes' | 'sizeOf' | 'wallClock'>;

/** The most commands of its own clients that a node keeps, and the most that it collects for one round. */
export const MAX_PENDING = 20_000;

export class Batches {
  readonly env: OwnEnv;
  readonly chain: Chain;
  readonly maxBytes: number;
  /** The most commands in a batch. */
  size = MAX_PENDING;
  /** Commands forwarded to this node, by the round in which it will propose them. */
  collected = new Map<number, Map<CommandId, Command>>();

  /** `envelopeBytes` is the space for the other fields of a message. */
  constructor(env: OwnEnv, chain: Chain, envelopeBytes: number) {
    this.env = env;
    this.chain = chain;
    this.maxBytes = Math.min(env.options.batchBytes, env.maxMessageBytes - envelopeBytes);
  }

  fits(command: Command): boolean {
    return this.env.sizeOf(command) <= this.maxBytes;
  }

  /** As many of these commands as one message can hold. */
  of(commands: Iterable<Command>, maxBytes = this.maxBytes): readonly Command[] {
    const batch: Command[] = [];
    let bytes = 0;
    for (const command of commands) {
      if (this.chain.ids.has(command.id)) continue;
      bytes += this.env.sizeOf(command) + 1;
      if (bytes > maxBytes + 1 || batch.length === this.size) break;
      batch.push(command);
    }
    return batch;
  }

  /** The first of these rounds whose leader a message reaches before its Phase One, or else the last one. */
  reachable(first: number, last: number, leaderOf: (round: number) => NodeId): number {
    const { options, self } = this.env;
    const { roundMs, slackMs } = timesOf(options);
    const nowMs = this.env.wallClock();
    let round = first;
    while (round < last && nowMs + delayMs(options, self, leaderOf(round)) > round * roundMs + slackMs) round++;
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
