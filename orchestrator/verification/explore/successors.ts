// A global state as words, and everything that can happen next in it:
//
//   local state of each node · what the monitor knows · budgets · messages on the way, ascending
//
// The choices are to deliver a message, to fire a timer or the next alarm of a node, to submit the next command to a
// node, and to crash and restart a node. Each of the first three can also end in a crash during one of its flushes, or
// meet a slow disk, whose flush is then a choice of its own. A lost message is one that is never delivered, which is
// enough because the checks are about safety and nothing waits for a message.

import { assert } from '../../../node/assert.ts';
import type { Json, NodeId } from '../../../node/contract.ts';
import { survivesLostDisk } from '../../../node/options.ts';
import { BUDGET, type Bounds, COMMAND, CRASH, MOST, SLOW, TIMER, WIPE } from './bounds.ts';
import { EMPTY_DISK, lackOfCopies } from './life.ts';
import type { Crash, LocalStates, Outcome } from './local-states.ts';
import { isNamed } from './message-wording.ts';
import type { Violation } from './monitor.ts';

/** Messages that arrive at once do so in the order of these texts. */
export function orderAtOnce(to: NodeId, from: NodeId, text: string): string {
  return `${to} ${from} ${text}`;
}

/** No message is taken off the way. */
const NONE: readonly number[] = [];

/** How a step was made. */
export type How = { readonly how: 'normal' | 'slow' | 'wipe' } | { readonly how: 'crash'; readonly crash: Crash };
export type Move = How & { readonly node: number; readonly input: number };

function hasNoEffect(local: number, { to, sent, said, rejected, failed }: Outcome): boolean {
  return to === local && sent.length === 0 && said === 0 && rejected.length === 0 && failed === null;
}

export class Successors {
  readonly locals: LocalStates;
  readonly bounds: Bounds;
  /** The words of the state that is being visited. */
  readonly next = new Int32Array(4_096);
  length = 0;
  /** Whether states are distinguished by everything in them. */
  readonly #plain: boolean;
  readonly #nodes: number;
  /** Index of the first message. */
  readonly #messages: number;
  readonly #submits: readonly number[];
  readonly #knowns: Json[];
  readonly #knownNumbers = new Map<string, number>();
  readonly #observed = new Map<number, number>();
  readonly #atOnce = new Map<number, boolean>();
  #violations: Violation[] = [];
  /** Whether the protocol survives that a minority of the nodes lose their disks, and none does here. */
  readonly #survives: boolean;

