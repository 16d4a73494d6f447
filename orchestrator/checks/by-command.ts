// A map from the ids of commands to items in a spool. What stays in memory is one number for each command.

import type { CommandId } from '../../node/contract.ts';
import { splitId } from '../../node/kv.ts';
import { Spool, type Swap } from '../spool/spool.ts';

const PLAIN = /:[1-9]\d*$/;

export class ByCommand<T> {
  /** In the order in which their ids came first. */
  readonly items: Spool<T>;
  /** The places of items, by session and sequence number. */
  readonly #places = new Map<string, number[]>();
  /** Those of ids that are not written in the usual way: c1:01 is another command than c1:1. */
  readonly #odd = new Map<CommandId, number>();
  readonly #fresh: () => T;

  constructor(fresh: () => T, swap?: Swap) {
    this.items = new Spool(swap);
    this.#fresh = fresh;
  }

  /** The first time, it is a fresh item. */
  get(id: CommandId): Readonly<T> {
    return this.items.get(this.#placeOf(id)) as T;
  }

  /** The same, for a caller that changes the item before it asks for another. */
  toChange(id: CommandId): T {
    const place = this.#placeOf(id);
    const item = this.items.get(place) as T;
    this.items.set(place, item);
    return item;
  }

  #placeOf(id: CommandId): number {
    const parts = splitId(id);
    if (parts === null || !PLAIN.test(id)) {
      if (!this.#odd.has(id)) this.#odd.set(id, this.#add());
      return this.#odd.get(id) as number;
    }
    let places = this.#places.get(parts.session);
    if (places === undefined) this.#places.set(parts.session, (places = []));
    return (places[parts.sequence] ??= this.#add());
  }

  #add(): number {
    this.items.push(this.#fresh());
    return this.items.length - 1;
  }
}
