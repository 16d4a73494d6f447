// The states of single nodes, and what each input does in them. Global states consist of few different local ones, so a
// machine runs only once for each local state and input. To get a machine into a given state, the inputs of its life
// are replayed, which works for every machine.

import { assert } from '../../../node/assert.ts';
import type { NodeId } from '../../../node/contract.ts';
import type { Bounds } from './bounds.ts';
import { Identities } from './identities.ts';
import { Life } from './life.ts';
import type { LifeStart, LifeEvent, Input, Setting, Stored } from './life.ts';
import type { Monitor } from './monitor.ts';

export type Local = {
  readonly node: number;
  /** The inputs of its timers, and of its next alarm or 0. */
  readonly timers: readonly number[];
  readonly alarm: number;
  readonly alarmMs: number;
  readonly stored: Stored;
  /** Number of writes that are not durable yet. */
  readonly pending: number;
  /**
   * The first state that is equal except for the part that is named: its disk, which does not matter once no crash can
   * come, or its timers, which do not matter once none fires.
   */
  readonly without: { readonly disk: number; readonly timers: number; readonly both: number };
  /** The begin of a life, or the state that this one follows from. */
  readonly origin:
    | { readonly start: LifeStart }
    | { readonly from: number; readonly input: number; readonly slow: boolean };
};

export type Outcome = {
  /** The next local state. */
  readonly to: number;
  /** Messages as inputs of their receivers, in ascending order. */
  readonly sent: readonly number[];
  /** Number of the list of events for the monitor; 0 for none. */
  readonly said: number;
  readonly rejected: readonly string[];
  readonly failed: string | null;
};

/** flush: number of the flush in which the crash happens, counted from 0 since the input. */
export type Crash = { readonly flush: number; readonly keep: number; readonly outcome: Outcome };

export type Step = {
  readonly normal: Outcome;
  /** With a disk that falls behind; null where nothing was written, or where no disk is ever slow. */
  readonly slow: Outcome | null;
  readonly crashes: readonly Crash[];
  /** Whether messages of one turn lead to nothing that they do not lead to one by one. */
  readonly likeSingle: boolean;
};

/** Number of lives that are kept; others have to be replayed. */
const MOST_KEPT = 2_000;

export class LocalStates {
  readonly setting: Setting;
  readonly monitor: Monitor;
  readonly #bounds: Pick<Bounds, 'crashes' | 'slowDisks'>;
  readonly states: Local[] = [];
  /** Inputs by their numbers. Number 0 is a flush. */
  readonly inputs: Input[] = [{ type: 'flush' }];
  /** The receiver of each input that is a message. */
  readonly receivers: number[] = [-1];
  /** Lists of events for the monitor by their numbers. Number 0 is the empty list. */
  readonly sayings: (readonly LifeEvent[])[] = [[]];
  /** How often a machine was run, not counting replays. */
  turns = 0;
  readonly #identities = new Identities();
  readonly #numbers = new Map<number, number>();
  /** The first state for each whole state without one of its parts. */
  readonly #alike = new Map<number, number>();
  readonly #inputNumbers = new Map<string, number>([['flush', 0]]);
  /** Inputs of several messages, by the input before the last message and that message. */
  readonly #joined = new Map<number, number>();
  readonly #sayingNumbers = new Map<string, number>([['[]', 0]]);
  /** Known steps by local state and input. */
  readonly #steps: Map<number, Step>[] = [];
  readonly #crashes = new Map<number, readonly Crash[]>();
  readonly #roots = new Map<string, Outcome>();
  readonly #kept = new Map<number, Life>();

  constructor(setting: Setting, monitor: Monitor, bounds: Pick<Bounds, 'crashes' | 'slowDisks'>) {
    this.setting = setting;
    this.monitor = monitor;
    this.#bounds = bounds;
  }

  at(local: number): Local {
    const state = this.states[local];
    assert(state !== undefined, `no local state ${local}`);
    return state;
  }

  inputNumber(key: string, input: Input, receiver = -1): number {
    const known = this.#inputNumbers.get(key);
    if (known !== undefined) return known;
    const number = this.inputs.push(input) - 1;
    this.receivers.push(receiver);
    this.#inputNumbers.set(key, number);
    return number;
  }

  /** The input of these messages and one more, in one turn. */
  together(input: number, message: number): number {
    const key = input * 2 ** 26 + message;
    let number = this.#joined.get(key);
    if (number === undefined) {
      const messages = [...this.#messagesOf(input), ...this.#messagesOf(message)];
      number = this.inputNumber(`${input}, ${message}`, { type: 'messages', messages }, this.receivers[message]);
      this.#joined.set(key, number);
    }
    return number;
  }

  #messagesOf(number: number): readonly { readonly from: NodeId; readonly text: string }[] {
    const input = this.inputs[number];
    return input?.type === 'message' ? [input] : input?.type === 'messages' ? input.messages : [];
  }

