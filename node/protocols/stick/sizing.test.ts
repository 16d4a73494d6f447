// Tests that batch, message and round follow from the load and the links, and the warnings for too much load.

import { describe, expect, test } from 'vitest';
import type { Facts } from '../../contract.ts';
import { stick } from '../stick.ts';
import { DEFAULTS, type Options, resolve } from './options.ts';

const members = ['n1', 'n2', 'n3'];
const matrix = (value: (from: string, to: string) => number | null) =>
  Object.fromEntries(
    members.map((from) => [
      from,
      Object.fromEntries(
        members.flatMap((to) => (from === to || value(from, to) === null ? [] : [[to, value(from, to) as number]])),
      ),
    ]),
  );

/** Rounds of 175 ms on unlimited links, and commands of 1,000 bytes with their comma. */
function planned(ratePerSecond: number | null, options: Partial<Options> = {}, more: Partial<Facts> = {}) {
  const load = { ratePerSecond, connections: ratePerSecond === null ? 100 : null, commandBytes: 999 };
  const facts = { members, leader: null, oneWayMs: matrix(() => 40), clockErrorMs: 0, fsyncMs: 0, frameBytes: 1400 };
  const { options: resolved, problems } = resolve({ ...DEFAULTS, ...options }, { ...facts, load, ...more });
  return { ...resolved, warnings: problems.map(({ option, message }) => `${option}: ${message}`) };
}

describe('an automatic batch', () => {
  test('holds the load of eight rounds, from 48 KiB to the largest message', () => {
    const batches = [10, 1000, null, 50_000].map((rate) => planned(rate));
    expect(batches.map(({ batchBytes }) => batchBytes)).toEqual([49_152, 1_400_000, 800_000, (16 << 20) - 768]);
    expect(batches.flatMap(({ warnings }) => warnings)).toEqual([]);
    expect(stick.messageBytes?.(planned(1000))).toBe(1_400_768);
  });

  test('stays at 48 KiB for literal', () => {
    expect(planned(100, { variant: 'literal' })).toMatchObject({
      batchBytes: 49_152,
      roundMs: 1000,
      warnings: [expect.stringMatching(/^batchBytes: .* at most 49.2 kB, .* brings 100 kB: .* time out/)],
    });
  });
});

test('a warning names the limit that the load comes close to', () => {
  const warnings = (...given: Parameters<typeof planned>) => planned(...given).warnings.join();
  expect(warnings(100, { batchBytes: 22_000 })).toBe('');
  expect(warnings(100, { batchBytes: 21_000 })).toMatch(/^batchBytes: .* wait for later rounds; raise batchBytes$/);
  expect(warnings(null, { batchBytes: 100_000 })).toBe('');
  expect(warnings(null, { batchBytes: 1000 })).toMatch(/wait for later rounds/);
  expect(warnings(1000, {}, { maxMessageBytes: 60_000 })).toMatch(/network\.message: .* at most 59.2 kB/);
  expect(warnings(90_000)).toMatch(/no message can be larger/);
  expect(warnings(200_000)).toMatch(/^roundMs: .* at most 20000 commands/);
  expect(warnings(200, {}, { linkBytesPerSecond: matrix(() => 125_000) })).toMatch(/links are too slow/);
});

test('a round grows by the time to send its batch, unless only a minority is slow', () => {
  const limited = (value: Parameters<typeof matrix>[0]) => planned(50, {}, { linkBytesPerSecond: matrix(value) });
  expect(limited((from, to) => (from === 'n3' || to === 'n3' ? 125_000 : null))).toEqual(planned(50));
  // 118.5 bytes of payload per ms; 22.6 commands a round, and 32.2 in a large batch, which takes 278 ms.
  const slow = limited(() => 125_000);
  expect(slow).toMatchObject({ roundMs: 175 + 278, bytesPerSecond: 118_484, warnings: [] });
});

test.each([{ batchBytes: 'many' }, { bytesPerSecond: 0 }, { bytesPerSecond: [1] }])('%j is refused', (options) => {
  expect(planned(10, options as Partial<Options>).warnings).toEqual([expect.stringMatching(/: is auto or a number/)]);
});
