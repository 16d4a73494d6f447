// Divides a list into pages that fit into a message.

import type { Json } from '../contract.ts';
import { jsonBytes } from '../json-bytes.ts';

/** Space for the fields around a list. */
export const ENVELOPE_BYTES = 512;

/** As many items from `first` on as fit into one message, and at least one if there is one. */
export function pageOf<T extends Json>(items: readonly T[], maxMessageBytes: number, first = 0): readonly T[] {
  let room = maxMessageBytes - ENVELOPE_BYTES;
  let end = first;
  for (; end < items.length; end++) {
    room -= jsonBytes(items[end] ?? null) + 1;
    if (room < 0 && end > first) break;
  }
  return items.slice(first, end);
}

/** At most `most` pages. */
export function* pagesOf<T extends Json>(
  items: readonly T[],
  maxMessageBytes: number,
  most = Infinity,
): Generator<readonly T[]> {
  for (let first = 0, count = 0; first < items.length && count < most; count++) {
    const page = pageOf(items, maxMessageBytes, first);
    first += page.length;
    yield page;
  }
}
