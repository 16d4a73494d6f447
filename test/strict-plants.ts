// Errors that experiments/strict has to notice. They are planted around the machine of a protocol, by the contract
// alone, so that they do not depend on how it is written.

import type { AnyProtocol, Json, NodeId } from '../node/contract.ts';
import { type AnyEnv, type AnyMachine, wrapped } from './tamper.ts';

/** The protocol with some methods of its machine replaced, and of the environment that this sees. */
function around(
  protocol: AnyProtocol,
  changed: (machine: AnyMachine, env: AnyEnv) => Partial<AnyMachine>,
  seen: (env: AnyEnv) => AnyEnv = (env) => env,
): AnyProtocol {
  return {
    ...protocol,
    create: (env: AnyEnv) => {
      const machine = protocol.create(seen(env)) as AnyMachine;
      return wrapped(machine, changed(machine, env));
    },
  };
}

/** Two nodes are taken for a majority, or all nodes have to answer. */
export const withQuorums = (
  protocol: AnyProtocol,
  quorums: { readonly q1: number; readonly q2: number },
): AnyProtocol => ({
  ...protocol,
  resolve: (options, facts) => ({
    options: { ...protocol.resolve?.(options, facts).options, ...quorums },
    problems: [],
  }),
});

/** A candidate begins an epoch before it asks, though the protocol says otherwise. */
export const withoutPreVote = (protocol: AnyProtocol): AnyProtocol => ({
  ...protocol,
  defaults: { ...protocol.defaults, preVote: false },
  election: (options, facts) => {
    const election = protocol.election?.(options, facts) ?? null;
    return election === null ? null : { ...election, preVote: true };
  },
});

export const nobodyCampaigns = (protocol: AnyProtocol): AnyProtocol =>
  around(protocol, (machine, env) => ({
    timer(name) {
      const { leader } = machine.status();
      if (leader === null || leader === env.self) machine.timer(name);
    },
  }));

/** A leader answers reads from its own state, without asking anybody, until it hears of the next one. */
export const leaderReadsAlone = (protocol: AnyProtocol): AnyProtocol =>
  around(protocol, (machine, env) => {
    let leads = false;
    return {
      commands(batch) {
        const { leader, commitSlot } = machine.status();
        leads = leader === env.self || (leads && leader === null);
        const isAlone = ({ op }: (typeof batch)[number]) => leads && op.type === 'get';
        for (const command of batch.filter(isAlone)) env.serve(command, commitSlot);
        machine.commands(batch.filter((command) => !isAlone(command)));
      },
    };
  });

export const staysOutWithoutDisk = (protocol: AnyProtocol): AnyProtocol =>
  around(protocol, (_machine, env) => (env.diskLost === true ? { message: () => undefined } : {}));

/** Messages are numbered, and a peer whose numbers do not follow each other is never listened to again. */
export const takesLinksForPerfect = (protocol: AnyProtocol): AnyProtocol =>
  around(
    protocol,
    (machine, env) => {
      const next = new Map<NodeId, number>();
      return {
        message(from, numbered) {
          const { count, message } = numbered as { readonly count: number; readonly message: Json };
          const isNext = from === env.self || count === (next.get(from) ?? count);
          next.set(from, isNext ? count + 1 : -1);
          if (isNext) machine.message(from, message);
        },
      };
    },
    (env) => {
      const sent = new Map<NodeId, number>();
      const numbered =
        (send: (to: NodeId, message: Json) => void) => (to: NodeId | readonly NodeId[], message: Json) => {
          for (const id of [to].flat()) {
            const count = (sent.get(id) ?? 0) + 1;
            sent.set(id, count);
            send(id, { count, message });
          }
        };
      return {
        ...env,
        send: numbered((to, message) => env.send(to, message)),
        sendBeforeDurable: numbered((to, message) => env.sendBeforeDurable(to, message)),
      };
    },
  );
