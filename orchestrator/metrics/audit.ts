// Whether the cluster was measured, or rather the load generator and the machine. The generator and the nodes report on
// themselves once a second. Wide limits decide whether the run is invalid as a measurement; narrow limits decide
// whether it can be a baseline for later runs.
//
// A single late second is noise of the machine, and the figures include it, because latency counts from the intended
// time. A node at its limit is a bottleneck only at a given rate; a closed loop is meant to bring nodes there.

import type { NodeId } from '../../node/contract.ts';
import type { Figure, LabEvent, Plan, Reason } from '../kinds.ts';
import type { Series } from '../spool/series.ts';
import { measureWindow } from './commands.ts';
import type { Outcome } from './commands.ts';
import { Percentiles } from './percentiles.ts';
import { isRealTime } from './validity.ts';

type Report = { readonly loopDelayMs: number; readonly cpuPct: number };
/** What exceeds the wide limit of its kind is not reported for the narrow one too. */
type Bottleneck = Omit<Reason, 'effect'> & { readonly kind: string };

type Limits = {
  /** A command counts as late beyond this lag, or beyond this share of the median commit latency if that is more. */
  readonly lagMs: number;
  readonly lagShare: number;
  /** The same limit for an event loop, which is briefly late at every garbage collection. */
  readonly loopMs: number;
  /** Share of the commands that may be late. */
  readonly lateShare: number;
  /** Percentage of one core that may be used. */
  readonly busyPct: number;
  /** Share of the seconds in the measure window that may exceed a limit. */
  readonly secondsShare: number;
};

const INVALID: Limits = { lagMs: 10, lagShare: 0.1, loopMs: 100, lateShare: 0.05, busyPct: 95, secondsShare: 0.5 };
/** 1 % of the commands corresponds to the p99 of the send lag. */
const NO_BASELINE: Limits = { lagMs: 2, lagShare: 0.05, loopMs: 20, lateShare: 0.01, busyPct: 80, secondsShare: 0.1 };

/** What the audit needs to know of the run. */
export type Audited = {
  readonly population: Series<Outcome>;
  readonly commitP50Ms: number | null;
  /** Processor time of each node in the measure window, which lasted windowMs. */
  readonly nodesCpuMs: ReadonlyMap<NodeId, number>;
  readonly windowMs: number;
};

export class Audit {
  readonly #plan: Plan;
  readonly #reports: Report[] = [];
  readonly #sendLagsMs: number[] = [];
  readonly #nodesLoopDelayMs = new Map<NodeId, number[]>();
  #memoryBytes: number | null = null;
  #capped = 0;

  constructor(plan: Plan) {
    this.#plan = plan;
  }

