// The core workloads of the Yahoo! Cloud Serving Benchmark (Cooper et al., SoCC 2010), as far as get and put express
// them. docs/papers.md says what differs.

import { z } from 'zod';
import type { KeyOperation } from '../../node/contract.ts';
import type { Workload } from '../kinds.ts';
import { countOf, keysSchemaWith, rankDraws, YCSB, zipf } from './keys.ts';
import { registerModel } from './register-model.ts';
import { sizesSchema, valueDraws } from './values.ts';

const READS_PCT = { A: 50, B: 95, C: 100, D: 95, E: 95, F: 50 };
const LONGEST_SCAN = 100;
const UNSCRAMBLED = zipf(0.99);

const params = z.strictObject({
  mix: z.enum(['A', 'B', 'C', 'D', 'E', 'F']).default('A'),
  // A plan always names the distribution. A bare number is left in plans of earlier versions, and means zipf(0.99).
  keys: keysSchemaWith(YCSB)
    .overwrite((keys) => (typeof keys === 'number' ? { count: keys, distribution: YCSB } : keys))
    .prefault(1_000),
  value: sizesSchema.prefault('1000B'),
});
type Params = z.output<typeof params>;

function* operations(
  { mix, keys, value }: Params,
  client: number,
  random: () => number,
): Generator<KeyOperation, never> {
  const isYcsb = typeof keys !== 'number' && keys.distribution === YCSB;
  // D reads the latest records, by an unscrambled Zipfian.
  const rank = rankDraws(isYcsb && mix === 'D' ? keys.count : keys, random, UNSCRAMBLED);
  const valueOf = valueDraws(value, random);
  const common = countOf(keys);
  /** The records that this session knows, oldest first: the common ones, then those that it has inserted. */
  let records = common;
  const keyAt = (place: number) => (place <= common ? `k${place}` : `c${client}-k${place}`);
  for (let count = 1; ; count++) {
    if (random() * 100 < READS_PCT[mix]) {
      // Hashing into a number of records that grows would move the popular keys with every insert.
      const first = mix === 'D' ? records + 1 - rank(records) : rank(isYcsb ? common : records);
      const last = mix === 'E' ? Math.min(records, first + Math.floor(random() * LONGEST_SCAN)) : first;
      for (let place = first; place <= last; place++) yield { type: 'get', key: keyAt(place) };
    } else {
      const key = keyAt(mix === 'D' || mix === 'E' ? ++records : rank());
      if (mix === 'F') yield { type: 'get', key };
      yield { type: 'put', key, value: valueOf(`c${client}.${count}`) };
    }
  }
}

export const ycsb: Workload<Params> = {
  name: 'ycsb',
  summary: 'the core workloads of YCSB; mix (A to F), keys (by default with the skew of YCSB), value (size)',
  params,
  operations,
  model: registerModel,
};
