// Replays conversations between the machines of a protocol. A scenario is a list of commands with the recorded outcome
// below each, as in the testdata of etcd-io/raft, so that a change of behaviour is a diff to review. Nothing happens
// except by these commands: time stands still between timers, and random() is always 0.5.
//
//   cluster nodes=3 maxMessageBytes=400 options={"leader":"n1"}   only the count is needed; joining=1 adds a node that
//                               is in no configuration
//   start n1 n2                 a new life; the lines below are first put on n1's disk, "3 x {…}" three times
//   timer n1 election           fires at the time for which it was set; several names fire in turn
//   wait 100                    time passes, and no timer fires
//   reconfigure n1 lab1:1 +n4 -n1 ~n5                             a change of membership; n5 becomes a learner
//   command n1 c1:1 c2:1..9     c2:1..9 stands for c2:1 to c2:9
//   message n2->n1 {…}          a forged message, or one from long ago
//   deliver n1->n2 2            the oldest 2 messages on the way (default 1)
//   together n3 n1 n2 election c1:1   one turn for all that waits, as on a host that was busy: the oldest message from
//                               n1 and from n2, a timer, and last the commands
//   settle n1 n2                delivers everything among these nodes until nothing moves
//   drop n1->n2 · drop n3 · drop   loses all messages on that way, from or to n3, or everywhere
//   repeat n1->n2               delivers the oldest message and keeps it on the way
//   status                      the state of every node
//   play seed 500               that many random steps, and the totals of what they cause (scenario-play.ts)
//   clock n1 +300               from now on n1's wall clock is 300 ms ahead; alarms fire when it reads their time
//   quietly settle              any command, without its outcome
//   disk n1 slow                flushes end only by "flush n1"
//   crash n1 keep=1             that many entries that were not yet durable survive
//   wipe n1                     crashes, and loses its whole disk
//   compact n1                  the log has grown long: the machine shortens it
//   transfer n1 n2              n1 is to hand leadership to n2, or without a name to anybody
//   read n2 c1:3                a get, which the protocol may answer outside the log

import { assert } from '../node/assert.ts';
import type { AnyProtocol, Json, Machine, NodeId, Status } from '../node/contract.ts';
import { mergeOptions, survivesLostDisk } from '../node/options.ts';
import { inWords, messageInWords, nameOf } from '../orchestrator/verification/explore/message-wording.ts';
import { envOf, type Life, type Node } from './scenario-env.ts';
import { play } from './scenario-play.ts';

type Letter = { readonly from: NodeId; readonly to: NodeId; readonly message: Json };
type Input = { readonly what: string; readonly run: () => void };

function inForce({ members, learners = [] }: Status['configurations'][number]): string {
  return members.join(' ') + (learners.length === 0 ? '' : ` and to learn ${learners.join(' ')}`);
}

function idsOf(word: string): readonly string[] {
  const [, client, first, last] = /^(.+:)(\d+)\.\.(\d+)$/.exec(word) ?? [];
  return client === undefined
    ? [word]
    : Array.from({ length: Number(last) - Number(first) + 1 }, (_, index) => `${client}${Number(first) + index}`);
}

/** The file again, with the outcomes that the protocol has now. */
export function runScenario(protocol: AnyProtocol, text: string): string {
  const scenario = new Scenario(protocol);
  return (
    text
      .split(/\n{2,}/)
      .map((block) => {
        const [input = ''] = block.split(/^----$/m);
        const lines = input.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
        if (lines.length === 0) return block.trimEnd();
        return `${input.trimEnd()}\n----\n${scenario.run(lines[0] ?? '', lines.slice(1)).join('\n') || 'ok'}`;
      })
      .join('\n\n') + '\n'
  );
}

class Scenario {
  readonly protocol: AnyProtocol;
  readonly nodes = new Map<NodeId, Node>();
  readonly settings: { options: Json; maxMessageBytes: number } = { options: {}, maxMessageBytes: 60_000 };
  /** On the way, oldest first. */
  letters: Letter[] = [];
  lines: string[] = [];
  nowMs = 0;

