// Reads, writes and compare-and-sets in given shares, on keys that the workload chooses. Every written value is unique,
// so that a read tells which write it saw.

import type { KeyOperation } from '../../node/contract.ts';
import { percent } from '../units.ts';
import { type Sizes, sizesSchema, valueDraws } from './values.ts';

export const MIX_SHAPE = {
  /** The share of gets. */
  reads: percent.default(20),
  /** The share of compare-and-sets. All other operations are puts. */
  cas: percent.default(0),
  value: sizesSchema.optional(),
};

type Mix = { readonly reads: number; readonly cas: number; readonly value?: Sizes | undefined };

export function sharesFit({ reads, cas }: Mix): boolean {
  return reads + cas <= 100;
}

export const SHARES_PROBLEM = { path: ['cas'], error: 'reads and cas are more than 100% together\nlower one of them' };

/** keyOf makes the first random draw of each operation. */
export function* mixedOperations(
  { reads, cas, value: sizes }: Mix,
  client: number,
  random: () => number,
  keyOf: () => string,
): Generator<KeyOperation, never> {
  /** What this client last wrote, which is its best guess for a cas. */
  const written = new Map<string, string>();
  const valueOf = valueDraws(sizes, random);
  for (let count = 1; ; count++) {
    const key = keyOf();
    const draw = random() * 100;
    if (draw < reads) {
      yield { type: 'get', key };
    } else {
      const value = valueOf(`c${client}.${count}`);
      yield draw < reads + cas
        ? { type: 'cas', key, expect: written.get(key) ?? null, value }
        : { type: 'put', key, value };
      if (cas > 0) written.set(key, value);
    }
  }
}
