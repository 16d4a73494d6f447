// Yet Another Simple Paxos (YASP). Nodes lead rounds in turn: the leader of a round is node number round mod N. A
// leader first reads what a quorum has accepted and imposes it again, then it proposes new values.
//
// A process has four processors, as in the original document: message handler (machine.ts), consensus handler, leader
// handler and follower handler. What a processor waits for is a field, and has a timer. The variant `safe` keeps every
// claim. `literal` is the original algorithm, which can fork. docs/protocols/yasp.md lists the differences.

import { type Json, protocol } from '../contract.ts';
import { LiteralMachine } from './yasp/literal/machine.ts';
import { claims, DEFAULTS, expected, leadership, type Options, resolve } from './yasp/options.ts';
import { SafeMachine } from './yasp/safe/machine.ts';
import type { Entry } from './yasp/safe/messages.ts';

export const yasp = protocol<Json, Entry, Options>({
  name: 'yasp',
  summary:
    'Yet Another Simple Paxos: leaders in turn, each reads and imposes before it proposes; variant: safe | ' +
    'literal (can fork)',
  defaults: DEFAULTS,
  create: (env) => (env.options.variant === 'literal' ? new LiteralMachine(env) : new SafeMachine(env)),
  claims,
  resolve,
  leadership,
  survivesLostDisk: ({ variant }) => variant === 'safe',
  expected,
  advice: () => [{ options: { interval: 0 }, because: 'a leader that stays until it fails' }],
  blocking: false,
  immutableMessages: true,
});
