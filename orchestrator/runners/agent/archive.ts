// Files on their way between lab and agent, as one compressed stream: for each a line of JSON, then its bytes. Unlike
// tar it knows no links, so none can lead out of the folder in which it is unpacked.

import { appendFileSync, createReadStream, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { constants, createGunzip, createGzip } from 'node:zlib';
import { LabError } from '../../errors.ts';

type Header = { readonly name: string; readonly size: number; readonly executable: boolean };

const MOST_HEADER_BYTES = 16 << 10;
const MOST_FILES = 100_000;
const MOST_BYTES = 64 * 2 ** 30;
const CHUNK_BYTES = 256 << 10;

/** The plain files below a folder. Links are not followed. */
export function* filesBelow(folder: string): Generator<string> {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    if (entry.isDirectory()) yield* filesBelow(join(folder, entry.name));
    else if (entry.isFile()) yield join(folder, entry.name);
  }
}

/** files: absolute paths, which the archive has relative to `root`. */
export async function writeArchive(root: string, files: readonly string[], to: Writable): Promise<void> {
  async function* parts(): AsyncGenerator<Buffer> {
    for (const file of files) {
      const { size, mode } = statSync(file);
      const header: Header = { name: relative(root, file), size, executable: (mode & 0o100) !== 0 };
      yield Buffer.from(`${JSON.stringify(header)}\n`);
      // A log may still grow.
      if (size > 0) yield* createReadStream(file, { end: size - 1, highWaterMark: CHUNK_BYTES });
    }
  }
  await pipeline(parts(), createGzip({ level: constants.Z_BEST_SPEED, chunkSize: CHUNK_BYTES }), to);
}

/** Rejects with a LabError at an entry that is not expected, or would lie outside the folder. */
export async function readArchive(
  from: AsyncIterable<Buffer>,
  folder: string,
  isExpected: (name: string) => boolean,
): Promise<void> {
  const unpacker = new Unpacker(folder, isExpected);
  const sink = new Writable({
    write: (chunk: Buffer, _encoding, done) => {
      try {
        unpacker.take(chunk);
      } catch (error) {
        return done(error as Error);
      }
      done();
    },
  });
  await pipeline(from, createGunzip({ chunkSize: CHUNK_BYTES }), sink);
  if (!unpacker.isWhole) throw refusal('half a file');
}

function refusal(what: string): LabError {
  return new LabError(
    'bad-result',
    `${what} arrived between the lab and its agent`,
    'try again with a shorter run, and use only Docker daemons that you trust',
  );
}

class Unpacker {
  readonly #folder: string;
  readonly #isExpected: (name: string) => boolean;
  #rest: Buffer = Buffer.alloc(0);
  #path = '';
  #missingBytes = 0;
  #files = 0;
  #bytes = 0;

  constructor(folder: string, isExpected: (name: string) => boolean) {
    this.#folder = folder;
    this.#isExpected = isExpected;
  }

  get isWhole(): boolean {
    return this.#missingBytes === 0 && this.#rest.length === 0;
  }

  take(chunk: Buffer): void {
    this.#rest = Buffer.concat([this.#rest, chunk]);
    for (;;) {
      const content = this.#cut(this.#missingBytes);
      if (content.length > 0) appendFileSync(this.#path, content);
      this.#missingBytes -= content.length;
      const header = this.#cut(this.#rest.indexOf('\n') + 1);
      if (header.length === 0) break;
      this.#begin(JSON.parse(header.toString()) as Header);
    }
    if (this.#rest.length > MOST_HEADER_BYTES) throw refusal('a name without an end');
  }

  #cut(bytes: number): Buffer {
    const first = this.#rest.subarray(0, bytes);
    this.#rest = this.#rest.subarray(bytes);
    return first;
  }

  #begin({ name, size, executable }: Header): void {
    const isInside = name.split(/[/\\]/).every((part) => part !== '' && part !== '..');
    if (!isInside || !this.#isExpected(name) || !Number.isInteger(size) || size < 0)
      throw refusal(`the unexpected file ${JSON.stringify(name)}`);
    this.#bytes += size;
    if (++this.#files > MOST_FILES || this.#bytes > MOST_BYTES)
      throw refusal(`more than ${MOST_FILES} files or ${MOST_BYTES / 2 ** 30} GiB`);
    this.#path = join(this.#folder, name);
    this.#missingBytes = size;
    mkdirSync(dirname(this.#path), { recursive: true });
    // Containers read these files as other users than their owner.
    writeFileSync(this.#path, '', { mode: executable ? 0o755 : 0o644 });
  }
}
