// Runs STICK's machines alone under random schedules: messages in any order, lost and repeated, nodes in different
// rounds at once, slow disks, logs that are shortened, and crashes that keep any prefix of what was being written.
// There is no time, network or driver, so thousands of runs take a minute.

import type { Command, Env, Json, Machine, NodeId, Position } from '../node/contract.ts';
import { randomStream } from '../node/kit/random.ts';
import { stick } from '../node/protocols/stick.ts';
import type { Options } from '../node/protocols/stick/options.ts';

const LOST = { any: 0.15, aimed: 0.02 };
const REPEATED = 0.05;
/** Shares of all steps that are crashes. */
const CRASHES = { any: 0.03, aimed: 0.02 };
/** How often a late message stays on the way when it is drawn. */
const KEPT_BACK = 0.97;
const MOST_ROUNDS_DOWN = 3;

type Letter = { readonly from: NodeId; readonly to: NodeId; readonly message: Json };
type Held = { readonly after: number; readonly to: NodeId; readonly message: Json };
type Node = {
  id: NodeId;
  machine: Machine<Json, Json>;
  clockMs: number;
  alarms: Map<string, number>;
  disk: Json[];
  durable: number;
  held: Held[];
  /** What replaces the first `covered` entries of the disk after the next flush, or after a crash perhaps. */
  compacting: { readonly entries: readonly Json[]; readonly covered: number } | null;
  life: number;
  /** The state machine: what each slot has. */
  applied: string[];
  at: Position;
};

export type Schedule = {
  readonly nodes: number;
  readonly rounds: number;
  readonly options: Partial<Options>;
  /** What a new life finds of this entry on its disk; null if the entry is lost. */
  readonly survives?: (entry: Json) => Json | null;
  /**
   * Tests promises: this kind of message stays on the way for long. It is the first that a node receives when it comes
   * back rounds later, and its promises must keep it from accepting the message.
   */
  readonly late?: 'protoconsensus' | 'consensus';
};

/** Returns the round of a message of this kind, or null for other messages. */
function roundOf(message: Json, name: string | undefined): number | null {
  return (message as { readonly [name: string]: { readonly round: number } | undefined })[name ?? '']?.round ?? null;
}

