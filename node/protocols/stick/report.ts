// `report`, the repaired variant of STICK with three message delays. It is Paxos with rounds as ballots, and with the
// end of the chain as the value.
//
// Message                         | From → to       | Meaning
// report {round, accepted}        | node → leader   | the sender has durably promised to vote for no lower ballot
// idle {round, confirmed}         | leader → all    | the leader could propose, but has nothing to propose
// hello {round, confirmed}        | node → all      | the sender cannot report, or heard of no majority in time
// forward {round, entries}        | node → leader   | commands for this round or one of the next two
// protoconsensus {round, …}       | leader → all    | the leader has durably accepted it
// vote {round, voter, hash}       | node → leader   | the sender has durably accepted it, with its whole chain
// consensus {round, …}            | leader → all    | it is decided. May be lost
// confirmation {round, hash}      | leader → all    | the same for a large one, which is not worth sending twice
// fetch {from, to}, catchup {…}   | node ↔ node     | missing consensuses, at any time
//
// State besides state.ts | Durable | Meaning
// reports                | no      | for each round that this node may lead: who has reported, and the highest ballot
//                        |         | that they have accepted. Null after this node has proposed
// candidate              | no      | a ProtoConsensus that waits for an earlier one, or for a majority to be heard
// open                   | no      | this node's own ProtoConsensus and its votes, until decided or replaced
//
// Invariants:
// - promised ≥ accepted, and neither ever falls, also across restarts.
// - A node votes only for a ProtoConsensus that it has with its whole chain, and for only one hash in a ballot.
// - A leader continues the highest accepted ProtoConsensus that a majority of each configuration in force reports, and
//   never a lower one. So every later proposal continues what is decided.

import type { NodeId } from '../../contract.ts';
import type { CatchUp } from './catch-up.ts';
import { type Consensus, refTo } from './chain.ts';
import { type ChainConfiguration, haveMajorities, unionOf } from './configurations.ts';
import { EARLY_ROUNDS, type Entries } from './entries.ts';
import { type Accepted, type Head, isBelow, later, type Received, type Waiting } from './messages.ts';
import { longestDelayMs } from './options.ts';
import type { Rounds } from './rounds.ts';
import { SMALL_BYTES } from './sizing.ts';
import type { State, StickEnv } from './state.ts';

/** Message delays of a proposal, its votes and the Consensus. */
const TRIPS = 3;

/** `by` is sorted, so that the explorer does not take another order of arrival for another state. */
type Reports = {
  readonly highest: Head;
  readonly by: readonly NodeId[];
  /** The numbers of reporters that had lost their disks. */
  readonly recoveries: { readonly [node: NodeId]: number };
};
type Open = {
  readonly round: number;
  readonly hash: string;
  readonly joint: readonly ChainConfiguration[];
  readonly votes: Set<NodeId>;
};

export class Report {
  readonly env: StickEnv;
  readonly state: State;
  readonly rounds: Rounds;
  readonly catchUp: CatchUp;
  readonly entries: Entries;
  reports = new Map<number, Reports | null>();
  candidate: Waiting | null = null;
  open: Open | null = null;
  /** The last round reported for since the start. This node proposes only in that round. */
  reported = 0;

  constructor(parts: Pick<Report, 'env' | 'state' | 'rounds' | 'catchUp' | 'entries'>) {
    this.env = parts.env;
    this.state = parts.state;
    this.rounds = parts.rounds;
    this.catchUp = parts.catchUp;
    this.entries = parts.entries;
  }

  notePresence(from: NodeId, { type, body }: Received): void {
    if (type === 'report' || type === 'protoconsensus') this.rounds.noteHeard(from, body.round);
    if (type === 'idle' || type === 'protoconsensus') this.rounds.noteMajority(body.round);
  }

  message(from: NodeId, { type, body }: Received): void {
    switch (type) {
      case 'idle':
        return this.catchUp.learnDecided(from, body.confirmed);
      case 'report':
        return this.#reported(from, body);
      case 'protoconsensus':
        if (body.leader !== this.env.address(from)) return;
        this.candidate = later(this.candidate, from, body);
        return this.catchUp.keepOrphan(body);
      case 'vote':
        if (body.hash === this.open?.hash) this.open.votes.add(from);
        return;
      case 'consensus':
        return this.#published(from, body);
      case 'confirmation':
        return this.catchUp.learnDecided(from, body);
      default:
    }
  }

  /** Acts after the last input of a turn, so that a message that arrives just as a phase begins still counts. */
  turn(): void {
    this.#vote();
    if (this.rounds.phaseOne === this.rounds.round) this.#propose();
    this.#count();
  }

  /** Phase Zero. A node does not report for a round up to its promise, which also holds after a restart. */
  onRoundEntered(): void {
    const { env } = this;
    const { leader, round } = this.rounds;
    if (leader === null || round <= this.state.promised.round || !this.state.hasVote) return;
    this.state.promiseDurably({ round, leader: env.address(leader) });
    this.reported = round;
    const recovery = this.state.recovery === null ? {} : { recovery: this.state.recovery.number };
    this.state.send(leader, { report: { round, accepted: this.state.head, ...recovery } });
    env.setAlarm('hello', round * this.state.times.roundMs + this.state.times.countMs);
  }

  forgetBefore(round: number): void {
    for (const old of this.reports.keys()) if (old < round) this.reports.delete(old);
  }

