// Brings the commands of this node's clients to the leader. A command has arrived when the leader proposes it. Until it
// is committed, it goes to each new leader again.

import type { Command, CommandId, Env, NodeId } from '../../../contract.ts';
import type { Flights } from '../../../kit/flights.ts';
import { reportLimit } from '../../../kit/limits.ts';
import { pagesOf } from '../../../kit/pages.ts';
import { intervalOf, type Options, timeoutOf, windowOf } from '../options.ts';
import { type Entry, fits, type Message, type Value } from './messages.ts';
import { newFlights, TICKS } from './timing.ts';

const MAX_PENDING = 20_000;
/** The most uncommitted commands to forward to a leader without an interval, unless its window is larger. */
const MAX_FORWARDED = 2_048;

export class Forwarder {
  readonly env: Env<Message, Entry, Options>;
  /** Uncommitted commands of this node's clients. The consensus handler removes what it commits. */
  readonly pending: Map<CommandId, Command>;
  /** Pending commands not yet sent to the current leader. Some may have been committed in the meantime. */
  unsent: Command[] = [];
  /** What is known about the way to each leader, and the current one's. */
  readonly links = new Map<NodeId, Flights<CommandId>>();
  flights: Flights<CommandId> | null = null;
  /** Since when commands wait because the leader has enough. */
  limitedSinceMs: number | null = null;

  constructor(env: Env<Message, Entry, Options>, pending: Map<CommandId, Command>) {
    this.env = env;
    this.pending = pending;
  }

  take(command: Command, isStopped: boolean): void {
    if (this.pending.has(command.id)) return;
    if (!fits(command, this.env.maxMessageBytes)) this.env.reject(command.id, 'malformed');
    else if (isStopped || this.pending.size >= MAX_PENDING) this.env.reject(command.id, 'busy');
    else {
      this.pending.set(command.id, command);
      this.unsent.push(command);
    }
  }

  /** Nothing counts as sent any more. */
  restart(): void {
    this.flights?.restart();
    this.flights = null;
    this.unsent = [...this.pending.values()];
  }

  /** Takes commands from `unsent` until the leader has `most` uncommitted ones. */
  taken(most: number): readonly Command[] {
    const { pending } = this;
    if (this.unsent.length === 0 || pending.size - this.unsent.length >= most) return [];
    const waiting = this.unsent.filter(({ id }) => pending.has(id));
    const taken = waiting.slice(0, most - (pending.size - waiting.length));
    this.unsent = waiting.slice(taken.length);
    return taken;
  }

  /** New commands are limited, because they are sent again to each new leader, and would fill a slow link. */
  forward(leader: NodeId): void {
    if (this.unsent.length === 0) this.limitedSinceMs = null;
    if (this.flights === null && this.unsent.length === 0) return;
    const { options, maxMessageBytes } = this.env;
    const flights = (this.flights ??= this.links.get(leader) ?? newFlights(options, TICKS));
    this.links.set(leader, flights);
    const nowMs = this.env.now();
    const probe = flights.takeProbe(nowMs);
    if (probe !== null && !this.pending.has(probe)) flights.answered(probe, nowMs, false);
    const probed = probe === null ? [] : (this.pending.get(probe) ?? []);
    const lost = flights.takeLost(nowMs).flatMap((id) => this.pending.get(id) ?? []);
    const interval = intervalOf(options);
    const fresh = this.taken(interval || Math.max(MAX_FORWARDED, windowOf(options)));
    this.limitedSinceMs = this.unsent.length === 0 ? null : (this.limitedSinceMs ?? nowMs);
    // A shorter backlog follows on any stall.
    if (nowMs - (this.limitedSinceMs ?? nowMs) > timeoutOf(options))
      reportLimit(this.env, interval === 0 ? 'window' : 'interval');
    for (const { id } of lost) flights.sent(id, nowMs, 'repeated');
    for (const { id } of fresh) flights.sent(id, nowMs);
    for (const commands of pagesOf([probed, lost, fresh].flat(), maxMessageBytes))
      this.env.send(leader, { type: 'forward', commands });
  }

  arrived(values: readonly Value[]): void {
    for (const { command } of values) if (command !== null) this.flights?.answered(command.id, this.env.now());
  }

  get dueAtMs(): number {
    return this.flights?.dueAtMs ?? Infinity;
  }
}
