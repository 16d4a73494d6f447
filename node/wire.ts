// The wire format between nodes. A datagram holds one frame: a binary header with a CRC-32, then a part of the JSON
// body. A message larger than a frame is split into frames with consecutive numbers, and reassembled with bounded
// memory and time per peer. If one frame is lost, so is the message, unless parity frames follow it (parity.ts); their
// part numbers count on from `parts`. Corrupt and foreign frames never reach a protocol.
//
//   0  magic 'CL'     2  version     3  kind      4  crc32 of the bytes from 8 on, xor kind
//   8  life (u32)     12 frame (u32) 16 part (u16) 18 parts (u16)
//   20 run, from, to: a length byte and ASCII each; the rest is the body
//
// The run is a tag of fixed length (runTag), so that its name cannot change the size of a frame, and with it results.
//
// If the run has a secret (Bytes.mac), the version is 2 and the last 16 bytes of a frame are a MAC of all bytes before
// them. Frames without a valid MAC are foreign. A recorded frame may be replayed, which does no harm: within its run it
// is a late duplicate, which links cause too and every protocol tolerates; in another run the name and key differ.

import { assert } from './assert.ts';
import type { Json, NodeId } from './contract.ts';
import { hash32 } from './kit/random.ts';
import { groupsOf, mostParity, restore, writeParity } from './parity.ts';

/** Text and checksum functions, which the host supplies because pure code may not use Node.js. */
export interface Bytes {
  encode(text: string): Uint8Array;
  /** Invalid UTF-8 makes it throw, or is replaced. Either way the frame is found to be corrupt. */
  decode(bytes: Uint8Array): string;
  crc32(bytes: Uint8Array): number;
  /** Returns a MAC of MAC_BYTES bytes under the run's secret. Absent if the run has no secret. */
  readonly mac?: ((bytes: Uint8Array) => Uint8Array) | undefined;
}

/** The host handles the last three itself: a probe measures a link, the others are of clients (client-channel.ts). */
const KINDS = ['message', 'command', 'reply', 'probe', 'request', 'response'] as const;
export type Kind = (typeof KINDS)[number];

export type Header = {
  readonly run: string;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly life: number;
  readonly kind: Kind;
};
/** In a decoded frame, `run` is the tag; in a parcel it is the name. */
export type Part = Header & {
  readonly frame: number;
  readonly part: number;
  readonly parts: number;
  readonly chunk: Uint8Array;
};

/**
 * A frame that the simulator hands over without encoding it. `length` is that of its datagram, `json` the whole
 * message, and `chunk` is empty.
 */
export type Parcel = Part & { readonly length: number; readonly frameBytes: number; readonly json: Json };

const VERSION = { plain: 1, signed: 2 } as const;
const FIXED_BYTES = 20;
export const MAC_BYTES = 16;
const TAG_BYTES = 8;

let tagged = { run: '', tag: '' };

/** What frames carry in place of the name of their run. */
export function runTag(run: string): string {
  if (run !== tagged.run || tagged.tag === '') tagged = { run, tag: hash32(run).toString(16).padStart(TAG_BYTES, '0') };
  return tagged.tag;
}

function writeName(frame: Uint8Array, at: number, name: string): number {
  frame[at] = name.length;
  for (let index = 0; index < name.length; index++) frame[at + 1 + index] = name.charCodeAt(index);
  return at + 1 + name.length;
}

function readName(frame: Uint8Array, at: number): string {
  let name = '';
  const end = at + 1 + (frame[at] ?? 0);
  for (let index = at + 1; index < end; index++) name += String.fromCharCode(frame[index] ?? 0);
  return name;
}

function writeU32(frame: Uint8Array, at: number, value: number): void {
  frame[at] = value >>> 24;
  frame[at + 1] = value >>> 16;
  frame[at + 2] = value >>> 8;
  frame[at + 3] = value;
}

function readU32(frame: Uint8Array, at: number): number {
  return (
    (((frame[at] ?? 0) << 24) | ((frame[at + 1] ?? 0) << 16) | ((frame[at + 2] ?? 0) << 8) | (frame[at + 3] ?? 0)) >>> 0
  );
}

/** Frames are cut from a shared slab, because allocating each one would take as long as the rest of its encoding. */
const SLAB_BYTES = 65_536;
let slab = new Uint8Array(SLAB_BYTES);
let used = 0;

/** The frame is zeroed and shares no byte with another one. */
function newFrame(length: number): Uint8Array {
  if (length > SLAB_BYTES / 8) return new Uint8Array(length);
  if (used + length > SLAB_BYTES) {
    slab = new Uint8Array(SLAB_BYTES);
    used = 0;
  }
  used += length;
  return slab.subarray(used - length, used);
}

