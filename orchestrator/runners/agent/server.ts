// The agent's end of the channel: it answers on its standard input and output, and listens on no port.

import { mkdirSync, statfsSync } from 'node:fs';
import { performServerHandshake, type ServerHttp2Stream } from 'node:http2';
import { connect } from 'node:net';
import { Duplex } from 'node:stream';
import { json } from 'node:stream/consumers';
import { LabError, shortageOf } from '../../errors.ts';
import { filesBelow, readArchive, writeArchive } from './archive.ts';
import { type Address, type Calls, type Line, type Note, TARGET, VOLUME } from './protocol.ts';
import { joinStreams, SESSION_OPTIONS, watchSession } from './session.ts';
import { type Handlers, RUN_FOLDER } from './work.ts';

const PREFACE = 'PRI * HTTP/2.0';
/** A slow client gets no more live events beyond this backlog. It gets all events after the run. */
const MOST_BACKLOG_BYTES = 16 << 20;
/** A node reserves megabytes for its log, and fails in many ways without them. */
const LEAST_FREE_BYTES = 16 << 20;

/** lost: called when nobody listens any more. */
export function serve(handlers: Handlers, lost: () => void): void {
  const wire = new Duplex({
    read: () => undefined,
    write: (bytes: Buffer, _encoding, done) => process.stdout.write(bytes, done),
  });
  const session = performServerHandshake(wire, SESSION_OPTIONS);
  const heard = watchSession(session, lost);
  let early: Buffer | null = Buffer.alloc(0);
  process.stdin.on('end', lost).on('data', (bytes: Buffer) => {
    heard();
    if (early === null) return void wire.push(bytes);
    // dockerode sends a body with its request to attach, which may arrive here as input.
    early = Buffer.concat([early, bytes]);
    if (!early.includes(PREFACE)) return;
    wire.push(early.subarray(early.indexOf(PREFACE)));
    early = null;
  });
  session.on('error', lost).on('stream', (stream, headers) => {
    stream.on('error', () => undefined);
    if (stream.destroyed) return;
    stream.respond();
    route(handlers, stream, headers[':path']?.slice(1) ?? '', String(headers[TARGET]));
  });
}

function route(handlers: Handlers, stream: ServerHttp2Stream, name: string, target: string): void {
  // Reading the request to its end must leave the stream open for the answer.
  const body = () => stream.iterator({ destroyOnReturn: false });
  if (name === 'connect') joinStreams(stream, connect({ ...(JSON.parse(target) as Address), allowHalfOpen: true }));
  else if (name === 'download')
    writeArchive(RUN_FOLDER, [...filesBelow(RUN_FOLDER)], stream.resume()).catch(() => stream.destroy());
  else if (name === 'upload') void answer(stream, () => receive(body(), target));
  else void answer(stream, async (tell) => handlers[name as keyof Calls]((await json(body())) as never, tell));
}

async function receive(archive: AsyncIterable<Buffer>, folder: string): Promise<void> {
  // Other users of this machine cannot enter it, while containers mount what is in it.
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  await readArchive(archive, folder, () => true);
}

async function answer(
  stream: ServerHttp2Stream,
  work: (tell: (note: Note) => void) => Promise<unknown>,
): Promise<void> {
  const write = (line: Line) => stream.write(`${JSON.stringify(line)}\n`);
  let isBehind = false;
  const tell = (note: Note) => {
    isBehind ||= stream.writableLength > MOST_BACKLOG_BYTES;
    if (stream.writable && !(isBehind && note.type === 'live')) write({ note });
  };
  write(await work(tell).then((answer = null) => ({ answer }), failureOf));
  stream.end();
}

function failureOf(error: unknown): Line {
  const { bavail, bsize } = statfsSync(VOLUME);
  const known =
    bavail * bsize < LEAST_FREE_BYTES
      ? new LabError(
          'machine-lacks',
          'the Docker daemon has no space left for volumes',
          'docker system df shows what takes it, docker system prune frees it',
        )
      : (shortageOf(error) ?? error);
  if (known instanceof LabError) return { error: { code: known.code, message: known.message, hint: known.hint } };
  const { message, stack = '' } = error instanceof Error ? error : new Error(String(error));
  return { error: { code: null, message, hint: stack } };
}
