// Files of LabEvents as NDJSON. Each process writes one, in the order of time; they are merged into the events of the
// run.

import { closeSync, openSync, readSync, writeSync } from 'node:fs';
import { shortageOf } from '../../errors.ts';
import type { LabEvent } from '../../kinds.ts';

const FLUSH_CHARS = 64 * 1024;
const READ_BYTES = 256 * 1024;

/** Appends lines to a file. They are written when 64 KiB have come together, at flush() and at close(). */
export class LineFile {
  readonly file: number;
  readonly #path: string;
  gathered = '';

  constructor(path: string) {
    this.#path = path;
    this.file = openSync(path, 'a', 0o644);
  }

  write(value: unknown): void {
    this.gathered += `${JSON.stringify(value)}\n`;
    if (this.gathered.length >= FLUSH_CHARS) this.flush();
  }

  /** Throws a LabError when the disk is full. */
  flush(): void {
    if (this.gathered === '') return;
    const bytes = Buffer.from(this.gathered);
    try {
      for (let written = 0; written < bytes.length;) written += writeSync(this.file, bytes, written);
    } catch (error) {
      throw shortageOf(error, this.#path) ?? error;
    }
    this.gathered = '';
  }

  close(): void {
    this.flush();
    closeSync(this.file);
  }
}

/** The events of one file. Skips an incomplete last line, which SIGKILL can leave. */
export function* readEvents(path: string): Generator<LabEvent, void> {
  let file: number;
  try {
    file = openSync(path, 'r');
  } catch (error) {
    // A process that ended before its first event has no file.
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return;
    throw error;
  }
  try {
    const decoder = new TextDecoder();
    const buffer = Buffer.alloc(READ_BYTES);
    let rest = '';
    for (;;) {
      const bytes = readSync(file, buffer);
      if (bytes === 0) return;
      const lines = (rest + decoder.decode(buffer.subarray(0, bytes), { stream: true })).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) if (line !== '') yield JSON.parse(line) as LabEvent;
    }
  } finally {
    closeSync(file);
  }
}

/** The keys that clients have tried to write, by the files of the load generators. */
export function writtenKeys(files: readonly string[]): readonly string[] {
  const written = new Set<string>();
  for (const event of mergeEvents(files.map((path) => readEvents(path))))
    if (event.type === 'invoke' && event.command.op.type !== 'get') written.add(event.command.op.key);
  return [...written];
}

function before(a: LabEvent, b: LabEvent): boolean {
  if (a.atMs !== b.atMs) return a.atMs < b.atMs;
  return a.node === b.node ? a.sequence < b.sequence : a.node < b.node;
}

/** Merges sources that are sorted by (atMs, node, sequence) into one stream with the same order. */
export function* mergeEvents(sources: readonly Iterator<LabEvent, void>[]): Generator<LabEvent, void> {
  const heads: { event: LabEvent; readonly source: Iterator<LabEvent, void> }[] = [];
  for (const source of sources) {
    const first = source.next();
    if (first.done !== true) heads.push({ event: first.value, source });
  }
  // A run has few sources: a scan costs less than a heap.
  while (heads.length > 0) {
    let least = 0;
    for (let index = 1; index < heads.length; index++) {
      if (before((heads[index] as { event: LabEvent }).event, (heads[least] as { event: LabEvent }).event))
        least = index;
    }
    const head = heads[least] as { event: LabEvent; readonly source: Iterator<LabEvent, void> };
    yield head.event;
    const next = head.source.next();
    if (next.done === true) heads.splice(least, 1);
    else head.event = next.value;
  }
}
