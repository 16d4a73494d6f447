// The durable log of one node, in virtual time, with group commit: one flush is in flight, and all writes that come
// meanwhile wait for the next one. A crash inside a flush keeps a random prefix of it. What was reported durable is
// lost only through a flipped bit or a wiped disk.
//
// A compaction begins when all writes before it are durable. It takes as long as two flushes, and none waits for it. A
// crash meanwhile leaves the old log or the new one.

import type { Json } from '../node/contract.ts';
import type { DiskChange, DiskKept } from '../node/disk-fault.ts';
import type { LogSize } from '../node/ports.ts';

type Write = { readonly replaces: boolean; readonly entries: readonly string[]; readonly durable: () => void };

/** `entries` are to replace the first `covered` ones of the log. */
type Compaction = {
  readonly entries: readonly string[];
  readonly covered: number;
  readonly done: (size: number | null) => void;
  /** The number of records in the log when it began, or null before that. */
  records: number | null;
};

export type DiskPorts = {
  readonly fsyncMs: number;
  later(afterMs: number, run: () => void): void;
  /** A flush or a compaction has begun. The node may crash during this call. */
  flushing(): void;
  /** A flush is done, and nothing that waited for it has happened yet. The node may crash during this call. */
  flushed(entries: number, bytes: number, tookMs: number): void;
  /** The compacted log has replaced the old one. The node may crash during this call. */
  compacted(): void;
  /** A flush failed, so the node has to end. */
  failed(fault: 'error' | 'full'): void;
};

/** What the next life finds; null if the log is damaged. `torn` says that an unreadable tail was cut off. */
export type FoundLog = { readonly entries: readonly Json[]; readonly log: LogSize; readonly torn: boolean } | null;

/** The length and the CRC-32 of a record. */
const RECORD_BYTES = 8;

export class Disk {
  readonly #ports: DiskPorts;
  #log: string[] = [];
  /** The length of the entries that last replaced the log. */
  #replaced = 0;
  #flushing: readonly Write[] = [];
  #queued: Write[] = [];
  #compaction: Compaction | null = null;
  /** Counts crashes, so that a flush of an earlier life reports nothing. */
  #lives = 0;
  /** The number of records in the log, one for each flush. */
  #records = 0;
  #torn = false;
  #damaged = false;
  /** Whether a wipe has taken what was reported durable. */
  #wiped = false;
  #change: DiskChange | null = null;

  constructor(ports: DiskPorts) {
    this.#ports = ports;
  }

  append(entries: readonly string[], durable: () => void): void {
    this.#write({ replaces: false, entries, durable });
  }

  /** Replaces the whole log, all or nothing. */
  replace(entries: readonly string[], durable: () => void): void {
    this.#write({ replaces: true, entries, durable });
  }

