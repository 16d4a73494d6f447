// Which options of a protocol held commands back in the measure window, as its nodes report (node/kit/limits.ts).

import { LIMIT_INTERVAL_MS, LIMIT_TRACE } from '../../node/kit/limits.ts';
import { isFields } from '../../node/kit/shape.ts';
import type { LabEvent, Plan, Reason } from '../kinds.ts';
import { measureWindow } from './commands.ts';

/** A limit that binds once has met a burst, such as the backlog after an election. */
const MIN_SECONDS = 2;

export class Limits {
  readonly #options: { readonly [option: string]: unknown };
  readonly #window: { readonly fromMs: number; readonly toMs: number };
  /** For each option, the seconds of the window in which it was reported. */
  readonly #seconds = new Map<string, Set<number>>();

  constructor(plan: Plan) {
    this.#options = isFields(plan.options) ? plan.options : {};
    this.#window = measureWindow(plan);
  }

  observe({ name, detail: option, atMs }: LabEvent & { readonly type: 'trace' }): void {
    const { fromMs, toMs } = this.#window;
    if (name !== LIMIT_TRACE || atMs < fromMs || atMs >= toMs) return;
    if (typeof option !== 'string' || !Object.hasOwn(this.#options, option)) return;
    const second = Math.floor((atMs - fromMs) / LIMIT_INTERVAL_MS);
    this.#seconds.set(option, (this.#seconds.get(option) ?? new Set<number>()).add(second));
  }

  reasons(): readonly Reason[] {
    const of = Math.ceil((this.#window.toMs - this.#window.fromMs) / LIMIT_INTERVAL_MS);
    return [...this.#seconds]
      .filter(([, { size }]) => size >= Math.min(MIN_SECONDS, of))
      .map(([option, { size: seconds }]) => ({
        code: 'limit',
        effect: 'warning',
        text:
          `the option ${option} (${JSON.stringify(this.#options[option])}) held requests back in ${seconds} of ${of} ` +
          'measured seconds: raise it to see how much of the latency it causes',
        data: { option, seconds },
      }));
  }
}
