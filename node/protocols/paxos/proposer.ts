// The proposer. One ballot covers all slots. Phase 1 asks for everything accepted or decided from the first undecided
// slot on. Phase 2 then goes through the slots in order. It proposes the values again that phase 1 found, fills a gap
// with a no-op if no promise shows a value there, and puts new commands into the slots after them.
//
// It proposes only one value for each (ballot, slot), and only after a phase-1 quorum of the slot's configuration has
// promised.
//
//   idle ──begin──▶ preparing ──phase-1 quorum──▶ established ──a higher ballot──▶ lost ──begin──▶ …

import type { Command, CommandId, NodeId } from '../../contract.ts';
import { CongestionWindow } from './congestion-window.ts';
import type { Learner } from './learner.ts';
import type { Accept, PromisePage } from './messages.ts';
import { Promises } from './promises.ts';
import type { Quorums } from './quorums.ts';
import type { Configuration, Proposal } from './values.ts';
import { sameValue, valueOf } from './values.ts';

/** `sinceMs` is when the value was first proposed in this ballot, `lateMs` when it last counted as late. */
type Flight = { readonly value: Proposal; readonly voters: Set<NodeId>; readonly sinceMs: number; lateMs: number };
/** `decided` means that phase 1 has shown the value to be decided. */
type Next = { readonly value: Proposal; readonly decided: boolean };
export type NextProposals = { readonly proposed: readonly Proposal[]; readonly decided: readonly Proposal[] };

/** Commands that may wait for a slot; further ones are refused. */
const MAX_QUEUED = 8192;

export class Proposer {
  readonly learner: Learner;
  readonly quorums: Quorums;
  readonly congestion: CongestionWindow;
  readonly bypass: boolean;
  phase: 'idle' | 'preparing' | 'established' | 'lost' = 'idle';
  ballot = 0;
  promises = new Promises();
  /** The next slot to propose in, in this ballot. */
  nextSlot = 1;
  /** The last slot in which phase 1 found a value. */
  lastFound = 0;
  /** Values proposed in this ballot and not yet decided, by slot. */
  inFlight = new Map<number, Flight>();
  queue: Command[] = [];
  /** A configuration to propose before the queued commands. */
  configuration: Configuration | null = null;
  /** Nodes without their disk that wait for a value of this ballot. */
  returning: NodeId[] = [];
  /** How many such values this node had seen when it began its ballot. */
  returnsAtBegin = 0;
  /** The last slot to fill with no-ops so that a configuration proposed in this ballot comes into force. */
  fillTo = 0;
  /** The membership change whose command was proposed in this ballot. */
  proposedChange: CommandId | null = null;
  /** Commands of this node's clients that are in undecided slots, by slot. */
  waiting = new Map<number, Command[]>();
  /** The ids of all commands in `queue` and `waiting`. */
  owned = new Set<CommandId>();

  constructor(learner: Learner, quorums: Quorums, limits: { readonly window: number; readonly phase1Bypass: boolean }) {
    this.learner = learner;
    this.quorums = quorums;
    this.congestion = new CongestionWindow(limits.window);
    this.bypass = limits.phase1Bypass;
  }

  /** Whether it neither holds a ballot nor asks for one. */
  get isPassive(): boolean {
    return this.phase === 'idle' || this.phase === 'lost';
  }

  /** Whether something waits for a slot. */
  get hasValues(): boolean {
    return this.queue.length > 0 || this.configuration !== null || this.returning.length > 0;
  }

  /** Takes a command of this node's clients. A repeated one waits for the slot that it has. Returns false if full. */
  enqueue(command: Command): boolean {
    if (this.owned.has(command.id)) return true;
    const slot = this.learner.index.slots.get(command.id);
    if (slot === undefined) {
      if (this.queue.length >= MAX_QUEUED) return false;
      this.queue.push(command);
      this.owned.add(command.id);
    } else if (!this.learner.has(slot)) this.waitAt(slot, command);
    return true;
  }

  waitAt(slot: number, command: Command): void {
    const others = this.waiting.get(slot);
    if (others === undefined) this.waiting.set(slot, [command]);
    else others.push(command);
    this.owned.add(command.id);
  }

  /** Starts phase 1. */
  begin(ballot: number): void {
    this.phase = 'preparing';
    this.ballot = ballot;
    this.promises.clear();
    this.inFlight.clear();
    this.fillTo = 0;
    this.proposedChange = null;
    this.returnsAtBegin = this.learner.returns.size;
  }

