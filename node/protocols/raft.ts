// Raft, as in Ongaro and Ousterhout's extended paper (2014). PreVote, CheckQuorum and writing to the leader's disk in
// parallel with replication come from Ongaro's dissertation (§9.6, §6.2, §10.2.1). The state machine is in
// raft/server.ts; docs/protocols/raft.md lists the differences from the paper.

import { type Json, protocol } from '../contract.ts';
import type { DiskEntry } from './raft/messages.ts';
import { advice, DEFAULTS, election, expected, readsDiffer, resolve, timeoutMsOf } from './raft/options.ts';
import type { Options } from './raft/options.ts';
import { Server } from './raft/server.ts';

export const raft = protocol<Json, DiskEntry, Options>({
  name: 'raft',
  summary: 'a strong leader, elected by randomized timeouts, replicates one log',
  defaults: DEFAULTS,
  create: (env) => new Server(env),
  resolve,
  expected,
  readsDiffer,
  election,
  advice,
  longestPeriodMs: (options) => timeoutMsOf(options)[1],
  epochsRiseWithSlot: true,
  survivesLostDisk: true,
  reconfigurable: true,
  learners: true,
  transfersLeadership: true,
  blocking: false,
  immutableMessages: true,
});
