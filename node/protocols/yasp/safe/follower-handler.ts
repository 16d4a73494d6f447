// The follower handler of the safe variant: it answers the leader with gather and ack, and fetches missing values. All
// answers are sent after the consensus handler has persisted what they say, so they leave when that is durable.

import type { Env, NodeId } from '../../../contract.ts';
import { pagesOf } from '../../../kit/pages.ts';
import { type Offer, type StatePart, StateTransfer } from '../../../kit/state-transfer.ts';
import { intervalOf, type Options, windowOf } from '../options.ts';
import type { ConsensusHandler } from './consensus-handler.ts';
import { Fetcher, MAX_FETCH } from './fetcher.ts';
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

/** For how many ticks after a fetch the values that follow it are kept. */
const KEPT_TICKS = 20;

export class FollowerHandler {
  readonly env: Env<Message, Entry, Options>;
  readonly consensus: ConsensusHandler;
  /** The slots to acknowledge at the end of this turn. */
  acks: { readonly to: NodeId; readonly round: number; readonly slots: number[] } | null = null;
  /** The first slot that another node has fetched in each of the last ticks; null if none has. */
  served: (number | null)[] = [];
  readonly fetcher: Fetcher;
  readonly transfer: StateTransfer;

  constructor(env: Env<Message, Entry, Options>, consensus: ConsensusHandler) {
    this.env = env;
    this.consensus = consensus;
    this.fetcher = new Fetcher(env, consensus);
    this.transfer = new StateTransfer(env);
  }

  onRead(leader: NodeId, { round, from }: Read): void {
    if (this.consensus.recovery !== null) return;
    this.consensus.promise(round);
    this.env.send(leader, this.consensus.gather(round, from));
  }

  onPropose(leader: NodeId, { round, committed, values, again = false }: Propose): void {
    const slots = this.consensus.accept(round, values);
    if (this.acks?.round !== round) {
      this.flush();
      this.acks = { to: leader, round, slots: [] };
    }
    if (this.consensus.recovery === null) this.acks.slots.push(...slots);
    this.fetcher.arrived(values, again);
    this.consensus.commit(round, committed);
    this.fetcher.hears(leader, committed, slots.at(-1));
  }

  onCommit(leader: NodeId, { round, committed }: Commit): void {
    this.consensus.commit(round, committed);
    this.fetcher.hears(leader, committed);
  }

  /** Acknowledges what was accepted in this turn. */
  flush(): void {
    const { acks } = this;
    this.acks = null;
    if (acks === null) return;
    for (const slots of pagesOf(acks.slots, this.env.maxMessageBytes))
      this.env.send(acks.to, { type: 'ack', round: acks.round, slots });
  }

  onFetch(from: NodeId, { from: first, most }: Fetch): void {
    const { committed, round, forgottenTo } = this.consensus;
    if (first <= forgottenTo) {
      this.sendParts(from, [this.transfer.offer(first, () => this.present())]);
      return;
    }
    this.served[0] = Math.min(first, this.served[0] ?? Infinity);
    for (const values of this.consensus.history(first, Math.min(most, MAX_FETCH)))
      this.env.send(from, { type: 'fetched', round, committed, values });
  }

  /** Other nodes are catching up from the slot after this one. */
  get keptAfter(): number {
    return Math.min(this.transfer.offeredSlot ?? Infinity, ...this.served.map((first) => (first ?? Infinity) - 1));
  }

  /** Whether catching up to this commit index takes so long that this node should not lead. */
  isFarBehind(committed: number): boolean {
    const { options } = this.env;
    return committed - this.consensus.committed > Math.max(intervalOf(options), windowOf(options));
  }

  /** Returns whether any value was new. */
  onFetched(from: NodeId, fetched: Fetched): boolean {
    this.fetcher.arrived(fetched.values, true);
    const isNew = this.consensus.learn(fetched);
    this.fetcher.hears(from, fetched.committed);
    return isNew;
  }

  /** Called at the end of each turn in which fetched values are of use. */
  fetch(): void {
    if (this.transfer.arriving === null) this.fetcher.step();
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
    this.fetcher.hears(from, message.committed);
    const { fetch, state } = this.transfer.receive(from, message, this.consensus.committed);
    if (fetch !== null) this.env.send(from, { type: 'fetchState', ...fetch });
    if (state === null) return false;
    const installed = state as unknown as Installed;
    this.consensus.install(installed);
    this.env.checkpoint(this.consensus.shortLog(installed));
    this.consensus.commitDecided();
    // The sender keeps the values that follow its state.
    this.fetcher.reset();
    this.fetcher.hears(from, message.committed);
    return true;
  }

  tick(leader: NodeId | null): void {
    this.served = this.served.some((first) => first !== null) ? [null, ...this.served].slice(0, KEPT_TICKS) : [];
    const again = this.transfer.tick(leader ?? this.fetcher.source?.id ?? null);
    if (again !== null) this.env.send(again.to, { type: 'fetchState', ...again.fetch });
  }
}