  /** The slot from which to ask this acceptor for its next page; null if its promise is complete. */
  pageFor(acceptor: NodeId): number | null {
    const page = this.promises.pages.get(acceptor);
    return page === null ? null : Math.max(page ?? 1, this.learner.decidedTo + 1);
  }

  /**
   * Whether the acceptor has forgotten slots that this node does not know. It then needs the acceptor's state first.
   */
  isBehind({ compactedTo }: PromisePage): boolean {
    return compactedTo > this.learner.decidedTo;
  }

  /**
   * Adds one page of a promise. Returns false if the page does not continue the earlier ones without a gap. A promise
   * counts only when it is complete.
   */
  promised(from: NodeId, promise: PromisePage): boolean {
    if (this.isBehind(promise)) return false;
    if (
      promise.ballot !== this.ballot ||
      !(this.phase === 'preparing' || (this.phase === 'established' && this.needsPromise(from)))
    )
      return false;
    const page = this.pageFor(from);
    if (page === null || promise.from > page || (promise.next !== null && promise.next <= page)) return false;
    const found = this.promises.add(from, promise, this.phase === 'established' ? this.nextSlot : 1);
    if (this.phase === 'established') this.lastFound = Math.max(this.lastFound, found);
    return true;
  }

  /** Whether a phase-1 quorum has promised, in the configuration of the first undecided slot. */
  get hasQuorum(): boolean {
    return this.hasPromises(this.learner.configurations.at(this.learner.decidedTo + 1).members);
  }

  hasPromises(members: readonly NodeId[]): boolean {
    return this.quorums.phase1(this.ballot, members, (member) => this.promises.isComplete(member));
  }

  /** Whether a configuration without a phase-1 quorum includes this acceptor. */
  needsPromise(acceptor: NodeId): boolean {
    return this.learner.configurations.all.some(
      ({ members }) => members.includes(acceptor) && !this.hasPromises(members),
    );
  }

  /** Ends phase 1. The decided values in the promises must have been learned before. */
  establish(): void {
    this.phase = 'established';
    this.nextSlot = this.learner.decidedTo + 1;
    this.lastFound = Math.max(this.learner.lastDecided, this.promises.last);
  }

  /** Gives up this ballot because of a higher one. What it has proposed may still be accepted and decided. */
  lose(): void {
    this.phase = 'lost';
    this.promises.clear();
  }

  /** The next values within the window: those to propose, and those that phase 1 has shown to be decided. */
  nextProposals(nowMs: number): NextProposals {
    const proposed: Proposal[] = [];
    const decided: Proposal[] = [];
    while (this.inFlight.size < this.congestion.size) {
      const next = this.nextValue();
      if (next === null) break;
      if (next.decided) decided.push(next.value);
      else {
        this.inFlight.set(next.value.slot, { value: next.value, voters: new Set(), sinceMs: nowMs, lateMs: nowMs });
        proposed.push(next.value);
      }
    }
    return { proposed, decided };
  }

  nextValue(): Next | null {
    const { learner, promises } = this;
    while (this.nextSlot <= this.lastFound && learner.has(this.nextSlot)) promises.forget(this.nextSlot++);
    const slot = this.nextSlot;
    const { members } = learner.configurations.at(slot);
    if (!learner.configurations.isOpen(slot, learner.decidedTo) || !this.hasPromises(members)) return null;
    if (slot > this.lastFound) {
      const value = this.newValue(slot);
      if (value === null) return null;
      this.nextSlot++;
      return { value, decided: false };
    }
    this.nextSlot++;
    const vote = promises.found.get(slot);
    const decided =
      this.bypass &&
      vote !== undefined &&
      this.quorums.phase2(vote.ballot ?? 0, members, (member) => promises.accepted(slot, vote.ballot ?? 0, member));
    promises.forget(slot);
    if (vote?.command?.op.type === 'reconfigure') this.proposedChange = vote.command.id;
    if (vote?.configuration !== undefined) this.fillTo = Math.max(this.fillTo, slot + learner.configurations.alpha - 1);
    return { value: vote === undefined ? { slot, epoch: this.ballot, command: null } : valueOf(vote), decided };
  }

