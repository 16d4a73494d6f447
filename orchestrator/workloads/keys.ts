// How many keys a workload has, and how popular each one is.

import { z } from 'zod';
import { section } from '../experiment/sections.ts';
import { shown } from '../units.ts';

const ZIPF = /^zipf\((\d+(?:\.\d+)?)\)$/;
const HOT = /^hot\((\d+(?:\.\d+)?)%(?:, ?(\d+(?:\.\d+)?)%)?\)$/;
const MOST_EXPONENT = 5;

/** Draws a key from 1 to `count`. Unless they are scrambled, 1 is the most popular one. */
type Ranks = (count: number, random: () => number) => number;

const uniform: Ranks = (count, random) => Math.floor(random() * count) + 1;

/**
 * Rank k has the weight k^−exponent. Exact, and without a table: x is drawn from the density min(1, x^−exponent),
 * which lies above the weight of ⌈x⌉ everywhere, and is kept by the ratio of the two.
 */
export function zipf(exponent: number): Ranks {
  const rise = 1 - exponent;
  return (count, random) => {
    const tail = rise === 0 ? Math.log(count) : (count ** rise - 1) / rise;
    for (;;) {
      const area = random() * (1 + tail) - 1;
      if (area <= 0) return 1;
      const x = Math.min(count, rise === 0 ? Math.exp(area) : (1 + area * rise) ** (1 / rise));
      if (random() < (x / Math.ceil(x)) ** exponent) return Math.ceil(x);
    }
  };
}

/** The name of YCSB's default distribution. */
export const YCSB = 'ycsb';
const YCSB_ITEMS = 10_000_000_000;
const YCSB_ZIPF = zipf(0.99);

/** YCSB's scrambled Zipfian: a rank among 10^10 items, hashed into the keys by 64-bit FNV-1a. */
const scrambled: Ranks = (count, random) => {
  let rest = YCSB_ZIPF(YCSB_ITEMS, random) - 1;
  let hash = 0xcb_f2_9c_e4_84_22_23_25n;
  for (let byte = 0; byte < 8; byte++, rest = Math.floor(rest / 256))
    hash = BigInt.asIntN(64, (hash ^ BigInt(rest % 256)) * 0x1_00_00_00_01_b3n);
  return Math.abs(Number(hash % BigInt(count))) + 1;
};

function hot(keysPct: number, operationsPct: number): Ranks {
  return (count, random) => {
    const few = Math.max(1, Math.round((count * keysPct) / 100));
    return random() * 100 < operationsPct || few === count ? uniform(few, random) : few + uniform(count - few, random);
  };
}

function ranksOf(distribution: string): Ranks | null {
  if (distribution === 'uniform') return uniform;
  if (distribution === YCSB) return scrambled;
  const exponent = Number(ZIPF.exec(distribution)?.[1]);
  if (exponent <= MOST_EXPONENT) return zipf(exponent);
  const [, keys, operations = 100 - Number(keys)] = HOT.exec(distribution) ?? [];
  return Number(keys) <= 100 && Number(operations) <= 100 ? hot(Number(keys), Number(operations)) : null;
}

const count = z.int().min(1).max(1_000_000_000);
const distribution = z.string().refine((text) => ranksOf(text) !== null, {
  error: ({ input }) =>
    `${shown(input)} is no distribution of keys\nwrite uniform, zipf(0.99) with an exponent up to ${MOST_EXPONENT}, ` +
    'ycsb, hot(10%), or "hot(10%, 80%)"',
});

/** usual: the distribution where only `count` is given. */
export const keysSchemaWith = (usual: string) =>
  z.union([count, section({ count, distribution: distribution.default(usual) })], {
    error: ({ input }) =>
      `${shown(input)} is no number of keys\nwrite 100, or { count: 100, distribution: zipf(0.99) }`,
  });
export const keysSchema = keysSchemaWith('uniform');
export type Keys = z.output<typeof keysSchema>;

export function countOf(keys: Keys): number {
  return typeof keys === 'number' ? keys : keys.count;
}

/** plain: how keys are drawn of which only the number is given. */
export function rankDraws(keys: Keys, random: () => number, plain = uniform): (count?: number) => number {
  const ranks = (typeof keys === 'number' ? null : ranksOf(keys.distribution)) ?? plain;
  return (among = countOf(keys)) => ranks(among, random);
}
