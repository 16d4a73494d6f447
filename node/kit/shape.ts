// Reads JSON of unknown shape: another version of a protocol, or a fuzzer, may have sent anything. Malformed values
// read as null, for the protocol to drop. Nothing here throws.

import type { Command, Json, NodeId, Operation, Reconfigure } from '../contract.ts';
import { splitId } from '../kv.ts';

export type Fields = { readonly [key: string]: Json | undefined };

/** The limit for one configuration, and so for one change of it. */
const MAX_MEMBERS = 64;

/** Whether this piece of JSON is an object, neither null nor a list. */
export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** The value as an object, or null. */
export function fieldsOf(value: Json | undefined): Fields | null {
  return isFields(value) ? value : null;
}

/** Whether the value is a whole number from 0 on, such as an epoch, a slot or a length. */
export function isNatural(value: Json | undefined): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;
}

/** Reads every element with `read`. Null if the value is no list or if one element reads as null. */
export function listOf<T>(value: Json | undefined, read: (element: Json) => T | null): readonly T[] | null {
  if (!Array.isArray(value)) return null;
  const list: T[] = [];
  for (const element of value as readonly Json[]) {
    const item = read(element);
    if (item === null) return null;
    list.push(item);
  }
  return list;
}

/** The value as a command with a valid id and operation, or null. */
export function commandOf(value: Json | undefined): Command | null {
  const fields = fieldsOf(value);
  if (fields === null || !isText(fields['id']) || splitId(fields['id']) === null || !isOperation(fields['op']))
    return null;
  return value as unknown as Command;
}

/** The value as a list of commands. Null if it is no list or if one command is malformed. */
export function commandsOf(value: Json | undefined): readonly Command[] | null {
  return listOf(value, commandOf);
}

/** The value as a list of at most 64 distinct node ids, or null. */
export function membersOf(value: Json | undefined): readonly NodeId[] | null {
  if (!Array.isArray(value) || value.length > MAX_MEMBERS || !value.every(isText)) return null;
  return new Set(value).size === value.length ? value : null;
}

/** Whether the operation concerns at least one node, and none in two ways. */
export function isReconfigure(op: Fields): op is Reconfigure {
  const add = membersOf(op['add']);
  const remove = membersOf(op['remove']);
  const learn = op['learn'] === undefined ? [] : membersOf(op['learn']);
  if (add === null || remove === null || learn === null) return false;
  const named = [...add, ...remove, ...learn];
  return named.length > 0 && new Set(named).size === named.length;
}

function isOperation(value: Json | undefined): value is Operation {
  const op = fieldsOf(value);
  switch (op?.['type']) {
    case 'get':
      return isText(op['key']);
    case 'put':
    case 'append':
      return isText(op['key']) && isText(op['value']);
    case 'cas':
      return isText(op['key']) && isText(op['value']) && (op['expect'] === null || isText(op['expect']));
    case 'reconfigure':
      return isReconfigure(op);
    default:
      return false;
  }
}

function isText(value: Json | undefined): value is string {
  return typeof value === 'string';
}
