// What a run conducts: a cluster on this machine, or one that is spread over several.

import type { LabEvent, Plan } from '../../kinds.ts';
import type { Cluster, ClusterSetup } from '../cluster/cluster.ts';
import type { Stage } from './stage.ts';

type Lifecycle = 'start' | 'moveOrigin' | 'release' | 'close';
type Questions = 'load' | 'url' | 'isUp' | 'status' | 'control' | 'reconfigure' | 'eventFiles' | 'isAttached';

export type ConductedCluster = Pick<Cluster, Lifecycle | Questions> & {
  readonly [Name in 'settle' | 'readBack']?: Cluster[Name] | undefined;
};

/** Its processes write their events elsewhere, by other clocks. The files are here once it is closed. */
export interface SpreadCluster extends ConductedCluster {
  readonly stage: Stage;
  /** How far the clock of the run has got ahead of this machine's since time zero. */
  readonly driftMs: number;
  /** Has events for live sinks arrive, and returns their files. */
  follow(): readonly string[];
  writtenKeys(): Promise<readonly string[]>;
  /** The events of these files and of the lab as one stream, by one clock. */
  align(files: readonly string[], own: readonly LabEvent[]): Iterable<LabEvent>;
}

/** How a runner makes the cluster of one run. */
export type ClusterSource = {
  /** Absolute paths of the modules that the nodes and the load process load. */
  readonly plugins: readonly string[];
  readonly open: (plan: Plan, setup: ClusterSetup) => Promise<Cluster | SpreadCluster>;
};
