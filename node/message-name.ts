// Names of messages, for diagrams. A protocol may use any JSON as a message.

import type { Json } from './contract.ts';
import { fieldsOf } from './kit/shape.ts';

/** The fields whose text usually tells kinds of messages apart. */
const KINDS = ['type', 'kind', 't', 'op'];
const MAX_KEYS = 4;

/** The field that names the message; null where no field does. */
export function namingField(message: Json): string | null {
  const fields = fieldsOf(message);
  return KINDS.find((field) => typeof fields?.[field] === 'string') ?? null;
}

/** The text of the naming field, or else the names of its first fields; null where it has none. */
export function messageName(message: Json): string | null {
  const fields = fieldsOf(message) ?? {};
  if (typeof fields['type'] === 'string') return fields['type'];
  const keys = Object.keys(fields);
  const [first = ''] = keys;
  if (keys.length === 1 && typeof fields[first] !== 'string') return first || null;
  const name = fields[namingField(message) ?? ''];
  return typeof name === 'string' ? name : keys.slice(0, MAX_KEYS).join(' ') || null;
}
