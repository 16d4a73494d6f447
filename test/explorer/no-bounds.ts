// Bounds of an exploration in which nothing happens but what a test adds.

import type { Bounds } from '../../orchestrator/verification/explore/bounds.ts';

export const NO_BOUNDS: Bounds = {
  commands: 0,
  crashes: 0,
  wipes: 0,
  slowDisks: 0,
  duplicates: false,
  together: 1,
  atOnce: [],
  timers: 0,
  clockMs: 0,
};
