// Writes a shorter log beside the running one, and holds up none of its flushes.
//
// The new file gets its first record in the background. The next flush then goes into the new file, and brings all that
// the old one has taken meanwhile. So the new file is the log as soon as it has a second record, under whichever name a
// crash leaves it. It takes the name of the old one after that.

import fs from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { Json } from '../contract.ts';
import { piecesOf, textOf } from '../kit/pieces.ts';
import { FILE, LogFile, ZEROS } from './log-file.ts';
import { recordAt, recordInParts } from './log-record.ts';

export const COMPACTED_FILE = 'log.compacted';

export type Compaction = {
  readonly entries: readonly Json[];
  readonly done: (size: number | null) => void;
  /** How many of the queued writes came before it. */
  covered: number;
  /** What the log has taken since. */
  readonly since: string[];
  /** The new file, once it lacks only `since`. */
  file: LogFile | null;
  /** The length of the entries as text. */
  size: number;
  cancelled: boolean;
};

/** A crash may have left two files. Keeps the one that is the log, under its name. */
export function settleFiles(folder: string): void {
  const path = join(folder, COMPACTED_FILE);
  if (!fs.existsSync(path)) return;
  if (hasFlush(fs.readFileSync(path))) fs.renameSync(path, join(folder, FILE));
  else fs.rmSync(path);
}

function hasFlush(log: Buffer): boolean {
  const first = recordAt(log, 0);
  return first?.sequence === 1 && recordAt(log, first.end)?.sequence === 2;
}

export function finished(start: (done: (error: Error | null) => void) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    start((error) => {
      if (error === null) resolve();
      else reject(error);
    });
  });
}

async function write(fd: number, buffer: Buffer, length: number, position: number): Promise<void> {
  for (let written = 0; written < length;)
    written += await new Promise<number>((resolve, reject) => {
      fs.write(fd, buffer, written, length - written, position + written, (error, bytes) => {
        if (error === null) resolve(bytes);
        else reject(error);
      });
    });
}

/** Text is made for so long at a time, or for a tenth of the time that the node's other work took since. */
const AT_ONCE_MS = 1;
const WRITTEN_AT_ONCE = 1 << 20;

/** The entries as one JSON array. */
async function payloadOf(entries: readonly Json[]): Promise<readonly Buffer[]> {
  const payload: Buffer[] = [];
  let text = '[';
  let untilMs = performance.now() + AT_ONCE_MS;
  for (const [index, entry] of entries.entries()) {
    if (index > 0) text += ',';
    for (const piece of piecesOf(entry)) {
      text += textOf(piece);
      const nowMs = performance.now();
      if (nowMs < untilMs) continue;
      if (text.length >= WRITTEN_AT_ONCE) {
        payload.push(Buffer.from(text));
        text = '';
      }
      await setImmediate();
      const backMs = performance.now();
      untilMs = backMs + Math.max(AT_ONCE_MS, (backMs - nowMs) / 10);
    }
  }
  return [...payload, Buffer.from(`${text}]`)];
}

/** Writes and flushes the new file. Returns null if the compaction was cancelled. `check` is called for each piece. */
export async function writeCompacted(
  compaction: Compaction,
  { folder, folderFd, growthBytes }: { folder: string; folderFd: number; growthBytes: number },
  check: () => void,
): Promise<LogFile | null> {
  const fd = fs.openSync(join(folder, COMPACTED_FILE), 'w+');
  const payload = await payloadOf(compaction.entries);
  compaction.size = payload.reduce((sum, { length }) => sum + length, 0);
  const parts = recordInParts(payload);
  let next = parts.next();
  for (; next.done !== true && !compaction.cancelled; next = parts.next()) {
    check();
    await write(fd, next.value.bytes, next.value.bytes.length, next.value.at);
  }
  if (next.done === true) {
    const end = next.value;
    const size = Math.ceil((end + 1) / growthBytes) * growthBytes;
    for (let at = end; at < size; at += ZEROS.length) await write(fd, ZEROS, Math.min(ZEROS.length, size - at), at);
    await finished((done) => fs.fsync(fd, done));
    await finished((done) => fs.fsync(folderFd, done));
    if (!compaction.cancelled) return new LogFile(fd, { end, records: 1, size }, growthBytes);
  }
  fs.closeSync(fd);
  return null;
}
