// How network.schedule changed the links: how late changes were, how many were skipped, and in which part of the window
// the links were those of its begin. A closed form describes a single network, so only that part counts for it.

import type { Figure, LabEvent, Reason } from '../kinds.ts';
import { count, type Window } from './commands.ts';

/** A change that is later than the interval of scheduled jitter is not where the plan has it. */
const MAX_LAG_MS = 100;

export class LinkChanges {
  readonly #window: Window;
  #fromMs: number;
  #toMs = Infinity;
  #lagMs: number | null = null;
  #skipped = 0;

  constructor(window: Window) {
    this.#window = window;
    this.#fromMs = window.fromMs;
  }

  observe({ atMs, plannedMs, skipped }: LabEvent & { readonly type: 'scheduled-links' }): void {
    const { fromMs } = this.#window;
    this.#lagMs = Math.max(this.#lagMs ?? 0, atMs - plannedMs);
    this.#skipped += skipped;
    if (plannedMs <= fromMs) this.#fromMs = Math.max(fromMs, atMs);
    // Where steps were skipped at the begin of the window, it is unknown which links the window began with.
    else this.#toMs = Math.min(this.#toMs, skipped > 0 && this.#toMs === Infinity ? fromMs : plannedMs);
  }

  /** The part of this time in which the links were those planned for the begin of the measure window. */
  within({ fromMs, toMs }: Window): Window {
    return { fromMs: Math.max(fromMs, this.#fromMs), toMs: Math.min(toMs, this.#toMs) };
  }

  figures(): { readonly [name: string]: Figure } {
    return {
      'linkLag.max': { value: this.#lagMs, unit: 'ms', bound: '=' },
      linksSkipped: count(this.#lagMs === null ? null : this.#skipped),
    };
  }

  reasons(): readonly Reason[] {
    const lateMs = this.#lagMs ?? 0;
    if (lateMs <= MAX_LAG_MS) return [];
    const text = `the links changed up to ${Math.round(lateMs)} ms later than network.schedule says`;
    return [{ code: 'injected-late', effect: 'noisy', text, data: { lateMs } }];
  }
}
