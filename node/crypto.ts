// SHA-256 and Ed25519 signing by the runtime, ten times as fast as in JavaScript. Pure code may have these two of all
// its modules, because their results depend on their arguments alone.

import { bytesToHex, hexToBytes, utf8ToBytes } from '@noble/hashes/utils.js';

type Crypto = {
  hash(algorithm: 'sha256', text: string): string;
  createPrivateKey(key: { key: Uint8Array; format: 'der'; type: 'pkcs8' }): object;
  sign(algorithm: null, data: Uint8Array, key: object): Uint8Array;
};
declare const process: { getBuiltinModule(name: 'node:crypto'): Crypto };

const crypto = process.getBuiltinModule('node:crypto');
/** What PKCS #8 puts before the 32 bytes of an Ed25519 secret. */
const KEY_HEADER = '302e020100300506032b657004220420';

export function sha256Hex(text: string): string {
  return crypto.hash('sha256', text);
}

/** Secret and signatures are hexadecimal. */
export function signerOf(secret: string): (text: string) => string {
  const key = crypto.createPrivateKey({ key: hexToBytes(KEY_HEADER + secret), format: 'der', type: 'pkcs8' });
  return (text) => bytesToHex(crypto.sign(null, utf8ToBytes(text), key));
}
