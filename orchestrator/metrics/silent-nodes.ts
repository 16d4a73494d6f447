// Finds nodes that run but take no part: since they started or resumed they have committed nothing new, although others
// have for long enough. What a node commits again from its own log is not new.

import type { AnySubject, NodeId, Status } from '../../node/contract.ts';
import type { LabEvent, Plan, SilentNode } from '../kinds.ts';
import { membersOf } from '../members.ts';
import { NodeStates } from './node-states.ts';

/** A node has so many of the longest periods of its protocol to take part again. */
const PERIODS = 10;
const DEFAULT_PERIOD_MS = 1000;

type Running = {
  readonly life: number;
  readonly sinceMs: number;
  /** When another node first committed something that nobody had committed before sinceMs. */
  othersMs: number | null;
  commits: boolean;
};

export class SilentNodes {
  readonly #patienceMs: number;
  readonly #states = new NodeStates();
  readonly #running = new Map<NodeId, Running>();
  /** The last slot that each node has committed, unless its disk was wiped since. */
  readonly #reached = new Map<NodeId, number>();
  #lastSlot = 0;
  #configuration: Status['configurations'][number];

  constructor(plan: Plan, protocol: AnySubject) {
    this.#patienceMs = PERIODS * (protocol.longestPeriodMs?.(plan.options) ?? DEFAULT_PERIOD_MS);
    this.#configuration = { slot: 0, members: membersOf(plan) };
  }

  observe(event: LabEvent): void {
    if (event.type === 'committed' || event.type === 'restored')
      return this.#commit(event.node, event.at.slot, event.atMs);
    if (event.type === 'action' && event.action.type === 'crash' && event.action.disk === 'wipe')
      for (const node of event.nodes) this.#reached.delete(node);
    if (event.type === 'status') {
      const latest = event.status.configurations.at(-1);
      if (latest !== undefined && latest.slot > this.#configuration.slot) this.#configuration = latest;
    }
    this.#states.observe(event, (node, { state, life }) => {
      if (state === 'down' || state === 'paused') this.#running.delete(node);
      else if (this.#running.get(node)?.life !== life)
        this.#running.set(node, { life, sinceMs: event.atMs, othersMs: null, commits: false });
    });
  }

  /** lastMs: the time of the last event. */
  finish(lastMs: number): readonly SilentNode[] {
    return this.#configuration.members.flatMap((node) => {
      const running = this.#running.get(node);
      if (running === undefined || running.commits || running.othersMs === null) return [];
      return lastMs - running.othersMs < this.#patienceMs ? [] : [{ node, sinceMs: running.sinceMs }];
    });
  }

  /** How far the last member that runs is behind the newest commit; null where no node reports commits. */
  behind(): number | null {
    const runs = this.#configuration.members.filter((node) => this.#running.has(node));
    const slots = runs.map((node) => this.#reached.get(node) ?? 0);
    return this.#lastSlot === 0 || slots.length === 0 ? null : this.#lastSlot - Math.min(...slots);
  }

  #commit(node: NodeId, slot: number, atMs: number): void {
    const running = this.#running.get(node);
    if (slot > (this.#reached.get(node) ?? 0)) {
      this.#reached.set(node, slot);
      if (running !== undefined) running.commits = true;
    }
    if (slot <= this.#lastSlot) return;
    this.#lastSlot = slot;
    for (const [other, each] of this.#running) if (other !== node) each.othersMs ??= atMs;
  }
}
