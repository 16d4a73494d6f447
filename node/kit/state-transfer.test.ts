// Tests that a state crosses a network that loses, duplicates and reorders its parts, whole or not at all.

import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Json } from '../contract.ts';
import { randomStream } from './random.ts';
import { isStateFetch, isStatePart, StateTransfer } from './state-transfer.ts';
import type { StateFetch, StatePart } from './state-transfer.ts';

const nodeOf = (self: string, maxMessageBytes = 1_000, now = () => 0) => {
  const random = randomStream('state-transfer', self);
  return new StateTransfer({ self, maxMessageBytes, random, now });
};
const stateOf = (size: number): Json => ({
  registers: Array.from({ length: size }, (_, index) => [`k${index}`, 'ü"']),
});
const bytesOf = (message: Json) => Buffer.byteLength(JSON.stringify(message));

test('a state arrives unchanged, whatever is lost, within the size of a message', () => {
  fc.assert(
    fc.property(fc.nat(1_500), fc.integer({ min: 600, max: 2_000 }), fc.nat(), (size, most, seed) => {
      const random = randomStream(String(seed));
      const sender = nodeOf('n1', most);
      let round = 0;
      const receiver = nodeOf('n2', most, () => 10 * round);
      const state = stateOf(size);
      const take = () => ({ slot: 7, state });
      let arrived: Json = null;
      let fetches: StateFetch[] = [];
      let parts: readonly StatePart[] = [sender.offer(3, take)];
      for (; arrived === null; round++) {
        expect(round).toBeLessThan(1_000);
        const delivered = parts
          .flatMap((part) => (random() < 0.3 ? [] : random() < 0.2 ? [part, part] : [part]))
          .sort(() => random() - 0.5);
        for (const part of delivered) {
          expect(isStatePart(part)).toBe(true);
          expect(bytesOf(part)).toBeLessThanOrEqual(most);
          const { fetch, state: whole } = receiver.receive('n1', part, 2);
          if (fetch !== null) fetches.push(fetch);
          arrived ??= whole;
        }
        if (fetches.length === 0) fetches = [receiver.tick(null)?.fetch ?? []].flat();
        expect(fetches.every(isStateFetch)).toBe(true);
        // The very first part may have been lost. The receiver would then ask for a slot again.
        parts = receiver.arriving === null ? [sender.offer(3, take)] : fetches.flatMap((f) => sender.answer(f, take));
        fetches = [];
      }
      expect(arrived).toEqual(state);
    }),
    { seed: 1, numRuns: 30 },
  );
});

test('parts become text when they are asked for', () => {
  const sender = nodeOf('n1');
  const first = sender.offer(1, () => ({ slot: 7, state: stateOf(100_000) }));
  expect(sender.offered?.next).toBeLessThan(5);
  expect(first.sum).toBeUndefined();
  expect(sender.answer({ id: first.id, parts: [1, 2] }, () => ({ slot: 7, state: null }))).toHaveLength(2);
});

test('a node that needs later slots gets a later state, and one that asks for a state that is gone too', () => {
  const sender = nodeOf('n1');
  const first = sender.offer(3, () => ({ slot: 7, state: stateOf(10) }));
  const later = () => ({ slot: 9, state: stateOf(20) });
  expect(sender.offer(7, later).id).toBe(first.id);
  const second = sender.offer(8, later);
  expect([second.id === first.id, sender.offeredSlot]).toEqual([false, 9]);
  expect(sender.answer({ id: first.id, parts: [1, 2] }, later)).toEqual([second]);
});

test('a state that brings nothing new is not fetched', () => {
  const first = nodeOf('n1').offer(1, () => ({ slot: 7, state: stateOf(5_000) }));
  const receiver = nodeOf('n2');
  expect([receiver.receive('n1', first, 7).fetch, receiver.receive('n1', first, 6).fetch?.parts]).toEqual([
    null,
    [1, 2],
  ]);
});

test('a damaged state is not used', () => {
  const sender = nodeOf('n1');
  const receiver = nodeOf('n2');
  const take = () => ({ slot: 7, state: stateOf(20) });
  const first = sender.offer(1, take);
  const rest = sender.answer({ id: first.id, parts: [1, 2, 3, 4, 5, 6, 7, 8] }, take);
  expect(rest.at(-1)?.sum).toBeDefined();
  const parts = [first, ...rest].map((part) => (part.part === 1 ? { ...part, text: 'x' } : part));
  expect(parts.map((part) => receiver.receive('n1', part, 2).state)).toEqual(parts.map(() => null));
  expect(receiver.arriving).toBeNull();
});

test('a silent sender is asked again, then another node, and then the transfer is given up', () => {
  const sender = nodeOf('n1');
  const receiver = nodeOf('n2');
  const first = sender.offer(1, () => ({ slot: 7, state: stateOf(5_000) }));
  const { fetch } = receiver.receive('n1', first, 2);
  expect(fetch?.parts).toEqual([1, 2]);
  const asked = Array.from({ length: 30 }, () => receiver.tick('n3'));
  expect(asked.flatMap((again, tick) => (again === null ? [] : `${tick + 1} ${again.to}`))).toEqual([
    '2 n1',
    '6 n1',
    '14 n3',
    '22 n3',
  ]);
  expect(asked[1]?.fetch).toEqual(fetch);
  expect([asked.at(-1), receiver.arriving]).toEqual([null, null]);
  const other = nodeOf('n3').answer(fetch as StateFetch, () => ({ slot: 8, state: stateOf(1) }));
  expect(receiver.receive('n3', other[0] as StatePart, 2).state).toEqual(stateOf(1));
  for (let tick = 0; tick < 21; tick++) sender.tick(null);
  expect(sender.offered).toBeNull();
});

test('what is no part and no request is recognised', () => {
  const part = { id: 'n1.7.1', slot: 7, part: 0, text: '' };
  expect([part, { ...part, sum: 'a' }].every(isStatePart)).toBe(true);
  for (const wrong of [
    { ...part, part: -1 },
    { ...part, part: 2 ** 21 },
    { ...part, text: 1 },
    { ...part, slot: -1 },
    { ...part, sum: null },
  ])
    expect(isStatePart(wrong)).toBe(false);
  expect(isStateFetch({ id: 'a', parts: [0, 5] })).toBe(true);
  for (const parts of [null, [-1], ['1'], Array.from({ length: 65 }, () => 1)])
    expect(isStateFetch({ id: 'a', parts })).toBe(false);
});
