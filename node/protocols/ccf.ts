// The consensus of Microsoft's Confidential Consortium Framework, a Raft whose entries are committed by signatures over
// a Merkle tree. The state machine is in ccf/consensus.ts; docs/protocols/ccf.md tells what differs from Raft.

import { type Json, protocol } from '../contract.ts';
import { CcfNode } from './ccf/machine.ts';
import { DEFAULTS, election, expected, type Options, resolve, tick, timeOf } from './ccf/options.ts';

export const ccf = protocol<Json, never, Options>({
  name: 'ccf',
  summary: "Microsoft CCF's Raft: commands are committed by signatures, and nodes never restart",
  defaults: DEFAULTS,
  create: (env) => new CcfNode(env),
  resolve,
  expected,
  election,
  tick,
  longestPeriodMs: (options) =>
    Math.max(timeOf(options, 'consensus.election_timeout'), timeOf(options, 'ledger_signatures.delay')),
  epochsRiseWithSlot: true,
  restartable: false,
  reconfigurable: true,
  transfersLeadership: true,
  blocking: false,
  immutableMessages: true,
});
