// `literal`, STICK as its original document describes it. It can fork, and the lab shows how.
//
// Message                        | From → to         | Accepted
// forward {round, entries}       | node → leader     | in `round` or the one before, and kept until Phase One
// protoconsensus {round, …}      | leader → others   | in `round`, from its leader
// vote {round, voter}            | node → leader     | in `round`
// consensus {round, …}           | leader → others   | in `round`, from its leader, if it continues the chain
// fetch {round, from}            | node → leader     | in `round`
// catchup {round, consensuses}   | answer to fetch   | in `round`, as far as it continues the chain
//
// State                  | Durable | Meaning
// chain                  | yes     | the consensuses stored here, each with the hash of the one before
// pending                | no      | commands submitted here and not seen confirmed; sent again in each round
// batches.collected      | no      | commands forwarded to this node, by the round that it leads
// proposal, votes        | no      | this node's proposal as the leader of this round, and the votes for it
// votedRound             | no      | the last round in which this node voted
// candidate              | no      | a ProtoConsensus that waits until this node has caught up
//
// Invariants:
// - Until a restart, rounds are entered in ascending order, so a clock that is set back repeats none.
// - A node votes at most once in a round.
// - A consensus is stored only directly after the one that it names.

import type { Command, CommandId, Env, Json, Machine, NodeId, Status } from '../../contract.ts';
import { ENVELOPE_BYTES } from '../../kit/pages.ts';
import { type Fields, listOf } from '../../kit/shape.ts';
import { Batches } from './batches.ts';
import { Chain, type Consensus, consensusOf, type Ref, refOf } from './chain.ts';
import { Leaders } from './leaders.ts';
import { type Forward, type Forwarded, forwardOf, parserOf } from './messages.ts';
import { type Options, type Times, timesOf } from './options.ts';
import { MAX_PENDING } from './sizing.ts';

type Message =
  | { readonly protoconsensus: Consensus }
  | { readonly vote: { readonly round: number; readonly voter: string } }
  | { readonly consensus: Consensus }
  | { readonly forward: Forward }
  | { readonly fetch: { readonly round: number; readonly from: Ref } }
  | { readonly catchup: { readonly round: number; readonly consensuses: readonly Consensus[] } };

const parse = parserOf({
  protoconsensus: consensusOf,
  consensus: consensusOf,
  vote: ({ round, voter }: Fields) => ({ round, voter }),
  forward: forwardOf,
  fetch: ({ round, from }: Fields) => {
    const last = refOf(from);
    return last === null ? null : { round, last };
  },
  catchup: ({ round, consensuses }: Fields) => ({ round, consensuses: listOf(consensuses, consensusOf) ?? [] }),
});

export class Literal implements Machine<Json, Consensus> {
  readonly env: Env<Json, Consensus, Options>;
  readonly others: readonly NodeId[];
  readonly configurations: Status['configurations'];
  readonly batches: Batches;
  readonly times: Times;
  round = 0;
  leader: NodeId | null = null;
  leaders = new Leaders();
  chain = new Chain();
  /**
   * Number of committed consensuses. Every stored consensus is committed, but this node's own only when it is durable.
   */
  committed = 0;
  commitSlot = 0;
  pending = new Map<CommandId, Command>();
  due: 'propose' | 'count' | null = null;
  proposal: Consensus | null = null;
  votes = new Set<NodeId>();
  votedRound = 0;
  candidate: Consensus | null = null;
  /** The end of the chain when this node last sent a fetch in this round. */
  asked: Ref | null = null;

  constructor(env: Env<Json, Consensus, Options>) {
    this.env = env;
    this.others = env.members.filter((id) => id !== env.self);
    this.configurations = [{ slot: 0, members: env.members }];
    this.times = timesOf(env.options);
    this.batches = new Batches(env, this.chain, ENVELOPE_BYTES);
  }

  start(entries: readonly Consensus[]): void {
    for (const consensus of entries) this.chain.append(consensus);
    this.#commit();
    this.#enter();
  }

