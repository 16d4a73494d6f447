// How long a protocol with randomized timeouts (Raft, dissertation §3.4 and §9.6) takes to elect a new leader after a
// crash. A closed form holds where timeouts are long compared with delays. Elsewhere votes split and candidates
// overtake each other, so a seeded Monte Carlo simulation gives the answer. All logs are equal, as in an idle cluster,
// and no message is lost.

import { assert } from '../../../node/assert.ts';
import { EventQueue } from '../../../node/kit/event-queue.ts';
import { majorityOf } from '../../../node/kit/quorum.ts';
import { exponential, randomStream } from '../../../node/kit/random.ts';

/** A constant, or uniformly drawn from a range for each message or election. */
export type Draw = number | readonly [number, number];

export type ElectionOptions = {
  /** Members of the configuration, of which a majority elects. */
  readonly servers: number;
  /** Members that are up, numbered from 0 to live − 1. The crashed leader has the number `live`. */
  readonly live: number;
  /** Range from which timeouts are drawn. */
  readonly timeoutMs: readonly [number, number];
  /** One-way delay of each message, possibly by sender and receiver. */
  readonly oneWayMs: Draw | ((from: number, to: number) => Draw);
  /** Whether a node asks before it campaigns. Nodes that heard from a leader within the shortest timeout refuse. */
  readonly preVote: boolean;
  /** Whether nodes refuse until their own timeout has expired, as in CCF. The closed form does not cover that. */
  readonly sticky?: boolean;
  /** How long it takes until the vote of a candidate, and that of a voter, is durable. */
  readonly candidateWaitMs: number;
  readonly voterWaitMs: number;
  /** How old the leader's last message to all nodes was when it crashed. */
  readonly ageMs: Draw;
  /** Commands also make the leader send to all nodes, at random times. Absent in an idle cluster. */
  readonly commandsPerSecond?: number | null;
  /** Votes needed, including the candidate's own. Absent: a majority. */
  readonly votes?: number;
  /** Whether each candidate has ballot numbers of its own, of which a higher one takes votes from a lower one. */
  readonly ballots?: boolean;
};

/** ms: from the crash until `winner` knows that it leads. terms: how many terms began; 1 without a split vote. */
export type Election = { readonly ms: number; readonly winner: number; readonly terms: number };

/** Votes hardly ever split where timeouts are this many times as long as the one-way delay. */
const CLEAR_OF_DELAYS = 20;
/** Limit on the events of one election. */
const MOST_EVENTS = 20_000;

/**
 * Mean in ms without split votes: T·(1 + 1/(s + 1)) − A + 3 L (+ 2 L with pre-vote) + both waits, for timeouts in [T, 2
 * T]. null where the formula does not hold: below T = 20 L, and where every remaining vote is needed, because every
 * second candidate then splits them (with 3 of 5 servers it is still off by 8 % at T = 50 L). Elsewhere it is within 3
 * %, and within 1.5 % from T = 40 L on.
 */
export function closedFormMs(options: ElectionOptions): number | null {
  const {
    servers,
    live,
    timeoutMs: [least, most],
    oneWayMs,
    preVote,
    candidateWaitMs,
    voterWaitMs,
    ageMs,
    votes,
    commandsPerSecond,
    ballots,
  } = options;
  if (
    typeof oneWayMs === 'function' ||
    least < CLEAR_OF_DELAYS * meanOf(oneWayMs) ||
    live <= (votes ?? majorityOf(servers)) ||
    ballots === true ||
    options.sticky === true
  )
    return null;
  const firstMs = least + (most - least) / (live + 1);
  return (
    firstMs -
    meanAgeMs(ageMs, commandsPerSecond ?? null) +
    (preVote ? 5 : 3) * meanOf(oneWayMs) +
    candidateWaitMs +
    voterWaitMs
  );
}

/**
 * Mean age of the last message: a heartbeat, which is at most as old as the range allows, or a command if that came
 * later.
 */
function meanAgeMs(draw: Draw, commandsPerSecond: number | null): number {
  if (commandsPerSecond === null || typeof draw === 'number' || draw[0] !== 0) return meanOf(draw);
  const [, most] = draw;
  const rate = commandsPerSecond / 1000;
  return 1 / rate - (1 - Math.exp(-rate * most)) / (rate * rate * most);
}

function meanOf(draw: Draw): number {
  return typeof draw === 'number' ? draw : (draw[0] + draw[1]) / 2;
}

/**
 * One election for each trial; the same seed gives the same ones. null stands for an election that did not end, as
 * happens with timeouts far below a round trip. A 99.9th percentile needs at least 10,000 trials.
 */
export function elections(options: ElectionOptions, trials: number, seed: string): readonly (Election | null)[] {
  const {
    servers,
    live,
    timeoutMs: [least, most],
    votes = majorityOf(servers),
  } = options;
  assert(live >= votes && live <= servers, `${live} of ${servers} servers elect nobody, or are too many`);
  assert(least > 0 && most > least, `[${least}, ${most}] is no range of timeouts`);
  const random = randomStream(seed, 'elections');
  return Array.from({ length: trials }, () => new Trial(options, random).run());
}

type Role = 'follower' | 'pre-candidate' | 'candidate';
type Server = {
  role: Role;
  term: number;
  votedFor: number | null;
  heardMs: number;
  sinceMs: number;
  timeoutMs: number;
  readonly votes: Set<number>;
};

