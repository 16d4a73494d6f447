// The sizes of written values. A value begins with a tag that makes it unique, and is never shorter than that.

import { z } from 'zod';
import { randomStream } from '../../node/kit/random.ts';
import { isFields } from '../../node/kit/shape.ts';
import { type Quantity, readBytes, shown } from '../units.ts';

/** What a node accepts. */
const MOST_BYTES = 16_384;
const MOST_SIZES = 100;
const FORMS = 'write 128B, a range such as 64B..1KiB, or [{ size: 128B, weight: 9 }, { size: 4KiB, weight: 1 }]';

/** Sizes from `from` to `to`, all equally likely. */
type Size = { readonly from: number; readonly to: number; readonly weight: number };
export type Sizes = readonly Size[];

function readSize(input: unknown): Quantity<Size> {
  const fields: { readonly [key: string]: unknown } = isFields(input) ? input : { size: input };
  const { size, weight = 1, ...others } = fields;
  const [least, most = least, ...more] = (typeof size === 'string' ? size.split('..') : [size]).map(readBytes);
  const refused = { problem: `${shown(input)} is no size of values`, remedy: FORMS };
  if (least === undefined || most === undefined || more.length + Object.keys(others).length > 0) return refused;
  if (!('value' in least)) return least;
  if (!('value' in most)) return most;
  if (most.value > MOST_BYTES) return { problem: `${shown(size)} is too large`, remedy: 'a value has at most 16KiB' };
  if (typeof weight !== 'number' || !(weight > 0 && weight < Infinity) || most.value < least.value) return refused;
  return { value: { from: least.value, to: most.value, weight } };
}

export const sizesSchema = z.unknown().transform((input, context): Sizes => {
  const isList = Array.isArray(input) && input.length > 0 && input.length <= MOST_SIZES;
  return (isList ? input : [input]).map(readSize).flatMap((read) => {
    if ('value' in read) return read.value;
    context.issues.push({ code: 'custom', message: `${read.problem}\n${read.remedy}`, input });
    return [];
  });
});

let filling = '';

/** Letters at random, so that a system which compresses a value gains little by it. */
function fill(length: number): string {
  if (filling === '') {
    const random = randomStream('filling');
    filling = Array.from({ length: MOST_BYTES }, () => String.fromCharCode(97 + 26 * random())).join('');
  }
  return filling.slice(0, Math.max(0, length));
}

/** Without sizes, a value is its tag, and nothing is drawn. */
export function valueDraws(sizes: Sizes | undefined, random: () => number): (tag: string) => string {
  if (sizes === undefined) return (tag) => tag;
  const total = sizes.reduce((sum, { weight }) => sum + weight, 0);
  return (tag) => {
    let left = random() * total;
    const { from, to } = sizes.find(({ weight }, index) => (left -= weight) < 0 || index === sizes.length - 1)!;
    return tag + fill(from + Math.floor(random() * (to - from + 1)) - tag.length);
  };
}
