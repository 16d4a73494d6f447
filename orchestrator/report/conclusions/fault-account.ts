// What the faults did to one protocol, over its repetitions: each outage under its cause, and then every other fault.

import { duration, lowerMedian } from '../../format/figures.ts';
import { counted, listed } from '../../format/text.ts';
import type { Figure, Plan, Summary, TimelineFault, TimelineOutage } from '../../kinds.ts';
import { lengthOf } from '../../metrics/timeline/stalls.ts';
import { longestOutage } from '../../metrics/timeline/timeline.ts';
import { causeInWords, faultName, faultsOf, slowdownInWords, unmetInWords } from './fault-words.ts';
import { durationInWords, medianInWords, rangeInWords } from './spread.ts';

/** More faults than this are counted instead of named. */
const MOST_NAMED = 3;
/** The normal gap is named where it is at least this share of the outage. */
const NOTABLE_GAP = 0.1;

/** The outages that have one cause. */
export type Charge = {
  /** The longest of them in any run. */
  readonly outage: TimelineOutage;
  /** The longest one of each run that has any. */
  readonly figures: readonly Figure[];
  /** How many there are in the middle one of these runs. */
  readonly times: number;
};

function keyOf({ causes, contributing }: TimelineOutage): string {
  return JSON.stringify([causes.toSorted((a, b) => a - b), contributing.toSorted((a, b) => a - b)]);
}

/** The worst first. Outages that no fault explains have no causes. */
function chargesOf(runs: readonly Summary[]): readonly Charge[] {
  const all = runs.map(({ timeline }) => timeline?.outages ?? []);
  const totalMs = ({ figures }: Charge) => figures.reduce((sum, { value }) => sum + (value ?? 0), 0);
  return [...new Set(all.flat().map(keyOf))]
    .map((key): Charge => {
      const own = all
        .map((outages) => outages.filter((each) => keyOf(each) === key))
        .filter(({ length }) => length > 0);
      const longest = own.flat().reduce((most, each) => (lengthOf(each) > lengthOf(most) ? each : most));
      return {
        // The end of a fault is named only if it caused all of them.
        outage: { ...longest, byEnd: own.flat().every(({ byEnd }) => byEnd) },
        figures: own.map(longestOutage),
        times: lowerMedian(own.map(({ length }) => length).sort((a, b) => a - b)) ?? 1,
      };
    })
    .sort((a, b) => totalMs(b) - totalMs(a));
}

export function causedCharges(runs: readonly Summary[]): readonly Charge[] {
  return chargesOf(runs).filter(({ outage }) => outage.causes.length > 0);
}

function inRuns(count: number, runs: readonly Summary[]): string {
  return count < runs.length ? ` in ${count} of ${runs.length} runs` : '';
}

/** 'for 1.1 s (0.8 to 1.9 s; a remark)'. */
export function lengthInWords(
  { figures, times }: Charge,
  runs: readonly Summary[],
  remarks: readonly string[],
): string {
  const lead = times > 1 ? `${times === 2 ? 'twice' : `${times} times`}, longest` : 'for';
  return `${lead} ${medianInWords(figures, remarks)}${inRuns(figures.length, runs)}`;
}

/** What an outage should be read against: the election timeout or the round, the normal gap, and chance. */
export function settingsOf(runs: readonly Summary[], { outage }: Charge): readonly string[] {
  if (!outage.ended) return [];
  const detection = runs[0]?.timeline?.detection ?? null;
  const gapMs = lowerMedian(runs.flatMap(({ timeline }) => timeline?.normalGapMs ?? []).sort((a, b) => a - b)) ?? 0;
  const setting =
    detection === null
      ? systemTimeouts(runs[0]?.plan)
      : [`${detection.name} ${rangeInWords(detection.fromMs, detection.toMs)}`];
  if (detection !== null && detection.fromMs === detection.toMs && Math.abs(gapMs / detection.toMs - 1) < NOTABLE_GAP)
    return [`normal gap: one ${detection.name}, ${duration(detection.toMs)}`];
  const [only] = outage.causes.length + outage.contributing.length === 1 && runs.length === 1 ? outage.causes : [];
  const { p5Ms = null, p95Ms = null } = runs[0]?.outages.find(({ index }) => index === only)?.expected ?? {};
  return [
    ...setting,
    ...(p5Ms === null || p95Ms === null ? [] : [`9 of 10 elections take ${rangeInWords(p5Ms, p95Ms)}`]),
    ...(gapMs >= NOTABLE_GAP * lengthOf(outage) ? [`normal gap ${duration(gapMs)}`] : []),
  ];
}

/** The options of a system that follow failureDetection. Its file does not say in which unit they are. */
function systemTimeouts(plan: Plan | undefined): readonly string[] {
  const values = (plan?.options ?? {}) as { readonly [name: string]: string | number };
  const names = Object.entries(plan?.system?.options ?? {}).flatMap(([name, template]) =>
    String(template).includes('failureDetection') ? name : [],
  );
  return names.length === 0 ? [] : [names.map((name) => `${name}=${values[name]}`).join(', ')];
}

