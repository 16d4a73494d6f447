// An entry of `plots:` in an experiment. Plans keep it, so that results can be drawn without their file.

import type { Json } from '../../../node/contract.ts';

export const PLOT_KINDS = ['cdf', 'regions', 'throughput-latency', 'timeline', 'phases', 'sweep', 'surface'] as const;

export type PlotRequest = {
  readonly kind: (typeof PLOT_KINDS)[number];
  /** Of its files; absent: the kind. */
  readonly name?: string;
  /** Absent: commit.p50. */
  readonly figure?: string;
  /** Swept paths; absent: the first ones. */
  readonly x?: string;
  readonly y?: string;
  /** Only the runs with these swept values. */
  readonly where?: { readonly [path: string]: Json };
  /** Absent: one column of a paper that has two. */
  readonly width?: 'column' | 'page';
};
