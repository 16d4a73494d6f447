// The leader handler of the safe variant: it sends read, impose, decide, propose and commit, and waits for gather and
// ack. It leads one round at a time, and sends only one value for each (round, slot).
//
//   idle ─begin─▶ reading ─quorum gathered─▶ fetching ─all commits known─▶ imposing ─all chosen─▶ proposing
//
// It proposes nothing at or below the highest commit index that it has gathered. A gather leaves out what its sender
// has committed, so the leader first fetches and commits those slots.
//
// `propose` and `impose` may leave before the leader's own acceptance is durable. Its round is durable, because it was
// promised before any read left, and no other life begins that round. The leader's own ack counts only when its
// acceptance is durable. `commit` may leave early too, because a decision never changes.

import type { Command, CommandId, Env, NodeId } from '../../../contract.ts';
import type { Flights } from '../../../kit/flights.ts';
import { reportLimit } from '../../../kit/limits.ts';
import { pagesOf } from '../../../kit/pages.ts';
import { Votes } from '../../../kit/quorum.ts';
import { madeCommand } from '../data.ts';
import { intervalOf, type Options, quorumBelow, quorumOf, timeoutOf, windowOf } from '../options.ts';
import type { ConsensusHandler } from './consensus-handler.ts';
import type { FollowerHandler } from './follower-handler.ts';
import { valueOf } from './messages.ts';
import type { Accepted, Ack, Commit, Entry, Fetch, Gather, Message, Value } from './messages.ts';
import { Returns } from './recovery.ts';
import { newFlights } from './timing.ts';

type Flight = { readonly value: Value; readonly votes: Votes; chosen: boolean };

/** The queue holds this many commands, or a window if that is larger. */
const MAX_QUEUED = 8192;

export class LeaderHandler {
  readonly env: Env<Message, Entry, Options>;
  readonly consensus: ConsensusHandler;
  readonly follower: FollowerHandler;
  readonly quorum: number;
  /** The nodes to ask first. The others are asked when an answer is overdue. */
  readonly targets: readonly NodeId[];
  phase: 'idle' | 'reading' | 'fetching' | 'imposing' | 'proposing' = 'idle';
  round = -1;
  /** Why the round is over. The message handler then begins the next one. */
  endCause: 'round end' | 'timeout' | null = null;
  /** The first slot of each follower's next page; null if its gather is complete, absent if nothing has arrived. */
  pages = new Map<NodeId, number | null>();
  /** The gathered value of the highest round in each slot. */
  found = new Map<number, Accepted>();
  commitIndexes = new Map<NodeId, number>();
  /** The values to impose, with the highest slot first. */
  history: Value[] = [];
  flights = new Map<number, Flight>();
  /** Tells which of them have to be sent again. A slot counts as answered when it is chosen. */
  readonly unchosen: Flights<number>;
  queue = new Map<CommandId, Command>();
  nextSlot = 1;
  /** Number of slots that this round has filled. */
  seq = 0;
  /** The nodes without their disks that wait for a value. */
  returns: Returns;
  /** How many such values this node had seen when it began its round. */
  returnsAtBegin = 0;
  /** Whether the round's time is over, so that it gets no new slots. */
  closing = false;
  announcedTo = 0;
  /** Whether this node's last round left enough commands to fill another. */
  wasBacklogged = false;

  constructor(env: Env<Message, Entry, Options>, consensus: ConsensusHandler, follower: FollowerHandler) {
    this.env = env;
    this.consensus = consensus;
    this.follower = follower;
    this.unchosen = newFlights(env.options, 1);
    this.returns = new Returns(env);
    this.quorum = quorumOf(env.members.length);
    this.targets =
      env.options.bcpeers === 'quorum' ? quorumBelow(env.members, env.members.indexOf(env.self)) : env.members;
  }

  get others(): readonly NodeId[] {
    return this.env.members.filter((id) => id !== this.env.self);
  }

  /** Begins a round. The round is durable before any read leaves. */
  begin(round: number): void {
    this.stop();
    this.phase = 'reading';
    this.round = round;
    this.seq = 0;
    this.closing = false;
    this.announcedTo = -1;
    this.returnsAtBegin = this.consensus.returns.size;
    // These values may come from a later round than this one.
    this.consensus.forgetDecided();
    this.follower.fetcher.reset();
    this.follower.fetcher.follow(round);
    this.consensus.promise(round);
    for (const target of this.targets) this.read(target);
    this.wait();
    if (this.env.options.dataSize !== null) this.env.setTimer('round', timeoutOf(this.env.options));
  }

