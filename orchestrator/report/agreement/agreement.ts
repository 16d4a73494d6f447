// How far several runners agree on the same plan, and what explains a difference. The first runner is the reference. A
// cause is named only where it was measured; a gap without a measured cause is reported as such.

import { formatFigure, formatMs } from '../../format/figures.ts';
import { figureOf, type Group, groupsOf, planOf, valueOf, worldOf } from '../../format/groups.ts';
import { headingOf } from '../../format/latency-metrics.ts';
import { plainTable } from '../../format/plain-table.ts';
import type { Summary } from '../../kinds.ts';
import { countedRuns, excludedRuns } from '../../studies/excluded-runs.ts';
import { causesOf, type Compared, LINKS, SHAPERS } from './causes.ts';

/** Compares two worlds (a runner, and virtual or real time). The one that was named first is the reference. */
export type Agreement = {
  readonly label: string;
  readonly reference: string;
  readonly runner: string;
  readonly figures: readonly Compared[];
  /**
   * The figures that differ by more than is allowed. because: measured causes that explain the gap; empty where there
   * are none.
   */
  readonly gaps: readonly { readonly metric: Compared['metric']; readonly because: readonly string[] }[];
  /**
   * agree: every figure is within its tolerance. explained: each gap has a measured cause. differ: some gap has none.
   */
  readonly verdict: 'agree' | 'explained' | 'differ';
};

const METRICS = ['commit.p50', 'commit.p99', 'throughput'] as const;
type Tolerance = { readonly [metric in Compared['metric']]: number };
/**
 * As shares. A tail consists of few samples, so it may differ more. What the links of either world may add comes on
 * top.
 */
const USUAL: Tolerance = { 'commit.p50': 0.02, 'commit.p99': 0.05, throughput: 0.02 };
/** For the simulator and a kernel in virtual time: neither has noise, and nothing is added. */
const EXACT: Tolerance = { 'commit.p50': 0.005, 'commit.p99': 0.01, throughput: 0.005 };
const NOTHING = 'nothing that was measured explains it';

/** Compares every two worlds that ran the same plan, by the runs that count. */
export function agreementsOf(summaries: readonly Summary[]): readonly Agreement[] {
  const families = new Map<string, Group[]>();
  for (const group of groupsOf(countedRuns(summaries))) {
    const { experiment, label, load, measureMs } = planOf(group);
    const key = JSON.stringify([experiment, label, load.ratePerSecond, measureMs]);
    families.set(key, [...(families.get(key) ?? []), group]);
  }
  return [...families.values()].flatMap((family) =>
    family.flatMap((reference, index) =>
      family
        .slice(index + 1)
        .filter((group) => worldOf(planOf(group)) !== worldOf(planOf(reference)))
        .map((group) => agreementOf(reference, group)),
    ),
  );
}

/** Where several worlds ran: the runs that do not count, each with the reason. */
export function leftOutOf(summaries: readonly Summary[]): readonly string[] {
  if (new Set(summaries.map(({ plan }) => worldOf(plan))).size < 2) return [];
  return excludedRuns(summaries).map(
    ({ summary: { plan }, because }) => `${plan.label} on ${worldOf(plan)}, run ${plan.repetition}: ${because}`,
  );
}

function isExact(a: Group, b: Group): boolean {
  const [one, two] = [planOf(a), planOf(b)];
  return [one, two].every(({ runner, time }) => runner === 'sim' || time === 'virtual');
}

/** What the shapers of both worlds may add, in ms. In virtual time they add nothing. */
function shaperMs(...groups: readonly Group[]): number {
  return groups.reduce((sum, group) => sum + LINKS * (SHAPERS[planOf(group).shaper]?.addsMs ?? 0), 0);
}

