// Commands that wait for a reply at this node, from its own clients or forwarded by other nodes.
//
// The reply is `fail` only where the command certainly did not happen, also not by an earlier request that has timed
// out. What stands in a log may be committed by a later leader, and a forwarded command may have been duplicated on the
// way, so their outcome is unknown until they are applied.

import type { Command, CommandId, Json, NodeId } from './contract.ts';
import { Forwards } from './forwards.ts';
import { type Fields, fieldsOf, isNatural } from './kit/shape.ts';
import { splitId } from './kv.ts';
import type { Answer } from './kv.ts';
import type { Outbox } from './outbox.ts';
import type { Ports, Reply } from './ports.ts';
import type { ReplicaConfig } from './replica-config.ts';

type Waiting = {
  readonly command: Command;
  /** The nodes that forwarded it; null stands for a client of this node. */
  readonly origins: Set<NodeId | null>;
  /**
   * The leader that it was forwarded to, or: 'parked' until a leader is known, 'returning' to the machine because this
   * node has become the leader.
   */
  at: NodeId | 'machine' | 'parked' | 'returning';
  /** It stands in a log or has left this node, and may happen whatever this node decides. */
  mayHappen: boolean;
};

const MAX_WAITING = 20_000;
/** Clients retry soon after a timeout, so the latest are enough. */
const MAX_UNSETTLED = 100_000;
const UNKNOWN: Reply = { outcome: 'unknown', reason: 'timeout' };
const FORGOTTEN: Reply = {
  ...UNKNOWN,
  error: 'the answers of this session are forgotten, because many others were used since; go on under a new name',
};

export class Clients {
  readonly #config: ReplicaConfig;
  readonly #ports: Ports;
  readonly #outbox: Outbox;
  readonly #forwards: Forwards;
  readonly #waiting = new Map<CommandId, Waiting>();
  /** Commands that may still happen, though nobody waits for them here. */
  readonly #unsettled = new Set<CommandId>();

  constructor(config: ReplicaConfig, ports: Ports, outbox: Outbox) {
    this.#config = config;
    this.#ports = ports;
    this.#outbox = outbox;
    this.#forwards = new Forwards(ports, (to, command) => outbox.sendOwn(to, 'command', { again: command }));
  }

  /** Resends forwarded commands that are overdue. */
  timer(): void {
    this.#forwards.timer();
  }

  /** Whether the machine already has the command that this node has forwarded. */
  hasForwarded(id: CommandId, origin: NodeId): boolean {
    return this.#waiting.get(id)?.origins.has(origin) === true;
  }

