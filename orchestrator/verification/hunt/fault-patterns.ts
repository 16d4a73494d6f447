// Several faults that only together reach a rare state: an election without a leader whose voters crash, a node that
// misses commits before the leader is lost, partitions one after another.

import type { HuntFault } from './case.ts';
import {
  brief,
  type Drawn,
  duration,
  ELECTION,
  type FaultContext,
  lasting,
  lastingMs,
  sided,
  type TriggerPoints,
} from './fault-draws.ts';

/** The leader is lost or cut off; without leaders it is any node. */
export function headless(context: FaultContext): Omit<HuntFault, 'atMs'> {
  const { dice, hasLeader, restartable } = context;
  const value = hasLeader ? 'leader' : 'any';
  if (restartable && dice.chance(0.5))
    return { name: 'crash', params: { value, disk: 'lose-unsynced', for: brief(context) } };
  return dice.chance(0.5)
    ? { name: 'pause', params: { value, for: lasting(context) } }
    : { name: 'partition', params: { value: `${value} | ${context.nodes.join(' ')}`, for: lasting(context) } };
}

/** The leader is lost, and nodes that vote or ask for votes crash briefly while they do so. */
export function brokenElection(context: FaultContext, moments: readonly TriggerPoints[] = ELECTION): readonly Drawn[] {
  const { dice } = context;
  const aimed = Array.from({ length: dice.whole(1, 2) }, (): Drawn => ({
    name: 'crash',
    params: { value: 'any', disk: 'lose-unsynced', for: duration(dice.scaled(1, 12)) },
    aim: { moments: dice.pick(moments) ?? ['epoch'], passes: dice.whole(0, 2), afterMs: 0 },
  }));
  return [headless(context), ...aimed];
}

/**
 * The leader crashes, and the others pause until their timeouts have passed. They then campaign at once and ask the
 * restarted node for its vote. It crashes after its first vote and is back when the next candidate asks, so it refuses
 * only if it has kept its vote.
 */
export function askedTwice({ dice, nodes, periodMs, hasLeader }: FaultContext): readonly Drawn[] {
  const stillMs = dice.between(1.1, 1.6) * periodMs;
  const died = (value: string, forMs: number) => ({
    name: 'crash',
    params: { value, disk: 'lose-unsynced', for: duration(forMs) },
  });
  return [
    died(hasLeader ? 'leader' : 'any', stillMs - dice.scaled(1, periodMs / 4)),
    ...nodes.map((node) => ({ name: 'pause', params: { value: node, for: duration(stillMs) }, afterMs: 0.1 })),
    { ...died('any', 1), aim: { moments: ['epoch', 'sent'], passes: nodes.length - 1, afterMs: 0 }, afterMs: stillMs },
  ];
}

/** A node misses commits, and the leader is lost at the moment when that node is back. */
export function leftBehind(context: FaultContext): readonly Drawn[] {
  const forMs = lastingMs(context);
  const node = context.dice.pick(context.nodes) ?? 'n1';
  const others = context.nodes.filter((id) => id !== node);
  return [
    { name: 'partition', params: { value: `${node} | ${others.join(' ') || 'any'}`, for: duration(forMs) } },
    { ...headless(context), afterMs: Math.max(0, forMs + context.dice.between(-0.3, 0.3) * context.periodMs) },
  ];
}

/** A node that may lose its disk does, and returns soon. */
export function lostDisk(context: FaultContext, disk: 'wipe' | 'flip-bit'): readonly Drawn[] {
  const value = context.dice.pick(context.habits.fragile);
  return value === undefined ? [] : [{ name: 'crash', params: { value, disk, for: brief(context) } }];
}

/**
 * A node misses commits. One that has acknowledged them loses its disk, and then the leader is lost: if the first two
 * elect a leader, the commits are gone.
 */
export function forgotten(context: FaultContext): readonly Drawn[] {
  const { dice, periodMs } = context;
  const [cut, lost] = leftBehind(context);
  const afterMs = Math.max(0, (lost?.afterMs ?? 0) - dice.between(0, 0.5) * periodMs);
  return [
    ...(cut === undefined ? [] : [cut]),
    ...lostDisk(context, 'wipe').map((fault) => ({ ...fault, afterMs })),
    ...(lost === undefined ? [] : [lost]),
  ];
}

