// What a simulated node needs from the world, and the events that it reports.

import type { AnyProtocol, NodeId } from '../node/contract.ts';
import type { NodeEvent } from '../node/ports.ts';
import type { Detail } from '../node/replica-config.ts';
import type { Bytes, Parcel } from '../node/wire.ts';
import type { CpuCosts } from './processor.ts';
import type { TriggerPoint } from './trigger-points.ts';

/** atMs is true time since the start of the simulation. */
export type WorldEvent = {
  readonly atMs: number;
  readonly node: NodeId;
  readonly life: number;
  readonly sequence: number;
} & NodeEvent;

export type NodePorts = {
  readonly protocol: AnyProtocol;
  readonly seed: string;
  readonly fsyncMs: number;
  readonly turnMs: number;
  readonly cpu: CpuCosts | undefined;
  readonly requestTimeoutMs: number;
  readonly detail: Detail;
  readonly bytes: Bytes;
  now(): number;
  at(atMs: number, run: () => void): void;
  /** Returns false if the link lost the frame. */
  transmit(from: NodeId, to: NodeId, frame: Uint8Array | Parcel): boolean;
  /** Asks the world to call turn() at the end of this instant. */
  wake(node: { turn(): void }): void;
  emit(event: WorldEvent): void;
  /** Reports a trigger point. A fault may crash the node during this call; then nothing more leaves that life. */
  triggered(node: NodeId, point: TriggerPoint): void;
};