  constructor(protocol: AnyProtocol) {
    this.protocol = protocol;
  }

  get restarts(): boolean {
    return this.protocol.restartable !== false;
  }

  get losesDisks(): boolean {
    const changes = [...this.nodes.values()].some(({ joining }) => joining);
    return this.nodes.size > 2 && !changes && survivesLostDisk(this.protocol, this.settings.options);
  }

  /**
   * What happens by one command. A machine that fails an assertion is part of the outcome; a mistake in the file
   * throws.
   */
  run(command: string, more: readonly string[]): readonly string[] {
    this.lines = [];
    const [verb = '', ...words] = command.split(/ +/);
    switch (verb) {
      case 'quietly':
        this.run(words.join(' '), more);
        return [];
      case 'cluster':
        this.cluster(words);
        break;
      case 'start':
        this.start(words, more);
        break;
      case 'timer':
        for (const name of words.slice(1)) this.take(this.node(words[0]), [this.firing(this.node(words[0]), name)]);
        break;
      case 'clock':
        this.node(words[0]).clockMs = Number(words[1]);
        break;
      case 'wait':
        this.nowMs += Number(words[0]);
        break;
      case 'command':
        this.take(this.node(words[0]), [], words.slice(1));
        break;
      case 'together':
        this.together(this.node(words[0]), words.slice(1));
        break;
      case 'message':
        this.letters.unshift({ ...this.way(words[0]), message: JSON.parse(words.slice(1).join(' ')) as Json });
        this.deliver(words[0]);
        break;
      case 'read': {
        const node = this.node(words[0]);
        const batch = words.slice(1).map((id) => ({ id, op: { type: 'get', key: 'x' } }) as const);
        this.turn(node, `reads ${words.slice(1).join(' ')}`, () => this.life(node).machine.commands(batch));
        break;
      }
      case 'compact':
        this.turn(this.node(words[0]), 'shortens its log', () => this.life(this.node(words[0])).machine.compact?.());
        break;
      case 'transfer':
        this.turn(this.node(words[0]), `hands over to ${words[1] ?? 'anybody'}`, () =>
          this.life(this.node(words[0])).machine.transferLeadership?.(words[1] ?? null),
        );
        break;
      case 'reconfigure':
        this.reconfigure(this.node(words[0]), words[1] ?? '', words.slice(2));
        break;
      case 'deliver':
        for (let count = Number(words[1] ?? 1); count > 0; count--) this.deliver(words[0]);
        break;
      case 'settle':
        this.settle(words.length === 0 ? [...this.nodes.keys()] : words);
        break;
      case 'drop':
        this.drop(words[0]);
        break;
      case 'repeat':
        this.letters.push(this.oldest(words[0]));
        break;
      case 'disk':
        this.node(words[0]).slow = words[1] === 'slow';
        break;
      case 'flush':
        this.flush(this.node(words[0]));
        break;
      case 'crash':
        this.crash(this.node(words[0]), Number(/^keep=(\d+)$/.exec(words[1] ?? '')?.[1] ?? 0));
        break;
      case 'wipe':
        this.crash(this.node(words[0]), 0);
        Object.assign(this.node(words[0]), { disk: [], wiped: true });
        break;
      case 'play':
        return play(this, words[0] ?? '', Number(words[1]));
      case 'status':
        for (const node of this.nodes.values()) this.lines.push(`${node.id} ${this.statusOf(node)}`);
        break;
      default:
        throw new Error(`no such command: ${command}`);
    }
    return this.lines;
  }

  cluster(words: readonly string[]): void {
    const given = new Map(words.map((word) => [word.slice(0, word.indexOf('=')), word.slice(word.indexOf('=') + 1)]));
    const members = Number(given.get('nodes'));
    for (let number = 1; number <= members + Number(given.get('joining') ?? 0); number++) {
      this.nodes.set(`n${number}`, {
        id: `n${number}`,
        joining: number > members,
        clockMs: 0,
        life: null,
        disk: [],
        durable: 0,
        slow: false,
        wiped: false,
      });
    }
    const merged = mergeOptions(this.protocol.defaults, JSON.parse(given.get('options') ?? '{}') as Json);
    assert(merged.problems.length === 0 && this.nodes.size > 0, `a cluster that cannot be: ${words.join(' ')}`);
    this.settings.options = merged.options;
    this.settings.maxMessageBytes = Number(given.get('maxMessageBytes') ?? this.settings.maxMessageBytes);
  }

