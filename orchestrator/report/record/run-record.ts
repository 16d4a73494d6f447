// What a page shows of one run. It is collected while the events pass by and reduced to what a chart can show, so that
// a page with many runs stays small. Times are ms since the begin of the measure window, as in the experiment file.

import type { AnySubject, Expected, NodeId } from '../../../node/contract.ts';
import { regionRowsOf } from '../../format/latency-metrics.ts';
import type { FaultInterval, LabEvent, Plan, Summary } from '../../kinds.ts';
import { closedFormOf } from '../../metrics/closed-form/expected-rows.ts';
import { factsOf } from '../../metrics/closed-form/facts.ts';
import { blend, mixtureQuantile } from '../../metrics/closed-form/mixture.ts';
import { Commands, measureWindow } from '../../metrics/commands.ts';
import { Roles, type RoleSpan } from '../../metrics/role-spans.ts';
import { FaultLog } from '../../metrics/timeline/fault-log.ts';
import { ascending, listOf, type Series } from '../../spool/series.ts';
import type { Swap } from '../../spool/spool.ts';
import { type Bucket, bucketsOf, columnMs, countsOf, outline, type Point } from './buckets.ts';
import { type LinkLine, LinkLines } from './link-lines.ts';
import { type Pending, PendingLine } from './pending-line.ts';

/** A fault that does not end reaches to the end of the measure window. */
export type FaultSpan = Omit<FaultInterval, 'toMs'> & { readonly toMs: number };
export type Lost = { readonly atMs: number; readonly failed: number; readonly unknown: number };

export type RunRecord = {
  readonly summary: Summary;
  /** The machine and software of the run, as in environment.json. */
  readonly environment: unknown;
  readonly leadership: 'stable' | 'rotating' | 'none';
  readonly spanMs: number;
  /** All samples by intended time where there are few; otherwise none, and the buckets stand for them. */
  readonly samples: readonly Point[];
  readonly latency: readonly Bucket[];
  /** Commands that were not answered with ok, by intended time. */
  readonly lost: readonly Lost[];
  /** Latency at each of CDF_SHARES; null where it falls on a command that was not answered with ok. */
  readonly quantiles: readonly (number | null)[];
  /** The same for the closed form, with client regions weighted by their samples; null where there is none. */
  readonly closedForm: readonly number[] | null;
  readonly throughput: {
    readonly columnMs: number;
    readonly ok: readonly number[];
    readonly offered: readonly number[];
  };
  readonly faults: readonly FaultSpan[];
  readonly roles: readonly RoleSpan[];
  /** The links that network.schedule changes in the measure window. */
  readonly links: readonly LinkLine[];
  readonly clocks: readonly { readonly node: NodeId; readonly points: readonly Point[] }[];
  /** null where no entry of the log lets the others be committed. */
  readonly pending: Pending | null;
  /** Rounds that had a command to decide; null unless leadership rotates. */
  readonly rounds: { readonly all: number; readonly lost: number } | null;
};

const COLUMNS = 360;
const CLOCK_COLUMNS = 120;
const MAX_DOTS = 2_500;

/** Every per cent, and the tail in finer steps. */
export const CDF_SHARES: readonly number[] = [
  ...Array.from({ length: 99 }, (_, index) => (index + 1) / 100),
  0.993,
  0.995,
  0.997,
  0.999,
  0.9999,
  1,
];

/** Events that a page never shows, which are most of them. */
const NEVER_READ = ['sent', 'received', 'arrived', 'rejected', 'attempt', 'traffic', 'usage', 'trace'] as const;

export class RunRecorder {
  /** Events of these types have no effect, so a reader of a file can skip their lines. */
  readonly unread: ReadonlySet<LabEvent['type']>;
  readonly #plan: Plan;
  readonly #protocol: AnySubject | null;
  readonly #originMs: number;
  readonly #spanMs: number;
  readonly #commands: Commands;
  readonly #roles: Roles;
  readonly #links: LinkLines;
  readonly #pending: PendingLine | null;
  readonly #leadership: RunRecord['leadership'];
  readonly #clocks = new Map<NodeId, Point[]>();
  /** For the results of earlier versions, which have no timeline. */
  readonly #faults = new FaultLog();
  readonly #flushMs: number[] = [];
  #lastMs = 0;

  /** protocol: null where the registry does not have it, so that there is no closed form. */
  constructor(plan: Plan, protocol: AnySubject | null, swap?: Swap) {
    this.#plan = plan;
    this.#protocol = protocol;
    const { fromMs, toMs } = measureWindow(plan);
    this.#originMs = fromMs;
    this.#spanMs = toMs - fromMs;
    this.#commands = new Commands(plan, swap);
    this.#links = new LinkLines(plan, fromMs);
    this.#roles = new Roles(plan.nodes.map(({ id }) => id));
    this.#leadership = protocol?.leadership?.(plan.options) ?? 'stable';
    const tick = protocol?.tick?.(plan.options) ?? null;
    this.#pending = tick === null ? null : new PendingLine(fromMs, tick.name, swap);
    this.unread = new Set([
      ...NEVER_READ,
      ...(plan.fsyncMs === 'real' ? [] : (['durable'] as const)),
      ...(tick === null ? (['placed', 'committed'] as const) : []),
    ]);
  }

