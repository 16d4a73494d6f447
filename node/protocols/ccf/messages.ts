// The messages of CCF's nodes. `term` is the sender's view.
//
//   appendEntries          primary → backups     the entries after `prevIndex` up to `index`, all of one view
//   held                   backup → primary      an appendEntries has arrived after a gap, and waits (streams.ts)
//   requestPreVote         candidate → nodes     would you vote for me in the next view?
//   requestVote            candidate → nodes     vote for me in this one
//   proposeRequestVote     primary → its successor
//   join                   pending node → all    asks to become a member
//   removable              primary → a node that has left: nobody needs you any more
//   …Response              the answer to each of them

import type { Command, NodeId } from '../../contract.ts';
import {
  areMembers,
  form,
  isBoolean,
  isCommand,
  isText,
  list,
  optional,
  orNull,
  readerByType,
} from '../../kit/forms.ts';
import { type Fields, isNatural, membersOf } from '../../kit/shape.ts';

/** The root of the Merkle tree over all entries before this one, signed by the primary. */
export type Signature = {
  readonly node: NodeId;
  readonly key: string;
  readonly root: string;
  readonly signature: string;
};
/** Only an entry with a signature can be committed, and everything before it with it. */
export type Entry = {
  readonly term: number;
  readonly command: Command | null;
  /** A reconfiguration: these are the members from now on. */
  readonly nodes?: readonly NodeId[];
  /** These nodes have retired, and the others know. */
  readonly retired?: readonly NodeId[];
  readonly signature?: Signature;
};

export type AppendEntries = {
  readonly type: 'appendEntries';
  readonly term: number;
  readonly prevIndex: number;
  readonly prevTerm: number;
  readonly index: number;
  readonly termOfIndex: number;
  readonly leaderCommit: number;
};
/** After a refusal, `term` and `index` name the latest entry that may match. */
export type AppendEntriesResponse = {
  readonly type: 'appendEntriesResponse';
  readonly term: number;
  readonly index: number;
  readonly success: boolean;
};
export type RequestVote = {
  readonly type: 'requestVote' | 'requestPreVote';
  readonly term: number;
  readonly lastCommittable: number;
  readonly termOfLastCommittable: number;
};
export type RequestVoteResponse = {
  readonly type: 'requestVoteResponse' | 'requestPreVoteResponse';
  readonly term: number;
  readonly voteGranted: boolean;
};
export type ProposeRequestVote = { readonly type: 'proposeRequestVote'; readonly term: number };
export type ConsensusMessage =
  | AppendEntries
  | AppendEntriesResponse
  | RequestVote
  | RequestVoteResponse
  | ProposeRequestVote;
export type Join =
  | { readonly type: 'join' }
  | { readonly type: 'removable' }
  | { readonly type: 'joinResponse'; readonly status: 'PENDING' | 'TRUSTED' };
/** As it travels: the host adds the entries when the message leaves. */
export type FullAppendEntries = AppendEntries & { readonly entries: readonly Entry[] };
/** `prevIndex` and `index` are those of the message, and `lastIndex` is where the sender's ledger ends. */
export type Held = {
  readonly type: 'held';
  readonly term: number;
  readonly prevIndex: number;
  readonly index: number;
  readonly lastIndex: number;
};
export type Message = FullAppendEntries | Exclude<ConsensusMessage, AppendEntries> | Held | Join;

const isEntry = form({
  command: orNull(isCommand),
  nodes: optional(areMembers),
  retired: optional((value) => membersOf(value) !== null),
  signature: optional(form({ node: isText, key: isText, root: isText, signature: isText })),
});
const hasEntries = form({ prevIndex: isNatural, index: isNatural, termOfIndex: isNatural, entries: list(isEntry) });
const isRequest = form({ term: isNatural, lastCommittable: isNatural, termOfLastCommittable: isNatural });
const isVote = form({ term: isNatural, voteGranted: isBoolean });

/** As many entries as the message says, all of its one view. */
function areEntries(fields: Fields): boolean {
  const { entries, prevIndex, index, termOfIndex } = fields as Extract<Message, AppendEntries>;
  return (
    hasEntries(fields) && entries.length === index - prevIndex && entries.every(({ term }) => term === termOfIndex)
  );
}

export const readMessage = readerByType<Message>({
  appendEntries: form({ term: isNatural, prevTerm: isNatural, leaderCommit: isNatural }, areEntries),
  appendEntriesResponse: form({ term: isNatural, index: isNatural, success: isBoolean }),
  held: form({ term: isNatural, prevIndex: isNatural, index: isNatural, lastIndex: isNatural }),
  requestVote: isRequest,
  requestPreVote: isRequest,
  requestVoteResponse: isVote,
  requestPreVoteResponse: isVote,
  proposeRequestVote: form({ term: isNatural }),
  join: form({}),
  removable: form({}),
  joinResponse: form({ status: (status) => status === 'PENDING' || status === 'TRUSTED' }),
});
