// Wraps protocols so that they break a rule of the contract. The protocol itself is not changed, so this works with
// every protocol.

import type { AnyProtocol, Env, Json, Machine, NodeId } from '../node/contract.ts';

export type AnyEnv = Env<Json, Json, Json>;
export type AnyMachine = Machine<Json, Json>;

function around(protocol: AnyProtocol, create: (env: AnyEnv) => AnyMachine): AnyProtocol {
  return { ...protocol, create };
}

/** Returns the same machine with some of its handlers replaced. */
export function wrapped(machine: AnyMachine, handlers: Partial<AnyMachine>): AnyMachine {
  return {
    start: (entries) => machine.start(entries),
    message: (from, message) => machine.message(from, message),
    timer: (name) => machine.timer(name),
    commands: (batch) => machine.commands(batch),
    turn: () => machine.turn?.(),
    status: () => machine.status(),
    ...(machine.routes === undefined ? {} : { routes: machine.routes }),
    ...handlers,
  };
}

/**
 * Breaks a rule of the contract: all messages leave at once, as if entries were durable as soon as they are persisted.
 */
export function answeringBeforeDurable(protocol: AnyProtocol): AnyProtocol {
  return around(protocol, (env) => {
    let entries: Json[] = [];
    const machine = protocol.create({ ...env, persist: (...more: Json[]) => entries.push(...more) }) as AnyMachine;
    return wrapped(machine, {
      turn: () => {
        machine.turn?.();
        env.persist(...entries);
        entries = [];
      },
    });
  });
}

/** Breaks a rule of the contract: this node counts entries that it never persisted. */
export function persistingNothingAt(protocol: AnyProtocol, node: string): AnyProtocol {
  return around(
    protocol,
    (env) => protocol.create(env.self === node ? { ...env, persist: () => undefined } : env) as AnyMachine,
  );
}

/**
 * Breaks the same rule only in the messages to others. The machine is the protocol's own, so that the explorer can read
 * its state.
 */
export function tellingBeforeDurable(protocol: AnyProtocol): AnyProtocol {
  return around(protocol, (env) => {
    const send = env.send.bind(env);
    const sendBeforeDurable = env.sendBeforeDurable.bind(env);
    return protocol.create(
      Object.assign(env, {
        send: (to: NodeId | readonly NodeId[], message: Json) =>
          to === env.self ? send(to, message) : sendBeforeDurable(to, message),
      }),
    ) as AnyMachine;
  });
}
