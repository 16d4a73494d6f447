// The chain and promises of a repaired variant. Each disk record is one write, which a crash keeps completely or not at
// all. So an accepted ProtoConsensus and the promise that belongs to it are never separated.
//
// State          | Durable | Meaning
// promised       | yes     | the highest ballot (round, leader) promised; the node votes for nothing below it. The disk
//                |         | may say a higher one (promiseDurably)
// chain          | yes     | the last accepted ProtoConsensus (for ack: stored Consensus) and all before it; undecided
//                |         | ones may be replaced
// snapshot       | yes     | the state machine after a decided consensus; all before this one is forgotten
// confirmed      | yes     | how many consensuses of the chain are decided, and so never replaced; written with the
//                |         | next vote, so it may be lower after a restart
// lastProposed   | yes     | for ack: the last round in which this node proposed
// recovery       | yes     | for a node that has lost its disk: the number that it drew, and whether it has its vote
//                |         | again (beginRecovery)
// pending        | no      | commands submitted here and not seen decided; sent again at the start of each round

import { assert } from '../../assert.ts';
import type { Command, CommandId, Env, Json, NodeId, Position } from '../../contract.ts';
import { Chain, type Consensus, type Decided, type Ref } from './chain.ts';
import { type ChainConfiguration, Configurations, unionOf } from './configurations.ts';
import { type Ballot, ballotOf, type Head, isBelow, type Message, NO_BALLOT } from './messages.ts';
import { type Options, type Times, timesOf } from './options.ts';

/** For how long promises are made durable ahead. A crashed node is hardly back sooner. */
const AHEAD_MS = 200;
/** Sorts after every address. */
const ANY_LEADER = '~';

type OwnRecovery = { readonly number: number; readonly hasVote: boolean };
/** The state machine, and what is needed of the chain, after a decided consensus. */
export type Snapshot = Decided & {
  readonly at: Position;
  readonly state: Json;
  readonly configurations: readonly ChainConfiguration[];
};
/**
 * A change of the state: the round proposed in, or new consensuses after the first `keep` ones of the chain. Only the
 * first entry may have a snapshot.
 */
type Update =
  | { readonly snapshot?: Snapshot; readonly proposed?: number; readonly recovery?: OwnRecovery }
  | { readonly keep: number; readonly consensuses: readonly Consensus[] };
/** An entry without `confirmed` only promises. */
export type DiskEntry = Update & { readonly promised: Ballot; readonly confirmed?: Ref };
export type StickEnv = Env<Json, DiskEntry, Options>;

export class State {
  readonly env: StickEnv;
  readonly times: Times;
  chain = new Chain();
  configurations: Configurations;
  promised: Ballot = NO_BALLOT;
  /** Every ballot up to this one is promised on disk, ahead of time. */
  promisedAhead: Ballot = NO_BALLOT;
  lastProposed = 0;
  recovery: OwnRecovery | null = null;
  confirmed = 0;
  /** The round of the last consensus in the snapshot on disk. */
  snapshotRound = 0;
  commitSlot = 0;
  pending = new Map<CommandId, Command>();

  constructor(env: StickEnv) {
    this.env = env;
    this.times = timesOf(env.options);
    this.configurations = new Configurations(env.members);
  }

  restore(entries: readonly DiskEntry[]): void {
    let confirmed = 0;
    for (const entry of entries) {
      this.promise(entry.promised);
      if ('keep' in entry) this.#replace(entry.keep, entry.consensuses);
      else {
        if (entry.snapshot !== undefined) this.install(entry.snapshot);
        this.lastProposed = Math.max(this.lastProposed, entry.proposed ?? 0);
        this.recovery = entry.recovery ?? this.recovery;
      }
      confirmed = Math.max(confirmed, this.chain.lengths.get(entry.confirmed?.hash ?? '') ?? 0);
    }
    if (this.env.diskLost === true) this.beginRecovery();
    this.confirmTo(confirmed);
    this.#place(this.chain.between(this.confirmed, this.chain.length));
  }

  /**
   * A node that returns with an empty disk has forgotten what it reported and voted for. It says so in each `hello`,
   * and does neither until a majority without it has decided a consensus that names its number. All that was decided
   * with its help comes before. A leader whose chain has the number counts no report that the node sent earlier.
   */
  beginRecovery(): void {
    this.recovery = { number: Math.floor(this.env.random() * 2 ** 32), hasVote: false };
    this.persist({ recovery: this.recovery });
  }

  /** The promise covers the last decided ballot, and is part of the same write. */
  endRecovery(): void {
    const { recovery, chain, confirmed } = this;
    if (recovery === null || recovery.hasVote) return;
    const { number } = recovery;
    if (
      !chain.returns.some((each) => each.recovery === number && each.node === this.env.self && each.length <= confirmed)
    )
      return;
    this.promise(chain.at(confirmed) ?? NO_BALLOT);
    this.recovery = { number, hasVote: true };
    this.persist({ recovery: this.recovery });
  }

  get hasVote(): boolean {
    return this.recovery?.hasVote !== false;
  }

  get head(): Head {
    const { chain } = this;
    return { round: chain.head.round, leader: chain.at(chain.length)?.leader ?? '', hash: chain.head.hash };
  }

  get confirmedRef(): Ref {
    return this.chain.refAt(this.confirmed);
  }

  promise(ballot: Ballot): void {
    if (isBelow(this.promised, ballot)) this.promised = ballotOf(ballot);
  }

  persist(news: Update): void {
    this.env.persist({ ...news, promised: this.promised, confirmed: this.confirmedRef });
  }