function agreementOf(reference: Group, group: Group): Agreement {
  const exact = isExact(reference, group);
  const figures = METRICS.map((metric): Compared => {
    const [first, second] = [valueOf(reference, metric), valueOf(group, metric)];
    const usable = first !== null && second !== null && first !== 0;
    const added = metric === 'throughput' || exact ? 0 : shaperMs(reference, group);
    return {
      metric,
      reference: figureOf(reference, metric),
      measured: figureOf(group, metric),
      ratio: usable ? second / first : null,
      allowed: usable ? (exact ? EXACT : USUAL)[metric] * first + added : null,
    };
  });
  const gaps = figures
    .filter(isGap)
    .map((compared) => ({ metric: compared.metric, because: causesOf(compared, reference, group) }));
  const verdict =
    gaps.length === 0 ? 'agree' : gaps.every(({ because }) => because.length > 0) ? 'explained' : 'differ';
  return {
    label: group.label,
    reference: worldOf(planOf(reference)),
    runner: worldOf(planOf(group)),
    figures,
    gaps,
    verdict,
  };
}

/** Figures also differ where only one of them is a number. */
function isGap({ reference, measured, ratio, allowed }: Compared): boolean {
  if (ratio === null || allowed === null)
    return reference.bound !== measured.bound || (reference.value === null) !== (measured.value === null);
  return Math.abs((measured.value ?? 0) - (reference.value ?? 0)) > allowed;
}

/** The name of each metric with its unit, as it stands above the first two of its three columns. */
const HEADS: Readonly<Record<Compared['metric'], readonly [string, string]>> = {
  'commit.p50': ['commit', 'p50 ms'],
  'commit.p99': ['commit', 'p99 ms'],
  throughput: ['throughput', '/s'],
};

/** '354', '354' and '1.000': reference, measured, and their ratio. */
export function cellsOf({ reference, measured, ratio }: Compared): readonly [string, string, string] {
  return [
    formatFigure(reference, formatMs),
    formatFigure(measured, formatMs),
    ratio === null ? '–' : ratio.toFixed(ratio > 0.99 && ratio < 1.01 ? 4 : 3),
  ];
}

function pairOf({ label, reference, runner }: Agreement): string {
  return `${label}: ${reference} – ${runner}`;
}

/** A line for each gap with what explains it. */
export function gapsOf(agreement: Agreement): readonly string[] {
  return agreement.gaps.map(
    ({ metric, because }) => `${pairOf(agreement)}, ${metric}: ${because.length === 0 ? NOTHING : because.join('; ')}`,
  );
}

/** The tolerances that applied to these agreements. */
export function rulesOf(agreements: readonly Agreement[]): string {
  const percent = (tolerance: Tolerance) =>
    METRICS.map((metric) => `${headingOf(metric)} ${tolerance[metric] * 100} %`).join(', ');
  const virtual = agreements.some(({ reference, runner }) =>
    [reference, runner].some((world) => world.includes('virtual')),
  );
  return `agree is within ${percent(USUAL)} and what shapers add (${Object.entries(SHAPERS)
    .map(([name, { addsMs }]) => `${name} ${LINKS} × ${addsMs} ms`)
    .join(', ')})${virtual ? `; sim and virtual time: ${percent(EXACT)}` : ''}`;
}

/** Returns '' where there is only one world. */
export function renderAgreement(summaries: readonly Summary[]): string {
  const agreements = agreementsOf(summaries);
  const leftOut = leftOutOf(summaries).map((text) => `left out ${text}`);
  if (agreements.length === 0)
    return leftOut.length === 0 ? '' : ['agreement: no two runners have runs that count', ...leftOut].join('\n');
  const head = [
    'agreement',
    ...METRICS.flatMap((metric) => [`${HEADS[metric][0]}\nfirst`, `${HEADS[metric][1]}\nsecond`, '\nratio']),
    'verdict',
  ];
  const lines = plainTable(
    head,
    ['left', ...METRICS.flatMap(() => ['right', 'right', 'right'] as const), 'left'],
    agreements.map((agreement) => [pairOf(agreement), ...agreement.figures.flatMap(cellsOf), agreement.verdict]),
  );
  return [
    ...lines,
    ...agreements.flatMap(gapsOf).map((text) => `gap      ${text}`),
    ...leftOut,
    `rule     ${rulesOf(agreements)}`,
  ].join('\n');
}
