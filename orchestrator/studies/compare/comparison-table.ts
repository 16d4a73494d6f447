// A comparison as plain text: for each pair a table of figures, what else differs, and which runs were left out.

import { type Doubt, doubtsAbout, toldOnce } from '../../format/doubts.ts';
import { formatFigure, formatMs, formatRange, NOTHING } from '../../format/figures.ts';
import { plainTable } from '../../format/plain-table.ts';
import { counted, wrapped } from '../../format/text.ts';
import { unitOf } from '../../metrics/names.ts';
import { sideLetter } from './curves.ts';
import { LEVEL, type Row, runsNeeded, type Shown } from './rank-rows.ts';
import { nameOf, type Side, type Subject } from './subjects.ts';

export type Compared = {
  readonly base: Subject;
  readonly other: Subject;
  readonly forced: readonly string[];
  readonly differences: readonly string[];
  readonly rows: readonly Row[];
};
export type Comparison = {
  readonly sides: readonly Side[];
  /** The runs that do not count, each with the reason. */
  readonly excluded: readonly { readonly folder: string; readonly because: string }[];
  readonly pairs: readonly Compared[];
};

const HEAD = ['metric', 'before', '', 'after', '', 'change', 'interval', 'p', 'says'];

const number = (value: number) =>
  Number.isInteger(value) ? String(value) : Math.abs(value) < 1 ? value.toPrecision(3) : formatMs(value);

export function rangeOf(shown: Shown): string {
  return shown.runs < 2 ? '' : formatRange(shown, number);
}

function signedPercent(share: number): string {
  const size = Math.abs(share * 100);
  const sign = share > 0 ? '+' : share < 0 ? '−' : '';
  return `${sign}${size >= 10 ? size.toFixed(0) : size < 0.005 ? '0.0' : size.toPrecision(2)}`;
}

export function changeOf({ change }: Row): string {
  return change === null ? NOTHING : `${signedPercent(change)} %`;
}

export function intervalOf({ interval }: Row): string {
  return interval === null ? '' : `${signedPercent(interval.low)} … ${signedPercent(interval.high)} %`;
}

/** Returns null where no row has an interval. */
export function intervalsInWords(rows: readonly Row[]): string | null {
  const levels = rows.flatMap(({ interval }) => interval?.confidence ?? []);
  if (levels.length === 0) return null;
  return (
    `${Math.round(100 * Math.min(...levels))} % confidence interval of the change (Hodges–Lehmann), for each metric ` +
    'by itself: it can exclude 0 where the corrected test sees no difference'
  );
}

export function saysOf({ call, moved, worse }: Row): string {
  if (call !== 'differs' || worse === null) return call;
  return moved === worse ? 'WORSE' : 'better';
}

export function medianOf({ median }: Shown): string {
  return formatFigure(median, number);
}

export function titleOf({ base, other }: Compared, sides: readonly Side[]): string {
  const of = (subject: Subject) =>
    `${nameOf(subject)}${sides.length > 1 ? ` in ${sideLetter(subject.side)}` : ''} ` +
    `(${counted(subject.entries.length, 'run')})`;
  return `${of(base)}  →  ${of(other)}`;
}

function tableOf(rows: readonly Row[]): string {
  return plainTable(
    HEAD,
    ['left', 'right', 'left', 'right', 'left', 'right', 'left', 'right', 'left'],
    rows.map((row) => {
      const unit = unitOf(row.figure) ?? '';
      return [
        `${row.figure}${unit === '' ? '' : ` ${unit}`}`,
        medianOf(row.base),
        rangeOf(row.base),
        medianOf(row.other),
        rangeOf(row.other),
        changeOf(row),
        intervalOf(row),
        row.p === null ? NOTHING : row.p.toPrecision(2),
        saysOf(row),
      ];
    }),
  ).join('\n');
}

/** Why compared runs cannot be baselines. */
export function doubtsIn({ sides }: Pick<Comparison, 'sides'>): readonly Doubt[] {
  return sides.flatMap(({ name, entries }) =>
    entries.flatMap(({ summary }) => {
      const { label, runner, repetition } = summary.plan;
      return doubtsAbout(summary, `${label} on ${runner}, run ${repetition}${sides.length > 1 ? `, in ${name}` : ''}`);
    }),
  );
}

export function renderComparison({ sides, excluded, pairs }: Comparison, width: number): string {
  const rows = pairs.flatMap((pair) => pair.rows);
  const tested = rows.filter(({ call }) => call !== 'always the same').length;
  const needed = runsNeeded(tested);
  const aboutIntervals = intervalsInWords(rows);
  const lines = [
    ...(sides.length > 1 ? [sides.map(({ name }, side) => `${sideLetter(side)}  ${name}`).join('\n')] : []),
    ...pairs.map((pair) =>
      [
        titleOf(pair, sides),
        tableOf(pair.rows),
        ...pair.forced.map((reason) => wrapped(`forced   not the same measurement: ${reason}`, width)),
        ...(pair.differences.length === 0 ? [] : [wrapped(`differs  ${pair.differences.join(', ')}`, width)]),
      ].join('\n'),
    ),
    [
      ...toldOnce(doubtsIn({ sides })).map(({ run, because }) =>
        wrapped(`baseline ${run} cannot become one: ${because}`, width),
      ),
      ...excluded.map(({ folder, because }) => wrapped(`left out ${folder}: ${because}`, width)),
      ...(rows.some(({ call }) => call === 'too few runs')
        ? [
            wrapped(
              `runs     ${needed} and ${needed} runs are needed to decide on so many figures that vary ` +
                `(${tested}): repeat with --repeat ${needed} (operations of one run are no repetitions)`,
              width,
            ),
          ]
        : []),
      ...(rows.some(({ p }) => p !== null)
        ? [
            wrapped(
              `p        rank test of Mann and Whitney over runs, two-sided, with Holm's correction for all ` +
                `figures that vary (${tested}); at most ${LEVEL} a difference counts`,
              width,
            ),
          ]
        : []),
      ...(aboutIntervals === null ? [] : [wrapped(`interval ${aboutIntervals}`, width)]),
      ...(rows.some(({ base, other }) => base.runs > 1 || other.runs > 1)
        ? ['median of the runs, and behind it the least and the most']
        : []),
    ].join('\n'),
  ];
  return `${lines.filter((text) => text !== '').join('\n\n')}\n`;
}
