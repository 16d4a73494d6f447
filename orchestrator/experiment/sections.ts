// A section of an experiment file, which refuses unknown keys. Each problem that zod finds becomes two lines: the
// problem and its remedy.

import { z } from 'zod';
import { didYouMean } from '../format/suggest.ts';
import { shown } from '../units.ts';

function unknownKey(keys: readonly string[], known: readonly string[]): string {
  const key = keys[0] ?? '';
  return `unknown key ${shown(key)}\n${didYouMean(key, known)}`;
}

const EXPECTED: { readonly [type: string]: string } = {
  string: 'a text',
  int: 'a whole number',
  number: 'a number',
  object: 'a mapping of keys to values',
  record: 'a mapping of keys to values',
  array: 'a list',
  boolean: 'true or false',
  null: 'nothing',
};

/** Describes a problem in two lines. known: the keys that are allowed at the top. */
export function explain(issue: z.core.$ZodRawIssue, known: readonly string[] = []): string {
  const value = shown(issue.input);
  const size = Array.isArray(issue.input) ? issue.input.length : 0;
  switch (issue.code) {
    case 'invalid_type': {
      const wanted = EXPECTED[issue.expected] ?? issue.expected;
      return issue.input === undefined
        ? `missing: ${wanted} belongs here\nadd it`
        : `${value} is not ${wanted}\nwrite ${wanted}`;
    }
    case 'invalid_value':
      return `${value} is not one of its values\n${didYouMean(String(issue.input), issue.values.map(String))}`;
    case 'too_small':
      return `${value} is too small\nit is at least ${String(issue.minimum)}`;
    case 'too_big':
      if (size > 0) return `${size} values\na list has at most ${String(issue.maximum)}`;
      return `${value} is too large\nit is at most ${String(issue.maximum)}`;
    case 'unrecognized_keys':
      return unknownKey(issue.keys, known);
    default:
      return `${value} is not valid here\n${issue.message ?? 'see docs of this key'}`;
  }
}

const QUOTED_NUMBER = /^\s*[+-]?\d+(\.\d+)?\s*$/;

/** '3' → 3. Anything else stays. */
export function unquoted<T>(value: T): T | number {
  return typeof value === 'string' && QUOTED_NUMBER.test(value) ? Number(value) : value;
}

function unquotedAt(data: unknown, [key, ...rest]: readonly PropertyKey[]): unknown {
  if (key === undefined) return unquoted(data);
  if (Array.isArray(data)) return data.map((item: unknown, index) => (index === key ? unquotedAt(item, rest) : item));
  if (typeof data !== 'object' || data === null || !Object.hasOwn(data, key)) return data;
  return { ...data, [key]: unquotedAt((data as { readonly [key: PropertyKey]: unknown })[key], rest) };
}

/**
 * Parses what a user wrote. A number in quotes, as templates and generated files have them, counts as that number
 * wherever the text is refused. known: as for `explain`.
 */
export function parseWritten<T>(
  schema: z.ZodType<T>,
  data: unknown,
  known: readonly string[] = [],
): z.ZodSafeParseResult<T> {
  const parse = (input: unknown) => schema.safeParse(input, { error: (issue) => explain(issue, known) });
  const first = parse(data);
  return first.success ? first : parse(first.error.issues.reduce((input, { path }) => unquotedAt(input, path), data));
}

/** An object that refuses all other keys. */
export function section<S extends z.ZodRawShape>(shape: S) {
  return z.strictObject(shape, {
    error: (issue) => (issue.code === 'unrecognized_keys' ? unknownKey(issue.keys, Object.keys(shape)) : undefined),
  });
}
