// Membership changes, as the proposer that was asked carries them out. There is one change at a time:
//
//   joining     new nodes learn what is decided, without a vote
//   proposed    the configuration is proposed like any value, followed by no-ops up to the slot where it applies
//   in force    the proposer asks the new members for promises, and proposes the change's command in their first slot
//   settled     that command is committed: a quorum of the new members has the whole log, so that removed nodes may be
//               shut down
//
// If the proposer fails, the next one finds the unsettled configuration in the log and completes the change.
// So nothing here has to be durable.

import type { Command, NodeId, Reconfigure } from '../../contract.ts';
import type { Configurations } from './configurations.ts';
import type { Learner } from './learner.ts';
import { numberOf } from './messages.ts';
import { type PaxosEnv, permanentLeader, type Settings } from './options.ts';
import type { Proposer } from './proposer.ts';
import { quorumProblem } from './quorums.ts';
import type { Proposal } from './values.ts';

/** A new node that is silent for this many of the longest timeouts is considered dead. */
const SILENT_TIMEOUTS = 4;
/** A new node that has not caught up after this many of the longest timeouts is too slow. */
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
  slot: number | null;
};

export class Membership {
  readonly env: PaxosEnv;
  readonly options: Settings;
  readonly configurations: Configurations;
  readonly learner: Learner;
  readonly proposer: Proposer;
  change: Change | null = null;
  /** How far joining nodes know every slot decided, and when they last reported it. */
  joiners = new Map<NodeId, { readonly decidedTo: number; readonly heardMs: number }>();
  /** The version of the configurations to which this process has adapted. */
  appliedVersion: number;

  constructor(parts: Pick<Membership, 'env' | 'options' | 'configurations' | 'learner' | 'proposer'>) {
    this.env = parts.env;
    this.options = parts.options;
    this.configurations = parts.configurations;
    this.learner = parts.learner;
    this.proposer = parts.proposer;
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
      this.change = { command, base: latest.slot, members, upTo, sinceMs: this.env.now(), slot: null };
      this.proposeIfCaughtUp();
    }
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

  /** Called when a node that is not a member yet reports how far it knows every slot decided. */
  onJoinerProgress(from: NodeId, decidedTo: number): void {
    if (this.change === null || this.change.slot !== null) return;
    if (!this.change.command.op.add.includes(from)) return;
    this.joiners.set(from, { decidedTo, heardMs: this.env.now() });
    this.proposeIfCaughtUp();
  }

  /** Proposes the configuration once all new nodes know what was decided when the change was requested. */
  proposeIfCaughtUp(): void {
    const { change } = this;
    if (change === null || change.slot !== null || this.proposer.configuration !== null) return;
    if (change.command.op.add.some((id) => (this.joiners.get(id)?.decidedTo ?? -1) < change.upTo)) return;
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
      (id) => nowMs - (this.joiners.get(id)?.heardMs ?? change.sinceMs) > SILENT_TIMEOUTS * longestMs,
    );
    if (silent) this.giveUpChange('no-quorum');
    else if (nowMs - change.sinceMs > SLOW_TIMEOUTS * longestMs) this.giveUpChange('busy');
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
    this.joiners.clear();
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
