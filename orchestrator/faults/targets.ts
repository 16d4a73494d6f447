// Finds the nodes that an action means, from what all nodes report at that moment. A selector is resolved once per
// fault: the restart that follows a crash restarts the node that was crashed, and not the new leader.

import type { ChangedLink } from '../../netem/overlay.ts';
import type { NodeId, Reconfigure, Status } from '../../node/contract.ts';
import type { DiskKept } from '../../node/disk-fault.ts';
import type { Action, LimitChange, Plan, Selector, Side } from '../kinds.ts';
import { learnersAfter, membersAfter, membersOf } from '../members.ts';
import type { Change } from '../members.ts';

export type View = ReadonlyMap<NodeId, { readonly status: Status | null; readonly up: boolean }>;
type Pairs = readonly (readonly [NodeId, NodeId])[];

/**
 * An action with the nodes that it strikes; none: no node fits its selector. A cut has the nodes that its selectors
 * name. pairs or links null: the overlay comes off. sides: of a partition, such as 'n1 n2 | n3'.
 */
export type ResolvedAction =
  | { readonly type: 'crash'; readonly nodes: readonly NodeId[]; readonly disk: DiskKept; readonly during?: 'fsync' }
  | { readonly type: 'stop'; readonly nodes: readonly NodeId[]; readonly graceMs: number }
  | ({ readonly type: 'limit'; readonly nodes: readonly NodeId[] } & LimitChange)
  | { readonly type: 'start' | 'restart' | 'pause' | 'resume' | 'detach' | 'attach'; readonly nodes: readonly NodeId[] }
  /** nodes: the leader, which hands over; to null: to whichever node is ready first. */
  | { readonly type: 'transfer'; readonly nodes: readonly NodeId[]; readonly to: NodeId | null }
  | {
      readonly type: 'cut';
      readonly overlay: string;
      readonly nodes: readonly NodeId[];
      readonly pairs: Pairs | null;
      readonly sides: string | null;
    }
  | {
      readonly type: 'links';
      readonly overlay: string;
      readonly nodes: readonly NodeId[];
      readonly links: readonly ChangedLink[] | null;
    }
  | {
      readonly type: 'clock';
      readonly nodes: readonly NodeId[];
      readonly change: Extract<Action, { type: 'clock' }>['change'];
    }
  | {
      readonly type: 'disk';
      readonly nodes: readonly NodeId[];
      readonly change: Extract<Action, { type: 'disk' }>['change'];
    }
  /** When one selector fits no node, nothing is changed. */
  | ({ readonly nodes: readonly NodeId[] } & Reconfigure)
  | { readonly type: 'load'; readonly nodes: readonly NodeId[]; readonly factor: number };

/** All selectors of an action. */
export function selectorsOf(action: Action): readonly Selector[] {
  if (action.type === 'load') return [];
  if (action.type === 'reconfigure') return [...action.add, ...action.remove, ...(action.learn ?? [])];
  if (action.type !== 'cut' && action.type !== 'links') return [action.node];
  const sides: readonly Side[] = (action.type === 'cut' ? action.cuts : action.changes) ?? [];
  return sides.flatMap(({ from, to }) => [...from, ...(to === 'others' ? [] : to)]);
}

/** The node that most nodes of the newest epoch take for the leader. It must be up itself. */
export function leaderOf(view: View): NodeId | null {
  const votes = new Map<number, Map<NodeId, number>>();
  for (const { status, up } of view.values()) {
    if (!up || status === null || status.leader === null || view.get(status.leader)?.up !== true) continue;
    const epoch = votes.get(status.epoch) ?? new Map<NodeId, number>();
    votes.set(status.epoch, epoch.set(status.leader, (epoch.get(status.leader) ?? 0) + 1));
  }
  if (votes.size === 0) return null;
  const newest = [...(votes.get(Math.max(...votes.keys())) ?? [])];
  return (
    newest.sort(
      ([left, leftVotes], [right, rightVotes]) => rightVotes - leftVotes || (left < right ? -1 : 1),
    )[0]?.[0] ?? null
  );
}

export class Resolver {
  readonly #plan: Plan;
  readonly #random: () => number;
  /** The present members, as far as these faults changed them, and the spares that a fault has chosen. */
  #members: readonly NodeId[];
  readonly #changes: Change[] = [];
  readonly #taken = new Set<NodeId>();
  readonly #bound = new Map<string, readonly NodeId[]>();
  /** The nodes that each overlay names, for the action that takes it off. */
  readonly #overlaid = new Map<string, readonly NodeId[]>();

  constructor(plan: Plan, random: () => number) {
    this.#plan = plan;
    this.#random = random;
    this.#members = membersOf(plan);
  }

  get members(): readonly NodeId[] {
    return this.#members;
  }

  /** Makes this fault mean this node by `any`. */
  bind(index: number, node: NodeId): void {
    this.#bound.set(`${index} any`, [node]);
  }

  /** To be called when a change of membership was answered with ok. */
  changed(change: Change): void {
    this.#changes.push(change);
    this.#members = membersAfter(membersOf(this.#plan), this.#changes);
  }

