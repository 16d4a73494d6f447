// The members of the cluster, as the chain of consensuses defines them. A configuration applies from the ProtoConsensus
// that contains it. It replaces the earlier ones only when it is known to be confirmed. The simpler rule "use the
// configuration confirmed some rounds ago" forks, because a node that missed the confirmation would lead with the old
// one.

import type { Command, NodeId, Reconfigure } from '../../contract.ts';
import { majorityOf } from '../../kit/quorum.ts';
import { type Consensus, slotsOf } from './chain.ts';

/** `round` is that of the consensus containing the configuration. Rounds rise along a chain. */
export type ChainConfiguration = {
  readonly round: number;
  readonly slot: number;
  readonly members: readonly NodeId[];
  readonly change: Command<Reconfigure> | null;
};

export class Configurations {
  /**
   * Oldest first. The first is what the cluster was started with. A change makes a new array, so callers may keep the
   * old one.
   */
  all: readonly ChainConfiguration[];

  constructor(members: readonly NodeId[]) {
    this.all = [{ round: 0, slot: 0, members, change: null }];
  }

  get newest(): ChainConfiguration {
    return this.all.at(-1) as ChainConfiguration;
  }

  /** `slots` is the number of slots in the chain, including this consensus. */
  append(consensus: Consensus, slots: number): void {
    const { configuration, round } = consensus;
    if (configuration === undefined) return;
    this.all = [
      ...this.all,
      { round, slot: slots - slotsOf(consensus) + 1, members: configuration.members, change: configuration.change },
    ];
  }

  /** Removes those after this round. */
  truncate(round: number): void {
    if (this.newest.round > round) this.all = this.all.filter((each) => each.round <= round);
  }

  /**
   * The configuration in force in the round up to which the chain is confirmed, and every later one up to `round`. Each
   * of them needs its own majority.
   */
  inForce(confirmed: number, round: number): readonly ChainConfiguration[] {
    if (this.all.length === 1) return this.all;
    const first = this.all.findLastIndex((each) => each.round <= confirmed);
    return this.all.slice(Math.max(0, first)).filter((each) => each.round <= Math.max(round, confirmed));
  }
}

/** Whether the nodes for which `has` is true are a majority of each configuration. */
export function haveMajorities(
  configurations: readonly { readonly members: readonly NodeId[] }[],
  has: (id: NodeId) => boolean,
): boolean {
  return configurations.every(({ members }) => members.filter(has).length >= majorityOf(members.length));
}

/** The members of all these configurations. */
export function unionOf(configurations: readonly { readonly members: readonly NodeId[] }[]): readonly NodeId[] {
  return configurations.length === 1
    ? configurations[0]!.members
    : [...new Set(configurations.flatMap(({ members }) => members))];
}
