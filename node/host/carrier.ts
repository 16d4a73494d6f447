// Carries the messages of a program that speaks the protocol of Maelstrom: JSON lines on its stdin and stdout. What it
// sends to other nodes leaves as the frames of this node do, so the same links delay and lose it.

import type { Duplex } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import type { NodeId } from '../contract.ts';
import { isFields } from '../kit/shape.ts';
import type { Fields } from '../kit/shape.ts';
import type { ReplicaConfig } from '../replica-config.ts';
import type { Bytes } from '../wire.ts';
import { decodeFrame, encodeFrames, Reassembler, runTag } from '../wire.ts';

const MAX_MESSAGE_BYTES = 4 << 20;
const MAX_SHOWN = 120;
const INIT_WITHIN_MS = 40_000;
const INIT = 1;

export type CarrierParts = {
  readonly config: Pick<ReplicaConfig, 'self' | 'members' | 'run' | 'life' | 'frameBytes'>;
  readonly bytes: Bytes;
  readonly now: () => number;
  readonly send: (to: NodeId, frame: Uint8Array) => void;
  /** Called with one line about what the program does wrong. */
  readonly wrong: (problem: string) => void;
};

/** null: the program ended before it answered. */
type Answer = (body: Fields | null) => void;
type Message = { readonly src: string; readonly dest: string; readonly body: Fields };

export class Carrier {
  readonly #parts: CarrierParts;
  readonly #reassemblers = new Map<NodeId, Reassembler>();
  readonly #asking = new Map<string, Answer>();
  #program: Duplex | null = null;
  /** Whether the program has answered init. */
  greeted = false;
  #erred = false;
  #clients = 0;
  #frame = 0;

  constructor(parts: CarrierParts) {
    this.#parts = parts;
    for (const id of parts.config.members) this.#reassemblers.set(id, new Reassembler(MAX_MESSAGE_BYTES));
  }

  /** The other end is stdin and stdout of a program, once a first line has come, which is the lab's. */
  attach(program: Duplex): void {
    const { self, members } = this.#parts.config;
    let rest = '';
    let late: NodeJS.Timeout | undefined;
    const decoder = new StringDecoder();
    program.on('data', (bytes: Buffer) => {
      const lines = (rest + decoder.write(bytes)).split('\n');
      rest = lines.pop() ?? '';
      if (rest.length > MAX_MESSAGE_BYTES) {
        this.#wrong(`prints more than ${MAX_MESSAGE_BYTES} bytes without the end of a line: ${cut(rest)}`);
        rest = '';
      }
      if (this.#program !== program && lines.shift() !== undefined) {
        this.#end();
        this.#program = program;
        this.greeted = false;
        this.#erred = false;
        this.#hand('c0', { type: 'init', msg_id: INIT, node_id: self, node_ids: members });
        late = setTimeout(() => this.#isLate(), INIT_WITHIN_MS);
      }
      for (const line of lines) this.#printed(line);
    });
    program
      .on('error', () => undefined)
      // The sockets of HTTP servers stay half open.
      .on('end', () => program.destroy())
      .on('close', () => {
        clearTimeout(late);
        if (this.#program === program) this.#end();
      });
  }

  #end(): void {
    this.#program = null;
    for (const answer of this.#asking.values()) answer(null);
    this.#asking.clear();
  }

  /** Returns a function to call when nobody waits for the answer any longer; null: no program could get the message. */
  ask(body: Fields, answer: Answer): (() => void) | null {
    if (this.#program === null) return null;
    const { self, members } = this.#parts.config;
    // The number says which node the client is at, so that every node can answer it, as in Maelstrom.
    const client = `c${++this.#clients * members.length + members.indexOf(self)}`;
    this.#asking.set(client, answer);
    this.#hand(client, { ...body, msg_id: 1 });
    return () => this.#asking.delete(client);
  }

  received(datagram: Uint8Array): void {
    const { config, bytes, now } = this.#parts;
    const part = decodeFrame(datagram, bytes);
    if (part === 'corrupt' || part === 'foreign' || part.run !== runTag(config.run) || part.to !== config.self) return;
    const body = this.#reassemblers.get(part.from)?.add(part, now());
    if (body instanceof Uint8Array) this.#deliver(bytes.decode(body));
  }

  /** line: a message to this node or to a client that is here. */
  #deliver(line: string): void {
    const { dest, body } = JSON.parse(line) as Message;
    if (dest === this.#parts.config.self) this.#program?.write(`${line}\n`);
    else this.#answer(dest, body);
  }

  #hand(src: string, body: Fields): void {
    this.#program?.write(`${JSON.stringify({ src, dest: this.#parts.config.self, body })}\n`);
  }

  #answer(client: string, body: Fields): void {
    this.#asking.get(client)?.(body);
    this.#asking.delete(client);
  }

  #printed(line: string): void {
    const message = readMessage(line);
    if (message === null) {
      this.#wrong(
        `printed a line that is no message: ${JSON.stringify(cut(line))}; what is for people belongs on stderr`,
      );
      return;
    }
    const { src, dest, body } = message;
    const { self, members } = this.#parts.config;
    const client = /^c(\d+)$/.exec(dest)?.[1];
    const to = client === undefined ? dest : (members[Number(client) % members.length] ?? '');
    if (src !== self) this.#wrong(`sends a message whose src is not ${self}: ${cut(line)}`);
    else if (dest === 'c0') this.greeted ||= body['type'] === 'init_ok';
    else if (!members.includes(to))
      this.#wrong(
        `sends a message to ${JSON.stringify(cut(dest))}, which is neither a node nor a client: ${cut(line)}`,
      );
    else if (client !== undefined && body['in_reply_to'] !== 1)
      this.#wrong(`answers a client without its msg_id as in_reply_to: ${cut(line)}`);
    else if (to === self) this.#deliver(line);
    else this.#send(to, line);
  }

  #send(to: NodeId, line: string): void {
    const { config, bytes, send } = this.#parts;
    const body = bytes.encode(line);
    if (body.length > MAX_MESSAGE_BYTES) {
      this.#wrong(`sends a message of ${body.length} bytes, of at most ${MAX_MESSAGE_BYTES}: ${cut(line)}`);
      return;
    }
    const header = { run: config.run, from: config.self, to, life: config.life, kind: 'message' } as const;
    const frames = encodeFrames(header, this.#frame, body, config.frameBytes, bytes);
    this.#frame = (this.#frame + frames.length) >>> 0;
    for (const frame of frames) send(to, frame);
  }

  #isLate(): void {
    if (!this.greeted)
      this.#wrong(
        `has not answered init within ${INIT_WITHIN_MS / 1_000} s; its output may wait in a buffer: flush each line`,
      );
  }

  /** The first mistake usually explains the others. */
  #wrong(problem: string): void {
    if (!this.#erred) this.#parts.wrong(`${this.#parts.config.self} ${problem}`);
    this.#erred = true;
  }
}

function readMessage(line: string): Message | null {
  try {
    const message: unknown = JSON.parse(line);
    return isFields(message) && typeof message['dest'] === 'string' && isFields(message['body'])
      ? (message as Fields & Message)
      : null;
  } catch {
    return null;
  }
}

function cut(text: string): string {
  return text.length > MAX_SHOWN ? `${text.slice(0, MAX_SHOWN)}…` : text;
}
