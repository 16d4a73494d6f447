// The clients of a run, as a pure machine. The simulator drives it in virtual time, and the load process in real time.
//
// Each session has one open command at a time. Latency counts from the intended time, so that a late generator cannot
// hide a slow server. A retry keeps the id of its command. The outcome is `fail` only when every attempt was certainly
// refused. Whatever else did not end in `ok` by the timeout is `unknown`, and its session is retired.

import type { Command, NodeId, KeyOperation } from '../../node/contract.ts';
import { randomStream } from '../../node/kit/random.ts';
import type { Reply } from '../../node/ports.ts';
import type { ClientEvent, Plan, Workload } from '../kinds.ts';
import { arrivals } from './arrivals.ts';
import { backOffMs } from './back-off.ts';
import { Batches } from './batches.ts';
import type { RequestPorts } from './batches.ts';
import { type Share, WHOLE } from './generators.ts';
import { Route } from './route.ts';

export interface ClientPorts extends RequestPorts {
  emit(event: ClientEvent): void;
  /** As at(), for what hardly ever comes about. Returns the function that calls it off. */
  deadline?(atMs: number, run: () => void): () => void;
}

type Session = {
  readonly id: string;
  readonly region: string;
  readonly operations: Iterator<KeyOperation, never, Reply | null>;
  sequence: number;
  /** The answer to its previous command, on which the workload may base the next one. */
  answered: Reply | null;
};
type Open = {
  readonly session: Session;
  readonly command: Command<KeyOperation>;
  readonly deadlineMs: number;
  attempts: number;
  /** Attempts that are not answered yet. */
  waiting: number;
  /** An attempt was answered `unknown`. */
  uncertain: boolean;
  refusals: number;
  last: NodeId | null;
  refused: (Reply & { outcome: 'fail' }) | null;
  closed: boolean;
  readonly callOff: (() => void)[];
};

export class Sessions {
  readonly #plan: Plan;
  readonly #workload: Workload;
  readonly #ports: ClientPorts;
  readonly #arrivals: Iterator<{ readonly atMs: number; readonly region: string }, void>;
  readonly #free = new Map<string, Session[]>();
  readonly #routes = new Map<string, Route>();
  readonly #batches: Batches;
  readonly #backOff: () => number;
  readonly #endMs: number;
  readonly #share: Share;
  /** Counts arrivals or connections, also those of other generators. */
  #dealt = 0;
  #arrivalsLeft: boolean;
  /** The number of sessions opened so far, which also numbers them. */
  opened = 0;
  /** Sessions that are in use or free, but not retired. */
  alive = 0;
  /** Arrivals that were dropped, because no session was free and no more could be opened. */
  capped = 0;
  /** Commands without a final outcome. */
  outstanding = 0;

