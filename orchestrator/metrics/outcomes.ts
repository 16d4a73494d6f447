// Stores the outcomes of a run. Figures go through them dozens of times, so they are swapped as plain numbers.

import type { Series } from '../spool/series.ts';
import { Spool, type Swap } from '../spool/spool.ts';

/** endedMs: when the final outcome was known; until then the time of the last event. */
export type Outcome = {
  readonly region: string;
  readonly reads: boolean;
  readonly intendedMs: number;
  readonly sentMs: number;
  endedMs: number;
  outcome: 'ok' | 'fail' | 'unknown' | 'open';
  reason: string | null;
};

/** Three times, and the number of an outcome that is alike in all else. */
const NUMBERS = 4;

export class Outcomes {
  readonly #swap: Swap | undefined;
  readonly #sent: Spool<Outcome>;
  readonly #kinds: Outcome[] = [];
  #latestMs = -Infinity;
  /** No command was sent after one whose intended time is later by more than this. */
  #disorderMs = 0;

  constructor(swap?: Swap) {
    this.#swap = swap;
    this.#sent = this.#newSpool();
  }

  /** It may be changed as long as it is open. */
  add(outcome: Outcome): void {
    this.#latestMs = Math.max(this.#latestMs, outcome.intendedMs);
    this.#disorderMs = Math.max(this.#disorderMs, this.#latestMs - outcome.intendedMs);
    this.#sent.push(outcome);
  }

  byIntendedTime(): Series<Outcome> {
    if (this.#disorderMs === 0) return this.#sent.all;
    const sorted = this.#newSpool();
    let waiting: Outcome[] = [];
    const pass = (beforeMs: number) => {
      waiting.sort((a, b) => a.intendedMs - b.intendedMs);
      for (const each of waiting) if (each.intendedMs < beforeMs) sorted.push(each);
      waiting = waiting.filter(({ intendedMs }) => intendedMs >= beforeMs);
    };
    let most = 0;
    for (const outcome of this.#sent) {
      if (waiting.push(outcome) <= most) continue;
      // Twice the disorder leaves room for rounding.
      pass(outcome.intendedMs - 2 * this.#disorderMs);
      most = 2 * waiting.length;
    }
    pass(Infinity);
    return sorted.all;
  }

  #newSpool(): Spool<Outcome> {
    return new Spool(this.#swap, {
      isOpen: ({ outcome }) => outcome === 'open',
      put: (page, swap) => {
        const read = swap.put(this.#packed(page));
        return () => this.#unpacked(read());
      },
    });
  }

  #packed(page: readonly Outcome[]): Float64Array {
    const numbers = new Float64Array(NUMBERS * page.length);
    for (const [index, each] of page.entries())
      numbers.set([each.intendedMs, each.sentMs, each.endedMs, this.#kindOf(each)], NUMBERS * index);
    return numbers;
  }

  #kindOf(one: Outcome): number {
    const known = this.#kinds.findIndex(
      ({ region, reads, outcome, reason }) =>
        region === one.region && reads === one.reads && outcome === one.outcome && reason === one.reason,
    );
    return known < 0 ? this.#kinds.push(one) - 1 : known;
  }

  #unpacked(numbers: Float64Array): Outcome[] {
    const page: Outcome[] = [];
    for (let at = 0; at < numbers.length; at += NUMBERS) {
      const { region, reads, outcome, reason } = this.#kinds[numbers[at + 3]!]!;
      const intendedMs = numbers[at]!;
      page.push({ region, reads, intendedMs, sentMs: numbers[at + 1]!, endedMs: numbers[at + 2]!, outcome, reason });
    }
    return page;
  }
}
