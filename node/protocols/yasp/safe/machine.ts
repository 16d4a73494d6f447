// The message handler of the safe variant. It keeps the round and its leader, and passes messages to the leader or the
// follower handler. It "bumps", which means that it goes to another round, for one of four causes: the round has ended,
// a timeout, the round's time is over (timer), or a larger round was seen.
//
// State                | Durable | Meaning
// consensus.promised   | yes     | the highest round promised; this node never begins a round up to it again
// consensus.accepted   | yes     | the latest acceptance in each slot after the state
// consensus.committed  | partly  | written with each acceptance, so the last commits may be learned again
// round, leader        | no      | the round that this node is in, and its leader if heard
// leading              | no      | the round that this node leads; a restarted node does not continue it
//
// Invariants:
// - Only one life of one node begins a given round.
// - A promise or an acceptance is durable before its answer leaves.
// - Any two quorums meet.
// - There is one value for each (round, slot).
// - Either the leader handler is active, or the follower handler waits for a leader.

import type { Command, Env, Json, Machine, NodeId, Status } from '../../../contract.ts';
import { reportLimit } from '../../../kit/limits.ts';
import { pagesOf } from '../../../kit/pages.ts';
import { intervalOf, type Options, timeoutOf, windowOf } from '../options.ts';
import { ConsensusHandler } from './consensus-handler.ts';
import { FollowerHandler } from './follower-handler.ts';
import { LeaderHandler } from './leader-handler.ts';
import { fits, leaderOf, messageFrom } from './messages.ts';
import type { Entry, Fetched, Message, LeaderMessage, StateMessage } from './messages.ts';
import { Recovery } from './recovery.ts';

type Cause = 'round end' | 'timeout' | 'timer' | 'larger';

const MAX_PENDING = 20_000;
/** Ticks in a timeout. Heartbeats, retransmissions and fetches come once per tick. */
const TICKS = 4;
/**
 * Ticks after which a command is forwarded again. They double each time, or a slow link would carry nothing but
 * repetitions.
 */
const FIRST_RETRY_TICKS = 3;
const MAX_RETRY_TICKS = 24;
/** The most uncommitted commands to forward to a leader without an interval, unless its window is larger. */
const MAX_FORWARDED = 2_048;

export class SafeMachine implements Machine<Json, Entry> {
  readonly env: Env<Message, Entry, Options>;
  readonly configurations: Status['configurations'];
  readonly consensus: ConsensusHandler;
  readonly follower: FollowerHandler;
  readonly leading: LeaderHandler;
  readonly recovery: Recovery;
  round = 0;
  leader: NodeId | null = null;
  ticks = 0;
  /** Pending commands not yet sent to the current leader. Some may have been committed in the meantime. */
  unsent: Command[] = [];
  stopped = false;

  constructor(env: Env<Message, Entry, Options>) {
    this.env = env;
    this.configurations = [{ slot: 0, members: env.members }];
    this.consensus = new ConsensusHandler(env);
    this.follower = new FollowerHandler(env, this.consensus);
    this.leading = new LeaderHandler(env, this.consensus, this.follower);
    this.recovery = new Recovery(env, this.consensus);
  }

  /** A restarted node waits as a follower first, because it may have begun the promised round itself. */
  start(entries: readonly Entry[]): void {
    this.consensus.restore(entries);
    if (this.env.diskLost === true) this.recovery.begin();
    this.round = this.consensus.round;
    const { stopAfterMs } = this.env.options;
    if (stopAfterMs !== null) this.env.setTimer('stop', stopAfterMs);
    this.env.setTimer('tick', this.tickMs);
    if (entries.length === 0 && this.mayLead(0)) this.leading.begin(0);
    else this.awaitLeader();
  }

  /** A node that has lost its disk leads no round until it has recovered. */
  mayLead(round: number): boolean {
    return leaderOf(round, this.env.members) === this.env.self && this.consensus.recovery === null;
  }

  get tickMs(): number {
    return timeoutOf(this.env.options) / TICKS;
  }

  awaitLeader(): void {
    this.env.setTimer('leader', timeoutOf(this.env.options));
  }

