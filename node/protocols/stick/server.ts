// A server of the repaired variants. It keeps no state of its own, and says which part hears what. The variants differ
// in `voting` alone. A part knows only the parts that are made before it.

import type { Command, Json, Machine, NodeId, Status } from '../../contract.ts';
import { Ack } from './ack.ts';
import { CatchUp } from './catch-up.ts';
import { Entries } from './entries.ts';
import { Membership } from './membership.ts';
import { parse, type Received } from './messages.ts';
import { Report } from './report.ts';
import { Rounds } from './rounds.ts';
import { type DiskEntry, State, type StickEnv } from './state.ts';

/** How the ProtoConsensus of a round is decided. */
interface Voting {
  /** The last round in which it has told the leader that it is there. Without that, the server says `hello`. */
  readonly reported?: number;
  /** Sees each message first: whoever sent it may complete the majority that a round waits for. */
  notePresence(from: NodeId, message: Received): void;
  message(from: NodeId, message: Received): void;
  turn(): void;
  onRoundEntered?(): void;
  forgetBefore?(round: number): void;
}

export class Server implements Machine<Json, DiskEntry> {
  readonly env: StickEnv;
  readonly state: State;
  readonly rounds: Rounds;
  readonly catchUp: CatchUp;
  readonly membership: Membership;
  readonly entries: Entries;
  readonly voting: Voting;

  constructor(env: StickEnv) {
    this.env = env;
    this.state = new State(env);
    this.rounds = new Rounds(this);
    this.catchUp = new CatchUp(this);
    this.membership = new Membership(this);
    this.entries = new Entries(this);
    this.voting = env.options.variant === 'ack' ? new Ack(this) : new Report(this);
  }

  start(entries: readonly DiskEntry[]): void {
    this.state.restore(entries);
    this.tick();
  }

  message(from: NodeId, json: Json): void {
    const message = parse(json);
    this.entries.noteMessage(from);
    if (message?.type === 'hello') this.rounds.noteHeard(from, message.body.round);
    else if (message !== null) this.voting.notePresence(from, message);
    this.tick();
    if (message !== null) this.#handle(from, message);
  }

  #handle(from: NodeId, message: Received): void {
    switch (message.type) {
      case 'hello':
        this.membership.noteHello(from, message.body);
        return this.catchUp.learnDecided(from, message.body.confirmed);
      case 'ping':
        return this.rounds.sendHello([from]);
      case 'forward':
        return this.entries.forwarded(message.body);
      case 'fetch':
        return this.catchUp.answerFetch(from, message.body);
      case 'catchup':
        return this.catchUp.receiveCatchup(from, message.body);
      case 'snapshot':
        return this.catchUp.receiveSnapshot(from, message.body);
      case 'parts':
        return this.catchUp.answerParts(from, message.body);
      default:
        return this.voting.message(from, message);
    }
  }

  timer(name: string): void {
    this.tick();
    if (name === 'hello') this.rounds.sendHello();
    else this.rounds.alarm(name);
  }

  commands(batch: readonly Command[]): void {
    this.tick();
    this.entries.submit(batch);
  }

  turn(): void {
    if (this.membership.checked.size > 0) this.entries.submit(this.membership.takeApproved());
    this.catchUp.adoptOrphans();
    this.voting.turn();
  }

  compact(): void {
    this.catchUp.compact();
  }

  status(): Status {
    const { env } = this;
    const { leader, round } = this.rounds;
    const { commitSlot } = this.state;
    const configurations = this.state.inForce.map(({ slot, members }) => ({ slot, members }));
    return {
      role: !this.state.hasVote ? 'recovering' : leader === env.self ? 'leader' : 'follower',
      leader,
      epoch: round,
      lastSlot: this.state.chain.slots,
      commitSlot,
      configurations,
    };
  }

  /** Called at every input. */
  tick(): void {
    const isNew = this.rounds.advance();
    const { clockRound } = this.rounds;
    if (isNew) {
      this.catchUp.onClockRound();
      this.voting.forgetBefore?.(clockRound);
      this.membership.onClockRound();
      this.entries.onClockRound();
    }
    if (this.rounds.enter()) this.voting.onRoundEntered?.();
    if (isNew && (this.voting.reported ?? 0) !== clockRound) this.rounds.sendHello();
  }
}
