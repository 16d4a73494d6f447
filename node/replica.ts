// Drives the machine of one protocol: inputs go in, ordered effects come out. The same code runs in the simulator and
// on a host, which differ only in their Ports.
//
// One turn delivers all waiting inputs, calls the machine's turn(), and hands everything that was persisted to the disk
// as one append. A send leaves when the last persist before it is durable, so a protocol may simply write "persist the
// vote; send the vote". Messages to self obey the same order and arrive in a later turn.

import { assert } from './assert.ts';
import { Clients } from './clients.ts';
import type { AnyProtocol, Command, CommandId, Env, Json, Machine, NodeId, Position, Status } from './contract.ts';
import { FORWARD_TIMER } from './forwards.ts';
import { jsonBytes } from './json-bytes.ts';
import { commandOf, fieldsOf } from './kit/shape.ts';
import { KeyValue } from './kv.ts';
import { leads } from './leads.ts';
import { changesMembers } from './options.ts';
import { Outbox } from './outbox.ts';
import type { LogSize, Ports } from './ports.ts';
import type { ReplicaConfig } from './replica-config.ts';
import { Slots } from './slots.ts';
import type { Transaction } from './slots.ts';
import { decodeBody, decodeFrame, type Parcel, Reassembler, runTag } from './wire.ts';

export type Input =
  | { readonly type: 'start'; readonly entries: readonly Json[]; readonly log?: LogSize }
  | { readonly type: 'message'; readonly from: NodeId; readonly message: Json }
  | { readonly type: 'timer'; readonly name: string }
  /** Asks a leader to make this node the leader; null: whichever is ready first. */
  | { readonly type: 'transfer'; readonly to: NodeId | null }
  /** `from` is the node that forwarded the command; it is absent for a client of this node. */
  | { readonly type: 'command'; readonly command: Command; readonly from?: NodeId };

export class Replica {
  readonly protocol: AnyProtocol;
  readonly config: ReplicaConfig;
  /** Counts dropped frames by reason. Oversized messages were never sent. */
  readonly counters = { corrupt: 0, foreign: 0, oversized: 0 };
  readonly #ports: Ports;
  readonly #machine: Machine<Json, Json>;
  readonly #kv = new KeyValue();
  readonly #slots: Slots;
  readonly #outbox: Outbox;
  readonly #clients: Clients;
  readonly #peers = new Map<NodeId, { life: number; readonly reassembler: Reassembler }>();
  #inputs: Input[] = [];
  /**
   * Timers that have fired and wait for their turn. If an earlier input of that turn moves or clears one, it does not
   * fire.
   */
  readonly #firing = new Set<string>();
  /** Commands that the machine receives again, because a state was installed while they waited. */
  #again: readonly Command[] = [];
  #reads: { readonly command: Command; readonly afterSlot: number }[] = [];
  #started = false;
  #status: Status;
  #statusReported = false;

