// Moves a text that is too large for one message between nodes, in parts. The receiver asks for parts: as many at a
// time as its window allows, another one with each that arrives, and lost ones again when its timer fires. A text is
// known by its SHA-256, so a transfer can continue with another sender, and a damaged text is never used.
//
// Plug-ins may import it. The lab's own protocols use state-transfer.ts, which does not need the whole text at once.

import { sha256 } from './hash.ts';

/** `part` counts from 0; `count` is the number of all parts. */
export type Part = { readonly id: string; readonly count: number; readonly part: number; readonly text: string };

/** The most parts that are requested and have not arrived. */
const WINDOW = 16;
export const MAX_PARTS = 65_536;
/** Room for the fields around the text. An escaped UTF-16 unit takes up to six bytes. */
const ENVELOPE_BYTES = 512;
const MAX_BYTES_PER_UNIT = 6;

export class Sending {
  readonly text: string;
  readonly id: string;
  readonly unitsPerPart: number;
  readonly count: number;

  constructor(text: string, maxMessageBytes: number) {
    this.text = text;
    this.id = sha256(text);
    this.unitsPerPart = Math.max(1, Math.floor((maxMessageBytes - ENVELOPE_BYTES) / MAX_BYTES_PER_UNIT));
    this.count = Math.max(1, Math.ceil(text.length / this.unitsPerPart));
  }

  /** Returns null if there is no such part. */
  part(number: number): Part | null {
    if (number < 0 || number >= this.count) return null;
    const from = number * this.unitsPerPart;
    return { id: this.id, count: this.count, part: number, text: this.text.slice(from, from + this.unitsPerPart) };
  }
}

export class Receiving {
  readonly id: string;
  readonly count: number;
  parts = new Map<number, string>();
  /** The next part that was never requested. */
  next = 1;
  /** Parts that were requested and have not arrived. */
  open = new Set<number>();

  constructor({ id, count }: Part) {
    this.id = id;
    this.count = count;
  }

  /** Stores a part. Returns false if it belongs to another text or was here already. */
  take({ id, count, part, text }: Part): boolean {
    if (id !== this.id || count !== this.count || part >= count || this.parts.has(part)) return false;
    this.parts.set(part, text);
    this.open.delete(part);
    return true;
  }

  /** The parts to request next, as far as the window allows. */
  more(): readonly number[] {
    const asked: number[] = [];
    for (; this.open.size < WINDOW && this.next < this.count; this.next++) {
      if (this.parts.has(this.next)) continue;
      this.open.add(this.next);
      asked.push(this.next);
    }
    return asked;
  }

  get isWhole(): boolean {
    return this.parts.size === this.count;
  }

  /** The complete text, or null if it is damaged. */
  text(): string | null {
    let text = '';
    for (let part = 0; part < this.count; part++) text += this.parts.get(part) ?? '';
    return sha256(text) === this.id ? text : null;
  }
}
