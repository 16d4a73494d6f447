// The log of one server: entries, how far they are committed, and the configurations that follow from them. In the
// lab's terms, a log index is a slot and a term is an epoch.
//
// The log on disk begins with a snapshot once it has been shortened. In memory, entries before the snapshot are kept a
// little longer, for followers that lag.

import { assert } from '../../assert.ts';
import { Log } from '../../kit/log.ts';
import type { Offer } from '../../kit/state-transfer.ts';
import { type Configuration, Configurations } from './configurations.ts';
import type { DiskEntry, LogEntry, RaftEnv, Snapshot, Written } from './messages.ts';

export class DurableLog {
  readonly env: RaftEnv;
  readonly entries = new Log<LogEntry>();
  commitIndex = 0;
  readonly configurations: Configurations;
  /** The last entry of the latest snapshot. */
  snapshot: { readonly index: number; readonly written: Written } = { index: 0, written: {} };

  constructor(env: RaftEnv) {
    this.env = env;
    this.configurations = new Configurations(env.joining ? null : env.members);
  }

  get lastIndex(): number {
    return this.entries.lastIndex;
  }

  termAt(index: number): number {
    return this.entries.termAt(index);
  }

  /** The size of an entry in a message. */
  bytesOf(entry: LogEntry): number {
    return this.env.sizeOf(entry) + 1;
  }

  /** How far the entries from `first` to at most `upTo` fit into maxBytes. The first one always does. */
  fit(first: number, upTo: number, maxBytes: number): { readonly last: number; readonly bytes: number } {
    const { base, bytes: sizes } = this.entries;
    let last = first - 1;
    let bytes = 0;
    for (; last < upTo; last++) {
      const size = (sizes[last - base] ||= this.bytesOf(this.entries.at(last + 1)));
      if (bytes > 0 && bytes + size > maxBytes) break;
      bytes += size;
    }
    return { last, bytes };
  }

  between(first: number, last: number): readonly LogEntry[] {
    const { entries, base } = this.entries;
    return entries.slice(first - base - 1, last - base);
  }

  /** Adds an entry in memory. A configuration applies from now on, committed or not. */
  append(entry: LogEntry, bytes = 0): number {
    const index = this.entries.append(entry, bytes);
    if (entry.configuration !== undefined) this.configurations.append(index, entry.configuration);
    return index;
  }

  /** Removes entries from memory. If configurations were among them, the one before them applies again. */
  truncate(from: number): void {
    this.entries.truncate(from);
    this.configurations.truncate(from);
  }

  /** Replaces everything from this index on by other entries, also on disk. */
  replaceFrom(from: number, entries: readonly LogEntry[]): void {
    if (from <= this.lastIndex) {
      assert(from > this.commitIndex, `${this.env.self} would remove the committed entry ${from}`);
      this.truncate(from);
      this.env.persist({ truncateFrom: from });
    }
    for (const entry of entries) this.place(this.append(entry));
    this.env.persist(...entries);
  }

  /** Tells the lab which command stands where. */
  place(index: number): void {
    const { term, command } = this.entries.at(index);
    this.env.place(command?.id ?? null, { epoch: term, slot: index });
  }

  commitUpTo(index: number): void {
    while (this.commitIndex < index) {
      const slot = ++this.commitIndex;
      const { term, command } = this.entries.at(slot);
      this.env.commit(command, { epoch: term, slot });
    }
  }

  /** The last configuration, if it is committed. */
  get committedConfiguration(): Configuration | null {
    const { latest } = this.configurations;
    return latest === null || latest.slot > this.commitIndex ? null : latest.configuration;
  }

  /** When this entry was written. Empty where nobody noted it. */
  writtenAt(index: number): Written {
    if (index === this.snapshot.index) return this.snapshot.written;
    return index > this.entries.base && index <= this.lastIndex ? this.entries.at(index) : {};
  }

  /** The state after everything that is committed. Call it between turns. */
  takeSnapshot(): Snapshot {
    const { state, at } = this.env.snapshot();
    const { writtenMs, endsLease } = this.writtenAt(at.slot);
    return {
      index: at.slot,
      term: at.epoch,
      ...(writtenMs === undefined ? {} : { writtenMs }),
      ...(endsLease === undefined ? {} : { endsLease }),
      configurations: this.configurations.neededAt(at.slot),
      state,
    };
  }

  offer(): Offer {
    const snapshot = this.takeSnapshot();
    return { slot: snapshot.index, state: snapshot };
  }

  /** Continues behind a snapshot, from this server's own disk or from the leader. Entries that follow on it stay. */
  install(snapshot: Snapshot): void {
    const { index, term, configurations, state } = snapshot;
    if (this.termAt(index) === term) this.entries.forget(index);
    else {
      this.configurations.truncate(0);
      this.entries.reset(index, term);
    }
    this.configurations.replaceUpTo(index, configurations);
    this.env.restore(state, { epoch: term, slot: index });
    this.commitIndex = index;
    this.noteSnapshot(snapshot);
  }

  noteSnapshot({ index, writtenMs, endsLease }: Snapshot): void {
    this.snapshot = {
      index,
      written: {
        ...(writtenMs === undefined ? {} : { writtenMs }),
        ...(endsLease === undefined ? {} : { endsLease }),
      },
    };
  }

  /** What the disk has to hold after this snapshot. */
  recordsAfter(index: number): readonly DiskEntry[] {
    const { entries, base } = this.entries;
    return entries.slice(Math.max(0, index - base));
  }
}
