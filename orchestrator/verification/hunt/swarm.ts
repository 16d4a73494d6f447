// The kinds of faults that a case may have, and which of them it has. A case has a few kinds, each with an intensity of
// its own (swarm testing): a fault that came in every case would hide what happens without it.

import type { Json } from '../../../node/contract.ts';
import {
  aim,
  brief,
  duration,
  type FaultContext,
  type FaultKind,
  lasting,
  links,
  oneLink,
  share,
  sided,
  signed,
  signedMs,
  victim,
} from './fault-draws.ts';
import {
  brokenElection,
  forgotten,
  handOver,
  headless,
  ledBefore,
  leftBehind,
  lostDisk,
  rolling,
  shuffle,
  twoLeaders,
} from './fault-patterns.ts';

/** Crashed nodes restart, so these faults hardly ever leave no node running. */
function crashes(name: string, disk: string): FaultKind {
  return {
    name,
    fits: ({ restartable }) => restartable,
    draw: (context) => [{ name: 'crash', params: { value: victim(context), disk, for: brief(context) } }],
  };
}

function aimedCrash(name: string, disk: string): FaultKind {
  return {
    name,
    fits: ({ restartable }) => restartable,
    draw: (context) => [{ name: 'crash', params: { value: 'any', disk, for: brief(context) }, aim: aim(context) }],
  };
}

const HOUR_MS = 3_600_000;
const minority = ({ nodes }: FaultContext) => Math.floor((nodes.length - 1) / 2);
const member = (name: string, params: (context: FaultContext) => { readonly [key: string]: Json }): FaultKind => ({
  name,
  fits: ({ reconfigurable }) => reconfigurable,
  most: () => 3,
  draw: (context) => [{ name, params: params(context) }],
});

