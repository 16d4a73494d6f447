// One plain sentence for each protocol, below the table of `lab run`: how fast it commits, and what the worst fault
// cost. Another one names the leader that they began with, since its place decides more than the protocol does.

import { duration, lowerMedian } from '../../format/figures.ts';
import { figureOf, groupsOf, type Group, valueOf } from '../../format/groups.ts';
import type { Outage, Summary } from '../../kinds.ts';
import { countedRuns } from '../../studies/excluded-runs.ts';
import { changesOfLeader, leaderSentences, readsApart } from '../run-facts.ts';

/** With more rows than this, such as those of a sweep, the table is quicker to read than sentences. */
const MOST_SENTENCES = 6;
/** An outage is worth a sentence where it exceeds this many times the longest ordinary gap between commits. */
const OUTAGE_FACTOR = 1.5;
const NOUNS: { readonly [fault: string]: string } = {
  'transfer-leader': 'hand-over',
  'isolate-leader': 'isolation',
  'replace-node': 'replacement',
};

export function sentencesOf(summaries: readonly Summary[]): readonly string[] {
  const counted = countedRuns(summaries);
  // What runs on several runners is told once, by the first.
  const groups = groupsOf(counted).filter(
    ({ label }, index, all) => all.findIndex((group) => group.label === label) === index,
  );
  const leaders = leaderSentences(groups);
  if (groups.length <= MOST_SENTENCES) return [...groups.flatMap(sentenceOf), ...leaders];
  return leaders.length <= MOST_SENTENCES ? leaders : [];
}

function sentenceOf(group: Group): readonly string[] {
  const p50Ms = valueOf(group, 'steady.p50');
  if (p50Ms === null) return [];
  const speed =
    figureOf(group, 'steady.p50').bound === '>'
      ? `did not answer half of the commands within ${duration(p50Ms)}`
      : `commits in ${duration(p50Ms)}${readsAndWrites(group)}${besideOptimum(group, p50Ms)}`;
  return [`${group.label} ${speed}${leaderChanged(group)}${worstOutage(group)}.`];
}

function besideOptimum(group: Group, p50Ms: number): string {
  const optimumMs = valueOf(group, 'optimum.p50');
  if (optimumMs === null) return '';
  const optimum = duration(optimumMs);
  return optimum === duration(p50Ms) ? ', the optimum' : ` (optimum ${optimum})`;
}

function readsAndWrites(group: Group): string {
  const apart = readsApart(group);
  return apart === null ? '' : `, reads in ${duration(apart.readMs)} and writes in ${duration(apart.writeMs)}`;
}

function leaderChanged(group: Group): string {
  const changes = changesOfLeader(group);
  return changes === null ? '' : `; ${changes}`;
}

function worstOutage({ runs }: Group): string {
  const worst = runs.flatMap(({ outages }) =>
    outages.reduce<Outage[]>((most, outage) => (outage.outageMs > (most[0]?.outageMs ?? 0) ? [outage] : most), []),
  );
  const middle = lowerMedian([...worst].sort((a, b) => a.outageMs - b.outageMs));
  if (middle === undefined) return '';
  const { outageMs, steadyMs, fault, nodes } = middle;
  // A replacement may begin at the spare, which is not the node that leaves.
  const whose = fault === 'replace-node' ? ' of a node' : nodes.length === 1 ? ` of ${nodes[0]}` : '';
  const cause = `the ${NOUNS[fault] ?? fault}${whose}`;
  return outageMs > OUTAGE_FACTOR * (steadyMs ?? 0)
    ? `; ${cause} stopped it for ${duration(outageMs)}`
    : `; ${cause} did not stop it`;
}