  /** Takes events in order of atMs. */
  observe(event: LabEvent): void {
    const { atMs } = event;
    this.#lastMs = atMs;
    switch (event.type) {
      case 'invoke':
      case 'reply':
        return this.#commands.observe(event);
      case 'status':
        return this.#roles.observe(event);
      case 'action':
        return this.#roles.observe(event);
      case 'fault':
        return void this.#faults.observe(event);
      case 'scheduled-links':
        return this.#links.observe(event);
      case 'placed':
      case 'committed':
        return this.#pending?.observe(event);
      case 'clock':
        return this.#clock(event.node, { atMs: atMs - this.#originMs, value: event.errorMs });
      case 'durable':
        if (this.#plan.fsyncMs === 'real') this.#flushMs.push(event.tookMs);
    }
  }

  finish(summary: Summary, environment: unknown): RunRecord {
    this.#commands.finish(this.#lastMs);
    const { population } = this.#commands;
    const points = population
      .filter(({ outcome }) => outcome === 'ok')
      .map(({ intendedMs, endedMs }) => ({ atMs: intendedMs - this.#originMs, value: endedMs - intendedMs }));
    const width = columnMs(this.#spanMs, COLUMNS);
    const columns = Math.max(1, Math.ceil(this.#spanMs / width));
    const inWindow = (timesMs: Series<number>) =>
      countsOf(
        timesMs.filter((atMs) => atMs >= 0 && atMs < this.#spanMs),
        columns * width,
        columns,
      );
    const leadership = this.#leadership;
    return {
      summary,
      environment,
      leadership,
      spanMs: this.#spanMs,
      samples: points.length <= MAX_DOTS ? listOf(points) : [],
      latency: bucketsOf(points, this.#spanMs, COLUMNS),
      lost: this.#lost(),
      quantiles: quantilesOf(
        points.map(({ value }) => value),
        population.length,
      ),
      closedForm: this.#closedForm(summary),
      throughput: {
        columnMs: width,
        ok: inWindow(this.#commands.okMs.all.map((atMs) => atMs - this.#originMs)),
        offered: inWindow(population.map(({ intendedMs }) => intendedMs - this.#originMs)),
      },
      faults: (summary.timeline?.faults ?? this.#faults.intervals)
        .map((fault) => ({
          ...fault,
          fromMs: fault.fromMs - this.#originMs,
          toMs: Math.min((fault.toMs ?? Infinity) - this.#originMs, this.#spanMs),
        }))
        .filter(({ fromMs, toMs }) => toMs >= 0 && fromMs <= this.#spanMs),
      roles: this.#roles.finish(this.#originMs, this.#originMs + this.#spanMs),
      links: this.#links.finish(this.#spanMs),
      clocks: this.#plan.nodes.flatMap(({ id: node }) => {
        const all = this.#clocks.get(node);
        return all === undefined ? [] : [{ node, points: outline(all, this.#spanMs, CLOCK_COLUMNS) }];
      }),
      pending: this.#pending?.finish(this.#spanMs) ?? null,
      rounds: roundsOf(summary),
    };
  }

  #clock(node: NodeId, point: Point): void {
    if (point.atMs < 0 || point.atMs > this.#spanMs) return;
    const points = this.#clocks.get(node);
    if (points === undefined) this.#clocks.set(node, [point]);
    else points.push(point);
  }

  #lost(): readonly Lost[] {
    const of = (wanted: readonly string[]) =>
      this.#commands.population
        .filter(({ outcome }) => wanted.includes(outcome))
        .map(({ intendedMs }) => intendedMs - this.#originMs);
    const failed = countsOf(of(['fail']), this.#spanMs, COLUMNS);
    const unknown = countsOf(of(['unknown', 'open']), this.#spanMs, COLUMNS);
    return failed
      .map((count, column) => ({
        atMs: ((column + 0.5) * this.#spanMs) / COLUMNS,
        failed: count,
        unknown: unknown[column] as number,
      }))
      .filter((bucket) => bucket.failed + bucket.unknown > 0);
  }

  /**
   * null unless it reproduces the figures of the summary: a page shows only the closed form that the run was judged by.
   */
  #closedForm(summary: Summary): readonly number[] | null {
    const [rows, { certificate }] = [regionRowsOf(summary), summary];
    const protocol = this.#protocol;
    const samples = rows.reduce((sum, row) => sum + row.samples, 0);
    if (protocol === null || samples === 0) return null;
    const flushesMs = this.#flushMs.sort((a, b) => a - b);
    const facts = factsOf(this.#plan, flushesMs[Math.max(0, Math.ceil(flushesMs.length / 2) - 1)] ?? 0, certificate);
    const parts: { readonly share: number; readonly expected: Expected }[] = [];
    for (const row of rows) {
      const expected = closedFormOf({ plan: this.#plan, protocol, facts }, row);
      if (expected === null || Math.abs(mixtureQuantile(expected, 0.5) - row.expectedP50Ms) > 0.01) return null;
      parts.push({ share: row.samples / samples, expected });
    }
    const mixture = blend(parts);
    return CDF_SHARES.map((share) => mixtureQuantile(mixture, share));
  }
}

function roundsOf({ metrics }: Summary): RunRecord['rounds'] {
  const [all, share] = [metrics['rounds']?.value ?? null, metrics['rounds.yield']?.value ?? null];
  return all === null || share === null ? null : { all, lost: Math.round(all * (1 - share / 100)) };
}

/** Quantiles by nearest rank over the whole population, in which commands without an ok rank above every number. */
function quantilesOf(okMs: Series<number>, all: number): readonly (number | null)[] {
  const sorted = ascending(okMs);
  return CDF_SHARES.map((share) => sorted[Math.max(1, Math.ceil(share * all - 1e-9)) - 1] ?? null);
}
