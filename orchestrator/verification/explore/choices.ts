// The choices of an exploration, as data that can be saved and repeated by conversation.ts.

import type { CommandId, Json, NodeId } from '../../../node/contract.ts';
import type { LocalStates } from './local-states.ts';
import type { Move } from './successors.ts';

/**
 * flush: number of the flush in which the crash happens, counted from 0 since the input. keep: how many of the pending
 * writes survive.
 */
export type CrashPoint = { readonly flush: number; readonly keep: number };

/** disk: whether the disk falls behind from here on. crash: a crash during the processing of the input. */
type How = { readonly disk?: 'slow'; readonly crash?: CrashPoint };

export type Sent = { readonly from: NodeId; readonly message: Json };

export type Choice = { readonly node: NodeId } & (
  | ({ readonly do: 'deliver' } & Sent & How)
  /** Several messages in one turn. */
  | ({ readonly do: 'together'; readonly messages: readonly Sent[] } & How)
  | ({ readonly do: 'fire'; readonly timer: string } & How)
  | ({ readonly do: 'submit'; readonly command: CommandId } & How)
  | { readonly do: 'flush'; readonly crash?: CrashPoint }
  | { readonly do: 'restart'; readonly keep: number }
  /** A crash that empties the disk, and a restart. */
  | { readonly do: 'wipe' }
);

export function choiceOf(move: Move, locals: LocalStates): Choice {
  const node = locals.setting.nodes[move.node] ?? '';
  const how: How = {
    ...(move.how === 'slow' ? { disk: 'slow' } : {}),
    ...(move.how === 'crash' ? { crash: { flush: move.crash.flush, keep: move.crash.keep } } : {}),
  };
  if (move.how === 'wipe') return { node, do: 'wipe' };
  const input = locals.inputs[move.input];
  if (input === undefined) return { node, do: 'restart', keep: how.crash?.keep ?? 0 };
  switch (input.type) {
    case 'message':
      return { node, do: 'deliver', from: input.from, message: JSON.parse(input.text) as Json, ...how };
    case 'messages': {
      const messages = input.messages.map(({ from, text }) => ({ from, message: JSON.parse(text) as Json }));
      return { node, do: 'together', messages, ...how };
    }
    case 'timer':
      return { node, do: 'fire', timer: input.name, ...how };
    case 'command':
      return { node, do: 'submit', command: input.command.id, ...how };
    case 'flush':
      return { node, do: 'flush', ...(how.crash === undefined ? {} : { crash: how.crash }) };
  }
}