  constructor(protocol: AnyProtocol, config: ReplicaConfig, ports: Ports) {
    this.protocol = protocol;
    this.config = config;
    this.#ports = ports;
    this.#slots = new Slots(protocol.epochsRiseWithSlot ?? false);
    for (const id of new Set([...config.members, ...Object.keys(config.addresses)]))
      this.#peers.set(id, { life: 0, reassembler: new Reassembler(config.maxMessageBytes) });
    this.#outbox = new Outbox(
      config,
      ports,
      this.counters,
      (message) => this.#inputs.push({ type: 'message', from: config.self, message }),
      (peer) => this.#peers.get(peer)?.life ?? 0,
    );
    this.#clients = new Clients(config, ports, this.#outbox);
    this.#machine = protocol.create(this.#env()) as Machine<Json, Json>;
    this.#status = this.#machine.status();
  }

  /** Queues an input for the next turn. */
  deliver(input: Input): void {
    if (input.type === 'timer') this.#firing.add(input.name);
    else if (input.type === 'command') {
      const { command, from } = input;
      const { id } = command;
      this.#ports.emit(from === undefined ? { type: 'arrived', id } : { type: 'arrived', id, from });
    }
    this.#inputs.push(input);
  }

  /** Queues a datagram for the next turn. Corrupt and foreign ones are counted and dropped. */
  receive(frame: Uint8Array | Parcel): void {
    const isEncoded = frame instanceof Uint8Array;
    const part = isEncoded ? decodeFrame(frame, this.#ports.bytes) : frame;
    if (part === 'corrupt' || part === 'foreign') {
      this.counters[part]++;
      return;
    }
    const peer = this.#peers.get(part.from);
    if (
      peer === undefined ||
      part.run !== (isEncoded ? runTag(this.config.run) : this.config.run) ||
      part.to !== this.config.self ||
      part.from === this.config.self
    ) {
      this.counters.foreign++;
      return;
    }
    peer.life = Math.max(peer.life, part.life);
    this.#ports.emit({
      type: 'received',
      peer: part.from,
      peerLife: part.life,
      frame: part.frame,
      bytes: frame.length,
    });
    const body = peer.reassembler.add(part, this.#ports.now());
    if (body === null) return;
    if (body === 'oversized') {
      this.counters.oversized++;
      return;
    }
    const json = isEncoded ? decodeBody(body, this.#ports.bytes) : frame.json;
    if (json === undefined) this.counters.corrupt++;
    else if (part.kind === 'message') this.#inputs.push({ type: 'message', from: part.from, message: json });
    else if (part.kind === 'reply') this.#clients.replyArrived(json);
    else this.#forwarded(part.from, json);
  }

  /** Whether inputs wait for another turn. */
  get pending(): boolean {
    return this.#inputs.length > 0;
  }

  /** Handles all queued inputs as one turn. Call it after the last waiting input and after durable(). */
  turn(): void {
    const inputs = this.#inputs;
    if (inputs.length === 0) return;
    this.#inputs = [];
    const commands: Command[] = [];
    for (const input of inputs) {
      if (input.type === 'start') {
        assert(!this.#started, 'a replica starts once');
        this.#started = true;
        if (input.log !== undefined) this.#outbox.opened(input.log);
        this.#machine.start(input.entries);
      } else if (!this.#started) continue;
      else if (input.type === 'message') this.#machine.message(input.from, input.message);
      else if (input.type === 'timer') {
        if (this.#firing.delete(input.name)) this.#fire(input.name);
      } else if (input.type === 'transfer') {
        if (this.canHandOver) this.#machine.transferLeadership?.(input.to);
      } else if (this.#accept(input.command, input.from ?? null)) commands.push(input.command);
    }
    if (!this.#started) return;
    if (this.#again.length + commands.length > 0) {
      const open = [...this.#again, ...commands].filter((command) => this.#isOpen(command));
      this.#again = [];
      if (open.length > 0) this.#machine.commands(open);
    }
    this.#machine.turn?.();
    if (this.#outbox.isLong) this.#machine.compact?.();
    this.#observeStatus();
    this.#outbox.flush();
  }

  status(): Status {
    return this.#machine.status();
  }

  /** Whether this node leads, and can make another one the leader. */
  get canHandOver(): boolean {
    return this.#machine.transferLeadership !== undefined && leads(this.config.self, this.#machine.status());
  }

  /** No client of this node waits for this command any longer. */
  forget(id: CommandId): void {
    this.#clients.forget(id);
  }

  /** Whether an earlier request for this command may still succeed. */
  mayHappen(id: CommandId): boolean {
    return this.#clients.mayHappen(id);
  }

  transaction(at: Position): Transaction {
    return this.#slots.transaction(at);
  }

  query(
    route: `GET /${string}`,
    query: { readonly [key: string]: string | undefined },
  ): { readonly status: number; readonly body: Json } {
    const handler = this.#machine.routes?.[route];
    return handler === undefined ? { status: 404, body: { error: `no such route: ${route}` } } : handler(query);
  }

  /**
   * Returns false if the machine is not to receive the command, because it was applied already, waits elsewhere or is
   * refused.
   */
  #accept(command: Command, from: NodeId | null): boolean {
    const { id, op } = command;
    if (
      op.type === 'reconfigure' &&
      !(
        changesMembers(this.protocol, this.config.options) &&
        (op.learn === undefined || this.protocol.learners === true) &&
        [...op.add, ...op.remove, ...(op.learn ?? [])].every((node) => this.#peers.has(node))
      )
    ) {
      this.#clients.refuse(id, from);
      return false;
    }
    const answer = this.#kv.answered(command.id);
    if (answer === undefined) return this.#clients.open(command, from);
    this.#clients.answerApplied(command.id, from, answer);
    return false;
  }

  /**
   * Another input of the same turn may have applied the command after it was accepted. The machine would then keep it
   * for ever, since it never sees an applied command again.
   */
  #isOpen({ id }: Command): boolean {
    const answer = this.#kv.answered(id);
    if (answer !== undefined) this.#clients.applied(id, answer);
    return answer === undefined;
  }

  #fire(timer: string): void {
    if (timer === FORWARD_TIMER) this.#clients.timer();
    else this.#machine.timer(timer);
  }

  /** A resend of what has arrived is dropped, so that it cannot add to the load of a slow leader. */
  #forwarded(from: NodeId, body: Json): void {
    const again = fieldsOf(body)?.['again'];
    const command = commandOf(again ?? body);
    if (command === null) this.counters.corrupt++;
    else if (again === undefined || !this.#clients.hasForwarded(command.id, from))
      this.deliver({ type: 'command', command, from });
  }

  #observeStatus(): void {
    const before = this.#status;
    const status = this.#machine.status();
    this.#status = status;
    const same =
      before.role === status.role &&
      before.leader === status.leader &&
      before.epoch === status.epoch &&
      before.configurations.length === status.configurations.length &&
      before.configurations.every((configuration, index) => configuration.slot === status.configurations[index]?.slot);
    if (same && this.#statusReported) return;
    this.#statusReported = true;
    this.#ports.emit({ type: 'status', status });
    if (status.leader !== null && status.leader !== before.leader) {
      for (const command of this.#clients.leaderChanged(status.leader)) this.#inputs.push({ type: 'command', command });
    }
  }

  #commit(command: Command | null, at: Position): void {
    assert(
      at.slot === this.#slots.applied + 1,
      () => `${this.config.self} commits slot ${at.slot} after slot ${this.#slots.applied}`,
    );
    const value = command === null ? null : this.#kv.apply(command, at);
    this.#slots.commit(at);
    this.#ports.emit({ type: 'committed', command, at, value });
    if (command !== null && this.#clients.knows(command.id)) {
      const answer = this.#kv.answered(command.id);
      if (answer !== undefined) this.#clients.applied(command.id, answer);
    }
    if (this.#reads.length > 0) this.#serveReads();
  }

  #serveReads(): void {
    const ready = this.#reads.filter((read) => read.afterSlot <= this.#slots.applied);
    if (ready.length === 0) return;
    this.#reads = this.#reads.filter((read) => read.afterSlot > this.#slots.applied);
    for (const { command } of ready) {
      this.#clients.served(command.id, { outcome: 'ok', value: this.#kv.read(command.op), at: this.#slots.last });
    }
  }

  #env(): Env<Json, Json, Json> {
    const { config } = this;
    const ports = this.#ports;
    const outbox = this.#outbox;
    return {
      self: config.self,
      members: config.members,
      joining: config.joining,
      diskLost: config.diskLost === true,
      options: config.options,
      maxMessageBytes: config.maxMessageBytes,
      address: (id) => {
        const address = config.addresses[id];
        assert(address !== undefined, () => `no address of ${id}`);
        return address;
      },
      now: () => ports.now(),
      wallClock: () => ports.wallClock(),
      random: () => ports.random(),
      persist: (...entries) => outbox.persist(entries),
      checkpoint: (entries) => outbox.checkpoint(entries),
      compact: (entries) => outbox.compact(entries),
      send: (to, message) => outbox.send(to, message),
      sendBeforeDurable: (to, message) => outbox.sendBeforeDurable(to, message),
      place: (id, at) => {
        if (!this.#slots.place(id, at) || id === null) return;
        this.#clients.placed(id);
        ports.emit({ type: 'placed', id, at });
      },
      commit: (command, at) => this.#commit(command, at),
      reject: (id, reason, leader) => {
        ports.emit({ type: 'rejected', id, reason, leader });
        this.#clients.rejected(id, reason, leader);
      },
      serve: (command, afterSlot) => {
        this.#reads.push({ command, afterSlot });
        this.#serveReads();
      },
      sizeOf: jsonBytes,
      snapshot: () => ({ state: this.#kv.snapshot(), at: this.#slots.last }),
      restore: (state, at) => {
        assert(at.slot >= this.#slots.applied, `restore goes back from slot ${this.#slots.applied} to ${at.slot}`);
        this.#kv.restore(state);
        this.#slots.restore(at);
        this.#again = this.#clients.restored((id) => this.#kv.answered(id));
        ports.emit({ type: 'restored', at });
      },
      setTimer: (name, afterMs) => {
        this.#firing.delete(name);
        ports.setTimer(name, afterMs);
      },
      setAlarm: (name, wallClockMs) => {
        this.#firing.delete(name);
        ports.setAlarm(name, wallClockMs);
      },
      clearTimer: (name) => {
        this.#firing.delete(name);
        ports.clearTimer(name);
      },
      trace: (name, detail) => ports.emit({ type: 'trace', name, detail }),
    };
  }
}
