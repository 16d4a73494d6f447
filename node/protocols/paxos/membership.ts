// Membership changes, as the proposer that was asked carries them out. There is one change at a time:
//
//   joining     new nodes learn what is decided, without a vote, and a quorum of the new members shows that it is up
//   proposed    the configuration is proposed like any value, followed by no-ops up to the slot where it applies
//   in force    the proposer asks the new members for promises, and proposes the change's command in their first slot
//   settled     that command is committed: a quorum of the new members has the whole log, so that removed nodes may be
//               shut down
//
// If the proposer fails, the next one finds the unsettled configuration in the log and completes the change.
// So nothing here has to be durable.

import type { Command, NodeId, Reconfigure } from '../../contract.ts';
import type { Acceptor } from './acceptor.ts';
import type { Configurations } from './configurations.ts';
import type { Learner } from './learner.ts';
import { numberOf } from './messages.ts';
import { type PaxosEnv, permanentLeader, type Settings } from './options.ts';
import type { Proposer } from './proposer.ts';
import { quorumProblem, type Quorums } from './quorums.ts';
import type { Proposal } from './values.ts';

/** A new node that is silent for this many of the longest timeouts is considered dead. */
const SILENT_TIMEOUTS = 4;
/** A new node that has not caught up, and made no progress for this many of the longest timeouts is too slow. */
const SLOW_TIMEOUTS = 20;

/**
 * A membership change that this node was asked for. `slot` is where the configuration is proposed, or null before that.
 */
type Change = {
  readonly command: Command<Reconfigure>;
  readonly base: number;
  readonly members: readonly NodeId[];
  /** New nodes must know all decisions up to this slot before the configuration is proposed. */
  readonly upTo: number;
  readonly sinceMs: number;
  /** When a new node last made progress in catching up. */
  progressMs: number;
  slot: number | null;
};

type Report = { readonly decidedTo: number; readonly heardMs: number; readonly votes: boolean };

export class Membership {
  readonly env: PaxosEnv;
  readonly options: Settings;
  readonly configurations: Configurations;
  readonly learner: Learner;
  readonly acceptor: Acceptor;
  readonly proposer: Proposer;
  readonly quorums: Quorums;
  change: Change | null = null;
  /** The latest report of each future member since the change was requested. */
  reports = new Map<NodeId, Report>();
  /** The version of the configurations to which this process has adapted. */
  appliedVersion: number;

  constructor(
    parts: Pick<Membership, 'env' | 'options' | 'configurations' | 'learner' | 'acceptor' | 'proposer' | 'quorums'>,
  ) {
    this.env = parts.env;
    this.options = parts.options;
    this.configurations = parts.configurations;
    this.learner = parts.learner;
    this.acceptor = parts.acceptor;
    this.proposer = parts.proposer;
    this.quorums = parts.quorums;
    this.appliedVersion = this.configurations.version;
  }

  /** All other members, and nodes that are about to join. */
  get others(): readonly NodeId[] {
    const { members } = this.configurations;
    const add = this.change?.command.op.add ?? [];
    return [...members, ...add.filter((id) => !members.includes(id))].filter((id) => id !== this.env.self);
  }

  get isMember(): boolean {
    return this.configurations.members.includes(this.env.self);
  }

  /** Whether the sender was removed and may not know it: it is no member, and knows fewer decisions than this node. */
  isOutsider(from: NodeId, decidedTo: number): boolean {
    return this.isMember && decidedTo < this.learner.decidedTo && !this.others.includes(from);
  }

  begin(command: Command<Reconfigure>): void {
    const { latest } = this.configurations;
    const members = this.membersAfter(command.op);
    if (this.change !== null || !latest.settled) this.env.reject(command.id, 'busy');
    else if (members === null) this.env.reject(command.id, 'malformed');
    else {
      const upTo = this.learner.decidedTo;
      const nowMs = this.env.now();
      this.change = { command, base: latest.slot, members, upTo, sinceMs: nowMs, progressMs: nowMs, slot: null };
      this.poll(this.change);
      this.proposeIfReady();
    }
  }

  gossip(to: readonly NodeId[], asks: boolean): void {
    const recovering = this.acceptor.recovery !== null;
    if (to.length > 0)
      this.env.send(to, { type: 'gossip', decidedTo: this.learner.decidedTo, asks, ...(recovering && { recovering }) });
  }

  /** Asks the members that stay whether they are up. What was heard before the request may be out of date. */
  poll(change: Change): void {
    if (this.hasLiveQuorum(change, this.env.now() - this.options.timeoutMs[0])) return;
    const { add } = change.command.op;
    this.gossip(
      change.members.filter((id) => id !== this.env.self && !add.includes(id)),
      true,
    );
  }

