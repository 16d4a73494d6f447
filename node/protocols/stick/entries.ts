// The way of log entries into a proposal. Nothing here is durable: a node forwards its clients' entries again in each
// round until they are in its chain, and no entry is proposed that the chain has.
//
// What a leader of a repaired variant proposes: the entries forwarded to it, and at most one membership change. Without
// either it proposes nothing, unless the end of its chain may be undecided. Then it proposes an empty ProtoConsensus,
// or the last write before a quiet period could stay undecided for ever.

import type { Command, CommandId, NodeId } from '../../contract.ts';
import { Batches } from './batches.ts';
import type { Consensus } from './chain.ts';
import type { Membership } from './membership.ts';
import type { Forwarded } from './messages.ts';
import { delayMs, sendMsOf } from './options.ts';
import type { Rounds } from './rounds.ts';
import { DEFAULT_BATCH_BYTES, ENVELOPE_BYTES, MAX_PENDING } from './sizing.ts';
import type { State, StickEnv } from './state.ts';

/** Batches double in no less time than this: in short rounds they would outgrow a link before its queue shows it. */
const DOUBLING_MS = 200;
/**
 * After a success, a round that is at least this long gets a command for each of its milliseconds. Rounds are also lost
 * to jitter and dead leaders, and long ones are too few to make up for that by doubling.
 */
const LONG_ROUND_MS = 50;
/** Entries that occupy a limited link for longer than this are not sent twice as a precaution. */
const SPARE_COPY_MS = 5;
/**
 * The backlog of a failed round must not make the next proposal huge: on a lossy link without parity frames it would
 * never arrive, and every later leader would have to fetch it. So the batch falls to this share of its limit, two
 * rounds of load if that is automatic, and grows slowly.
 */
const CAUTIOUS_SHARE = 1 / 4;
const GROWTH = 1.125;
/** How many rounds ahead to look for a leader that a forward can reach in time. */
const MAX_ROUNDS_AHEAD = 16;
/**
 * How many rounds ahead a forward may be: a node forwards before a round begins, and to a distant leader even earlier.
 */
export const EARLY_ROUNDS = 2;

export class Entries {
  readonly env: StickEnv;
  readonly state: State;
  readonly rounds: Rounds;
  readonly membership: Membership;
  readonly batches: Batches;
  /** At the start of the last round: the number of decided consensuses, and the oldest pending command. */
  confirmedBefore = 0;
  oldestBefore: CommandId | undefined;
  /** Leaders of a failed round from which nothing has arrived since. */
  silent = new Set<NodeId>();
  /** On limited links: the commands that were forwarded for this or a later round, with that round. */
  underWay = new Map<CommandId, number>();

  constructor(parts: Pick<Entries, 'env' | 'state' | 'rounds' | 'membership'>) {
    this.env = parts.env;
    this.state = parts.state;
    this.rounds = parts.rounds;
    this.membership = parts.membership;
    this.batches = new Batches(this.env, this.state.chain, ENVELOPE_BYTES);
  }

  submit(batch: readonly Command[]): void {
    const fresh: Command[] = [];
    for (const command of batch) {
      if (this.state.pending.size >= MAX_PENDING || !this.batches.fits(command)) this.env.reject(command.id, 'busy');
      else if (this.membership.removesEveryMember(command)) this.env.reject(command.id, 'malformed');
      else if (!this.membership.holds(command)) {
        this.state.pending.set(command.id, command);
        if (!this.state.chain.ids.has(command.id)) fresh.push(command);
      }
    }
    this.forward(fresh, this.rounds.clockRound + 1);
  }

  onClockRound(): void {
    const { clockRound } = this.rounds;
    this.batches.forgetBefore(clockRound);
    this.#adaptBatches();
    for (const [id, round] of this.underWay) if (round < clockRound) this.underWay.delete(id);
    this.forward(this.#toRepeat(), clockRound);
  }

  #toRepeat(): readonly Command[] {
    const { pending } = this.state;
    const batch = this.batches.of(pending.values());
    if (this.#sendMs(batch) <= SPARE_COPY_MS) return batch;
    return this.batches.of([...pending.values()].filter(({ id }) => !this.underWay.has(id)));
  }

  #sendMs(commands: readonly Command[]): number {
    return sendMsOf(this.env.options, () => this.env.sizeOf(commands));
  }

  noteMessage(from: NodeId): void {
    this.silent.delete(from);
  }

