// What a lab asks of the agent of one machine among several, beside what it asks of any agent.

import type { LinkCounters } from '../../../netem/shaper.ts';
import type { Command, NodeId, Reconfigure, Status } from '../../../node/contract.ts';
import type { DiskKept } from '../../../node/disk-fault.ts';
import type { Reply } from '../../../node/ports.ts';
import type { ErrorCode } from '../../errors.ts';
import type { ResolvedAction } from '../../faults/targets.ts';
import type { RunEvent } from '../../kinds.ts';
import type { LoadSetup } from '../cluster/cluster.ts';
import type { Layout } from '../docker/layout.ts';
import type { ContainerSpec } from '../docker/specs.ts';
import type { LoadConfig } from '../load/config.ts';
import type { Exit } from '../processes/children.ts';
import type { Sample } from './alignment.ts';
import type { BeaconQuestion } from './beacon-protocol.ts';

export type Program = 'load' | 'observer';
/** originMs: the run's time zero on the clock that times the run. */
export type PartOrder = { readonly layout: Layout; readonly token: string; readonly originMs: number };
/** eventFiles: below the folder of the run, for each of its nodes. */
export type OpenedPart = {
  readonly load: Omit<LoadSetup, 'start'>;
  readonly eventFiles: { readonly [node: NodeId]: string };
};

/** What the agent tells as it happens. Times are those of its machine's monotonic clock. */
export type MachineNote =
  | { readonly type: 'sample'; readonly sample: Sample }
  | { readonly type: 'busy'; readonly atMs: number; readonly busyPct: number }
  | { readonly type: 'event'; readonly atMs: number; readonly event: RunEvent }
  /** originMs: the run's time zero as the processes of this machine know it. */
  | { readonly type: 'origin'; readonly originMs: number }
  | { readonly type: 'nodes'; readonly up: readonly NodeId[]; readonly reachable: readonly NodeId[] }
  | { readonly type: 'line'; readonly program: Program; readonly line: string }
  | { readonly type: 'failed'; readonly code: ErrorCode; readonly message: string; readonly hint: string };

/** The question and the answer of each call. */
export type MachineCalls = {
  /** Its monotonic clock in ms. */
  now: [null, number];
  takenSubnets: [null, readonly string[]];
  startBeacon: [ContainerSpec['network'], void];
  askBeacon: [BeaconQuestion, unknown];
  stopBeacon: [null, void];
};

/** The same for the part of a run that it holds. Most are those of Cluster and Stage. */
export type PartCalls = {
  start: [NodeId, void];
  kill: [{ readonly node: NodeId; readonly kept: DiskKept }, void];
  moveOrigin: [{ readonly node: NodeId | null; readonly originMs: number }, void];
  /** Waits for time zero. */
  release: [NodeId, void];
  status: [NodeId, Status | null];
  saw: [{ readonly node: NodeId; readonly status: Status | null }, void];
  control: [{ readonly node: NodeId; readonly path: `/control/${string}`; readonly body: unknown }, unknown];
  reconfigure: [{ readonly node: NodeId; readonly command: Command<Reconfigure> }, Reply];
  applyLinks: [null, void];
  counters: [null, readonly LinkCounters[] | null];
  /** Waits for this time of the run. */
  perform: [{ readonly action: ResolvedAction; readonly atMs: number }, void];
  haltInFlush: [NodeId, boolean];
  changeLinks: [null, void];
  endFaults: [null, void];
  /** Answers when the program has ended. The load generator has a configuration. */
  runProgram: [LoadConfig | null, Exit & { readonly lastError: string }];
  /** null: ends its input. */
  tellProgram: [{ readonly program: Program; readonly line: string | null }, void];
  killProgram: [Program, void];
  follow: [null, void];
  writtenKeys: [null, readonly string[]];
  close: [null, void];
};

export type Answering<Calls extends { [Name in keyof Calls]: [unknown, unknown] }> = {
  readonly [Name in keyof Calls]: (question: Calls[Name][0]) => Promise<Calls[Name][1]> | Calls[Name][1];
};
