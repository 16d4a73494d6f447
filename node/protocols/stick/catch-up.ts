// Fetches consensuses that a node has missed. Decided ones are always accepted. An undecided branch replaces the node's
// own only if its last ballot is higher. Fetched copies are no votes: only votes and acks decide.

import type { NodeId } from '../../contract.ts';
import { ENVELOPE_BYTES } from '../../kit/pages.ts';
import { Repeats } from '../../kit/repeats.ts';
import { type Offer, type StateFetch, type StatePart, StateTransfer } from '../../kit/state-transfer.ts';
import { FetchPace, FIRST_ANSWER_BYTES, Orphans } from './backlog.ts';
import { type Consensus, type Ref, refTo } from './chain.ts';
import { type Catchup, type Fetch, isBelow, NO_BALLOT, type Waiting } from './messages.ts';
import type { Rounds } from './rounds.ts';
import { SMALL_BYTES } from './sizing.ts';
import type { Snapshot, State, StickEnv } from './state.ts';

/** Shorter rounds are too short for the parts of a snapshot: what is asked for twice delays what is on its way. */
const TRANSFER_TICK_MS = 50;
/** The longest undecided branch to keep while its parts arrive. A longer one is fetched again. */
const MAX_BRANCH = 1000;
/** The most messages in answer to one fetch. */
const MAX_PARTS = 8;
/** A node that lacks more rounds than this is far behind, and paces its fetches. Others ask whoever is ahead. */
const NEAR_ROUNDS = 3;

export class CatchUp {
  readonly env: StickEnv;
  readonly state: State;
  readonly rounds: Rounds;
  /**
   * An undecided branch that follows the first `base` consensuses of the chain. What has arrived so far has no higher
   * ballot than the part that it would replace.
   */
  branch: { readonly base: number; readonly consensuses: readonly Consensus[]; readonly head: Ref } | null = null;
  /** The fetches sent in this round, so that none is repeated. */
  asked = new Set<string>();
  readonly repeats = new Repeats();
  readonly orphans = new Orphans();
  readonly pace: FetchPace;
  /** Brings snapshots to nodes that need forgotten consensuses. Its slots are the rounds of decided consensuses. */
  readonly transfer: StateTransfer;
  /** The last node that knew more than this one during a transfer. */
  ahead: NodeId | null = null;

  constructor(parts: Pick<CatchUp, 'env' | 'state' | 'rounds'>) {
    this.env = parts.env;
    this.state = parts.state;
    this.rounds = parts.rounds;
    this.transfer = new StateTransfer(this.env);
    this.pace = new FetchPace(this.state.times.roundMs);
  }

  /** Asks a node for the chain up to a consensus, or, with null, up to whatever is decided there. */
  fetch(from: NodeId, to: Ref | null): void {
    if (from === this.env.self) return;
    if (this.transfer.arriving !== null) {
      this.ahead = from;
      return;
    }
    const known = this.branch?.head ?? this.state.chain.head;
    const name = `${from} ${known.hash} ${to?.hash}`;
    // With orphans, what is missing is large, and may well be on its way over a slower link.
    const isPaced = this.orphans.bytes > 0 || this.#isFarBehind(to?.round ?? this.rounds.clockRound);
    if (isPaced ? !this.pace.admit(this.env.now()) : this.asked.has(name)) return;
    this.asked.add(name);
    const { confirmedRef, chain } = this.state;
    const ends = known.hash === confirmedRef.hash ? [known] : [known, confirmedRef];
    const gap = to === null ? null : this.orphans.gapBefore(to);
    const wanted = gap !== null && chain.lengths.has(gap.hash) ? to : gap;
    const size = isPaced ? { bytes: this.pace.bytes, serial: this.pace.serial } : {};
    this.env.sendBeforeDurable(from, { fetch: { round: this.rounds.round, from: ends, to: wanted, ...size } });
  }

