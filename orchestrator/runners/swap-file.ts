// The swap of spools as a file. It is made when the first page comes, and loses its name at once, so that nothing stays
// however the lab ends.

import { randomUUID } from 'node:crypto';
import { closeSync, openSync, readSync, unlinkSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { assert } from '../../node/assert.ts';
import { shortageOf } from '../errors.ts';
import type { Swap } from '../spool/spool.ts';

export class SwapFile implements Swap {
  readonly pageLength = 512;
  readonly #folder: string;
  #file: number | null = null;
  #size = 0;

  /** A run takes its own folder, since the temporary one is often memory itself. */
  constructor(folder = tmpdir()) {
    this.#folder = folder;
  }

  /** Throws a LabError when the disk is full. */
  put<T>(data: T): () => T {
    const bytes = serialize(data);
    try {
      this.#file ??= this.#open();
      for (let done = 0; done < bytes.length;)
        done += writeSync(this.#file, bytes, done, bytes.length - done, this.#size + done);
    } catch (error) {
      throw shortageOf(error, this.#folder) ?? error;
    }
    this.#size += bytes.length;
    return this.#reader(this.#size - bytes.length, bytes.length) as () => T;
  }

  close(): void {
    if (this.#file !== null) closeSync(this.#file);
    this.#file = null;
  }

  #open(): number {
    const path = join(this.#folder, `lab-swap-${randomUUID()}`);
    const file = openSync(path, 'wx+', 0o600);
    unlinkSync(path);
    return file;
  }

  #reader(position: number, length: number): () => unknown {
    return () => {
      const bytes = Buffer.allocUnsafe(length);
      assert(this.#file !== null && readSync(this.#file, bytes, 0, length, position) === length, 'the swap is gone');
      return deserialize(bytes);
    };
  }
}

export async function withSwap<T>(use: (swap: Swap) => Promise<T>, folder?: string): Promise<T> {
  const swap = new SwapFile(folder);
  try {
    return await use(swap);
  } finally {
    swap.close();
  }
}