  timer(name: string): void {
    if (this.stopped) return;
    if (name === 'tick') this.tick();
    else if (name === 'leader') this.bump('timeout', Math.max(this.round, this.consensus.round) + 1);
    else if (name === 'quorum') this.leading.endCause = 'timeout';
    else if (name === 'round') this.leading.closing = true;
    else if (name === 'stop') this.stop();
  }

  message(from: NodeId, json: Json): void {
    const message = messageFrom(from, json, this.env.members);
    if (message === null || this.stopped) return;
    switch (message.type) {
      case 'read':
      case 'impose':
      case 'propose':
      case 'decide':
      case 'commit':
        return this.onLeaderMessage(from, message);
      case 'gather':
        return this.leading.onGather(from, message);
      case 'ack':
        return this.leading.onAck(from, message);
      case 'nack':
        return this.onNack(message.promised);
      case 'fetch':
        return this.follower.onFetch(from, message);
      case 'fetched':
        return this.onFetched(from, message);
      case 'state':
        return this.onState(from, message);
      case 'fetchState':
        return this.follower.onFetchState(from, message);
      case 'forward':
        if (this.leading.phase !== 'idle') for (const command of message.commands) this.leading.offer(command);
        return;
      case 'recovering':
        return this.leading.returns.onRecovering(
          from,
          message.recovery,
          this.round,
          this.leading.phase === 'proposing',
        );
      case 'recovered':
        return this.recovery.onRecovered(message);
    }
  }

  commands(batch: readonly Command[]): void {
    for (const command of batch) {
      const { pending } = this.consensus;
      const known = pending.get(command.id);
      if (known !== undefined) known.retryTicks = FIRST_RETRY_TICKS;
      else if (!fits(command, this.env.maxMessageBytes)) this.env.reject(command.id, 'malformed');
      else if (this.stopped || pending.size >= MAX_PENDING) this.env.reject(command.id, 'busy');
      else {
        pending.set(command.id, { command, since: null, retryTicks: FIRST_RETRY_TICKS });
        this.unsent.push(command);
      }
    }
  }

  /** Sends everything that was gathered in this turn. */
  turn(): void {
    if (this.stopped) return;
    this.forward();
    this.leading.step();
    const { endCause } = this.leading;
    if (endCause !== null)
      this.bump(this.leading.closing && endCause === 'round end' ? 'timer' : endCause, this.round + 1);
    this.follower.flush();
    this.recovery.end();
  }

  /** Data that leaders make are written to the original's log, on every node. So none may skip them by a state. */
  compact(): void {
    if (this.env.options.dataSize === null) this.consensus.shorten(this.follower.transfer.offeredSlot ?? Infinity);
  }

  status(): Status {
    const { consensus, leading, configurations } = this;
    const role = leading.phase === 'idle' ? 'follower' : leading.phase === 'proposing' ? 'leader' : 'candidate';
    const leader = role === 'follower' ? this.leader : role === 'leader' ? this.env.self : null;
    return {
      role: consensus.recovery === null ? role : 'recovering',
      leader,
      epoch: role === 'follower' ? consensus.round : this.round,
      lastSlot: consensus.lastSlot,
      commitSlot: consensus.committed,
      configurations,
    };
  }

  // Rounds

  bump(cause: Cause, round: number): void {
    this.env.trace('bump', { cause, round });
    this.leading.stop();
    this.round = round;
    this.leader = null;
    this.unsent = [];
    if (this.mayLead(round)) {
      this.env.clearTimer('leader');
      this.leading.begin(round);
      this.offerPending();
    } else this.awaitLeader();
  }

  offerPending(): void {
    const pending = [...this.consensus.pending.values()];
    for (const waiting of pending) waiting.since = null;
    this.unsent = pending.map(({ command }) => command);
  }

