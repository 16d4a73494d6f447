// The counted size of JSON is that of its text.

import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Json } from './contract.ts';
import { jsonBytes } from './json-bytes.ts';

function agrees(value: unknown): void {
  expect(jsonBytes(value as Json)).toBe(Buffer.byteLength(JSON.stringify(value)));
}

test.each(['binary', 'binary-ascii'] as const)('of any value, with texts of %s', (stringUnit) => {
  fc.assert(fc.property(fc.jsonValue({ stringUnit }), agrees), { seed: 1, numRuns: 1000 });
});

test('of what JSON changes or leaves out', () => {
  const odd = [{ a: undefined }, [undefined], NaN, -0, 9, 10, 1e21, Number.MAX_SAFE_INTEGER, '\ud800', 'ä'.repeat(99)];
  for (const value of odd) agrees(value);
});
