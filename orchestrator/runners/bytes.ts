// Text encoding and checksums of Node.js, for pure code that runs in the lab's own process, such as the simulator.

import { createHmac } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { type Bytes, MAC_BYTES } from '../../node/wire.ts';

export const NODE_BYTES: Bytes = {
  encode: (text) => Buffer.from(text, 'utf8'),
  decode: (bytes) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('utf8'),
  crc32: (bytes) => crc32(bytes),
};

/** For frames to and from the nodes of a run with this secret, which sign as node/host/bytes.ts does. */
export function signedBytes(secret: string | null): Bytes {
  if (secret === null) return NODE_BYTES;
  return { ...NODE_BYTES, mac: (bytes) => createHmac('sha256', secret).update(bytes).digest().subarray(0, MAC_BYTES) };
}
