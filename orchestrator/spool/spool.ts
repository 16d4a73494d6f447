// A list with an item for each command of a run, of which only a few pages are in memory. Checks and figures stay
// exact, because nothing is dropped: a page comes back from the swap when somebody asks for it.

import { lazySeries, type Series } from './series.ts';

export interface Swap {
  /** How many items move at once. */
  readonly pageLength: number;
  /** Stores plain data. Returns the function that reads a copy of it. */
  put<T>(data: T): () => T;
}

type Rules<T> = {
  /** Whether the item will still be changed in place, so that its page has to stay. */
  readonly isOpen?: (item: T) => boolean;
  /** For pages that are read often enough to deserve a form of their own. */
  readonly put?: (page: readonly T[], swap: Swap) => () => T[];
  readonly pagesInMemory?: number;
};

const PAGES_IN_MEMORY = 16;

export class Spool<T> {
  /** The highest index that was set, plus one. */
  length = 0;
  readonly #swap: Swap | undefined;
  readonly #rules: Rules<T>;
  readonly #pageLength: number;
  /** In the order in which they came into memory. */
  readonly #pages = new Map<number, T[]>();
  /** The pages that have not changed since they went to the swap. */
  readonly #stored = new Map<number, () => T[]>();

  /** Without a swap everything stays in memory. */
  constructor(swap?: Swap, rules: Rules<T> = {}) {
    this.#swap = swap;
    this.#rules = rules;
    this.#pageLength = swap?.pageLength ?? 4096;
  }

  /** The result may be a copy: a change of it needs set(). */
  get(index: number): T | undefined {
    return this.#page(Math.floor(index / this.#pageLength))?.[index % this.#pageLength];
  }

  set(index: number, item: T): void {
    const number = Math.floor(index / this.#pageLength);
    (this.#page(number) ?? this.#admit(number, []))[index % this.#pageLength] = item;
    this.#stored.delete(number);
    if (index >= this.length) this.length = index + 1;
  }

  push(item: T): void {
    this.set(this.length, item);
  }

  /** All items of a spool without holes. */
  get all(): Series<T> {
    if (this.#stored.size === 0) return [...this];
    return lazySeries((ends) => {
      for (const page of this.#inOrder()) if (page.some(ends)) return true;
      return false;
    }, this.length);
  }

  *[Symbol.iterator](): Generator<T, void> {
    for (const page of this.#inOrder()) yield* page;
  }

  *#inOrder(): Generator<readonly T[], void> {
    for (let number = 0; number * this.#pageLength < this.length; number++)
      yield this.#pages.get(number) ?? this.#stored.get(number)?.() ?? [];
  }

  #page(number: number): T[] | undefined {
    const present = this.#pages.get(number);
    if (present !== undefined) return present;
    const read = this.#stored.get(number);
    return read === undefined ? undefined : this.#admit(number, read());
  }

  #admit(number: number, page: T[]): T[] {
    if (this.#swap !== undefined) this.#makeRoom(this.#swap);
    this.#pages.set(number, page);
    return page;
  }

  #makeRoom(swap: Swap): void {
    const { isOpen, put, pagesInMemory = PAGES_IN_MEMORY } = this.#rules;
    for (const [number, page] of this.#pages) {
      if (this.#pages.size < pagesInMemory) return;
      if (isOpen !== undefined && page.some(isOpen)) continue;
      if (!this.#stored.has(number)) this.#stored.set(number, put?.(page, swap) ?? swap.put(page));
      this.#pages.delete(number);
    }
  }
}
