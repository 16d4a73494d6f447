// What is compared with what: the runs of several folders, or those of one. Runs that were measured under different
// conditions are refused, or compared with a warning where that is forced.

import { LabError } from '../../errors.ts';
import { worldOf } from '../../format/groups.ts';
import type { Plan, Summary } from '../../kinds.ts';
import { MOST_RUNS } from '../statistics/mann-whitney.ts';

/** node: the version of Node.js that the run used. */
export type Entry = { readonly summary: Summary; readonly node: string; readonly folder: string };
/** name: the folder as the user gave it. */
export type Side = { readonly name: string; readonly entries: readonly Entry[] };
/** Runs that differ only in their seed. label: the protocol without the point of a sweep. point: that point, or ''. */
export type Subject = {
  readonly side: number;
  readonly label: string;
  readonly point: string;
  readonly world: string;
  readonly entries: readonly Entry[];
};
export type Pair = { readonly base: Subject; readonly other: Subject };

/** Groups runs by their label and the point of a sweep, such as raft and raft@scale=0.5. */
export function subjectsOf(sides: readonly Side[]): readonly Subject[] {
  return sides.flatMap(({ entries }, side) => {
    const groups = new Map<string, Entry[]>();
    for (const entry of entries) {
      const { plan } = entry.summary;
      const key = JSON.stringify([plan.label, worldOf(plan), plan.shaper]);
      const group = groups.get(key);
      if (group === undefined) groups.set(key, [entry]);
      else group.push(entry);
    }
    return [...groups.values()].map((of): Subject => {
      const { plan } = (of[0] as Entry).summary;
      const [label = '', ...point] = plan.label.split('@');
      return { side, label, point: point.join('@'), world: worldOf(plan), entries: of };
    });
  });
}

/**
 * With several folders, pairs the first folder with each other one by label and point. With one folder, pairs the first
 * label with each other one at the same point.
 */
export function pairsOf(subjects: readonly Subject[], sides: readonly Side[]): readonly Pair[] {
  const many = subjects.find(({ entries }) => entries.length > MOST_RUNS / 2);
  if (many !== undefined)
    throw new LabError(
      'bad-command-line',
      `${nameOf(many)} has ${many.entries.length} runs in one folder`,
      `compare at most ${MOST_RUNS / 2} on each side`,
    );
  if (sides.length === 1) return partnersOf(subjects, subjects, (base, other) => base.point === other.point);
  const [bases = [], ...others] = sides.map((_, side) => subjects.filter((subject) => subject.side === side));
  const pairs = others.flatMap((other) => partnersOf(bases, other, (one, two) => setUpOf(one) === setUpOf(two)));
  if (pairs.length > 0) return pairs;
  // Where each folder has a single set-up, their names do not matter.
  if ([bases, ...others].every((side) => new Set(side.map(setUpOf)).size <= 1))
    return others.flatMap((other) => partnersOf(bases, other, () => true));
  const named = (side: number) =>
    [...new Set(subjects.filter((subject) => subject.side === side).map(setUpOf))].join(', ') || 'nothing that counts';
  throw new LabError(
    'bad-command-line',
    `nothing in common: ${sides.map(({ name }, side) => `${name} has ${named(side)}`).join('; ')}`,
    'give folders of the same protocols, or of one each',
  );
}

/**
 * Prefers partners that were measured in the same way. Only without any such pair are others compared, which is an
 * obstacle.
 */
function partnersOf(
  bases: readonly Subject[],
  others: readonly Subject[],
  alike: (base: Subject, other: Subject) => boolean,
): readonly Pair[] {
  const found = (isPartner: typeof alike) =>
    others.flatMap((other) => {
      const base = bases.find((each) => isPartner(each, other));
      return base === undefined || base === other ? [] : [{ base, other }];
    });
  const shaperOf = ({ entries }: Subject) => entries[0]?.summary.plan.shaper;
  const pairs = found(
    (base, other) => alike(base, other) && base.world === other.world && shaperOf(base) === shaperOf(other),
  );
  return pairs.length > 0 ? pairs : found(alike);
}

function setUpOf({ label, point }: Subject): string {
  return point === '' ? label : `${label} at ${point}`;
}

/** The name of a subject; the simulator is not mentioned. */
export function nameOf(subject: Subject): string {
  return subject.world === 'sim' ? setUpOf(subject) : `${setUpOf(subject)} on ${subject.world}`;
}

const loopOf = ({ load: { ratePerSecond } }: Plan) => (ratePerSecond === null ? 'closed' : 'open');

/** Why two measurements are not comparable, whatever they measured. */
export function obstaclesOf({ base, other }: Pair): readonly string[] {
  return obstaclesBetween(base.entries[0] as Entry, other.entries[0] as Entry);
}

/** The same for two runs. */
export function obstaclesBetween(left: Entry, right: Entry): readonly string[] {
  const [a, b] = [left.summary.plan, right.summary.plan];
  // Figures of the simulator do not depend on the runtime.
  const runtime = a.runner === 'sim' || b.runner === 'sim' ? [] : [['runtime', left.node, right.node] as const];
  const pairs: readonly (readonly [what: string, left: string, right: string])[] = [
    ['runner', a.runner, b.runner],
    ['shaper', a.shaper, b.shaper],
    ['time', a.time ?? 'real', b.time ?? 'real'],
    ...runtime,
    ['load', `${loopOf(a)} loop`, `${loopOf(b)} loop`],
  ];
  return pairs.filter(([, one, two]) => one !== two).map(([what, one, two]) => `${what} ${one} and ${two}`);
}

/** What else differs between the runs, which may be what the comparison is about. */
export function differencesOf({ base, other }: Pair): readonly string[] {
  const [a, b] = [(base.entries[0] as Entry).summary.plan, (other.entries[0] as Entry).summary.plan];
  const differs = (part: (plan: Plan) => unknown) => JSON.stringify(part(a)) !== JSON.stringify(part(b));
  const faults = (plan: Plan) => plan.schedule.map(({ fault, action }) => [fault.name, fault.index, action.type]);
  return [
    a.protocol !== b.protocol ? ['protocol'] : differs(({ options }) => options) ? ['options of the protocol'] : [],
    differs(({ nodes }) => nodes.map(({ region }) => region)) ? ['nodes'] : [],
    differs(({ links }) => links) ? ['network'] : [],
    differs(({ fsyncMs, limits }) => [fsyncMs, limits?.diskBytes]) ? ['disk'] : [],
    differs(({ machines }) => machines ?? null) ? ['machines'] : [],
    differs(({ cpu }) => cpu ?? null) ? ['cpu'] : [],
    differs(({ load }) => load) ? ['load'] : [],
    differs(faults) ? ['faults'] : [],
    differs(({ warmupMs, measureMs }) => [warmupMs, measureMs]) ? ['length of the run'] : [],
  ].flat();
}
