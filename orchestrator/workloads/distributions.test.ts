// Keys, values and mixes follow their definitions, by chi-square tests under a fixed seed.

import { expect, test } from 'vitest';
import type { KeyOperation } from '../../node/contract.ts';
import { randomStream } from '../../node/kit/random.ts';
import type { Workload } from '../kinds.ts';
import { register } from './register.ts';
import { ycsb } from './ycsb.ts';

function drawn(workload: Workload, params: object, client = 1, length = 50_000): readonly KeyOperation[] {
  const operations = workload.operations(workload.params.parse(params), client, randomStream('test', client));
  return Array.from({ length }, () => operations.next(null).value);
}

/** Whether classes from 0 on occur by these weights. Chance exceeds the bound once in 1,000 (Wilson and Hilferty). */
function fits(classes: readonly number[], weights: readonly number[]): boolean {
  const counted = Map.groupBy(classes, (each) => each);
  const perWeight = classes.length / weights.reduce((sum, weight) => sum + weight, 0);
  const terms = weights.map(
    (weight, at) => ((counted.get(at)?.length ?? 0) - weight * perWeight) ** 2 / (weight * perWeight),
  );
  const spread = 2 / (9 * (weights.length - 1));
  const bound = (weights.length - 1) * (1 - spread + 3.09 * Math.sqrt(spread)) ** 3;
  return classes.every((each) => each in weights) && terms.reduce((sum, term) => sum + term, 0) < bound;
}

const placeOf = ({ key }: KeyOperation) => Number(/\d+$/.exec(key)?.[0]) - 1;
const byRank = (length: number, weight: (rank: number) => number) => Array.from({ length }, (_, at) => weight(at + 1));
const places = (distribution: string, count = 50) => drawn(register, { keys: { count, distribution } }).map(placeOf);
const sizes = (value: unknown) =>
  drawn(register, { value }).flatMap((op) => (op.type === 'put' ? op.value.length : []));

test.each<[string, (rank: number) => number]>([
  ['uniform', () => 1],
  ['zipf(0)', () => 1],
  ['zipf(0.99)', (rank) => rank ** -0.99],
  ['zipf(1)', (rank) => 1 / rank],
  ['zipf(2)', (rank) => rank ** -2],
  ['hot(10%)', (rank) => (rank <= 5 ? 90 / 5 : 10 / 45)],
  ['hot(20%, 50%)', (rank) => (rank <= 10 ? 50 / 10 : 50 / 40)],
])('keys by %s', (distribution, weight) => {
  expect(fits(places(distribution), byRank(50, weight))).toBe(true);
});

test('the test tells zipf(0.95) from zipf(0.99)', () => {
  expect(
    fits(
      places('zipf(0.95)'),
      byRank(50, (rank) => rank ** -0.99),
    ),
  ).toBe(false);
});

test('zipf holds up to the last of a million keys', () => {
  const decadeOf = (rank: number) => String(rank).length - 1;
  const weights = [0, 0, 0, 0, 0, 0];
  for (let rank = 1; rank < 1e6; rank++) weights[decadeOf(rank)]! += rank ** -0.99;
  expect(
    fits(
      places('zipf(0.99)', 999_999).map((place) => decadeOf(place + 1)),
      weights,
    ),
  ).toBe(true);
});

test('values have a size, a range or weights, and stay unique', () => {
  expect(new Set(sizes('128B'))).toEqual(new Set([128]));
  expect(
    fits(
      sizes('20B..29B').map((size) => size - 20),
      byRank(10, () => 1),
    ),
  ).toBe(true);
  expect(
    fits(
      sizes([{ size: '16B', weight: 9 }, '16KiB']).map((size) => [16, 16_384].indexOf(size)),
      [9, 1],
    ),
  ).toBe(true);
  const values = drawn(register, { value: '6B', reads: '0%' }).map((op) => op.type === 'put' && op.value);
  expect(new Set(values).size).toBe(values.length);
});

