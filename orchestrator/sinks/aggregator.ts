// Turns the events of a run into points for a time-series database while they pass by. It holds one second of events,
// the commands that are open, and a few words on each fault and epoch, however long the run is. The same events always
// give the same points, during the run and in every replay.

import type { LabEvent, Plan, Summary } from '../kinds.ts';
import { Epochs } from './epochs.ts';
import { FaultPoints } from './faults.ts';
import { LinkPoints } from './links.ts';
import { COMMON_TAGS } from './measurements.ts';
import { NodePoints } from './nodes.ts';
import { type Emit, type Fields, PointMerger, nsOf, type Point, toPoints } from './points.ts';
import { type RunFacts, RunPoints } from './runs.ts';
import { SecondPoints } from './seconds.ts';
import { Watch } from './watch.ts';

/** The tags that every point of the run has. */
export function commonTags(plan: Plan, { run }: RunFacts): { readonly [tag in (typeof COMMON_TAGS)[number]]: string } {
  return { run, experiment: plan.experiment, protocol: plan.label, runner: plan.runner };
}

export class Aggregator {
  readonly #live: boolean;
  readonly #merged: PointMerger;
  readonly #emit: Emit;
  readonly #seconds: SecondPoints;
  readonly #nodes: NodePoints;
  readonly #links: LinkPoints;
  readonly #faults: FaultPoints;
  readonly #epochs: Epochs;
  readonly #runs: RunPoints;
  readonly #watch: Watch;
  #begun = false;
  #lastMs = 0;

  /**
   * live: writes what is known during the run at once. Such points may be written again, with more fields, when it
   * ends.
   */
  constructor(plan: Plan, facts: RunFacts, live: boolean, point: (point: Point) => void) {
    this.#live = live;
    this.#emit = toPoints(point);
    this.#merged = new PointMerger(this.#emit);
    this.#epochs = new Epochs(plan, this.#emit);
    this.#watch = new Watch(plan);
    this.#seconds = new SecondPoints(
      plan,
      this.#emit,
      (atMs) => this.#epochs.sinceBeginMs(atMs),
      (second) => {
        if (live) this.#runs.goesOn({ ...this.#watch.second(second), ...this.#present() });
      },
    );
    this.#nodes = new NodePoints(plan, this.#merged.emit, this.#emit);
    this.#links = new LinkPoints(plan, this.#merged.emit);
    this.#faults = new FaultPoints(this.#emit, facts.startedAtMs, live);
    this.#runs = new RunPoints(plan, facts, this.#links.leftOut, this.#emit);
  }

  /** Takes events in order of atMs. */
  observe(event: LabEvent): void {
    const { atMs } = event;
    this.#lastMs = atMs;
    if (!this.#begun && atMs >= 0) this.#begin();
    switch (event.type) {
      case 'invoke':
      case 'reply':
        this.#seconds.observe(event);
        return;
      case 'status':
      case 'committed':
      case 'action':
      case 'clock':
      case 'traffic':
      case 'usage': {
        this.#seconds.observe(event);
        this.#watch.observe(event);
        this.#epochs.observe(event);
        const spent = this.#nodes.observe(event);
        if (spent !== null) this.#seconds.spent(spent);
        return;
      }
      case 'placed':
      case 'durable':
        this.#nodes.observe(event);
        return;
      case 'certificate':
      case 'counters':
      case 'scheduled-links':
        this.#links.observe(event);
        return;
      case 'fault':
        this.#faults.observe(event);
        return;
      case 'generator':
        this.#merged.emit('generator', {}, nsOf(atMs), {
          send_lag_ms: event.sendLagMs,
          loop_delay_ms: event.loopDelayMs,
          cpu_pct: event.cpuPct,
          sessions: event.sessions,
          capped: event.capped,
        });
    }
  }

  /** Ends the run; no more events may follow. */
  finish(summary: Summary): void {
    if (!this.#begun) this.#begin();
    this.#nodes.finish();
    this.#merged.flush();
    this.#seconds.finish();
    this.#epochs.finish();
    this.#faults.finish(summary);
    this.#runs.finish(summary, this.#lastMs, {
      leading: this.#watch.leading(this.#lastMs),
      faults: this.#faults.wordsOf(summary),
    });
  }

  #present(): Fields {
    return { leading: this.#watch.leading(this.#lastMs), faults: this.#faults.wordsAt(this.#lastMs) };
  }

  #begin(): void {
    this.#begun = true;
    this.#links.begin();
    if (this.#live) this.#runs.begin(this.#present());
  }
}