  resolve(entry: Plan['schedule'][number], view: View): ResolvedAction {
    const {
      action,
      fault: { index },
    } = entry;
    switch (action.type) {
      case 'cut': {
        const { nodes, pairs } = this.#sides(action.overlay, action.cuts, index, view);
        return {
          type: 'cut',
          overlay: action.overlay,
          nodes,
          pairs: pairs?.map(([from, to]) => [from, to]) ?? null,
          sides: this.#partition(action.cuts ?? [], index, view),
        };
      }
      case 'links': {
        const { nodes, pairs } = this.#sides(action.overlay, action.changes, index, view);
        return {
          type: 'links',
          overlay: action.overlay,
          nodes,
          links: pairs?.map(([from, to, { change }]) => [from, to, change]) ?? null,
        };
      }
      case 'reconfigure': {
        const [add = [], remove = [], learn = []] = [action.add, action.remove, action.learn ?? []].map((selectors) =>
          selectors.map((selector) => this.#nodes(selector, index, view, false)),
        );
        const all = [...add, ...remove, ...learn];
        if (all.some((nodes) => nodes.length === 0)) return { type: 'reconfigure', nodes: [], add: [], remove: [] };
        return {
          type: 'reconfigure',
          nodes: all.flat(),
          add: add.flat(),
          remove: remove.flat(),
          ...(learn.length === 0 ? {} : { learn: learn.flat() }),
        };
      }
      case 'transfer':
        return { type: 'transfer', ...this.#transfer(action.node, index, view) };
      case 'load':
        return { type: 'load', nodes: [], factor: action.factor };
      default: {
        const nodes = this.#nodes(action.node, index, view, action.type === 'restart' || action.type === 'start');
        const { node: _, ...rest } = action;
        return { ...rest, nodes };
      }
    }
  }

  /** The leader, and the first member of those that are meant which can take over; no nodes: one of them is missing. */
  #transfer(
    selector: Selector,
    index: number,
    view: View,
  ): { readonly nodes: readonly NodeId[]; readonly to: NodeId | null } {
    const leader = leaderOf(view);
    if (leader === null) return { nodes: [], to: null };
    if (selector === 'any') return { nodes: [leader], to: null };
    const to = this.#nodes(selector, index, view, false).find(
      (id) => id !== leader && this.#members.includes(id) && view.get(id)?.up === true,
    );
    return to === undefined ? { nodes: [], to: null } : { nodes: [leader], to };
  }

  /** The nodes that the sides name, and each pair of nodes once, with the last side that contains it. */
  #sides<S extends Side>(
    overlay: string,
    sides: readonly S[] | null,
    index: number,
    view: View,
  ): { readonly nodes: readonly NodeId[]; readonly pairs: readonly (readonly [NodeId, NodeId, S])[] | null } {
    if (sides === null) return { nodes: this.#overlaid.get(overlay) ?? [], pairs: null };
    const pairs = new Map<string, readonly [NodeId, NodeId, S]>();
    const named = new Set<NodeId>();
    for (const side of sides) {
      const senders = this.#all(side.from, index, view);
      const receivers =
        side.to === 'others' ? this.#ids().filter((id) => !senders.includes(id)) : this.#all(side.to, index, view);
      // 'others' and the whole cluster do not count as named: the fault is about the other side.
      for (const id of senders.length < this.#plan.nodes.length ? senders : []) named.add(id);
      for (const id of side.to === 'others' ? [] : receivers) named.add(id);
      for (const sender of senders) {
        for (const receiver of receivers)
          if (sender !== receiver) pairs.set(`${sender} ${receiver}`, [sender, receiver, side]);
      }
    }
    const nodes = this.#ids().filter((id) => named.has(id));
    this.#overlaid.set(overlay, nodes);
    return { nodes, pairs: [...pairs.values()] };
  }

  /** The groups that these cuts keep apart; null: they are not about groups. */
  #partition(cuts: readonly Side[], index: number, view: View): string | null {
    const groups = cuts.flatMap(({ from, to }) =>
      [from, to === 'others' ? [] : to].map((selectors) => this.#all(selectors, index, view).join(' ')),
    );
    const apart = [...new Set(groups)];
    const nodes = apart.flatMap((group) => group.split(' '));
    if (apart.length < 2 || apart.includes('') || new Set(nodes).size < nodes.length) return null;
    return apart.join(cuts.length === 1 ? ' -> ' : ' | ');
  }

  #ids(): readonly NodeId[] {
    return this.#plan.nodes.map(({ id }) => id);
  }

  #all(selectors: readonly Selector[], index: number, view: View): readonly NodeId[] {
    return selectors.flatMap((selector) => this.#nodes(selector, index, view, false));
  }

  #nodes(selector: Selector, index: number, view: View, ofDown: boolean): readonly NodeId[] {
    const key = `${index} ${typeof selector === 'string' ? selector : `region ${selector.region}`}`;
    let nodes = this.#bound.get(key);
    if (nodes === undefined) {
      nodes = this.#bind(selector, view, ofDown);
      this.#bound.set(key, nodes);
    }
    return nodes;
  }

  #nextSpare(): readonly NodeId[] {
    const spare = this.#plan.nodes.find(
      ({ id, joining }) => joining === true && !this.#taken.has(id) && !this.#members.includes(id),
    );
    if (spare === undefined) return [];
    this.#taken.add(spare.id);
    return [spare.id];
  }

  /** ofDown: `any` means a node that is down, for a fault that begins with a start. */
  #bind(selector: Selector, view: View, ofDown: boolean): readonly NodeId[] {
    if (typeof selector !== 'string')
      return this.#plan.nodes.flatMap(({ id, region }) =>
        region === selector.region && this.#members.includes(id) ? id : [],
      );
    if (selector === 'all') return this.#ids().filter((id) => this.#members.includes(id));
    if (selector === 'spare') return this.#nextSpare();
    if (selector === 'learner') return learnersAfter(this.#changes).slice(0, 1);
    const leader = leaderOf(view);
    if (selector === 'leader') return leader === null ? [] : [leader];
    if (selector !== 'any' && selector !== 'any-follower') return [selector];
    const eligible = this.#ids().filter(
      (id) => this.#members.includes(id) && view.get(id)?.up === !ofDown && (selector === 'any' || id !== leader),
    );
    const drawn = eligible[Math.floor(this.#random() * eligible.length)];
    return drawn === undefined ? [] : [drawn];
  }
}
