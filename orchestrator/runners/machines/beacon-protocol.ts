// How an agent and its beacon talk: JSON lines with one question or answer each.

import type { Sample } from './alignment.ts';

export type Port = { readonly kind: 'tcp' | 'udp'; readonly port: number };
export type Target = Port & { readonly host: string };
/** isUsual: the default route leaves by it. */
export type Interface = { readonly address: string; readonly mtu: number; readonly isUsual: boolean };

/** The question and the answer of each. */
export type BeaconCalls = {
  /** The IPv4 interfaces of its network, without loopback and Docker's own. */
  interfaces: [null, readonly Interface[]];
  /** Answers at these ports in place of earlier ones, to those who know the secret. Returns which were free. */
  listen: [{ readonly host: string; readonly ports: readonly Port[]; readonly secret: string }, readonly boolean[]];
  /** The shortest round trip to each in ms; null: it did not answer in time. */
  probe: [{ readonly targets: readonly Target[]; readonly withinMs: number }, readonly (number | null)[]];
  /** Tells a sample of the clocks now, and then about each second. false: that beacon does not answer. */
  align: [Target, boolean];
};

export type BeaconQuestion<Name extends keyof BeaconCalls = keyof BeaconCalls> = {
  readonly name: Name;
  readonly question: BeaconCalls[Name][0];
};
export type BeaconLine = { readonly id: number; readonly answer: unknown } | { readonly sample: Sample };
