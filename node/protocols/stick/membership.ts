// Who may join, and who has lost a disk, as the leader of a round sees it. Nothing here is durable: each `hello` says
// it anew.
//
// A membership change takes two entries. The first is the new configuration, which applies at once, together with the
// earlier ones. When it is decided, the current leader proposes the second, the command itself. When that commits, a
// majority of the new members has the whole chain, and removed nodes are no longer needed.

import type { Command, NodeId, Reconfigure } from '../../contract.ts';
import type { Configuration, Return } from './chain.ts';
import { leaderOf } from './leaders.ts';
import type { Hello } from './messages.ts';
import type { Rounds } from './rounds.ts';
import type { State, StickEnv } from './state.ts';

/** A joining node must know everything that was decided this many rounds ago. */
const JOIN_ROUNDS = 4;

export class Membership {
  readonly env: StickEnv;
  readonly state: State;
  readonly rounds: Rounds;
  /** The last decided round that each non-member knows, because it may join. */
  joinerConfirmed = new Map<NodeId, number>();
  /** The numbers of nodes that have lost their disks and have no vote. */
  returning = new Map<NodeId, number>();

  constructor(parts: Pick<Membership, 'env' | 'state' | 'rounds'>) {
    this.env = parts.env;
    this.state = parts.state;
    this.rounds = parts.rounds;
  }

  noteHello(from: NodeId, { round, confirmed, recovery }: Hello): void {
    if (!this.state.members.includes(from)) this.joinerConfirmed.set(from, confirmed.round);
    // An old hello may be from before the node lost its disk once more.
    if (recovery === undefined || round < this.rounds.clockRound - 1) this.returning.delete(from);
    else this.returning.set(from, recovery);
  }

  /** The first node without its disk whose number the chain does not have. */
  returned(): Return | null {
    for (const [node, recovery] of this.returning)
      if (this.state.chain.recoveryOf(node) !== recovery) return { node, recovery };
    return null;
  }

  /** The command of a change whose configuration is decided, if the command is not in the chain yet. */
  changeToFinish(): Command | null {
    const { change, round } = this.state.configurations.newest;
    return change === null || round > this.state.confirmedRef.round || this.state.chain.ids.has(change.id)
      ? null
      : change;
  }

  /** The first possible membership change among the collected commands, unless an earlier change is incomplete. */
  configuration(collected: readonly Command[], maxBytes: number): Configuration | null {
    if (!this.#isSettled()) return null;
    for (const { id, op } of collected) {
      if (op.type !== 'reconfigure' || this.state.chain.ids.has(id) || this.changesNothing(op)) continue;
      const members = this.#membersAfter(op);
      const configuration: Configuration = { members, change: { id, op } };
      if (
        members.length > 0 &&
        this.env.sizeOf(configuration) < maxBytes &&
        op.add.every((node) => this.#isReady(node)) &&
        this.#keepsLeaders(members)
      )
        return configuration;
    }
    return null;
  }

  /**
   * Whether the node is a member, or is alive and has caught up. From the change on, it may be needed for a majority.
   */
  #isReady(node: NodeId): boolean {
    const knows = this.joinerConfirmed.get(node) ?? 0;
    const { chain, confirmed } = this.state;
    return (
      this.state.members.includes(node) ||
      (this.rounds.isHeard(node, this.rounds.round) &&
        knows >= chain.refAt(chain.forgotten).round &&
        chain
          .between(chain.forgotten, confirmed)
          .every(({ round }) => round <= knows || round >= this.rounds.round - JOIN_ROUNDS))
    );
  }

  #membersAfter({ add, remove }: Reconfigure): readonly NodeId[] {
    const { members } = this.state;
    return [...members.filter((id) => !remove.includes(id)), ...add.filter((id) => !members.includes(id))];
  }

  /** Whether a membership change would leave no member. */
  removesEveryMember({ op }: Command): boolean {
    return op.type === 'reconfigure' && op.add.length === 0 && this.state.members.every((id) => op.remove.includes(id));
  }

  /** Whether another command has made this change already. It is then an ordinary entry. */
  changesNothing({ add, remove }: Reconfigure): boolean {
    return (
      this.#isSettled() &&
      add.every((id) => this.state.members.includes(id)) &&
      !remove.some((id) => this.state.members.includes(id))
    );
  }

  #isSettled(): boolean {
    const { change, round } = this.state.configurations.newest;
    return round <= this.state.confirmedRef.round && (change === null || this.state.chain.ids.has(change.id));
  }

  /** The original's rule: a change has to wait unless it "does not change the order of leaders in the near future". */
  #keepsLeaders(members: readonly NodeId[]): boolean {
    const { env } = this;
    const { round } = this.rounds;
    for (let next = round + 1; next <= round + env.options.keepLeaders; next++) {
      if (leaderOf(next, members, (id) => env.address(id)) !== this.rounds.leaderOf(next)) return false;
    }
    return true;
  }
}
