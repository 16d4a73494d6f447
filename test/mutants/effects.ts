// What statements of a protocol read and change, as names of fields, to tell whether their order can matter. A name
// stands for the fields of all classes that have one, so some statements only seem to depend on each other.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { projectFiles, ROOT } from '../tree.ts';

type Effects = {
  readonly reads: Set<string>;
  readonly writes: Set<string>;
  /** Methods of the protocol that it calls. */
  readonly calls: Set<string>;
};

/** Methods of collections that change nothing. */
const PURE = new Set(
  (
    'at concat entries every filter find findIndex findLast flatMap get has includes indexOf join keys map max min ' +
    'reduce slice some test toReversed toSorted values'
  ).split(' '),
);
/** A call of one of these on a field means a collection, though classes have such methods too. */
const ALSO_OF_COLLECTIONS = new Set(['add', 'at', 'clear', 'delete', 'get', 'has', 'push', 'set']);
/** What a call of the environment changes, as far as another call notices it; absent: nothing. */
const ENVIRONMENT: { readonly [method: string]: string } = {
  persist: 'disk',
  checkpoint: 'disk',
  compact: 'disk',
  send: 'disk',
  commit: 'state',
  restore: 'state',
  snapshot: 'state',
  setTimer: 'timer',
  setAlarm: 'timer',
  clearTimer: 'timer',
};

const METHOD = /^ {2}(?:override |get )*(\w+)(?:<[^>]*>)?\([^]*?\n {2}\}$/gm;
/** A field, and whether it is called or changed. */
const FIELD = /(?<=(\w*)\??)\.(\w+)(\((?:'\w+')?| [-+*|&?]*= |\+\+|--)?/g;
/** The same for a variable. */
const VARIABLE = /(?<![.\w'])([a-z]\w*)( [-+*|&?]*= |\+\+|--)?(?![\w':])/g;

const none = (): Effects => ({ reads: new Set(), writes: new Set(), calls: new Set() });

function add(to: Effects, from: Effects): void {
  for (const part of ['reads', 'writes', 'calls'] as const) for (const name of from[part]) to[part].add(name);
}

export class Order {
  readonly #methods = new Map<string, Effects>();

  /** own: matches the files of the protocol. */
  constructor(own: RegExp) {
    const bodies = projectFiles()
      .filter((path) => own.test(path))
      .flatMap((file) => [...readFileSync(join(ROOT, file), 'utf8').matchAll(METHOD)]);
    const names = new Set(bodies.map(([, name = '']) => name));
    for (const [body, name = ''] of bodies) {
      const known = this.#methods.get(name) ?? none();
      add(known, this.#fieldsIn(body.slice(body.indexOf('{')), names));
      this.#methods.set(name, known);
    }
  }

  /**
   * Whether one of these statements may notice that the other one came first. What they share has to stand in one of
   * them: two calls that both reach the same field somewhere hardly ever depend on each other.
   */
  matters(one: string, other: string): boolean {
    const [a, b] = [this.#effectsOf(one), this.#effectsOf(other)];
    const isShared = (name: string) => a.named.has(name) || b.named.has(name);
    return (
      [...a.writes].some((name) => (b.reads.has(name) || b.writes.has(name)) && isShared(name)) ||
      [...b.writes].some((name) => a.reads.has(name) && isShared(name))
    );
  }

  /** named: what the statement itself reads and changes, without what its calls do. */
  #effectsOf(text: string): Effects & { readonly named: ReadonlySet<string> } {
    const found = this.#fieldsIn(text, new Set(this.#methods.keys()));
    const { reads, writes } = found;
    const own = new Set([...text.matchAll(/\b(?:const|let) [[{]?\s*(\w+)/g)].map(([, name = '']) => name));
    for (const [, name = '', change] of text.matchAll(VARIABLE))
      if (!own.has(name)) (change === undefined ? reads : writes).add(`variable ${name}`);
    const named = new Set([...reads, ...writes]);
    // The loop also visits what is added to the set meanwhile.
    for (const name of found.calls) add(found, this.#methods.get(name) ?? none());
    return { ...found, named };
  }

  #fieldsIn(text: string, methods: ReadonlySet<string>): Effects {
    const { reads, writes, calls } = none();
    let collection = '';
    for (const [, owner = '', name = '', use = ''] of text.matchAll(FIELD)) {
      if (owner !== '') collection = owner;
      if (owner === 'env') {
        const changed = ENVIRONMENT[name];
        if (changed !== undefined) writes.add(changed === 'timer' ? `timer ${use}` : changed);
      } else if (methods.has(name) && (owner === 'this' || !ALSO_OF_COLLECTIONS.has(name))) calls.add(name);
      else if (use.startsWith('(')) (PURE.has(name) ? reads : writes).add(collection);
      else (use === '' ? reads : writes).add(name);
    }
    return { reads, writes, calls };
  }
}
