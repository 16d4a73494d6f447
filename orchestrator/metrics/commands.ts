// The outcome of each client command. The population is defined by the intended send time and not by the answer:
// leaving out commands that were never answered would make a bad tail look good.

import type { CommandId } from '../../node/contract.ts';
import type { Figure, LabEvent, Plan } from '../kinds.ts';
import type { Series } from '../spool/series.ts';
import { Spool, type Swap } from '../spool/spool.ts';
import { METRICS } from './names.ts';
import { type Outcome, Outcomes } from './outcomes.ts';
import { Percentiles } from './percentiles.ts';

export type { Outcome };

export type Window = { readonly fromMs: number; readonly toMs: number };

export function measureWindow(plan: Plan): Window {
  return { fromMs: plan.warmupMs, toMs: plan.warmupMs + plan.measureMs };
}

export function isIn(window: Window, atMs: number): boolean {
  return atMs >= window.fromMs && atMs < window.toMs;
}

/** The latencies of these outcomes, counted from the intended or from the actual send time. */
export function latenciesOf(outcomes: Series<Outcome>, since: 'intendedMs' | 'sentMs'): Percentiles {
  const waitedMs = (some: Series<Outcome>) => some.map((each) => each.endedMs - each[since]);
  const ok = outcomes.filter(({ outcome }) => outcome === 'ok');
  const others = ok.length === outcomes.length ? [] : outcomes.filter(({ outcome }) => outcome !== 'ok');
  const censored = others.filter(({ outcome }) => outcome !== 'fail');
  const failed = others.length - censored.length;
  return new Percentiles({ okMs: waitedMs(ok), censoredMs: waitedMs(censored), failed });
}

export class Commands {
  /** In the order of intended times. Empty until finish(). */
  population: Series<Outcome> = [];
  /** The times of the answers with ok that lie in the measure window. */
  readonly okMs: Spool<number>;
  readonly #outcomes: Outcomes;
  readonly #window: Window;
  readonly #open = new Map<CommandId, Outcome>();

  constructor(plan: Plan, swap?: Swap) {
    this.okMs = new Spool(swap);
    this.#outcomes = new Outcomes(swap);
    this.#window = measureWindow(plan);
  }

  observe(event: LabEvent): void {
    if (event.type === 'invoke') {
      const { intendedMs, region } = event;
      if (!isIn(this.#window, intendedMs)) return;
      const outcome: Outcome = {
        region,
        reads: event.command.op.type === 'get',
        intendedMs,
        sentMs: event.atMs,
        endedMs: event.atMs,
        outcome: 'open',
        reason: null,
      };
      this.#open.set(event.command.id, outcome);
      this.#outcomes.add(outcome);
    } else if (event.type === 'reply') {
      const { reply } = event;
      if (reply.outcome === 'ok' && isIn(this.#window, event.atMs)) this.okMs.push(event.atMs);
      const outcome = this.#open.get(event.id);
      if (outcome === undefined) return;
      this.#open.delete(event.id);
      outcome.endedMs = event.atMs;
      outcome.outcome = reply.outcome;
      outcome.reason = reply.outcome === 'ok' ? null : reply.reason;
    }
  }

  /** Closes the commands that are still open after an interrupted run: they waited until the last event. */
  finish(lastMs: number): void {
    for (const outcome of this.#open.values()) outcome.endedMs = lastMs;
    this.#open.clear();
    this.population = this.#outcomes.byIntendedTime();
  }

  /** seconds: how much of the measure window the run has reached. */
  figures(seconds: number): { readonly [name: string]: Figure } {
    const commit = latenciesOf(this.population, 'intendedMs');
    const service = latenciesOf(this.population, 'sentMs');
    const perSecond = (count: number): Figure => ({
      value: seconds > 0 ? count / seconds : null,
      unit: '/s',
      bound: '=',
    });
    const errors = Object.fromEntries(
      METRICS.filter(({ name }) => name.startsWith('errors.')).map(({ name }) => [name, 0]),
    );
    let failures = 0;
    this.population.forEach(({ outcome, reason }) => {
      if (outcome !== 'fail' && outcome !== 'unknown') return;
      failures++;
      const name = `errors.${outcome}.${reason}`;
      errors[name] = (errors[name] ?? 0) + 1;
    });
    return {
      'commit.p50': commit.percentile(0.5),
      'commit.p90': commit.percentile(0.9),
      'commit.p99': commit.percentile(0.99),
      'commit.p99.9': commit.percentile(0.999),
      'commit.max': commit.max(),
      'commit.mean': commit.mean(),
      ...this.#readsAndWrites(),
      'service.p50': service.percentile(0.5),
      'service.p99': service.percentile(0.99),
      samples: count(commit.size),
      throughput: perSecond(this.okMs.length),
      offered: perSecond(commit.size),
      answered: perSecond(this.population.filter(({ outcome }) => outcome === 'ok').length),
      errors: count(failures),
      ...Object.fromEntries(Object.entries(errors).map(([name, number]) => [name, count(number)])),
    };
  }

  /** Empty unless there are both. */
  #readsAndWrites(): { readonly [name: string]: Figure } {
    const reads = this.population.filter((outcome) => outcome.reads);
    const writes = this.population.filter((outcome) => !outcome.reads);
    if (reads.length === 0 || writes.length === 0) return {};
    return {
      'reads.p50': latenciesOf(reads, 'intendedMs').percentile(0.5),
      'writes.p50': latenciesOf(writes, 'intendedMs').percentile(0.5),
    };
  }
}

export function count(value: number | null): Figure {
  return { value, unit: '', bound: '=' };
}
