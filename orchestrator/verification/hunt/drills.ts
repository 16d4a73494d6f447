// Drills: one pattern of faults over and over. A state that needs several rare events in a row is reached only by many
// tries.

import { brief, ENTRY, type FaultContext, type FaultKind } from './fault-draws.ts';
import {
  askedTwice,
  brokenElection,
  forgotten,
  handOver,
  lateEntries,
  ledBefore,
  leftBehind,
  shuffle,
  twoLeaders,
} from './fault-patterns.ts';

const DRILLS: readonly FaultKind[] = [
  { name: 'voters are asked twice', fits: ({ restartable }) => restartable, draw: askedTwice },
  {
    name: 'voters die of elections',
    fits: ({ restartable }) => restartable,
    draw: (context) => brokenElection(context, [['epoch', 'sent']]),
  },
  {
    name: 'voters die before their votes last',
    fits: ({ restartable }) => restartable,
    draw: (context) => brokenElection(context, [['epoch', 'flush']]),
  },
  { name: 'elections break', fits: ({ restartable }) => restartable, draw: (context) => brokenElection(context) },
  {
    name: 'leaders die of their entries',
    fits: ({ restartable }) => restartable,
    draw: (context) => [
      {
        name: 'crash',
        params: { value: 'any', disk: 'lose-unsynced', for: brief(context) },
        aim: { moments: context.dice.pick(ENTRY) ?? ['placed'], passes: context.dice.whole(0, 5), afterMs: 0 },
      },
    ],
  },
  { name: 'nodes are left behind', draw: leftBehind },
  { name: 'splits follow each other', draw: shuffle },
  { name: 'leaders return', fits: ({ hasLeader }) => hasLeader, draw: ledBefore },
  { name: 'two leaders are heard', draw: twoLeaders },
  { name: 'leaders hand over', fits: ({ transfersLeadership }) => transfersLeadership, draw: handOver },
  { name: 'entries of dead leaders come late', fits: ({ restartable }) => restartable, draw: lateEntries },
  { name: 'disks are wiped', fits: ({ losesDisks }) => losesDisks, draw: forgotten },
];

/** Faults during the whole time, every period or two. */
export function drill(
  context: FaultContext,
  fromMs: number,
  toMs: number,
): readonly (readonly [atMs: number, kind: FaultKind])[] {
  const { dice, periodMs } = context;
  const chosen = dice.pick(DRILLS.filter(({ fits }) => fits?.(context) ?? true));
  if (chosen === undefined) return [];
  const tries: (readonly [number, FaultKind])[] = [];
  for (let atMs = fromMs; atMs < toMs; atMs += dice.between(0.8, 3) * periodMs) tries.push([atMs, chosen]);
  return tries;
}