class Trial {
  readonly #options: ElectionOptions;
  readonly #random: () => number;
  readonly #votes: number;
  readonly #servers: readonly Server[];
  readonly #agenda = new EventQueue();
  #nowMs = 0;
  #terms = 0;
  #highest = 0;
  #winner: number | null = null;

  constructor(options: ElectionOptions, random: () => number) {
    this.#options = options;
    this.#random = random;
    this.#votes = options.votes ?? majorityOf(options.servers);
    const { commandsPerSecond = null } = options;
    const ageMs = Math.min(
      this.#draw(options.ageMs),
      commandsPerSecond === null ? Infinity : exponential(random, 1000 / commandsPerSecond),
    );
    this.#servers = Array.from({ length: options.live }, (_, index) => {
      const heardMs = this.#delay(options.live, index) - ageMs;
      return {
        role: 'follower',
        term: 0,
        votedFor: null,
        heardMs,
        sinceMs: heardMs,
        timeoutMs: this.#draw(options.timeoutMs),
        votes: new Set(),
      };
    });
  }

  run(): Election | null {
    for (const self of this.#servers.keys()) this.#watch(self);
    for (let event = 0; event < MOST_EVENTS && this.#winner === null; event++) {
      this.#nowMs = this.#agenda.nextMs;
      this.#agenda.pop()?.();
    }
    return this.#winner === null ? null : { ms: this.#nowMs, winner: this.#winner, terms: this.#terms };
  }

  #draw(draw: Draw): number {
    return typeof draw === 'number' ? draw : draw[0] + this.#random() * (draw[1] - draw[0]);
  }

  #delay(from: number, to: number): number {
    const { oneWayMs } = this.#options;
    return this.#draw(typeof oneWayMs === 'function' ? oneWayMs(from, to) : oneWayMs);
  }

  #send(from: number, to: number, afterMs: number, arrive: () => void): void {
    this.#agenda.push(this.#nowMs + afterMs + this.#delay(from, to), arrive);
  }

  #others(self: number): readonly number[] {
    return [...this.#servers.keys()].filter((other) => other !== self);
  }

  /** The timer is never moved: when it fires too early, it waits for the rest of the time. */
  #watch(self: number): void {
    const server = this.#server(self);
    const dueMs = server.sinceMs + server.timeoutMs;
    this.#agenda.push(dueMs, () => {
      if (server.sinceMs + server.timeoutMs <= this.#nowMs) this.#expire(self);
      this.#watch(self);
    });
  }

  #server(index: number): Server {
    return this.#servers[index] as Server;
  }

  #begin(self: number, role: Role): Server {
    const server = this.#server(self);
    server.role = role;
    server.votes.clear();
    server.sinceMs = this.#nowMs;
    server.timeoutMs = this.#draw(this.#options.timeoutMs);
    return server;
  }

  #expire(self: number): void {
    if (!this.#options.preVote) {
      this.#campaign(self);
      return;
    }
    const server = this.#begin(self, 'pre-candidate');
    const term = server.term + 1;
    for (const other of this.#others(self)) {
      this.#send(self, other, 0, () => {
        const asked = this.#server(other);
        const isFollowing = this.#options.sticky === true && asked.role === 'follower' && asked.term === 0;
        const granted = !isFollowing && term > asked.term && this.#nowMs - asked.heardMs >= this.#options.timeoutMs[0];
        const { term: itsTerm } = asked;
        this.#send(other, self, 0, () => {
          if (!granted) this.#observe(self, itsTerm);
          else if (server.role === 'pre-candidate' && server.term + 1 === term && this.#counts(server, other))
            this.#campaign(self);
        });
      });
    }
    if (this.#counts(server, self)) this.#campaign(self);
  }

  #campaign(self: number): void {
    const server = this.#begin(self, 'candidate');
    const { live, ballots } = this.#options;
    const term = ballots === true ? (Math.floor(server.term / live) + 1) * live + self : server.term + 1;
    server.term = term;
    if (term > this.#highest) this.#terms++;
    this.#highest = Math.max(this.#highest, term);
    server.votedFor = self;
    const { candidateWaitMs } = this.#options;
    const counted = (voter: number) => {
      if (server.role === 'candidate' && server.term === term && this.#counts(server, voter)) this.#winner ??= self;
    };
    this.#agenda.push(this.#nowMs + candidateWaitMs, () => counted(self));
    for (const other of this.#others(self))
      this.#send(self, other, candidateWaitMs, () => this.#vote(self, other, term, counted));
  }

  #vote(candidate: number, voter: number, term: number, counted: (voter: number) => void): void {
    const server = this.#server(voter);
    this.#observe(voter, term);
    const granted = term === server.term && (server.votedFor === null || server.votedFor === candidate);
    if (granted) {
      server.votedFor = candidate;
      server.sinceMs = this.#nowMs;
    }
    const { term: itsTerm } = server;
    this.#send(voter, candidate, granted ? this.#options.voterWaitMs : 0, () => {
      if (granted) counted(voter);
      else this.#observe(candidate, itsTerm);
    });
  }

  /** Whoever learns of a higher term becomes a follower in it. */
  #observe(self: number, term: number): void {
    const server = this.#server(self);
    if (term <= server.term) return;
    server.term = term;
    server.votedFor = null;
    server.role = 'follower';
  }

  #counts({ votes }: Server, voter: number): boolean {
    votes.add(voter);
    return votes.size === this.#votes;
  }
}