  /** The value for a slot in which phase 1 found nothing; null if there is nothing to propose. */
  newValue(slot: number): Proposal | null {
    const { latest, alpha } = this.learner.configurations;
    const { change } = latest;
    const epoch = this.ballot;
    if (
      !latest.settled &&
      change !== null &&
      slot >= latest.slot &&
      this.proposedChange !== change.id &&
      !this.learner.index.has(change.id)
    ) {
      this.proposedChange = change.id;
      return { slot, epoch, command: change };
    }
    const { configuration } = this;
    if (configuration !== null) {
      this.configuration = null;
      this.fillTo = slot + alpha - 1;
      return { slot, epoch, command: null, configuration };
    }
    const returned = this.returning.shift();
    if (returned !== undefined) return { slot, epoch, command: null, returned };
    for (let command = this.queue.shift(); command !== undefined; command = this.queue.shift()) {
      // Another proposer got it decided in the meantime.
      if (!this.owned.has(command.id)) continue;
      const stands = this.learner.index.slots.get(command.id);
      this.waitAt(stands ?? slot, command);
      if (stands === undefined) return { slot, epoch, command };
    }
    const fillTo = latest.settled ? this.fillTo : latest.slot - 1;
    return slot <= fillTo ? { slot, epoch, command: null } : null;
  }

  /** Counts each acceptor once. Returns the values that a phase-2 quorum of their configuration has accepted. */
  accepted(from: NodeId, accept: Accept): readonly Proposal[] {
    if (accept.ballot !== this.ballot) return [];
    const chosen: Proposal[] = [];
    for (const [first, last] of accept.slots) {
      for (let slot = first; slot <= last; slot++) {
        const flight = this.inFlight.get(slot);
        if (flight === undefined || flight.voters.has(from)) continue;
        flight.voters.add(from);
        const { members } = this.learner.configurations.at(slot);
        if (this.quorums.phase2(this.ballot, members, (member) => flight.voters.has(member))) chosen.push(flight.value);
      }
    }
    return chosen;
  }

  /**
   * Called for each decided slot. Returns false if only a higher ballot can have decided it so. This ballot must
   * then be given up: if the node went on announcing decided slots in it, a learner could take its own vote of this
   * ballot for the decided value.
   */
  settle(value: Proposal): boolean {
    const flight = this.inFlight.get(value.slot);
    this.inFlight.delete(value.slot);
    if (this.phase !== 'established') return true;
    return flight === undefined
      ? value.slot < this.nextSlot || value.slot <= this.lastFound
      : sameValue(flight.value, value);
  }

  /** Commands of this node's clients that waited for this slot and lost it to another value. */
  returned(value: Proposal): readonly Command[] {
    const commands = this.waiting.get(value.slot);
    if (value.command !== null) this.owned.delete(value.command.id);
    if (commands === undefined) return [];
    this.waiting.delete(value.slot);
    const others = commands.filter((command) => this.owned.has(command.id));
    for (const command of others) this.owned.delete(command.id);
    return others;
  }

  /** Commands that wait in slots up to this one. It is unknown whether these slots were decided with them. */
  returnedTo(slot: number): readonly Command[] {
    const commands: Command[] = [];
    for (const [at, waiting] of this.waiting) {
      if (at > slot) continue;
      commands.push(...waiting);
      this.waiting.delete(at);
    }
    for (const command of commands) this.owned.delete(command.id);
    return commands;
  }

  /** Empties the queue and returns its commands. */
  drop(): readonly Command[] {
    const commands = this.queue;
    this.queue = [];
    for (const command of commands) this.owned.delete(command.id);
    return commands;
  }

  /** Called with the result of `accepted`, before the values are settled. */
  timeChosen(values: readonly Proposal[], nowMs: number, periodMs: number): void {
    for (const { slot } of values)
      this.congestion.chosen(nowMs - (this.inFlight.get(slot)?.sinceMs ?? nowMs), periodMs);
  }

  /** Called once per period. */
  adjustWindow(nowMs: number, periodMs: number): void {
    const overdueMs = nowMs - this.congestion.lateMs(periodMs);
    const late = [...this.inFlight.values()].filter(({ lateMs }) => lateMs <= overdueMs);
    for (const flight of late) flight.lateMs = nowMs;
    this.congestion.adjust(late.length, this.inFlight.size);
  }

  /** Whether commands wait because of the option `window`, and not because of congestion or a change of members. */
  get isWindowFull(): boolean {
    const { decidedTo, configurations } = this.learner;
    const { size, limit } = this.congestion;
    return (
      this.queue.length > 0 &&
      size === limit &&
      configurations.latest.settled &&
      this.fillTo <= decidedTo &&
      this.nextSlot > decidedTo + limit
    );
  }

  /** When the oldest value in flight was first proposed; null if there is none. */
  get waitingSinceMs(): number | null {
    const [oldest] = this.inFlight.values();
    return oldest?.sinceMs ?? null;
  }
}
