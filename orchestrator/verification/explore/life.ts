// One life of one node, outside of time: a machine, its disk, and what it did. Inputs come one at a time. After each
// one its writes become durable, messages that waited for them leave, and messages to itself come back, until nothing
// is left to do.
//
// The clock stands still between timers: a timer that fires advances it to the time that the timer was set for, unless
// that has passed. random() is always 0.5. With a slow disk nothing becomes durable until `flush`.

import { assert } from '../../../node/assert.ts';
import type {
  AnyProtocol,
  Command,
  CommandId,
  Env,
  Json,
  Machine,
  NodeId,
  Position,
  Status,
} from '../../../node/contract.ts';
import { jsonBytes } from '../../../node/json-bytes.ts';

/** What a life begins with: the entries on its disk as JSON texts, whether earlier ones were lost, and its clock. */
export type LifeStart = { readonly entries: readonly string[]; readonly nowMs: number; readonly diskLost?: true };
export const EMPTY_DISK: LifeStart = { entries: [], nowMs: 0 };

export type Setting = {
  readonly protocol: AnyProtocol;
  readonly options: Json;
  readonly nodes: readonly NodeId[];
  readonly addresses: { readonly [node: NodeId]: string };
  readonly maxMessageBytes: number;
  /** A log is compacted when so many entries were written since the last time, or since the life began; 0: never. */
  readonly compactAfter: number;
  /** The begin of the first life of each node; absent for an empty disk. */
  readonly starts: readonly (LifeStart | undefined)[];
  /** The commands that clients will submit. */
  readonly commands: readonly Command[];
  /** Earlier commands that are on some disk. */
  readonly before: readonly Command[];
  /** Unix time at which wall clocks begin. */
  readonly epochMs: number;
};

type Letter = { readonly from: NodeId; readonly text: string };
export type Input =
  | ({ readonly type: 'message' } & Letter)
  /** Several messages in one turn, in this order. */
  | { readonly type: 'messages'; readonly messages: readonly Letter[] }
  | { readonly type: 'timer'; readonly name: string }
  | { readonly type: 'command'; readonly command: Command }
  | { readonly type: 'flush' };

/** What a machine did, in the order in which it happened. */
export type LifeEvent =
  | { readonly type: 'sent'; readonly to: NodeId; readonly text: string }
  | { readonly type: 'told'; readonly text: string }
  | { readonly type: 'persisted'; readonly text: string; readonly replaces: boolean }
  | { readonly type: 'durable' }
  | { readonly type: 'placed'; readonly id: CommandId; readonly at: Position }
  /** placed: whether the node had reported before that it stores this. */
  | { readonly type: 'committed'; readonly command: Command | null; readonly at: Position; readonly placed: boolean }
  | { readonly type: 'rejected'; readonly id: CommandId; readonly reason: string }
  | { readonly type: 'status'; readonly status: Status }
  | { readonly type: 'trace'; readonly name: string; readonly detail?: Json | undefined }
  | { readonly type: 'failed'; readonly because: string };

/** A part of a write that a crash either keeps or loses. Nothing waits for a compaction. */
type Write = { readonly replaces: boolean; readonly texts: readonly string[]; readonly compacts?: true };
type Held = { readonly to: readonly NodeId[]; readonly text: string };

/** A machine that takes more turns than this after one input sends itself messages forever. */
const MOST_TURNS = 200;

const valueOf = (id: CommandId | null, { epoch }: Position) => `${id ?? ''}@${epoch}`;

export type Stored = Pick<Life, 'placed'> & { readonly committed: { readonly length: number } };

/**
 * Why this commit would be lost with a minority of the disks: too few nodes have stored it (checks/redundancy.ts).
 * null: enough have, or the protocol does not report what it stores.
 */
export function lackOfCopies(node: NodeId, event: LifeEvent, nodes: readonly Stored[]): string | null {
  if (event.type !== 'committed' || !event.placed) return null;
  const { command, at } = event;
  const value = valueOf(command?.id ?? null, at);
  const copies = nodes.filter(({ committed, placed }) => committed.length >= at.slot || placed.get(at.slot) === value);
  return copies.length > Math.floor((nodes.length - 1) / 2)
    ? null
    : `${node} commits ${command?.id ?? 'no command'} of epoch ${at.epoch} at slot ${at.slot}, which only ` +
        `${copies.length} of ${nodes.length} nodes have stored`;
}

