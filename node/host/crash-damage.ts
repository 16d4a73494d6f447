// Damages a log as a crash of the whole machine would. In an experiment only the process is killed, and the page cache
// keeps all that it wrote, so the log is cut where it was last known to be durable. That is done on the node's own disk
// just before the next life, so it works wherever a node runs.

import fs from 'node:fs';
import { join } from 'node:path';
import type { Json } from '../contract.ts';
import type { DiskKept } from '../disk-fault.ts';
import { COMPACTED_FILE, settleFiles } from './compaction.ts';
import { durableBytes, identityOf, MARK_FILE } from './durable-mark.ts';
import { FILE } from './log-file.ts';
import { recordAt, recordRoom, recordSpans, writeRecord } from './log-record.ts';

/** No valid record begins with these bytes. */
const UNREADABLE = Buffer.alloc(24, 0xa5);

/** `random` is the stream of this node's disk. Errors of the file system are thrown on. */
export function damageLog(folder: string, kept: DiskKept, random: () => number): void {
  if (kept === 'keep') return;
  if (kept === 'wipe') {
    for (const file of [FILE, COMPACTED_FILE, MARK_FILE]) fs.rmSync(join(folder, file), { force: true });
    return;
  }
  settleFiles(folder);
  const path = join(folder, FILE);
  if (!fs.existsSync(path)) return;
  const fd = fs.openSync(path, 'r+');
  try {
    const durable = durableBytes(folder, identityOf(fd));
    // The log was replaced, and nobody has been told yet. The new file may survive a crash as a whole.
    if (durable === null) return;
    if (kept === 'lose-unsynced') {
      losePart(fd, durable, random);
      return;
    }
    fs.ftruncateSync(fd, durable);
    if (kept === 'torn-tail') fs.writeSync(fd, UNREADABLE, 0, UNREADABLE.length, durable);
    else if (kept === 'flip-bit') flipBit(fd, random);
  } finally {
    fs.closeSync(fd);
  }
}

/**
 * Keeps the first few entries of the flush that was in flight: none, some or all with equal probability, as in the
 * simulator.
 */
function losePart(fd: number, durable: number, random: () => number): void {
  const unsynced = recordAt(fs.readFileSync(fd), durable);
  fs.ftruncateSync(fd, durable);
  if (unsynced === null) return;
  const entries = JSON.parse(unsynced.payload.toString('utf8')) as readonly Json[];
  const kept = Math.floor(random() * (entries.length + 1));
  if (kept === 0) return;
  const payload = JSON.stringify(entries.slice(0, kept));
  const buffer = Buffer.alloc(recordRoom(payload.length));
  fs.writeSync(fd, buffer, 0, writeRecord(buffer, payload, unsynced.sequence), durable);
}

/** Flips a bit before the last record, as the simulator does. */
function flipBit(fd: number, random: () => number): void {
  const spans = recordSpans(fs.readFileSync(fd)).slice(0, -1);
  const span = spans[Math.floor(random() * spans.length)];
  if (span === undefined) return;
  const at = span.from + Math.floor(random() * (span.to - span.from));
  const byte = Buffer.alloc(1);
  fs.readSync(fd, byte, 0, 1, at);
  byte.writeUInt8(byte.readUInt8(0) ^ (1 << Math.floor(random() * 8)), 0);
  fs.writeSync(fd, byte, 0, 1, at);
}
