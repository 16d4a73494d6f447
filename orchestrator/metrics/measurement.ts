// Passes each event of a run to the figures that need it, and gathers them in the end, with the reasons why they may
// not count.

import type { Certificate } from '../../netem/certificate.ts';
import type { AnySubject, Facts } from '../../node/contract.ts';
import { failedRequests } from '../format/reasons.ts';
import type {
  AttributionSummary,
  ExpectedRow,
  Figure,
  LabEvent,
  Plan,
  Reason,
  SilentNode,
  Summary,
  Timeline,
} from '../kinds.ts';
import type { Swap } from '../spool/spool.ts';
import { Attribution } from './attribution/attribution.ts';
import { Audit } from './audit.ts';
import { type ExpectedInput, expectedRows, optimumFigures } from './closed-form/expected-rows.ts';
import { factsOf } from './closed-form/facts.ts';
import { runLeaderOf } from './closed-form/leader-places.ts';
import { latencyIn, normalFigures, steadyFigures } from './closed-form/steady-figures.ts';
import { tooQuickReason } from './closed-form/too-quick.ts';
import { Commands, count, measureWindow } from './commands.ts';
import type { Window } from './commands.ts';
import { Commits } from './commits.ts';
import { Costs } from './costs.ts';
import { expectedOutageFigure, LeaderCrashes } from './elections/leader-crashes.ts';
import { Flushes } from './flushes.ts';
import { Leaders } from './leaders.ts';
import { Limits } from './limits.ts';
import { LinkChanges } from './link-changes.ts';
import { Machines } from './machines.ts';
import { METRICS } from './names.ts';
import { lateLinks, NetworkCertificate, networkReasons } from './network-certificate.ts';
import { idleFaults } from './outages/idle-faults.ts';
import { beforeFaults, outagesOf, spansOf } from './outages/outages.ts';
import { phaseLockReason } from './phase-lock.ts';
import { phaseRows } from './phases.ts';
import { regionRows } from './regions.ts';
import { Retries } from './retries.ts';
import { Rounds } from './rounds.ts';
import { SilentNodes } from './silent-nodes.ts';
import { TimelineBuilder, timelineFigures } from './timeline/timeline.ts';
import { isRealTime, type Validity, validityOf } from './validity.ts';

type Measured = Pick<
  Summary,
  'metrics' | 'regions' | 'phases' | 'expected' | 'normalExpected' | 'leader' | 'outages' | 'certificate' | 'machines'
> &
  Validity & {
    readonly silentNodes: readonly SilentNode[];
    readonly timeline: Timeline;
    readonly attribution: AttributionSummary | null;
  };

export class Measurement {
  readonly #plan: Plan;
  readonly #protocol: AnySubject;
  readonly #older: boolean;
  readonly #attribution: Attribution;
  readonly #commands: Commands;
  readonly #commits: Commits;
  readonly #costs: Costs;
  readonly #audit: Audit;
  readonly #retries: Retries;
  readonly #rounds: Rounds;
  readonly #leaders = new Leaders();
  readonly #timeline: TimelineBuilder;
  readonly #crashes = new LeaderCrashes();
  readonly #silentNodes: SilentNodes;
  readonly #linkChanges: LinkChanges;
  readonly #flushes: Flushes;
  readonly #limits: Limits;
  readonly #certificate: NetworkCertificate;
  readonly #machines: Machines;
  #clockErrorMs: number | null = null;
  #lastMs = 0;
  #readsBack = false;

  constructor(plan: Plan, protocol: AnySubject, older: boolean, swap?: Swap) {
    this.#plan = plan;
    this.#protocol = protocol;
    this.#older = older;
    this.#attribution = new Attribution(plan, protocol);
    this.#commands = new Commands(plan, swap);
    this.#linkChanges = new LinkChanges(measureWindow(plan));
    this.#commits = new Commits(plan, swap);
    this.#costs = new Costs(plan);
    this.#flushes = new Flushes(plan);
    this.#limits = new Limits(plan);
    this.#certificate = new NetworkCertificate(plan);
    this.#machines = new Machines(plan);
    this.#audit = new Audit(plan);
    this.#retries = new Retries(plan);
    this.#rounds = new Rounds(plan);
    this.#timeline = new TimelineBuilder(plan, protocol, this.#leaders, swap);
    this.#silentNodes = new SilentNodes(plan, protocol);
  }

