// Plays many random steps of a scenario: messages that arrive one by one or together, are late or lost, timers,
// commands and their repetitions, cuts, crashes, lost disks and restarts. Only totals are recorded, so a change of
// behaviour shows as a few numbers. Whatever is played, no two nodes may commit different commands in a slot.

import type { NodeId } from '../node/contract.ts';
import { randomStream } from '../node/kit/random.ts';
import { Dice } from '../orchestrator/verification/hunt/dice.ts';

type Played = {
  readonly nodes: ReadonlyMap<
    NodeId,
    {
      readonly joining: boolean;
      readonly life: { readonly machine: object; readonly timers: ReadonlyMap<string, number> } | null;
    }
  >;
  readonly letters: readonly { readonly from: NodeId; readonly to: NodeId }[];
  /** Whether the protocol survives that a node loses its disk. */
  readonly losesDisks: boolean;
  /** Without restarts, crashes would soon leave nobody to play with. */
  readonly restarts: boolean;
  run(command: string, more: readonly string[]): readonly string[];
};

/** Timers that are due so soon after each other may fire in any order. */
const SOON_MS = 30;
const STEPS_PER_WEIGHING = 100;

/** How many values can be reached from here. */
function weightOf(value: unknown, seen: Set<unknown>): number {
  if (typeof value !== 'object' || value === null || seen.has(value)) return 0;
  seen.add(value);
  const isCollection = value instanceof Map || value instanceof Set || Array.isArray(value);
  const inner: readonly unknown[] = isCollection
    ? [...value.values()]
    : Object.entries(value).flatMap(([name, field]) => (name === 'env' ? [] : [field]));
  // The parts of a machine and their fields are always there, and would only make records depend on its layout.
  const own = isCollection ? inner.length : Number(value.constructor === Object);
  return inner.reduce<number>((sum, each) => sum + weightOf(each, seen), own);
}

class Play {
  readonly #played: Played;
  readonly #dice: Dice;
  readonly #totals = new Map<string, number>();
  readonly #slots = new Map<string, string>();
  readonly #broken: string[] = [];
  /** The node that reaches no other one, and is reached by none. */
  #cut: NodeId | undefined;
  readonly #changing: readonly NodeId[];
  readonly #joined = new Set<NodeId>();
  #changes = 0;
  #commands = 0;
  #reads = 0;

  constructor(played: Played, seed: string) {
    this.#played = played;
    this.#dice = new Dice(randomStream('play', seed));
    this.#changing = [...played.nodes].flatMap(([id, { joining }]) => (joining ? id : []));
  }

