// What figures need of a list that may be too long for memory. An array is a series too.

export interface Series<T> {
  readonly length: number;
  some(test: (item: T) => boolean): boolean;
  forEach(visit: (item: T) => void): void;
  find(test: (item: T) => boolean): T | undefined;
  filter(test: (item: T) => boolean): Series<T>;
  map<U>(change: (item: T) => U): Series<U>;
  reduce<U>(step: (before: U, item: T) => U, first: U): U;
}

/** A series that keeps nothing: each use goes through its source anew, by `some`. */
export function lazySeries<T>(some: Series<T>['some'], known?: number): Series<T> {
  let length = known;
  const series: Series<T> = {
    get length() {
      return (length ??= series.reduce((count) => count + 1, 0));
    },
    some,
    forEach(visit) {
      some((item) => {
        visit(item);
        return false;
      });
    },
    find(test) {
      let last: T | undefined;
      return some((item) => test((last = item))) ? last : undefined;
    },
    filter: (test) => lazySeries((ends) => some((item) => test(item) && ends(item))),
    map: (change) => lazySeries((ends) => some((item) => ends(change(item))), length),
    reduce(step, first) {
      let result = first;
      series.forEach((item) => (result = step(result, item)));
      return result;
    },
  };
  return series;
}

export function joinedSeries<T>(parts: readonly Series<T>[]): Series<T> {
  return lazySeries((ends) => parts.some((part) => part.some(ends)));
}

export function listOf<T>(series: Series<T>): T[] {
  const list: T[] = [];
  series.forEach((item) => list.push(item));
  return list;
}

/** In the order of their first appearance. */
export function distinct<T>(series: Series<T>): readonly T[] {
  return [...series.reduce((seen, item) => seen.add(item), new Set<T>())];
}

export function ascending(series: Series<number>): Float64Array {
  const numbers = new Float64Array(series.length);
  let next = 0;
  series.forEach((number) => (numbers[next++] = number));
  return numbers.sort();
}
