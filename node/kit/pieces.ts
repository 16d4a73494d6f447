// Turns a large JSON value into text piece by piece, so that no turn of a node has to do all of it at once. The value
// must not change before that.

import type { Json } from '../contract.ts';

/** Finished text, or elements of a list that become text when they are needed. */
export type Piece = string | readonly Json[];

/** Lists that are longer are taken apart, as their elements are small: registers, sessions or entries of a log. */
const ELEMENTS = 128;

/** Joined in order, the texts of the pieces are the JSON text of the value. */
export function piecesOf(value: Json): readonly Piece[] {
  const pieces: Piece[] = [];
  let text = '';
  const add = (part: Json): void => {
    if (typeof part !== 'object' || part === null) text += JSON.stringify(part);
    else if (!isList(part)) {
      let separator = '{';
      for (const [key, member] of Object.entries(part)) {
        if (member === undefined) continue;
        text += `${separator}${JSON.stringify(key)}:`;
        separator = ',';
        add(member);
      }
      text += separator === '{' ? '{}' : '}';
    } else if (part.length <= ELEMENTS) {
      text += '[';
      for (const [index, element] of part.entries()) {
        if (index > 0) text += ',';
        add(element);
      }
      text += ']';
    } else {
      for (let from = 0; from < part.length; from += ELEMENTS) {
        pieces.push(text + (from === 0 ? '[' : ','), part.slice(from, from + ELEMENTS));
        text = '';
      }
      text = ']';
    }
  };
  add(value);
  return [...pieces, text];
}

export function textOf(piece: Piece): string {
  return typeof piece === 'string' ? piece : JSON.stringify(piece).slice(1, -1);
}

function isList(value: Json): value is readonly Json[] {
  return Array.isArray(value);
}