  #reported(from: NodeId, report: Accepted): void {
    if (report.round < this.rounds.clockRound || report.round > this.rounds.clockRound + EARLY_ROUNDS) return;
    const before = this.reports.get(report.round);
    if (before !== null)
      this.reports.set(
        report.round,
        joined(before ?? { highest: report.accepted, by: [], recoveries: {} }, from, report),
      );
    if (isBelow(this.state.head, report.accepted)) this.catchUp.fetch(from, report.accepted);
  }

  /** Phase One. If reports or the chain are late, the leader proposes as long as the votes can still arrive in time. */
  #propose(): void {
    const { env } = this;
    const { round } = this.rounds;
    const { roundMs, slackMs } = this.state.times;
    const ballot = { round, leader: env.address(env.self) };
    if (this.reported !== round || this.state.promised.leader !== ballot.leader || this.state.promised.round !== round)
      return;
    const farthestMs = longestDelayMs(env.options, env.self, unionOf(this.state.activeConfigurations));
    const latestMs = round * roundMs + Math.max(slackMs, roundMs - TRIPS * farthestMs);
    if (env.wallClock() > latestMs || !this.#mayBuild(round)) return;
    this.rounds.endPhaseOne();
    this.reports.set(round, null);
    // The chain may have brought a newer configuration, in which another node leads this round.
    if (this.rounds.leaderOf(round) !== env.self) return;
    const proposal = this.entries.proposal();
    this.rounds.noteMajority(round);
    if (proposal === null) {
      env.sendBeforeDurable(this.state.others, { idle: { round, confirmed: this.state.confirmedRef } });
      return;
    }
    this.state.accept(this.state.chain.length, [proposal]);
    const joint = this.state.activeConfigurations;
    const { hash } = this.state.chain.head;
    this.open = { round, hash, joint, votes: new Set() };
    // The leader votes by a message to itself, which arrives when the proposal is durable.
    this.state.send(this.state.others, { protoconsensus: proposal });
    this.state.send(env.self, { vote: { round, voter: ballot.leader, hash } });
    this.rounds.awaitPhaseTwo();
  }

  /**
   * Whether a proposal may continue this node's chain: a majority of each configuration in force has reported, and none
   * of them a higher ballot.
   */
  #mayBuild(round: number): boolean {
    const reports = this.reports.get(round);
    const highest = reports?.highest;
    if (highest !== undefined && isBelow(this.state.head, highest)) return false;
    const counts = (id: NodeId) =>
      reports?.by.includes(id) === true && this.state.chain.recoveryOf(id) === (reports.recoveries[id] ?? null);
    return this.#isFast(round) || haveMajorities(this.state.activeConfigurations, counts);
  }

  /**
   * The fast path: if the chain ends with the previous round, nothing higher can have been accepted, so that reports
   * are not needed. This does not hold while members change.
   */
  #isFast(round: number): boolean {
    return (
      this.env.options.fastPath && this.state.head.round === round - 1 && this.state.activeConfigurations.length === 1
    );
  }

  #vote(): void {
    const { candidate, env } = this;
    if (candidate === null || !this.state.hasVote || !this.rounds.hasHeardMajority(candidate.proto.round)) return;
    const { from, proto, hash } = candidate;
    const isMine = this.state.head.hash === hash;
    // A higher ballot was promised, or another proposal of this ballot was accepted.
    if (isBelow(proto, this.state.promised) || (!isMine && !isBelow(this.state.head, proto))) {
      this.candidate = null;
      return;
    }
    const outcome = this.catchUp.adopt(candidate);
    if (outcome !== 'missing') this.candidate = null;
    if (outcome === 'stored')
      this.state.send(from, { vote: { round: proto.round, voter: env.address(env.self), hash } });
  }

  /** Phase Two. Late votes count too, even in later rounds. */
  #count(): void {
    const { env, open } = this;
    const { chain } = this.state;
    if (open === null || !this.rounds.mayCount(open.round)) return;
    if (!haveMajorities(open.joint, (id) => open.votes.has(id))) return;
    this.open = null;
    const length = chain.lengths.get(open.hash);
    if (length === undefined) return;
    this.state.confirmTo(length);
    const consensus = chain.at(length) as Consensus;
    const others = unionOf(open.joint).filter((id) => id !== env.self);
    const isSmall = env.sizeOf(consensus) <= SMALL_BYTES;
    env.sendBeforeDurable(others, isSmall ? { consensus } : { confirmation: chain.refAt(length) });
  }

  /** Stores a decided Consensus, whatever this node has promised. */
  #published(from: NodeId, consensus: Consensus): void {
    const ref = refTo(consensus);
    const keep = this.state.chain.lengths.get(consensus.last_consensus.hash);
    if (
      !this.state.chain.lengths.has(ref.hash) &&
      keep !== undefined &&
      keep >= this.state.confirmed &&
      isBelow(this.state.head, consensus)
    )
      this.state.accept(keep, [consensus]);
    this.catchUp.learnDecided(from, ref);
  }
}

function joined({ highest, by, recoveries }: Reports, from: NodeId, { accepted, recovery }: Accepted): Reports {
  return {
    recoveries: recovery === undefined ? recoveries : { ...recoveries, [from]: recovery },
    highest: isBelow(highest, accepted) ? accepted : highest,
    by: by.includes(from) ? by : [...by, from].sort(),
  };
}