/** The number of bytes before the body. Names are ASCII. */
function headerBytes(header: Header): number {
  return FIXED_BYTES + 3 + TAG_BYTES + header.from.length + header.to.length;
}

/** How many bytes of a body fit into one frame. */
export function roomIn(header: Header, frameBytes: number, { mac }: Bytes): number {
  return frameBytes - headerBytes(header) - (mac === undefined ? 0 : MAC_BYTES);
}

/** Encodes one message into frames of at most frameBytes, numbered from firstFrame, and `parity` more. */
export function encodeFrames(
  header: Header,
  firstFrame: number,
  body: Uint8Array,
  frameBytes: number,
  bytes: Bytes,
  parity = 0,
): readonly Uint8Array[] {
  const count = Math.max(1, Math.ceil(body.length / roomIn(header, frameBytes, bytes))) + parity;
  const frames = [encodeFrame(header, firstFrame, 0, body, frameBytes, bytes)];
  for (let part = 1; part < count; part++) frames.push(encodeFrame(header, firstFrame, part, body, frameBytes, bytes));
  return frames;
}

/** Encodes one data or parity frame of a message. */
export function encodeFrame(
  header: Header,
  firstFrame: number,
  part: number,
  body: Uint8Array,
  frameBytes: number,
  bytes: Bytes,
): Uint8Array {
  const start = headerBytes(header);
  const { mac } = bytes;
  const room = roomIn(header, frameBytes, bytes);
  assert(room >= 64 && start < 800, () => `a frame of ${frameBytes} bytes has no room behind a header of ${start}`);
  const parts = Math.max(1, Math.ceil(body.length / room));
  assert(parts <= 0xffff && part <= 0xffff, 'a message has at most 65,535 parts');
  const kind = KINDS.indexOf(header.kind);
  const end = start + chunkBytes(part, parts, body.length, room);
  const frame = newFrame(end + (mac === undefined ? 0 : MAC_BYTES));
  frame[0] = 0x43;
  frame[1] = 0x4c;
  frame[2] = mac === undefined ? VERSION.plain : VERSION.signed;
  frame[3] = kind;
  writeU32(frame, 8, header.life);
  writeU32(frame, 12, firstFrame + part);
  frame[16] = part >>> 8;
  frame[17] = part;
  frame[18] = parts >>> 8;
  frame[19] = parts;
  writeName(frame, writeName(frame, writeName(frame, FIXED_BYTES, runTag(header.run)), header.from), header.to);
  if (part >= parts) writeParity(frame.subarray(start, end), part - parts, body);
  else frame.set(parts === 1 ? body : body.subarray(part * room, (part + 1) * room), start);
  writeU32(frame, 4, bytes.crc32(frame.subarray(8, end)) ^ kind);
  if (mac !== undefined) frame.set(mac(frame.subarray(0, end)), end);
  return frame;
}

/** Only the last data chunk is shorter than the room. */
function chunkBytes(part: number, parts: number, size: number, room: number): number {
  return part === parts - 1 ? size - part * room : room;
}

const EMPTY = new Uint8Array();

/** The frames that encodeFrames would make of a body of this size. */
export function parcelsOf(
  header: Header,
  firstFrame: number,
  json: Json,
  size: number,
  frameBytes: number,
  bytes: Bytes,
  parity = 0,
): readonly Parcel[] {
  const { run, from, to, life, kind } = header;
  const room = roomIn(header, frameBytes, bytes);
  const parts = Math.ceil(size / room);
  const parcels: Parcel[] = [];
  for (let part = 0; part < parts + parity; part++) {
    const length = frameBytes - room + chunkBytes(part, parts, size, room);
    const frame = firstFrame + part;
    parcels.push({ run, from, to, kind, life, frame, part, parts, chunk: EMPTY, length, frameBytes, json });
  }
  return parcels;
}

/** Of how many frames its message consists, before it is decoded. */
export function partsIn(frame: Uint8Array | Parcel): number {
  return frame instanceof Uint8Array ? Math.max(1, readU32(frame, 16) & 0xffff) : frame.parts;
}

/** The kind of a datagram, before it is decoded. Undefined if it has none. */
export function kindOf(datagram: Uint8Array): Kind | undefined {
  return KINDS[datagram[3] ?? KINDS.length];
}

/**
 * Returns 'foreign' for what is no frame of this version of the lab or is not signed as this run requires, and
 * 'corrupt' for a wrong checksum or shape.
 */
