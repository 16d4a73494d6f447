// The timeline of a run: its faults, its outages with their causes, and its leaders. It is computed once
// (metrics/timeline/), stored in the summary, and read by everything that reports on faults. kinds.ts exports all of
// it. Times are ms since the start of the run.

import type { NodeId } from '../node/contract.ts';

export type Timeline = {
  readonly faults: readonly TimelineFault[];
  /** In order of time. Of more than 200, the longest. */
  readonly outages: readonly TimelineOutage[];
  /** Who led from when on; null: nobody. Empty unless leadership is stable. */
  readonly leaders: readonly { readonly fromMs: number; readonly node: NodeId | null }[];
  /** The longest that requests wait for the next commit without a fault; null: no such time was seen. */
  readonly normalGapMs: number | null;
  /** The measure window up to the first fault that had an effect, or that changed the leader or the members. */
  readonly steady: { readonly fromMs: number; readonly toMs: number };
  /** The setting that decides how long a failover takes; null: the protocol or system states none. */
  readonly detection: { readonly name: string; readonly fromMs: number; readonly toMs: number } | null;
};

export type FaultInterval = {
  readonly name: string;
  /** Counts the faults of the experiment from 0. */
  readonly index: number;
  readonly nodes: readonly NodeId[];
  /** Of a partition: 'n1 n2 | n3', or 'n1 -> n2' one way. Of a leadership transfer: 'n1 -> n2'. */
  readonly sides?: string;
  readonly fromMs: number;
  /** null: nothing ended it. */
  readonly toMs: number | null;
};

export type TimelineFault = FaultInterval & {
  /**
   * outage: it caused one. slowdown: requests took longer or failed. contributed: it did no harm alone, but a later
   * fault would have done less without it. harmless: requests were served as before. unknown: it caused no outage, and
   * too few requests before or during it show whether it slowed them.
   */
  readonly effect: 'outage' | 'slowdown' | 'contributed' | 'harmless' | 'unknown';
  /** How many outages it caused, alone or with others. */
  readonly outages: number;
  readonly slowdown?: Slowdown;
  /** Set where the fault did not do what was asked. */
  readonly unmet?: Unmet;
};

export type Slowdown =
  /** Of the client region and kind of request that suffered most. */
  | {
      readonly kind: 'latency';
      readonly region: string;
      readonly reads: boolean;
      readonly percentile: 50 | 90;
      readonly beforeMs: number;
      readonly duringMs: number;
    }
  /** Single requests took far longer than any before. failed: those of them that never succeeded. */
  | { readonly kind: 'requests'; readonly count: number; readonly failed: number; readonly longestMs: number };

export type Unmet = {
  readonly asked: 'join' | 'promotion' | 'removal' | 'replacement' | 'transfer';
  /** The node that should have joined, left or led; null: any. */
  readonly node: NodeId | null;
  /**
   * refused, unanswered: a membership change was not made. late: it was made only after the load had ended. silent: it
   * was made, but the new node never committed anything. given-up: the node that was asked for did not become leader.
   */
  readonly outcome: 'refused' | 'unanswered' | 'late' | 'silent' | 'given-up';
  /** The last reason that a leader gave for refusing. */
  readonly reason?: string;
  /** Who led when a transfer ended. */
  readonly leader?: NodeId;
};

/** A time in which requests waited and none was committed, clearly longer than the normal gap. */
export type TimelineOutage = {
  readonly fromMs: number;
  readonly toMs: number;
  /** false: it lasted until the end of the measure window, so its length is a lower bound. */
  readonly ended: boolean;
  /** The index of the fault that caused it; several where they cannot be told apart, none where none explains it. */
  readonly causes: readonly number[];
  /** It was the end of the fault that caused it, such as a heal or a restart. */
  readonly byEnd: boolean;
  /** Earlier faults without which the cause would have done no harm, or less. */
  readonly contributing: readonly number[];
};
