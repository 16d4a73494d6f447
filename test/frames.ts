// Frames for fuzzing: those that a simulated cluster really sent, and damaged or forged copies of them.

import type { AnyProtocol, Json } from '../node/contract.ts';
import { decodeFrame, encodeFrames } from '../node/wire.ts';
import type { Bytes, Part } from '../node/wire.ts';
import { NODE_BYTES } from '../orchestrator/runners/bytes.ts';
import { createSimulator } from '../orchestrator/simulate.ts';
import { damaged } from '../orchestrator/verification/conformance/nonsense.ts';
import { planOf } from '../orchestrator/verification/conformance/trial.ts';
import type { Scene } from '../orchestrator/verification/conformance/trial.ts';
import { register } from '../orchestrator/workloads/register.ts';

/** `atMs` is about the time of its arrival. */
export type Sent = { readonly frame: Uint8Array; readonly part: Part; readonly atMs: number };

/**
 * Returns every frame that arrived in a run of this protocol, in order, over links that lose some, so that there are
 * elections.
 */
export async function sentFrames(protocol: AnyProtocol, scene: Scene): Promise<readonly Sent[]> {
  const sent: Sent[] = [];
  let atMs = 0;
  const recording: Bytes = {
    ...NODE_BYTES,
    // The decoder computes the checksum of everything behind the frame's own checksum, so this sees each frame.
    crc32: (bytes) => {
      const frame = new Uint8Array(bytes.buffer, bytes.byteOffset - 8, bytes.length + 8).slice();
      const part = decodeFrame(frame, NODE_BYTES);
      if (typeof part !== 'string') sent.push({ frame, part, atMs });
      return NODE_BYTES.crc32(bytes);
    },
  };
  const simulator = createSimulator(recording, () => Promise.resolve(), {
    protocols: [{ ...protocol, immutableMessages: false }],
    workloads: [register],
  });
  await simulator.run(planOf(protocol, scene), {
    emit: (event) => {
      atMs = event.atMs;
    },
    stop: { requested: false },
    folder: '',
    progress: () => undefined,
  });
  return sent;
}

/** Flips bits, cuts bytes off or adds some; the checksum no longer fits. */
export function damagedFrame(frame: Uint8Array, random: () => number): Uint8Array {
  const below = (end: number) => Math.floor(random() * end);
  const copy =
    random() < 0.2
      ? frame.slice(0, below(frame.length))
      : random() < 0.1
        ? new Uint8Array([...frame, ...frame.subarray(0, below(40))])
        : frame.slice();
  for (let flips = 1 + below(4); flips > 0 && copy.length > 0; flips--) {
    const bit = below(copy.length * 8);
    copy[bit >> 3] = (copy[bit >> 3] ?? 0) ^ (1 << (bit & 7));
  }
  // Two flips of the same bit would leave the frame whole.
  return copy.length === frame.length && copy.every((byte, index) => byte === frame[index]) ? frame.slice(1) : copy;
}

/**
 * Makes a frame whose header and checksum are right and whose JSON is wrong: one part has another type or is missing.
 * It may also be split into several frames.
 */
export function forgedFrame({ part }: Sent, to: Pick<Part, 'run' | 'from' | 'to'>, random: () => number): Uint8Array {
  const text = new TextDecoder().decode(part.chunk);
  let json: Json | null = null;
  try {
    json = damaged(JSON.parse(text) as Json, random);
  } catch {
    // A frame that holds only a part of its message is no JSON by itself, and is sent as it is.
  }
  const body = NODE_BYTES.encode(json === null ? text : JSON.stringify(json));
  const header = { ...to, kind: random() < 0.9 ? part.kind : 'command', life: part.life } as const;
  const frames = encodeFrames(header, Math.floor(random() * 2 ** 32), body, random() < 0.1 ? 256 : 1_400, NODE_BYTES);
  return frames[Math.floor(random() * frames.length)] as Uint8Array;
}
