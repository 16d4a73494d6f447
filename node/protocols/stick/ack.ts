// `ack`, a repaired variant of STICK. A round is a ballot of Paxos: protoconsensus and vote are phase 1, consensus and
// ack are phase 2.
//
// Message                          | From → to       | Meaning
// hello, forward, fetch, catchup   |                 | as in report.ts
// protoconsensus {round, …}        | leader → all    | the leader has durably promised its ballot
// vote {round, voter, hash}        | node → leader   | the sender has durably promised to store no lower ballot
// refusal {round, accepted}        | node → leader   | the leader's chain is behind the sender's
// consensus {round, …}             | leader → all    | a majority has voted; it is not decided yet
// ack {round, voter, hash}         | node → leader   | the sender has durably stored the Consensus with its chain
// confirmation {round, hash}       | leader → all    | a majority has stored it: it is decided. May be lost
//
// State besides state.ts  | Durable | Meaning
// candidate               | no      | a ProtoConsensus that waits for an earlier one, or for a majority to be heard
// publication             | no      | a Consensus that waits for an earlier one
// open                    | no      | this node's own ProtoConsensus with its votes and acks, until decided or replaced
//
// Invariants:
// - promised ≥ stored, and neither ever falls, also across restarts.
// - A node votes once in a ballot, and never for a chain that is behind its own.
// - It stores no Consensus below its promise, and promises the Consensus's ballot in the same write.
// - Only acks for the round itself decide it.

import type { NodeId } from '../../contract.ts';
import type { CatchUp } from './catch-up.ts';
import { type Consensus, refTo } from './chain.ts';
import { haveMajorities, unionOf } from './configurations.ts';
import type { Entries } from './entries.ts';
import { isBelow, later, type Received, type Waiting } from './messages.ts';
import type { Rounds } from './rounds.ts';
import type { State, StickEnv } from './state.ts';

type Members = readonly { readonly members: readonly NodeId[] }[];
type Open = {
  readonly proposal: Consensus;
  readonly hash: string;
  published: boolean;
  /** Configurations that must vote: those in force at the parent, and those in force with the proposal itself. */
  readonly before: Members;
  readonly joint: Members;
  readonly votes: Set<NodeId>;
  readonly acks: Set<NodeId>;
};

export class Ack {
  readonly env: StickEnv;
  readonly state: State;
  readonly rounds: Rounds;
  readonly catchUp: CatchUp;
  readonly entries: Entries;
  candidate: Waiting | null = null;
  publication: Waiting | null = null;
  open: Open | null = null;

  constructor(parts: Pick<Ack, 'env' | 'state' | 'rounds' | 'catchUp' | 'entries'>) {
    this.env = parts.env;
    this.state = parts.state;
    this.rounds = parts.rounds;
    this.catchUp = parts.catchUp;
    this.entries = parts.entries;
  }

  notePresence(from: NodeId, { type, body }: Received): void {
    if (type === 'protoconsensus') this.rounds.noteHeard(from, body.round);
  }

  message(from: NodeId, { type, body }: Received): void {
    switch (type) {
      case 'protoconsensus':
        if (body.leader === this.env.address(from)) this.candidate = later(this.candidate, from, body);
        return;
      case 'consensus':
        if (body.leader !== this.env.address(from)) return;
        this.publication = later(this.publication, from, body);
        return this.catchUp.keepOrphan(body);
      case 'vote':
        if (body.hash === this.open?.hash && !this.open.published) this.open.votes.add(from);
        return;
      case 'ack':
        if (body.hash === this.open?.hash) this.open.acks.add(from);
        return;
      case 'refusal':
        if (isBelow(this.state.head, body.accepted)) this.catchUp.fetch(from, body.accepted);
        return;
      case 'confirmation':
        return this.catchUp.learnDecided(from, body);
      default:
    }
  }

  /** Acts after the last input of a turn, so that a message that arrives just as a phase begins still counts. */
  turn(): void {
    this.#store();
    this.#vote();
    if (this.rounds.phaseOne === this.rounds.round) this.#propose();
    this.#publish();
    this.#confirm();
  }