test('conflicts: so many commands meet on one key, and sessions share no other', () => {
  const [one = [], two = []] = [1, 2].map((client) =>
    drawn(register, { conflicts: '2%' }, client).map(({ key }) => key),
  );
  expect(
    fits(
      one.map((key) => Number(key === 'k0')),
      [98, 2],
    ),
  ).toBe(true);
  expect([...new Set(one)].filter((key) => two.includes(key))).toEqual(['k0']);
});

test.each([
  ['A', 50],
  ['B', 5],
  ['D', 5],
])('YCSB %s has %d per cent of writes', (mix, writes) => {
  expect(
    fits(
      drawn(ycsb, { mix }).map(({ type }) => Number(type === 'put')),
      [100 - writes, writes],
    ),
  ).toBe(true);
});

test.each([{}, { keys: 1_000 }, { keys: { count: 1_000 } }, { mix: 'F' }])('YCSB with %j has its skew', (given) => {
  const reads = drawn(ycsb, { mix: 'C', ...given }).filter(({ type }) => type === 'get');
  const shares = [...Map.groupBy(reads, placeOf).values()].map(({ length }) => length / reads.length);
  const hottest = (count: number) =>
    shares
      .toSorted((a, b) => b - a)
      .slice(0, count)
      .reduce((sum, each) => sum + each);
  // The first of 10^10 items has 1 / 26.47 of the weight, the first ten 11.2 %, and the tail adds 0.1 % to each key.
  expect(hottest(1)).toBeCloseTo(0.039, 2);
  expect(hottest(10)).toBeGreaterThan(0.11);
  expect(hottest(10)).toBeLessThan(0.14);
  expect(shares.length).toBeGreaterThan(990);
});

test('YCSB C draws by zipf(0.99) where it is told to, and in a plan of an earlier version', () => {
  const params = ycsb.params.parse({ mix: 'C', keys: { count: 50, distribution: 'zipf(0.99)' } });
  for (const keys of [params.keys, 50]) {
    const operations = ycsb.operations({ ...params, keys }, 1, randomStream('test', 1));
    const reads = Array.from({ length: 50_000 }, () => placeOf(operations.next(null).value));
    expect(
      fits(
        reads,
        byRank(50, (rank) => rank ** -0.99),
      ),
    ).toBe(true);
  }
});

test('YCSB D prefers what was inserted last', () => {
  let newest = 999;
  const ages = drawn(ycsb, { mix: 'D' }).flatMap((op) => {
    if (op.type === 'put') expect(placeOf(op)).toBe(++newest);
    return op.type === 'get' && newest - placeOf(op) < 10 ? newest - placeOf(op) : [];
  });
  expect(ages.length).toBeGreaterThan(10_000);
  expect(
    fits(
      ages,
      byRank(10, (rank) => rank ** -0.99),
    ),
  ).toBe(true);
});

test('YCSB E reads 1 to 100 neighbours in 95 % of its operations', () => {
  const operations = drawn(ycsb, { mix: 'E', keys: { count: 1e9, distribution: 'uniform' } }, 1, 200_000);
  const reads = operations.filter(({ type }) => type === 'get').map(placeOf);
  const begins = reads.flatMap((place, at) => (place - 1 === reads[at - 1] ? [] : at));
  expect(
    fits(
      begins.slice(1).map((at, index) => at - begins[index]! - 1),
      byRank(100, () => 1),
    ),
  ).toBe(true);
  expect(fits([...begins.map(() => 0), ...byRank(operations.length - reads.length, () => 1)], [95, 5])).toBe(true);
});

test('YCSB F writes back half of what it reads', () => {
  const operations = drawn(ycsb, { mix: 'F' });
  const isWritten = operations.flatMap(({ type, key }, at) =>
    type === 'get' ? Number(operations[at + 1]?.type === 'put' && operations[at + 1]?.key === key) : [],
  );
  expect(fits(isWritten, [1, 1])).toBe(true);
});