  constructor(plan: Plan, workload: Workload, ports: ClientPorts, share = WHOLE) {
    this.#share = share;
    this.#plan = plan;
    this.#workload = workload;
    this.#ports = ports;
    this.#arrivals = arrivals(plan);
    this.#batches = new Batches(plan.load.batch, ports);
    this.#backOff = randomStream(plan.seed, 'load', 'back-off');
    this.#endMs = plan.warmupMs + plan.measureMs;
    this.#arrivalsLeft = plan.load.ratePerSecond !== null;
    for (const { region } of plan.load.clients) {
      this.#free.set(region, []);
      this.#routes.set(
        region,
        new Route(plan, region, (to, state) => ports.emit({ type: 'breaker', region, to, state })),
      );
    }
  }

  /** No command is open, and none will arrive. */
  get finished(): boolean {
    const loopEnded = this.#plan.load.ratePerSecond !== null || this.#ports.now() >= this.#endMs;
    return loopEnded && !this.#arrivalsLeft && this.outstanding === 0;
  }

  /** Begins with the first arrival in an open loop, and with all connections in a closed one. */
  start(): void {
    if (this.#plan.load.ratePerSecond !== null) this.#next();
    else
      for (const { region, count } of this.#plan.load.clients)
        for (let index = 0; index < count; index++)
          if (this.#isOwn()) this.#invoke(this.#openSession(region), this.#ports.now());
  }

  membersAre(members: readonly NodeId[]): void {
    for (const route of this.#routes.values()) route.membersAre(members);
  }

  #isOwn(): boolean {
    return this.#dealt++ % this.#share.count === this.#share.index;
  }

  #next(): void {
    let arrival = this.#arrivals.next();
    while (!this.#isOwn()) arrival = this.#arrivals.next();
    if (arrival.done === true) {
      this.#arrivalsLeft = false;
      return;
    }
    const { atMs, region } = arrival.value;
    this.#ports.at(atMs, () => {
      const hasRoom = this.alive * this.#share.count < this.#plan.load.maxSessions;
      const session = this.#free.get(region)?.pop() ?? (hasRoom ? this.#openSession(region) : null);
      if (session === null) this.capped++;
      else this.#invoke(session, atMs);
      this.#next();
    });
  }

  #openSession(region: string): Session {
    const number = 1 + this.#share.index + this.#share.count * this.opened++;
    this.alive++;
    const random = randomStream(this.#plan.seed, 'load', 'session', number);
    return {
      id: `c${number}`,
      region,
      operations: this.#workload.operations(this.#plan.load.params, number, random),
      sequence: 0,
      answered: null,
    };
  }

  #invoke(session: Session, intendedMs: number): void {
    const command: Command<KeyOperation> = {
      id: `${session.id}:${++session.sequence}`,
      op: session.operations.next(session.answered).value,
    };
    const open: Open = {
      session,
      command,
      deadlineMs: intendedMs + this.#plan.load.timeoutMs,
      attempts: 0,
      waiting: 0,
      uncertain: false,
      refusals: 0,
      last: null,
      refused: null,
      closed: false,
      callOff: [],
    };
    this.outstanding++;
    this.#ports.emit({ type: 'invoke', client: session.id, region: session.region, command, intendedMs });
    this.#unlessClosed(open, open.deadlineMs, () => this.#timeOut(open));
    this.#attempt(open, null);
  }

  /** leader: the node that a refusal named; null: the route chooses. */
  #attempt(open: Open, leader: NodeId | null): void {
    if (open.closed) return;
    const route = this.#route(open);
    const nowMs = this.#ports.now();
    const to = leader !== null && route.allows(leader, nowMs) ? leader : route.choose(open.attempts, open.last, nowMs);
    if (to === null) {
      open.refused ??= { outcome: 'fail', reason: 'busy' };
      this.#attemptLater(open, route.freeAtMs() - nowMs);
      return;
    }
    const number = open.attempts++;
    open.last = to;
    route.sent(to, nowMs);
    open.waiting++;
    let answered = false;
    this.#ports.emit({ type: 'attempt', client: open.session.id, id: open.command.id, to });
    this.#batches.request(open.session.region, to, open.command, (reply) => {
      if (answered) return;
      answered = true;
      open.waiting--;
      this.#answered(open, to, reply, nowMs);
    });
    const retryAtMs = nowMs + this.#plan.load.retryMs;
    if (retryAtMs >= open.deadlineMs) return;
    this.#unlessClosed(open, retryAtMs, () => {
      if (open.closed || answered || open.attempts !== number + 1) return;
      route.answered(to, null, nowMs, this.#ports.now());
      this.#attempt(open, null);
    });
  }

  #unlessClosed(open: Open, atMs: number, run: () => void): void {
    if (this.#ports.deadline === undefined) this.#ports.at(atMs, run);
    else open.callOff.push(this.#ports.deadline(atMs, run));
  }

  #answered(open: Open, from: NodeId, reply: Reply, sentMs: number): void {
    this.#route(open).answered(from, reply, sentMs, this.#ports.now());
    if (open.closed) return;
    if (reply.outcome === 'ok') {
      this.#close(open, reply);
      return;
    }
    if (reply.outcome === 'unknown') {
      // A system does not know the ids of commands: sent again, this one could happen twice.
      if (this.#plan.system !== undefined) {
        this.#close(open, reply);
        return;
      }
      open.uncertain = true;
    } else {
      open.refused = reply;
      if (reply.reason === 'malformed') {
        this.#close(open, reply);
        return;
      }
      if (reply.leader !== undefined) {
        this.#route(open).leaderIs(reply.leader);
        // Only the first such refusal is followed at once, because two nodes may name each other.
        if (open.refusals === 0) {
          open.refusals++;
          this.#attempt(open, reply.leader);
          return;
        }
      }
    }
    this.#attemptLater(open, 0);
  }

  #attemptLater(open: Open, leastMs: number): void {
    const waitMs = Math.max(leastMs, backOffMs(this.#plan.load.backOff, open.refusals++, this.#backOff));
    const attempts = open.attempts;
    this.#ports.emit({ type: 'back-off', client: open.session.id, id: open.command.id, waitMs });
    this.#ports.at(this.#ports.now() + waitMs, () => {
      if (open.attempts === attempts) this.#attempt(open, null);
    });
  }

  #timeOut(open: Open): void {
    if (open.closed) return;
    const certain = !open.uncertain && open.waiting === 0 && open.refused !== null;
    this.#close(open, certain && open.refused !== null ? open.refused : { outcome: 'unknown', reason: 'timeout' });
  }

  #close(open: Open, reply: Reply): void {
    const { session } = open;
    open.closed = true;
    for (const callOff of open.callOff) callOff();
    session.answered = reply;
    this.outstanding--;
    this.#ports.emit({ type: 'reply', client: session.id, id: open.command.id, reply });
    const retired = reply.outcome === 'unknown';
    if (retired) this.alive--;
    if (this.#plan.load.ratePerSecond !== null) {
      if (!retired) this.#free.get(session.region)?.push(session);
    } else if (this.#ports.now() < this.#endMs) {
      this.#invoke(retired ? this.#openSession(session.region) : session, this.#ports.now());
    }
  }

  #route(open: Open): Route {
    return this.#routes.get(open.session.region) as Route;
  }
}
