// Builds the timeline of a run from its events, and the metrics that follow from it.

import type { AnySubject, Facts } from '../../../node/contract.ts';
import type { Figure, LabEvent, Plan, SilentNode, Timeline, TimelineFault, TimelineOutage } from '../../kinds.ts';
import { membersOf } from '../../members.ts';
import { joinedSeries, type Series } from '../../spool/series.ts';
import type { Swap } from '../../spool/spool.ts';
import { Commands, type Outcome, type Window } from '../commands.ts';
import type { Leaders } from '../leaders.ts';
import { blame, canDisturb, type Scene } from './causes.ts';
import { effectsOf } from './effects.ts';
import { FaultLog } from './fault-log.ts';
import { findOutages } from './find-outages.ts';
import { Impairments } from './impairments.ts';
import { lengthOf } from './stalls.ts';
import { unmetOf } from './unmet.ts';

const MOST_OUTAGES = 200;
/** How long a fault can disturb after its end: two election timeouts or rounds, and at least this. */
const LEAST_AFTERMATH_MS = 2_000;
/** A gap this soon after an outage, and below this share of its length, is part of the recovery. */
const ECHO = { withinMs: 1_500, share: 0.25 };

export type Measured = {
  readonly facts: Facts;
  readonly population: Series<Outcome>;
  readonly commitsMs: Series<number>;
  readonly silentNodes: readonly SilentNode[];
  readonly window: Window;
};

export class TimelineBuilder {
  readonly faults = new FaultLog();
  readonly #plan: Plan;
  readonly #protocol: AnySubject;
  readonly #leaders: Leaders;
  readonly #impairments: Impairments;
  /** The second half of the warm-up, which is all there is to compare with for a fault that begins with the window. */
  readonly #warmup: Commands;
  #lastMs = 0;

  constructor(plan: Plan, protocol: AnySubject, leaders: Leaders, swap?: Swap) {
    this.#plan = plan;
    this.#protocol = protocol;
    this.#leaders = leaders;
    this.#impairments = new Impairments(plan, leaders);
    this.#warmup = new Commands({ ...plan, warmupMs: plan.warmupMs / 2, measureMs: plan.warmupMs / 2 }, swap);
  }

  observe(event: LabEvent): void {
    this.#lastMs = event.atMs;
    if (event.type === 'invoke' || event.type === 'reply') return this.#warmup.observe(event);
    if (event.type === 'fault') this.faults.observe(event);
    this.#impairments.observe(event);
  }

