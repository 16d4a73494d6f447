// The size of JSON without its text. For short values, calling JSON.stringify costs more than its work.

import type { Json } from './contract.ts';
import { utf8Bytes } from './wire.ts';

/** A loop is quicker than JSON.stringify up to about this length. */
const SHORT = 80;

/** Whether the text is short, ASCII, and needs no escape. */
function isPlain(text: string): boolean {
  if (text.length > SHORT) return false;
  for (let index = 0; index < text.length; index++) {
    const unit = text.charCodeAt(index);
    if (unit < 0x20 || unit > 0x7e || unit === 0x22 || unit === 0x5c) return false;
  }
  return true;
}

function textBytes(text: string): number {
  return isPlain(text) ? text.length + 2 : utf8Bytes(JSON.stringify(text));
}

function numberBytes(value: number): number {
  if (!Number.isSafeInteger(value) || value < 0) return JSON.stringify(value).length;
  let digits = 1;
  for (let bound = 10; bound <= value; bound *= 10) digits++;
  return digits;
}

/** The length of the value as JSON in UTF-8, found without writing it. */
export function jsonBytes(value: Json): number {
  if (typeof value === 'string') return textBytes(value);
  if (typeof value === 'number') return numberBytes(value);
  if (typeof value !== 'object' || value === null) return value === false ? 5 : 4;
  let bytes = 1;
  if (Array.isArray(value)) for (const element of value as readonly Json[]) bytes += jsonBytes(element) + 1;
  else {
    const fields = value as { readonly [key: string]: Json | undefined };
    for (const key in fields) {
      const field = fields[key];
      if (field !== undefined) bytes += textBytes(key) + jsonBytes(field) + 2;
    }
  }
  return Math.max(2, bytes);
}
