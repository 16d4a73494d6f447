// Tests that the pieces of a value make up its JSON text, and that no piece is large.

import { assert, jsonValue, property } from 'fast-check';
import { expect, test } from 'vitest';
import type { Json } from '../contract.ts';
import { piecesOf, textOf } from './pieces.ts';

const whole = (value: Json) => piecesOf(value).map(textOf).join('');

test('together they are the JSON text, also without members that are undefined', () => {
  assert(
    property(jsonValue(), (value) => {
      expect(whole(value as Json)).toBe(JSON.stringify(value));
    }),
  );
  const many = (count: number) => Array.from({ length: count }, (_, index) => [`k${index}`, { at: index }] as const);
  for (const count of [0, 1, 128, 129, 256, 1_000]) {
    const value = { a: undefined, first: many(count), next: [many(count), { b: undefined }], last: 1 };
    expect(whole(value)).toBe(JSON.stringify(value));
  }
});

test('a long list becomes text a little at a time', () => {
  const pieces = piecesOf({
    state: { registers: Array.from({ length: 10_000 }, (_, index) => [`k${index}`, 'value']) },
  });
  expect(Math.max(...pieces.map((piece) => textOf(piece).length))).toBeLessThan(4_000);
});