  /**
   * Whether enough of the future members have reported since `sinceMs` to complete both phases. Without them the change
   * would end the service. New nodes count, because the change waits for each of them anyway.
   */
  hasLiveQuorum({ members, command }: Change, sinceMs: number): boolean {
    if (!this.options.strictReconfigCheck) return true;
    const isLive = (id: NodeId) => {
      const report = this.reports.get(id);
      return (
        id === this.env.self || command.op.add.includes(id) || (report?.votes === true && report.heardMs >= sinceMs)
      );
    };
    return this.quorums.phase1(Infinity, members, isLive) && this.quorums.phase2(Infinity, members, isLive);
  }

  /** Returns null if the change is impossible, also because quorums would not meet in the new configuration. */
  membersAfter({ add, remove }: Reconfigure): readonly NodeId[] | null {
    const { members } = this.configurations.latest;
    const next = [...members.filter((id) => !remove.includes(id)), ...add];
    const leader = permanentLeader(this.options.leader);
    const possible =
      next.length > 0 &&
      add.every((id) => numberOf(id) !== null && !members.includes(id)) &&
      remove.every((id) => members.includes(id)) &&
      quorumProblem(this.options, next.length) === null &&
      (leader === null || next.includes(leader));
    return possible ? next : null;
  }

  /** Called when a node reports how far it knows every slot decided. `votes` is false while it recovers a lost disk. */
  onReport(from: NodeId, decidedTo: number, votes: boolean): void {
    const { change } = this;
    if (change === null || change.slot !== null || !change.members.includes(from)) return;
    const before = this.reports.get(from)?.decidedTo ?? Infinity;
    if (decidedTo > before && before < change.upTo) this.onFetch(from);
    this.reports.set(from, { decidedTo, heardMs: this.env.now(), votes });
    this.proposeIfReady();
  }

  /** Called when a node has fetched values or parts of the state. Over a slow link, joining may take long. */
  onFetch(from: NodeId): void {
    if (this.change?.command.op.add.includes(from) === true) this.change.progressMs = this.env.now();
  }

  /** Proposes the configuration once all new nodes know what was decided when the change was requested. */
  proposeIfReady(): void {
    const { change } = this;
    if (change === null || change.slot !== null || this.proposer.configuration !== null) return;
    if (change.command.op.add.some((id) => (this.reports.get(id)?.decidedTo ?? -1) < change.upTo)) return;
    if (!this.hasLiveQuorum(change, this.env.now() - this.options.timeoutMs[1])) return;
    this.proposer.configuration = { base: change.base, members: change.members, change: change.command };
  }

  /** Notes the slot in which the configuration is proposed. */
  noteChangeSlot(values: readonly Proposal[]): void {
    const { change } = this;
    if (change === null || change.slot !== null) return;
    change.slot = values.find(({ configuration }) => configuration?.change.id === change.command.id)?.slot ?? null;
  }

  tick(): void {
    const { change } = this;
    if (change === null || change.slot !== null) return;
    const longestMs = this.options.timeoutMs[1];
    const nowMs = this.env.now();
    const silent = change.command.op.add.some(
      (id) => nowMs - (this.reports.get(id)?.heardMs ?? change.sinceMs) > SILENT_TIMEOUTS * longestMs,
    );
    const lacksQuorum = nowMs - change.sinceMs > longestMs && !this.hasLiveQuorum(change, nowMs - longestMs);
    if (silent || lacksQuorum) this.giveUpChange('no-quorum');
    else if (nowMs - change.progressMs > SLOW_TIMEOUTS * longestMs) this.giveUpChange('busy');
    else this.poll(change);
  }

  giveUpChange(reason: 'busy' | 'no-quorum' | 'not-leader'): void {
    const { change } = this;
    if (change === null || change.slot !== null) return;
    this.endChange();
    this.env.reject(change.command.id, reason);
  }

  endChange(): void {
    this.change = null;
    this.proposer.configuration = null;
    this.reports.clear();
  }

  /** Rejects the change if another value was decided in its slot. */
  onSlotDecided({ slot, configuration }: Proposal): void {
    const { change } = this;
    if (change === null || change.slot !== slot || configuration?.change.id === change.command.id) return;
    this.endChange();
    this.env.reject(change.command.id, 'busy');
  }

  /** Returns whether decisions have changed the configurations since the last call. */
  adapt(): boolean {
    const { configurations, change } = this;
    if (this.appliedVersion === configurations.version) return false;
    this.appliedVersion = configurations.version;
    const { latest } = configurations;
    if (change !== null && latest.change?.id === change.command.id) this.endChange();
    else if (change !== null && latest.slot !== change.base) {
      // Another change was decided first, so this one would be void.
      this.endChange();
      this.env.reject(change.command.id, 'busy');
    }
    return true;
  }
}