const KINDS: readonly FaultKind[] = [
  crashes('crash, disk kept', 'keep'),
  crashes('crash, unsynced lost', 'lose-unsynced'),
  crashes('crash, torn tail', 'torn-tail'),
  // A node that has lost durable state refuses to start, so a majority has to keep its state.
  {
    name: 'crash, bit flipped',
    fits: ({ restartable }) => restartable,
    most: minority,
    draw: (context) => lostDisk(context, 'flip-bit'),
  },
  { name: 'crash, disk wiped', fits: ({ losesDisks }) => losesDisks, draw: (context) => lostDisk(context, 'wipe') },
  { name: 'disk wiped, leader lost', fits: ({ losesDisks }) => losesDisks, draw: forgotten },
  aimedCrash('aimed crash, unsynced lost', 'lose-unsynced'),
  aimedCrash('aimed crash, disk kept', 'keep'),
  aimedCrash('aimed crash, torn tail', 'torn-tail'),
  {
    name: 'aimed pause',
    draw: (context) => [{ name: 'pause', params: { value: 'any', for: lasting(context) }, aim: aim(context) }],
  },
  {
    name: 'aimed cut',
    draw: (context) => [
      {
        name: 'partition',
        params: { value: `any ${context.dice.pick(['|', '->'])} ${context.nodes.join(' ')}`, for: lasting(context) },
        aim: aim(context),
      },
    ],
  },
  {
    name: 'all restart',
    fits: ({ restartable }) => restartable,
    draw: (context) => [{ name: 'crash', params: { value: 'all', disk: 'lose-unsynced', for: brief(context) } }],
  },
  {
    name: 'never back',
    fits: ({ restartable }) => !restartable,
    most: minority,
    draw: (context) => [{ name: 'crash', params: { value: context.dice.pick(context.nodes) ?? 'any' } }],
  },
  {
    name: 'disk error',
    fits: ({ restartable }) => restartable,
    draw: (context) => [{ name: 'disk-error', params: { value: victim(context), for: brief(context) } }],
  },
  {
    name: 'disk full',
    fits: ({ restartable }) => restartable,
    draw: (context) => [{ name: 'disk-full', params: { value: victim(context), for: brief(context) } }],
  },
  {
    name: 'slow disk',
    draw: (context) => [
      {
        name: 'slow-disk',
        params: {
          value: victim(context),
          fsync: duration(context.dice.scaled(10, context.periodMs)),
          for: lasting(context),
        },
      },
    ],
  },
  { name: 'pause', draw: (context) => [{ name: 'pause', params: { value: victim(context), for: lasting(context) } }] },
  {
    name: 'loss',
    draw: (context) => [
      {
        name: 'flaky-link',
        params: { value: links(context), loss: share(context.dice.scaled(1, 60)), for: lasting(context) },
      },
    ],
  },
  {
    name: 'delay',
    draw: (context) => [
      {
        name: 'flaky-link',
        params: {
          value: links(context),
          loss: '0%',
          delay: duration(context.dice.scaled(1, context.periodMs)),
          jitter: duration(context.dice.scaled(context.periodMs / 20, context.periodMs * 2)),
          for: lasting(context),
        },
      },
    ],
  },
  {
    name: 'duplicate',
    draw: (context) => [
      {
        name: 'duplicate',
        params: { value: share(context.dice.scaled(1, 50)), links: links(context), for: lasting(context) },
      },
    ],
  },
  {
    name: 'reorder',
    draw: (context) => [
      {
        name: 'reorder',
        params: { value: share(context.dice.scaled(1, 50)), links: links(context), for: lasting(context) },
      },
    ],
  },
  {
    name: 'corrupt',
    draw: (context) => [
      {
        name: 'corrupt',
        params: { value: share(context.dice.scaled(0.5, 20)), links: links(context), for: lasting(context) },
      },
    ],
  },
  {
    name: 'partition',
    draw: (context) => [{ name: 'partition', params: { value: sided(context), for: lasting(context) } }],
  },
  {
    name: 'cut link',
    draw: (context) => [{ name: 'partition', params: { value: oneLink(context), for: lasting(context) } }],
  },
  { name: 'bridge', draw: (context) => [{ name: 'bridge', params: { value: true, for: lasting(context) } }] },
  {
    name: 'majority ring',
    fits: ({ nodes }) => nodes.length >= 4,
    draw: (context) => [{ name: 'majority-ring', params: { value: true, for: lasting(context) } }],
  },
  {
    name: 'isolate leader',
    fits: ({ hasLeader }) => hasLeader,
    draw: (context) => [
      {
        name: 'isolate-leader',
        params: { value: true, direction: context.dice.pick(['in', 'out', 'both']), for: lasting(context) },
      },
    ],
  },
  {
    name: 'flapping',
    draw: (context) => {
      const everyMs = context.dice.scaled(20, context.periodMs * 2);
      return [
        {
          name: 'flapping',
          params: {
            value: victim(context),
            every: duration(everyMs),
            for: duration(everyMs * context.dice.between(1.1, 6)),
          },
        },
      ];
    },
  },
  {
    name: 'clock offset',
    draw: (context) => [
      {
        name: 'clock-offset',
        params: { value: victim(context), offset: signed(context, 0.01, 10), for: lasting(context) },
      },
    ],
  },
  {
    name: 'clock step',
    draw: (context) => [{ name: 'clock-step', params: { value: victim(context), offset: signed(context, 0.01, 10) } }],
  },
  // No protocol that depends on clocks can go on while most clocks are hours ahead, so a majority stays exact. It is
  // also the majority that keeps its disks.
  {
    name: 'clock far off',
    most: minority,
    draw: (context) => [
      {
        name: context.dice.pick(['clock-offset', 'clock-step']) ?? 'clock-step',
        params: {
          value: context.dice.pick(context.habits.fragile) ?? 'n1',
          offset: signedMs(context, 10 * context.periodMs, HOUR_MS),
        },
      },
    ],
  },
  {
    name: 'clock strobe',
    draw: (context) => {
      const everyMs = context.dice.scaled(10, context.periodMs);
      return [
        {
          name: 'clock-strobe',
          params: {
            value: victim(context),
            offset: signed(context, 0.05, 3),
            every: duration(everyMs),
            for: duration(everyMs * context.dice.between(1.1, 10)),
          },
        },
      ];
    },
  },
  {
    name: 'clock drift',
    draw: (context) => [
      {
        name: 'clock-drift',
        params: {
          value: victim(context),
          drift: `${context.dice.chance(0.5) ? '-' : ''}${Math.round(context.dice.scaled(20, 50_000))}ppm`,
          for: lasting(context),
        },
      },
    ],
  },
  {
    name: 'ntp loss',
    draw: (context) => [
      {
        name: 'ntp-loss',
        params: { value: context.dice.chance(0.5) ? 'all' : victim(context), for: lasting(context) },
      },
    ],
  },
  {
    name: 'ntp asymmetry',
    draw: (context) => [
      {
        name: 'ntp-asymmetry',
        params: { value: victim(context), asymmetry: signed(context, 0.01, 0.5), for: lasting(context) },
      },
    ],
  },
  {
    name: 'overload',
    most: () => 2,
    draw: (context) => [{ name: 'overload', params: { value: context.dice.whole(2, 6), for: lasting(context) } }],
  },
  { name: 'left behind', draw: leftBehind },
  { name: 'shuffle', draw: shuffle },
  { name: 'led before', fits: ({ hasLeader }) => hasLeader, draw: ledBefore },
  { name: 'two leaders', draw: twoLeaders },
  { name: 'hand over', fits: ({ transfersLeadership }) => transfersLeadership, draw: handOver },
  { name: 'rolling restart', fits: ({ restartable }) => restartable, draw: rolling },
  { name: 'broken election', fits: ({ restartable }) => restartable, draw: (context) => brokenElection(context) },
  { name: 'headless', draw: (context) => [headless(context)], fits: ({ hasLeader }) => hasLeader },
  member('add-node', () => ({ value: true })),
  { ...member('add-node', () => ({ value: true, learner: true })), fits: ({ learners }) => learners },
  { ...member('promote', () => ({ value: true })), fits: ({ learners }) => learners },
  member('remove-node', (context) => ({ value: victim(context), 'keep-running': context.dice.chance(0.7) })),
  member('replace-node', (context) => ({
    value: victim(context),
    ...(context.dice.chance(0.4) ? { 'dead-for': brief(context) } : {}),
  })),
];

/** The kinds of faults of one case, and roughly how often each occurs. */
export function swarm(context: FaultContext): readonly (readonly [kind: FaultKind, times: number])[] {
  const { dice } = context;
  const fitting = KINDS.filter(({ fits }) => fits?.(context) ?? true);
  const density = dice.scaled(0.06, 0.5);
  const chosen = fitting.filter(() => dice.chance(density));
  const one = dice.pick(fitting);
  const kinds = chosen.length > 0 || one === undefined ? chosen : [one];
  return kinds.map((kind) => [kind, Math.min(kind.most?.(context) ?? Infinity, Math.round(dice.scaled(1, 14)))]);
}