  /**
   * Handles a message from the leader of a round. Below the promise it is refused, and the nack names the larger round.
   */
  onLeaderMessage(from: NodeId, message: LeaderMessage): void {
    const { round } = message;
    if (round < this.consensus.promised) {
      this.env.send(from, { type: 'nack', promised: this.consensus.promised });
      return;
    }
    // This node sent the message before it restarted.
    if (from === this.env.self) return;
    this.followLeader(from, round);
    switch (message.type) {
      case 'read':
        return this.follower.onRead(from, message);
      case 'impose':
      case 'propose':
        return this.follower.onPropose(from, message);
      case 'decide':
      case 'commit':
        this.follower.onCommit(from, message);
        // This node may already have heard the leader of a later round.
        if (message.ends) this.bump('round end', Math.max(round + 1, this.consensus.round));
    }
  }

  /** Follows a leader. The round may go back if it only ran ahead by timeouts, because nothing was promised there. */
  followLeader(from: NodeId, round: number): void {
    if (round > this.round) this.bump('larger', round);
    this.round = round;
    this.consensus.heard = Math.max(this.consensus.heard, round);
    if (this.leader !== from) {
      this.leader = from;
      this.offerPending();
    }
    this.awaitLeader();
  }

  onNack(promised: number): void {
    if (promised <= this.round) return;
    const own = leaderOf(promised, this.env.members) === this.env.self;
    this.bump('larger', own ? promised + 1 : promised);
  }

  /** Fetched values are of no use to a leader that imposes or proposes, because it knows all commits that matter. */
  onFetched(from: NodeId, fetched: Fetched): void {
    if (this.leading.phase === 'fetching' && fetched.round <= this.round) this.leading.onFetched(fetched);
    else if (this.leading.phase === 'idle') this.follower.onFetched(from, fetched);
    else this.onNack(fetched.round);
  }

  onState(from: NodeId, message: StateMessage): void {
    const fetches = this.leading.phase === 'fetching' && message.round <= this.round;
    if (!fetches && this.leading.phase !== 'idle') {
      this.onNack(message.round);
      return;
    }
    const isInstalled = this.follower.onState(from, message);
    if (isInstalled) this.unsent = [];
    if (fetches) this.leading.wait();
    if (!isInstalled) return;
    if (fetches) this.leading.fetch();
    else if (message.committed > this.consensus.committed) this.follower.ask(from);
  }

  // Commands of clients

  /**
   * Forwards pending commands to the leader. Their number is limited, because they are sent again to each new leader,
   * and would fill a slow link.
   */
  forward(): void {
    if (this.unsent.length === 0) return;
    if (this.leading.phase !== 'idle') for (const command of this.taken(Infinity)) this.leading.offer(command);
    else if (this.leader !== null) {
      const interval = intervalOf(this.env.options);
      const commands = this.taken(interval || Math.max(MAX_FORWARDED, windowOf(this.env.options)));
      if (this.unsent.length > 0) reportLimit(this.env, interval === 0 ? 'window' : 'interval');
      for (const page of pagesOf(commands, this.env.maxMessageBytes))
        this.env.send(this.leader, { type: 'forward', commands: page });
    }
  }

  /** Takes commands from `unsent` until the leader has `most` uncommitted ones. */
  taken(most: number): readonly Command[] {
    const { pending } = this.consensus;
    if (pending.size - this.unsent.length >= most) return [];
    const waiting = this.unsent.filter(({ id }) => pending.has(id));
    const taken = waiting.slice(0, most - (pending.size - waiting.length));
    this.unsent = waiting.slice(taken.length);
    for (const { id } of taken) pending.get(id)!.since = this.ticks;
    return taken;
  }

  tick(): void {
    this.env.setTimer('tick', this.tickMs);
    this.ticks++;
    this.leading.tick(this.env.now() - 1.5 * this.tickMs);
    if (this.leading.phase === 'idle') this.follower.tick();
    this.follower.tickTransfer();
    this.recovery.ask(this.leader);
    const late = [...this.consensus.pending.values()].filter(
      ({ since, retryTicks }) => since !== null && this.ticks - since >= retryTicks,
    );
    for (const waiting of late) {
      waiting.since = null;
      waiting.retryTicks = Math.min(2 * waiting.retryTicks, MAX_RETRY_TICKS);
    }
    this.unsent.unshift(...late.map(({ command }) => command));
  }

  stop(): void {
    this.stopped = true;
    this.leading.stop();
    for (const name of ['leader', 'tick']) this.env.clearTimer(name);
  }
}
