// The format of the log file. One record is one group commit: all entries that were flushed together, as a JSON array.
//
//   0  magic 'CLR1'    4  crc32 of the bytes from 8 on    8  length of the payload    12 sequence (from 1 in each file)
//   16 payload, then zeros to a multiple of 8                                          (u32, little-endian)
//
// A flush begins only when the one before it is durable. So a bad record without a valid one behind it is the torn tail
// of a flush that was never reported, unless the mark of durable-mark.ts covers it. A bad record before a valid one was
// durable once: the disk is damaged.
// No payload can pass for a record, as JSON text has no zero byte but every header does (a payload is below 16 MiB).

import { crc32 } from 'node:zlib';
import type { Json } from '../contract.ts';
import type { LogSize } from '../ports.ts';

const HEADER_BYTES = 16;
const ALIGN = 8;
const MAGIC = 0x31524c43;

function alignedBytes(length: number): number {
  return Math.ceil(length / ALIGN) * ALIGN;
}

/** The most bytes that a payload of this many UTF-16 units may take. */
export function recordRoom(characters: number): number {
  return HEADER_BYTES + characters * 3 + ALIGN;
}

/** Writes a record at the start of the buffer, which must have recordRoom(payload.length) bytes. Returns its length. */
export function writeRecord(buffer: Buffer, payload: string, sequence: number): number {
  const length = buffer.write(payload, HEADER_BYTES, 'utf8');
  const end = HEADER_BYTES + length;
  const aligned = alignedBytes(end);
  buffer.fill(0, end, aligned);
  buffer.writeUInt32LE(MAGIC, 0);
  buffer.writeUInt32LE(length, 8);
  buffer.writeUInt32LE(sequence, 12);
  buffer.writeUInt32LE(crc32(buffer.subarray(8, end)), 4);
  return aligned;
}

/**
 * The first record of a file, in parts that are to be written one after the other. The header comes last. Returns where
 * the record ends. `payload` is divided in any way.
 */
export function* recordInParts(
  payload: readonly Buffer[],
): Generator<{ readonly at: number; readonly bytes: Buffer }, number> {
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt32LE(MAGIC, 0);
  header.writeUInt32LE(
    payload.reduce((sum, { length }) => sum + length, 0),
    8,
  );
  header.writeUInt32LE(1, 12);
  let sum = crc32(header.subarray(8));
  let at = HEADER_BYTES;
  for (const bytes of payload) {
    sum = crc32(bytes, sum);
    yield { at, bytes };
    at += bytes.length;
  }
  header.writeUInt32LE(sum, 4);
  yield { at: 0, bytes: header };
  return alignedBytes(at);
}

type Found = { readonly sequence: number; readonly payload: Buffer; readonly end: number };

/** Returns null if no complete record begins there. */
export function recordAt(log: Buffer, at: number): Found | null {
  if (at + HEADER_BYTES > log.length || log.readUInt32LE(at) !== MAGIC) return null;
  const end = at + HEADER_BYTES + log.readUInt32LE(at + 8);
  if (end > log.length || log.readUInt32LE(at + 4) !== crc32(log.subarray(at + 8, end))) return null;
  return { sequence: log.readUInt32LE(at + 12), payload: log.subarray(at + HEADER_BYTES, end), end: alignedBytes(end) };
}

/** For each record of a log, where it begins and where the part covered by its checksum ends. */
export function recordSpans(log: Buffer): readonly { readonly from: number; readonly to: number }[] {
  const spans: { readonly from: number; readonly to: number }[] = [];
  for (let found = recordAt(log, 0), from = 0; found !== null; from = found.end, found = recordAt(log, from)) {
    spans.push({ from, to: from + HEADER_BYTES + found.payload.length });
  }
  return spans;
}

function nextRecord(log: Buffer, from: number): number | null {
  for (let at = from; at + HEADER_BYTES <= log.length; at += ALIGN) if (recordAt(log, at) !== null) return at;
  return null;
}

export type Recovered =
  /** The log ends at `end`. `torn` says that unreadable bytes begin there, which have to be cut off. */
  | {
      readonly entries: readonly Json[];
      readonly end: number;
      readonly records: number;
      readonly torn: boolean;
      /** A log that was replaced has all that replaced it in its first record. */
      readonly size: LogSize;
    }
  /** A bad record at `damagedAt` is followed by a valid one. */
  | { readonly damagedAt: number; readonly validAt: number };

/** Reads the entries of a log file. */
export function recover(log: Buffer): Recovered {
  const entries: Json[] = [];
  let at = 0;
  let records = 0;
  const size = { replaced: 0, since: 0 };
  for (;;) {
    const found = recordAt(log, at);
    if (found === null || found.sequence !== records + 1) break;
    // Pushed one by one, because spreading a long array overflows the stack.
    for (const entry of JSON.parse(found.payload.toString('utf8')) as Json[]) entries.push(entry);
    size[records === 0 ? 'replaced' : 'since'] += found.payload.length;
    records++;
    at = found.end;
  }
  const rest = log.subarray(at);
  const torn = !rest.equals(Buffer.alloc(rest.length));
  const validAt = torn ? nextRecord(log, at) : null;
  if (validAt !== null) return { damagedAt: at, validAt };
  return { entries, end: at, records, torn, size };
}