  finish(measured: Measured): Timeline {
    const { facts, window, silentNodes } = measured;
    const protocol = this.#protocol;
    const { options } = this.#plan;
    const [leaders, impairments] = [this.#leaders, this.#impairments];
    const leadership = protocol.leadership?.(options) ?? 'stable';
    const detection = detectionOf(protocol, this.#plan, facts);
    const roundMs = leadership === 'rotating' ? (detection?.toMs ?? null) : null;
    const aftermathMs = Math.max(LEAST_AFTERMATH_MS, 2 * (detection?.toMs ?? 0));
    const requests = this.#requests(measured);
    const seen = { fromMs: this.#plan.warmupMs / 2, toMs: window.toMs };
    const found = findOutages({
      requests,
      commitsMs: this.#plan.system === undefined ? measured.commitsMs : writesAnswered(requests),
      window: seen,
      roundMs,
      disturbed: impairments.all
        .filter((each) => canDisturb(each, roundMs, window.toMs))
        .map(({ kind, fromMs, toMs }) => ({ fromMs, toMs: (kind === 'change' ? fromMs : toMs) + aftermathMs })),
      slowed: impairments.all.filter(({ kind }) => kind === 'slow-node' || kind === 'slow-link'),
    });
    const isStable = leadership === 'stable';
    const members = membersOf(this.#plan);
    const { usualMs, normalGapMs } = found;
    const scene: Scene = { impairments: impairments.all, members, leaders, isStable, roundMs, usualMs, aftermathMs };
    const outages = found.stalls
      .filter(({ toMs }) => toMs > window.fromMs)
      .flatMap((stall): readonly TimelineOutage[] => {
        const { isExplained, ...blamed } = blame(stall, scene);
        const { fromMs, toMs, ended } = stall;
        // In a closed loop few requests are sent during any stall, since every client waits.
        const isLed = isStable && leaders.at(fromMs) !== null && this.#plan.load.ratePerSecond !== null;
        return isExplained || !(found.isLatency(stall) || found.isLull(stall, isLed))
          ? [{ fromMs, toMs, ended, ...blamed }]
          : [];
      })
      .filter((outage, place, all) => !isEcho(outage, all[place - 1]));
    const intervals = this.faults.intervals.filter(({ fromMs }) => fromMs < window.toMs);
    const faults = effectsOf({ scene, faults: intervals, outages, requests, window: seen }).map((fault) => {
      const unmet = unmetOf(fault, { impairments, leaders, silentNodes, endMs: window.toMs });
      return unmet === null ? fault : { ...fault, unmet };
    });
    return {
      faults,
      outages: longest(outages),
      leaders: isStable ? leaders.reigns() : [],
      normalGapMs,
      steady: this.#steady(faults, outages, window),
      detection,
    };
  }

  /** Requests that were sent before the cluster first answered waited for its start, which is no normal latency. */
  #requests({ population }: Measured): Series<Outcome> {
    this.#warmup.finish(this.#lastMs);
    const { population: early } = this.#warmup;
    const first = early.find(({ outcome }) => outcome === 'ok');
    const isStarting = first === undefined || !this.#warmup.okMs.all.some((atMs) => atMs < first.endedMs);
    const readyMs = isStarting ? (first?.endedMs ?? Infinity) : 0;
    return joinedSeries([early.filter(({ intendedMs }) => intendedMs >= readyMs), population]);
  }

  #steady(faults: readonly TimelineFault[], outages: readonly TimelineOutage[], window: Window): Window {
    const reshapes = (index: number) =>
      this.#impairments.all.some(({ fault, kind }) => fault === index && ['transfer', 'change', 'load'].includes(kind));
    const endsMs = [
      ...faults.flatMap(({ effect, index, fromMs }) =>
        (effect === 'harmless' || effect === 'contributed') && !reshapes(index) ? [] : fromMs,
      ),
      ...outages.flatMap(({ causes, fromMs }) => (causes.length === 0 ? [] : fromMs)).slice(0, 1),
    ];
    return { fromMs: window.fromMs, toMs: Math.max(window.fromMs, Math.min(window.toMs, ...endsMs)) };
  }
}

/** Members of a system report no commits, and some answer reads while they cannot write. */
function writesAnswered(requests: Series<Outcome>): Series<number> {
  return requests.filter(({ reads, outcome }) => !reads && outcome === 'ok').map(({ endedMs }) => endedMs);
}

function detectionOf(protocol: AnySubject, { options }: Plan, facts: Facts): Timeline['detection'] {
  const election = protocol.election?.(options, facts) ?? null;
  if (election !== null)
    return { name: 'election timeout', fromMs: election.timeoutMs[0], toMs: election.timeoutMs[1] };
  const tick = protocol.leadership?.(options) === 'rotating' ? (protocol.tick?.(options) ?? null) : null;
  return tick === null ? null : { name: tick.name, fromMs: tick.periodMs, toMs: tick.periodMs };
}

/** Clients that waited through an outage return in bursts, with short gaps between them. */
function isEcho(outage: TimelineOutage, before: TimelineOutage | undefined): boolean {
  return (
    before !== undefined &&
    outage.ended &&
    outage.fromMs - before.toMs < ECHO.withinMs &&
    lengthOf(outage) < ECHO.share * lengthOf(before) &&
    outage.causes.every((cause) => before.causes.includes(cause))
  );
}

function longest(outages: readonly TimelineOutage[]): readonly TimelineOutage[] {
  const kept = outages.toSorted((a, b) => lengthOf(b) - lengthOf(a)).slice(0, MOST_OUTAGES);
  return kept.sort((a, b) => a.fromMs - b.fromMs);
}

/** The longest outage that is charged to a fault; null where there is none. */
export function worstOutage({ outages }: Timeline): TimelineOutage | null {
  return outages
    .filter(({ causes }) => causes.length > 0)
    .reduce<TimelineOutage | null>(
      (most, each) => (most === null || lengthOf(each) > lengthOf(most) ? each : most),
      null,
    );
}

/**
 * The length of the longest one, or 0. It is a lower bound where one did not end, unless that is only the latest of a
 * series, as with a dead node whose round is lost again and again.
 */
export function longestOutage(outages: readonly TimelineOutage[]): Figure {
  const isOpen = (open: TimelineOutage) => {
    const series = outages.filter(({ ended, causes }) => ended && causes.join() === open.causes.join());
    return series.length < 2 || series.every((each) => lengthOf(each) < lengthOf(open));
  };
  return {
    value: outages.reduce((most, each) => Math.max(most, lengthOf(each)), 0),
    unit: 'ms',
    bound: outages.some((outage) => !outage.ended && isOpen(outage)) ? '>' : '=',
  };
}

export function timelineFigures({ faults, outages, normalGapMs }: Timeline): { readonly [name: string]: Figure } {
  const downtime = longestOutage(outages.filter(({ causes }) => causes.length > 0));
  return {
    downtime: faults.length === 0 ? { ...downtime, value: null } : downtime,
    'downtime.normal': { value: normalGapMs, unit: 'ms', bound: '=' },
  };
}
