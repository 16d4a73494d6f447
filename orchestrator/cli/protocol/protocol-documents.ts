// What the commands of single protocols print with `--json`: a part of ../json-documents.ts.

import type { Foreign } from './yasp/log-lines.ts';
import type { Verdict } from './yasp/rules.ts';

export type ProtocolDocuments = {
  /** Whether each scenario file holds. */
  readonly 'protocol ccf scenario': { readonly files: readonly PlayedFile[] };
  /** Whether each receipt proves that its transaction was committed. */
  readonly 'receipt verify': { readonly receipts: readonly ReceiptVerdict[] };
  /** Whether the rules hold over the logs of all ranks. */
  readonly 'protocol yasp check': Verdict & {
    readonly holds: boolean;
    /** Lines that are neither generate nor commit. */
    readonly foreign: readonly (Foreign & { readonly rank: number })[];
  };
};

export type PlayedFile = {
  readonly file: string;
  readonly ok: boolean;
  /** How many commands were carried out; absent when one failed. */
  readonly commands?: number;
  /** The first line that does not hold, counted from 1, and what is wrong there. */
  readonly line?: number;
  readonly because?: string;
};

export type ReceiptVerdict = {
  readonly file: string;
  readonly transaction_id: string;
  readonly ok: boolean;
  /** The node whose key has signed. */
  readonly node: string;
  /** What is wrong: the `path` does not lead to the root, or the `signature` is not that of the key. */
  readonly fault: 'path' | 'signature' | null;
};