  get result(): readonly string[] {
    const lines = [...this.#played.nodes.keys()].map((node) => {
      const own = [...this.#totals]
        .filter(([what]) => what.startsWith(`${node} `))
        .sort(([a], [b]) => (a < b ? -1 : 1));
      return `${node} ${own.map(([what, times]) => `${what.slice(node.length + 1)} ${times}`).join(', ')}`;
    });
    return [...lines, ...this.#broken];
  }

  #up(): readonly NodeId[] {
    return [...this.#played.nodes].flatMap(([id, { life }]) => (life === null ? [] : id));
  }

  /** Adds up what machines keep in memory, so that one which forgets to forget shows, though it behaves the same. */
  weigh(): void {
    for (const [id, { life }] of this.#played.nodes)
      this.#totals.set(`${id} keeps`, (this.#totals.get(`${id} keeps`) ?? 0) + weightOf(life?.machine, new Set()));
  }

  step(): void {
    const dice = this.#dice;
    const up = this.#up();
    const node = dice.pick(up);
    const down = dice.pick([...this.#played.nodes.keys()].filter((id) => !up.includes(id)));
    if (down !== undefined && (node === undefined || dice.chance(0.1))) this.#run(`start ${down}`);
    else if (node === undefined) return;
    else if (dice.chance(0.015)) this.#cut = this.#cut === undefined ? node : undefined;
    else if (this.#played.restarts && dice.chance(0.008)) this.#run(`crash ${node}`);
    else if (this.#changing.length > 0 && dice.chance(0.02)) this.#reconfigure(node);
    else if (this.#played.losesDisks && dice.chance(0.004)) this.#wipe();
    else if (dice.chance(0.01)) this.#run(`compact ${node}`);
    else if (dice.chance(0.005)) this.#run(`transfer ${node}`);
    else if (dice.chance(0.12)) this.#run(`command ${node} ${this.#command()}`);
    else if (dice.chance(0.03)) this.#run(`read ${node} r${++this.#reads}:1`);
    else if (this.#played.letters.length === 0 || dice.chance(0.15)) this.#fire(up);
    else this.#deliver();
  }

  /** Nodes that were no members at first join and leave. */
  #reconfigure(at: NodeId): void {
    const node = this.#dice.pick(this.#changing) ?? '';
    const joins = !this.#joined.delete(node);
    if (joins) this.#joined.add(node);
    this.#run(`reconfigure ${at} lab${++this.#changes}:1 ${joins ? '+' : '-'}${node}`);
  }

  /** Always the same node: if two lost their disks, a majority could have forgotten what was committed. */
  #wipe(): void {
    const last = [...this.#played.nodes.keys()].at(-1) ?? '';
    if (this.#up().includes(last)) this.#run(`wipe ${last}`);
  }

  /** A new command, or an earlier one again. */
  #command(): string {
    const number =
      this.#commands > 0 && this.#dice.chance(0.3) ? this.#dice.whole(1, this.#commands) : ++this.#commands;
    return `c${number}:1`;
  }

  /** The next timer of all nodes, or one that is due soon after it. */
  #fire(up: readonly NodeId[]): void {
    const timers = up.flatMap((id) =>
      [...(this.#played.nodes.get(id)?.life?.timers ?? [])].map(([name, dueMs]) => ({ id, name, dueMs })),
    );
    const firstMs = Math.min(...timers.map(({ dueMs }) => dueMs));
    const next = this.#dice.pick(timers.filter(({ dueMs }) => dueMs <= firstMs + SOON_MS));
    if (next !== undefined) this.#run(`timer ${next.id} ${next.name}`);
  }

  #deliver(): void {
    const dice = this.#dice;
    const { letters } = this.#played;
    const letter = dice.pick(letters);
    if (letter === undefined) return;
    const { from, to } = letter;
    const luck = dice.between(0, 1);
    if ([from, to].includes(this.#cut ?? '') || luck < 0.03) this.#run(`drop ${from}->${to}`);
    else if (luck > 0.97) this.#run(`repeat ${from}->${to}`);
    else if (this.#played.nodes.get(to)?.life === null) this.#run(`deliver ${from}->${to}`);
    else {
      const others = letters.filter((other) => other !== letter && other.to === to && other.from !== this.#cut);
      const more = dice.chance(0.3) ? others.slice(0, dice.whole(1, 3)).map((other) => other.from) : [];
      this.#run(`together ${[to, from, ...more].join(' ')}`);
    }
  }

  #run(command: string): void {
    let node = '';
    for (const line of this.#played.run(command, [])) {
      const [, begins] = /^(n\d+) /.exec(line) ?? [];
      node = begins ?? node;
      const [, verb = '', rest = ''] = /^ {2}(\w+) (.*)$/.exec(line) ?? [];
      if (verb === 'fails:') this.#broken.push(`${node} fails: ${rest}`);
      if (verb === 'commits') this.#commit(node, rest);
      const what = verb === 'sends' ? (/^[^:]*: (\w+)/.exec(rest)?.[1] ?? verb) : verb === 'sets' ? '' : verb;
      if (what !== '') this.#totals.set(`${node} ${what}`, (this.#totals.get(`${node} ${what}`) ?? 0) + 1);
    }
  }

  #commit(node: NodeId, what: string): void {
    const [, slot = '', id = ''] = /^\d+\.(\d+) (.*)$/.exec(what) ?? [];
    const before = this.#slots.get(slot) ?? id;
    this.#slots.set(slot, before);
    if (before !== id) this.#broken.push(`${node} commits ${id} in slot ${slot}, where ${before} was committed`);
  }
}

export function play(played: Played, seed: string, steps: number): readonly string[] {
  const game = new Play(played, seed);
  for (let step = 0; step < steps; step++) {
    game.step();
    if (step % STEPS_PER_WEIGHING === 0) game.weigh();
  }
  return game.result;
}
