// Tests parity frames: they restore lost frames, their number meets its target, and damaged ones stay bounded.

import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { gilbertElliott, openLink, PERFECT_LINK } from '../netem/link.ts';
import { NODE_BYTES } from '../orchestrator/runners/bytes.ts';
import { randomStream } from './kit/random.ts';
import { groupsOf, mostParity, parityCount } from './parity.ts';
import { decodeFrame, encodeFrames, type Header, parcelsOf, type Part, Reassembler, roomIn } from './wire.ts';

const header: Header = { run: 'r1', from: 'n1', to: 'n2', life: 3, kind: 'message' };
const FRAME_BYTES = 120;
const ROOM = roomIn(header, FRAME_BYTES, NODE_BYTES);

function bodyOf(size: number): Uint8Array {
  const random = randomStream('parity', String(size));
  return Uint8Array.from({ length: size }, () => 1 + Math.floor(random() * 255));
}

function partsOf(body: Uint8Array, parity: number, first = 7): readonly Part[] {
  const frames = encodeFrames(header, first, body, FRAME_BYTES, NODE_BYTES, parity);
  return frames.map((frame) => decodeFrame(frame, NODE_BYTES) as Part);
}

function received(parts: readonly Part[], reassembler: Reassembler): readonly (Uint8Array | 'oversized')[] {
  return parts.map((part) => reassembler.add(part, 0)).filter((body) => body !== null);
}

describe('parity frames', () => {
  test('restore any frames, as many in each group as there are parity frames, in any order and exactly once', () => {
    const sizes = fc.oneof(fc.integer({ min: ROOM + 1, max: 10 * ROOM }), fc.constantFrom(128 * ROOM, 300 * ROOM - 1));
    fc.assert(
      fc.property(sizes, fc.integer({ min: 1, max: 12 }), fc.nat(), (size, wanted, seed) => {
        const random = randomStream(String(seed), 'order');
        const body = bodyOf(size);
        const count = Math.ceil(size / ROOM);
        const groups = groupsOf(count);
        const parity = Math.min(wanted * groups, mostParity(count));
        const shuffled = partsOf(body, parity)
          .map((part) => ({ part, place: random() }))
          .sort((a, b) => a.place - b.place)
          .map(({ part }) => part);
        const lost = Array.from({ length: groups }, () => 0);
        const kept = shuffled.filter(
          ({ part }) => ++lost[(part < count ? part : part - count) % groups]! > parity / groups,
        );
        const reassembler = new Reassembler(size);
        expect(kept).toHaveLength(count);
        expect(received(kept.slice(1), reassembler)).toEqual([]);
        expect(received(kept.slice(0, 1), reassembler).map((each) => Buffer.from(each).equals(body))).toEqual([true]);
        if (kept.every(({ part }) => part < count)) return;
        expect(received(shuffled, reassembler)).toEqual([]);
        expect(reassembler.begun.size).toBe(0);
      }),
      { numRuns: 60 },
    );
  });

  test('that nobody needs begin no message', () => {
    const reassembler = new Reassembler(60_000);
    expect(received(partsOf(bodyOf(2 * ROOM), 2), reassembler)).toHaveLength(1);
    expect(reassembler.begun.size).toBe(0);
  });

  test('have the same lengths as parcels', () => {
    const frames = encodeFrames(header, 7, bodyOf(1000), FRAME_BYTES, NODE_BYTES, 3);
    const parcels = parcelsOf(header, 7, null, 1000, FRAME_BYTES, NODE_BYTES, 3);
    expect(parcels.map(({ length }) => length)).toEqual(frames.map(({ length }) => length));
  });

  test('beyond the most that a message can have are corrupt', () => {
    const frames = encodeFrames(header, 7, bodyOf(3 * ROOM), FRAME_BYTES, NODE_BYTES, 4);
    expect(frames.slice(-2).map((frame) => decodeFrame(frame, NODE_BYTES) === 'corrupt')).toEqual([false, true]);
  });

  test('of any length and content yield no body beyond the limit, and hold bounded memory', () => {
    const forged = fc.record({
      first: fc.nat(30),
      parts: fc.integer({ min: 2, max: 4 }),
      part: fc.nat(7),
      chunk: fc.uint8Array({ maxLength: 300, size: 'max' }),
    });
    fc.assert(
      fc.property(fc.array(forged, { maxLength: 400, size: 'max' }), (frames) => {
        const reassembler = new Reassembler(400);
        for (const { first, parts, part: drawn, chunk } of frames) {
          const part = drawn % (2 * parts);
          const body = reassembler.add({ ...header, frame: (first % 7) + part, part, parts, chunk }, 0);
          if (body instanceof Uint8Array) expect(body.length).toBeLessThanOrEqual(400);
        }
        for (const { bytes } of reassembler.begun.values()) expect(bytes).toBeLessThanOrEqual(400 + 300);
      }),
      { numRuns: 30 },
    );
  });
});

describe('the number of parity frames', () => {
  test('is 0 for a single frame, for a message that is rarely lost, and on a dead link', () => {
    const count = (parts: number, share: number) => parityCount(parts, { share, repeat: share });
    expect([count(1, 0.3), count(9, 0.001), count(40, 1)]).toEqual([0, 0, 0]);
    expect([count(2, 0.03), count(44, 0.001), count(44, 0.03), count(44, 0.9)]).toEqual([1, 1, 4, 44]);
  });

  test.each([
    { lossPct: 3, lossBurst: null, parts: 44 },
    { lossPct: 10, lossBurst: null, parts: 150 },
    { lossPct: 3, lossBurst: 4, parts: 44 },
  ])('makes a message as safe as one datagram: %j', ({ parts, ...shape }) => {
    const share = shape.lossPct / 100;
    const repeat = shape.lossBurst === null ? share : 1 - gilbertElliott(shape.lossPct, shape.lossBurst).r;
    const lostWith = (parity: number) => {
      const link = openLink({ ...PERFECT_LINK, ...shape }, randomStream('loss', 'link'), () => 0);
      const reassembler = new Reassembler(60_000);
      let arrived = 0;
      for (let message = 0; message < 1000; message++) {
        const parcels = parcelsOf(header, message * 1000, null, parts * ROOM, FRAME_BYTES, NODE_BYTES, parity);
        arrived += received(
          parcels.filter(() => link.transmit(1, 0).length > 0),
          reassembler,
        ).length;
      }
      return 1 - arrived / 1000;
    };
    expect(lostWith(0)).toBeGreaterThan(0.25);
    expect(lostWith(parityCount(parts, { share, repeat }))).toBeLessThan(1.3 * share);
  });
});
