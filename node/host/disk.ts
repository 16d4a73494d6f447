// The durable log of one node, with group commit. One flush is in flight; all that is queued meanwhile becomes one
// record and one write of the next flush. Once a callback has reported entries as durable, they survive any crash. A
// disk error ends the node and is never retried, because after a failed fsync nobody knows what the disk holds.
//
// After a failed flush, Linux may keep the written pages as clean: they can be read, the next flush succeeds, and the
// disk has never seen them (Rebello et al., "Can applications recover from fsync failures?", USENIX ATC 2020). So the
// next life writes again what the mark of durable-mark.ts does not cover, before it uses any of it.
//
// A replacement is written to a new file, which is renamed to the log once it is durable: all or nothing. A compaction
// does that beside the flushes (compaction.ts).

import fs from 'node:fs';
import { join } from 'node:path';
import type { Json } from '../contract.ts';
import { DISK_TRACES } from '../disk-fault.ts';
import type { DiskChange } from '../disk-fault.ts';
import type { LogSize } from '../ports.ts';
import { COMPACTED_FILE, finished, settleFiles, writeCompacted } from './compaction.ts';
import type { Compaction } from './compaction.ts';
import { makeFolder } from './durable-folder.ts';
import { durableBytes, DurableMark, identityOf } from './durable-mark.ts';
import { codeOf, EXIT, Failure } from './failure.ts';
import { FILE, GROWTH_BYTES, LogFile, writeAll } from './log-file.ts';
import { recover } from './log-record.ts';

/** A replacement on its way. */
const NEW_FILE = 'log.new';

type Queued = { readonly replaces: boolean; readonly entries: readonly string[]; readonly durable: () => void };

export type DiskSettings = {
  /** Begins each message about a failure. */
  readonly node: string;
  readonly folder: string;
  readonly growthBytes?: number | undefined;
  /** The least duration of a flush. */
  readonly minimumMs: number;
  /** The fault that is in force on the disk. */
  readonly change: () => DiskChange | null;
  readonly now: () => number;
  /** A flush has begun: its bytes are written, and the kernel has been asked to make them durable. May never return. */
  readonly inFlush: () => void;
  /** Called after each flush, before its callbacks. */
  readonly flushed: (entries: number, bytes: number, tookMs: number) => void;
  /** Called after the callbacks of a flush. */
  readonly settled: () => void;
  /** Reports one of DISK_TRACES. The process may end right after it. */
  readonly trace: (name: string, detail?: string) => void;
  /** The process has to end. Nothing more becomes durable. */
  readonly failed: (failure: Failure) => void;
};

/**
 * Opens or creates the log in a folder, cuts off a torn tail, and makes the returned entries durable. Throws a Failure.
 */
export function openDisk(settings: DiskSettings): {
  readonly disk: Disk;
  readonly entries: readonly Json[];
  readonly size: LogSize;
} {
  const path = join(settings.folder, FILE);
  try {
    makeFolder(settings.folder);
    fs.rmSync(join(settings.folder, NEW_FILE), { force: true });
    settleFiles(settings.folder);
    const existed = fs.existsSync(path);
    const log = existed ? fs.readFileSync(path) : Buffer.alloc(0);
    const found = recover(log);
    if ('damagedAt' in found)
      throw damage(settings, path, found.damagedAt, `a valid record follows at byte ${found.validAt}`);
    const fd = fs.openSync(path, existed ? 'r+' : 'w+');
    const identity = identityOf(fd);
    const durable = durableBytes(settings.folder, identity) ?? 0;
    if (durable > found.end) {
      fs.closeSync(fd);
      throw damage(settings, path, found.end, `it was durable up to byte ${durable}`);
    }
    if (found.torn) fs.ftruncateSync(fd, found.end);
    const size = found.torn ? found.end : log.length;
    if (durable < found.end) writeAll(fd, log.subarray(durable), size - durable, durable);
    const { growthBytes = GROWTH_BYTES } = settings;
    const file = new LogFile(fd, { end: found.end, records: found.records, size }, growthBytes);
    fs.fsyncSync(fd);
    const folderFd = fs.openSync(settings.folder, 'r');
    fs.fsyncSync(folderFd);
    if (found.torn) settings.trace(DISK_TRACES.torn);
    return {
      disk: new Disk(settings, file, folderFd, new DurableMark(settings.folder)),
      entries: found.entries,
      size: found.size,
    };
  } catch (error) {
    throw error instanceof Failure ? error : diskFailure(settings, error);
  }
}

