// SHA-256 of texts and of JSON values. A value is hashed in its canonical form, with sorted keys and no spaces, so that
// it has the same hash on every node, whatever the order in which its keys arrived.

import type { Json } from '../contract.ts';
import { sha256Hex } from '../crypto.ts';
import { Memory } from './memory.ts';

const digestsOfValues = new Memory<string, string>();

/** SHA-256 as 64 lower-case hexadecimal digits, which sort like the bytes. */
export function digestOf(text: string): string {
  return sha256Hex(text);
}

/** Another name for the same. */
export function sha256(text: string): string {
  return sha256Hex(text);
}

/** SHA-256 of the canonical form. */
export function sha256OfJson(value: Json): string {
  // The plain form is a good key for the cache: nodes receive the same text, with its keys in the same order.
  return digestsOfValues.recall(JSON.stringify(value), () => digestOf(canonicalJson(value)));
}

/** Most texts need no escape, and are quoted several times as fast. */
const PLAIN = /^[ !#-[\]-~]*$/;

/** JSON with the keys of every object sorted by UTF-16 code unit. Members that are undefined are left out. */
export function canonicalJson(value: Json): string {
  if (typeof value === 'string') return PLAIN.test(value) ? `"${value}"` : JSON.stringify(value);
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  let text = '';
  if (isList(value)) {
    for (const element of value) text += text === '' ? canonicalJson(element) : `,${canonicalJson(element)}`;
    return `[${text}]`;
  }
  for (const key of Object.keys(value).sort()) {
    const member = value[key];
    if (member !== undefined) text += `${text === '' ? '' : ','}${canonicalJson(key)}:${canonicalJson(member)}`;
  }
  return `{${text}}`;
}

function isList(value: Json): value is readonly Json[] {
  return Array.isArray(value);
}
