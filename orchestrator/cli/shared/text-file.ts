// Reads a text file that a user names, and refuses one that is no text or too large to be held at once.

import { readFileSync, statSync } from 'node:fs';
import { type ErrorCode, LabError, systemCode } from '../../errors.ts';
import { decodedText } from '../../runners/decoded-text.ts';

/** Node.js holds at most half a GiB of characters in one text. */
const MAX_BYTES = 400 << 20;

/** what: what the file should hold, such as 'a history'. Throws a LabError with this code. */
export function textOfFile(path: string, code: ErrorCode, what: string, remedyOfSize: string): string {
  const refused = (problem: string, remedy: string, cause?: unknown) =>
    new LabError(code, `${path}: ${problem}`, remedy, cause);
  let bytes: Buffer;
  try {
    const stat = statSync(path);
    // This comes before opening the file, because opening a pipe waits for a writer.
    if (!stat.isFile()) throw refused('it is no plain file', `give a file with ${what}`);
    if (stat.size > MAX_BYTES)
      throw refused(`${stat.size} bytes are too many: at most ${MAX_BYTES} are read`, remedyOfSize);
    bytes = readFileSync(path);
  } catch (error) {
    if (error instanceof LabError) throw error;
    throw refused(`it cannot be read (${systemCode(error)})`, `give a file with ${what}`, error);
  }
  const decoded = decodedText(bytes);
  if (decoded === null) throw refused('it is no text', 'give a text file');
  // Some programs end lines with a carriage return alone.
  return decoded.text.includes('\n') ? decoded.text : decoded.text.replaceAll('\r', '\n');
}