  observe(event: LabEvent): void {
    this.#lastMs = event.atMs;
    this.#attribution.observe(event);
    this.#timeline.observe(event);
    switch (event.type) {
      case 'sent':
      case 'received':
      case 'arrived':
      case 'rejected':
        return;
      case 'trace':
        return this.#limits.observe(event);
      case 'action':
        this.#silentNodes.observe(event);
        return this.#crashes.observe(event);
      case 'restored':
        return this.#silentNodes.observe(event);
      case 'scheduled-links':
        return this.#linkChanges.observe(event);
      case 'attempt':
        this.#rounds.observe(event);
        return this.#retries.observe(event);
      case 'back-off':
      case 'breaker':
        return this.#retries.observe(event);
      case 'invoke':
      case 'reply':
        this.#retries.observe(event);
        this.#rounds.observe(event);
        if (this.#plan.system !== undefined) this.#answered(event);
        return this.#commands.observe(event);
      case 'committed':
        this.#rounds.observe(event);
        this.#silentNodes.observe(event);
        return this.#commits.observe(event);
      case 'placed':
        return this.#commits.observe(event);
      case 'status':
        this.#rounds.observe(event);
        this.#leaders.observe(event);
        this.#silentNodes.observe(event);
        return this.#costs.observe(event);
      case 'traffic':
        return this.#costs.observe(event);
      case 'usage':
        this.#audit.observe(event);
        return this.#costs.observe(event);
      case 'generator':
        return this.#audit.observe(event);
      case 'durable':
        return this.#flushes.observe(event);
      case 'certificate':
      case 'counters':
        return this.#certificate.observe(event);
      case 'machines':
        this.#certificate.observe(event);
        return this.#machines.observe(event);
      case 'machine':
      case 'effect':
        return this.#machines.observe(event);
      case 'read-back':
        this.#readsBack = true;
        return;
      case 'clock':
        this.#clockErrorMs = Math.max(this.#clockErrorMs ?? 0, Math.abs(event.errorMs));
    }
  }

  /** The restart before the last reads would look like a usual gap between commits. */
  #answered(event: LabEvent): void {
    if (event.type === 'reply' && event.reply.outcome === 'ok' && !this.#readsBack) this.#commits.answered(event.atMs);
  }

  finish(partial: boolean): Measured {
    const plan = this.#plan;
    const window = this.#window(partial);
    const windowMs = window.toMs - window.fromMs;
    this.#commands.finish(this.#lastMs);
    const { population } = this.#commands;
    const spans = spansOf(this.#timeline.faults.intervals);
    const steady = this.#linkChanges.within(beforeFaults(spans, window));
    const certificate = this.#certificate.finish();
    const facts = factsOf(plan, this.#flushes.realMs(), certificate, this.#older);
    const silentNodes = this.#silentNodes.finish(this.#lastMs);
    const commitsMs = this.#commits.timesMs.all;
    const timeline = this.#timeline.finish({ facts, population, commitsMs, silentNodes, window });
    const leader = this.#leaders.throughout(steady);
    const compared = { plan, protocol: this.#protocol, facts, leader, population, steady };
    const expected = expectedRows(compared);
    const leadership = this.#protocol.leadership?.(plan.options) ?? 'stable';
    const stable = leadership === 'stable';
    const leaders = stable ? this.#leaders : null;
    const outages = outagesOf(spans, leaders, commitsMs, population, window);
    const first = leaders?.first(window) ?? null;
    const rows = stable
      ? this.#crashes.beside(outages.rows, { plan, protocol: this.#protocol, facts, leaders: this.#leaders })
      : outages.rows;
    const latency = this.#latency(compared, expected, this.#linkChanges.within(timeline.steady));
    const commands = this.#commands.figures(windowMs / 1000);
    const audited = {
      population,
      commitP50Ms: commands['commit.p50']?.value ?? null,
      nodesCpuMs: this.#costs.cpuMs(),
      windowMs,
    };
    const metrics: { readonly [name: string]: Figure } = {
      ...commands,
      ...this.#machines.limited({ ...this.#commits.figures(), ...outages.figures, ...timelineFigures(timeline) }),
      ...this.#costs.figures(this.#commits.inWindow()),
      ...this.#flushes.figures(),
      'outage.expected': expectedOutageFigure(rows),
      ...optimumFigures(expected, plan),
      ...latency.figures,
      ...this.#linkChanges.figures(),
      ...this.#audit.figures(audited),
      ...this.#retries.figures(),
      ...this.#rounds.figures(leadership === 'rotating'),
      ...this.#orderFigures(facts, stable, window),
      'clockError.max': { value: this.#clockErrorMs, unit: 'ms', bound: '=' },
    };
    const failed = failedRequests([{ metrics }]);
    const tooQuick = this.#older ? null : tooQuickReason(compared, expected, this.#flushes.quickMs());
    return {
      metrics: Object.fromEntries(
        METRICS.map(({ name, unit }) => [name, metrics[name] ?? { value: null, unit, bound: '=' }]),
      ),
      ...this.#parts(window),
      expected,
      ...(latency.normalExpected === null ? {} : { normalExpected: latency.normalExpected }),
      ...(first === null ? {} : { leader: runLeaderOf({ plan, protocol: this.#protocol, facts }, first) }),
      outages: rows,
      timeline,
      silentNodes,
      attribution: this.#attributed(audited.commitP50Ms),
      ...(certificate === null ? {} : { certificate }),
      ...validityOf([
        ...this.#reasons(audited, certificate, tooQuick, steady, partial),
        ...(failed === null ? [] : [failed]),
      ]),
    };
  }

  /** In most runs both windows are the same, and one pass over the commands serves both. */
  #latency(steady: ExpectedInput, rows: readonly ExpectedRow[], normal: Window) {
    const latency = latencyIn(steady, rows);
    if (normal.fromMs === steady.steady.fromMs && normal.toMs === steady.steady.toMs)
      return { figures: { ...steadyFigures(latency), ...normalFigures(steady, rows, latency) }, normalExpected: null };
    const input = { ...steady, steady: normal, leader: this.#leaders.throughout(normal) };
    const normalExpected = expectedRows(input);
    const figures = normalFigures(input, normalExpected, latencyIn(input, normalExpected));
    return { figures: { ...steadyFigures(latency), ...figures }, normalExpected };
  }

  #attributed(commitP50Ms: number | null): AttributionSummary | null {
    const untilMs = this.#timeline.faults.intervals[0]?.fromMs ?? Infinity;
    return this.#machines.resolves(commitP50Ms) ? this.#attribution.finish(untilMs) : null;
  }

  #parts(window: Window): Pick<Summary, 'regions' | 'phases' | 'machines'> {
    const { population, okMs } = this.#commands;
    const completed = this.#plan.phases?.filter(({ toMs }) => toMs <= window.toMs);
    const machines = this.#machines.rows();
    return {
      regions: regionRows(this.#plan, population),
      ...(completed === undefined ? {} : { phases: phaseRows(completed, population, okMs.all) }),
      ...(machines === null ? {} : { machines }),
    };
  }

  /** How calm leadership was, and whether everybody has caught up. */
  #orderFigures(facts: Facts, stable: boolean, window: Window): { readonly [name: string]: Figure } {
    const election = this.#protocol.election?.(this.#plan.options, facts) ?? null;
    return {
      epochs: count(election?.preVote === true ? this.#leaders.risen(window) : null),
      leaderChanges: count(stable ? this.#leaders.changes(window) : null),
      behind: count(this.#silentNodes.behind()),
    };
  }

  /** An interrupted run is measured as far as it came. */
  #window(partial: boolean): Window {
    const { fromMs, toMs } = measureWindow(this.#plan);
    return { fromMs, toMs: partial ? Math.max(fromMs, Math.min(toMs, this.#lastMs)) : toMs };
  }

  /** Why the run is invalid as a measurement, and why later runs should not be compared with it. */
  #reasons(
    audited: Parameters<Audit['reasons']>[0],
    certificate: Certificate | null,
    tooQuick: Reason | null,
    steady: Window,
    partial: boolean,
  ): readonly Reason[] {
    const audit = this.#audit.reasons(audited);
    const isSign = ({ code, effect }: Reason) => code === 'machine-busy' && effect === 'noisy';
    const wasLate = audit.some(({ code }) => code === 'machine-busy');
    const before = audited.population.filter(({ intendedMs }) => intendedMs < steady.toMs);
    const tick = this.#protocol.tick?.(this.#plan.options) ?? null;
    const locked = tick === null ? null : phaseLockReason(before, tick, this.#plan.load.ratePerSecond === null);
    return [
      ...networkReasons(certificate, !isRealTime(this.#plan) ? 'never' : wasLate ? 'all' : 'delays'),
      ...(tooQuick === null ? [] : [tooQuick]),
      ...(partial ? [] : idleFaults(this.#plan, spansOf(this.#timeline.faults.intervals))),
      ...this.#linkChanges.reasons(),
      ...this.#machines.reasons(),
      ...audit.filter((reason) => !isSign(reason)),
      ...lateLinks(certificate),
      ...audit.filter(isSign),
      ...(locked === null ? [] : [locked]),
      ...this.#limits.reasons(),
    ];
  }
}
