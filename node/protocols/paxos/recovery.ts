// The recovery of a node that returns with an empty disk. It has forgotten its promises and acceptances, so it must not
// vote again before no quorum can depend on them:
//
//   1  The node draws a number, writes it down, and sends it to the proposer. It promises and accepts nothing.
//   2  The proposer puts a no-op, marked with the node, into a slot after all that it has proposed.
//   3  A phase-2 quorum accepts this no-op in the proposer's own ballot, without the node. Every slot that was decided
//      with the help of its lost votes comes before.
//   4  When the node knows all slots up to there decided, it promises that ballot, and votes again.
//
// The node may have promised a higher ballot, whose proposer still asks the others. That proposer meets the marked
// no-op in some promise. It then begins a new ballot, because it may count a promise that was forgotten.
//
// If too many nodes have lost their disks for a phase-2 quorum, there is no service.

import type { NodeId } from '../../contract.ts';
import type { Acceptor } from './acceptor.ts';
import type { Compaction } from './compaction.ts';
import type { Learner } from './learner.ts';
import type { Recovered, Recovering } from './messages.ts';
import type { PaxosEnv } from './options.ts';
import type { Proposer } from './proposer.ts';
import type { Proposal } from './values.ts';

const NUMBERS = 2 ** 32;
/** Without a leader, a node asks each other one for so many periods. */
const PERIODS_PER_HELPER = 10;

/** The no-op for a node: where it was proposed, and whether it was accepted by a quorum in that ballot. */
type Return = { readonly recovery: number; readonly ballot: number; readonly slot: number | null; chosen: boolean };

export class Recovery {
  readonly env: PaxosEnv;
  readonly learner: Learner;
  readonly acceptor: Acceptor;
  readonly proposer: Proposer;
  readonly compaction: Compaction;
  returns = new Map<NodeId, Return>();
  /** What the node itself waits for. */
  recovered: Recovered | null = null;
  periodsWithoutVote = 0;

  constructor(parts: Pick<Recovery, 'env' | 'learner' | 'acceptor' | 'proposer' | 'compaction'>) {
    this.env = parts.env;
    this.learner = parts.learner;
    this.acceptor = parts.acceptor;
    this.proposer = parts.proposer;
    this.compaction = parts.compaction;
  }

  // The node

  begin(): void {
    const recovery = Math.floor(this.env.random() * NUMBERS);
    this.acceptor.recovery = recovery;
    this.env.persist({ type: 'recovery', recovery });
  }

  /** Called once per period. `helpers` are asked in turn. */
  askForVote(helpers: readonly (NodeId | null)[]): void {
    const { recovery } = this.acceptor;
    if (recovery === null) return;
    const to = helpers[Math.floor(this.periodsWithoutVote++ / PERIODS_PER_HELPER) % helpers.length];
    if (to !== undefined && to !== null && to !== this.env.self)
      this.env.send(to, { type: 'recovering', recovery, decidedTo: this.learner.decidedTo });
  }

  onRecovered(message: Recovered): void {
    if (message.recovery === this.acceptor.recovery) this.recovered = message;
  }

  /** The rewritten log has the promise, and ends the recovery in the same write. */
  end(): void {
    if (this.recovered === null || this.learner.decidedTo < this.recovered.slot) return;
    this.acceptor.promised = Math.max(this.acceptor.promised, this.recovered.ballot);
    this.acceptor.recovery = null;
    this.recovered = null;
    const { state, at } = this.env.snapshot();
    this.env.checkpoint(this.compaction.shortLog(state, at));
  }

  // The proposer

  onRecovering(from: NodeId, { recovery }: Recovering, mayCampaign: boolean): void {
    const { ballot, phase, returning } = this.proposer;
    const known = this.returns.get(from);
    if (known?.recovery === recovery && known.chosen) this.tellRecovered(from, known);
    else if (phase !== 'established' && !mayCampaign) return;
    else if (known?.recovery !== recovery || known.ballot !== ballot) {
      this.returns.set(from, { recovery, ballot, slot: null, chosen: false });
      if (!returning.includes(from)) returning.push(from);
    }
  }

  noteReturnSlots(values: readonly Proposal[]): void {
    const { ballot } = this.proposer;
    for (const { slot, epoch, returned } of values) {
      const known = returned === undefined || epoch !== ballot ? undefined : this.returns.get(returned);
      if (known !== undefined && returned !== undefined) this.returns.set(returned, { ...known, ballot, slot });
    }
  }

  /** Called with the values that a phase-2 quorum has accepted in this node's ballot. */
  noteReturnsChosen(values: readonly Proposal[]): void {
    for (const { slot, returned } of values) {
      const known = returned === undefined ? undefined : this.returns.get(returned);
      if (returned === undefined || known === undefined || known.slot !== slot) continue;
      known.chosen = true;
      this.tellRecovered(returned, known);
    }
  }

  tellRecovered(node: NodeId, { recovery, ballot, slot }: Return): void {
    if (slot !== null) this.env.send(node, { type: 'recovered', recovery, ballot, slot });
  }

  /** Whether a promise of this ballot may come from a node that has forgotten it since. */
  get mayCountForgotten(): boolean {
    return this.learner.returns.size > this.proposer.returnsAtBegin;
  }
}
