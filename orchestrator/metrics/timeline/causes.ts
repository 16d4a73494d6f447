// Which fault caused an outage. The strongest evidence is that a fault took the leader or its majority away when the
// outage began. Without that, the suspects are ranked by what they did and when. Faults of equal rank are named
// together, and an outage without a plausible suspect is charged to none.

import type { NodeId } from '../../../node/contract.ts';
import type { TimelineOutage } from '../../kinds.ts';
import type { Window } from '../commands.ts';
import type { Leaders } from '../leaders.ts';
import type { Impairment } from './impairments.ts';
import { blockingFaults } from './quorum.ts';
import type { Stall } from './stalls.ts';

export type Scene = {
  readonly impairments: readonly Impairment[];
  readonly members: readonly NodeId[];
  readonly leaders: Leaders;
  readonly isStable: boolean;
  /** The length of a round; null unless leadership rotates. */
  readonly roundMs: number | null;
  /** The normal gap between commits. */
  readonly usualMs: number;
  /** How long after its end a fault can still disturb, as a node does that returns and campaigns. */
  readonly aftermathMs: number;
};

type Blame = Pick<TimelineOutage, 'causes' | 'contributing' | 'byEnd'>;

/** Faults that begin within this time of each other happen at once. It also allows for late actions in real time. */
const AT_ONCE_MS = 50;
/** Under a light load the last commit may be long ago; faults older than this are not what began the outage. */
const MOST_IDLE_MS = 2_000;
/** A clock disturbs rounds once it is off by this share of one. */
const ROUND_SHARE = 0.02;

/** How likely each kind is the cause, if it began with the outage, was in force, or had just ended. 0: it is not. */
const RANKS: { readonly [kind in Impairment['kind']]: readonly [began: number, inForce: number, ended: number] } = {
  transfer: [12, 12, 9],
  change: [11, 0, 0],
  down: [8, 3, 5],
  cut: [8, 7, 6],
  'slow-node': [4, 2, 1],
  'slow-link': [4, 2, 1],
  'noisy-link': [2, 1, 0],
  load: [6, 6, 4],
  clock: [3, 0, 0],
};
/** Of faults that leave the leader no majority of fast nodes and links. */
const RANK_SLOW_QUORUM = { began: 10, inForce: 7 };
/** Of a membership change shortly before the outage. */
const RANK_RECENT_CHANGE = 4;
/** Where leadership rotates: of a fault that hit the node whose round was lost, or another one. */
const RANK_ROUND = { unable: 13, clock: 11, slow: 9, other: 8, ended: 5 };

/** isExplained: the cluster cannot have been able to commit, whatever the clients did. */
export function blame(stall: Stall, scene: Scene): Blame & { readonly isExplained: boolean } {
  const onset = {
    fromMs: Math.max(stall.sinceMs, stall.fromMs - MOST_IDLE_MS) - scene.usualMs - AT_ONCE_MS,
    toMs: Math.min(stall.toMs, stall.fromMs + scene.usualMs + AT_ONCE_MS),
  };
  const impairments = scene.impairments.filter(
    ({ fromMs, toMs }) => fromMs < stall.toMs && toMs + scene.aftermathMs >= onset.fromMs,
  );
  const near = { ...scene, impairments };
  const certain = blocked(near, onset, false);
  const first = certain ?? ranked(near, onset, stall);
  // Another fault may keep a majority from forming, and so prolong the outage.
  const later = impairments
    .filter(({ fromMs, toMs }) => fromMs > onset.fromMs && (toMs > fromMs || scene.isStable))
    .flatMap(({ fault, fromMs }) => {
      const isLed = fromMs <= onset.toMs || isNewLeader(near, stall, fromMs);
      const ofAll = blockingAt(near, fromMs, false, true);
      const blocking = ofAll.length > 0 || !isLed ? ofAll : blockingAt(near, fromMs, false);
      return blocking.includes(fault) ? [{ fault, blocking }] : [];
    });
  const causes = [...new Set([...first.causes, ...later.map(({ fault }) => fault)])];
  const needed = new Set([...first.contributing, ...later.flatMap(({ blocking }) => blocking)]);
  const isExplained =
    certain !== null || (scene.isStable && isNewLeader(scene, stall, stall.toMs)) || lostRounds(near, stall).length > 0;
  const contributing = [...needed].filter((fault) => !causes.includes(fault));
  return { causes, contributing, byEnd: first.byEnd, isExplained };
}

function isNewLeader({ leaders }: Scene, stall: Stall, atMs: number): boolean {
  return leaders.begun(stall.fromMs, atMs) !== null;
}

/** anyLeader: asks whether any node could lead, and not the one that did. */
export function blockingAt(scene: Scene, atMs: number, strict: boolean, anyLeader = false): readonly number[] {
  const { impairments, members, leaders, isStable } = scene;
  return blockingFaults({
    members,
    active: impairments.filter(({ fromMs, toMs }) => fromMs === atMs || (fromMs < atMs && atMs < toMs)),
    leader: isStable && !anyLeader ? (leaders.at(atMs - 1) ?? leaders.at(atMs)) : null,
    strict,
  });
}