  /**
   * Promises a ballot, and makes it durable together with the promises of the next rounds, so that a quiet cluster
   * hardly writes. A restarted node cannot tell which of them it made, and keeps them all.
   */
  promiseDurably(ballot: Ballot): void {
    this.promise(ballot);
    if (!isBelow(this.promisedAhead, ballot)) return;
    const last = ballot.round - 1 + Math.floor(AHEAD_MS / this.times.roundMs);
    if (last > ballot.round) this.promisedAhead = { round: last, leader: ANY_LEADER };
    this.env.persist({ promised: last > ballot.round ? this.promisedAhead : ballot });
  }

  /**
   * Replaces what follows the first `keep` consensuses of the chain. The promise is part of the same write, and is
   * never below the accepted ballot.
   */
  accept(keep: number, consensuses: readonly Consensus[]): void {
    assert(keep >= this.confirmed, `${this.env.self} would replace the decided consensus ${keep + 1}`);
    this.promise(consensuses.at(-1) ?? NO_BALLOT);
    this.#replace(keep, consensuses);
    this.persist({ keep, consensuses });
    this.#place(consensuses);
  }

  /** Reports the commands of the last consensuses, which are stored and not decided. */
  #place(consensuses: readonly Consensus[]): void {
    let slot = this.chain.slots;
    for (const { round, log_entries: entries, configuration } of consensuses.toReversed()) {
      for (const { id } of entries.toReversed()) this.env.place(id, { epoch: round, slot: slot-- });
      if (configuration !== undefined) this.env.place(null, { epoch: round, slot: slot-- });
    }
  }

  #replace(keep: number, consensuses: readonly Consensus[]): void {
    this.chain.truncate(keep);
    this.configurations.truncate(this.chain.head.round);
    for (const consensus of consensuses) {
      this.chain.append(consensus);
      this.configurations.append(consensus, this.chain.slots);
    }
  }

  /** Commits the chain up to this length. */
  confirmTo(length: number): void {
    const decided = this.chain.between(this.confirmed, length);
    this.confirmed = Math.max(this.confirmed, length);
    for (const { round, log_entries: entries, configuration } of decided) {
      if (configuration !== undefined) this.env.commit(null, { epoch: round, slot: ++this.commitSlot });
      for (const command of entries) {
        this.pending.delete(command.id);
        this.env.commit(command, { epoch: round, slot: ++this.commitSlot });
      }
    }
    this.endRecovery();
  }

  /** The round up to which the leader of the consensus at this length knew its chain to be decided. */
  markAt(length: number): number {
    return this.chain.at(length)?.confirmed?.round ?? 0;
  }

  /**
   * The configurations of the consensus at this length. Each needs a majority, of votes for this consensus and of
   * reports for the next one.
   */
  jointAt(length: number): readonly ChainConfiguration[] {
    return this.configurations.inForce(this.markAt(length), this.chain.refAt(length).round);
  }

  /** The configurations in force, as far as this node knows. */
  get inForce(): readonly ChainConfiguration[] {
    return this.configurations.inForce(this.confirmedRef.round, this.chain.head.round);
  }

  /** Entries that say the same as all that were persisted. */
  summary(): readonly DiskEntry[] {
    const { chain, confirmed, promisedAhead, lastProposed, promised, recovery } = this;
    const common = {
      promised: isBelow(promised, promisedAhead) ? promisedAhead : promised,
      confirmed: this.confirmedRef,
    };
    const consensuses = chain.between(confirmed, chain.length);
    return [
      {
        ...(confirmed === 0 ? {} : { snapshot: this.snapshot() }),
        proposed: lastProposed,
        ...(recovery === null ? {} : { recovery }),
        ...common,
      },
      ...(consensuses.length === 0 ? [] : [{ keep: confirmed, consensuses, ...common }]),
    ];
  }

  snapshot(): Snapshot {
    const { chain, confirmed, configurations } = this;
    return {
      ...chain.decidedTo(confirmed),
      ...this.env.snapshot(),
      configurations: configurations.inForce(this.markAt(confirmed), this.confirmedRef.round),
    };
  }

  /** Begins with a snapshot from the own disk or from another node. */
  install({ at, state, configurations, ...decided }: Snapshot): void {
    this.env.restore(state, at);
    this.chain.begin(decided, at.slot);
    this.configurations.all = configurations;
    this.promise(decided.last);
    this.confirmed = decided.length;
    this.snapshotRound = decided.last.round;
    this.commitSlot = at.slot;
  }

  /** Forgets the decided consensuses of earlier rounds, and the configurations that no longer matter. */
  forgetDecided(round: number): void {
    const { chain, configurations } = this;
    chain.forgetBefore(round);
    configurations.all = configurations.inForce(this.markAt(chain.forgotten + 1), chain.head.round);
  }

  get members(): readonly NodeId[] {
    return this.configurations.newest.members;
  }

  /**
   * The configurations that the next round needs. They include replaced ones until the chain itself says that their
   * successor is confirmed.
   */
  get activeConfigurations(): readonly ChainConfiguration[] {
    return this.jointAt(this.chain.length);
  }

  get others(): readonly NodeId[] {
    return unionOf(this.activeConfigurations).filter((id) => id !== this.env.self);
  }

  send(to: NodeId | readonly NodeId[], message: Message): void {
    this.env.send(to, message);
  }

  /** Also true for a node that is about to leave: it is needed until the change is complete. */
  get isActiveMember(): boolean {
    return this.activeConfigurations.some(({ members }) => members.includes(this.env.self));
  }
}
