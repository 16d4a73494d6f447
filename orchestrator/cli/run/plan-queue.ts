// Which plans of a parallel simulation wait, run and have ended, by their index.

import type { Plan } from '../../kinds.ts';
import type { Ran } from './run-plan.ts';

export class PlanQueue {
  /** The first plan that failed. Those after it do not count. */
  failedAt = Infinity;
  error: unknown;
  ended = 0;
  readonly #plans: readonly Plan[];
  #waiting: number[];
  /** How much of each running plan is done. */
  readonly #shares = new Map<number, number>();
  readonly #results = new Map<number, Ran>();
  #delivered = 0;

  constructor(plans: readonly Plan[]) {
    this.#plans = plans;
    this.#waiting = [...plans.keys()];
  }

  get waiting(): number {
    return this.#waiting.length;
  }

  get share(): number {
    return [...this.#shares.values()].reduce((sum, share) => sum + share, this.ended) / this.#plans.length;
  }

  take(): number | undefined {
    return this.#waiting.shift();
  }

  putBack(index: number): void {
    this.#shares.delete(index);
    if (index < this.failedAt) this.#waiting = [index, ...this.#waiting].sort((a, b) => a - b);
  }

  advance(index: number, share: number): void {
    this.#shares.set(index, share);
  }

  end(index: number, ran: Ran): void {
    this.#shares.delete(index);
    this.#results.set(index, ran);
    this.ended++;
  }

  fail(index: number, error: unknown): void {
    this.#shares.delete(index);
    if (index > this.failedAt) return;
    this.failedAt = index;
    this.error = error;
    this.#waiting = this.#waiting.filter((each) => each < index);
  }

  /** The new results up to the first plan that has none yet. */
  *inOrder(): Generator<Ran> {
    for (let ran; (ran = this.#results.get(this.#delivered)) !== undefined; yield ran) this.#delivered++;
  }

  /** Those behind a plan that Ctrl-C kept from running again. */
  rest(): readonly Ran[] {
    return [...this.#results]
      .filter(([index]) => index >= this.#delivered && index < this.failedAt)
      .sort(([a], [b]) => a - b)
      .map(([, ran]) => ran);
  }
}
