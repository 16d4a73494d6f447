// What both the table and the page say about runs in words: who led them, since the place of the leader decides more
// about the latency than the protocol does, and whether reads are another matter than writes.

import { duration } from '../format/figures.ts';
import { figureOf, type Group, planOf, valueOf } from '../format/groups.ts';
import { listed } from '../format/text.ts';
import type { ExpectedRow, RunLeader } from '../kinds.ts';
import { POWER_LOSS } from '../systems/durability.ts';

/** A better place for the leader is named where it saves so much; in a LAN, less is noise. */
const WORTH_MOVING = { share: 0.05, ms: 5 };
/** Clients in several regions make medians jump, so that smaller differences may be chance. */
const READS_DIFFER = 1.5;
/** An outage of this share of the run moves its medians. */
const LONG_OUTAGE = 0.1;

/** Returns null where both take about as long, or where there are only reads or only writes. */
export function readsApart(group: Group): { readonly readMs: number; readonly writeMs: number } | null {
  const [readMs, writeMs] = [valueOf(group, 'reads.p50'), valueOf(group, 'writes.p50')];
  if (readMs === null || writeMs === null) return null;
  // Both cover the whole run, so an outage or a timeout would pass for a difference between them.
  const isBound = ['reads.p50', 'writes.p50'].some((name) => figureOf(group, name).bound !== '=');
  if (isBound || (valueOf(group, 'downtime') ?? 0) > LONG_OUTAGE * planOf(group).measureMs) return null;
  // With several regions or leaders, chance decides into which of their latencies each median falls.
  const isMixed = (valueOf(group, 'leaderChanges') ?? 0) > 0 || group.runs.some(({ regions }) => regions.length > 1);
  if (isMixed && planOf(group).readsDiffer !== true) return null;
  return Math.max(readMs, writeMs) > READS_DIFFER * Math.min(readMs, writeMs) ? { readMs, writeMs } : null;
}

/** Returns null where it changed at most once. */
export function changesOfLeader(group: Group): string | null {
  const changes = valueOf(group, 'leaderChanges') ?? 0;
  return changes > 1 ? `the leader changed ${changes} times` : null;
}

const CHOICES: Readonly<Record<RunLeader['chosenBy'], string>> = {
  seed: 'drawn by the seed',
  experiment: 'as the experiment says',
  election: 'elected',
};

/** Says who led, once for all protocols with the same leader. */
export function leaderSentences(groups: readonly Group[]): readonly string[] {
  const said = new Map<string, string[]>();
  for (const { label, runs } of groups) {
    const leaders = runs.flatMap(({ leader }) => leader ?? []);
    const [leader] = leaders;
    if (leader === undefined) continue;
    const text = new Set(leaders.map(({ node }) => node)).size > 1 ? severalLeaders(leaders) : oneLeader(leader);
    said.set(text, [...(said.get(text) ?? []), label]);
  }
  return [...said].map(([text, labels]) => `Leader of ${namesOf(labels, groups)}: ${text}.`);
}

/** The set-ups of a sweep go by the name of their protocol, where all of them are meant. */
function namesOf(labels: readonly string[], groups: readonly Group[]): string {
  const protocolOf = (label: string) => label.replace(/@.*/, '');
  const partial = new Set(groups.flatMap(({ label }) => (labels.includes(label) ? [] : protocolOf(label))));
  const names = [...new Set(labels.map((label) => (partial.has(protocolOf(label)) ? label : protocolOf(label))))];
  return listed(names);
}

function oneLeader({ node, region, chosenBy, optimumMs, best }: RunLeader): string {
  const savedMs = best === null || optimumMs === null ? 0 : optimumMs - best.optimumMs;
  const isWorthIt = best !== null && savedMs >= Math.max(WORTH_MOVING.ms, WORTH_MOVING.share * (optimumMs ?? 0));
  return (
    `${node} in ${region}, ${CHOICES[chosenBy]}` +
    (isWorthIt ? `; with ${best.node} in ${best.region} the optimum is ${duration(best.optimumMs)}` : '')
  );
}

function severalLeaders(leaders: readonly RunLeader[]): string {
  const names = [...new Set(leaders.map(({ node }) => node))].sort();
  const best = leaders.find((leader) => leader.best !== null)?.best;
  return (
    `another one in each run (${names.join(', ')})` +
    (best === null || best === undefined
      ? ''
      : `; the best place is ${best.node} in ${best.region}, with ${duration(best.optimumMs)}`)
  );
}

/** A region, and whether the row has only its reads or its writes. */
export function rowName({ region, operation }: Pick<ExpectedRow, 'region' | 'operation'>): string {
  return operation === undefined ? region : `${region} ${operation}s`;
}

/** left: the names of checks. Durability has a line of its own, with its own reasons. */
export function notCheckedInWords(left: readonly string[]): string {
  const names = left.filter((name) => name !== 'durability' && name !== POWER_LOSS);
  return `not checked, because it needs what nodes report of themselves: ${names.join(', ')}`;
}
