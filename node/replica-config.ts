// The configuration of a replica when it starts: its place in the cluster and, on a real host, its sockets and files.

import type { ClockSpec } from './clock.ts';
import type { Json, NodeId } from './contract.ts';
import type { DiskKept } from './disk-fault.ts';
import type { Losses } from './parity.ts';

export type ReplicaConfig = {
  readonly self: NodeId;
  readonly members: readonly NodeId[];
  readonly joining: boolean;
  /** Logical addresses, which are the same on every runner. */
  readonly addresses: { readonly [id: NodeId]: string };
  readonly options: Json;
  readonly maxMessageBytes: number;
  /** The size of the largest datagram, header included. */
  readonly frameBytes: number;
  /** The losses that parity frames make up for. Other links get none. */
  readonly parity?: Losses;
  readonly atFollower: 'forward' | 'redirect';
  /** false: as in earlier versions, only its client repeats a forwarded command. */
  readonly resendsForwards?: false;
  readonly run: string;
  /** Counts the starts of this node, from 1. */
  readonly life: number;
  /** The log is compacted when it has grown by so much, and by half, since the last time. */
  readonly compactAfterBytes?: number;
  /** Whether earlier lives wrote to a disk that is empty now. The host finds out. */
  readonly diskLost?: boolean;
};

/** By default, shorter logs are not worth a compaction. */
export const COMPACT_AFTER_BYTES = 1 << 20;

/** Which of the events 'sent', 'received' and 'durable' are kept. */
export type Detail = 'messages' | 'sampled' | 'totals';

const SAMPLE_EVERY = 16;

/**
 * Whether an event with this number is kept. Frames are numbered by their sender, so that the samples of what was sent
 * and of what was received match.
 */
export function isKept(detail: Detail, number: number): boolean {
  return detail === 'messages' || (detail === 'sampled' && number % SAMPLE_EVERY === 0);
}

/** The whole configuration of a node process (node/host/main.ts), as a JSON file named on its command line. */
export type HostConfig = {
  /** The part that the replica itself reads. */
  readonly seat: ReplicaConfig;
  readonly protocol: string;
  /**
   * Absolute paths of modules to import, in this order, before `protocol` is looked up. Their default exports may add
   * protocols.
   */
  readonly plugins: readonly string[];
  readonly seed: string;
  /** The UDP sockets of all members, this node included. */
  readonly sockets: { readonly [id: NodeId]: { readonly host: string; readonly port: number } };
  /**
   * `names` are accepted in the Host header besides the host, any IP address and localhost. `path` is a UNIX socket for
   * the same service; only this user can open it, and it can be reached from another network namespace.
   */
  readonly http: {
    readonly host: string;
    readonly port: number;
    readonly names?: readonly string[];
    readonly path?: string;
  };
  /** The bearer token for /control/*. If http is not on loopback, everything but GET /status needs it. */
  readonly token: string;
  /**
   * The secret that signs every frame. Null leaves frames unsigned, which is refused if a socket is not on loopback.
   */
  readonly secret: string | null;
  readonly dataDir: string;
  /**
   * The log file grows by this much at a time. The default is so large that a flush hardly ever changes the file's
   * size.
   */
  readonly logGrowthBytes?: number;
  /** What the crash before this life left of the log in dataDir; 'keep' after any other end. */
  readonly diskKept: DiskKept;
  /** An NDJSON file with one line per event. All lives of the node append to it. */
  readonly eventsFile: string;
  /**
   * The reading of every wall clock of the run at originNs; from there on they follow CLOCK_MONOTONIC. 'real': they are
   * the machine's own, which goes on while the machine sleeps.
   */
  readonly epochMs: number | 'real';
  /** The host's CLOCK_MONOTONIC at time zero of the run: nanoseconds in decimal digits. */
  readonly originNs: string;
  readonly clock: ClockSpec;
  /** The least duration of a flush in ms, or 'real' for whatever fdatasync takes. */
  readonly fsyncMs: number | 'real';
  readonly detail: Detail;
  /** The most commands that may wait for a reply. Beyond it clients get 503 with Retry-After. */
  readonly maxPending: number;
  readonly requestTimeoutMs: number;
  /** If true, the machine starts only after POST /control/go. */
  readonly held: boolean;
};

/** The configuration that all nodes and lives of a long-running cluster share (docker-compose.yml). */
export type ClusterFile = Pick<
  HostConfig,
  'protocol' | 'seed' | 'fsyncMs' | 'detail' | 'maxPending' | 'requestTimeoutMs'
> & {
  readonly version: 1;
  readonly seat: Omit<ReplicaConfig, 'self' | 'life' | 'joining'>;
};
