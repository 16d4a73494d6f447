// Describes the messages of a protocol as a table of tests, so that its machine sees none that is malformed.

import type { Json } from '../contract.ts';
import { commandOf, type Fields, isFields, isNatural, membersOf } from './shape.ts';

export type Test = (value: Json | undefined) => boolean;

export const isText: Test = (value) => typeof value === 'string';
export const isBoolean: Test = (value) => typeof value === 'boolean';
export const isSlot: Test = (value) => isNatural(value) && value > 0;
export const isCommand: Test = (value) => commandOf(value) !== null;
/** At least one node, and none twice. */
export const areMembers: Test = (value) => (membersOf(value) ?? []).length > 0;

export function optional(test: Test): Test {
  return (value) => value === undefined || test(value);
}

export function orNull(test: Test): Test {
  return (value) => value === null || test(value);
}

export function list(test: Test, most = Infinity): Test {
  return (value) => Array.isArray(value) && value.length <= most && (value as readonly Json[]).every(test);
}

/** An object with these fields, and any others. `together` tests what concerns several of them. */
export function form(fields: { readonly [name: string]: Test }, together?: (fields: Fields) => boolean): Test {
  const tests = Object.entries(fields).map(([name, test]) => ({ name, test }));
  return (value) => {
    if (!isFields(value)) return false;
    for (const { name, test } of tests) if (!test(value[name])) return false;
    return together?.(value) ?? true;
  };
}

/** Makes a reader of messages that are told apart by `type`. It returns null for anything else. */
export function readerByType<Message extends { readonly type: string }>(forms: {
  readonly [type in Message['type']]: Test;
}): (json: Json) => Message | null {
  const tests = new Map<Json | undefined, Test>(Object.entries(forms));
  return (json) => (isFields(json) && tests.get(json['type'])?.(json) === true ? (json as unknown as Message) : null);
}
