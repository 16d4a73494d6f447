// The interface between a replica and its surroundings: the ports that it acts through, the events that it reports and
// the replies that its clients receive.

import type { Command, CommandId, Json, NodeId, Position, Status } from './contract.ts';
import type { Bytes, Parcel } from './wire.ts';

/** An 'unknown' command may or may not have happened; checks must allow for both. */
export type Reply =
  | { readonly outcome: 'ok'; readonly value: string | null; readonly at: Position }
  | {
      readonly outcome: 'fail';
      readonly reason: 'not-leader' | 'no-quorum' | 'busy' | 'malformed';
      readonly leader?: NodeId | undefined;
    }
  | {
      readonly outcome: 'unknown';
      readonly reason: 'timeout' | 'connection';
      /** What the client should know, in words. */
      readonly error?: string;
    };

/** An event as the replica reports it. The envelope (LabEvent) adds time, node, life and sequence number. */
export type NodeEvent =
  /**
   * A command arrived, from a client of this node or forwarded by another node. Reported for each copy, and kept only
   * with the detail 'messages'.
   */
  | { readonly type: 'arrived'; readonly id: CommandId; readonly from?: NodeId | undefined }
  | { readonly type: 'placed'; readonly id: CommandId; readonly at: Position }
  | { readonly type: 'rejected'; readonly id: CommandId; readonly reason: string; readonly leader?: NodeId | undefined }
  /**
   * The state machine was replaced by a snapshot, from another node or from its own disk, that covers all slots up to
   * this one.
   */
  | { readonly type: 'restored'; readonly at: Position }
  | {
      readonly type: 'committed';
      readonly command: Command | null;
      readonly at: Position;
      readonly value: string | null;
    }
  /** Reported only when the role, leader, epoch or configuration changes. */
  | { readonly type: 'status'; readonly status: Status }
  /**
   * `frame` is the sender's frame number. `message` is the name of the message (message-name.ts); for frames of the
   * driver itself it is their kind.
   */
  | {
      readonly type: 'sent';
      readonly peer: NodeId;
      readonly peerLife: number;
      readonly frame: number;
      readonly bytes: number;
      readonly message?: string;
    }
  | {
      readonly type: 'received';
      readonly peer: NodeId;
      readonly peerLife: number;
      readonly frame: number;
      readonly bytes: number;
    }
  | { readonly type: 'durable'; readonly entries: number; readonly bytes: number; readonly tookMs: number }
  /** Totals of this life, reported every second and at the end. */
  | {
      readonly type: 'traffic';
      readonly sent: number;
      readonly received: number;
      readonly lost: number;
      readonly corrupt: number;
      readonly foreign: number;
      readonly oversized: number;
      readonly bytes: number;
      readonly fsyncs: number;
    }
  /** Totals of this life, reported every second and at the end. */
  | {
      readonly type: 'usage';
      readonly cpuUserMs: number;
      readonly cpuSystemMs: number;
      readonly rssBytes: number;
      readonly loopDelayMs: number;
    }
  | { readonly type: 'clock'; readonly errorMs: number }
  | { readonly type: 'trace'; readonly name: string; readonly detail?: Json | undefined };

/** The length of a log's entries as JSON texts: of those that its last replacement wrote, and of those since then. */
export type LogSize = { readonly replaced: number; readonly since: number };

/** What a replica needs from its surroundings. Implemented by sim/node.ts and node/host/host.ts. */
export interface Ports {
  now(): number;
  wallClock(): number;
  random(): number;
  send(to: NodeId, frame: Uint8Array): void;
  /** Takes the place of send() where the receiver is in the same process and may share the message. */
  readonly hand?: ((to: NodeId, parcel: Parcel) => void) | undefined;
  /**
   * Appends entries, as JSON texts, with group commit. durable() is called in order, once they survive any crash. It
   * must never re-enter Replica: it queues.
   */
  append(entries: readonly string[], durable: () => void): void;
  /** Replaces the whole log, all or nothing. */
  replace(entries: readonly string[], durable: () => void): void;
  /**
   * Replaces what was handed over before this call, in the background. The entries become text there, so they must not
   * change. A crash leaves the old log or the new one. There is one compaction at a time. done() receives the length of
   * the texts, or null if a replacement has overtaken it; the rule of durable() holds for it too.
   */
  compact(entries: readonly Json[], done: (size: number | null) => void): void;
  setTimer(name: string, afterMs: number): void;
  setAlarm(name: string, wallClockMs: number): void;
  clearTimer(name: string): void;
  emit(event: NodeEvent): void;
  /** Replies to a client of this node. */
  reply(id: CommandId, reply: Reply): void;
  readonly bytes: Bytes;
}
