// Repeats a list of choices on machines of its own, and records what they send and write: as lines for readers, and as
// events for the checks of every run. It shares only the class of a node's life with the search, so that a finding
// counts only if it can be repeated.

import type { Command, CommandId, Json, NodeId, Status } from '../../../node/contract.ts';
import { LabError } from '../../errors.ts';
import type { LabEvent } from '../../kinds.ts';
import type { Bounds } from './bounds.ts';
import type { Choice, CrashPoint, Sent } from './choices.ts';
import { EMPTY_DISK, lackOfCopies, Life } from './life.ts';
import type { LifeStart, LifeEvent, Input, Setting } from './life.ts';
import { inWords, isNamed, messageInWords, nameOf } from './message-wording.ts';
import { orderAtOnce } from './successors.ts';

type Letter = { readonly from: NodeId; readonly to: NodeId; readonly text: string; readonly frame: number };
type Body = LabEvent extends infer Event
  ? Event extends LabEvent
    ? Omit<Event, 'atMs' | 'node' | 'life' | 'sequence'>
    : never
  : never;

export class Conversation {
  readonly setting: Setting;
  readonly lines: string[] = [];
  readonly events: LabEvent[] = [];
  /** The part of the contract that a machine broke. */
  failed: string | null = null;
  /** Why a commit would be lost with a minority of the disks. */
  lackOfCopies: string | null = null;
  readonly #nodes = new Map<NodeId, { life: Life; number: number }>();
  #letters: Letter[] = [];
  /** Open commands, each with the node that was asked. */
  readonly #asked = new Map<CommandId, NodeId>();
  readonly #invoked = new Set<CommandId>();
  readonly #bounds: Pick<Bounds, 'duplicates' | 'atOnce'>;
  #step = 0;
  #frame = 0;

  constructor(setting: Setting, bounds: Pick<Bounds, 'duplicates' | 'atOnce'>) {
    this.setting = setting;
    this.#bounds = bounds;
    for (const command of setting.before) this.#invoke(command);
    for (const [index, node] of setting.nodes.entries()) this.#begin(node, setting.starts[index] ?? EMPTY_DISK, 1);
    this.#arriveAtOnce();
  }

  /** Throws a LabError where the choice is impossible, because it comes from other sources. */
  perform(choice: Choice): void {
    this.#step++;
    const { node } = choice;
    if (choice.do === 'restart') {
      this.lines.push(`${this.#step}. ${node} crashes${this.#kept(node, choice.keep)}`);
      this.#crash(node, this.#life(node).startAfterCrash(choice.keep));
    } else if (choice.do === 'wipe') {
      this.lines.push(`${this.#step}. ${node} crashes and loses its disk`);
      this.#crash(node, this.#life(node).startAfterWipe(), 'wipe');
    } else this.#choose(choice);
    this.#arriveAtOnce();
  }

