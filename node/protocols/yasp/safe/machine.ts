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
import { type Options, timeoutOf } from '../options.ts';
import { ConsensusHandler } from './consensus-handler.ts';
import { FollowerHandler } from './follower-handler.ts';
import { Forwarder } from './forwarder.ts';
import { LeaderHandler } from './leader-handler.ts';
import { leaderOf, messageFrom } from './messages.ts';
import type { Commit, Entry, Fetched, Message, LeaderMessage, StateMessage } from './messages.ts';
import { Recovery } from './recovery.ts';
import { tickMsOf } from './timing.ts';

type Cause = 'round end' | 'timeout' | 'timer' | 'larger';

const MIN_RESEND_MS = 1;

export class SafeMachine implements Machine<Json, Entry> {
  readonly env: Env<Message, Entry, Options>;
  readonly configurations: Status['configurations'];
  readonly consensus: ConsensusHandler;
  readonly follower: FollowerHandler;
  readonly leading: LeaderHandler;
  readonly recovery: Recovery;
  readonly forwarder: Forwarder;
  round = 0;
  leader: NodeId | null = null;
  /** The round that this node has ended last. It says so again at each tick until the next one has begun. */
  ended: Commit | null = null;
  /** When the timers fire that end a turn, in which lost messages are sent again. */
  tickAtMs = 0;
  resendAtMs = Infinity;
  stopped = false;

  constructor(env: Env<Message, Entry, Options>) {
    this.env = env;
    this.configurations = [{ slot: 0, members: env.members }];
    this.consensus = new ConsensusHandler(env);
    this.follower = new FollowerHandler(env, this.consensus);
    this.leading = new LeaderHandler(env, this.consensus, this.follower);
    this.forwarder = new Forwarder(env, this.consensus.pending);
    this.recovery = new Recovery(env, this.consensus);
  }

  /** A restarted node waits as a follower first, because it may have begun the promised round itself. */
  start(entries: readonly Entry[]): void {
    this.consensus.restore(entries);
    if (this.env.diskLost === true) this.recovery.begin();
    this.round = this.consensus.round;
    const { stopAfterMs } = this.env.options;
    if (stopAfterMs !== null) this.env.setTimer('stop', stopAfterMs);
    this.setTick();
    if (entries.length === 0 && this.mayLead(0)) this.leading.begin(0);
    else this.awaitLeader();
  }

  /** A node that has lost its disk leads no round until it has recovered. */
  mayLead(round: number): boolean {
    return leaderOf(round, this.env.members) === this.env.self && this.consensus.recovery === null;
  }

  setTick(): void {
    this.tickAtMs = this.env.now() + tickMsOf(this.env.options);
    this.env.setTimer('tick', tickMsOf(this.env.options));
  }

  awaitLeader(): void {
    this.env.setTimer('leader', timeoutOf(this.env.options));
  }

  timer(name: string): void {
    if (this.stopped) return;
    if (name === 'tick') this.tick();
    else if (name === 'resend') this.resendAtMs = Infinity;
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
        this.follower.onFetch(from, message);
        return this.leading.onFetch(from, message);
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
    for (const command of batch) this.forwarder.take(command, this.stopped);
  }

  /** Sends everything that was gathered in this turn, and again what was lost. */
  turn(): void {
    if (this.stopped) return;
    const { leading, forwarder } = this;
    if (leading.phase !== 'idle') for (const command of forwarder.taken(Infinity)) leading.offer(command);
    else if (this.leader !== null) forwarder.forward(this.leader);
    leading.step();
    const { endCause } = leading;
    if (endCause === 'round end')
      this.ended = { type: 'commit', round: this.round, committed: this.consensus.committed, ends: true };
    if (endCause !== null) this.bump(leading.closing && endCause === 'round end' ? 'timer' : endCause, this.round + 1);
    this.follower.flush();
    if (this.fetches) this.follower.fetch();
    this.recovery.end();
    this.setResend();
  }

  /** Fetched values are of no use to a leader that imposes or proposes, because it knows all commits that matter. */
  get fetches(): boolean {
    return this.leading.phase === 'idle' || this.leading.phase === 'fetching';
  }

