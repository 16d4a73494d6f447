// Runs one replica on a real machine: implements its Ports and calls its turns.
//
// Whatever becomes readable in one turn of the event loop forms one turn of the replica. Its effects leave in this
// order: events to their file, datagrams, the flush of the disk, replies to clients. So the event file explains
// everything that others receive, and the network is busy while the disk is.

import { monitorEventLoopDelay } from 'node:perf_hooks';
import type { Duplex } from 'node:stream';
import type { Link } from '../../netem/link.ts';
import type { ProbeOrder, ProbeReport } from '../../netem/probe.ts';
import { WRONG } from '../carried.ts';
import { openClock } from '../clock.ts';
import type { Clock, ClockChange } from '../clock.ts';
import type { AnyProtocol, Command, CommandId, Json, NodeId, Position } from '../contract.ts';
import { DISK_TRACES } from '../disk-fault.ts';
import type { DiskChange } from '../disk-fault.ts';
import { HAND_OVER_MS, handOver } from '../hand-over.ts';
import { randomStream } from '../kit/random.ts';
import type { Fields } from '../kit/shape.ts';
import { transfersLeadership } from '../options.ts';
import { PendingRequests } from '../pending-requests.ts';
import type { NodeEvent, Ports, Reply } from '../ports.ts';
import { isKept } from '../replica-config.ts';
import type { HostConfig } from '../replica-config.ts';
import { Replica } from '../replica.ts';
import type { Transaction } from '../slots.ts';
import type { Bytes } from '../wire.ts';
import { bytesUnder } from './bytes.ts';
import { Carrier } from './carrier.ts';
import { damageLog } from './crash-damage.ts';
import { openDisk } from './disk.ts';
import type { Disk } from './disk.ts';
import type { EventFile } from './event-file.ts';
import { EXIT, Failure } from './failure.ts';
import { waitToBeKilled } from './halt.ts';
import type { NodeApi } from './http.ts';
import { isDiskLost } from './lost-disk.ts';
import { Probes } from './probes.ts';
import { Shaping } from './shaping.ts';
import { onMachineClock, Timers, type TrueTime } from './time.ts';
import type { Udp } from './udp.ts';

/** Datagrams that may wait for a turn. Beyond it they are lost. */
const MAX_QUEUED_FRAMES = 16_384;
/** Turns in a row that handle messages to self, before the event loop goes on. */
const MAX_ROUNDS = 16;
const REPORT_MS = 1_000;
const LOOP_RESOLUTION_MS = 10;

export type HostParts = {
  readonly config: HostConfig;
  readonly protocol: AnyProtocol;
  readonly time: TrueTime;
  readonly events: EventFile;
  /** Ends the process in order. Further calls do nothing. */
  readonly stop: () => void;
  /** Ends the process at once, with this error as its last line. */
  readonly fail: (error: unknown) => void;
};

export class Host implements NodeApi, Ports {
  readonly bytes: Bytes;
  readonly random: () => number;
  readonly now: () => number;
  readonly #parts: HostParts;
  readonly #config: HostConfig;
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #shaping: Shaping;
  readonly #pending: PendingRequests;
  readonly #probes: Probes;
  readonly #traffic = { sent: 0, received: 0, bytes: 0 };
  readonly #loopDelay = monitorEventLoopDelay({ resolution: LOOP_RESOLUTION_MS });
  #udp: Udp | null = null;
  #disk: Disk | null = null;
  #diskChange: DiskChange | null = null;
  #haltsInFlush = false;
  #replica: Replica | null = null;
  #carrier: Carrier | null = null;
  #frames: Uint8Array[] = [];
  #lostFrames = 0;
  #outgoing: { readonly to: NodeId; readonly frame: Uint8Array }[] = [];
  #replies: { readonly id: CommandId; readonly reply: Reply }[] = [];
  #scheduled = false;
  #stopped = false;
  /** Set while the node hands its leadership over before it ends: whether that is done. */
  #isRelieved: (() => boolean) | null = null;
  #reporter: NodeJS.Timeout | null = null;
  /** Fires when the oldest pending request times out. */
  #expiry: NodeJS.Timeout | null = null;