  stop(): void {
    this.phase = 'idle';
    this.endCause = null;
    this.pages.clear();
    this.found.clear();
    this.commitIndexes.clear();
    this.history = [];
    this.flights.clear();
    this.unchosen.restart();
    this.queue.clear();
    this.returns.waiting = [];
    this.env.clearTimer('quorum');
    this.env.clearTimer('round');
  }

  /** Restarts the timeout for a quorum. Called at each sign of progress. */
  wait(): void {
    this.env.setTimer('quorum', timeoutOf(this.env.options));
  }

  offer(command: Command): void {
    const hasRoom = this.queue.size < Math.max(MAX_QUEUED, windowOf(this.env.options));
    if (hasRoom && !this.consensus.index.has(command.id)) this.queue.set(command.id, command);
  }

  // Read and gather

  pageFor(follower: NodeId): number | null {
    const page = this.pages.get(follower);
    return page === undefined ? this.consensus.committed + 1 : page;
  }

  read(follower: NodeId): void {
    const from = this.pageFor(follower);
    if (from === null) return;
    const message = { type: 'read', round: this.round, from } as const;
    if (follower === this.env.self) this.follower.onRead(follower, message);
    else this.env.send(follower, message);
  }

  onGather(from: NodeId, gather: Gather): void {
    if (this.phase !== 'reading' || gather.round !== this.round) return;
    const page = this.pageFor(from);
    if (page === null || gather.from > page || (gather.next !== null && gather.next <= page)) return;
    for (const value of gather.values) this.find(value);
    this.commitIndexes.set(from, Math.max(gather.committed, this.commitIndexes.get(from) ?? 0));
    this.pages.set(from, gather.next);
    this.wait();
    if (gather.next !== null) this.read(from);
    else if ([...this.pages.values()].filter((next) => next === null).length >= this.quorum) this.gathered();
  }

  /** Keeps the value of the highest round in each slot. */
  find(value: Accepted): void {
    this.consensus.noteReturn(value);
    const known = this.found.get(value.slot);
    if (known === undefined || value.round > known.round) this.found.set(value.slot, value);
  }

  /** A leader that turns out to be far behind passes its turn, or all would wait for it. */
  gathered(): void {
    this.phase = 'fetching';
    if (this.follower.isFarBehind(Math.max(...this.commitIndexes.values()))) this.endCause = 'round end';
    this.wait();
    this.fetch();
  }

  /** Fetches slots that another node has committed. Imposes the rest when there are none left. */
  fetch(): void {
    const { committed } = this.consensus;
    const ahead = [...this.commitIndexes].filter(([, index]) => index > committed).map(([id]) => id);
    const from = ahead[Math.floor(this.env.random() * ahead.length)];
    if (from === undefined) this.impose();
    else this.follower.fetcher.hears(from, this.commitIndexes.get(from) ?? 0);
  }

  // Impose and decide

  impose(): void {
    this.consensus.forgetDecided();
    const { accepted, committed, lastSlot, returns } = this.consensus;
    if (returns.size > this.returnsAtBegin) {
      this.endCause = 'timeout';
      return;
    }
    for (let slot = committed + 1; slot <= lastSlot; slot++) {
      const own = accepted.get(slot);
      if (own !== undefined) this.find(own);
    }
    let top = committed;
    for (const slot of this.found.keys()) top = Math.max(top, slot);
    for (let slot = top; slot > committed; slot--) {
      const value = this.found.get(slot);
      this.history.push(value === undefined ? { slot, epoch: this.round, command: null } : valueOf(value));
    }
    this.found.clear();
    this.nextSlot = top + 1;
    this.phase = 'imposing';
  }

  // Propose and commit

  /** Called at the end of each turn. */
  step(): void {
    if (this.phase === 'idle') return;
    if (this.endCause === null) this.resendLost();
    if (this.phase === 'imposing') {
      this.send(
        'impose',
        this.taken(() => this.history.pop() ?? null),
      );
      if (this.flights.size === 0 && this.history.length === 0) {
        this.phase = 'proposing';
        this.announce('decide', false);
      }
    }
    if (this.phase === 'proposing') {
      this.send(
        'propose',
        this.taken(() => this.nextValue()),
      );
      if (this.flights.size === 0) this.onNothingInFlight();
      // A short wait is usual at the start of a round.
      else if (this.queue.size >= windowOf(this.env.options) && !this.isFull) reportLimit(this.env, 'window');
    }
    if (this.endCause === 'round end') this.announce('commit', true);
    else if (this.announcedTo >= 0 && this.consensus.committed > this.announcedTo) this.announce('commit', false);
  }

  get isFull(): boolean {
    const interval = intervalOf(this.env.options);
    return interval > 0 && this.seq >= interval;
  }