  /** The timer is only ever moved forward, and not needed if a tick comes first. */
  setResend(): void {
    const fetchAtMs =
      this.fetches && this.follower.transfer.arriving === null ? this.follower.fetcher.dueAtMs : Infinity;
    const dueAtMs = Math.min(this.leading.unchosen.dueAtMs, this.forwarder.dueAtMs, fetchAtMs);
    if (dueAtMs >= Math.min(this.tickAtMs, this.resendAtMs)) return;
    this.resendAtMs = dueAtMs;
    this.env.setTimer('resend', Math.max(MIN_RESEND_MS, dueAtMs - this.env.now()));
  }

  /** Data that leaders make are written to the original's log, on every node. So none may skip them by a state. */
  compact(): void {
    if (this.env.options.dataSize === null) this.consensus.shorten(this.follower.keptAfter);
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
    this.forwarder.restart();
    if (this.mayLead(round)) {
      this.env.clearTimer('leader');
      this.leading.begin(round);
    } else this.awaitLeader();
  }

  /** Goes to the next round. A node that is far behind passes its turn, or all would wait for it. */
  onRoundEnd({ round, committed }: Commit): void {
    // This node may already have heard the leader of a later round.
    const next = Math.max(round + 1, this.consensus.round);
    if (!this.follower.isFarBehind(committed) || !this.mayLead(next)) return this.bump('round end', next);
    this.ended = { type: 'commit', round: next, committed: 0, ends: true };
    this.env.sendBeforeDurable(this.leading.others, this.ended);
    return this.bump('round end', next + 1);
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
        this.forwarder.arrived(message.values);
        return this.follower.onPropose(from, message);
      case 'decide':
      case 'commit':
        this.follower.onCommit(from, message);
        if (message.ends) this.onRoundEnd(message);
    }
  }

  /** Follows a leader. The round may go back if it only ran ahead by timeouts, because nothing was promised there. */
  followLeader(from: NodeId, round: number): void {
    if (round > this.round) this.bump('larger', round);
    this.round = round;
    this.consensus.heard = Math.max(this.consensus.heard, round);
    if (this.leader !== from) {
      this.leader = from;
      this.forwarder.restart();
    }
    this.follower.fetcher.follow(round);
    this.awaitLeader();
  }

  onNack(promised: number): void {
    if (promised <= this.round) return;
    const own = leaderOf(promised, this.env.members) === this.env.self;
    this.bump('larger', own ? promised + 1 : promised);
  }

  onFetched(from: NodeId, fetched: Fetched): void {
    if (!this.takesCatchUp(from, fetched.round)) return;
    this.forwarder.arrived(fetched.values);
    if (!this.follower.onFetched(from, fetched) || this.leading.phase !== 'fetching') return;
    this.leading.wait();
    this.leading.fetch();
  }

  onState(from: NodeId, message: StateMessage): void {
    if (!this.takesCatchUp(from, message.round)) return;
    const isInstalled = this.follower.onState(from, message);
    if (isInstalled) this.forwarder.restart();
    if (this.leading.phase !== 'fetching') return;
    this.leading.wait();
    if (isInstalled) this.leading.fetch();
  }

  /** Whether to use values or a state from a node that knows of this round. */
  takesCatchUp(from: NodeId, round: number): boolean {
    // The leader's heartbeats may be waiting behind this data.
    if (from === this.leader) this.awaitLeader();
    if (this.leading.phase === 'idle' || (this.leading.phase === 'fetching' && round <= this.round)) return true;
    this.onNack(round);
    return false;
  }

  tick(): void {
    this.setTick();
    if (this.leader !== null || this.leading.phase !== 'idle' || this.ended?.round !== this.round - 1)
      this.ended = null;
    else this.env.sendBeforeDurable(leaderOf(this.round, this.env.members), this.ended);
    this.leading.tick();
    this.follower.tick(this.leader);
    this.recovery.ask(this.leader);
  }

  stop(): void {
    this.stopped = true;
    this.leading.stop();
    for (const name of ['leader', 'tick', 'resend']) this.env.clearTimer(name);
  }
}
