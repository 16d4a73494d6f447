// Carries the messages of the consensus over datagrams, with a stream of appendEntries to each backup (streams.ts).

import type { Env, Json, NodeId } from '../../contract.ts';
import type { Consensus } from './consensus.ts';
import type { AppendEntriesResponse, ConsensusMessage, FullAppendEntries, Held } from './messages.ts';
import type { Options } from './options.ts';
import { Inbound, Outbound } from './streams.ts';

export class Transport {
  readonly env: Env<Json, never, Options>;
  readonly consensus: Consensus;
  /** The streams of the view in which this node last led. */
  readonly outbound = new Map<NodeId, Outbound>();
  outboundView = 0;
  inbound: Inbound | null = null;

  constructor(env: Env<Json, never, Options>, consensus: Consensus) {
    this.env = env;
    this.consensus = consensus;
  }

  // On the primary

  streamTo(backup: NodeId): Outbound {
    if (this.outboundView !== this.consensus.view) this.outbound.clear();
    this.outboundView = this.consensus.view;
    const stream = this.outbound.get(backup) ?? new Outbound(this.consensus.settings);
    this.outbound.set(backup, stream);
    return stream;
  }

  send(to: NodeId, message: ConsensusMessage): void {
    if (message.type !== 'appendEntries') return this.env.send(to, message);
    const { prevIndex, index } = message;
    const { all, entries } = this.consensus.ledger;
    const bytes = entries.bytes.slice(prevIndex, index).reduce((sum, size) => sum + size, 0);
    this.streamTo(to).sent({ prevIndex, index, bytes }, this.env.now());
    return this.env.send(to, { ...message, entries: all.slice(prevIndex, index) });
  }

  onResponse(from: NodeId, response: AppendEntriesResponse): void {
    const { consensus } = this;
    const { term, index, success } = response;
    const stream = this.outbound.get(from);
    const nowMs = this.env.now();
    if (!success && term <= consensus.view) {
      if (stream?.hasJustSentAfter(consensus.ledger.latestPossibleMatch(term, index), nowMs) === true)
        return this.heardFrom(from);
      stream?.restart();
    } else if (term === consensus.view) stream?.appended(index, nowMs);
    consensus.receive(from, response);
    return this.resume(from);
  }

  onHeld(from: NodeId, { term, prevIndex, index, lastIndex }: Held): void {
    const stream = this.outbound.get(from);
    if (stream === undefined || term !== this.consensus.view || !this.consensus.isLeader) return;
    this.heardFrom(from);
    if (stream.ranges.size === 0) {
      // Nothing is on its way that could fill the gap, so the consensus has to go back.
      const isGapOpen = (this.consensus.peers.get(from)?.matchIndex ?? Infinity) < prevIndex;
      if (isGapOpen) this.onResponse(from, { type: 'appendEntriesResponse', term, index: lastIndex, success: false });
      return;
    }
    // The answer to a heartbeat shows that the link works.
    if (index === prevIndex) stream.flights.roundTrip.resetBackOff();
    else stream.received(index, this.env.now());
    this.resume(from);
  }

  /** An answer that the consensus does not see is still a sign of life. */
  heardFrom(id: NodeId): void {
    const peer = this.consensus.peers.get(id);
    if (peer !== undefined) peer.heardMs = this.env.now();
  }

  /** Sends what was lost, and then what the window has held back. */
  resume(to: NodeId): void {
    const { consensus } = this;
    const [stream, peer] = [this.outbound.get(to), consensus.peers.get(to)];
    if (stream === undefined || peer === undefined || !consensus.isLeader) return;
    for (const { prevIndex, index } of stream.takeRetransmissions(this.env.now()))
      this.send(to, consensus.appendEntriesOf(prevIndex, index));
    if (stream.isBlocked && peer.sentIndex < consensus.ledger.lastIndex) consensus.sendFrom(to, peer.sentIndex + 1);
  }

  /** Call it after each tick of the consensus. A backup whose window is full still gets its heartbeat. */
  tick(): void {
    const { consensus } = this;
    if (!consensus.isLeader) return;
    for (const [id, peer] of consensus.peers) {
      this.resume(id);
      if (this.streamTo(id).sentMs < consensus.sinceMs) consensus.sendRange(id, peer.sentIndex, peer.sentIndex);
    }
  }

  // On a backup

  onAppendEntries(from: NodeId, message: FullAppendEntries): void {
    const { consensus } = this;
    const { term, prevIndex, index } = message;
    const { lastIndex } = consensus.ledger;
    if (this.inbound?.view !== consensus.view) this.inbound = null;
    if (this.inbound?.primary === from && term === consensus.view && prevIndex > lastIndex) {
      consensus.follow(from);
      if (this.inbound.hold(message)) this.env.send(from, { type: 'held', term, prevIndex, index, lastIndex });
      return;
    }
    consensus.receive(from, message, message.entries);
    if (consensus.leader !== from || term !== consensus.view) return;
    if (this.inbound?.view !== term) this.inbound = new Inbound(from, term);
    for (let next; (next = this.inbound.next(consensus.ledger.lastIndex)) !== undefined;)
      consensus.receive(from, next, next.entries);
  }
}