  /** An empty chain has no round to compare with; its first answer is small, and gives it one. */
  #isFarBehind(round: number): boolean {
    const { head } = this.state.chain;
    return head.round > 0 && round > head.round + NEAR_ROUNDS;
  }

  /** Keeps a consensus that another node could send in a `catchup`, if fetching it again later would be costly. */
  keepOrphan(consensus: Consensus): void {
    if (consensus.round <= this.state.head.round) return;
    const bytes = this.env.sizeOf(consensus);
    if (bytes > SMALL_BYTES || this.#isFarBehind(consensus.last_consensus.round)) this.orphans.add(consensus, bytes);
  }

  /** Stores the orphans that continue the chain, as if they had been fetched. */
  adoptOrphans(): void {
    const { chain } = this.state;
    const run = this.orphans.takeAfter(chain.head);
    if (run.length === 0) return;
    this.#take(chain.length, run, 0);
    this.state.confirmTo(chain.lengths.get(run.at(-1)?.confirmed?.hash ?? '') ?? 0);
  }

  /** Stores a proposal behind its parent, unless that is missing and has to be fetched, or a decided one is there. */
  adopt({ from, proto, hash }: Waiting): 'stored' | 'missing' | 'outdated' {
    const keep = this.state.chain.lengths.get(proto.last_consensus.hash);
    if (keep === undefined) {
      this.fetch(from, proto.last_consensus);
      return 'missing';
    }
    if (keep < this.state.confirmed) return 'outdated';
    if (this.state.head.hash !== hash) this.state.accept(keep, [proto]);
    if (proto.confirmed !== undefined) this.learnDecided(from, proto.confirmed);
    return 'stored';
  }

  onClockRound(): void {
    const { clockRound } = this.rounds;
    const { members, times } = this.state;
    this.asked.clear();
    this.branch = null;
    this.orphans.forgetUpTo(this.state.confirmedRef.round);
    if (clockRound % Math.ceil(TRANSFER_TICK_MS / times.roundMs) === 0) this.tickTransfer();
    if (!this.state.isActiveMember) this.fetch(members[clockRound % members.length] as NodeId, null);
  }

  /** Asks again for lost parts of a snapshot. */
  tickTransfer(): void {
    const again = this.transfer.tick(this.ahead);
    if (again !== null) this.#askParts(again.to, again.fetch);
  }

  /**
   * Answers with what follows the first consensus of `from` that this chain contains, in up to eight messages, or with
   * a snapshot if that is forgotten.
   */
  answerFetch(by: NodeId, { from, to, bytes, serial }: Fetch): void {
    const { env } = this;
    const { chain } = this.state;
    const wanted = to === null ? undefined : chain.lengths.get(to.hash);
    // A node that is far behind has what follows `to` among its orphans.
    const length = bytes !== undefined && wanted !== undefined ? wanted : Math.max(this.state.confirmed, wanted ?? 0);
    const known = from.find(({ hash }) => chain.lengths.has(hash));
    if (known === undefined) {
      // The last one is decided. If it is older than what this chain has, it is forgotten here.
      const { round = Infinity } = from.at(-1) ?? {};
      if (round < chain.refAt(chain.forgotten).round)
        this.#sendParts(by, [this.transfer.offer(round + 1, () => this.#offer())]);
      return;
    }
    const parts = this.#pages(chain.after(known, length), bytes);
    const last = parts.at(-1)?.at(-1);
    if (last === undefined) parts.push([]);
    else if (bytes === undefined && !this.repeats.admit(by, known.round + 1, last.round, env.now())) return;
    const [round, confirmed] = [this.rounds.round, this.state.confirmedRef];
    const echo = serial === undefined ? {} : { serial };
    for (const [index, consensuses] of parts.entries())
      this.state.send(by, { catchup: { round, to, consensuses, confirmed, left: parts.length - 1 - index, ...echo } });
  }

  /** The messages of an answer, with at least one consensus. A paced one has several, each of which shows progress. */
  #pages(consensuses: readonly Consensus[], pacedBytes: number | undefined): Consensus[][] {
    const { env } = this;
    const pageBytes = Math.min(env.maxMessageBytes, ENVELOPE_BYTES + (pacedBytes ?? Infinity) / (MAX_PARTS / 2));
    const pages: Consensus[][] = [];
    let leftBytes = pacedBytes ?? FIRST_ANSWER_BYTES;
    let bytes = Infinity;
    for (const consensus of consensuses) {
      const size = env.sizeOf(consensus) + 1;
      leftBytes -= size;
      if (leftBytes < 0 && pages.length > 0) break;
      bytes += size;
      if (bytes > pageBytes) {
        if (pages.length === MAX_PARTS) break;
        pages.push([]);
        bytes = ENVELOPE_BYTES + size;
      }
      pages.at(-1)?.push(consensus);
    }
    return pages;
  }

  /**
   * Replaces the log on disk by a snapshot and what follows it. Consensuses before the previous snapshot are forgotten,
   * so that a node that is a little behind still finds what it lacks. So does one that gets an older snapshot now.
   */
  compact(): void {
    this.env.compact?.(this.state.summary());
    const { round } = this.state.confirmedRef;
    if (round > this.state.snapshotRound)
      this.state.forgetDecided(Math.min(this.state.snapshotRound, this.transfer.offeredSlot ?? Infinity));
    this.state.snapshotRound = round;
  }

  #offer(): Offer {
    return { slot: this.state.confirmedRef.round, state: this.state.snapshot() };
  }

  #sendParts(to: NodeId, parts: readonly StatePart[]): void {
    for (const part of parts) this.state.send(to, { snapshot: { round: this.rounds.round, ...part } });
  }

  answerParts(from: NodeId, fetch: StateFetch): void {
    if (this.state.confirmed > 0)
      this.#sendParts(
        from,
        this.transfer.answer(fetch, () => this.#offer()),
      );
  }

  #askParts(from: NodeId, fetch: StateFetch): void {
    this.env.sendBeforeDurable(from, { parts: { round: this.rounds.round, ...fetch } });
  }

  /** Everything here that a newer snapshot does not contain is undecided, and has a lower ballot. */
  receiveSnapshot(from: NodeId, part: StatePart): void {
    const { fetch, state } = this.transfer.receive(from, part, this.state.confirmedRef.round);
    this.pace.open = null;
    if (fetch !== null) this.#askParts(from, fetch);
    if (state === null) return;
    const snapshot = state as unknown as Snapshot;
    if (!this.state.chain.lengths.has(refTo(snapshot.last).hash)) {
      this.branch = null;
      this.state.install(snapshot);
      this.env.checkpoint(this.state.summary());
    }
    this.state.confirmTo(snapshot.length);
    this.adoptOrphans();
  }

  /** An answer without consensuses only says what is decided. */
  receiveCatchup(from: NodeId, { to, consensuses, confirmed, left, serial }: Catchup): void {
    const { chain } = this.state;
    this.pace.answered(serial, left === 0, this.env.now());
    if (consensuses.length > 0 && !this.#follows(consensuses, confirmed)) {
      for (const consensus of consensuses) this.keepOrphan(consensus);
      return;
    }
    this.adoptOrphans();
    // Until the sender's last decision has arrived, each consensus tells of an earlier one.
    const length =
      chain.lengths.get(confirmed.hash) ?? chain.lengths.get(consensuses.at(-1)?.confirmed?.hash ?? '') ?? 0;
    if (length > this.state.confirmed) {
      // A node that gets on like this needs no snapshot.
      this.transfer.arriving = null;
      this.state.confirmTo(length);
    }
    if (left > 0 || consensuses.length === 0) return;
    if (to === null ? confirmed.round > this.state.confirmedRef.round : !chain.lengths.has(to.hash))
      this.fetch(from, to);
  }

  /** Returns false if these consensuses are no chain, or do not continue one that is known here. */
  #follows(consensuses: readonly Consensus[], confirmed: Ref): boolean {
    const { branch } = this;
    const { chain } = this.state;
    const refs = consensuses.map(refTo);
    const parents = consensuses.map(({ last_consensus: last }) => last.hash);
    if (parents.some((parent, index) => index > 0 && parent !== refs[index - 1]?.hash)) return false;
    const continued = branch !== null && branch.head.hash === parents[0] ? branch : null;
    const base = continued?.base ?? chain.lengths.get(parents[0] ?? '');
    if (base === undefined) return false;
    const decided = refs.findIndex(({ hash }) => hash === confirmed.hash) + 1;
    const before = continued?.consensuses ?? [];
    this.#take(base, [...before, ...consensuses], decided === 0 ? 0 : before.length + decided);
    return true;
  }

  /** `decided` is the number of these consensuses that are decided. */
  #take(base: number, consensuses: readonly Consensus[], decided: number): void {
    const { chain } = this.state;
    let known = 0;
    while (
      known < consensuses.length &&
      chain.lengths.get(refTo(consensuses[known] as Consensus).hash) === base + known + 1
    )
      known++;
    const fresh = consensuses.slice(known);
    const keep = base + known;
    this.branch = null;
    // A sender whose decided chain differs from this node's has forked, so nothing of it can be used.
    if (fresh.length === 0 || keep < this.state.confirmed) return;
    const all = isBelow(this.state.head, fresh.at(-1) ?? NO_BALLOT);
    const taken = all ? fresh : fresh.slice(0, Math.max(0, decided - known));
    if (taken.length > 0) this.state.accept(keep, taken);
    else if (fresh.length <= MAX_BRANCH)
      this.branch = { base: keep, consensuses: fresh, head: refTo(fresh.at(-1) as Consensus) };
  }

  /** Called when another node reports that a consensus is decided. */
  learnDecided(from: NodeId, ref: Ref): void {
    if (ref.round <= this.state.confirmedRef.round) return;
    const length = this.state.chain.lengths.get(ref.hash);
    if (length === undefined) this.fetch(from, ref);
    else this.state.confirmTo(length);
  }
}
