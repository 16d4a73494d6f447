// The figures of two subjects side by side: median and range of their runs, the change, and what a rank test says about
// it. Only runs are repetitions, because the operations of one run are correlated. All figures of a comparison are
// tested together; otherwise one of so many would differ by chance.

import { extremesOf, medianFigure } from '../../format/figures.ts';
import { NORMAL, outageMetricOf, STEADY } from '../../format/latency-metrics.ts';
import type { Figure, Summary } from '../../kinds.ts';
import { type Worse, worseSide } from '../gate/figures.ts';
import {
  corrected,
  leastP,
  MOST_RUNS,
  rankTest,
  type RatioInterval,
  ratioInterval,
} from '../statistics/mann-whitney.ts';
import type { Pair, Subject } from './subjects.ts';

/** Significance level: at most one in twenty comparisons without any difference reports one. */
export const LEVEL = 0.05;

const COSTS = ['messagesPerCommit', 'bytesPerCommit', 'fsyncsPerCommit', 'cpuSecondsPer1000Commits'];

export type Shown = { readonly median: Figure; readonly least: Figure; readonly most: Figure; readonly runs: number };
/**
 * change: of the medians, as a share of the base; null where one of them is not a number, or where the base is 0.
 * moved: where the runs of the other subject rank. p: corrected for all figures of the comparison; null for too few
 * runs, or where nothing varies. worse: the direction in which the figure gets worse.
 */
export type Row = {
  readonly figure: string;
  readonly base: Shown;
  readonly other: Shown;
  readonly change: number | null;
  /** Of the change, as shares; not corrected for the other rows. null: too few runs, or one has a 0 or a bound. */
  readonly interval: RatioInterval | null;
  readonly moved: Worse | null;
  readonly p: number | null;
  readonly call: 'differs' | 'no difference seen' | 'too few runs' | 'always the same';
  readonly worse: Worse | null;
};

function shownOf({ entries }: Subject, name: string): Shown | null {
  const figures = entries.flatMap(({ summary }) => summary.metrics[name] ?? []);
  const extremes = extremesOf(figures);
  return extremes === null
    ? null
    : {
        median: medianFigure(figures),
        ...extremes,
        runs: figures.filter(({ value, bound }) => value !== null || bound === 'failed').length,
      };
}

function rankedValues({ entries }: Subject, name: string): readonly number[] {
  return entries.flatMap(({ summary }) => {
    const figure = summary.metrics[name];
    if (figure === undefined || (figure.value === null && figure.bound !== 'failed')) return [];
    return [figure.bound === 'failed' ? Infinity : (figure.value as number)];
  });
}

type MetricsOf = (summaries: readonly Summary[]) => readonly string[];

const isDisturbed = ({ plan }: Summary) => plan.schedule.length > 0 || plan.linkSchedule !== undefined;

/** They begin with the latency that `lab run` shows, where that is another number than commit.p50 and commit.p99. */
function shownMetrics(summaries: readonly Summary[]): readonly string[] {
  const hasNormal = summaries.every(({ metrics }) => NORMAL.p50 in metrics);
  const { p50, p99 } = hasNormal ? NORMAL : STEADY;
  const ofRegions = summaries.some(({ regions }) => regions.length > 1) ? [p50] : [];
  return [
    ...(summaries.some(isDisturbed) ? [p50, p99] : ofRegions),
    'commit.p50',
    'commit.p99',
    'throughput',
    outageMetricOf(summaries),
    'errors',
    hasNormal ? 'normal.ratio' : 'optimum.ratio',
    ...COSTS,
  ];
}

/** Those that corrected metrics have replaced in the table. Programs still find their rows in --json. */
export function replacedMetrics(summaries: readonly Summary[]): readonly string[] {
  const shown = shownMetrics(summaries);
  const earlier = [...(summaries.some(isDisturbed) ? [STEADY.p50, STEADY.p99] : []), 'outage', 'optimum.ratio'];
  return earlier.filter((name) => !shown.includes(name));
}

type Untested = Omit<Row, 'p' | 'call'> & { readonly chance: number | null };

/** The figures that both subjects have. chance: the p value of the figure by itself. */
function untestedOf({ base, other }: Pair, metricsOf: MetricsOf): readonly Untested[] {
  const summaries = [...base.entries, ...other.entries].map(({ summary }) => summary);
  return metricsOf(summaries).flatMap((figure): readonly Untested[] => {
    const [left, right] = [shownOf(base, figure), shownOf(other, figure)];
    if (left === null || right === null) return [];
    const [before, now] = [left.median.value, right.median.value];
    const usable =
      left.median.bound === '=' && right.median.bound === '=' && before !== null && now !== null && before !== 0;
    const values = [rankedValues(base, figure), rankedValues(other, figure)] as const;
    const varies = new Set(values.flat()).size > 1;
    const change = usable ? now / before - 1 : null;
    const isExact = summaries.every(({ metrics }) => metrics[figure]?.bound === '=');
    return [
      {
        figure,
        base: left,
        other: right,
        change,
        interval: change !== null && varies && isExact ? intervalAround(change, ...values) : null,
        moved: movedOf(...values),
        chance: varies ? rankTest(...values) : null,
        worse: figure === 'downtime' ? 'higher' : worseSide(figure),
      },
    ];
  });
}

/** Widened where needed, since the change is that of the medians. */
function intervalAround(change: number, before: readonly number[], now: readonly number[]): RatioInterval | null {
  const ratio = ratioInterval(before, now);
  return ratio && { ...ratio, low: Math.min(change, ratio.low - 1), high: Math.max(change, ratio.high - 1) };
}

/** Counts the pairs of runs in which one is above the other, as the rank test does. */
function movedOf(before: readonly number[], now: readonly number[]): Worse | null {
  const above = before
    .flatMap((old) => now.map((value) => Number(value > old) - Number(value < old)))
    .reduce((sum, each) => sum + each, 0);
  return above === 0 ? null : above > 0 ? 'higher' : 'lower';
}

/** The rows of each pair of a comparison. */
export function rowsOf(pairs: readonly Pair[], metricsOf: MetricsOf = shownMetrics): readonly (readonly Row[])[] {
  const untested = pairs.map((pair) => untestedOf(pair, metricsOf));
  const chances = untested.flat().flatMap(({ chance }) => chance ?? []);
  const values = corrected(chances).values();
  return untested.map((rows) =>
    rows.map(({ chance, ...row }): Row => {
      if (chance === null) return { ...row, p: null, call: 'always the same' };
      const p = values.next().value as number;
      const enough = leastP(row.base.runs, row.other.runs) * chances.length <= LEVEL;
      if (p > LEVEL && !enough) return { ...row, p: null, call: 'too few runs' };
      return { ...row, p, call: p <= LEVEL ? 'differs' : 'no difference seen' };
    }),
  );
}

/** How many runs each side needs so that the clearest difference is significant among this many varying figures. */
export function runsNeeded(figures: number): number {
  let runs = 1;
  while (runs < MOST_RUNS / 2 && leastP(runs, runs) * figures > LEVEL) runs++;
  return runs;
}
