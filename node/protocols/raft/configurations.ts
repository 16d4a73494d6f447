// The members of the cluster, as the log defines them (paper §6, dissertation §4). A configuration is a log entry and
// applies as soon as it is appended, committed or not. A change goes through the joint configuration C_old,new, which
// needs a majority of the old and of the new members, both for elections and for commits; or through configurations
// that differ by one member, whose majorities overlap anyway (§4.1). Truncating the log restores the configuration
// before it. Learners receive the log and have no vote.

import type { Command, NodeId } from '../../contract.ts';
import { majorityOf, quorumSlot } from '../../kit/quorum.ts';

export type Membership = { readonly members: readonly NodeId[]; readonly learners?: readonly NodeId[] };
/**
 * A configuration with `change` is followed by another one. `change` is the command that the last one will carry: the
 * client gets its answer when that commits.
 */
export type Configuration = Membership & {
  /** Makes it C_old,new: `members` are the new ones. */
  readonly old?: readonly NodeId[];
  /** Where a change of one member after the other leads. */
  readonly goal?: Membership;
  readonly change?: Command;
};
export type LoggedConfiguration = { readonly slot: number; readonly configuration: Configuration };
type InForce = Membership & { readonly slot: number };

export class Configurations {
  /** Oldest first. The one at slot 0 is what the server was started with. */
  all: LoggedConfiguration[] = [];
  current: readonly InForce[] = [];

  /** `members` is null for a server that joins: it belongs to no configuration until the log contains one with it. */
  constructor(members: readonly NodeId[] | null) {
    if (members !== null) this.append(0, { members });
  }

  get latest(): LoggedConfiguration | null {
    return this.all.at(-1) ?? null;
  }

  append(slot: number, configuration: Configuration): void {
    this.all.push({ slot, configuration });
    this.current = this.inForceAt(this.all.length - 1);
  }

  /** Returns whether this removed a configuration. */
  truncate(from: number): boolean {
    const before = this.all.length;
    while (this.latest !== null && this.latest.slot >= from) this.all.pop();
    this.current = this.inForceAt(this.all.length - 1);
    return this.all.length < before;
  }

  /** The configurations that a snapshot of the state after this slot has to contain. */
  neededAt(slot: number): readonly LoggedConfiguration[] {
    const before = this.all.filter((logged) => logged.slot <= slot);
    return before.slice(before.at(-1)?.configuration.old === undefined ? -1 : -2);
  }

  /** Takes those of a snapshot for all up to its slot. */
  replaceUpTo(slot: number, configurations: readonly LoggedConfiguration[]): void {
    this.all = [...configurations, ...this.all.filter((logged) => logged.slot > slot)];
    this.current = this.inForceAt(this.all.length - 1);
  }

  /** One configuration, or two while a joint one is in force. `position` counts in `all`. */
  inForceAt(position: number): readonly InForce[] {
    const logged = this.all[position];
    if (logged === undefined) return [];
    const {
      slot,
      configuration: { members, learners = [], old },
    } = logged;
    const newest = { slot, members, ...(learners.length === 0 ? {} : { learners }) };
    return old === undefined ? [newest] : [{ slot: this.all[position - 1]?.slot ?? 0, members: old }, newest];
  }

  /** Whether this server has a vote in every configuration in force. */
  isVoter(id: NodeId): boolean {
    return this.current.length > 0 && this.current.every(({ members }) => members.includes(id));
  }

  /** Whether this server has a vote in any configuration in force. */
  includes(id: NodeId): boolean {
    return this.current.some(({ members }) => members.includes(id));
  }

  /** Servers that are about to leave still receive entries until C_new is committed. */
  membersAndLeaving(commitIndex: number): readonly NodeId[] {
    return membersOf(this.relevant(commitIndex));
  }

  /** Everybody who receives entries. */
  receivers(commitIndex: number): readonly NodeId[] {
    const relevant = this.relevant(commitIndex);
    return [...new Set([...membersOf(relevant), ...relevant.flatMap(({ learners = [] }) => learners)])];
  }

  relevant(commitIndex: number): readonly InForce[] {
    const leaving = (this.latest?.slot ?? 0) > commitIndex ? this.inForceAt(this.all.length - 2) : [];
    return [...this.current, ...leaving];
  }

  /**
   * A leader that C_new removes may be the only server that has C_new. It therefore stands for election until C_new is
   * committed.
   */
  mayCampaign(id: NodeId, commitIndex: number): boolean {
    return this.membersAndLeaving(commitIndex).includes(id);
  }

  /** Whether the servers for which `has` is true are a majority of each configuration in force. */
  hasQuorum(has: (id: NodeId) => boolean): boolean {
    return (
      this.current.length > 0 &&
      this.current.every(({ members }) => members.filter(has).length >= majorityOf(members.length))
    );
  }

  /** The highest index that a majority of each configuration in force has stored. */
  quorumSlot(heldBy: (id: NodeId) => number): number {
    const slots = this.current.map(({ members }) => quorumSlot(members.map(heldBy), majorityOf(members.length)));
    return slots.length === 0 ? 0 : Math.min(...slots);
  }
}

function membersOf(configurations: readonly Membership[]): readonly NodeId[] {
  return [...new Set(configurations.flatMap(({ members }) => members))];
}