/** because: how it is known that the entries there were durable once. */
function damage({ node, trace }: DiskSettings, path: string, at: number, because: string): Failure {
  trace(DISK_TRACES.damaged);
  return new Failure(
    EXIT.machineLacks,
    `${node}: ${path} is damaged at byte ${at}: ${because}, so durable entries are lost; let a new node take its ` +
      `place (lab fault replace-node ${node}), because with an empty folder it would forget its votes`,
  );
}

function diskFailure(settings: DiskSettings, error: unknown): Failure {
  const code = codeOf(error);
  const remedy = code === 'ENOSPC' ? 'make room on the disk' : 'check the disk and the rights on the folder';
  return new Failure(
    EXIT.machineLacks,
    `${settings.node}: the log in ${settings.folder} cannot be kept (${code}); ${remedy}, then start the node again`,
    error,
  );
}

/** An error as the kernel would report it. */
function emulated(fault: 'error' | 'full'): Error {
  const code = fault === 'full' ? 'ENOSPC' : 'EIO';
  return Object.assign(new Error(`${code}: a fault of the experiment`), { code });
}

/** Errors of the kernel name a system call; emulated ones do not. */
function isOfKernel(error: unknown): boolean {
  return error instanceof Error && 'syscall' in error;
}

export class Disk {
  /** Counts the flushes of this life. */
  fsyncs = 0;
  readonly #settings: DiskSettings;
  readonly #folderFd: number;
  readonly #mark: DurableMark;
  #file: LogFile;
  #queue: Queued[] = [];
  #inFlight = false;
  #compaction: Compaction | null = null;
  #failed = false;
  #idle: (() => void)[] = [];

  constructor(settings: DiskSettings, file: LogFile, folderFd: number, mark: DurableMark) {
    this.#settings = settings;
    this.#file = file;
    this.#folderFd = folderFd;
    this.#mark = mark;
    mark.set(file.identity, file.end);
  }

  /** Entries are JSON texts. */
  append(entries: readonly string[], durable: () => void): void {
    this.#queue.push({ replaces: false, entries, durable });
  }

  replace(entries: readonly string[], durable: () => void): void {
    this.#queue.push({ replaces: true, entries, durable });
  }

  /** Replaces everything before this call, in the background. There is one at a time. A replacement makes it void. */
  compact(entries: readonly Json[], done: (size: number | null) => void): void {
    const compaction: Compaction = {
      entries,
      done,
      covered: this.#queue.length,
      since: [],
      file: null,
      size: 0,
      cancelled: false,
    };
    this.#compaction = compaction;
    this.#writeCompacted(compaction).catch((error: unknown) => this.#fail(error));
  }