  /** Returns whether the machine is to receive the command. A retry is passed on too: the first copy may be lost. */
  open(command: Command, origin: NodeId | null): boolean {
    const waiting = this.#waiting.get(command.id);
    if (waiting === undefined) {
      const mayHappen = this.mayHappen(command.id);
      if (!this.#hasRoom()) {
        this.#tell(origin, command.id, mayHappen ? UNKNOWN : { outcome: 'fail', reason: 'busy' });
        return false;
      }
      this.#waiting.set(command.id, {
        command,
        origins: new Set([origin]),
        at: 'machine',
        mayHappen,
      });
      return true;
    }
    waiting.origins.add(origin);
    if (waiting.at === 'returning') waiting.at = 'machine';
    // Only a client's own retry is passed on. Otherwise two nodes that take each other for the leader would send
    // a command back and forth for ever.
    else if (origin === null && waiting.at !== 'machine' && waiting.at !== 'parked') this.#forward(waiting, waiting.at);
    return waiting.at === 'machine';
  }

  /** Rejects a command that no node can carry out. */
  refuse(id: CommandId, origin: NodeId | null): void {
    this.#tell(origin, id, { outcome: 'fail', reason: 'malformed' });
  }

  /** No client of this node waits for it any longer. */
  forget(id: CommandId): void {
    const waiting = this.#waiting.get(id);
    if (waiting === undefined) return;
    waiting.origins.delete(null);
    this.#forwards.cancel(id);
    if (waiting.origins.size > 0) return;
    this.#waiting.delete(id);
    if (waiting.mayHappen || waiting.at !== 'parked') this.#remember(id);
  }

  /** Whether the command may happen, though its client was not told so. */
  mayHappen(id: CommandId): boolean {
    return this.#unsettled.has(id) || this.#waiting.get(id)?.mayHappen === true;
  }

  /** Whether the outcome of this command matters here. */
  knows(id: CommandId): boolean {
    return this.#waiting.has(id) || this.#unsettled.has(id);
  }

  placed(id: CommandId): void {
    const waiting = this.#waiting.get(id);
    if (waiting !== undefined) waiting.mayHappen = true;
  }

  applied(id: CommandId, answer: Answer | 'forgotten'): void {
    const waiting = this.#waiting.get(id);
    if (waiting !== undefined) this.#answer(waiting, replyOf(id, answer));
    this.#unsettled.delete(id);
  }

  /** A state was installed. Answers what it has applied, and returns the commands that still wait for the machine. */
  restored(answerTo: (id: CommandId) => Answer | 'forgotten' | undefined): readonly Command[] {
    for (const id of [...this.#waiting.keys(), ...this.#unsettled]) {
      const answer = answerTo(id);
      if (answer !== undefined) this.applied(id, answer);
    }
    return [...this.#waiting.values()].filter(({ at }) => at === 'machine').map(({ command }) => command);
  }

  served(id: CommandId, reply: Reply): void {
    const waiting = this.#waiting.get(id);
    if (waiting !== undefined) this.#answer(waiting, reply);
  }

  rejected(id: CommandId, reason: 'not-leader' | 'no-quorum' | 'busy' | 'malformed', leader: NodeId | undefined): void {
    const waiting = this.#waiting.get(id);
    if (waiting === undefined) return;
    const own = waiting.origins.has(null);
    if (own && reason === 'not-leader' && this.#config.atFollower === 'forward' && leader !== this.#config.self) {
      if (leader === undefined) waiting.at = 'parked';
      else this.#forward(waiting, leader);
      return;
    }
    const certain = !waiting.mayHappen && waiting.origins.size === 1 && own;
    this.#answer(waiting, certain ? { outcome: 'fail', reason, leader } : UNKNOWN);
  }

  /**
   * Forwards to the new leader what waits for one. Returns the commands that this node must handle, being that leader.
   */
  leaderChanged(leader: NodeId): readonly Command[] {
    const own: Command[] = [];
    for (const waiting of this.#waiting.values()) {
      if (waiting.at === 'machine' || waiting.at === 'returning' || waiting.at === leader) continue;
      if (leader === this.#config.self) {
        waiting.at = 'returning';
        this.#forwards.cancel(waiting.command.id);
        own.push(waiting.command);
      } else this.#forward(waiting, leader);
    }
    return own;
  }

  /** Handles the leader's reply to a command that was forwarded to it. */
  replyArrived(body: Json): void {
    const id = fieldsOf(body)?.['id'];
    const reply = fieldsOf(fieldsOf(body)?.['reply']);
    const waiting = typeof id === 'string' ? this.#waiting.get(id) : undefined;
    if (waiting === undefined) return;
    if (reply !== null && (isOk(reply) || reply['outcome'] === 'unknown'))
      this.#answer(waiting, reply as unknown as Reply);
  }

  /** Replies to a client that repeats an applied command, and to all others that still wait for it here. */
  answerApplied(id: CommandId, origin: NodeId | null, answer: Answer | 'forgotten'): void {
    if (this.#waiting.get(id)?.origins.has(origin) !== true) this.#tell(origin, id, replyOf(id, answer));
    this.applied(id, answer);
  }

  #forward(waiting: Waiting, leader: NodeId): void {
    waiting.at = leader;
    waiting.mayHappen = true;
    this.#outbox.sendOwn(leader, 'command', waiting.command);
    if (waiting.origins.has(null) && this.#config.resendsForwards !== false)
      this.#forwards.sent(leader, waiting.command);
  }

  /**
   * Makes room for one more command. The oldest one may go if only other nodes wait for it: its entry may be lost, so
   * that nothing settles it, and if it is applied, they answer their clients themselves.
   */
  #hasRoom(): boolean {
    if (this.#waiting.size < MAX_WAITING) return true;
    const [oldest] = this.#waiting.values();
    return oldest?.origins.has(null) === false && this.#waiting.delete(oldest.command.id);
  }

  #remember(id: CommandId): void {
    this.#unsettled.add(id);
    const [oldest] = this.#unsettled;
    if (this.#unsettled.size > MAX_UNSETTLED && oldest !== undefined) this.#unsettled.delete(oldest);
  }

  #answer(waiting: Waiting, reply: Reply): void {
    this.#waiting.delete(waiting.command.id);
    if (reply.outcome === 'ok') this.#forwards.answered(waiting.command.id);
    else this.#forwards.cancel(waiting.command.id);
    if (reply.outcome === 'unknown') this.#remember(waiting.command.id);
    for (const origin of waiting.origins) this.#tell(origin, waiting.command.id, reply);
  }

  #tell(origin: NodeId | null, id: CommandId, reply: Reply): void {
    if (origin === null) this.#ports.reply(id, reply);
    else this.#outbox.sendOwn(origin, 'reply', { id, reply });
  }
}

function isOk({ outcome, value, at }: Fields): boolean {
  const { epoch, slot } = fieldsOf(at) ?? {};
  return (
    outcome === 'ok' && (value === null || typeof value === 'string') && typeof epoch === 'number' && isNatural(slot)
  );
}

/** A session keeps only its latest reply: if a later command of the session was applied, the outcome is unknown. */
function replyOf(id: CommandId, answer: Answer | 'forgotten'): Reply {
  if (answer === 'forgotten') return FORGOTTEN;
  const { session, sequence } = splitId(id) ?? {};
  if (sequence === answer.sequence) return { outcome: 'ok', value: answer.value, at: answer.at };
  return {
    outcome: 'unknown',
    reason: 'timeout',
    error:
      `the numbers of a session rise, and ${session}:${answer.sequence} was answered already: ${id} is not applied ` +
      `now; go on with ${session}:${answer.sequence + 1}`,
  };
}