/** Clauses about outages, in which 'it' is the protocol. skipped: so many of the worst have been told. */
export function outageClauses(runs: readonly Summary[], skipped = 0): readonly string[] {
  if (runs.some(({ timeline }) => timeline === undefined)) return olderClauses(runs);
  const caused = causedCharges(runs);
  const named = caused.slice(0, MOST_NAMED).map((charge, place) => {
    const remarks = place === 0 ? settingsOf(runs, charge) : [];
    return `${causeInWords(runs, charge.outage)} stopped it ${lengthInWords(charge, runs, remarks)}`;
  });
  const rest = caused.slice(MOST_NAMED).flatMap(({ figures }) => figures);
  const longest = rest.reduce((most, each) => ((each.value ?? 0) > (most?.value ?? 0) ? each : most), rest[0]);
  // A rare short stall, such as a round that packet loss cost, would only distract from the faults.
  const isNotable = ({ outage, figures }: Charge) =>
    2 * figures.length > runs.length || caused.every((charge) => lengthOf(outage) > lengthOf(charge.outage));
  const unexplained = chargesOf(runs).filter((charge) => charge.outage.causes.length === 0 && isNotable(charge));
  return [
    ...named.slice(skipped),
    ...(longest === undefined ? [] : [`other faults stopped it too, the longest for ${durationInWords(longest)}`]),
    ...unexplained.map((charge) => `it stalled ${lengthInWords(charge, runs, [])}, which no fault explains`),
  ];
}

/** Earlier versions stored no causes. */
function olderClauses(runs: readonly Summary[]): readonly string[] {
  const gaps = runs.flatMap(({ metrics }) => metrics['outage'] ?? []).filter(({ value }) => value !== null);
  return gaps.length === 0 ? [] : [`during faults it committed nothing for ${medianInWords(gaps)}`];
}

/** Clauses about the faults that are named in no outage. */
export function otherClauses(runs: readonly Summary[]): readonly string[] {
  const charged = chargesOf(runs).flatMap(({ outage }) => outage.causes);
  const needed = chargesOf(runs).flatMap(({ outage }) => outage.contributing);
  const indexes = [...new Set(runs.flatMap(({ timeline }) => timeline?.faults.map(({ index }) => index) ?? []))];
  const faults = indexes
    .filter((index) => !charged.includes(index))
    .map((index) => ({ index, of: faultsOf(runs, index) }));
  const has = (of: readonly TimelineFault[], effect: TimelineFault['effect']) =>
    of.some((each) => each.effect === effect);
  const slow = faults.filter(({ of }) => has(of, 'slowdown'));
  // A fault that was not carried out says nothing about its harm.
  const rest = faults.filter(
    ({ index, of }) => !has(of, 'slowdown') && !needed.includes(index) && of.every(({ unmet }) => unmet === undefined),
  );
  const harmless = rest.filter(({ of }) => of.every(({ effect }) => effect === 'harmless'));
  const helped = rest.filter(({ of }) => has(of, 'contributed'));
  const unclear = rest.filter((fault) => !harmless.includes(fault) && !helped.includes(fault));
  const about = (some: typeof faults, one: string, several = one) => {
    if (some.length === 0) return [];
    const names =
      some.length > MOST_NAMED
        ? counted(some.length, 'fault')
        : listed(some.map(({ index }) => faultName(runs, index)));
    return [`${names} ${some.length === 1 ? one : several}`];
  };
  return [
    ...(slow.length > MOST_NAMED
      ? about(slow, 'slowed requests')
      : slow.map(({ index }) => slowdownClause(runs, index))),
    ...about(helped, 'did harm only together with a later fault'),
    // It may still be why another fault was not carried out.
    ...(unmetClauses(runs).length > 0
      ? about(harmless, 'did not affect requests')
      : about(harmless, 'was harmless', 'were harmless')),
    ...about(unclear, 'caused no outage'),
  ];
}

function slowdownClause(runs: readonly Summary[], index: number): string {
  const slowdowns = faultsOf(runs, index).flatMap(({ slowdown }) => slowdown ?? []);
  const [run, slowdown] = [runs[0], slowdowns[0]];
  const what =
    runs.length === 1 && run !== undefined && slowdown !== undefined
      ? slowdownInWords(slowdown, run)
      : `slowed requests${inRuns(slowdowns.length, runs)}`;
  return `${faultName(runs, index)} caused no outage but ${what}`;
}

/** What faults were asked to do and did not. */
export function unmetClauses(runs: readonly Summary[]): readonly string[] {
  const texts = runs.flatMap(({ timeline }) => [
    ...new Set(timeline?.faults.flatMap(({ unmet }) => (unmet === undefined ? [] : unmetInWords(unmet)))),
  ]);
  return [...new Set(texts)].map((text) => {
    const often = inRuns(texts.filter((each) => each === text).length, runs);
    return often === '' ? text : `${often.trim()}, ${text}`;
  });
}