  constructor(parts: HostParts) {
    const { config, time } = parts;
    const { now } = time;
    const { self, life } = config.seat;
    this.#parts = parts;
    this.#config = config;
    this.bytes = bytesUnder(config.secret);
    this.random = randomStream(config.seed, 'node', self, life);
    const openOwn = (epochMs: number) => openClock(config.clock, epochMs, randomStream(config.seed, 'clock', self));
    this.#clock = config.epochMs === 'real' ? onMachineClock(openOwn(0)) : openOwn(config.epochMs);
    this.#timers = new Timers(this.#clock, now, this.#schedule);
    this.now = () => this.#clock.monotonic(now());
    this.#shaping = new Shaping(config.seed, self, now, (to, frame) => this.#udp?.send(to, frame));
    this.#probes = new Probes({
      config: config.seat,
      peers: new Set(Object.keys(config.sockets).filter((id) => id !== self)),
      bytes: this.bytes,
      originNs: time.originNs,
      monotonicNs: () => process.hrtime.bigint(),
      send: (to, frame) => this.#shaping.send(to, frame),
    });
    this.#pending = new PendingRequests(config.requestTimeoutMs, (id) => this.#replica?.forget(id));
  }

  useSocket(udp: Udp): void {
    this.#udp = udp;
  }

  // The HTTP server calls the following methods.

  go(): boolean {
    if (this.#replica !== null) return false;
    const {
      config,
      protocol,
      time: { now },
    } = this.#parts;
    const { self, life } = config.seat;
    damageLog(config.dataDir, config.diskKept, randomStream(config.seed, 'disk', self, life - 1));
    const diskLost = isDiskLost(self, config.dataDir, life);
    const opened = openDisk({
      node: self,
      folder: config.dataDir,
      growthBytes: config.logGrowthBytes,
      change: () => this.#diskChange,
      minimumMs: config.fsyncMs === 'real' ? 0 : config.fsyncMs,
      now,
      inFlush: () => {
        if (this.#haltsInFlush) this.#halt();
      },
      flushed: (entries, bytes, tookMs) => this.emit({ type: 'durable', entries, bytes, tookMs }),
      settled: this.#schedule,
      trace: (name, detail) => {
        this.emit({ type: 'trace', name, detail });
        this.#parts.events.flush();
      },
      failed: this.#parts.fail,
    });
    this.#disk = opened.disk;
    this.#replica = new Replica(protocol, { ...config.seat, diskLost: diskLost && opened.entries.length === 0 }, this);
    this.#replica.deliver({ type: 'start', entries: opened.entries, log: opened.size });
    this.#loopDelay.enable();
    this.#reporter = setInterval(() => this.#report(), REPORT_MS);
    this.#schedule();
    return true;
  }

  submit(
    commands: readonly Command[],
    answer: (replies: readonly Reply[]) => void,
    placed?: (at: Position) => void,
  ): 'held' | 'full' | (() => void) {
    const replica = this.#replica;
    if (replica === null || this.#stopped) return 'held';
    if (this.#pending.size + commands.length > this.#config.maxPending) {
      if (!commands.some(({ id }) => replica.mayHappen(id))) return 'full';
      answer(commands.map(() => ({ outcome: 'unknown', reason: 'timeout' })));
      return () => undefined;
    }
    const replies: Reply[] = [];
    let missing = commands.length;
    const withdrawals: (() => void)[] = [];
    const nowMs = this.#parts.time.now();
    for (const [index, command] of commands.entries()) {
      withdrawals.push(
        this.#pending.add(
          command.id,
          nowMs,
          (reply) => {
            replies[index] = reply;
            if (--missing === 0) answer(replies);
          },
          placed,
        ),
      );
      replica.deliver({ type: 'command', command });
    }
    this.#expiry ??= setTimeout(this.#expire, this.#config.requestTimeoutMs);
    this.#schedule();
    return () => {
      for (const withdraw of withdrawals) withdraw();
    };
  }

  readonly #expire = (): void => {
    const nowMs = this.#parts.time.now();
    const nextMs = this.#pending.expire(nowMs);
    this.#expiry = nextMs === null ? null : setTimeout(this.#expire, Math.ceil(nextMs - nowMs));
  };

  status(): Json {
    const { seat, protocol } = this.#config;
    const place = { node: seat.self, life: seat.life, run: seat.run, protocol };
    if (this.#replica !== null) return { ...place, held: false, ...this.#replica.status() };
    return { ...place, held: true, ...(this.#carrier === null ? {} : { greeted: this.#carrier.greeted }) };
  }

  transaction(at: Position): Transaction | 'held' {
    return this.#replica === null ? 'held' : this.#replica.transaction(at);
  }

  query(
    route: `GET /${string}`,
    query: { readonly [key: string]: string | undefined },
  ): { readonly status: number; readonly body: Json } {
    return this.#replica === null ? { status: 404, body: null } : this.#replica.query(route, query);
  }

  events(after: number, limit: number): string {
    return this.#parts.events.tail(after, limit);
  }

  moveOrigin(originNs: bigint): boolean {
    if (this.#replica !== null) return false;
    this.#parts.time.moveOrigin(originNs);
    return true;
  }

  setLinks(links: { readonly [to: NodeId]: Link }): void {
    this.#shaping.setLinks(links);
  }

  attachProgram(program: Duplex): void {
    this.#carrier ??= new Carrier({
      config: this.#config.seat,
      bytes: this.bytes,
      now: this.#parts.time.now,
      send: (to, frame) => this.#shaping.send(to, frame),
      wrong: (problem) => process.stdout.write(`${WRONG}${problem}\n`),
    });
    this.#carrier.attach(program);
  }

  askProgram(message: Fields, answer: (body: Fields | null) => void): (() => void) | null {
    return this.#carrier?.ask(message, answer) ?? null;
  }

  probe(order: ProbeOrder): string | null {
    return this.#probes.start(order);
  }

  probes(): ProbeReport {
    return this.#probes.report();
  }

  changeDisk(change: DiskChange | null): void {
    this.#diskChange = change === null ? null : { ...this.#diskChange, ...change };
  }

  haltInFlush(halts: boolean): void {
    this.#haltsInFlush = halts;
  }

  /** Nothing that waits for the flush happens after this. */
  #halt(): void {
    this.emit({ type: 'trace', name: DISK_TRACES.halted });
    this.#parts.events.flush();
    waitToBeKilled();
    this.#parts.fail(
      new Failure(EXIT.machineLacks, `${this.#config.seat.self}: nobody has killed it in its flush; is the lab gone?`),
    );
  }

  changeClock(change: ClockChange | null): void {
    const errorsMs = this.#clock.change(this.#parts.time.now(), change);
    for (const errorMs of errorsMs) this.emit({ type: 'clock', errorMs });
    this.#timers.aim();
    this.#schedule();
  }

  transferLeadership(to: NodeId | null): string | null {
    const { protocol, sockets } = this.#config;
    if (!transfersLeadership(this.#parts.protocol, this.#config.seat.options))
      return `${protocol} cannot hand its leadership over`;
    if (to !== null && sockets[to] === undefined) return `to: there is no node ${to}`;
    this.#replica?.deliver({ type: 'transfer', to });
    this.#schedule();
    return null;
  }

  /** A leader that can hands over first. A second call ends that wait. */
  stop(): void {
    const { stop } = this.#parts;
    const isRelieved = this.#replica === null || this.#isRelieved !== null ? null : handOver(this.#replica);
    if (isRelieved === null) {
      stop();
      return;
    }
    this.#isRelieved = isRelieved;
    setTimeout(stop, HAND_OVER_MS);
    this.#schedule();
  }

  // The replica calls the following methods, its Ports.

  wallClock(): number {
    return this.#clock.wall(this.#parts.time.now());
  }

  send(to: NodeId, frame: Uint8Array): void {
    this.#outgoing.push({ to, frame });
  }

  append(entries: readonly string[], durable: () => void): void {
    this.#disk?.append(entries, durable);
  }

  replace(entries: readonly string[], durable: () => void): void {
    this.#disk?.replace(entries, durable);
  }

  compact(entries: readonly Json[], done: (size: number | null) => void): void {
    this.#disk?.compact(entries, done);
  }

  setTimer(name: string, afterMs: number): void {
    this.#timers.setTimer(name, afterMs);
  }

  setAlarm(name: string, wallClockMs: number): void {
    this.#timers.setAlarm(name, wallClockMs);
  }

  clearTimer(name: string): void {
    this.#timers.clear(name);
  }

  emit(event: NodeEvent): void {
    if (event.type === 'placed') this.#pending.place(event.id, event.at);
    if (event.type === 'sent' || event.type === 'received') {
      this.#traffic[event.type]++;
      if (event.type === 'sent') this.#traffic.bytes += event.bytes;
      if (!isKept(this.#config.detail, event.frame)) return;
    } else if (event.type === 'durable' && !isKept(this.#config.detail, this.#disk?.fsyncs ?? 0)) return;
    else if (event.type === 'arrived' && this.#config.detail !== 'messages') return;
    this.#parts.events.emit(event);
  }

  reply(id: CommandId, reply: Reply): void {
    this.#replies.push({ id, reply });
  }

  // The following methods run the turns of the replica.

  /** Receives a datagram from the socket. A held node handles probes, and carries for a program. */
  readonly received = (frame: Uint8Array): void => {
    if (this.#probes.received(frame)) return;
    if (this.#carrier !== null) this.#carrier.received(frame);
    else if (this.#replica === null || this.#frames.length >= MAX_QUEUED_FRAMES) this.#lostFrames++;
    else {
      this.#frames.push(frame);
      this.#schedule();
    }
  };

  readonly #schedule = (): void => {
    if (this.#scheduled || this.#stopped) return;
    this.#scheduled = true;
    setImmediate(this.#turn);
  };

  readonly #turn = (): void => {
    this.#scheduled = false;
    const replica = this.#replica;
    if (replica === null || this.#stopped) return;
    if (this.#frames.length > 0) {
      const frames = this.#frames;
      this.#frames = [];
      for (const frame of frames) replica.receive(frame);
    }
    // Timers come after the datagrams, which may move or clear a timer that is due. Replica then drops its firing.
    for (let name = this.#timers.take(); name !== null; name = this.#timers.take())
      replica.deliver({ type: 'timer', name });
    let rounds = 0;
    while (replica.pending && rounds++ < MAX_ROUNDS) replica.turn();
    this.#settle();
    if (this.#isRelieved?.() === true) this.#parts.stop();
    else if (replica.pending) this.#schedule();
  };

  /** Lets the effects of a turn leave. */
  #settle(): void {
    try {
      this.#parts.events.flush();
    } catch (error) {
      this.#parts.fail(error);
      return;
    }
    if (this.#outgoing.length > 0) {
      const outgoing = this.#outgoing;
      this.#outgoing = [];
      for (const { to, frame } of outgoing) this.#shaping.send(to, frame);
    }
    this.#disk?.flush();
    if (this.#replies.length > 0) {
      const replies = this.#replies;
      this.#replies = [];
      for (const { id, reply } of replies) for (const { answer } of this.#pending.take(id)) answer(reply);
    }
  }

  #report(): void {
    const udp = this.#udp?.totals;
    const counters = this.#replica?.counters;
    if (udp === undefined || counters === undefined) return;
    this.emit({
      type: 'traffic',
      ...this.#traffic,
      lost: udp.lost + this.#shaping.lost + this.#lostFrames,
      corrupt: udp.corrupt + counters.corrupt + this.#probes.counters.corrupt,
      foreign: udp.foreign + counters.foreign + this.#probes.counters.foreign,
      oversized: udp.oversized + counters.oversized,
      fsyncs: this.#disk?.fsyncs ?? 0,
    });
    const cpu = process.cpuUsage();
    // The histogram counts the whole interval of its own timer.
    const loopDelayMs = Math.max(0, this.#loopDelay.percentile(99) / 1e6 - LOOP_RESOLUTION_MS);
    this.#loopDelay.reset();
    this.emit({
      type: 'usage',
      cpuUserMs: cpu.user / 1000,
      cpuSystemMs: cpu.system / 1000,
      rssBytes: process.memoryUsage.rss(),
      loopDelayMs,
    });
    this.emit({ type: 'clock', errorMs: this.#clock.errorMs(this.#parts.time.now()) });
    this.#schedule();
  }

  /**
   * Ends in order: there are no more turns, everything handed to the disk becomes durable, and the last totals are
   * written.
   */
  async close(): Promise<void> {
    if (this.#reporter !== null) clearInterval(this.#reporter);
    this.#report();
    this.#haltsInFlush = false;
    this.#stopped = true;
    this.#timers.stop();
    this.#probes.stop();
    this.#shaping.stop();
    if (this.#expiry !== null) clearTimeout(this.#expiry);
    this.#loopDelay.disable();
    this.#udp?.close();
    await this.#disk?.close();
    this.#parts.events.close();
  }
}