  /**
   * Links that are too slow for full batches delay every other message, too, so that no round would succeed any more.
   * A failed round is no sign of that if nothing waited for it, or if its leader has been silent since its last one.
   */
  #adaptBatches(): void {
    const { confirmed, pending } = this.state;
    const leader = this.rounds.leaderOf(this.rounds.clockRound - 1);
    const [oldest] = pending.keys();
    const isLost = confirmed === this.confirmedBefore && oldest !== undefined && oldest === this.oldestBefore;
    this.confirmedBefore = confirmed;
    this.oldestBefore = oldest;
    if (isLost && this.silent.has(leader)) {
      this.batches.bytes = this.batches.maxBytes;
      return;
    }
    if (isLost && leader !== this.env.self) this.silent.add(leader);
    const { bytes, maxBytes } = this.batches;
    this.batches.bytes = Math.min(
      maxBytes,
      isLost ? Math.max(DEFAULT_BATCH_BYTES, CAUTIOUS_SHARE * maxBytes) : GROWTH * bytes,
    );
    const { roundMs } = this.state.times;
    const least = roundMs < LONG_ROUND_MS ? 1 : roundMs;
    const grown = Math.ceil(Math.max(least, this.batches.size * (1 + Math.min(1, roundMs / DOUBLING_MS))));
    this.batches.size = isLost ? Math.max(1, Math.floor(this.batches.size / 2)) : Math.min(MAX_PENDING, grown);
  }

  /**
   * Sends commands to the leader of the first round, from `fromRound` on, that they can reach before its Phase One. If
   * that leader is farther away than Phase Zero, they also go to the next one, because a retry at the start of a round
   * would come too late.
   */
  forward(given: readonly Command[], fromRound: number): void {
    const entries = given.filter(({ id }) => !this.state.chain.ids.has(id));
    if (entries.length === 0) return;
    const { env, rounds } = this;
    const sendMs = this.#sendMs(entries);
    const leaderOf = (each: number) => rounds.leaderOf(each);
    const round = this.batches.reachable(fromRound, fromRound + MAX_ROUNDS_AHEAD, leaderOf, sendMs);
    this.#forwardFor(round, entries);
    if (sendMs > 0) for (const { id } of entries) this.underWay.set(id, round);
    if (sendMs <= SPARE_COPY_MS && delayMs(env.options, env.self, leaderOf(round)) > this.state.times.slackMs)
      this.#forwardFor(round + 1, entries);
  }

  #forwardFor(round: number, entries: readonly Command[]): void {
    const [leader, last] = [this.rounds.leaderOf(round), this.state.confirmedRef];
    this.batches.handOver(leader, round, entries, (batch) =>
      this.env.sendBeforeDurable(leader, { forward: { round, last_consensus: last, log_entries: batch } }),
    );
  }

  // At the leader

  /**
   * Keeps forwarded commands for their round. If that is over, or too far ahead because of a wrong clock, they are kept
   * for the next round that this node leads.
   */
  forwarded({ round, commands }: Forwarded): void {
    const { clockRound } = this.rounds;
    const isTimely = round >= clockRound && round <= clockRound + EARLY_ROUNDS;
    const own = isTimely
      ? round
      : [clockRound + 1, clockRound + EARLY_ROUNDS].find((next) => this.rounds.leaderOf(next) === this.env.self);
    if (own !== undefined) this.batches.collect(own, commands);
  }

  /** Makes the proposal of this round from the collected commands. Returns null if there is nothing to propose. */
  proposal(): Consensus | null {
    const { env, batches } = this;
    const { round } = this.rounds;
    const { chain, confirmed } = this.state;
    const collected = batches.take(round);
    const settled = this.membership.changeToFinish();
    const configuration = settled === null ? this.membership.configuration(collected, batches.maxBytes / 2) : null;
    const ordinary = collected.filter(
      ({ id, op }) =>
        id !== settled?.id &&
        (op.type !== 'reconfigure' || (configuration === null && this.membership.changesNothing(op))),
    );
    const changeBytes = configuration === null ? 0 : env.sizeOf(configuration);
    const entries = batches.proposed([...(settled === null ? [] : [settled]), ...ordinary], changeBytes);
    const returned = this.membership.returned();
    if (entries.length === 0 && configuration === null && returned === null && chain.length === confirmed) return null;
    const proposal = {
      round,
      leader: env.address(env.self),
      last_consensus: chain.head,
      log_entries: entries,
      confirmed: this.state.confirmedRef,
      ...(returned === null ? {} : { returned }),
    };
    return configuration === null ? proposal : { ...proposal, configuration };
  }
}