  /** The outcome of beginning a life. */
  begin(node: number, start: LifeStart): Outcome {
    const key = `${node} ${start.nowMs} ${start.diskLost === true ? 'lost' : start.entries.join('\n')}`;
    const known = this.#roots.get(key);
    if (known !== undefined) return known;
    const life = this.#rooted(node, start);
    this.turns++;
    const outcome = this.#outcome(life, node, { start }, life.happened);
    this.#roots.set(key, outcome);
    return outcome;
  }

  /** What an input does in a local state: with a good disk, with a slow one, and with crashes during each flush. */
  step(local: number, input: number): Step {
    const steps = (this.#steps[local] ??= new Map<number, Step>());
    let step = steps.get(input);
    if (step === undefined) {
      step = this.#run(local, input);
      steps.set(input, step);
    }
    return step;
  }

  /** Crashes between two inputs. */
  crashesOf(local: number): readonly Crash[] {
    const known = this.#crashes.get(local);
    if (known !== undefined) return known;
    const life = this.#replayed(local);
    const { node, pending } = this.at(local);
    const crashes: Crash[] = [];
    for (let keep = 0; keep <= pending; keep++)
      crashes.push({ flush: 0, keep, outcome: this.begin(node, life.startAfterCrash(keep)) });
    this.#keep(local, life);
    this.#crashes.set(local, crashes);
    return crashes;
  }

  /** A crash between two inputs that empties the disk. */
  wipeOf(local: number): Outcome {
    const life = this.#replayed(local);
    const outcome = this.begin(this.at(local).node, life.startAfterWipe());
    this.#keep(local, life);
    return outcome;
  }

  #run(local: number, number: number): Step {
    const input = this.inputs[number];
    const { node, pending } = this.at(local);
    assert(input !== undefined, `no input ${number}`);
    const behind = pending > 0 && input.type !== 'flush';
    const life = this.#replayed(local);
    const moments: { readonly starts: readonly LifeStart[]; readonly until: number }[] = [];
    let writes = false;
    life.input(input, behind, () => {
      writes = true;
      if (this.#bounds.crashes === 0) return;
      const starts = Array.from({ length: life.pending.length + 1 }, (_, keep) => life.startAfterCrash(keep));
      moments.push({ starts, until: life.happened.length });
    });
    this.turns++;
    const { happened } = life;
    const normal = this.#outcome(life, node, { from: local, input: number, slow: behind }, happened);
    const crashes = moments.flatMap(({ starts, until }, flush) =>
      starts.map((start, keep): Crash => {
        const before = this.#said(node, happened.slice(0, until));
        return { flush, keep, outcome: joined(before, this.begin(node, start), this.#join) };
      }),
    );
    let slow: Outcome | null = null;
    if (writes && this.#bounds.slowDisks > 0 && input.type !== 'flush') {
      const other = this.#replayed(local);
      other.input(input, true, null);
      slow = this.#outcome(other, node, { from: local, input: number, slow: true }, other.happened);
    }
    const likeSingle = input.type === 'messages' && this.#followsSingly(local, input.messages, normal);
    return { normal, slow, crashes, likeSingle };
  }

  /**
   * Whether the messages lead to this outcome one by one as well. They may then send more, because a message that is
   * lost later has the same effect as one that was not sent.
   */
  #followsSingly(local: number, messages: readonly { readonly from: NodeId; readonly text: string }[], whole: Outcome) {
    const { node } = this.at(local);
    const sent = new Set<number>();
    let [to, said] = [local, 0];
    const rejected: string[] = [];
    for (const { from, text } of messages) {
      const message = this.#messageNumber(this.setting.nodes.indexOf(from), this.#name(node), text);
      const { normal } = this.step(to, message);
      if (normal.failed !== null) return false;
      to = normal.to;
      said = this.#join(said, normal.said);
      rejected.push(...normal.rejected);
      for (const next of normal.sent) sent.add(next);
    }
    return (
      whole.failed === null &&
      whole.to === to &&
      whole.said === said &&
      whole.rejected.join() === rejected.join() &&
      whole.sent.every((message) => sent.has(message))
    );
  }

  readonly #join = (one: number, other: number): number =>
    other === 0
      ? one
      : one === 0
        ? other
        : this.#sayingOf([...(this.sayings[one] ?? []), ...(this.sayings[other] ?? [])]);

  #rooted(node: number, start: LifeStart): Life {
    const life = new Life(this.setting, this.#name(node), start);
    life.start();
    return life;
  }

  /** A machine in this state, without recorded events. The caller may change it. */
  #replayed(local: number): Life {
    const kept = this.#kept.get(local);
    if (kept !== undefined) {
      this.#kept.delete(local);
      return kept;
    }
    const inputs: { readonly input: Input; readonly slow: boolean }[] = [];
    let state = this.at(local);
    while ('from' in state.origin) {
      const { from, input, slow } = state.origin;
      inputs.push({ input: this.inputs[input] as Input, slow });
      state = this.at(from);
    }
    const life = this.#rooted(state.node, state.origin.start);
    for (const { input, slow } of inputs.reverse()) life.input(input, slow, null);
    life.happened = [];
    return life;
  }

  #keep(local: number, life: Life): void {
    life.happened = [];
    if (this.#kept.size >= MOST_KEPT) {
      const [oldest] = this.#kept.keys();
      if (oldest !== undefined) this.#kept.delete(oldest);
    }
    this.#kept.set(local, life);
  }

