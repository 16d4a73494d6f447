// The messages of the literal variant. Each has its sender's round and seq. The slot, which the original calls
// "estround", is round · interval + seq. Datagrams are smaller than the original's TCP messages, so a history travels
// in parts. Each part is requested or acknowledged on its own, and only the last one counts.

import type { Command, Json, NodeId } from '../../../contract.ts';
import { form, isCommand, list, readerByType } from '../../../kit/forms.ts';
import { commandOf, fieldsOf, isNatural } from '../../../kit/shape.ts';

export type Instance = { readonly slot: number; readonly command: Command };

type At = { readonly round: number; readonly seq: number };
export type Read = At & { readonly type: 'read'; readonly part: number };
export type History = At & {
  readonly type: 'gather' | 'impose';
  readonly part: number;
  readonly parts: number;
  readonly history: readonly Instance[];
};
export type Ack = At & { readonly type: 'ack'; readonly part: number };
export type Propose = At & { readonly type: 'propose'; readonly command: Command };
export type Commit = At & { readonly type: 'decide' | 'commit' };
export type Message = Read | History | Ack | Propose | Commit;

/** No correct node sends more. */
const MAX_ROUND = 2 ** 30;
const MAX_LIST = 65_536;

function isInstance(value: Json | undefined): boolean {
  const fields = fieldsOf(value);
  return (
    fields !== null &&
    isNatural(fields['slot']) &&
    fields['command'] !== undefined &&
    commandOf(fields['command']) !== null
  );
}

const isPart = form(
  { part: isNatural, parts: isNatural, history: list(isInstance, MAX_LIST) },
  ({ part, parts }) => Number(part) < Number(parts),
);
const hasHeader = form({ round: (round) => isNatural(round) && round < MAX_ROUND, seq: isNatural });

const read = readerByType<Message>({
  read: form({ part: isNatural }),
  ack: form({ part: isNatural }),
  gather: isPart,
  impose: isPart,
  propose: form({ command: isCommand }),
  decide: form({}),
  commit: form({}),
});

/** Returns null if this is no message of YASP. Like the original, it does not check who may send what. */
export function messageFrom(from: NodeId, json: Json, members: readonly NodeId[]): Message | null {
  return members.includes(from) && hasHeader(json) ? read(json) : null;
}
