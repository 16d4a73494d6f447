// STICK, the Simple Time Interval Consensus Kludge. Time is divided into rounds, a hash chooses the leader of each
// round, and a round yields at most one consensus. There is no election and no failure detector. Three variants:
//
//   literal   as the original document describes it; it can fork                            stick/literal.ts
//   report    repaired, with as many messages: nodes report to the leader of a new round    stick/report.ts
//   ack       repaired, with one more message delay: the Consensus is acknowledged          stick/ack.ts
//
// The repaired variants share all other parts (stick/server.ts). Each entry of a consensus has its own slot, and its
// epoch is the round. docs/protocols/stick.md lists the differences from the original.

import { type Json, protocol } from '../contract.ts';
import type { Consensus } from './stick/chain.ts';
import { advice, expected } from './stick/latency.ts';
import { Literal } from './stick/literal.ts';
import { batchBytesOf, DEFAULTS, type Options, resolve, timesOf } from './stick/options.ts';
import { Server } from './stick/server.ts';
import { messageBytesFor } from './stick/sizing.ts';
import type { DiskEntry } from './stick/state.ts';

export const stick = protocol<Json, Consensus | DiskEntry, Options>({
  name: 'stick',
  summary:
    'rounds by the clock, a new leader each round by a hash; variant report and ack keep what they confirm, ' +
    'literal (as its document is written) can fork',
  defaults: DEFAULTS,
  create: (env) => (env.options.variant === 'literal' ? new Literal(env) : new Server(env)),
  // The repaired variants do not claim one leader per epoch: while members change, two nodes may lead one round.
  claims: ({ variant }) =>
    variant === 'literal'
      ? ['validity', 'one-leader-per-epoch']
      : ['agreement', 'validity', 'linearizability', 'durability'],
  leadership: () => 'rotating',
  survivesLostDisk: ({ variant }) => variant !== 'literal',
  reconfigurable: ({ variant }) => variant !== 'literal',
  epochsRiseWithSlot: true,
  longestPeriodMs: (options) => timesOf(options).roundMs,
  tick: (options) => ({ name: 'round', periodMs: timesOf(options).roundMs }),
  messageBytes: (options) => messageBytesFor(batchBytesOf(options)),
  resolve,
  expected,
  advice,
  blocking: false,
  immutableMessages: true,
});
