// Frames that are not encoded (Parcel in node/wire.ts) become bytes where somebody looks at them: on a link that
// corrupts them, and in a sample that keeps codec and arithmetic honest.

import { assert } from '../node/assert.ts';
import { type Bytes, encodeFrame, type Parcel } from '../node/wire.ts';

/** A prime, so that the sample does not keep step with the number of nodes. */
const SAMPLE_EVERY = 251;

export function bytesOf(frame: Uint8Array | Parcel, bytes: Bytes): Uint8Array {
  if (frame instanceof Uint8Array) return frame;
  const body = bytes.encode(JSON.stringify(frame.json));
  const encoded = encodeFrame(frame, frame.frame - frame.part, frame.part, body, frame.frameBytes, bytes);
  assert(encoded.length === frame.length, () => changed(frame));
  return encoded;
}

/** At most one frame of a message, because each encodes the whole message. */
export function isSampled(frame: Uint8Array | Parcel): frame is Parcel {
  return !(frame instanceof Uint8Array) && frame.frame % SAMPLE_EVERY === 0 && frame.part < SAMPLE_EVERY;
}

/** Encodes a parcel as it leaves. The result gives what arrives, and asserts that nothing has changed meanwhile. */
export function sealed(parcel: Parcel, bytes: Bytes): () => Uint8Array | Parcel {
  const sent = bytesOf(parcel, bytes);
  return () => {
    assert(bytes.crc32(bytesOf(parcel, bytes)) === bytes.crc32(sent), () => changed(parcel));
    return parcel.parts === 1 ? sent : parcel;
  };
}

function changed({ from, to }: Parcel): string {
  return `a message from ${from} to ${to} was changed after it was sent, though the protocol has immutableMessages`;
}