  node(id: string | undefined): Node {
    const node = this.nodes.get(id ?? '');
    assert(node !== undefined, `no node ${id}`);
    return node;
  }

  life(node: Node): Life {
    assert(node.life !== null, `${node.id} is down`);
    return node.life;
  }

  way(word: string | undefined): { readonly from: NodeId; readonly to: NodeId } {
    const [from, to] = (word ?? '').split('->');
    return { from: this.node(from).id, to: this.node(to).id };
  }

  oldest(word: string | undefined): Letter {
    const { from, to } = this.way(word);
    const letter = this.letters.find((item) => item.from === from && item.to === to);
    assert(letter !== undefined, `nothing is on the way ${word}`);
    return letter;
  }

  start(ids: readonly string[], entries: readonly string[]): void {
    for (const line of entries) {
      const [, times, json = line] = /^(\d+) x (.*)$/.exec(line) ?? [];
      for (let count = Number(times ?? 1); count > 0; count--) this.node(ids[0]).disk.push(JSON.parse(json) as Json);
    }
    for (const id of ids) {
      const node = this.node(id);
      assert(node.life === null, `${id} is up already`);
      node.durable = node.disk.length;
      const survived = structuredClone(node.disk);
      const life: Life = {
        machine: this.protocol.create(envOf(this, node)) as Machine<Json, Json>,
        timers: new Map(),
        alarms: new Set(),
        firing: new Set(),
        held: [],
        compacting: null,
        inbox: [],
        status: '',
        applied: [],
        at: { epoch: 0, slot: 0 },
      };
      node.life = life;
      this.turn(node, 'starts', () => life.machine.start(survived));
    }
  }

  /** Words: a node for its next message, a timer that is set, or a command. */
  together(node: Node, words: readonly string[]): void {
    const ids = words.filter((word) => word.includes(':') && !this.life(node).timers.has(word));
    const others = words.filter((word) => !ids.includes(word));
    const inputs = others.map((word) => (this.nodes.has(word) ? this.arrival(node, word) : this.firing(node, word)));
    this.take(node, inputs, ids);
  }

  /** One turn with all of these inputs. */
  take(node: Node, inputs: readonly Input[], ids: readonly string[] = []): void {
    const batch = ids.flatMap(idsOf).map((id) => ({ id, op: { type: 'put', key: 'x', value: id } }) as const);
    const what = [...inputs.map((input) => input.what), ...(ids.length === 0 ? [] : [`gets ${ids.join(' ')}`])];
    this.turn(node, what.join(', '), () => {
      for (const { run } of inputs) run();
      if (batch.length > 0) this.life(node).machine.commands(batch);
    });
  }

  firing(node: Node, name: string): Input {
    const { machine, timers, alarms, firing } = this.life(node);
    const dueMs = timers.get(name);
    assert(dueMs !== undefined, `${node.id} has set no timer ${name}`);
    timers.delete(name);
    firing.add(name);
    this.nowMs = Math.max(this.nowMs, alarms.delete(name) ? dueMs - node.clockMs : dueMs);
    const run = () => {
      if (firing.delete(name)) machine.timer(name);
    };
    return { what: `timer ${name} at ${Math.round(this.nowMs)} ms`, run };
  }

  arrival(node: Node, from: NodeId): Input {
    const { machine } = this.life(node);
    const letter = this.oldest(`${from}->${node.id}`);
    this.letters.splice(this.letters.indexOf(letter), 1);
    const message = structuredClone(letter.message);
    return { what: `<- ${from} ${nameOf(message)}`, run: () => machine.message(from, message) };
  }