export function decodeFrame(datagram: Uint8Array, bytes: Bytes): Part | 'corrupt' | 'foreign' {
  const { mac } = bytes;
  const end = mac === undefined ? datagram.length : datagram.length - MAC_BYTES;
  const version = mac === undefined ? VERSION.plain : VERSION.signed;
  if (end < FIXED_BYTES || datagram[0] !== 0x43 || datagram[1] !== 0x4c || datagram[2] !== version) return 'foreign';
  const frame = mac === undefined ? datagram : datagram.subarray(0, end);
  const code = frame[3] ?? 0;
  const kind = KINDS[code];
  if (kind === undefined || readU32(frame, 4) !== (bytes.crc32(frame.subarray(8)) ^ code) >>> 0) return 'corrupt';
  // The checksum comes first, so that a frame damaged by a link is not taken for a foreign one.
  if (mac !== undefined && !equal(mac(frame), datagram.subarray(end))) return 'foreign';
  const run = readName(frame, FIXED_BYTES);
  const fromAt = FIXED_BYTES + 1 + run.length;
  const from = readName(frame, fromAt);
  const toAt = fromAt + 1 + from.length;
  const to = readName(frame, toAt);
  const start = toAt + 1 + to.length;
  const part = ((frame[16] ?? 0) << 8) | (frame[17] ?? 0);
  const parts = ((frame[18] ?? 0) << 8) | (frame[19] ?? 0);
  if (start > frame.length || part >= parts + mostParity(parts)) return 'corrupt';
  return {
    run,
    from,
    to,
    kind,
    life: readU32(frame, 8),
    frame: readU32(frame, 12),
    part,
    parts,
    chunk: frame.subarray(start),
  };
}

/** Compares in constant time, so that the duration does not reveal where a MAC differs. */
function equal(a: Uint8Array, b: Uint8Array): boolean {
  let difference = a.length ^ b.length;
  for (let index = 0; index < a.length; index++) difference |= (a[index] ?? 0) ^ (b[index] ?? 0);
  return difference === 0;
}

type Incomplete = {
  readonly chunks: (Uint8Array | undefined)[];
  missing: number;
  bytes: number;
  readonly sinceMs: number;
  /** By group: how many more chunks of either kind it needs, and its parity chunks by their numbers. */
  readonly groups: readonly { needs: number; readonly parity: Map<number, Uint8Array> }[];
  /** The length of its parity chunks, one of which may stand for a shorter last chunk. */
  paddingBytes: number;
  restored: boolean;
};

function incomplete(parts: number, sinceMs: number): Incomplete {
  const count = groupsOf(parts);
  const groups = Array.from({ length: count }, (_, group) => ({
    needs: Math.ceil((parts - group) / count),
    parity: new Map<number, Uint8Array>(),
  }));
  return {
    chunks: Array.from({ length: parts }),
    missing: parts,
    bytes: 0,
    sinceMs,
    groups,
    paddingBytes: 0,
    restored: false,
  };
}

/** How many complete messages are remembered, so that their spare frames do not displace incomplete ones. */
const REMEMBERED = 256;

/** What an incomplete message holds for each of its parts, besides the chunks. */
const SLOT_BYTES = 64;

/**
 * Reassembles the messages of one peer. Each has up to maxMessageBytes (and the padding of one chunk). The oldest
 * incomplete ones are dropped beyond maxMessages, maxHeldBytes or maxAgeMs.
 */
export class Reassembler {
  readonly maxMessageBytes: number;
  readonly maxMessages = 1024;
  readonly maxHeldBytes: number;
  readonly maxAgeMs = 10_000;
  begun = new Map<string, Incomplete>();
  /** The latest complete messages, and whether parity restored a part of them. */
  readonly #complete = new Map<string, boolean>();
  #heldBytes = 0;

  constructor(maxMessageBytes: number) {
    this.maxMessageBytes = maxMessageBytes;
    this.maxHeldBytes = Math.max(8 << 20, 4 * maxMessageBytes);
  }

