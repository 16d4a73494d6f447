// Messages and entries as text for a conversation: without quotes, with ids in place of commands, and with only the
// begin of hashes.

import type { Json } from '../../../node/contract.ts';
import { type Fields, fieldsOf } from '../../../node/kit/shape.ts';
import { messageName, namingField } from '../../../node/message-name.ts';

export function inWords(value: Json | undefined): string {
  if (typeof value === 'string') return /^(?:[0-9a-f]{64}){1,2}$/.test(value) ? value.slice(0, 6) : value;
  if (Array.isArray(value)) return `[${(value as readonly Json[]).map(inWords).join(' ')}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  const fields = value as { readonly [key: string]: Json | undefined };
  if (typeof fields['id'] === 'string' && fields['op'] !== undefined) return fields['id'];
  return `{${fieldsInWords(fields)}}`;
}

function fieldsInWords(fields: Fields): string {
  return Object.entries(fields)
    .map(([key, value]) => `${key}=${inWords(value)}`)
    .join(' ');
}

/** Its name and its other fields. A message without a kind is shown whole, or `only: { fields }` as `only fields`. */
export function messageInWords(message: Json): string {
  const fields = fieldsOf(message) ?? {};
  const naming = namingField(message);
  const others = Object.entries(fields).filter(([key]) => key !== naming);
  if (naming !== null) return `${inWords(fields[naming])} ${fieldsInWords(Object.fromEntries(others))}`;
  const inner = others.length === 1 ? fieldsOf(others[0]?.[1]) : null;
  return inner === null ? inWords(message) : `${others[0]?.[0]} ${fieldsInWords(inner)}`;
}

export function nameOf(message: Json): string {
  return messageName(message) ?? inWords(message);
}

/** Whether the message has one of these names, or is one of these texts as a whole. */
export function isNamed(message: Json, names: readonly string[]): boolean {
  return names.length > 0 && (names.includes(nameOf(message)) || names.includes(inWords(message)));
}
