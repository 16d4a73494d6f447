// How much memory the values of this process take, and how much they may take before it crashes.

import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import type { Memory } from '../load/room.ts';

/** V8 adds the space for new values to its limit, but crashes when the space for those that stay is full. */
const NEW_VALUES_BYTES = 192 * 2 ** 20;

/** By itself V8 lets the heap grow to four times what is alive before it collects. */
export function keepHeapSmall(): void {
  setFlagsFromString('--heap-growing-percent=40');
}

export function heapMemory(): Memory {
  const { used_heap_size: usedBytes, heap_size_limit: limitBytes } = getHeapStatistics();
  return { usedBytes, limitBytes: Math.max(limitBytes / 2, limitBytes - NEW_VALUES_BYTES) };
}