  reconfigure(node: Node, id: string, changes: readonly string[]): void {
    const named = (sign: string) =>
      changes.filter((word) => word.startsWith(sign)).map((word) => this.node(word.slice(1)).id);
    const learn = named('~');
    const changed = { add: named('+'), remove: named('-'), ...(learn.length === 0 ? {} : { learn }) };
    const command = { id, op: { type: 'reconfigure', ...changed } } as const;
    this.turn(node, `gets ${id} ${changes.join(' ')}`, () => this.life(node).machine.commands([command]));
  }

  deliver(word: string | undefined): void {
    const letter = this.oldest(word);
    if (this.node(letter.to).life !== null)
      this.take(this.node(letter.to), [this.arrival(this.node(letter.to), letter.from)]);
    else this.letters.splice(this.letters.indexOf(letter), 1);
  }

  settle(ids: readonly string[]): void {
    for (let count = 0; count < 1000; count++) {
      const next = this.letters.find(({ from, to }) => ids.includes(from) && ids.includes(to));
      if (next === undefined) return;
      this.deliver(`${next.from}->${next.to}`);
    }
    throw new Error('does not settle within 1,000 messages');
  }

  drop(word: string | undefined): void {
    const gone = (letter: Letter) =>
      word === undefined || letter.from === word || letter.to === word || `${letter.from}->${letter.to}` === word;
    for (const letter of this.letters.filter(gone))
      this.lines.push(`lost: ${letter.from} -> ${letter.to} ${messageInWords(letter.message)}`);
    this.letters = this.letters.filter((letter) => !gone(letter));
  }

  crash(node: Node, keep: number): void {
    this.life(node);
    node.life = null;
    const lost = node.disk.splice(node.durable + keep);
    this.lines.push(`${node.id} crashes, lost: ${lost.map(inWords).join(' ') || 'nothing'}`);
  }

  /** One input, then what follows at this node without anybody else: the flush, and messages to itself. */
  turn(node: Node, what: string, input: () => void): void {
    const life = this.life(node);
    this.lines.push(`${node.id} ${what}`);
    try {
      input();
      life.machine.turn?.();
    } catch (error) {
      this.lines.push(`  fails: ${error instanceof Error ? error.message : String(error)}`);
    }
    const status = this.statusOf(node);
    const change = status.replace(/, log .*/, '');
    if (change !== life.status) this.lines.push(`  is ${change}`);
    life.status = change;
    if (!node.slow) this.flush(node);
    else this.receiveOwn(node);
  }

  statusOf(node: Node): string {
    if (node.life === null) return 'down';
    const { role, epoch, leader, lastSlot, commitSlot, configurations } = node.life.machine.status();
    const asStarted = configurations.length === 1 && configurations[0]?.slot === 0;
    const members = asStarted ? '' : ', members ' + (configurations.map(inForce).join(' and ') || 'unknown');
    return `${role} in ${epoch}, leader ${leader ?? 'unknown'}${members}, log ${lastSlot}, committed ${commitSlot}`;
  }

  flush(node: Node): void {
    const life = this.life(node);
    node.durable = node.disk.length;
    const ready = life.held.filter(({ after }) => after <= node.durable);
    life.held = life.held.filter(({ after }) => after > node.durable);
    if (life.compacting !== null) {
      const { entries, covered } = life.compacting;
      node.disk = [...structuredClone(entries), ...node.disk.slice(covered)];
      node.durable = node.disk.length;
      life.compacting = null;
    }
    for (const { to, message } of ready) this.leave(node, to, message);
    this.receiveOwn(node);
  }

  receiveOwn(node: Node): void {
    const { inbox, machine } = this.life(node);
    for (let own = inbox.shift(); own !== undefined; own = inbox.shift()) {
      const message = own;
      this.turn(node, `<- itself ${nameOf(message)}`, () => machine.message(node.id, message));
    }
  }

  leave(node: Node, to: readonly NodeId[], message: Json): void {
    const others = to.filter((id) => id !== node.id);
    if (others.length > 0) this.lines.push(`  sends ${others.join(' ')}: ${messageInWords(message)}`);
    for (const id of others) this.letters.push({ from: node.id, to: id, message: structuredClone(message) });
    if (others.length < to.length) this.life(node).inbox.push(message);
  }
}
