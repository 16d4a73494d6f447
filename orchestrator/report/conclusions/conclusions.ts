// The conclusions of an experiment in sentences, for the terminal and the report page alike.

import { duration } from '../../format/figures.ts';
import { figureOf, type Group, groupsOf, planOf, valueOf } from '../../format/groups.ts';
import { latencyMetricsOf, type LatencyMetrics } from '../../format/latency-metrics.ts';
import { failuresOf } from '../../format/reasons.ts';
import { capitalized, listed } from '../../format/text.ts';
import type { Summary } from '../../kinds.ts';
import { countedRuns } from '../../studies/excluded-runs.ts';
import { changesOfLeader, readsApart } from '../run-facts.ts';
import { areTooFew, comparisonOf } from './comparison.ts';
import {
  causedCharges,
  lengthInWords,
  otherClauses,
  outageClauses,
  settingsOf,
  unmetClauses,
} from './fault-account.ts';
import { causeInWords } from './fault-words.ts';
import { medianInWords, medianOf } from './spread.ts';

/** With more set-ups than this, such as those of a sweep, the table is quicker to read than sentences. */
export const MOST_GROUPS = 6;

/** The runs that count. What runs on several runners is told once, by the first. */
export function toldGroups(summaries: readonly Summary[]): readonly Group[] {
  return groupsOf(countedRuns(summaries)).filter(
    ({ label }, index, all) => all.findIndex((group) => group.label === label) === index,
  );
}

/** Of invalid runs too: the fault may be why they are. */
export function unmetSentences(summaries: readonly Summary[]): readonly string[] {
  const groups = groupsOf(summaries);
  const isPlaced = new Set(groups.map((group) => planOf(group).runner)).size > 1;
  const said = new Map<string, string[]>();
  for (const group of groups)
    for (const clause of unmetClauses(group.runs))
      said.set(clause, [...(said.get(clause) ?? []), `${group.label}${isPlaced ? ` on ${planOf(group).runner}` : ''}`]);
  return [...said].map(([clause, labels]) => {
    const who = labels.length > MOST_GROUPS ? `${labels.length} set-ups` : listed(labels);
    return `Not done as asked (${who}): ${clause}.`;
  });
}

/** How fast each protocol commits, and what each fault did to it. */
export function resultSentences(groups: readonly Group[]): readonly string[] {
  const latency = latencyMetricsOf(groups.flatMap(({ runs }) => runs));
  const cause = groups.length > 1 && groups.every(({ runs }) => runs.length > 1) ? commonCause(groups) : null;
  if (cause === null)
    return groups.flatMap((group) => {
      const faults = [...outageClauses(group.runs), ...otherClauses(group.runs)];
      return sentenceOf(group, [speedOf(group, latency) ?? [], changesOfLeader(group) ?? []].flat(), faults);
    });
  // The table has the latencies with their ranges, and one cause needs naming only once.
  const others = groups.map(({ runs }) => otherClauses(runs));
  const shared = (others[0] ?? []).filter((clause) => others.every((own) => own.includes(clause)));
  const lines = groups.map(({ label, runs }, place) => {
    const [worst] = causedCharges(runs);
    const length = worst === undefined ? '' : lengthInWords(worst, runs, settingsOf(runs, worst));
    const more = [...outageClauses(runs, 1), ...(others[place] ?? []).filter((clause) => !shared.includes(clause))];
    return `- ${[`${label} ${length}`, ...more].join('; ')}`;
  });
  return [
    ...groups.flatMap(({ label, runs }) => (failuresOf(runs) === null ? [] : `${label}: ${failuresOf(runs)}.`)),
    `${capitalized(cause)} stopped (median and range of the runs):`,
    ...lines,
    ...(shared.length === 0 ? [] : [`${capitalized(shared.join('; '))}.`]),
  ];
}

/** The cause of the worst outage, where it is the same for all groups. */
export function commonCause(groups: readonly Group[]): string | null {
  const runs = groups.flatMap((group) => group.runs);
  const causes = groups.map((group) => {
    const [worst] = causedCharges(group.runs);
    return worst === undefined ? null : causeInWords(runs, worst.outage);
  });
  return causes.every((cause) => cause === causes[0]) ? (causes[0] ?? null) : null;
}

/** speed: clauses of which the first has the protocol as its subject. */
function sentenceOf({ label, runs }: Group, speed: readonly string[], faults: readonly string[]): readonly string[] {
  const failures = failuresOf(runs);
  const isLed = speed[0]?.startsWith('the ') === false;
  const clauses = [...speed, ...faults].join('; ');
  if (failures !== null) return [`${label}: ${failures}${clauses === '' ? '' : `; ${isLed ? 'it ' : ''}${clauses}`}.`];
  return clauses === '' ? [] : [`${label}${isLed ? '' : ':'} ${clauses}.`];
}

function speedOf(group: Group, latency: LatencyMetrics): string | null {
  const figures = group.runs.flatMap(({ metrics }) => metrics[latency.p50] ?? []);
  const { value, bound } = medianOf(figures);
  if (value === null || bound === 'failed') return null;
  if (figureOf(group, latency.p50).bound === '>')
    return `did not answer half of the commands within ${duration(value)}`;
  const optimumMs = latency.optimum === null ? null : valueOf(group, latency.optimum);
  const isOptimum = bound === '=' && optimumMs !== null && duration(optimumMs) === duration(value);
  const beside = optimumMs === null || isOptimum ? [] : [`optimum ${duration(optimumMs)}`];
  const apart = readsApart(group);
  const kinds = apart === null ? '' : `, reads in ${duration(apart.readMs)} and writes in ${duration(apart.writeMs)}`;
  return `commits in ${medianInWords(figures, beside)}${isOptimum ? ', the optimum' : ''}${kinds}`;
}

/** Compares repeated runs; of too few it says that they rank nothing. */
export function comparisonSentences(groups: readonly Group[]): readonly string[] {
  const hasOutage = groups.some(({ runs }) => causedCharges(runs).length > 0);
  const rivals = groups.filter((group) => planOf(group).runner === planOf(groups[0] ?? group).runner);
  const fewest = Math.min(...rivals.map(({ runs }) => runs.length));
  if (rivals.length < 2)
    return hasOutage && fewest === 1
      ? ['This is one run, and outages vary by chance: --repeat 10 shows the range.']
      : [];
  if (fewest === 1)
    return [`One run ranks nothing${hasOutage ? ', and outages vary by chance' : ''}: compare with --repeat 10.`];
  if (areTooFew(rivals)) return [`${fewest} runs are too few to tell a difference from chance: use --repeat 10.`];
  const latency = comparisonOf(rivals, latencyMetricsOf(rivals.flatMap(({ runs }) => runs)).p50);
  const outage = hasOutage ? comparisonOf(rivals, 'downtime') : null;
  return [...(outage === null ? [] : [`Downtime: ${outage}.`]), ...(latency === null ? [] : [`Latency: ${latency}.`])];
}
