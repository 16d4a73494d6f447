// One node of the simulated cluster: its disk, its clock and its event counter, which last, and its current life.
//
// Every input of a life passes through #input. A crashed node loses it, a paused one keeps it for later, and an error
// of the machine gets the node and the time in its message.

import { assert } from '../node/assert.ts';
import type { Clock, ClockChange } from '../node/clock.ts';
import type { Command, CommandId, NodeId, Status } from '../node/contract.ts';
import { DISK_TRACES } from '../node/disk-fault.ts';
import type { DiskChange, DiskKept } from '../node/disk-fault.ts';
import { handOver } from '../node/hand-over.ts';
import { jsonBytes } from '../node/json-bytes.ts';
import { randomStream } from '../node/kit/random.ts';
import { PendingRequests } from '../node/pending-requests.ts';
import type { NodeEvent, Ports, Reply } from '../node/ports.ts';
import { isKept } from '../node/replica-config.ts';
import type { ReplicaConfig } from '../node/replica-config.ts';
import { Replica } from '../node/replica.ts';
import { type Parcel, partsIn } from '../node/wire.ts';
import { Disk } from './disk.ts';
import { enveloped } from './envelope.ts';
import type { NodePorts } from './node-ports.ts';
import { Processor } from './processor.ts';
import { Timers } from './timers.ts';
import { TriggerPoints } from './trigger-points.ts';

type Life = {
  readonly number: number;
  readonly replica: Replica;
  readonly timers: Timers;
  readonly pending: PendingRequests;
  readonly traffic: { sent: number; received: number; lost: number; bytes: number; fsyncs: number };
  /** Whether it still works on its last turn. */
  busy: boolean;
  /** Draws the time that a turn takes. */
  readonly turnMs: () => number;
  /** Null where messages cost no time. */
  readonly processor: Processor | null;
  /** Inputs that arrived while the process was busy or paused. */
  readonly held: (() => void)[];
  heldFrames: number;
  readonly triggerPoints: TriggerPoints;
};

/** The socket buffer of a paused process, in datagrams. */
const MAX_HELD_FRAMES = 4096;
/** A machine that keeps sending to itself would stop time. */
const MAX_TURNS_PER_INSTANT = 1000;
const ENDLESS_TURNS = `more than ${MAX_TURNS_PER_INSTANT} turns in one instant`;
const UNREACHABLE: Reply = { outcome: 'unknown', reason: 'connection' };

export class SimulatedNode {
  readonly id: NodeId;
  readonly #config: Omit<ReplicaConfig, 'life'>;
  readonly #clock: Clock;
  readonly #ports: NodePorts;
  readonly #disk: Disk;
  #life: Life | null = null;
  #lives = 0;
  /** The last life that has ended. Its machine may still be in the middle of a turn, of which nothing may leave. */
  #endedLife = 0;
  #paused = false;
  /** Set while the node hands its leadership over before it ends in order: what follows its end. */
  #leaving: { readonly isDone: () => boolean; readonly next: (() => void)[] } | null = null;
  /** Clock errors are reported only once there has been one. */
  #clockErred = false;
  #sequence = 0;
  #instantMs = -1;
  #turns = 0;