  observe(event: LabEvent): void {
    const { fromMs, toMs } = measureWindow(this.#plan);
    const counts = event.atMs >= fromMs && event.atMs <= toMs + 1000;
    // In virtual time nothing waits for a processor.
    const real = this.#plan.time === undefined;
    if (event.type === 'usage') this.#memoryBytes = Math.max(this.#memoryBytes ?? 0, event.rssBytes);
    if (event.type === 'generator') {
      this.#capped = Math.max(this.#capped, event.capped);
      if (counts) this.#sendLagsMs.push(event.sendLagMs);
      if (counts && real) this.#reports.push(event);
    } else if (event.type === 'usage' && counts && real) {
      const delays = this.#nodesLoopDelayMs.get(event.node);
      if (delays === undefined) this.#nodesLoopDelayMs.set(event.node, [event.loopDelayMs]);
      else delays.push(event.loopDelayMs);
    }
  }

  figures({ population, nodesCpuMs, windowMs }: Audited): { readonly [name: string]: Figure } {
    const most = (values: readonly number[], unit: Figure['unit']): Figure => ({
      value: values.length === 0 ? null : Math.max(...values),
      unit,
      bound: '=',
    });
    const lags = new Percentiles({ okMs: population.map(({ intendedMs, sentMs }) => sentMs - intendedMs) });
    return {
      'sendLag.p99': lags.percentile(0.99),
      'sendLag.max': most(this.#sendLagsMs, 'ms'),
      'loopDelay.max': most(
        this.#reports.map(({ loopDelayMs }) => loopDelayMs),
        'ms',
      ),
      'generatorCpu.max': most(
        this.#reports.map(({ cpuPct }) => cpuPct / 100),
        '',
      ),
      'nodeCpu.max': most(windowMs > 0 ? [...nodesCpuMs.values()].map((cpuMs) => cpuMs / windowMs) : [], ''),
      'nodeLoopDelay.max': most([...this.#nodesLoopDelayMs.values()].flat(), 'ms'),
      'nodeMemory.max': { value: this.#memoryBytes, unit: 'bytes', bound: '=' },
    };
  }

  reasons(audited: Audited): readonly Reason[] {
    const invalid = this.#bottlenecks(audited, INVALID);
    const kinds = new Set(invalid.map(({ kind }) => kind));
    const noisy = this.#bottlenecks(audited, NO_BASELINE).filter(({ kind }) => !kinds.has(kind));
    return [
      ...invalid.map(({ code, text, data }): Reason => ({ code, effect: 'invalid', text, data })),
      ...noisy.map(({ code, text, data }): Reason => ({ code, effect: 'noisy', text, data })),
    ];
  }

  #bottlenecks(audited: Audited, limits: Limits): readonly Bottleneck[] {
    const reasons = this.#generator(audited, limits);
    return this.#plan.load.ratePerSecond === null || audited.windowMs <= 0
      ? reasons
      : [...reasons, ...this.#nodes(audited, limits)];
  }

  #generator({ population, commitP50Ms, windowMs }: Audited, limits: Limits): readonly Bottleneck[] {
    const reasons: Bottleneck[] = [];
    if (this.#capped > 0)
      reasons.push({
        kind: 'sessions',
        code: 'overload',
        data: { arrivals: this.#capped, maxSessions: this.#plan.load.maxSessions },
        text:
          `${this.#capped} arrivals found no free session (load.maxSessions ${this.#plan.load.maxSessions}): the ` +
          'cluster did not keep up with the rate',
      });
    if (windowMs > 0 && population.length === 0)
      reasons.push({
        kind: 'nothing',
        code: 'no-requests',
        data: {},
        text: 'no command was sent in the measure window',
      });
    const lagLimitMs = Math.max(limits.lagMs, limits.lagShare * (commitP50Ms ?? 0));
    const late = population.filter(({ intendedMs, sentMs }) => sentMs - intendedMs > lagLimitMs).length;
    if (late > limits.lateShare * population.length)
      reasons.push({
        kind: 'lag',
        code: isRealTime(this.#plan) ? 'machine-busy' : 'send-lag',
        data: { late, requests: population.length, limitMs: lagLimitMs },
        text:
          `the load generator sent ${late} of ${population.length} commands more than ` +
          `${lagLimitMs.toFixed(0)} ms late`,
      });
    const seconds = this.#reports.length;
    const often = (count: number) => seconds > 0 && count > limits.secondsShare * seconds;
    const loopLimitMs = Math.max(limits.loopMs, limits.lagShare * (commitP50Ms ?? 0));
    const delayed = this.#reports.filter(({ loopDelayMs }) => loopDelayMs > loopLimitMs).length;
    if (often(delayed))
      reasons.push({
        kind: 'loop',
        code: 'machine-busy',
        data: { lateSeconds: delayed, seconds, limitMs: loopLimitMs },
        text:
          `the load generator's event loop was more than ${loopLimitMs.toFixed(0)} ms late in ${delayed} of ` +
          `${seconds} seconds`,
      });
    const busy = this.#reports.filter(({ cpuPct }) => cpuPct > limits.busyPct).length;
    if (often(busy))
      reasons.push({
        kind: 'cpu',
        code: 'generator-overload',
        data: { busySeconds: busy, seconds, limitPct: limits.busyPct },
        text:
          'the load generator used ' +
          `${limits === INVALID ? 'a whole core' : `more than ${limits.busyPct} % of a core`} in ${busy} of ` +
          `${seconds} seconds`,
      });
    return reasons;
  }

  #nodes({ nodesCpuMs, windowMs, commitP50Ms }: Audited, limits: Limits): readonly Bottleneck[] {
    const reasons: Bottleneck[] = [];
    const loopLimitMs = Math.max(limits.loopMs, limits.lagShare * (commitP50Ms ?? 0));
    for (const [node, cpuMs] of nodesCpuMs) {
      const pct = (100 * cpuMs) / windowMs;
      if (pct > limits.busyPct)
        reasons.push({
          kind: `cpu ${node}`,
          code: 'node-overload',
          data: { node, cpuPct: pct },
          text: `${node} used ${pct.toFixed(0)} % of a core: the rate is more than it can do here`,
        });
    }
    for (const [node, delaysMs] of this.#nodesLoopDelayMs) {
      const late = delaysMs.filter((delayMs) => delayMs > loopLimitMs).length;
      if (late > limits.secondsShare * delaysMs.length)
        reasons.push({
          kind: `loop ${node}`,
          code: 'machine-busy',
          data: { node, lateSeconds: late, seconds: delaysMs.length, limitMs: loopLimitMs },
          text:
            `${node}'s event loop was more than ${loopLimitMs.toFixed(0)} ms late in ${late} of ` +
            `${delaysMs.length} seconds`,
        });
    }
    return reasons;
  }
}