  timer(name: string): void {
    this.#enter();
    if (name === 'round') this.env.setAlarm('round', (this.round + 1) * this.times.roundMs);
    else if (name === `propose:${this.round}`) this.due = 'propose';
    else if (name === `count:${this.round}`) this.due = 'count';
  }

  /** Acts after the last input of a turn, so that a message that arrives just as a phase begins still counts. */
  turn(): void {
    const { due } = this;
    this.due = null;
    if (due === 'propose') this.#propose();
    else if (due === 'count') this.#count();
  }

  commands(batch: readonly Command[]): void {
    this.#enter();
    const fresh: Command[] = [];
    for (const command of batch) {
      if (this.chain.ids.has(command.id)) continue;
      if (command.op.type === 'reconfigure') this.env.reject(command.id, 'malformed');
      else if (this.pending.size >= MAX_PENDING || !this.batches.fits(command)) this.env.reject(command.id, 'busy');
      else {
        this.pending.set(command.id, command);
        fresh.push(command);
      }
    }
    this.#forward(fresh, this.round + 1);
  }

  message(from: NodeId, json: Json): void {
    this.#enter();
    if (from === this.env.self) {
      this.#commit();
      return;
    }
    const message = parse(json);
    if (message === null) return;
    const { type, body } = message;
    if (type !== 'forward' && body.round !== this.round) return;
    switch (type) {
      case 'forward':
        return this.#forwarded(body);
      case 'protoconsensus':
        if (!this.#isFromLeader(from, body)) return;
        this.candidate = body;
        return this.#vote();
      case 'vote':
        if (body.voter === this.env.address(from)) this.votes.add(from);
        return;
      case 'consensus':
        if (this.#isFromLeader(from, body)) this.#consensus(body);
        return;
      case 'fetch':
        return this.#answerFetch(from, body.last);
      case 'catchup':
        return this.#receiveCatchup(body.consensuses);
    }
  }

  status(): Status {
    const { leader, round, commitSlot, configurations } = this;
    return {
      role: leader === this.env.self ? 'leader' : 'follower',
      leader,
      epoch: round,
      lastSlot: this.chain.slots,
      commitSlot,
      configurations,
    };
  }

  /**
   * Called at every input. After the clock was set back, the node stays in its round until the clock reaches it again.
   */
  #enter(): void {
    const { env, times } = this;
    const round = Math.floor(env.wallClock() / times.roundMs);
    if (round <= this.round) return;
    this.round = round;
    this.leader = this.#leaderOf(round);
    this.due = null;
    this.proposal = null;
    this.candidate = null;
    this.votes.clear();
    this.asked = null;
    this.batches.forgetBefore(round);
    env.setAlarm('round', (round + 1) * times.roundMs);
    if (this.leader === env.self) env.setAlarm(`propose:${round}`, round * times.roundMs + times.slackMs);
    this.#forward(this.batches.of(this.pending.values()), round);
  }

  /** Sends commands to the leader of the first round, from `fromRound` on, that they can reach before its Phase One. */
  #forward(entries: readonly Command[], fromRound: number): void {
    if (entries.length === 0) return;
    const round = this.batches.reachable(fromRound, Infinity, (each) => this.#leaderOf(each));
    const leader = this.#leaderOf(round);
    this.batches.handOver(leader, round, entries, (batch) =>
      this.#send(leader, { forward: { round, last_consensus: this.chain.head, log_entries: batch } }),
    );
  }

  #forwarded({ round, commands }: Forwarded): void {
    if (round !== this.round && round !== this.round + 1) return;
    if (this.#leaderOf(round) !== this.env.self) return;
    const fresh = commands.filter(({ id }) => !this.chain.ids.has(id));
    this.batches.collect(round, fresh);
  }

  /** Phase One. Without entries there is no consensus in this round. */
  #propose(): void {
    const { env, round, times } = this;
    const entries = this.batches.proposed(this.batches.take(round));
    if (entries.length === 0 || this.votedRound === round) return;
    this.proposal = { round, leader: env.address(env.self), last_consensus: this.chain.head, log_entries: entries };
    this.votedRound = round;
    this.votes.add(env.self);
    for (const [index, command] of entries.entries())
      env.place(command.id, { epoch: round, slot: this.chain.slots + 1 + index });
    this.#send(this.others, { protoconsensus: this.proposal });
    env.setAlarm(`count:${round}`, round * times.roundMs + times.countMs);
  }

