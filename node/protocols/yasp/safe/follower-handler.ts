// The follower handler of the safe variant: it answers the leader with gather and ack, and fetches missing values. All
// answers are sent after the consensus handler has persisted what they say, so they leave when that is durable.

import type { Env, NodeId } from '../../../contract.ts';
import { CatchingUp } from '../../../kit/catching-up.ts';
import { pagesOf } from '../../../kit/pages.ts';
import { type Offer, type StatePart, StateTransfer } from '../../../kit/state-transfer.ts';
import type { Options } from '../options.ts';
import type { ConsensusHandler } from './consensus-handler.ts';
import type {
  Commit,
  Entry,
  Fetch,
  Fetched,
  FetchState,
  Installed,
  Message,
  Propose,
  Read,
  StateMessage,
} from './messages.ts';

/** The most values in one fetch. */
const MAX_FETCH = 8_192;
/** An answer has many messages. Asking for it twice would fill a slow link, and delay the answer further. */
const MAX_PATIENCE = 4;

export class FollowerHandler {
  readonly env: Env<Message, Entry, Options>;
  readonly consensus: ConsensusHandler;
  /** The slots to acknowledge at the end of this turn. */
  acks: { readonly to: NodeId; readonly round: number; readonly slots: number[] } | null = null;
  /** The node that last reported a higher commit index. */
  ahead: { readonly from: NodeId; readonly to: number } | null = null;
  /** The highest commit index known at the last tick. Later commits are usually on their way here already. */
  goal = 0;
  /** The first slot of the last fetch. */
  asked = 0;
  pace = new CatchingUp(MAX_FETCH, MAX_PATIENCE);
  readonly transfer: StateTransfer;

  constructor(env: Env<Message, Entry, Options>, consensus: ConsensusHandler) {
    this.env = env;
    this.consensus = consensus;
    this.transfer = new StateTransfer(env);
  }

  onRead(leader: NodeId, { round, from }: Read): void {
    if (this.consensus.recovery !== null) return;
    this.consensus.promise(round);
    this.env.send(leader, this.consensus.gather(round, from));
  }

  onPropose(leader: NodeId, { round, committed, values }: Propose): void {
    const slots = this.consensus.accept(round, values);
    if (this.acks?.round !== round) {
      this.flush();
      this.acks = { to: leader, round, slots: [] };
    }
    if (this.consensus.recovery === null) this.acks.slots.push(...slots);
    this.committedBy(leader, round, committed);
  }

  onCommit(leader: NodeId, { round, committed }: Commit): void {
    this.committedBy(leader, round, committed);
  }

  committedBy(leader: NodeId, round: number, committed: number): void {
    this.consensus.commit(round, committed);
    this.hears(leader, committed);
    // A follower outside the leader's quorum receives no proposals, so it has to fetch the values.
    const isBehind = this.env.options.bcpeers === 'quorum' && committed > this.consensus.committed;
    if (isBehind && leader !== this.env.self && this.asked <= this.consensus.committed) this.ask(leader);
  }

  hears(from: NodeId, committed: number): void {
    if (committed > this.consensus.committed && from !== this.env.self) this.ahead = { from, to: committed };
  }

  /** Acknowledges what was accepted in this turn. */
  flush(): void {
    const { acks } = this;
    this.acks = null;
    if (acks === null) return;
    for (const slots of pagesOf(acks.slots, this.env.maxMessageBytes))
      this.env.send(acks.to, { type: 'ack', round: acks.round, slots });
  }

  ask(from: NodeId): void {
    this.asked = this.consensus.committed + 1;
    this.env.send(from, { type: 'fetch', from: this.asked, most: this.pace.most });
  }

  onFetch(from: NodeId, { from: first, most }: Fetch): void {
    const { committed, round, forgottenTo } = this.consensus;
    if (first <= forgottenTo) {
      this.sendParts(from, [this.transfer.offer(first, () => this.present())]);
      return;
    }
    const pages = this.consensus.history(first, Math.min(most, MAX_FETCH));
    const upTo = pages.at(-1)?.at(-1)?.slot ?? 0;
    for (const values of pages) this.env.send(from, { type: 'fetched', round, committed, upTo, values });
  }

  /** Whether the whole answer has arrived. The next one may then have twice as many values. */
  isWhole({ upTo }: Fetched): boolean {
    if (this.consensus.committed < upTo) return false;
    this.pace.answered();
    return true;
  }

  /** Asks for more only after progress, so that duplicated answers do not multiply. */
  onFetched(from: NodeId, fetched: Fetched): void {
    const learned = this.consensus.learn(fetched);
    this.hears(from, fetched.committed);
    if (learned && this.isWhole(fetched) && this.ahead !== null && this.ahead.to > this.consensus.committed)
      this.ask(this.ahead.from);
  }

  present(): Offer {
    const installed = this.consensus.installed();
    return { slot: installed.at.slot, state: installed };
  }

  sendParts(to: NodeId, parts: readonly StatePart[]): void {
    const { committed, round } = this.consensus;
    for (const part of parts) this.env.send(to, { type: 'state', round, committed, ...part });
  }

  onFetchState(from: NodeId, fetch: FetchState): void {
    this.sendParts(
      from,
      this.transfer.answer(fetch, () => this.present()),
    );
  }

  /** Returns whether the state is whole now, and installed. */
  onState(from: NodeId, message: StateMessage): boolean {
    this.hears(from, message.committed);
    const { fetch, state } = this.transfer.receive(from, message, this.consensus.committed);
    if (fetch !== null) this.env.send(from, { type: 'fetchState', ...fetch });
    if (state === null) return false;
    const installed = state as unknown as Installed;
    this.consensus.install(installed);
    this.env.checkpoint(this.consensus.shortLog(installed));
    return true;
  }

  tickTransfer(): void {
    const again = this.transfer.tick(this.ahead?.from ?? null);
    if (again !== null) this.env.send(again.to, { type: 'fetchState', ...again.fetch });
  }

  tick(): void {
    const { committed } = this.consensus;
    if (this.transfer.arriving !== null) return;
    if (this.ahead !== null && this.ahead.to <= committed) this.ahead = null;
    if (this.pace.isDue(committed, committed < this.goal) && this.ahead !== null) this.ask(this.ahead.from);
    this.goal = this.ahead?.to ?? 0;
  }
}
