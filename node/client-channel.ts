// One end of the path between a client and a node over UDP, in the frames of wire.ts. The body of a `request` is a list
// of [number, commands], and that of a `response` a list of [number, replies]. A client numbers its requests upwards.
// What is ready in the same turn shares a datagram as far as it fits; nothing waits for more.

import type { Json } from './contract.ts';
import { isNatural } from './kit/shape.ts';
import { decodeBody, encodeFrames, Reassembler, roomIn } from './wire.ts';
import type { Bytes, Header, Part } from './wire.ts';

/** The largest request, on either path. */
export const MAX_BODY_BYTES = 1 << 20;
/** The name of a client in the header of a frame. */
export const CLIENT = 'client';

export type Numbered = readonly [number: number, content: Json];

export class ClientChannel {
  readonly #header: Header;
  readonly #frameBytes: number;
  readonly #bytes: Bytes;
  readonly #reassembler = new Reassembler(MAX_BODY_BYTES);
  #waiting: Numbered[] = [];
  #frame = 0;

  /** header: of the frames that this end sends. */
  constructor(header: Header, frameBytes: number, bytes: Bytes) {
    this.#header = header;
    this.#frameBytes = frameBytes;
    this.#bytes = bytes;
  }

  /** Returns true for the first one since take(). */
  add(number: number, content: Json): boolean {
    return this.#waiting.push([number, content]) === 1;
  }

  /** The frames of all that was added. */
  take(): readonly Uint8Array[] {
    const room = roomIn(this.#header, this.#frameBytes, this.#bytes) - '[]'.length;
    const bodies: string[] = [];
    for (const numbered of this.#waiting) {
      const text = JSON.stringify(numbered);
      if ((bodies.at(-1)?.length ?? room) + text.length < room) bodies[bodies.length - 1] += `,${text}`;
      else bodies.push(text);
    }
    this.#waiting = [];
    return bodies.flatMap((text) => {
      const body = this.#bytes.encode(`[${text}]`);
      const frames = encodeFrames(this.#header, this.#frame, body, this.#frameBytes, this.#bytes);
      this.#frame += frames.length;
      return frames;
    });
  }

  /** What a frame of the other end completes, or why it is dropped. */
  read(part: Part, nowMs: number): readonly Numbered[] | 'corrupt' | 'oversized' {
    const body = this.#reassembler.add(part, nowMs);
    if (body === null || body === 'oversized') return body ?? [];
    const list = decodeBody(body, this.#bytes);
    return Array.isArray(list) && list.every(isNumbered) ? list : 'corrupt';
  }
}

function isNumbered(value: unknown): value is Numbered {
  return Array.isArray(value) && value.length === 2 && isNatural(value[0] as Json);
}
