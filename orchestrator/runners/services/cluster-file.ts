// The configuration of the five nodes of docker-compose.yml. It is planned like an experiment, so that options have
// the same defaults and errors. node/host/compose-config.ts adds what differs each time a node starts.

import { assert } from '../../../node/assert.ts';
import type { ClusterFile } from '../../../node/replica-config.ts';
import { BUILTINS, createRegistry, named } from '../../builtins.ts';
import { ExperimentDocument } from '../../experiment/document.ts';
import { experimentOf } from '../../experiment/experiment.ts';
import { makePlans } from '../../experiment/plan.ts';
import { replicaConfigOf } from '../../members.ts';
import { filesBeside } from '../experiment-files.ts';

export const CLUSTER_NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const REQUEST_TIMEOUT_MS = 10_000;
const MAX_PENDING = 10_000;
/** The names of the folders in which release 0.1.0 has left logs. Every later version goes on with them. */
const RUNS: { readonly [protocol: string]: string } = {
  raft: 'raft-a220c555',
  paxos: 'paxos-83c4fbe6',
  stick: 'stick-799b1094',
  yasp: 'yasp-fd1d0ef8',
};

/** Throws a LabError for an unknown protocol. */
export function clusterFile(protocol: string): ClusterFile {
  const registry = createRegistry([BUILTINS]);
  named(registry.protocols, protocol, 'protocol');
  const document = ExperimentDocument.parse(
    `name: compose\nprotocols: [${protocol}]\nnodes: ${CLUSTER_NODES.length}\ndisk: { fsync: real }\n`,
    'command line',
  );
  const [plan] = makePlans(experimentOf(document, registry, filesBeside(document.file)), {
    runner: 'docker',
    supports: new Set(),
    seed: '1',
    leader: 'elected',
  });
  assert(plan?.nodes.length === CLUSTER_NODES.length, 'docker-compose.yml has other nodes');
  const { self: _self, joining: _joining, run: _run, ...seat } = replicaConfigOf(plan, 'n1');
  return {
    version: 1,
    protocol,
    fsyncMs: plan.fsyncMs,
    seat: { ...seat, run: RUNS[protocol] ?? protocol },
    seed: plan.seed,
    detail: 'totals',
    maxPending: MAX_PENDING,
    requestTimeoutMs: REQUEST_TIMEOUT_MS,
  };
}
