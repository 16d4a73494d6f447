// Finds out whether a node has lost its disk: earlier lives have opened a log, and there is none. The finding is kept
// in a file beside the log, because this life may end before its protocol has written anything.

import fs from 'node:fs';
import { join } from 'node:path';
import type { NodeId } from '../contract.ts';
import { makeFolder } from './durable-folder.ts';
import { codeOf, EXIT, Failure } from './failure.ts';
import { FILE } from './log-file.ts';

const LOST_FILE = 'log.lost';

/**
 * Call it before the log is opened. It matters only while the log has no entries. Throws a Failure.
 *
 * `life` counts the starts of the node. Every life that gets as far as its protocol leaves a log.
 */
export function isDiskLost(node: NodeId, folder: string, life: number): boolean {
  const mark = join(folder, LOST_FILE);
  if (fs.existsSync(join(folder, FILE))) return fs.existsSync(mark);
  if (life === 1) return false;
  try {
    makeFolder(folder);
    createDurably(mark);
  } catch (error) {
    throw new Failure(
      EXIT.machineLacks,
      `${node}: ${mark} cannot be written (${codeOf(error)}); check the disk and the rights on the folder`,
      error,
    );
  }
  return true;
}

/** Creates an empty file that survives a crash of the machine. */
export function createDurably(path: string): void {
  for (const [name, flags] of [
    [path, 'a'],
    [join(path, '..'), 'r'],
  ] as const) {
    const fd = fs.openSync(name, flags);
    fs.fsyncSync(fd);
    fs.closeSync(fd);
  }
}
