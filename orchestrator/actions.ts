// What can be done to a cluster, to which nodes, and at which moment. kinds.ts exports all of it.

import type { LinkChange } from '../netem/overlay.ts';
import type { ClockSpec } from '../node/clock.ts';
import type { NodeId } from '../node/contract.ts';
import type { DiskChange, DiskKept } from '../node/disk-fault.ts';
import type { TriggerPoint } from '../sim/trigger-points.ts';

/** Which nodes a fault means when it happens. spare: the next that waits to join; learner: the first that learns. */
export type Selector =
  | NodeId
  | 'leader'
  | 'any-follower'
  | 'any'
  | 'all'
  | 'spare'
  | 'learner'
  | { readonly region: string };

/** The links from some nodes to others, in this direction only. */
export type Side = { readonly from: readonly Selector[]; readonly to: readonly Selector[] | 'others' };

/** What a container may use. cpus may be a fraction, such as 0.1. Absent: as it is; null: back to the plan. */
export type LimitChange = { readonly cpus?: number | null; readonly memoryBytes?: number | null };

/** Everything that a runner can do to a cluster. Faults are made of these actions; a runner lists those it supports. */
export type Action =
  /** start does nothing to a node that is up; restart crashes it first. */
  | { readonly type: 'start' | 'restart' | 'pause' | 'resume'; readonly node: Selector }
  /** Takes the network device of a node away, with all that the kernel holds for it, or gives the node a new one. */
  | { readonly type: 'detach' | 'attach'; readonly node: Selector }
  /** The kernel may end a node that has too little memory. */
  | ({ readonly type: 'limit'; readonly node: Selector } & LimitChange)
  /** Asks the leader to make this node the leader; any: whichever is ready first. */
  | { readonly type: 'transfer'; readonly node: Selector }
  /** Ends the node in order, or kills it when that takes longer than graceMs. */
  | { readonly type: 'stop'; readonly node: Selector; readonly graceMs: number }
  /** during fsync: kills each node in the next flush that it begins, and delays the rest of the fault by that wait. */
  | { readonly type: 'crash'; readonly node: Selector; readonly disk: DiskKept; readonly during?: 'fsync' }
  /** Cuts links under the name of an overlay; null takes the overlay off. */
  | { readonly type: 'cut'; readonly overlay: string; readonly cuts: readonly Side[] | null }
  /** Changes links under the name of an overlay. Where two changes meet on one link, the later one holds. */
  | {
      readonly type: 'links';
      readonly overlay: string;
      readonly changes: readonly (Side & { readonly change: LinkChange })[] | null;
    }
  /** stepMs is added to the present offset; null: back to the clock of the plan. */
  | {
      readonly type: 'clock';
      readonly node: Selector;
      readonly change: (Partial<ClockSpec> & { readonly stepMs?: number }) | null;
    }
  /** null: back to the disk of the plan. */
  | { readonly type: 'disk'; readonly node: Selector; readonly change: DiskChange | null }
  /** Changes the members. The rest of the fault waits for the answer, and does not happen unless that is ok. */
  | {
      readonly type: 'reconfigure';
      readonly add: readonly Selector[];
      readonly remove: readonly Selector[];
      readonly learn?: readonly Selector[];
    }
  /** Lets commands arrive so many times as fast as planned. The factors of several faults multiply. */
  | { readonly type: 'load'; readonly factor: number };

/**
 * Binds a fault to a moment instead of a time. From its planned time on, the fault waits until one node has gone
 * through all these moments in order, and happens afterMs later. With 0 it happens at that very instant, in the middle
 * of what the node does. `any` then means this node.
 */
export type Aim = {
  readonly moments: readonly TriggerPoint[];
  /** How many times the moments are let pass first. */
  readonly passes: number;
  /** Absent: whichever node comes first. */
  readonly node?: NodeId;
  readonly afterMs: number;
  /** Nothing of the fault happens from this time on. */
  readonly untilMs: number;
};
