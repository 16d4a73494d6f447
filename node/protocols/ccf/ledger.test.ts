// Tests the ledger's Merkle tree, receipts and transaction status.

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { Ledger } from './ledger.ts';
import { hashOfPair, MerkleTree } from './merkle.ts';
import { newIdentity, signatureOf } from './signing.ts';
import { faultOf, receiptOf, statusOf, transactionIdOf } from './transactions.ts';

const identity = newIdentity(() => 0.25);

/** One character per entry: a digit is an entry of that view, and s signs in the view of the entry before it. */
function ledgerOf(text: string): Ledger {
  const ledger = new Ledger();
  for (const character of text) {
    const term = character === 's' ? ledger.entries.lastTerm : Number(character);
    const root = ledger.tree.root();
    const signature = { node: 'n1', key: identity.key, root, signature: signatureOf(root, identity) };
    ledger.append({ term, command: null, ...(character === 's' ? { signature } : {}) });
  }
  return ledger;
}

describe('a Merkle tree', () => {
  test('has the root and the paths of its size, also after entries were dropped', () => {
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 40 }), fc.nat(20), fc.nat(), (size, dropped, choice) => {
        const tree = new MerkleTree();
        const leaves = Array.from({ length: size }, (_, index) => `leaf ${index}`);
        for (const leaf of [...leaves, ...Array.from({ length: dropped }, (_, index) => `gone ${index}`)])
          tree.append(leaf);
        const rootBefore = tree.root(size);
        tree.truncate(size);
        const leaf = choice % size;
        const root = tree
          .path(leaf, size)
          .reduce(
            (hash, step) => (step.side === 'left' ? hashOfPair(step.hash, hash) : hashOfPair(hash, step.hash)),
            `leaf ${leaf}`,
          );
        expect([tree.root(), rootBefore]).toEqual([root, root]);
      }),
      { seed: 1 },
    );
  });

  test('has another root when two entries are exchanged', () => {
    const rootOf = (...leaves: readonly string[]) => {
      const tree = new MerkleTree();
      for (const leaf of leaves) tree.append(leaf);
      return tree.root();
    };
    expect(rootOf('a', 'b', 'c')).not.toBe(rootOf('a', 'c', 'b'));
  });
});

describe('a transaction', () => {
  test('is committed, pending, invalid or unknown by its view and the commit index', () => {
    const ledger = ledgerOf('22s33s4');
    ledger.commit(3);
    const status = (text: string) => statusOf(transactionIdOf(text) ?? { view: 0, seqno: 0 }, ledger);
    expect(['2.1', '3.1', '1.3', '3.5', '2.5', '4.8', '1.9'].map(status)).toEqual([
      'Committed',
      'Invalid',
      'Invalid',
      'Pending',
      'Unknown',
      'Unknown',
      'Invalid',
    ]);
  });

  test.each(['', '2', '2.', '.3', '2.3.4', 'a.b', '-1.2', '0.1', '2.0', ' 2.3'])('is not called "%s"', (text) => {
    expect(transactionIdOf(text)).toBeNull();
  });

  test('has a receipt once a signature over it is committed, which no change survives', () => {
    const ledger = ledgerOf('222s22s');
    expect(receiptOf({ view: 2, seqno: 2 }, ledger)).toBeNull();
    ledger.commit(7);
    const receipt = receiptOf({ view: 2, seqno: 5 }, ledger);
    if (receipt === null) throw new Error('no receipt');
    expect(faultOf(receipt)).toBeNull();
    expect(faultOf({ ...receipt, leaf: 'another entry' })).toBe('path');
    expect(faultOf({ ...receipt, transaction_id: '2.6' })).toBe('path');
    expect(faultOf({ ...receipt, entry: '{}' })).toBe('path');
    const forged = { ...receipt.signature, signature: signatureOf('another root', identity) };
    expect(faultOf({ ...receipt, signature: forged })).toBe('signature');
    expect(faultOf({ ...receipt, signature: { ...forged, signature: 'no signature' } })).toBe('signature');
  });
});
