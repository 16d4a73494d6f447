// The list of protocols. An entry here is all that a protocol needs for the runners, the conformance suite, the checks
// and the report.

import type { AnyProtocol } from './contract.ts';

/** Each protocol is imported on demand, because a node runs only one. */
const REGISTERED: { readonly [name: string]: () => Promise<AnyProtocol> } = {
  raft: async () => (await import('./protocols/raft.ts')).raft,
  paxos: async () => (await import('./protocols/paxos.ts')).paxos,
  stick: async () => (await import('./protocols/stick.ts')).stick,
  yasp: async () => (await import('./protocols/yasp.ts')).yasp,
  ccf: async () => (await import('./protocols/ccf.ts')).ccf,
};

export const PROTOCOL_NAMES: readonly string[] = Object.keys(REGISTERED);

/** These have changed since gate baselines had no `model`. A protocol that you add does not belong here. */
export const REWORKED: readonly string[] = ['raft', 'paxos', 'stick', 'yasp', 'ccf'];

/** Returns null if no protocol has this name. */
export async function importProtocol(name: string): Promise<AnyProtocol | null> {
  return Object.hasOwn(REGISTERED, name) ? ((await REGISTERED[name]?.()) ?? null) : null;
}
