// What the lab asks of a member of a system, whatever protocol its clients speak. Nothing here repeats a command by
// itself, so that every outcome is the one that was seen.

import type { KeyOperation, NodeId } from '../../../../node/contract.ts';
import type { ClientSpec } from '../../../systems/spec.ts';

/** fail: the command certainly did not happen. unknown: it may have happened, or happen yet. error: why, in words. */
export type Answer =
  | { readonly outcome: 'ok'; readonly value: string | null }
  | {
      readonly outcome: 'fail';
      readonly reason: 'not-leader' | 'no-quorum' | 'busy' | 'malformed';
      readonly error?: string;
    }
  | { readonly outcome: 'unknown'; readonly reason: 'timeout' | 'connection'; readonly error?: string };

/** An operation that the system has not. Planning refuses workloads that need it. */
export function unsupported({ type }: KeyOperation): Answer {
  return { outcome: 'fail', reason: 'malformed', error: `the client has no ${type}` };
}

/** One connection to a member, with one command at a time. */
export interface MemberClient {
  /** Never rejects. */
  submit(op: KeyOperation, withinMs: number): Promise<Answer>;
  close(): void;
}

/** from: the local address to send from; absent: any. token: what a node that carries messages asks for. */
export type Place = {
  readonly id: NodeId;
  readonly address: string;
  readonly from?: string;
  readonly token?: string | null;
};
/** An address may have a port of its own, as `host:port`. */
export function placeOf(address: string, port: number): { readonly host: string; readonly port: number } {
  const [, host = address, own = port] = /^(.*):(\d+)$/.exec(address) ?? [];
  return { host, port: Number(own) };
}

export type Places = ReadonlyMap<NodeId, Place>;

/** What a member says of its cluster. Members are named as the system names them. */
export type View = { readonly self: string; readonly leader: string | null; readonly epoch: number };
export type Views = ReadonlyMap<NodeId, View>;

export type ClientKind<Spec extends ClientSpec = ClientSpec> = {
  open(place: Place, spec: Spec): MemberClient;
  /** The cheapest client, for the closed loop: it carries any number of commands at a time, and connects again. */
  openShared?(place: Place, spec: Spec): MemberClient;
  /** Rejects when the member does not answer. */
  look(place: Place, spec: Spec, withinMs: number): Promise<View>;
  /**
   * Makes what commands need, such as a bucket. May reject while the cluster is young: it is asked again. owned: the
   * lab has started the system, and may change its users too.
   */
  prepare?(places: Places, spec: Spec, owned: boolean): Promise<void>;
  /** Asks the system to let this member lead, which may take a moment. */
  lead?(places: Places, spec: Spec, to: NodeId, views: Views): Promise<void>;
};