  constructor(config: Omit<ReplicaConfig, 'life'>, clock: Clock, ports: NodePorts) {
    this.id = config.self;
    this.#config = config;
    this.#clock = clock;
    this.#ports = ports;
    this.#disk = new Disk({
      fsyncMs: ports.fsyncMs,
      later: (afterMs, run) => ports.at(ports.now() + afterMs, () => this.#input(run)),
      flushing: () => ports.triggered(this.id, 'flush'),
      flushed: (entries, bytes, tookMs) => this.#flushed(entries, bytes, tookMs),
      compacted: () => this.#life?.triggerPoints.durable(),
      failed: (fault) => this.#diskFailed(fault),
    });
  }

  get isUp(): boolean {
    return this.#life !== null && this.#leaving === null;
  }

  status(): Status | null {
    return this.#life?.replica.status() ?? null;
  }

  query(...route: Parameters<Replica['query']>): ReturnType<Replica['query']> | null {
    return this.#life?.replica.query(...route) ?? null;
  }

  /** Starts a new life from what the disk kept, unless the node is up. A node whose log is damaged does not start. */
  start(): void {
    if (this.#leaving !== null) this.#leaving.next.push(() => this.start());
    if (this.#life !== null) return;
    const number = ++this.#lives;
    const found = this.#disk.open();
    if (found === null) {
      this.#emit(number, { type: 'trace', name: DISK_TRACES.damaged });
      return;
    }
    const { protocol } = this.#ports;
    const timers = new Timers({
      clock: this.#clock,
      now: () => this.#ports.now(),
      at: (atMs, run) => this.#ports.at(atMs, run),
      fire: (name) => this.#input(() => this.#life?.replica.deliver({ type: 'timer', name })),
    });
    this.#paused = false;
    this.#guarded(() => {
      const config = { ...this.#config, life: number, diskLost: this.#disk.isLost };
      const replica = new Replica(protocol, config, this.#replicaPorts(number, timers));
      this.#life = {
        number,
        timers,
        pending: new PendingRequests(this.#ports.requestTimeoutMs, (id) => replica.forget(id)),
        traffic: { sent: 0, received: 0, lost: 0, bytes: 0, fsyncs: 0 },
        busy: false,
        turnMs: this.#turnTimes(number),
        processor: this.#ports.cpu === undefined ? null : new Processor(this.#ports.cpu),
        held: [],
        heldFrames: 0,
        triggerPoints: new TriggerPoints(this.id, (point) => {
          if (number > this.#endedLife) this.#ports.triggered(this.id, point);
        }),
        replica,
      };
    });
    if (found.torn) this.#emit(number, { type: 'trace', name: DISK_TRACES.torn });
    const { entries, log } = found;
    this.#input(() => this.#life?.replica.deliver({ type: 'start', entries, log }));
    this.#ports.triggered(this.id, 'started');
  }

  crash(mode: DiskKept): void {
    const life = this.#life;
    if (life === null) return;
    this.#reportTraffic(life);
    life.timers.stop();
    this.#life = null;
    this.#endedLife = life.number;
    this.#disk.crash(mode, randomStream(this.#ports.seed, 'disk', this.id, life.number));
    for (const id of life.pending.commands) this.#answer(life, id, UNREACHABLE);
    const next = this.#leaving?.next ?? [];
    this.#leaving = null;
    for (const run of next) run();
  }

  /**
   * Ends in order, so that everything handed to the disk is durable. A leader that can hands over first, for at most
   * withinMs.
   */
  stop(withinMs: number, ended: () => void): void {
    const life = this.#life;
    const isDone = life === null || this.#paused || this.#leaving !== null ? null : handOver(life.replica);
    if (isDone === null) {
      this.crash('keep');
      ended();
      return;
    }
    this.#leaving = { isDone, next: [ended] };
    this.#ports.wake(this);
    this.#ports.at(this.#ports.now() + withinMs, () => {
      if (this.#life === life) this.crash('keep');
    });
  }

  transferLeadership(to: NodeId | null): void {
    this.#input(() => this.#life?.replica.deliver({ type: 'transfer', to }));
  }

  pause(): void {
    if (this.#life === null) return;
    this.#paused = true;
    this.#life.timers.stop();
  }

  resume(): void {
    const life = this.#life;
    if (life === null || !this.#paused) return;
    this.#paused = false;
    life.heldFrames = 0;
    this.#catchUp(life);
    life.timers.resume();
  }

  changeClock(change: ClockChange | null): void {
    const errorsMs = this.#clock.change(this.#ports.now(), change);
    this.#clockErred ||= errorsMs.length > 0;
    if (this.#life === null) return;
    if (!this.#paused) for (const errorMs of errorsMs) this.#emit(this.#life.number, { type: 'clock', errorMs });
    this.#life.timers.reschedule();
  }

  changeDisk(change: DiskChange | null): void {
    this.#disk.change(change);
  }

  receive(frame: Uint8Array | Parcel): void {
    const life = this.#life;
    if (life === null) return;
    if (this.#paused && ++life.heldFrames > MAX_HELD_FRAMES) life.traffic.lost++;
    else
      this.#input(() => {
        life.processor?.work(this.#ports.now(), 1 / partsIn(frame), frame.length);
        life.replica.receive(frame);
      });
  }

  request(command: Command, answer: (reply: Reply) => void): void {
    const life = this.#life;
    if (life === null) {
      answer(UNREACHABLE);
      return;
    }
    const nowMs = this.#ports.now();
    life.pending.add(command.id, nowMs, answer);
    this.#ports.at(nowMs + this.#ports.requestTimeoutMs, () => life.pending.expire(this.#ports.now()));
    this.#input(() => {
      life.processor?.work(this.#ports.now(), 1, jsonBytes(command));
      life.replica.deliver({ type: 'command', command });
    });
  }

  /** Handles everything that arrived in this instant as one turn. */
  turn(): void {
    const life = this.#life;
    if (life === null || this.#paused || life.busy) return;
    const works = life.replica.pending;
    const nowMs = this.#ports.now();
    if (nowMs !== this.#instantMs) {
      this.#instantMs = nowMs;
      this.#turns = 0;
    }
    this.#guarded(() => {
      assert(++this.#turns <= MAX_TURNS_PER_INSTANT, ENDLESS_TURNS);
      life.replica.turn();
      assert(life.replica.counters.oversized === 0, 'a message is larger than maxMessageBytes');
    });
    if (this.#leaving?.isDone() === true) {
      this.crash('keep');
      return;
    }
    const doneMs = Math.max(nowMs + (works ? life.turnMs() : 0), life.processor?.freeAtMs ?? 0);
    if (doneMs > nowMs) {
      life.busy = true;
      this.#ports.at(doneMs, () => {
        life.busy = false;
        if (life === this.#life && !this.#paused) this.#catchUp(life);
      });
    } else if (life.replica.pending) this.#ports.wake(this);
  }

  #turnTimes(life: number): () => number {
    const { seed, turnMs } = this.#ports;
    if (turnMs === 0) return () => 0;
    const random = randomStream(seed, 'turn', this.id, life);
    return () => turnMs * random();
  }

  /** Takes what arrived meanwhile, as one turn. */
  #catchUp(life: Life): void {
    for (const run of life.held.splice(0)) this.#input(run);
    this.#ports.wake(this);
  }

  /** Reports totals and the clock error. Called every second and at the end. */
  report(): void {
    if (this.#life === null || this.#paused) return;
    this.#reportTraffic(this.#life);
    const errorMs = this.#clock.errorMs(this.#ports.now());
    this.#clockErred ||= errorMs !== 0;
    if (this.#clockErred) this.#emit(this.#life.number, { type: 'clock', errorMs });
  }

  #input(run: () => void): void {
    if (this.#life === null) return;
    if (this.#paused || this.#life.busy) {
      this.#life.held.push(run);
      return;
    }
    this.#guarded(run);
    this.#ports.wake(this);
  }

  #guarded(run: () => void): void {
    try {
      run();
    } catch (error) {
      const place = `${this.id} at ${this.#ports.now()} ms`;
      if (!(error instanceof Error)) throw new Error(`${place}: ${String(error)}`, { cause: error });
      // The error object stays the same, because its class says whose mistake it was.
      error.message = `${place}: ${error.message}`;
      throw error;
    }
  }

  #replicaPorts(life: number, timers: Timers): Ports {
    const ports = this.#ports;
    const clock = this.#clock;
    const isOver = () => life <= this.#endedLife;
    const send = (to: NodeId, frame: Uint8Array | Parcel) => {
      if (!isOver()) this.#send(to, frame);
    };
    return {
      now: () => clock.monotonic(ports.now()),
      wallClock: () => clock.wall(ports.now()),
      random: randomStream(ports.seed, 'node', this.id, life),
      send,
      hand: ports.protocol.immutableMessages === true ? send : undefined,
      append: (entries, durable) => {
        if (!isOver()) this.#disk.append(entries, durable);
      },
      replace: (entries, durable) => {
        if (!isOver()) this.#disk.replace(entries, durable);
      },
      compact: (entries, done) => {
        if (!isOver()) this.#disk.compact(entries, done);
      },
      setTimer: (name, afterMs) => timers.setTimer(name, afterMs),
      setAlarm: (name, wallClockMs) => timers.setAlarm(name, wallClockMs),
      clearTimer: (name) => timers.clear(name),
      emit: (event) => {
        if (!isOver()) this.#observe(life, event);
      },
      reply: (id, reply) => {
        if (!isOver() && this.#life !== null) this.#answer(this.#life, id, reply);
      },
      bytes: ports.bytes,
    };
  }

  #send(to: NodeId, frame: Uint8Array | Parcel): void {
    const life = this.#life;
    const leavesMs = life?.processor?.work(this.#ports.now(), 1 / partsIn(frame), frame.length);
    if (leavesMs === undefined) this.#transmit(to, frame);
    else this.#ports.at(leavesMs, () => life === this.#life && this.#transmit(to, frame));
  }

  #transmit(to: NodeId, frame: Uint8Array | Parcel): void {
    const transmitted = this.#ports.transmit(this.id, to, frame);
    const life = this.#life;
    if (life === null) return;
    if (!transmitted) life.traffic.lost++;
    life.triggerPoints.sent();
  }

  #observe(life: number, event: NodeEvent): void {
    const { type } = event;
    if (type === 'sent' || type === 'received') {
      const traffic = this.#life?.traffic;
      if (traffic !== undefined && type === 'sent') {
        traffic.sent++;
        traffic.bytes += event.bytes;
      } else if (traffic !== undefined) traffic.received++;
      if (!isKept(this.#ports.detail, event.frame)) return;
    } else if (type === 'arrived' && this.#ports.detail !== 'messages') return;
    this.#emit(life, event);
    if (type === 'placed' || type === 'committed') this.#ports.triggered(this.id, type);
    else if (type === 'status') this.#life?.triggerPoints.status(event.status);
  }

  #emit(life: number, event: NodeEvent): void {
    this.#ports.emit(enveloped(this.#ports.now(), this.id, life, this.#sequence++, event));
  }

  #reportTraffic({ number, replica, traffic }: Life): void {
    this.#emit(number, { type: 'traffic', ...traffic, ...replica.counters });
  }

  #diskFailed(fault: 'error' | 'full'): void {
    if (this.#life === null) return;
    this.#emit(this.#life.number, { type: 'trace', name: DISK_TRACES.failed, detail: fault });
    this.crash('lose-unsynced');
  }

  #flushed(entries: number, bytes: number, tookMs: number): void {
    const life = this.#life;
    if (life === null) return;
    if (isKept(this.#ports.detail, life.traffic.fsyncs++))
      this.#emit(life.number, { type: 'durable', entries, bytes, tookMs });
    life.triggerPoints.durable();
  }

  /** A client sees the reply only after the turn that gives it. */
  #answer(life: Life, id: CommandId, reply: Reply): void {
    const requests = life.pending.take(id);
    if (requests.length === 0) return;
    const nowMs = this.#ports.now();
    this.#ports.at(life.processor?.work(nowMs, 1, jsonBytes(reply)) ?? nowMs, () => {
      for (const { answer } of requests) answer(reply);
    });
  }
}
