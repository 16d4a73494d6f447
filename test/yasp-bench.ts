// The surroundings of a single YASP machine, for its unit tests.

import type { Command, Env, Json, Machine } from '../node/contract.ts';
import { DEFAULTS, type Options } from '../node/protocols/yasp/options.ts';
import type { Entry } from '../node/protocols/yasp/safe/messages.ts';

export const command = (number: number): Command => ({ id: `c${number}:1`, op: { type: 'put', key: 'k', value: 'v' } });
export const commands = (count: number): Command[] => Array.from({ length: count }, (_, index) => command(index + 1));

/** One node, with records of everything that it does. It receives the messages that it sends to itself. */
export class Bench {
  sent: string[] = [];
  own: Json[] = [];
  timers = new Map<string, number>();
  rejected: string[] = [];
  committed: string[] = [];
  traced: string[] = [];
  nowMs = 0;

  env(self: string, members: readonly string[], options: Partial<Options>): never {
    const say = (to: string | readonly string[], message: Json) => {
      for (const id of [to].flat())
        if (id === self) this.own.push(message);
        else this.sent.push(`${id} ${JSON.stringify(message)}`);
    };
    const env: Partial<Env<Json, Json, Options>> = {
      self,
      members,
      options: { ...DEFAULTS, timeoutMs: 200, ...options },
      maxMessageBytes: 60_000,
      now: () => this.nowMs,
      random: () => 0,
      place: () => undefined,
      persist: () => undefined,
      send: say,
      sendBeforeDurable: say,
      commit: (value) => {
        this.committed.push(value?.id ?? 'nothing');
      },
      reject: (id, reason) => {
        this.rejected.push(`${id} ${reason}`);
      },
      trace: (_, detail) => {
        this.traced.push(JSON.stringify(detail));
      },
      setTimer: (name, afterMs) => {
        this.timers.set(name, afterMs);
      },
      clearTimer: (name) => {
        this.timers.delete(name);
      },
    };
    return env as never;
  }

  /** Ends a turn, and delivers the machine's messages to itself. */
  turn(machine: Machine<Json, Entry>, self = 'n1'): readonly string[] {
    machine.turn?.();
    for (let message = this.own.shift(); message !== undefined; message = this.own.shift()) {
      machine.message(self, message);
      machine.turn?.();
    }
    return this.sent.splice(0);
  }
}
