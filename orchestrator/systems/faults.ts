// Which faults strike a program that knows nothing of the lab: whatever the machine and the network can do to it.

import type { Action } from '../kinds.ts';

/**
 * What such a program cannot be made to do, in words that follow its name; null: the action strikes it. isShaped: a
 * kernel shapes its links.
 */
export function missedBy(action: Action, isShaped: boolean): string | null {
  if (!isShaped && (action.type === 'cut' || action.type === 'links'))
    return 'sends past the links that are made in user space, so they cannot be changed';
  if (action.type === 'clock') return 'reads the clock of the machine, which the lab does not change';
  if (action.type === 'disk') return 'writes to the disk of the machine, which the lab does not change';
  if (action.type === 'reconfigure') return 'changes its members by its own tools alone';
  if (action.type === 'transfer') return 'hands its leadership over by its own tools alone';
  if (action.type !== 'crash') return null;
  if (action.during !== undefined) return 'does not tell when it flushes';
  return action.disk === 'torn-tail' || action.disk === 'flip-bit'
    ? `has files of its own form, in which the lab makes no ${action.disk}`
    : null;
}