export class Life {
  readonly setting: Setting;
  readonly node: NodeId;
  readonly env: Env<Json, Json, Json>;
  readonly machine: Machine<Json, Json>;
  nowMs: number;
  readonly diskLost: boolean;
  durable: readonly string[];
  pending: Write[] = [];
  /** Entries written since the last compaction. Counted only where `compactAfter` asks for it. */
  written = 0;
  held: Held[] = [];
  timers = new Map<string, number>();
  alarms = new Map<string, number>();
  /** The commits of this life in the order of slots, as 'id@epoch'. */
  committed: string[] = [];
  /** What it has stored and not committed, by slot, as 'id@epoch'. */
  placed = new Map<number, string>();
  happened: LifeEvent[] = [];
  #inbox: string[] = [];
  #status: Status | null = null;

  constructor(setting: Setting, node: NodeId, start: LifeStart) {
    this.setting = setting;
    this.node = node;
    this.durable = start.entries;
    this.nowMs = start.nowMs;
    this.diskLost = start.diskLost === true;
    this.env = this.#createEnv();
    this.machine = setting.protocol.create(this.env) as Machine<Json, Json>;
  }

  start(): void {
    const entries = this.durable.map((text) => JSON.parse(text) as Json);
    this.#turn(() => this.machine.start(entries));
    this.#settle(false, null);
  }

  /** slow: whether the disk falls behind. beforeFlush: called where a crash could keep a part of `pending`. */
  input(input: Input, slow: boolean, beforeFlush: (() => void) | null): void {
    if (input.type !== 'flush') this.#turn(() => this.#deliver(input));
    this.#settle(slow, beforeFlush);
  }

  /** What the next life begins with if the node crashes now and keeps this many of the pending writes. */
  startAfterCrash(keep: number): LifeStart {
    let entries = this.durable;
    for (const { replaces, texts } of this.pending.slice(0, keep)) entries = replaces ? texts : [...entries, ...texts];
    return this.diskLost && entries.length === 0 ? this.startAfterWipe() : { entries, nowMs: this.nowMs };
  }

  startAfterWipe(): LifeStart {
    return { entries: [], nowMs: this.nowMs, diskLost: true };
  }

  get failed(): boolean {
    return this.happened.some(({ type }) => type === 'failed');
  }

  /** The next alarm; a clock reaches them in order. */
  get nextAlarm(): string | null {
    let next: string | null = null;
    for (const [name, atMs] of this.alarms)
      if (next === null || atMs < (this.alarms.get(next) ?? Infinity)) next = name;
    return next;
  }

