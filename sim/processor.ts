// The processor of a simulated node: it does one thing after the other. Each message costs time where it is sent and
// where it is received, a request of a client and its reply too.

export type CpuCosts = { readonly messageMs: number; readonly kilobyteMs: number };

export class Processor {
  /** When all that it has taken on will be done. */
  freeAtMs = 0;
  readonly #costs: CpuCosts;

  constructor(costs: CpuCosts) {
    this.#costs = costs;
  }

  /** Returns when this is done. messages: a fraction for one frame of several. */
  work(nowMs: number, messages: number, bytes: number): number {
    const { messageMs, kilobyteMs } = this.#costs;
    this.freeAtMs = Math.max(this.freeAtMs, nowMs) + messages * messageMs + (bytes / 1000) * kilobyteMs;
    return this.freeAtMs;
  }
}
