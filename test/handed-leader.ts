// A toy whose leader hands over at once, to test what the lab builds around that. The leader alone decides: its crash
// or a lost message is the end.

import { protocol } from '../node/contract.ts';
import type { Command, Env, Machine, NodeId, Position, Status } from '../node/contract.ts';

type Message =
  | { readonly decided: Command; readonly at: Position }
  | { readonly lead: number; readonly after: number }
  | { readonly leads: number };

class Toy implements Machine<Message, never> {
  readonly env: Env<Message, never, { readonly stubborn: boolean }>;
  leader: NodeId | null;
  epoch = 1;
  slot = 0;

  constructor(env: Env<Message, never, { readonly stubborn: boolean }>) {
    this.env = env;
    this.leader = env.joining ? null : (env.members[0] ?? null);
  }

  start(): void {}
  timer(): void {}

  commands(batch: readonly Command[]): void {
    const { env, leader } = this;
    for (const command of batch) {
      if (leader === env.self) this.decide(command);
      else env.reject(command.id, 'not-leader', ...(leader === null ? [] : [leader]));
    }
  }

  transferLeadership(to: NodeId | null): void {
    const next = to ?? this.others()[0];
    if (next === undefined || this.env.options.stubborn) return;
    this.leader = null;
    this.env.send(next, { lead: this.epoch + 1, after: this.slot });
  }

  message(from: NodeId, message: Message): void {
    if ('decided' in message) this.learn(message.decided, message.at);
    else if ('lead' in message) {
      this.leader = this.env.self;
      this.epoch = message.lead;
      this.slot = message.after;
      this.env.send(this.others(), { leads: this.epoch });
    } else {
      this.leader = from;
      this.epoch = message.leads;
    }
  }

  status(): Status {
    const { leader, epoch, slot } = this;
    return {
      role: leader === this.env.self ? 'leader' : 'follower',
      leader,
      epoch,
      lastSlot: slot,
      commitSlot: slot,
      configurations: [{ slot: 0, members: this.env.members }],
    };
  }

  private decide(decided: Command): void {
    const at = { epoch: this.epoch, slot: this.slot + 1 };
    this.learn(decided, at);
    this.env.send(this.others(), { decided, at });
  }

  private learn(command: Command, at: Position): void {
    this.slot = at.slot;
    this.env.commit(command, at);
  }

  private others(): readonly NodeId[] {
    return this.env.members.filter((id) => id !== this.env.self);
  }
}

export const handedLeader = protocol<Message, never, { readonly stubborn: boolean }>({
  name: 'handed',
  summary: 'a leader that decides alone, and hands over on demand',
  defaults: { stubborn: false },
  claims: () => [],
  transfersLeadership: true,
  create: (env) => new Toy(env),
});