  /** Replaces everything that was written before this call. */
  compact(values: readonly Json[], done: (size: number | null) => void): void {
    const entries = values.map((entry) => JSON.stringify(entry));
    let covered = this.#log.length;
    for (const write of [...this.#flushing, ...this.#queued]) covered += write.entries.length;
    this.#compaction = { entries, covered, done, records: null };
    this.#beginCompaction();
  }

  /** Null returns to the plan's disk. A flush in flight is not affected. */
  change(change: DiskChange | null): void {
    this.#change = change === null ? null : { ...this.#change, ...change };
  }

  /** Reads the log for a new life, and cuts off a torn tail. */
  open(): FoundLog {
    if (this.#damaged) return null;
    const torn = this.#torn;
    this.#torn = false;
    const log = { replaced: this.#replaced, since: sizeOf(this.#log) - this.#replaced };
    return { entries: this.entries(), log, torn };
  }

  /** Whether earlier lives wrote to this disk, and it is empty now. */
  get isLost(): boolean {
    return this.#wiped && this.#log.length === 0;
  }

  entries(): readonly Json[] {
    return this.#log.map((text) => JSON.parse(text) as Json);
  }

  /**
   * Ends the life. A bit is flipped only if there is a record before the last one: a damaged last record would look
   * like a torn tail.
   */
  crash(mode: DiskKept, random: () => number): void {
    const steps = this.#flushing.reduce((sum, write) => sum + stepsOf(write), 0);
    let kept = mode === 'keep' ? Infinity : mode === 'lose-unsynced' ? Math.floor(random() * (steps + 1)) : 0;
    for (const write of mode === 'keep' ? [...this.#flushing, ...this.#queued] : this.#flushing) {
      if (kept >= stepsOf(write)) this.#apply(write);
      else if (!write.replaces) this.#log.push(...write.entries.slice(0, kept));
      kept = Math.max(0, kept - stepsOf(write));
    }
    if (this.#compaction !== null && this.#compaction.records !== null && random() < 0.5) this.#adopt(this.#compaction);
    this.#compaction = null;
    if (mode === 'torn-tail') this.#torn = true;
    if (mode === 'flip-bit' && this.#records > 1) this.#damaged = true;
    if (mode === 'wipe') {
      this.#wiped ||= this.#records > 0;
      this.#log = [];
      this.#replaced = 0;
      this.#records = 0;
      this.#damaged = false;
      this.#torn = false;
    }
    this.#flushing = [];
    this.#queued = [];
    this.#lives++;
  }

  #write(write: Write): void {
    this.#queued.push(write);
    if (this.#flushing.length === 0) this.#flush();
  }

  #flush(): void {
    const life = this.#lives;
    const fault = this.#change?.fault;
    const tookMs = this.#flushMs;
    this.#flushing = this.#queued;
    this.#queued = [];
    this.#ports.later(tookMs, () => {
      if (life !== this.#lives) return;
      if (fault === undefined) this.#finish(tookMs);
      else this.#ports.failed(fault);
    });
    this.#ports.flushing();
  }

  #finish(tookMs: number): void {
    const writes = this.#flushing;
    this.#flushing = [];
    let entries = 0;
    let bytes = 0;
    if (writes.some(({ replaces }) => replaces)) this.#records = 0;
    this.#records++;
    for (const write of writes) {
      this.#apply(write);
      entries += write.entries.length;
      for (const text of write.entries) bytes += text.length + RECORD_BYTES;
    }
    this.#ports.flushed(entries, bytes, tookMs);
    this.#beginCompaction();
    if (this.#queued.length > 0) this.#flush();
    for (const write of writes) write.durable();
  }

  #apply(write: Write): void {
    if (!write.replaces) {
      this.#log.push(...write.entries);
      return;
    }
    this.#log = [...write.entries];
    this.#replaced = sizeOf(write.entries);
    this.#compaction?.done(null);
    this.#compaction = null;
  }

  #beginCompaction(): void {
    const compaction = this.#compaction;
    if (compaction === null || compaction.records !== null || this.#log.length < compaction.covered) return;
    compaction.records = this.#records;
    const life = this.#lives;
    const fault = this.#change?.fault;
    this.#ports.later(2 * this.#flushMs, () => {
      if (life !== this.#lives || compaction !== this.#compaction) return;
      if (fault !== undefined) {
        this.#ports.failed(fault);
        return;
      }
      this.#adopt(compaction);
      this.#compaction = null;
      this.#ports.compacted();
      compaction.done(sizeOf(compaction.entries));
    });
    this.#ports.flushing();
  }

  #adopt({ entries, covered, records }: Compaction): void {
    this.#log = [...entries, ...this.#log.slice(covered)];
    this.#replaced = sizeOf(entries);
    this.#records += 1 - (records ?? 0);
  }

  get #flushMs(): number {
    return Math.max(this.#ports.fsyncMs, this.#change?.fsyncMs ?? 0);
  }
}

function sizeOf(entries: readonly string[]): number {
  return entries.reduce((sum, text) => sum + text.length, 0);
}

/** The number of moments during a write at which a crash would leave different logs. */
function stepsOf(write: Write): number {
  return write.replaces ? 1 : write.entries.length;
}
