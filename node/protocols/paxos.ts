// Multi-decree Paxos, after Lamport's "Paxos Made Simple" and Howard's "Distributed consensus revised" (flexible
// quorums). The roles are in paxos/proposer.ts, acceptor.ts and learner.ts, and paxos/process.ts combines them.
// docs/protocols/paxos.md lists the differences from these texts.

import { type Json, protocol } from '../contract.ts';
import { advice, election } from './paxos/advice.ts';
import { expected } from './paxos/expected-latency.ts';
import type { Entry } from './paxos/messages.ts';
import { DEFAULTS, leadership, type Options, resolve, survivesLostDisk } from './paxos/options.ts';
import { Process } from './paxos/process.ts';

export const paxos = protocol<Json, Entry, Options>({
  name: 'paxos',
  summary:
    'Multi-Paxos with flexible quorums; leader: stable | roundRobin | fixed:<node> | any (every node proposes; ' +
    'writers in several places duel)',
  defaults: DEFAULTS,
  create: (env) => new Process(env),
  resolve,
  leadership,
  expected,
  election,
  advice,
  reconfigurable: true,
  survivesLostDisk,
  longestPeriodMs: ({ timeoutMs }) => (timeoutMs === 'auto' ? 300 : timeoutMs[1]),
  blocking: false,
  immutableMessages: true,
});