  /** Returns the whole body when enough parts have arrived, null until then, and 'oversized' if it is too large. */
  add(part: Part, nowMs: number): Uint8Array | null | 'oversized' {
    if (part.parts === 1) return part.chunk.length > this.maxMessageBytes ? 'oversized' : part.chunk;
    if ((part.parts - 1) * 64 > this.maxMessageBytes) return 'oversized';
    const key = `${part.life}:${part.kind}:${(part.frame - part.part) >>> 0}:${part.parts}`;
    let message = this.begun.get(key);
    if (message === undefined) {
      const wasRestored = this.#complete.get(key);
      if (wasRestored === true || (wasRestored === false && part.part >= part.parts)) return null;
      message = incomplete(part.parts, nowMs);
      this.begun.set(key, message);
    } else this.#heldBytes -= heldBy(message);
    store(message, part);
    this.#heldBytes += heldBy(message);
    if (message.bytes - (message.missing > 0 ? message.paddingBytes : 0) > this.maxMessageBytes) {
      this.#drop(key, message);
      return 'oversized';
    }
    if (message.missing > 0) {
      this.#makeRoom(nowMs, message);
      return null;
    }
    this.#drop(key, message);
    this.#complete.set(key, message.restored);
    if (this.#complete.size > REMEMBERED) this.#complete.delete(this.#complete.keys().next().value as string);
    return joined(message);
  }

  #makeRoom(nowMs: number, growing: Incomplete): void {
    for (const [key, message] of this.begun) {
      if (message === growing) continue;
      const hasRoom = this.begun.size <= this.maxMessages && this.#heldBytes <= this.maxHeldBytes;
      if (hasRoom && nowMs - message.sinceMs <= this.maxAgeMs) break;
      this.#drop(key, message);
    }
  }

  #drop(key: string, message: Incomplete): void {
    this.begun.delete(key);
    this.#heldBytes -= heldBy(message);
  }
}

function heldBy({ bytes, chunks }: Incomplete): number {
  return bytes + SLOT_BYTES * chunks.length;
}

function store(message: Incomplete, { part, parts, chunk }: Part): void {
  const { chunks, groups } = message;
  const isParity = part >= parts;
  const number = isParity ? part - parts : part;
  const group = groups[number % groups.length]!;
  if (group.needs === 0 || (isParity ? group.parity.has(number) : chunks[part] !== undefined)) return;
  // Not slice(), which for a Buffer does not copy.
  const copy = chunk.length === 0 ? EMPTY : new Uint8Array(chunk);
  if (isParity) {
    group.parity.set(number, copy);
    message.paddingBytes = copy.length;
  } else chunks[part] = copy;
  message.bytes += copy.length;
  message.missing--;
  if (--group.needs > 0 || group.parity.size === 0) return;
  message.bytes -= restore(chunks, number % groups.length, group.parity);
  message.restored = true;
}

function joined(message: Incomplete): Uint8Array {
  const body = new Uint8Array(message.bytes);
  let at = 0;
  for (const chunk of message.chunks) {
    if (chunk === undefined) continue;
    body.set(chunk, at);
    at += chunk.length;
  }
  return body;
}

/** Deeper JSON can be parsed, but writing or walking it would overflow the stack. */
const MAX_DEPTH = 2_000;

/** The JSON of a body, or undefined if it is invalid or nested too deeply. */
export function decodeBody(body: Uint8Array, bytes: Bytes): Json | undefined {
  // Counting is quick, and most bodies are too short or too flat for a closer look.
  if (body.length > 2 * MAX_DEPTH && openers(body) > MAX_DEPTH && depthOf(body) > MAX_DEPTH) return undefined;
  try {
    return JSON.parse(bytes.decode(body)) as Json;
  } catch {
    return undefined;
  }
}

/** Counts opening brackets and braces, including those inside strings. */
function openers(body: Uint8Array): number {
  let count = 0;
  for (let index = 0; index < body.length; index++) if (((body[index] ?? 0) | 0x20) === 0x7b) count++;
  return count;
}

/** The nesting depth of JSON. For other bytes the result means nothing. */
function depthOf(body: Uint8Array): number {
  let depth = 0;
  let deepest = 0;
  let text = false;
  for (let index = 0; index < body.length; index++) {
    const byte = body[index] ?? 0;
    if (text) {
      if (byte === 0x5c) index++;
      else if (byte === 0x22) text = false;
    } else if (byte === 0x22) text = true;
    else if ((byte | 0x20) === 0x7b) deepest = Math.max(deepest, ++depth);
    else if ((byte | 0x20) === 0x7d) depth--;
  }
  return deepest;
}

/** The length of a text in UTF-8, found without encoding it. */
export function utf8Bytes(text: string): number {
  let bytes = text.length;
  if (!/[\u0080-\uffff]/.test(text)) return bytes;
  for (let index = 0; index < text.length; index++) {
    const unit = text.charCodeAt(index);
    if (unit < 0x80) continue;
    if (unit < 0x800) bytes += 1;
    else if (unit >= 0xd800 && unit < 0xdc00 && isLowSurrogate(text.charCodeAt(index + 1))) {
      bytes += 2;
      index++;
    } else bytes += 2;
  }
  return bytes;
}

function isLowSurrogate(unit: number): boolean {
  return unit >= 0xdc00 && unit < 0xe000;
}
