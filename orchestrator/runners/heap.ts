// How much memory the values of this process take, and how much they may take before it crashes.

import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import type { Plan } from '../kinds.ts';
import type { Memory } from '../load/room.ts';

/** V8 adds the space for new values to its limit, but crashes when the space for those that stay is full. */
const NEW_VALUES_BYTES = 192 * 2 ** 20;

/** Up to this many commands, little more than the lab's own code is alive. */
const SHORT_RUN_COMMANDS = 10_000;

/**
 * By itself V8 lets the heap grow to four times what is alive before it collects. Short simulations have room for more
 * garbage than long ones, and would otherwise spend a tenth of their time on collecting it.
 */
export function keepHeapSmall(plans: readonly Plan[]): void {
  const isShort = ({ runner, load, warmupMs, measureMs }: Plan) =>
    runner === 'sim' && ((load.ratePerSecond ?? Infinity) * (warmupMs + measureMs)) / 1000 <= SHORT_RUN_COMMANDS;
  setFlagsFromString(`--heap-growing-percent=${plans.every(isShort) ? 200 : 40}`);
}

export function heapMemory(): Memory {
  const { used_heap_size: usedBytes, heap_size_limit: limitBytes } = getHeapStatistics();
  return { usedBytes, limitBytes: Math.max(limitBytes / 2, limitBytes - NEW_VALUES_BYTES) };
}