  /** Votes for the candidate if it continues this node's chain. If this node is behind, it catches up first. */
  #vote(): void {
    const { candidate, env, leader } = this;
    if (candidate === null || leader === null || this.votedRound === this.round) return;
    if (!this.chain.continuedBy(candidate)) {
      this.#catchUp(candidate.last_consensus);
      return;
    }
    this.votedRound = this.round;
    this.#send(leader, { vote: { round: this.round, voter: env.address(env.self) } });
  }

  /**
   * Phase Two. The Consensus leaves, and commits here, once it is durable: no client gets a confirmation before that.
   */
  #count(): void {
    const { env, proposal } = this;
    if (proposal === null || !this.chain.continuedBy(proposal)) return;
    if (this.votes.size <= env.members.length / 2) {
      env.trace('no majority', { round: proposal.round, votes: this.votes.size });
      return;
    }
    this.proposal = null;
    this.#store(proposal);
    this.#send([...this.others, env.self], { consensus: proposal });
  }

  #consensus(consensus: Consensus): void {
    if (this.chain.continuedBy(consensus)) {
      this.#store(consensus);
      this.#commit();
    } else this.#catchUp(consensus.last_consensus);
  }

  #store(consensus: Consensus): void {
    this.env.persist(consensus);
    this.chain.append(consensus);
  }

  /**
   * Commits everything that is stored. The original has no undo, so a node that stored a consensus which the majority
   * does not continue never leaves it.
   */
  #commit(): void {
    for (const { round, log_entries: entries } of this.chain.consensuses.slice(this.committed)) {
      for (const command of entries) {
        this.pending.delete(command.id);
        this.env.commit(command, { epoch: round, slot: ++this.commitSlot });
      }
    }
    this.committed = this.chain.consensuses.length;
  }

  /**
   * Asks the leader of this round, once for each end of the chain. If the answer is lost, the next round asks again.
   */
  #catchUp(newer: Ref): void {
    const { leader, round } = this;
    const { head } = this.chain;
    if (leader === null || newer.round <= head.round || this.asked === head) return;
    this.asked = head;
    this.#send(leader, { fetch: { round, from: head } });
  }

  /** Answers with as many following consensuses as one message holds, or not at all if `from` is not in this chain. */
  #answerFetch(from: NodeId, last: Ref): void {
    const consensuses: Consensus[] = [];
    let bytes = 0;
    for (const consensus of this.chain.after(last, this.committed)) {
      bytes += this.env.sizeOf(consensus) + 1;
      if (bytes > this.env.maxMessageBytes - ENVELOPE_BYTES / 4) break;
      consensuses.push(consensus);
    }
    if (consensuses.length > 0) this.#send(from, { catchup: { round: this.round, consensuses } });
  }

  #receiveCatchup(consensuses: readonly Consensus[]): void {
    const before = this.chain.head;
    for (const consensus of consensuses) {
      if (this.chain.continuedBy(consensus)) this.#store(consensus);
    }
    if (this.chain.head === before) return;
    this.#commit();
    this.#vote();
  }

  #isFromLeader(from: NodeId, { leader }: Consensus): boolean {
    return from === this.leader && leader === this.env.address(from);
  }

  #send(to: NodeId | readonly NodeId[], message: Message): void {
    this.env.send(to, message);
  }

  #leaderOf(round: number): NodeId {
    return this.leaders.of(round, this.env.members, (id) => this.env.address(id));
  }
}
