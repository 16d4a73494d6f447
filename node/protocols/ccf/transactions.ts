// What a node answers about a transaction: its id is the view and the place in the ledger, such as 2.15. Committed and
// Invalid are final, and no two nodes ever contradict each other there.

import { leafOf, type Ledger } from './ledger.ts';
import { hashOfPair, type PathStep } from './merkle.ts';
import type { Signature } from './messages.ts';
import { isSignatureOf } from './signing.ts';

export type TransactionStatus = 'Unknown' | 'Pending' | 'Committed' | 'Invalid';
export type TransactionId = { readonly view: number; readonly seqno: number };

/** Returns null if the text is no view.seqno. */
export function transactionIdOf(text: string): TransactionId | null {
  const [, view, seqno] = /^([1-9]\d{0,14})\.([1-9]\d{0,14})$/.exec(text) ?? [];
  return view === undefined || seqno === undefined ? null : { view: Number(view), seqno: Number(seqno) };
}

export function statusOf({ view, seqno }: TransactionId, ledger: Ledger): TransactionStatus {
  const isHere = ledger.termAt(seqno) === view;
  if (seqno <= ledger.commitIndex) return isHere ? 'Committed' : 'Invalid';
  if (isHere) return 'Pending';
  return ledger.termAt(ledger.commitIndex) > view ? 'Invalid' : 'Unknown';
}

/** Proves that a transaction is committed: its hash leads by a path to a root that a node has signed. */
export type Receipt = {
  readonly transaction_id: string;
  /** The entry of the ledger, as the JSON text that was hashed. */
  readonly entry: string;
  readonly leaf: string;
  readonly path: readonly PathStep[];
  readonly signature: Signature;
};

/** Returns null if the transaction is not committed here, or no signature follows on it. */
export function receiptOf({ view, seqno }: TransactionId, ledger: Ledger): Receipt | null {
  if (statusOf({ view, seqno }, ledger) !== 'Committed') return null;
  for (let index = seqno + 1; index <= ledger.commitIndex; index++) {
    const { signature } = ledger.entries.at(index);
    if (signature === undefined) continue;
    return {
      transaction_id: `${view}.${seqno}`,
      entry: JSON.stringify(ledger.entries.at(seqno)),
      leaf: ledger.tree.levels[0]?.[seqno - 1] ?? '',
      path: ledger.tree.path(seqno - 1, index - 1),
      signature,
    };
  }
  return null;
}

/** Returns what is wrong with a receipt, or null. */
export function faultOf({ transaction_id: id, entry, leaf, path, signature }: Receipt): 'path' | 'signature' | null {
  const root = path.reduce(
    (hash, step) => (step.side === 'left' ? hashOfPair(step.hash, hash) : hashOfPair(hash, step.hash)),
    leaf,
  );
  if (leaf !== leafOf(id, entry) || root !== signature.root) return 'path';
  return isSignatureOf(signature.root, signature.signature, signature.key) ? null : 'signature';
}
