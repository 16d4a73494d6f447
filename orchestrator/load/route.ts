// Chooses the node that a client asks: the nearest, each in turn, or the leader. A node that could not be reached
// or is silent is avoided for a while, and one with an open circuit breaker is never asked. A slow node is not avoided:
// clients that left it might happen on the leader, and measure less than their region's latency.

import type { NodeId } from '../../node/contract.ts';
import type { Reply } from '../../node/ports.ts';
import type { BreakerState, Plan } from '../kinds.ts';
import { membersOf } from '../members.ts';
import { Breaker } from './breaker.ts';

const SUSPECT_MS = 1_000;

/** The nodes by their one-way delay from a region. Equal delays keep the order of the plan. */
export function nearestFirst(plan: Pick<Plan, 'nodes' | 'links'>, region: string): readonly NodeId[] {
  const delay = (node: NodeId) => plan.links[region]?.[node]?.delayMs ?? 0;
  return plan.nodes.map((node) => node.id).sort((a, b) => delay(a) - delay(b));
}

/** reply null: no answer came in time. A refusal that only names another node is no failure: the node works. */
function isFailure(reply: Reply | null): boolean {
  if (reply === null || reply.outcome === 'unknown') return true;
  return reply.outcome === 'fail' && (reply.reason === 'busy' || reply.reason === 'no-quorum');
}

export class Route {
  /** All nodes of the plan, and those that are members as far as the clients know. */
  readonly #nearest: readonly NodeId[];
  #order: readonly NodeId[];
  readonly #target: Plan['load']['target'];
  readonly #suspectUntil = new Map<NodeId, number>();
  /** When each node last answered ok; null: the plan is of a version whose clients avoided slow nodes too. */
  readonly #servedAtMs: Map<NodeId, number> | null;
  /** Empty: the plan has no breakers. */
  readonly #breakers = new Map<NodeId, Breaker>();
  #leader: NodeId | null;
  #turn = 0;

  constructor(plan: Plan, region: string, breakerChanged: (to: NodeId, state: BreakerState) => void) {
    this.#nearest = nearestFirst(plan, region);
    const members = membersOf(plan);
    this.#order = this.#nearest.filter((node) => members.includes(node));
    this.#target = plan.load.target;
    this.#leader = plan.leader;
    this.#servedAtMs = plan.load.avoid === 'silent' ? new Map() : null;
    const { breaker } = plan.load;
    if (breaker !== null)
      for (const node of this.#nearest)
        this.#breakers.set(node, new Breaker(breaker, (state) => breakerChanged(node, state)));
  }

  /**
   * Chooses a node for an attempt, of which the first is 0; null: no breaker lets it through. last: the node of the
   * previous attempt.
   */
  choose(attempt: number, last: NodeId | null, nowMs: number): NodeId | null {
    const usable = (node: NodeId | null) =>
      node !== null && (this.#suspectUntil.get(node) ?? 0) <= nowMs && this.allows(node, nowMs);
    if (this.#target === 'leader' && this.#leader !== null && usable(this.#leader) && this.#leader !== last)
      return this.#leader;
    const start = this.#target === 'spread' && attempt === 0 ? this.#turn++ : attempt;
    const inTurn = this.#order.map((_, step) => this.#order[(start + step) % this.#order.length] as NodeId);
    return (
      inTurn.find((node) => usable(node) && (attempt === 0 || node !== last)) ??
      inTurn.find((node) => this.allows(node, nowMs)) ??
      null
    );
  }

  allows(node: NodeId, nowMs: number): boolean {
    return (this.#breakers.get(node)?.freeAtMs ?? 0) <= nowMs;
  }

  /** The time at which the first breaker lets an attempt through again. */
  freeAtMs(): number {
    return Math.min(...this.#order.map((node) => this.#breakers.get(node)?.freeAtMs ?? 0));
  }

  /** Only these nodes are asked from now on. */
  membersAre(members: readonly NodeId[]): void {
    this.#order = this.#nearest.filter((node) => members.includes(node));
    if (this.#leader !== null && !members.includes(this.#leader)) this.#leader = null;
  }

  leaderIs(node: NodeId): void {
    this.#leader = node;
    this.#suspectUntil.delete(node);
  }

  sent(node: NodeId, nowMs: number): void {
    this.#breakers.get(node)?.sent(nowMs);
  }

  /** reply null: no answer came in time. sentMs: when the attempt left. */
  answered(node: NodeId, reply: Reply | null, sentMs: number, nowMs: number): void {
    const isSilent = () => (this.#servedAtMs?.get(node) ?? -Infinity) <= Math.max(sentMs, nowMs - SUSPECT_MS);
    if (reply === null ? isSilent() : reply.outcome === 'unknown' && reply.reason === 'connection')
      this.#suspectUntil.set(node, nowMs + SUSPECT_MS);
    else if (reply?.outcome === 'ok' && this.#servedAtMs !== null) {
      this.#servedAtMs.set(node, nowMs);
      this.#suspectUntil.delete(node);
    }
    const breaker = this.#breakers.get(node);
    if (isFailure(reply)) breaker?.failed(nowMs);
    else breaker?.succeeded(sentMs);
  }
}
