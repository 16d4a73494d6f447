// How far an exploration goes, and what a global state has left of it: a budget of crashes, slow disks, timers and
// commands, packed into one word.

export type Bounds = {
  /** Commands that clients submit, in the order of their numbers, each to any node. */
  readonly commands: number;
  /** Crashes, each followed by a restart of the node. */
  readonly crashes: number;
  /** Crashes after which the node finds its disk empty. */
  readonly wipes: number;
  /** How often the disk of a node falls behind. */
  readonly slowDisks: number;
  /**
   * Whether a message that has arrived may arrive again, any number of times. The set of messages on the way then only
   * grows, so there are fewer states.
   */
  readonly duplicates: boolean;
  /** The most messages that a node handles in one turn, as a host does when they arrive while it is busy. */
  readonly together: number;
  /**
   * Names of messages that arrive within the step that sends them, in the order of their receivers, and are never lost.
   */
  readonly atOnce: readonly string[];
  /** Timers that fire, of all nodes together. Alarms do not count. */
  readonly timers: number;
  /** Alarms fire while the clock of their node is below this. Clocks begin at 0. */
  readonly clockMs: number;
};

/** Each budget has 4 bits of the word, the set of commands has 8. */
export const MOST = { nodes: 7, commands: 8, budget: 15, together: 4 } as const;

// One unit of each budget, and the first command that was not submitted yet.
export const CRASH = 1;
export const SLOW = 1 << 4;
export const TIMER = 1 << 8;
export const COMMAND = 1 << 12;
export const WIPE = 1 << 20;
/** The bits of one budget. */
export const BUDGET = 15;

/** Whether the first state has the same commands left as the other one, and at least as much of every budget. */
export function hasAsMuchLeft(budgets: number, other: number): boolean {
  return (
    budgets >> 12 === other >> 12 &&
    [CRASH, SLOW, TIMER].every((unit) => (budgets & (BUDGET * unit)) >= (other & (BUDGET * unit)))
  );
}
