// Buffers appendEntries messages that arrive after a gap. UDP loses and reorders messages and a leader pipelines them,
// so refusing each early message would cause a storm of refusals. They wait here in log order until the entries before
// them have arrived. Replies tell the leader what is held, so that it sends only the rest again.

import type { AppendEntries, Range } from './messages.ts';

/** Several round trips of a busy leader. */
const MAX_WAITING = 4_096;
/** Replies repeat the latest ranges, so a lost reply costs nothing. */
const MAX_RANGES = 16;

export class EarlyEntries {
  waiting: AppendEntries[] = [];
  /** The entries that arrived last, the latest at the end. */
  latest: Range[] = [];

  /** Drops the message when the buffer is full, because the leader sends it again. */
  add(message: AppendEntries): void {
    if (this.waiting.length >= MAX_WAITING) return;
    let place = this.waiting.length;
    while (place > 0 && (this.waiting[place - 1]?.prevLogIndex ?? 0) > message.prevLogIndex) place--;
    this.waiting.splice(place, 0, message);
    if (message.entries.length > 0) this.note(message.prevLogIndex + 1, message.prevLogIndex + message.entries.length);
  }

  note(first: number, last: number): void {
    const touches = ([from, to]: Range) => from <= last + 1 && first <= to + 1;
    const ends = [first, last, ...this.latest.filter(touches).flat()];
    const merged: Range = [Math.min(...ends), Math.max(...ends)];
    this.latest = [...this.latest.filter((range) => !touches(range)), merged].slice(-MAX_RANGES);
  }

  /** Removes and returns the next message whose entries continue a log that ends at this index. */
  take(lastIndex: number): AppendEntries | null {
    const first = this.waiting[0];
    if (first === undefined || first.prevLogIndex > lastIndex) return null;
    this.waiting.shift();
    this.latest = this.latest.filter(([from]) => from > lastIndex + 1);
    return first;
  }
}
