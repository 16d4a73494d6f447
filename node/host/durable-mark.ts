// A mark beside the log says how far it is durable: the identity of the file and the length, as 64-bit numbers. It is
// set after each flush, before anybody is told, and need not survive a crash of the machine. Without it, nothing counts
// as durable.

import fs from 'node:fs';
import { join } from 'node:path';

export const MARK_FILE = 'log.durable';
const MARK_BYTES = 16;

/** The inode alone would not do: the next file may get it again, and an old mark may have survived. */
export function identityOf(fd: number): bigint {
  const { ino, birthtimeNs } = fs.fstatSync(fd, { bigint: true });
  return BigInt.asUintN(64, ino ^ birthtimeNs);
}

/** How much of the log with this identity is durable, or null if there is no mark or it belongs to another file. */
export function durableBytes(folder: string, identity: bigint): number | null {
  const path = join(folder, MARK_FILE);
  const mark = fs.existsSync(path) ? fs.readFileSync(path) : Buffer.alloc(0);
  if (mark.length < MARK_BYTES || mark.readBigUInt64LE(0) !== identity) return null;
  return Number(mark.readBigUInt64LE(8));
}

export class DurableMark {
  readonly #fd: number;
  readonly #mark = Buffer.alloc(MARK_BYTES);

  /** Forgets the mark of the last life. */
  constructor(folder: string) {
    this.#fd = fs.openSync(join(folder, MARK_FILE), 'w+');
  }

  set(identity: bigint, bytes: number): void {
    this.#mark.writeBigUInt64LE(identity, 0);
    this.#mark.writeBigUInt64LE(BigInt(bytes), 8);
    fs.writeSync(this.#fd, this.#mark, 0, MARK_BYTES, 0);
  }

  close(): void {
    fs.closeSync(this.#fd);
  }
}