  constructor(locals: LocalStates, bounds: Bounds, plain: boolean) {
    this.locals = locals;
    this.bounds = bounds;
    this.#plain = plain;
    this.#nodes = locals.setting.nodes.length;
    this.#messages = this.#nodes + 2;
    const { protocol, options } = locals.setting;
    this.#survives = bounds.wipes === 0 && survivesLostDisk(protocol, options);
    this.#submits = locals.setting.commands.map((command) =>
      locals.inputNumber(`command ${command.id}`, { type: 'command', command }),
    );
    this.#knowns = [locals.monitor.initial];
    this.#knownNumbers.set(JSON.stringify(locals.monitor.initial), 0);
  }

  /**
   * Writes the first state, in which every node has started, into `next`. Returns a violation that is already visible,
   * or null.
   */
  first(): Violation | null {
    const outcomes = Array.from({ length: this.#nodes }, (_, node) =>
      this.locals.begin(node, this.locals.setting.starts[node] ?? EMPTY_DISK),
    );
    const { crashes, wipes, slowDisks, commands, timers } = this.bounds;
    let known = 0;
    const sent = new Set<number>();
    for (const [node, outcome] of outcomes.entries()) {
      if (outcome.failed !== null) return { claim: null, because: outcome.failed };
      this.next[node] = outcome.to;
      known = this.#observe(known, node, outcome.said);
      if (known < 0) return this.#violations[-known - 1] ?? null;
      for (const message of outcome.sent) sent.add(message);
    }
    this.next[this.#nodes + 1] =
      crashes * CRASH + slowDisks * SLOW + timers * TIMER + (2 ** commands - 1) * COMMAND + wipes * WIPE;
    const { known: after, rest, violation } = this.#arriveAtOnce([...sent], known);
    this.next[this.#nodes] = Math.max(after, 0);
    if (!this.#plain) this.forget(this.next);
    this.next.set(rest, this.#messages);
    this.length = this.#messages + rest.length;
    return violation;
  }

  /** Visits every possible next state, which is in `next` during the visit. */
  each(words: Int32Array, length: number, visit: (move: Move, violation: Violation | null) => void): void {
    for (let place = this.#messages; place < length; place++) {
      const message = words[place] as number;
      this.#inputs(words, length, this.locals.receivers[message] as number, message, [place], visit);
      if (this.bounds.together > 1) this.#together(words, length, message, [place], visit);
    }
    const budgets = words[this.#nodes + 1] as number;
    const submit = this.#submits.find((_, index) => (budgets & (COMMAND << index)) !== 0);
    for (let node = 0; node < this.#nodes; node++) {
      const { timers, alarm, alarmMs, pending } = this.locals.at(words[node] as number);
      if ((budgets & (BUDGET * TIMER)) > 0)
        for (const timer of timers) this.#inputs(words, length, node, timer, NONE, visit);
      if (alarm > 0 && alarmMs < this.bounds.clockMs) this.#inputs(words, length, node, alarm, NONE, visit);
      if (submit !== undefined) this.#inputs(words, length, node, submit, NONE, visit);
      if (pending > 0) this.#inputs(words, length, node, 0, NONE, visit);
      if ((budgets & BUDGET) > 0) this.#crashes(words, length, node, visit);
      if ((budgets & (BUDGET * WIPE)) > 0) {
        const outcome = this.locals.wipeOf(words[node] as number);
        this.#visit(words, length, NONE, node, outcome, budgets - WIPE, { node, input: -1, how: 'wipe' }, visit);
      }
    }
  }

  /** Adds each other message to the same node to those of one turn. */
  #together(
    words: Int32Array,
    length: number,
    input: number,
    places: readonly number[],
    visit: (move: Move, violation: Violation | null) => void,
  ): void {
    const node = this.locals.receivers[input] as number;
    const local = words[node] as number;
    if (hasNoEffect(local, this.locals.step(local, input).normal)) return;
    for (let place = this.#messages; place < length; place++) {
      const message = words[place] as number;
      if (this.locals.receivers[message] !== node || places.includes(place)) continue;
      const joined = this.locals.together(input, message);
      const taken = [...places, place];
      this.#inputs(words, length, node, joined, taken, visit);
      if (taken.length < this.bounds.together) this.#together(words, length, joined, taken, visit);
    }
  }

  /** places: where the messages of this input are among the words. */
  #inputs(
    words: Int32Array,
    length: number,
    node: number,
    input: number,
    places: readonly number[],
    visit: (move: Move, violation: Violation | null) => void,
  ): void {
    const local = words[node] as number;
    const { normal, slow, crashes, likeSingle } = this.locals.step(local, input);
    // A message without any effect may stay on the way: whatever could follow from its loss also follows from its
    // delay.
    if (places.length > 0 && hasNoEffect(local, normal)) return;
    const budgets = words[this.#nodes + 1] as number;
    const spent = budgets - this.#cost(local, input);
    const taken = this.bounds.duplicates ? NONE : places;
    if (!likeSingle) this.#visit(words, length, taken, node, normal, spent, { node, input, how: 'normal' }, visit);
    if (slow !== null && (budgets & (BUDGET * SLOW)) > 0)
      this.#visit(words, length, taken, node, slow, spent - SLOW, { node, input, how: 'slow' }, visit);
    if ((budgets & BUDGET) === 0) return;
    for (const crash of crashes)
      this.#visit(
        words,
        length,
        taken,
        node,
        crash.outcome,
        spent - CRASH,
        { node, input, how: 'crash', crash },
        visit,
      );
  }

  #crashes(
    words: Int32Array,
    length: number,
    node: number,
    visit: (move: Move, violation: Violation | null) => void,
  ): void {
    const budgets = (words[this.#nodes + 1] as number) - CRASH;
    for (const crash of this.locals.crashesOf(words[node] as number))
      this.#visit(words, length, NONE, node, crash.outcome, budgets, { node, input: -1, how: 'crash', crash }, visit);
  }

  #cost(local: number, input: number): number {
    const index = this.#submits.indexOf(input);
    if (index >= 0) return COMMAND << index;
    return this.locals.at(local).timers.includes(input) ? TIMER : 0;
  }

  #visit(
    words: Int32Array,
    length: number,
    places: readonly number[],
    node: number,
    outcome: Outcome,
    budgets: number,
    move: Move,
    visit: (move: Move, violation: Violation | null) => void,
  ): void {
    const { next } = this;
    const messages = this.#messages;
    let violation: Violation | null = outcome.failed === null ? null : { claim: null, because: outcome.failed };
    for (let index = 0; index < messages; index++) next[index] = words[index] as number;
    next[node] = outcome.to;
    let known = this.#judge(words[this.#nodes] as number, node, outcome.said);
    if (known < 0) violation ??= this.#violations[-known - 1] ?? null;
    let { sent } = outcome;
    if (this.bounds.atOnce.length > 0 && violation === null) {
      const arrived = this.#arriveAtOnce(sent, known);
      ({ known, violation, rest: sent } = arrived);
    }
    next[this.#nodes] = Math.max(known, 0);
    let left = budgets;
    for (const id of outcome.rejected) {
      const index = this.locals.setting.commands.findIndex((command) => command.id === id);
      if (index >= 0) left |= COMMAND << index;
    }
    next[this.#nodes + 1] = left;
    if (!this.#plain) this.forget(this.next);
    this.length = this.#merge(words, length, places, sent);
    visit(move, violation);
  }

  /**
   * Removes what nothing can read any more: only a life after a crash reads a disk, and only a timer that fires reads
   * its time.
   */
  forget(words: Int32Array): void {
    const budgets = words[this.#nodes + 1] as number;
    const disk = (budgets & (BUDGET * CRASH)) === 0;
    const timers = (budgets & (BUDGET * TIMER)) === 0;
    if (!disk && !timers) return;
    for (let node = 0; node < this.#nodes; node++) {
      const { without } = this.locals.at(words[node] as number);
      words[node] = disk && timers ? without.both : disk ? without.disk : without.timers;
    }
  }

  /** Delivers messages that arrive at once, in `next`. Returns those that remain on the way. */
  #arriveAtOnce(
    sent: readonly number[],
    before: number,
  ): { readonly known: number; readonly rest: readonly number[]; readonly violation: Violation | null } {
    const rest = new Set<number>();
    let known = before;
    for (const queue = [...sent]; queue.length > 0;) {
      const [message] = queue.splice(this.#firstAtOnce(queue), 1) as [number];
      if (!this.#isAtOnce(message)) {
        rest.add(message);
        continue;
      }
      const receiver = this.locals.receivers[message] as number;
      const { normal } = this.locals.step(this.next[receiver] as number, message);
      if (normal.failed !== null) return { known, rest: [], violation: { claim: null, because: normal.failed } };
      this.next[receiver] = normal.to;
      known = this.#judge(known, receiver, normal.said);
      if (known < 0) return { known, rest: [], violation: this.#violations[-known - 1] ?? null };
      queue.push(...normal.sent);
    }
    return { known, rest: [...rest].sort((a, b) => a - b), violation: null };
  }

  /** Index of the message that arrives first; 0 where none arrives at once. */
  #firstAtOnce(messages: readonly number[]): number {
    let first = -1;
    for (const [place, message] of messages.entries()) {
      if (this.#isAtOnce(message) && (first < 0 || this.#order(message) < this.#order(messages[first] as number)))
        first = place;
    }
    return Math.max(first, 0);
  }

  #order(message: number): string {
    const input = this.locals.inputs[message];
    return input?.type === 'message'
      ? orderAtOnce(this.locals.setting.nodes[this.locals.receivers[message] as number] ?? '', input.from, input.text)
      : '';
  }

  #isAtOnce(message: number): boolean {
    if (this.bounds.atOnce.length === 0) return false;
    let is = this.#atOnce.get(message);
    if (is === undefined) {
      const input = this.locals.inputs[message];
      is = input?.type === 'message' && isNamed(JSON.parse(input.text) as Json, this.bounds.atOnce);
      this.#atOnce.set(message, is);
    }
    return is;
  }

  /** Messages are a set: one that is already on the way is not added again. */
  #merge(words: Int32Array, length: number, places: readonly number[], sent: readonly number[]): number {
    const { next } = this;
    const [place] = places;
    let end = this.#messages;
    let index = 0;
    for (let from = this.#messages; from < length; from++) {
      if (from === place || (places.length > 1 && places.includes(from))) continue;
      const message = words[from] as number;
      while (index < sent.length && (sent[index] as number) < message) next[end++] = sent[index++] as number;
      if (index < sent.length && sent[index] === message) index++;
      next[end++] = message;
    }
    while (index < sent.length) next[end++] = sent[index++] as number;
    assert(end < next.length, 'more messages on the way than an exploration holds');
    return end;
  }

  /** Like #observe, and also finds commits of what too few nodes have stored. Their states are in `next`. */
  #judge(known: number, node: number, said: number): number {
    const after = this.#observe(known, node, said);
    if (after < 0 || said === 0 || !this.#survives) return after;
    const nodes = Array.from({ length: this.#nodes }, (_, index) => this.locals.at(this.next[index] as number).stored);
    for (const event of this.locals.sayings[said] ?? []) {
      const because = lackOfCopies(this.locals.setting.nodes[node] ?? '', event, nodes);
      if (because !== null) return -this.#violations.push({ claim: 'durability', because });
    }
    return after;
  }

  /** Number of what is known after these events. A negative number stands for a violation, as its index plus 1. */
  #observe(known: number, node: number, said: number): number {
    if (said === 0) return known;
    const key = (known * MOST.nodes + node) * 2 ** 24 + said;
    const before = this.#observed.get(key);
    if (before !== undefined) return before;
    const { setting, monitor, sayings } = this.locals;
    const { known: after, violation } = monitor.observe(
      this.#knowns[known] ?? null,
      setting.nodes[node] ?? '',
      sayings[said] ?? [],
    );
    let number = violation === null ? this.#knownNumbers.get(JSON.stringify(after)) : -this.#violations.push(violation);
    if (number === undefined) {
      number = this.#knowns.push(after) - 1;
      this.#knownNumbers.set(JSON.stringify(after), number);
    }
    this.#observed.set(key, number);
    return number;
  }
}