  /**
   * Phase One. A node proposes nothing in a round that it has promised already, nor in one in which it proposed before
   * a restart.
   */
  #propose(): void {
    const { env } = this;
    const { round } = this.rounds;
    const { roundMs, countMs } = this.state.times;
    this.rounds.endPhaseOne();
    if (
      !this.state.hasVote ||
      round <= this.state.promised.round ||
      round <= this.state.lastProposed ||
      this.rounds.leaderOf(round) !== env.self
    )
      return;
    if (env.wallClock() > round * roundMs + countMs) return;
    const proposal = this.entries.proposal();
    if (proposal === null) return;
    const { hash } = refTo(proposal);
    const { configuration } = proposal;
    const joint: Members = configuration === undefined ? this.state.inForce : [...this.state.inForce, configuration];
    const before = this.state.activeConfigurations;
    this.open = { proposal, hash, published: false, before, joint, votes: new Set(), acks: new Set() };
    this.state.promise(proposal);
    this.state.lastProposed = round;
    this.state.persist({ proposed: round });
    // The leader votes by a message to itself, which arrives when its promise is durable.
    this.state.send(this.#receivers(this.open), { protoconsensus: proposal });
    this.state.send(env.self, { vote: { round, voter: env.address(env.self), hash } });
    this.rounds.awaitPhaseTwo();
  }

  #receivers({ before, joint }: Open): readonly NodeId[] {
    return unionOf([...before, ...joint]).filter((id) => id !== this.env.self);
  }

  /** Votes if the proposal continues this chain. If the leader's chain is ahead, this node fetches it first. */
  #vote(): void {
    const { candidate, env } = this;
    const { head } = this.state;
    if (candidate === null || !this.state.hasVote || !this.rounds.hasHeardMajority(candidate.proto.round)) return;
    const { from, proto, hash } = candidate;
    const parent = proto.last_consensus;
    if (isBelow(this.state.promised, proto) && parent.round > head.round) {
      this.catchUp.fetch(from, parent);
      return;
    }
    this.candidate = null;
    if (!isBelow(this.state.promised, proto)) return;
    if (parent.hash !== head.hash) {
      this.state.send(from, { refusal: { round: proto.round, accepted: head } });
      return;
    }
    this.state.promise(proto);
    this.state.persist({});
    this.state.send(from, { vote: { round: proto.round, voter: env.address(env.self), hash } });
  }

  /** Phase Two. The Consensus may leave before it is durable here, because the leader's ballot is already durable. */
  #publish(): void {
    const { env, open } = this;
    if (open === null || open.published || !this.rounds.mayCount(open.proposal.round)) return;
    if (!haveMajorities([...open.before, ...open.joint], (id) => open.votes.has(id))) return;
    open.published = true;
    open.votes.clear();
    env.sendBeforeDurable(this.#receivers(open), { consensus: open.proposal });
    this.publication = later(this.publication, env.self, open.proposal);
    this.#store();
  }

  #store(): void {
    const { publication, env } = this;
    if (publication === null) return;
    const { from, proto, hash } = publication;
    if (isBelow(proto, this.state.promised)) {
      this.publication = null;
      return;
    }
    const outcome = this.catchUp.adopt(publication);
    if (outcome !== 'missing') this.publication = null;
    if (outcome === 'stored' && this.state.hasVote)
      this.state.send(from, { ack: { round: proto.round, voter: env.address(env.self), hash } });
  }

  #confirm(): void {
    const { env, open } = this;
    const { chain } = this.state;
    if (open === null || !haveMajorities(open.joint, (id) => open.acks.has(id))) return;
    this.open = null;
    const length = chain.lengths.get(open.hash);
    if (length !== undefined) this.state.confirmTo(length);
    env.sendBeforeDurable(this.#receivers(open), { confirmation: { round: open.proposal.round, hash: open.hash } });
  }
}
