// What a run needs of the cluster that it measures, whether its nodes are processes on loopback, in network namespaces
// or in containers.

import type { Socket } from 'node:net';
import type { Site } from '../../../netem/shaper.ts';
import type { Command, KeyOperation, NodeId, Reconfigure, Status } from '../../../node/contract.ts';
import type { DiskChange, DiskKept } from '../../../node/disk-fault.ts';
import type { Reply } from '../../../node/ports.ts';
import type { LabError } from '../../errors.ts';
import type { ClientEvent, LimitChange, RunEvent } from '../../kinds.ts';
import type { Child } from '../processes/children.ts';

/** What every cluster needs when it opens. */
export type ClusterSetup = {
  /** Where its files go; it exists already. */
  readonly folder: string;
  /** Absolute paths of the modules that nodes load. */
  readonly plugins: readonly string[];
  /** Protects the control API of the nodes. */
  readonly token: string;
  /** The run's time zero on CLOCK_MONOTONIC, as it is known when a node starts. */
  readonly originNs: () => bigint;
  /** To be called when a node ends by itself. */
  readonly died: (error: LabError) => void;
};

/** How the load generator of a cluster is started and reaches the nodes. */
export type LoadSetup = {
  /** Starts it with this configuration file. onLine gets each line of its stdout. */
  readonly start: (configFile: string, onLine: (line: string) => void) => Child;
  /**
   * The IPv4 address that the clients of each region send from, when their links are shaped outside the generator.
   * null: the generator delays requests by itself.
   */
  readonly sources: { readonly [region: string]: string } | null;
  /** What the nodes ask clients for; null: nothing. */
  readonly token: string | null;
  /** Signs requests over UDP; absent: they need no signature, or there are none. */
  readonly secret?: string;
  /** Where the members of a system listen for its own clients. */
  readonly addresses?: { readonly [node: NodeId]: string };
  /** Keeps the keys of the run apart from what a system holds already. Absent: it was empty. */
  readonly keyPrefix?: string;
};

/** The nodes of a run. All are known before the first one starts. */
export interface Cluster {
  readonly load: LoadSetup;
  /** Where links are shaped: at the nodes, and at the load generator where it does not delay by itself. */
  readonly sites: readonly Site[];
  url(node: NodeId): string;
  isUp(node: NodeId): boolean;
  /** Starts a new life of the node, which waits for release(). Resolves when the node answers. */
  start(node: NodeId): Promise<void>;
  /** Tells a node that waits for release() that the run's time zero has moved. */
  moveOrigin(node: NodeId): Promise<void>;
  release(node: NodeId): Promise<void>;
  /** Whether the node has no process, not even a paused one. */
  isDown(node: NodeId): boolean;
  /**
   * Sets what faults do to the disk of a node; null: nothing. A node whose disk fails may end by itself: it is then
   * down, which is no error.
   */
  changeDisk(node: NodeId, change: DiskChange | null): Promise<void>;
  /**
   * kill(), stop(), freeze() and thaw() return the id of the process that they ended, stopped or woke; null: there was
   * none. kept: what the next life finds on the disk.
   */
  kill(node: NodeId, kept: DiskKept): Promise<number | null>;
  /** Resolves when the node stands still in a flush, as /control/halt told it to. */
  inFlush(node: NodeId): Promise<void>;
  /** Lets the node end by itself, and kills it after graceMs. */
  stop(node: NodeId, graceMs: number): Promise<number | null>;
  freeze(node: NodeId): number | null;
  thaw(node: NodeId): number | null;
  /**
   * Limits the memory or the processors of a container. While its memory is limited, a node that ends for want of it is
   * down, which is no error.
   */
  limit(node: NodeId, change: LimitChange): Promise<void>;
  /**
   * Take the network device of a container away, and give it back; they do nothing where that is done already. A new
   * device has no links: the node sends nothing until the function that attach() returns is called.
   */
  detach(node: NodeId): Promise<void>;
  attach(node: NodeId): Promise<() => Promise<void>>;
  status(node: NodeId): Promise<Status | null>;
  /** Asks a node to change the membership. Never rejects: a failure is a reply. */
  reconfigure(node: NodeId, command: Command<Reconfigure>): Promise<Reply>;
  /** Returns the node's answer; undefined: the node does not run, or is paused. */
  control(node: NodeId, path: `/control/${string}`, body: unknown): Promise<unknown>;
  /** Opens what becomes stdin and stdout of a program whose messages the node carries; see node-client.ts. */
  openProgram?(node: NodeId): Promise<Socket>;
  eventFiles(): readonly string[];
  /** It was there before the lab: its links are neither shaped nor measured. */
  readonly isAttached?: true;
  /** Asks a member of a system by its own client, once. */
  submit?(node: NodeId, op: KeyOperation, withinMs: number): Promise<Reply>;
  /** Resolves when a system serves commands, with the leader of the plan where it can be placed. */
  settle?(): Promise<void>;
  /** Kills all members of a system, starts them again, and reads these keys. */
  readBack?(keys: readonly string[], emit: (event: ClientEvent | RunEvent) => void): Promise<void>;
  /** Ends every node; no process is left. */
  close(): Promise<void>;
}
