// One file of records that is only appended to. It is filled with zeros ahead, so that most flushes change no metadata
// and fdatasync is a single write.

import fs from 'node:fs';
import { assert } from '../assert.ts';
import { identityOf } from './durable-mark.ts';
import { recordRoom, writeRecord } from './log-record.ts';

/** Its name in the folder of a node's disk. */
export const FILE = 'log';
/** By default the file grows by this much at a time. */
export const GROWTH_BYTES = 1 << 20;
/** A larger write buffer is released after use. */
const KEPT_BUFFER_BYTES = 4 << 20;
export const ZEROS = Buffer.alloc(256 << 10);

export function writeAll(fd: number, buffer: Buffer, length: number, position: number): void {
  let written = 0;
  while (written < length) written += fs.writeSync(fd, buffer, written, length - written, position + written);
}

export class LogFile {
  readonly fd: number;
  readonly identity: bigint;
  /** Where the next record begins. */
  end: number;
  records: number;
  /** How far the file is filled. */
  #allocated: number;
  readonly #growthBytes: number;
  #buffer = Buffer.allocUnsafe(256 << 10);

  constructor(
    fd: number,
    { end, records, size }: { readonly end: number; readonly records: number; readonly size: number },
    growthBytes: number,
  ) {
    this.fd = fd;
    this.identity = identityOf(fd);
    this.end = end;
    this.records = records;
    this.#allocated = size;
    this.#growthBytes = growthBytes;
    this.allocate(end + 1);
  }

  /** Writes a record with these JSON texts as one array. Returns its length. */
  append(texts: readonly string[]): number {
    assert(this.records < 0xffff_ffff, 'a log holds fewer than 2³² records');
    const payload = `[${texts.join(',')}]`;
    const room = recordRoom(payload.length);
    if (this.#buffer.length < room) this.#buffer = Buffer.allocUnsafe(room);
    const bytes = writeRecord(this.#buffer, payload, ++this.records);
    this.allocate(this.end + bytes);
    writeAll(this.fd, this.#buffer, bytes, this.end);
    this.end += bytes;
    if (this.#buffer.length > KEPT_BUFFER_BYTES) this.#buffer = Buffer.allocUnsafe(256 << 10);
    return bytes;
  }

  /** Fills the file with zeros up to a multiple of growthBytes that holds `needed` bytes. */
  allocate(needed: number): void {
    if (needed <= this.#allocated) return;
    const target = Math.ceil(needed / this.#growthBytes) * this.#growthBytes;
    for (let at = this.#allocated; at < target; at += ZEROS.length)
      writeAll(this.fd, ZEROS, Math.min(ZEROS.length, target - at), at);
    this.#allocated = target;
  }
}
