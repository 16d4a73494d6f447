// What `resolve` learns of the load and the links.

import { expect, test } from 'vitest';
import { BASE, planOf, told } from '../../test/planned.ts';

test('the size of a command is the mean over reads and writes', () => {
  planOf(`${BASE}load: { rate: 40/s, value: 2000B, reads: 50% }`);
  expect(told.facts?.load).toMatchObject({ ratePerSecond: 40, connections: null });
  expect(told.facts?.load?.commandBytes).toBeGreaterThan(900);
  expect(told.facts?.load?.commandBytes).toBeLessThan(1200);
});

test('loss and bandwidth are those of the worst link', () => {
  planOf(`${BASE}network: { links: { "n1 -> n2": { loss: 3%, rate: 8mbit }, "n2 -> n3": { loss: 1%, rate: 1mbit } } }`);
  expect(told.facts).toMatchObject({ loss: 0.03, bytesPerSecond: 125_000 });
});