  #choose(choice: Exclude<Choice, { readonly do: 'restart' | 'wipe' }>): void {
    const { node } = choice;
    const input = this.#inputOf(choice);
    this.lines.push(
      `${this.#step}. ${node} ${whatHappens(choice)}${'disk' in choice ? ', and its disk stays behind' : ''}`,
    );
    this.#run(
      node,
      input,
      'disk' in choice || (choice.do !== 'flush' && this.#life(node).pending.length > 0),
      choice.crash ?? null,
    );
  }

  #arriveAtOnce(): void {
    const { atOnce } = this.#bounds;
    const next = () =>
      this.#letters
        .filter(({ text }) => isNamed(JSON.parse(text) as Json, atOnce))
        .sort((a, b) => (orderAtOnce(a.to, a.from, a.text) < orderAtOnce(b.to, b.from, b.text) ? -1 : 1))[0];
    for (let letter = next(); letter !== undefined && this.failed === null; letter = next()) {
      const { from, to, text } = letter;
      this.#letters = this.#letters.filter((other) => other !== letter);
      this.lines.push(`   ${to} gets from ${from} at once: ${messageInWords(JSON.parse(text) as Json)}`);
      this.#received(letter);
      this.#run(to, { type: 'message', from, text }, this.#life(to).pending.length > 0, null);
    }
  }

  #received({ from, to, text, frame }: Letter): void {
    this.#emit(to, this.#nodes.get(to)?.number ?? 1, {
      type: 'received',
      peer: from,
      peerLife: this.#nodes.get(from)?.number ?? 1,
      frame,
      bytes: text.length,
    });
  }

  #run(node: NodeId, input: Input, slow: boolean, crash: CrashPoint | null): void {
    const life = this.#life(node);
    let flush = 0;
    const end: { at: { readonly start: LifeStart; readonly until: number; readonly kept: string } | null } = {
      at: null,
    };
    life.input(input, slow, () => {
      if (crash !== null && flush++ === crash.flush)
        end.at = {
          start: life.startAfterCrash(crash.keep),
          until: life.happened.length,
          kept: this.#kept(node, crash.keep),
        };
    });
    if (crash === null) this.#tell(node, life.happened);
    else if (end.at === null) throw cannotBe(`step ${this.#step}: ${node} writes nothing that a crash could meet`);
    else {
      this.#tell(node, life.happened.slice(0, end.at.until));
      this.lines.push(`   ${node} crashes in this write${end.at.kept}`);
      this.#crash(node, end.at.start);
    }
    life.happened = [];
  }

  #crash(node: NodeId, start: LifeStart, disk: 'lose-unsynced' | 'wipe' = 'lose-unsynced'): void {
    const number = (this.#nodes.get(node)?.number ?? 0) + 1;
    const say = (
      action:
        | { readonly type: 'crash'; readonly node: NodeId; readonly disk: typeof disk }
        | { readonly type: 'start'; readonly node: NodeId },
    ) => this.#emit('lab', 1, { type: 'action', action, plannedMs: this.#step, nodes: [node] });
    say({ type: 'crash', node, disk });
    for (const [id, asked] of this.#asked) if (asked === node) this.#asked.delete(id);
    say({ type: 'start', node });
    const entries = start.entries.map((text) => inWords(JSON.parse(text) as Json)).join(' ');
    this.lines.push(
      `   ${node} starts its life ${number} with ${start.entries.length === 0 ? 'an empty disk' : entries}`,
    );
    this.#begin(node, start, number);
  }

  #begin(node: NodeId, start: LifeStart, number: number): void {
    const life = new Life(this.setting, node, start);
    this.#nodes.set(node, { life, number });
    life.start();
    this.#tell(node, life.happened);
    life.happened = [];
  }

  #life(node: NodeId): Life {
    const found = this.#nodes.get(node);
    if (found === undefined) throw cannotBe(`step ${this.#step}: there is no node ${node}`);
    return found.life;
  }

  #kept(node: NodeId, keep: number): string {
    const { length } = this.#life(node).pending;
    return length === 0
      ? ''
      : `; ${keep === 0 ? 'nothing' : `${keep}`} of ${length === 1 ? 'one write' : `${length} writes`} ` +
          'reaches the disk';
  }

  #inputOf(choice: Exclude<Choice, { readonly do: 'restart' | 'wipe' }>): Input {
    const { node } = choice;
    if (choice.do === 'flush') return { type: 'flush' };
    if (choice.do === 'fire') {
      const { timers, alarms } = this.#life(node);
      if (!timers.has(choice.timer) && !alarms.has(choice.timer))
        throw cannotBe(`step ${this.#step}: ${node} has set no timer ${choice.timer}`);
      return { type: 'timer', name: choice.timer };
    }
    if (choice.do === 'submit') {
      const command = this.setting.commands.find(({ id }) => id === choice.command);
      if (command === undefined) throw cannotBe(`step ${this.#step}: there is no command ${choice.command}`);
      this.#invoke(command);
      this.#asked.set(command.id, node);
      return { type: 'command', command };
    }
    if (choice.do === 'deliver') return { type: 'message', ...this.#taken(node, choice) };
    return { type: 'messages', messages: choice.messages.map((message) => this.#taken(node, message)) };
  }

  /** Takes a message off the way. */
  #taken(node: NodeId, { from: sender, message }: Sent): { readonly from: NodeId; readonly text: string } {
    const text = JSON.stringify(message);
    const letter = this.#letters.find(({ from, to, text: other }) => from === sender && to === node && other === text);
    if (letter === undefined)
      throw cannotBe(`step ${this.#step}: ${sender} has sent no such message to ${node}: ${text}`);
    if (!this.#bounds.duplicates) this.#letters = this.#letters.filter((other) => other !== letter);
    this.#received(letter);
    return { from: sender, text };
  }

  #invoke({ id, op }: Command): void {
    if (this.#invoked.has(id) || op.type === 'reconfigure') return;
    this.#invoked.add(id);
    this.#emit('load', 1, {
      type: 'invoke',
      client: id.split(':')[0] ?? id,
      region: 'clients',
      command: { id, op },
      intendedMs: this.#step,
    });
  }

  #tell(node: NodeId, happened: readonly LifeEvent[]): void {
    const life = this.#nodes.get(node)?.number ?? 1;
    for (let index = 0; index < happened.length; index++) {
      const event = happened[index] as LifeEvent;
      if (event.type === 'sent') {
        const { text } = event;
        const to = [event.to];
        for (let next = happened[index + 1]; next?.type === 'sent' && next.text === text; next = happened[++index + 1])
          to.push(next.to);
        this.#send(node, life, to, text);
      } else this.#tellOne(node, life, event);
    }
  }

  #send(node: NodeId, life: number, receivers: readonly NodeId[], text: string): void {
    const message = JSON.parse(text) as Json;
    this.lines.push(`   sends ${receivers.join(' ')}: ${messageInWords(message)}`);
    for (const to of receivers) {
      if (this.#letters.some((letter) => letter.from === node && letter.to === to && letter.text === text)) continue;
      const frame = this.#frame++;
      this.#letters.push({ from: node, to, text, frame });
      this.#emit(node, life, {
        type: 'sent',
        peer: to,
        peerLife: this.#nodes.get(to)?.number ?? 1,
        frame,
        bytes: text.length,
        message: nameOf(message),
      });
    }
  }

  #tellOne(node: NodeId, life: number, event: Exclude<LifeEvent, { readonly type: 'sent' }>): void {
    const say = (line: string) => this.lines.push(`   ${line}`);
    switch (event.type) {
      case 'told':
        return void say(`tells itself: ${messageInWords(JSON.parse(event.text) as Json)}`);
      case 'persisted':
        return void say(
          `${event.replaces ? 'replaces its log by' : 'persists'} ${inWords(JSON.parse(event.text) as Json)}`,
        );
      case 'durable':
        return this.#emit(node, life, { type: 'durable', entries: 1, bytes: 0, tookMs: 0 });
      case 'status':
        say(`is ${statusInWords(event.status)}`);
        return this.#emit(node, life, { type: 'status', status: event.status });
      case 'placed':
        return this.#emit(node, life, event);
      case 'committed': {
        const { command, at } = event;
        say(`commits ${at.epoch}.${at.slot} ${command?.id ?? 'nothing'}`);
        const lives = [...this.#nodes.values()].map((other) => other.life);
        this.lackOfCopies ??= lackOfCopies(node, event, lives);
        this.#emit(node, life, { type: 'committed', command, at, value: null });
        if (command === null || this.#asked.get(command.id) !== node) return;
        this.#asked.delete(command.id);
        say(`answers ${command.id}`);
        this.#emit('load', 1, {
          type: 'reply',
          client: command.id.split(':')[0] ?? '',
          id: command.id,
          reply: { outcome: 'ok', value: null, at },
        });
        return;
      }
      case 'rejected':
        say(`rejects ${event.id}: ${event.reason}`);
        this.#asked.delete(event.id);
        return this.#emit(node, life, { type: 'rejected', id: event.id, reason: event.reason });
      case 'trace':
        return this.#emit(node, life, event);
      case 'failed':
        say(`fails: ${event.because}`);
        this.failed = event.because;
    }
  }

  #emit(node: NodeId, life: number, body: Body): void {
    this.events.push({ atMs: this.#step, node, life, sequence: this.events.length, ...body });
  }
}

function whatHappens(choice: Exclude<Choice, { readonly do: 'restart' | 'wipe' }>): string {
  switch (choice.do) {
    case 'deliver':
      return `gets from ${choice.from}: ${messageInWords(choice.message)}`;
    case 'together':
      return `gets in one turn ${choice.messages
        .map(({ from, message }) => `from ${from}: ${messageInWords(message)}`)
        .join('; ')}`;
    case 'fire':
      return `fires ${choice.timer}`;
    case 'submit':
      return `is asked for ${choice.command}`;
    case 'flush':
      return 'has its writes on the disk at last';
  }
}

function statusInWords({ role, epoch, leader }: Status): string {
  return `${role} in ${epoch}, leader ${leader ?? 'unknown'}`;
}

function cannotBe(message: string): LabError {
  return new LabError(
    'bad-result',
    `these choices do not fit this protocol: ${message}`,
    'replay a conversation with the commit, the protocol and the options that it was found with',
  );
}
