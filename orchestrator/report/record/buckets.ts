// Down-sampling that keeps extremes: time is divided into as many buckets as a chart has columns, and each bucket has
// its least, median and largest value and their number.

import { listOf, type Series } from '../../spool/series.ts';

export type Point = { readonly atMs: number; readonly value: number };
/** atMs: the middle of the bucket. */
export type Bucket = {
  readonly atMs: number;
  readonly count: number;
  readonly least: number;
  readonly median: number;
  readonly most: number;
};

/** Puts points within [0, spanMs] into buckets. Empty buckets are left out. */
export function bucketsOf(points: Series<Point>, spanMs: number, columns: number): readonly Bucket[] {
  const width = spanMs / columns;
  const gathered = new Map<number, number[]>();
  points.forEach(({ atMs, value }) => {
    const column = columnOf(atMs, width, columns);
    const values = gathered.get(column);
    if (values === undefined) gathered.set(column, [value]);
    else values.push(value);
  });
  return [...gathered.entries()]
    .sort(([a], [b]) => a - b)
    .map(([column, values]) => {
      values.sort((a, b) => a - b);
      return {
        atMs: (column + 0.5) * width,
        count: values.length,
        least: values[0] as number,
        median: values[Math.ceil(values.length / 2) - 1] as number,
        most: values.at(-1) as number,
      };
    });
}

/** How many times fall into each bucket, including empty ones. */
export function countsOf(timesMs: Series<number>, spanMs: number, columns: number): readonly number[] {
  const counts = Array.from({ length: columns }, () => 0);
  timesMs.forEach((atMs) => {
    const column = columnOf(atMs, spanMs / columns, columns);
    counts[column] = (counts[column] as number) + 1;
  });
  return counts;
}

function columnOf(atMs: number, width: number, columns: number): number {
  return Math.min(columns - 1, Math.max(0, Math.floor(atMs / width)));
}

/** Keeps the least and the largest value of each column, in the order of time. Points have to be in that order too. */
export function outline<P extends Point>(points: Series<P>, spanMs: number, columns: number): readonly P[] {
  if (points.length <= 2 * columns) return listOf(points);
  const line: P[] = [];
  let column = -1;
  let [least, most]: [P | null, P | null] = [null, null];
  const flush = () => {
    if (least === null || most === null) return;
    if (least === most) line.push(least);
    else line.push(...(least.atMs < most.atMs ? [least, most] : [most, least]));
  };
  points.forEach((point) => {
    const at = columnOf(point.atMs, spanMs / columns, columns);
    if (at !== column) {
      flush();
      [column, least, most] = [at, point, point];
      return;
    }
    if (least === null || point.value < least.value) least = point;
    if (most === null || point.value > most.value) most = point;
  });
  flush();
  return line;
}

/** Width of a column in ms: half a second, or the next round number that gives at most `most` columns. */
export function columnMs(spanMs: number, most: number): number {
  const widths = [500, 1_000, 2_000, 5_000, 10_000, 20_000, 30_000, 60_000, 120_000, 300_000];
  return widths.find((width) => spanMs / width <= most) ?? Math.ceil(spanMs / most);
}