  #outcome(life: Life, node: number, origin: Local['origin'], happened: readonly LifeEvent[]): Outcome {
    const said = this.#said(node, happened);
    const to = said.failed === null ? this.#intern(life, node, origin) : 0;
    return { to, ...said };
  }

  #said(node: number, happened: readonly LifeEvent[]): Omit<Outcome, 'to'> {
    const sent = new Set<number>();
    const rejected: string[] = [];
    let failed: string | null = null;
    for (const event of happened) {
      if (event.type === 'sent') sent.add(this.#messageNumber(node, event.to, event.text));
      else if (event.type === 'rejected') rejected.push(event.id);
      else if (event.type === 'failed') failed = event.because;
    }
    const said = this.#sayingOf(happened.filter((event) => this.monitor.concerns(event, this.#name(node))));
    return { sent: [...sent].sort((a, b) => a - b), said, rejected, failed };
  }

  #messageNumber(from: number, to: NodeId, text: string): number {
    return this.inputNumber(
      `${from}>${to} ${text}`,
      { type: 'message', from: this.#name(from), text },
      this.setting.nodes.indexOf(to),
    );
  }

  #sayingOf(events: readonly LifeEvent[]): number {
    const text = JSON.stringify(events);
    const known = this.#sayingNumbers.get(text);
    if (known !== undefined) return known;
    const number = this.sayings.push(events) - 1;
    this.#sayingNumbers.set(text, number);
    return number;
  }

  #name(node: number): NodeId {
    return this.setting.nodes[node] as NodeId;
  }

  /**
   * The number of a state, which covers the whole node: its machine, its disk, what waits for the disk, its timers, its
   * clock, and what this life committed.
   */
  #intern(life: Life, node: number, origin: Local['origin']): number {
    const names = this.#identities;
    const { durable, pending, written, held, timers, alarms, nowMs, committed, placed } = life;
    const stored = [...placed].sort(([a], [b]) => a - b);
    const { diskLost } = life;
    const rest = { pending, written, held, alarms: inOrder(alarms), nowMs, committed, stored, diskLost };
    const most = `${node} ${names.ofState(life.machine, life.env)} ${names.ofState(rest, rest)}`;
    const disk = names.ofState(durable, durable);
    const set = names.ofState(inOrder(timers), timers);
    const whole = names.of(`${most} ${disk} ${set}`);
    const known = this.#numbers.get(whole);
    if (known !== undefined) {
      // After an input that changes nothing the machine can be used for the next one.
      if ('from' in origin && origin.from === known) this.#keep(known, life);
      return known;
    }
    const first = (text: string) => {
      const name = names.of(text);
      if (!this.#alike.has(name)) this.#alike.set(name, this.states.length);
      return this.#alike.get(name) as number;
    };
    const without = { disk: first(`${most} - ${set}`), timers: first(`${most} ${disk} -`), both: first(`${most} - -`) };
    const alarm = life.nextAlarm;
    const timer = (name: string) => this.inputNumber(`timer ${name}`, { type: 'timer', name });
    const number =
      this.states.push({
        node,
        without,
        timers: [...timers.keys()].map(timer),
        alarm: alarm === null ? 0 : timer(alarm),
        alarmMs: alarm === null ? 0 : (alarms.get(alarm) ?? 0),
        stored: { placed: new Map(placed), committed: { length: committed.length } },
        pending: pending.length,
        origin,
      }) - 1;
    this.#numbers.set(whole, number);
    this.#keep(number, life);
    return number;
  }
}

/** Joins what happened before a crash with the begin of the next life. */
function joined(before: Omit<Outcome, 'to'>, after: Outcome, join: (one: number, other: number) => number): Outcome {
  return {
    to: after.to,
    failed: before.failed ?? after.failed,
    said: join(before.said, after.said),
    sent: [...new Set([...before.sent, ...after.sent])].sort((a, b) => a - b),
    rejected: [...before.rejected, ...after.rejected],
  };
}

/** The order in which timers were set does not matter. */
function inOrder(timers: ReadonlyMap<string, number>): readonly (readonly [string, number])[] {
  return [...timers].sort(([a], [b]) => (a < b ? -1 : 1));
}
