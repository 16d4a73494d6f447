// Every protocol passes experiments/strict, but for what is known, and each of its experiments notices an error that is
// planted for it.

import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { AnyProtocol } from '../node/contract.ts';
import { paxos } from '../node/protocols/paxos.ts';
import { raft } from '../node/protocols/raft.ts';
import { stick } from '../node/protocols/stick.ts';
import { BUILTINS, createRegistry } from '../orchestrator/builtins.ts';
import { ExperimentDocument } from '../orchestrator/experiment/document.ts';
import { experimentOf } from '../orchestrator/experiment/experiment.ts';
import { makePlans } from '../orchestrator/experiment/plan.ts';
import { isViolation, judge } from '../orchestrator/judge.ts';
import type { Plan } from '../orchestrator/kinds.ts';
import { outcomeOf } from '../orchestrator/report/terminal/set-table.ts';
import { NODE_BYTES } from '../orchestrator/runners/bytes.ts';
import { createSimulator } from '../orchestrator/simulate.ts';
import { sampleOf } from './sample.ts';
import {
  leaderReadsAlone,
  nobodyCampaigns,
  staysOutWithoutDisk,
  takesLinksForPerfect,
  withoutPreVote,
  withQuorums,
} from './strict-plants.ts';

const folder = join(import.meta.dirname, '../experiments/strict');
const PROTOCOLS = ['raft', 'paxos', 'stick', 'yasp'];
/** A throttled processor needs a container. */
const names = globSync('*.yaml', { cwd: folder })
  .map((file) => file.replace('.yaml', ''))
  .filter((name) => name !== 'overload-processor')
  .sort();

/** What was violated or missed, as lines; none: it passed. */
async function broken(name: string, protocol: AnyProtocol, bytes = NODE_BYTES): Promise<readonly string[]> {
  const registry = createRegistry([{ ...BUILTINS, protocols: [protocol] }]);
  const simulator = createSimulator(bytes, () => Promise.resolve(), registry);
  const document = ExperimentDocument.parse(readFileSync(join(folder, `${name}.yaml`), 'utf8'), name);
  const experiment = experimentOf(document.with(['protocols'], [protocol.name], 'test'), registry);
  const [plan] = makePlans(experiment, { runner: 'sim', supports: simulator.supports });
  const [workload] = registry.workloads.filter((each) => each.name === plan?.load.workload);
  if (plan === undefined || workload === undefined) throw new Error('no plan');
  const judgement = judge(plan, { protocol, workload, checks: registry.checks });
  const emit: Parameters<typeof simulator.run>[1]['emit'] = (event) => judgement.observe(event);
  await simulator.run(plan satisfies Plan, { folder: '', stop: { requested: false }, progress: () => undefined, emit });
  const summary = judgement.finish(false);
  const lines = [
    ...summary.verdicts.filter(isViolation).map(({ check }) => check),
    ...summary.missed,
    ...summary.invalid,
  ];
  expect(outcomeOf([summary]) === 'ok').toBe(lines.length === 0);
  return lines;
}

const cases = PROTOCOLS.flatMap((protocol) => names.map((name) => ({ name, protocol })));

test.each(sampleOf(6, cases))('$protocol passes $name', async ({ name, protocol }) => {
  const [found] = BUILTINS.protocols.filter((each) => each.name === protocol);
  expect(await broken(name, found as AnyProtocol)).toEqual([]);
});

const PLANTED: readonly (readonly [experiment: string, error: string, protocol: AnyProtocol, noticed: RegExp])[] = [
  ['partition-halves', 'two nodes of four decide', withQuorums(paxos, { q1: 2, q2: 2 }), /agreement|outage is/],
  ['partition-minority', 'two nodes of five decide', withQuorums(paxos, { q1: 2, q2: 2 }), /agreement/],
  ['partition-bridge', 'whoever wants to lead does', withQuorums(paxos, { q1: 1, q2: 2 }), /agreement/],
  ['partition-leader', 'the leader reads alone', leaderReadsAlone(raft), /linearizability/],
  ['partition-one-way', 'the leader reads alone', leaderReadsAlone(raft), /linearizability/],
  ['partition-flapping', 'a connection is never opened again', takesLinksForPerfect(raft), /behind/],
  ['partition-follower', 'there is no PreVote', withoutPreVote(raft), /epochs is/],
  ['partition-link', 'there is no PreVote', withoutPreVote(raft), /epochs is/],
  ['unresponsive-paused', 'nobody campaigns', nobodyCampaigns(raft), /outage/],
  ['unresponsive-killed', 'nobody campaigns', nobodyCampaigns(raft), /outage/],
  ['unresponsive-lost-disk', 'a node without its disk stays out', staysOutWithoutDisk(raft), /behind/],
  ['overload-link', 'all nodes have to answer', withQuorums(paxos, { q1: 3, q2: 5 }), /fault\.max/],
  ['overload-disk', 'all nodes have to answer', withQuorums(paxos, { q1: 3, q2: 5 }), /outage|fault\.max/],
  ['corruption-duplicates', 'links are taken for perfect', takesLinksForPerfect(raft), /outage/],
  ['corruption-reordering', 'links are taken for perfect', takesLinksForPerfect(raft), /outage/],
];

describe('an error that is planted is noticed', () => {
  test.each(sampleOf(5, PLANTED))('by %s: %s', async (name, _error, protocol, noticed) => {
    expect((await broken(name, protocol)).join('\n')).toMatch(noticed);
  });

  test('by corruption-bits: the checksum covers only the begin of a datagram', async () => {
    const crc32 = (bytes: Uint8Array) => NODE_BYTES.crc32(bytes.subarray(0, 40));
    expect(await broken('corruption-bits', raft, { ...NODE_BYTES, crc32 })).toContain('integrity');
  });

  test('by overload-clients: a round carries little more than the usual load', async () => {
    const cramped = { ...stick, defaults: { ...stick.defaults, batchBytes: 300 } };
    expect((await broken('overload-clients', cramped)).join()).toContain('recovered');
  });

  test('by some experiment for each one', () => {
    expect(names.filter((name) => !PLANTED.some(([experiment]) => experiment === name))).toEqual([
      'corruption-bits',
      'overload-clients',
    ]);
  });
});