  /** Flushes everything that is queued. If a flush is in flight, the next one begins at its end. */
  flush(): void {
    const compaction = this.#compaction;
    const switches = compaction !== null && compaction.file !== null;
    if (this.#inFlight || this.#failed || (this.#queue.length === 0 && !switches)) return;
    const replacement = this.#queue.findLastIndex((queued) => queued.replaces);
    const waits = replacement >= 0 && compaction !== null;
    if (waits && !switches) {
      // Its end calls this method again.
      compaction.cancelled = true;
      return;
    }
    const queue = waits ? [] : this.#queue.splice(0);
    this.#inFlight = true;
    const { minimumMs, change, now } = this.#settings;
    const startMs = now();
    const endMs = startMs + Math.max(minimumMs, change()?.fsyncMs ?? 0);
    const synced = (bytes: number) => this.#synced(queue, bytes, startMs, endMs);
    try {
      this.#check();
      // Writes before a replacement are replaced too, and count as durable once it is.
      if (replacement >= 0 && !waits) this.#replaceFile(textsOf(queue.slice(replacement)), synced);
      else this.#appendRecord(queue, synced);
    } catch (error) {
      this.#fail(error);
      return;
    }
    this.#settings.inFlush();
  }

  /** Closes the files once nothing is queued or in flight. */
  async close(): Promise<void> {
    if (this.#compaction !== null) this.#compaction.cancelled = true;
    this.flush();
    if (this.#inFlight || this.#compaction !== null)
      await new Promise<void>((resolve) => {
        this.#idle.push(resolve);
      });
    fs.closeSync(this.#file.fd);
    fs.closeSync(this.#folderFd);
    this.#mark.close();
  }

  /** Throws if a fault of the experiment is in force. */
  #check(): void {
    const fault = this.#settings.change()?.fault;
    if (fault !== undefined) throw emulated(fault);
  }

  #appendRecord(queue: readonly Queued[], synced: (bytes: number) => void): void {
    const compaction = this.#compaction;
    const before = this.#file;
    let texts = textsOf(queue);
    if (compaction !== null) {
      for (const text of textsOf(queue.slice(compaction.covered))) compaction.since.push(text);
      compaction.covered = 0;
      if (compaction.file !== null) {
        texts = compaction.since;
        this.#file = compaction.file;
        compaction.file = null;
      }
    }
    const file = this.#file;
    const bytes = file.append(texts);
    fs.fdatasync(
      file.fd,
      this.#then(() => {
        if (compaction !== null && file !== before)
          this.#renameCompacted(compaction, before).catch((error: unknown) => this.#fail(error));
        synced(bytes);
      }),
    );
  }

  async #writeCompacted(compaction: Compaction): Promise<void> {
    const { folder, growthBytes = GROWTH_BYTES } = this.#settings;
    const place = { folder, folderFd: this.#folderFd, growthBytes };
    compaction.file = await writeCompacted(compaction, place, () => this.#check());
    if (compaction.file === null) this.#endCompaction(compaction, null);
    else this.flush();
  }

  async #renameCompacted(compaction: Compaction, before: LogFile): Promise<void> {
    const { folder } = this.#settings;
    await finished((done) => fs.rename(join(folder, COMPACTED_FILE), join(folder, FILE), done));
    await finished((done) => fs.fsync(this.#folderFd, done));
    await finished((done) => fs.close(before.fd, done));
    this.#endCompaction(compaction, compaction.size);
  }

  #endCompaction({ done }: Compaction, size: number | null): void {
    this.#compaction = null;
    done(size);
    this.flush();
    this.#rest();
  }

  #replaceFile(texts: readonly string[], synced: (bytes: number) => void): void {
    const { folder, growthBytes = GROWTH_BYTES } = this.#settings;
    const fd = fs.openSync(join(folder, NEW_FILE), 'w+');
    const file = new LogFile(fd, { end: 0, records: 0, size: 0 }, growthBytes);
    const bytes = file.append(texts);
    fs.fsync(
      fd,
      this.#then(() => {
        fs.rename(
          join(folder, NEW_FILE),
          join(folder, FILE),
          this.#then(() => {
            fs.fsync(
              this.#folderFd,
              this.#then(() => {
                fs.closeSync(this.#file.fd);
                this.#file = file;
                synced(bytes);
              }),
            );
          }),
        );
      }),
    );
  }

  #then(next: () => void): (error: Error | null) => void {
    return (error) => {
      if (error === null) next();
      else this.#fail(error);
    };
  }

  #synced(queue: readonly Queued[], bytes: number, startMs: number, endMs: number): void {
    const { now } = this.#settings;
    const leftMs = endMs - now();
    if (leftMs > 0) {
      setTimeout(() => this.#synced(queue, bytes, startMs, endMs), Math.ceil(leftMs));
      return;
    }
    this.fsyncs++;
    this.#inFlight = false;
    this.#mark.set(this.#file.identity, this.#file.end);
    if (queue.length > 0) this.#settings.flushed(textsOf(queue).length, bytes, now() - startMs);
    for (const queued of queue) queued.durable();
    this.flush();
    this.#settings.settled();
    this.#rest();
  }

  #rest(): void {
    if (!this.#inFlight && this.#compaction === null) for (const resolve of this.#idle.splice(0)) resolve();
  }

  #fail(error: unknown): void {
    if (this.#failed) return;
    this.#failed = true;
    const what = codeOf(error) === 'ENOSPC' ? 'full' : 'error';
    this.#settings.trace(DISK_TRACES.failed, isOfKernel(error) ? `${what}, by the kernel` : what);
    this.#settings.failed(diskFailure(this.#settings, error));
  }
}

function textsOf(queue: readonly Queued[]): string[] {
  return queue.flatMap(({ entries }) => entries);
}