/** Returns how the run forked, or null, and how many slots were decided. */
export function runSchedule(
  seed: string,
  { nodes: count, rounds, options, survives = (entry) => entry, late }: Schedule,
): { readonly fork: string | null; readonly decided: number } {
  const roundMs = Number(options.roundMs ?? 1000);
  const kind = late === undefined ? 'any' : 'aimed';
  const random = randomStream(seed, 'schedule');
  const below = (limit: number) => Math.floor(random() * limit);
  const ids = Array.from({ length: count }, (_, index) => `n${index + 1}`);
  const letters: Letter[] = [];
  const decided = new Map<number, string>();
  const forks: string[] = [];

  const decide = (node: Node, slot: number, what: string): void => {
    const before = decided.get(slot) ?? what;
    decided.set(slot, before);
    if (before !== what) forks.push(`slot ${slot}: ${before}, and ${node.id} in its life ${node.life}: ${what}`);
  };
  const post = (from: NodeId, to: NodeId, message: Json): void => {
    if (random() < LOST[kind]) return;
    for (let copies = random() < REPEATED ? 2 : 1; copies > 0; copies--) letters.push({ from, to, message });
  };
  const envOf = (node: Node): Env<Json, Json, Options> => {
    const list = (to: NodeId | readonly NodeId[]) => (typeof to === 'string' ? [to] : to);
    return {
      self: node.id,
      members: ids,
      joining: false,
      options: { ...stick.defaults, ...options, roundMs },
      maxMessageBytes: 60_000,
      address: (id: NodeId) => id,
      now: () => 0,
      wallClock: () => node.clockMs,
      random,
      persist: (...entries: Json[]) => {
        node.disk.push(...entries);
      },
      send: (to: NodeId | readonly NodeId[], message: Json) => {
        for (const each of list(to)) node.held.push({ after: node.disk.length, to: each, message });
      },
      sendBeforeDurable: (to: NodeId | readonly NodeId[], message: Json) => {
        for (const each of list(to)) post(node.id, each, message);
      },
      commit: (command: Command | null, at: Position) => {
        const what = `${at.epoch} ${command?.id ?? 'nothing'}`;
        node.applied.push(what);
        node.at = at;
        decide(node, at.slot, what);
      },
      compact: (entries: readonly Json[]) => {
        node.compacting = { entries: structuredClone(entries), covered: node.disk.length };
      },
      checkpoint: (entries: readonly Json[]) => {
        node.compacting = null;
        node.disk = structuredClone([...entries]);
        node.durable = node.disk.length;
      },
      snapshot: () => ({ state: [...node.applied], at: node.at }),
      restore: (state: readonly string[], at: Position) => {
        if (at.slot < node.at.slot) forks.push(`${node.id} goes back from slot ${node.at.slot} to ${at.slot}`);
        Object.assign(node, { applied: [...state], at });
        for (const [index, what] of state.entries()) decide(node, index + 1, what);
      },
      place: () => undefined,
      reject: () => undefined,
      trace: () => undefined,
      sizeOf: () => 100,
      setAlarm: (name: string, atMs: number) => node.alarms.set(name, atMs),
      clearTimer: (name: string) => node.alarms.delete(name),
    } as unknown as Env<Json, Json, Options>;
  };
  const begin = (node: Node): void => {
    node.life++;
    node.alarms = new Map();
    node.held = [];
    node.applied = [];
    node.at = { epoch: 0, slot: 0 };
    node.machine = stick.create(envOf(node));
    node.machine.start(structuredClone(node.disk));
    node.machine.turn?.();
  };
  const shorten = (node: Node): void => {
    if (node.compacting !== null) node.disk.splice(0, node.compacting.covered, ...node.compacting.entries);
    node.compacting = null;
  };
  const flush = (node: Node): void => {
    shorten(node);
    node.durable = node.disk.length;
    for (const { to, message } of node.held.splice(0)) {
      if (to === node.id) turn(node, () => node.machine.message(node.id, message));
      else post(node.id, to, message);
    }
  };
  const turn = (node: Node, input: () => void): void => {
    input();
    node.machine.turn?.();
    if (random() < 0.9) flush(node);
  };
  const crash = (node: Node): void => {
    node.disk.length = node.durable + below(node.disk.length - node.durable + 1);
    if (random() < 0.5) shorten(node);
    node.compacting = null;
    node.disk = node.disk.flatMap((entry) => survives(entry) ?? []);
    node.durable = node.disk.length;
    if (late !== undefined) node.clockMs += (1 + below(MOST_ROUNDS_DOWN)) * roundMs;
    begin(node);
    const waiting = letters
      .flatMap((letter) => ({ letter, round: letter.to === node.id ? roundOf(letter.message, late) : null }))
      .sort((a, b) => (a.round ?? 0) - (b.round ?? 0));
    for (const { letter, round } of waiting) {
      if (round === null) continue;
      letters.splice(letters.indexOf(letter), 1);
      turn(node, () => node.machine.message(letter.from, structuredClone(letter.message)));
    }
  };

  const nodes = ids.map((id): Node => ({
    id,
    machine: null as never,
    clockMs: roundMs,
    alarms: new Map(),
    disk: [],
    durable: 0,
    held: [],
    compacting: null,
    life: 0,
    applied: [],
    at: { epoch: 0, slot: 0 },
  }));
  for (const node of nodes) begin(node);
  let commands = 0;
  for (let step = 0; step < rounds * count * 60 && forks.length === 0; step++) {
    const node = nodes[below(count)] as Node;
    const draw = random();
    if (draw < CRASHES[kind]) crash(node);
    else if (draw < 0.07) flush(node);
    else if (draw < 0.08) node.machine.compact?.();
    else if (draw < 0.12)
      turn(node, () => node.machine.commands([{ id: `c${++commands}:1`, op: { type: 'put', key: 'k', value: 'v' } }]));
    else if (letters.length > 0 && draw < 0.9) {
      const [letter] = letters.splice(below(letters.length), 1) as [Letter];
      if (roundOf(letter.message, late) !== null && random() < KEPT_BACK) {
        letters.push(letter);
        continue;
      }
      const to = nodes[ids.indexOf(letter.to)] as Node;
      turn(to, () => to.machine.message(letter.from, structuredClone(letter.message)));
    } else {
      const [next] = [...node.alarms].sort((a, b) => a[1] - b[1]);
      if (next === undefined || next[1] > rounds * roundMs) continue;
      node.alarms.delete(next[0]);
      node.clockMs = Math.max(node.clockMs, next[1]);
      turn(node, () => node.machine.timer(next[0]));
    }
  }
  return { fork: forks[0] ?? null, decided: decided.size };
}