/** The faults that first left the leader no majority in this time. The latest of them is the cause. */
function blocked(scene: Scene, onset: Window, strict: boolean): Blame | null {
  const begins = scene.impairments.map(({ fromMs }) => fromMs).filter((atMs) => isWithin(onset, atMs));
  for (const atMs of [onset.fromMs, ...begins]) {
    const faults = blockingAt(scene, atMs, strict);
    if (faults.length === 0) continue;
    const beganMs = (fault: number) =>
      scene.impairments.findLast((each) => each.fault === fault && each.fromMs <= atMs)?.fromMs ?? 0;
    const latestMs = Math.max(...faults.map(beganMs));
    const causes = faults.filter((fault) => beganMs(fault) >= latestMs - AT_ONCE_MS);
    return { causes, contributing: faults.filter((fault) => !causes.includes(fault)), byEnd: false };
  }
  return null;
}

function ranked(scene: Scene, onset: Window, stall: Stall): Blame {
  const suspects = scene.impairments
    .filter(({ fromMs }) => fromMs <= onset.toMs)
    .map((impairment) => ({
      rank: rankOf(impairment, scene, onset, stall),
      causes: [impairment.fault],
      contributing: [] as readonly number[],
      byEnd: impairment.kind !== 'transfer' && impairment.fromMs < onset.fromMs && impairment.toMs <= onset.toMs,
    }));
  // Where the leader is not known, it is likelier that it was hit than that a slow node was needed.
  const slow = scene.leaders.at(onset.fromMs) === null ? null : blocked(scene, onset, true);
  const isNew = scene.impairments.some(({ fault, fromMs }) => slow?.causes.includes(fault) && isWithin(onset, fromMs));
  const all = [
    ...suspects,
    ...(slow === null ? [] : [{ ...slow, rank: RANK_SLOW_QUORUM[isNew ? 'began' : 'inForce'] }]),
    ...lostRounds(scene, stall),
  ];
  const best = all.reduce((most, { rank }) => Math.max(most, rank), 1);
  const top = all.filter(({ rank }) => rank === best);
  return {
    causes: [...new Set(top.flatMap(({ causes }) => causes))],
    contributing: top.flatMap(({ contributing }) => contributing),
    byEnd: top.length > 0 && top.every(({ byEnd }) => byEnd),
  };
}

/** The leaders of the rounds that committed nothing. */
function lostLeaders({ leaders, roundMs }: Scene, { fromMs, toMs }: Stall): readonly NodeId[] {
  return roundMs === null ? [] : [...new Set(leaders.named(fromMs - roundMs, toMs - roundMs))];
}

/** The faults that kept those leaders from a majority. */
function lostRounds(scene: Scene, stall: Stall): readonly (Blame & { readonly rank: number })[] {
  const { impairments, members, usualMs } = scene;
  const active = impairments.filter(({ toMs }) => toMs >= stall.fromMs - usualMs);
  return lostLeaders(scene, stall).flatMap((leader) =>
    [false, true].flatMap((strict) => {
      const causes = blockingFaults({ members, active, leader, strict });
      const isSevere = !strict || active.some((each) => causes.includes(each.fault) && each.isSevere === true);
      const rank = isSevere ? RANK_ROUND.unable : RANK_ROUND.slow;
      return causes.length === 0 ? [] : [{ causes, contributing: [], byEnd: false, rank }];
    }),
  );
}

function rankOf(impairment: Impairment, scene: Scene, onset: Window, stall: Stall): number {
  const { kind, fromMs, toMs, nodes, change } = impairment;
  const [began, inForce, ended] = RANKS[kind];
  const isOver = toMs < onset.fromMs;
  if (kind === 'clock' && scene.roundMs !== null && !canDisturb(impairment, scene.roundMs, stall.toMs)) return 0;
  if (kind === 'clock' && scene.roundMs === null && impairment.clock?.offsetMs === 0) return 0;
  if (scene.roundMs !== null && ['down', 'cut', 'clock'].includes(kind)) {
    if (kind === 'clock' && lostLeaders(scene, stall).some((node) => nodes.includes(node))) return RANK_ROUND.clock;
    return isOver ? RANK_ROUND.ended : RANK_ROUND.other;
  }
  // A leader that was removed stays until the change is committed, and the others notice only after a timeout.
  if (change !== undefined && change.remove.includes(scene.leaders.at(onset.fromMs) ?? '')) return began;
  if (change !== undefined && fromMs < onset.fromMs && fromMs + scene.aftermathMs >= onset.fromMs)
    return RANK_RECENT_CHANGE;
  if (fromMs >= onset.fromMs) return began;
  return isOver ? ended : toMs <= onset.toMs ? Math.max(inForce, ended) : inForce;
}

/** Whether it could cost a commit by this time. Only rounds depend on wall clocks. */
export function canDisturb({ clock, fromMs, toMs }: Impairment, roundMs: number | null, atMs: number): boolean {
  if (clock === undefined) return true;
  const errorMs = clock.offsetMs + (clock.driftPpm * (Math.min(atMs, toMs) - fromMs)) / 1e6;
  return roundMs !== null && errorMs > ROUND_SHARE * roundMs;
}

function isWithin({ fromMs, toMs }: Window, atMs: number): boolean {
  return atMs >= fromMs && atMs <= toMs;
}
