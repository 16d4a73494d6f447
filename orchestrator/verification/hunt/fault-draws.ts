// What faults of a hunt are made of: whom they strike, how long they last, and the moments of a protocol at which they
// strike.

import type { NodeId } from '../../../node/contract.ts';
import type { HuntFault } from './case.ts';
import type { Dice } from './dice.ts';

export type FaultContext = {
  readonly dice: Dice;
  readonly nodes: readonly NodeId[];
  readonly periodMs: number;
  readonly fsyncMs: number;
  readonly hasLeader: boolean;
  readonly restartable: boolean;
  readonly reconfigurable: boolean;
  readonly learners: boolean;
  readonly transfersLeadership: boolean;
  readonly losesDisks: boolean;
  readonly habits: Habits;
};

/**
 * What the faults of one case have in common. Many similar faults close together reach states that scattered ones never
 * reach.
 */
export type Habits = {
  /** Roughly how long nodes are down, and how long other faults last. */
  readonly briefMs: number;
  readonly lastingMs: number;
  /** The nodes that may lose their disks. They are a minority, or a majority could forget what it has acknowledged. */
  readonly fragile: readonly NodeId[];
  /** null where each aimed fault has a moment of its own. */
  readonly aim: Pick<NonNullable<HuntFault['aim']>, 'moments' | 'passes'> | null;
};

export type Aimed = NonNullable<HuntFault['aim']>;
export type TriggerPoints = Aimed['moments'];
/** afterMs: delay after the first fault of the pattern; absent for none. */
export type Drawn = Omit<HuntFault, 'atMs'> & { readonly afterMs?: number };
export type FaultKind = {
  readonly name: string;
  /** Whether the fault suits the case. Default: always. */
  readonly fits?: (context: FaultContext) => boolean;
  /** How often a case may have it at most. */
  readonly most?: (context: FaultContext) => number;
  readonly draw: (context: FaultContext) => readonly Drawn[];
};

export const duration = (ms: number) => `${Math.max(1, Math.round(ms))}ms`;
export const share = (pct: number) => `${Math.round(pct * 10) / 10}%`;

export function victim({ dice, nodes, hasLeader }: FaultContext): string {
  if (hasLeader && dice.chance(0.35)) return 'leader';
  return dice.pick(nodes) ?? 'any';
}

export const lastingMs = ({ dice, habits }: FaultContext) => dice.scaled(habits.lastingMs / 3, habits.lastingMs * 3);
export const lasting = (context: FaultContext) => duration(lastingMs(context));
export const brief = ({ dice, habits }: FaultContext) => duration(dice.scaled(habits.briefMs / 3, habits.briefMs * 3));

export function links({ dice, nodes }: FaultContext): string {
  if (dice.chance(0.4)) return '* - *';
  const from = dice.some(nodes);
  return `${from.join(' ')} ${dice.chance(0.5) ? '->' : '-'} *`;
}

export const sided = ({ dice, nodes }: FaultContext): string => {
  const left = dice.some(nodes);
  const right = nodes.filter((node) => !left.includes(node));
  if (right.length === 0) return `${nodes[0] ?? 'n1'} | any`;
  return `${left.join(' ')} ${dice.chance(0.4) ? '->' : '|'} ${right.join(' ')}`;
};

/** Two nodes that no longer reach each other, while all others reach both. */
export function oneLink({ dice, nodes }: FaultContext): string {
  const one = dice.pick(nodes) ?? 'n1';
  return `${one} | ${dice.pick(nodes.filter((id) => id !== one)) ?? 'any'}`;
}

export const signedMs = ({ dice }: FaultContext, leastMs: number, mostMs: number) =>
  `${dice.chance(0.5) ? '-' : ''}${Math.round(dice.scaled(leastMs, mostMs) * 10) / 10}ms`;
export const signed = (context: FaultContext, least: number, most: number) =>
  signedMs(context, context.periodMs * least, context.periodMs * most);

/**
 * Moments at which crashes are most revealing, grouped by what happens. Elections are rare and flushes are not, so the
 * groups differ in how many such moments may pass first.
 */
export const ELECTION: readonly TriggerPoints[] = [
  ['epoch'],
  ['epoch', 'flush'],
  ['epoch', 'durable'],
  ['epoch', 'sent'],
  ['role'],
  ['role', 'sent'],
  ['leads'],
  ['leads', 'flush'],
  ['leads', 'durable'],
  ['leads', 'sent'],
];
export const ENTRY: readonly TriggerPoints[] = [
  ['placed'],
  ['placed', 'flush'],
  ['placed', 'durable'],
  ['placed', 'sent'],
  ['committed'],
  ['leads', 'placed'],
  ['leads', 'committed'],
];
const FLUSH: readonly TriggerPoints[] = [
  ['flush'],
  ['durable'],
  ['sent'],
  ['started'],
  ['started', 'flush'],
  ['started', 'sent'],
];

function moments(dice: Dice): Pick<Aimed, 'moments' | 'passes'> {
  const [group, mostPasses] = dice.pick([
    [ELECTION, 4],
    [ELECTION, 4],
    [ENTRY, 40],
    [FLUSH, 60],
  ] as const);
  return {
    moments: dice.pick(group) ?? ['flush'],
    passes: dice.chance(0.3) ? 0 : Math.floor(dice.scaled(1, mostPasses + 1)),
  };
}

export function drawHabits(dice: Dice, nodes: readonly NodeId[], periodMs: number): Habits {
  const aim = dice.chance(0.6) ? { ...moments(dice), passes: 0 } : null;
  const briefMs = dice.scaled(1, periodMs * 3);
  const first = dice.whole(0, nodes.length - 1);
  return {
    aim,
    briefMs,
    lastingMs: dice.scaled(periodMs / 5, periodMs * 4),
    fragile: [...nodes, ...nodes].slice(first, first + Math.floor((nodes.length - 1) / 2)),
  };
}

export function aim({ dice, nodes, fsyncMs, habits }: FaultContext): Aimed {
  const at = habits.aim !== null && dice.chance(0.8) ? habits.aim : moments(dice);
  return {
    ...at,
    afterMs: dice.chance(0.6) ? 0 : Math.round(dice.scaled(0.05, 2 * fsyncMs + 20) * 100) / 100,
    ...(dice.chance(0.3) ? { node: dice.pick(nodes) ?? 'n1' } : {}),
  };
}