  onNothingInFlight(): void {
    this.env.clearTimer('quorum');
    if ((this.isFull && this.env.options.dataSize === null) || this.closing) this.endCause = 'round end';
    if (!this.isFull || this.endCause === null) return;
    // Some commands always wait for the next round, and many do after a stall. The limit binds only if that lasts.
    const isBacklogged = this.queue.size >= this.seq;
    if (isBacklogged && this.wasBacklogged) reportLimit(this.env, 'interval');
    this.wasBacklogged = isBacklogged;
  }

  taken(next: () => Value | null): readonly Value[] {
    const values: Value[] = [];
    while (this.flights.size < windowOf(this.env.options)) {
      const value = next();
      if (value === null) break;
      this.flights.set(value.slot, { value, votes: new Votes(this.quorum), chosen: false });
      this.unchosen.sent(value.slot, this.env.now());
      values.push(value);
    }
    return values;
  }

  nextValue(): Value | null {
    const returned = this.returns.next(this.nextSlot, this.round);
    if (returned !== null) {
      this.nextSlot++;
      return returned;
    }
    const command = this.nextCommand();
    if (command === null) return null;
    this.seq++;
    return { slot: this.nextSlot++, epoch: this.round, command };
  }

  nextCommand(): Command | null {
    const { dataSize } = this.env.options;
    if (this.closing || this.isFull) return null;
    for (const [id, command] of this.queue) {
      this.queue.delete(id);
      if (!this.consensus.index.has(id)) return command;
    }
    return dataSize === null ? null : madeCommand(this.env.self, this.round, this.seq, dataSize, this.env);
  }

  send(type: 'impose' | 'propose', values: readonly Value[]): void {
    if (values.length === 0) return;
    const { committed } = this.consensus;
    const targets = this.targets.filter((id) => id !== this.env.self);
    for (const page of pagesOf(values, this.env.maxMessageBytes)) {
      const message = { type, round: this.round, committed, values: page } as const;
      if (targets.length > 0) this.env.sendBeforeDurable(targets, message);
      this.follower.onPropose(this.env.self, message);
    }
    if (this.flights.size === values.length) this.wait();
  }

  onAck(from: NodeId, { round, slots }: Ack): void {
    if (round !== this.round || this.phase === 'idle') return;
    for (const slot of slots) {
      const flight = this.flights.get(slot);
      if (flight?.votes.add(from) === true) flight.chosen = true;
      if (flight?.chosen === true) this.unchosen.answered(slot, this.env.now());
    }
    for (let slot = this.consensus.committed + 1; ; slot++) {
      const flight = this.flights.get(slot);
      if (flight?.chosen !== true) break;
      this.consensus.commit(round, slot);
      this.flights.delete(slot);
      this.returns.chosen(flight.value);
      this.wait();
    }
  }

  announce(type: Commit['type'], ends: boolean): void {
    const { committed } = this.consensus;
    this.announcedTo = committed;
    if (this.others.length > 0) this.env.sendBeforeDurable(this.others, { type, round: this.round, committed, ends });
  }

  /** Called once per period. Sends a heartbeat, and repeats reads that were not answered. */
  tick(): void {
    if (this.phase === 'idle') return;
    this.env.sendBeforeDurable(this.others, {
      type: 'commit',
      round: this.round,
      committed: this.consensus.committed,
      ends: false,
    });
    if (this.phase === 'reading') for (const follower of this.others) this.read(follower);
    else if (this.phase === 'fetching') this.fetch();
  }

  resendLost(): void {
    const nowMs = this.env.now();
    const probe = this.unchosen.takeProbe(nowMs);
    const lost = this.unchosen.takeLost(nowMs);
    if (probe === null && lost.length === 0) return;
    for (const slot of lost) this.unchosen.sent(slot, nowMs, 'repeated');
    const slots = probe === null || lost.includes(probe) ? lost : [...lost, probe];
    for (const follower of this.others) this.resend(follower, slots);
  }

  /** Answers the part of a fetch that is proposed but not committed yet. */
  onFetch(follower: NodeId, { from, most }: Fetch): void {
    const first = Math.max(from, this.consensus.committed + 1);
    const count = Math.min(from + most - first, this.flights.size);
    this.resend(
      follower,
      Array.from({ length: count }, (_, index) => first + index),
    );
  }

  resend(follower: NodeId, slots: readonly number[]): void {
    const flights = slots.flatMap((slot) => this.flights.get(slot) ?? []);
    const missed = flights.filter(({ votes }) => !votes.voters.has(follower)).map(({ value }) => value);
    const type = this.phase === 'imposing' ? 'impose' : 'propose';
    const { committed } = this.consensus;
    for (const values of pagesOf(missed, this.env.maxMessageBytes))
      this.env.sendBeforeDurable(follower, { type, round: this.round, committed, values, again: true });
  }
}
