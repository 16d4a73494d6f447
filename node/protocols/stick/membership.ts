// Who may join, and who has lost a disk, as the leader of a round sees it. Nothing here is durable: each `hello` says
// it anew.
//
// A membership change takes two entries. The first is the new configuration, which applies at once, together with the
// earlier ones. When it is decided, the current leader proposes the second, the command itself. When that commits, a
// majority of the new members has the whole chain, and removed nodes are no longer needed.
//
// With `strictReconfigCheck`, a change needs a live majority of the new members. A forwarded change can no longer be
// refused, so the node that the client asked checks first. It does not hear every node in every round, and pings them.

import type { Command, CommandId, NodeId, Reconfigure } from '../../contract.ts';
import type { Configuration, Return } from './chain.ts';
import { haveMajorities } from './configurations.ts';
import { leaderOf } from './leaders.ts';
import type { Hello } from './messages.ts';
import type { Rounds } from './rounds.ts';
import type { State, StickEnv } from './state.ts';

/** A joining node must know everything that was decided this many rounds ago. */
const JOIN_ROUNDS = 4;
/** A change is refused after the pings of this many rounds, and no sooner than this: pings may be lost or late. */
const CHECK_ROUNDS = 3;
const CHECK_MS = 200;

export class Membership {
  readonly env: StickEnv;
  readonly state: State;
  readonly rounds: Rounds;
  /** The last decided round that each non-member knows, because it may join. */
  joinerConfirmed = new Map<NodeId, number>();
  /** The numbers of nodes that have lost their disks and have no vote. */
  returning = new Map<NodeId, number>();
  /** Changes of this node's clients that wait for answers to pings, and for how many more rounds. */
  checked = new Map<CommandId, { readonly command: Command<Reconfigure>; roundsLeft: number }>();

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
        this.#hasLiveMajority(op) &&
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

  /** Added nodes count as live, because the leader waits until they are. */
  #hasLiveMajority(op: Reconfigure): boolean {
    if (!this.env.options.strictReconfigCheck) return true;
    const { clockRound } = this.rounds;
    const isLive = (id: NodeId) =>
      id === this.env.self
        ? this.state.hasVote
        : !this.state.members.includes(id) || (this.rounds.isHeard(id, clockRound) && !this.returning.has(id));
    return haveMajorities([{ members: this.#membersAfter(op) }], isLive);
  }

  /** A change that has begun can no longer be refused. */
  #mayPass({ id, op }: Command<Reconfigure>): boolean {
    const { chain, pending, configurations } = this.state;
    const hasBegun = pending.has(id) || chain.ids.has(id) || configurations.newest.change?.id === id;
    return hasBegun || this.changesNothing(op) || this.#hasLiveMajority(op);
  }

  /** Returns whether a client's command has to wait for the answers to pings. */
  holds({ id, op }: Command): boolean {
    if (this.checked.has(id)) return true;
    if (op.type !== 'reconfigure' || this.#mayPass({ id, op })) return false;
    const roundsLeft = Math.max(CHECK_ROUNDS, Math.ceil(CHECK_MS / this.state.times.roundMs));
    this.checked.set(id, { command: { id, op }, roundsLeft });
    this.#ping();
    return true;
  }

  /** Removes the held changes that may pass now, and returns those that are not decided yet. */
  takeApproved(): readonly Command[] {
    const { chain, confirmed } = this.state;
    const approved = [...this.checked.values()].map(({ command }) => command).filter((each) => this.#mayPass(each));
    for (const { id } of approved) this.checked.delete(id);
    return approved.filter(({ id }) => !chain.changes.some((change) => change.id === id && change.length <= confirmed));
  }

  onClockRound(): void {
    for (const [id, check] of this.checked) {
      if (--check.roundsLeft > 0) continue;
      this.checked.delete(id);
      this.env.reject(id, 'no-quorum');
    }
    if (this.checked.size > 0) this.#ping();
  }

  #ping(): void {
    this.env.sendBeforeDurable(this.state.others, { ping: { round: this.rounds.clockRound } });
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