/** Successive partitions, in which each majority may choose another leader without the others hearing of it. */
export function shuffle(context: FaultContext): readonly Drawn[] {
  let afterMs = 0;
  return Array.from({ length: context.dice.whole(2, 6) }, () => {
    const forMs = lastingMs(context);
    const fault = { name: 'partition', params: { value: sided(context), for: duration(forMs) }, afterMs };
    afterMs += forMs;
    return fault;
  });
}

/**
 * The leader is cut off for about as long as the others need to elect another one, and clients go on asking it. So it
 * returns with entries that nobody else has, and when that happens again and again, nodes lead several times.
 */
export function ledBefore(context: FaultContext): readonly Drawn[] {
  const { dice, periodMs } = context;
  const forMs = dice.between(0.6, 2.2) * periodMs;
  return [
    { name: 'isolate-leader', params: { value: true, direction: 'both', for: duration(forMs) } },
    // The others wait for each other, so that the node that led before has a chance.
    ...(dice.chance(0.5) ? [] : [{ ...headless(context), afterMs: forMs + dice.scaled(1, periodMs) }]),
  ];
}

/**
 * A few nodes still hear the old leader while the others elect a new one, and then hear both at once: what the old one
 * has sent is late.
 */
export function twoLeaders(context: FaultContext): readonly Drawn[] {
  const { dice, periodMs, nodes } = context;
  const forMs = dice.between(0.7, 1.6) * periodMs;
  const few = nodes.length < 4 ? nodes.slice(0, 1) : dice.some(nodes).slice(0, Math.floor((nodes.length - 1) / 2));
  const rest = nodes.filter((node) => !few.includes(node));
  const late = { delay: duration(dice.scaled(5, periodMs / 2)), jitter: duration(dice.scaled(1, periodMs / 4)) };
  return [
    { name: 'partition', params: { value: `${few.join(' ')} | ${rest.join(' ')}`, for: duration(forMs) } },
    {
      name: 'flaky-link',
      params: { value: `${few.join(' ')} -> *`, loss: '0%', ...late, for: duration(forMs + periodMs / 2) },
    },
  ];
}

/**
 * The leader dies before its latest entries are durable, and they reach one node only when there is another leader. A
 * node that is busy then may handle both in one turn.
 */
export function lateEntries(context: FaultContext): readonly Drawn[] {
  const { dice, periodMs, nodes } = context;
  const one = dice.pick(nodes) ?? 'n1';
  const others = nodes.filter((node) => node !== one);
  const delay = duration(dice.between(0.5, 1.6) * periodMs);
  const value = `${others.join(' ')} -> ${one}`;
  return [
    ...(others.length === 0
      ? []
      : [{ name: 'flaky-link', params: { value, loss: '0%', delay, for: duration(dice.scaled(10, periodMs / 2)) } }]),
    {
      name: 'crash',
      params: { value: 'any', disk: 'lose-unsynced', for: duration(dice.scaled(1, periodMs / 2)) },
      aim: { moments: dice.chance(0.5) ? ['placed', 'sent'] : ['leads', 'sent'], passes: 0, afterMs: 0 },
      afterMs: dice.scaled(1, periodMs / 4),
    },
  ];
}

/** The leader hands over, to a node or to whoever is ready, and in some cases one of the two is lost meanwhile. */
export function handOver(context: FaultContext): readonly Drawn[] {
  const { dice, nodes } = context;
  const value = dice.chance(0.4) ? true : (dice.pick(nodes) ?? true);
  const lost = { ...headless(context), afterMs: dice.scaled(0.5, 100) };
  return [{ name: 'transfer-leader', params: { value } }, ...(dice.chance(0.5) ? [] : [lost])];
}

/** Crashes all nodes one after another. */
export function rolling(context: FaultContext): readonly Drawn[] {
  const stepMs = context.dice.scaled(1, context.periodMs * 2);
  return context.nodes.map((node, index) => ({
    name: 'crash',
    params: { value: node, disk: 'lose-unsynced', for: brief(context) },
    afterMs: index * stepMs,
  }));
}
