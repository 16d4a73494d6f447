// Tests of what a replica knows of each log position.

import { expect, test } from 'vitest';
import { MOST_RANGES, Slots } from './slots.ts';

test('the epochs of slots are remembered, of very many only the last ones', () => {
  const slots = new Slots(true);
  const last = 2 * MOST_RANGES + 1;
  for (let slot = 1; slot < last; slot++) slots.commit({ epoch: slot, slot });
  expect([slots.transaction({ epoch: 1, slot: 1 }), slots.transaction({ epoch: 2, slot: 1 })]).toEqual([
    'Committed',
    'Invalid',
  ]);
  slots.commit({ epoch: last, slot: last });
  const oldest = last - MOST_RANGES + 1;
  const states = [oldest - 1, oldest, last].map((slot) => slots.transaction({ epoch: slot, slot }));
  expect([states, slots.last]).toEqual([['Unknown', 'Committed', 'Committed'], { epoch: last, slot: last }]);
});