  #deliver(input: Exclude<Input, { type: 'flush' }>): void {
    if (input.type === 'message') this.machine.message(input.from, JSON.parse(input.text) as Json);
    else if (input.type === 'messages')
      for (const { from, text } of input.messages) this.machine.message(from, JSON.parse(text) as Json);
    else if (input.type === 'command') this.machine.commands([input.command]);
    else {
      const atMs = this.timers.get(input.name) ?? this.alarms.get(input.name);
      assert(atMs !== undefined, `${this.node} has set no timer ${input.name}`);
      this.timers.delete(input.name);
      this.alarms.delete(input.name);
      this.nowMs = Math.max(this.nowMs, atMs);
      this.machine.timer(input.name);
    }
  }

  #turn(act: () => void): void {
    try {
      act();
      this.machine.turn?.();
      if (this.setting.compactAfter > 0 && this.written >= this.setting.compactAfter) this.machine.compact?.();
      const status = this.machine.status();
      const before = this.#status;
      this.#status = status;
      if (before?.role !== status.role || before.leader !== status.leader || before.epoch !== status.epoch)
        this.happened.push({ type: 'status', status });
    } catch (error) {
      this.happened.push({ type: 'failed', because: error instanceof Error ? error.message : String(error) });
    }
  }

  #settle(slow: boolean, beforeFlush: (() => void) | null): void {
    for (let turns = 0; !this.failed; turns++) {
      if (turns > MOST_TURNS) {
        this.happened.push({
          type: 'failed',
          because: `more than ${MOST_TURNS} turns follow from one input: it sends itself messages for ever`,
        });
        return;
      }
      if (this.pending.length > 0 && !slow) {
        beforeFlush?.();
        this.#flush();
      }
      const text = this.#inbox.shift();
      if (text === undefined) return;
      this.happened.push({ type: 'told', text });
      this.#turn(() => this.machine.message(this.node, JSON.parse(text) as Json));
    }
  }

  #flush(): void {
    this.durable = this.startAfterCrash(this.pending.length).entries;
    this.pending = [];
    this.happened.push({ type: 'durable' });
    const { held } = this;
    this.held = [];
    for (const { to, text } of held) this.#leave(to, text);
  }

  #leave(to: readonly NodeId[], text: string): void {
    for (const id of to) {
      if (id === this.node) this.#inbox.push(text);
      else this.happened.push({ type: 'sent', to: id, text });
    }
  }

  #write(replaces: boolean, entries: readonly Json[], how: { readonly compacts?: true } = {}): void {
    const texts = entries.map((entry) => JSON.stringify(entry));
    if (replaces) this.pending.push({ replaces, texts, ...how });
    else for (const text of texts) this.pending.push({ replaces, texts: [text] });
    for (const text of texts) this.happened.push({ type: 'persisted', text, replaces });
    if (this.setting.compactAfter > 0) this.written = replaces ? 0 : this.written + texts.length;
  }

  #commit(command: Command | null, at: Position): void {
    assert(
      at.slot === this.committed.length + 1,
      `${this.node} commits slot ${at.slot} after slot ${this.committed.length}`,
    );
    const value = valueOf(command?.id ?? null, at);
    this.committed.push(value);
    this.happened.push({ type: 'committed', command, at, placed: this.placed.get(at.slot) === value });
    this.placed.delete(at.slot);
  }

  #createEnv(): Env<Json, Json, Json> {
    const { setting, node } = this;
    const listOf = (to: NodeId | readonly NodeId[]) => (typeof to === 'string' ? [to] : [...to]);
    const clear = (name: string) => {
      this.timers.delete(name);
      this.alarms.delete(name);
    };
    return {
      self: node,
      members: setting.nodes,
      joining: false,
      diskLost: this.diskLost,
      options: setting.options,
      maxMessageBytes: setting.maxMessageBytes,
      address: (id) => setting.addresses[id] ?? id,
      now: () => this.nowMs,
      wallClock: () => setting.epochMs + this.nowMs,
      random: () => 0.5,
      persist: (...entries) => this.#write(false, entries),
      checkpoint: (entries) => this.#write(true, entries),
      compact: (entries) => this.#write(true, entries, { compacts: true }),
      send: (to, message) => {
        const text = JSON.stringify(message);
        if (this.pending.every(({ compacts }) => compacts)) this.#leave(listOf(to), text);
        else this.held.push({ to: listOf(to), text });
      },
      sendBeforeDurable: (to, message) => {
        assert(
          !listOf(to).includes(node),
          'sendBeforeDurable is never to self: that would count a vote that is not durable',
        );
        this.#leave(listOf(to), JSON.stringify(message));
      },
      place: (id, at) => {
        if (at.slot <= this.committed.length) return;
        this.placed.set(at.slot, valueOf(id, at));
        if (id !== null) this.happened.push({ type: 'placed', id, at });
      },
      commit: (command, at) => this.#commit(command, at),
      reject: (id, reason) => this.happened.push({ type: 'rejected', id, reason }),
      // Clients of an exploration never read.
      serve: () => undefined,
      sizeOf: jsonBytes,
      snapshot: () => ({
        state: [...this.committed],
        at: { epoch: Number(this.committed.at(-1)?.split('@').at(-1) ?? 0), slot: this.committed.length },
      }),
      restore: (state) => {
        this.committed = [...(state as readonly string[])];
      },
      setTimer: (name, afterMs) => {
        clear(name);
        this.timers.set(name, this.nowMs + afterMs);
      },
      setAlarm: (name, wallClockMs) => {
        clear(name);
        this.alarms.set(name, wallClockMs - setting.epochMs);
      },
      clearTimer: clear,
      trace: (name, detail) => this.happened.push({ type: 'trace', name, detail }),
    };
  }
}
