// The identity of one node process: an Ed25519 key that is drawn when it starts and ends with it. Keys, roots and
// signatures are hexadecimal.

import { ed25519 } from '@noble/curves/ed25519.js';
import { bytesToHex, hexToBytes, utf8ToBytes } from '@noble/hashes/utils.js';
import { signerOf } from '../../crypto.ts';
import { Memory } from '../../kit/memory.ts';

export type Identity = { readonly secret: string; readonly key: string };

const SECRET_BYTES = 32;
const signers = new Memory<string, (root: string) => string>();
const verdicts = new Memory<string, boolean>();
const keys = new Memory<string, string>();

/** `random` returns a number in [0, 1). */
export function newIdentity(random: () => number): Identity {
  const secret = bytesToHex(Uint8Array.from({ length: SECRET_BYTES }, () => Math.floor(random() * 256)));
  return { secret, key: keys.recall(secret, () => bytesToHex(ed25519.getPublicKey(hexToBytes(secret)))) };
}

export function signatureOf(root: string, { secret, key }: Identity): string {
  const made = signers.recall(secret, () => signerOf(secret))(root);
  // Simulated nodes share this process, and what it has signed itself is right.
  verdicts.recall(questionOf(root, made, key), () => true);
  return made;
}

const questionOf = (root: string, signature: string, key: string): string => `${key} ${root} ${signature}`;

/** False also for what is no signature or no key at all. */
export function isSignatureOf(root: string, signature: string, key: string): boolean {
  return verdicts.recall(questionOf(root, signature, key), () => {
    try {
      return ed25519.verify(hexToBytes(signature), utf8ToBytes(root), hexToBytes(key));
    } catch {
      return false;
    }
  });
}
