// Faults as annotations: one point at the begin of each fault, which is written again as more is known.

import { duration, formatMs } from '../format/figures.ts';
import type { FaultInterval, LabEvent, Summary } from '../kinds.ts';
import { FaultLog } from '../metrics/timeline/fault-log.ts';
import { worstOutage } from '../metrics/timeline/timeline.ts';
import { downtimeOf, effectInWords } from '../report/conclusions/fault-effect.ts';
import { unmetInWords } from '../report/conclusions/fault-words.ts';
import { withOwnOutages } from '../report/conclusions/own-outages.ts';
import { durationInWords } from '../report/conclusions/spread.ts';
import { type Emit, type Fields, nsOf } from './points.ts';

export class FaultPoints {
  readonly #emit: Emit;
  readonly #startedAtMs: number;
  readonly #live: boolean;
  /** The timeline comes only with the summary, and a live dashboard cannot wait for it. */
  readonly #log = new FaultLog();

  /** live: writes faults at once; otherwise at the end of the run, when most is known. */
  constructor(emit: Emit, startedAtMs: number, live: boolean) {
    this.#emit = emit;
    this.#startedAtMs = startedAtMs;
    this.#live = live;
  }

  observe(event: LabEvent): void {
    const fault = event.type === 'fault' ? this.#log.observe(event) : undefined;
    if (this.#live && fault !== undefined) this.#write(fault, '', {});
  }

  finish(summary: Summary): void {
    const own = withOwnOutages(summary).outages;
    for (const interval of this.#log.intervals) {
      const isIt = ({ index }: { readonly index: number }) => index === interval.index;
      const [fault, row] = [summary.timeline?.faults.find(isIt), summary.outages.find(isIt)];
      const leaderAfter = own.find(isIt)?.leaderAfter ?? null;
      const effect =
        fault === undefined
          ? []
          : [
              ...(fault.unmet === undefined ? [] : [unmetInWords(fault.unmet)]),
              `${effectInWords(summary, fault)}${leaderAfter === null ? '' : `, then ${leaderAfter} led`}`,
            ];
      this.#write(interval, effect.map((words) => `; ${words}`).join(''), {
        effect: fault === undefined ? null : effect.join('; '),
        downtime_ms: fault === undefined ? null : downtimeOf(summary, fault.index).value,
        outage_ms: row?.outageMs,
        expected_outage_ms: row?.expected?.meanMs,
        recovered_ms: row?.recoveredMs,
      });
    }
  }

  /** The faults that are on, and for how long they have been. */
  wordsAt(atMs: number): string {
    const on = this.#log.intervals.filter(({ toMs }) => toMs === null);
    return on.map((fault) => `${titleOf(fault)} for ${duration(atMs - fault.fromMs)}`).join(', ') || 'none';
  }

  /** The worst outage of the whole run, under its cause. */
  wordsOf({ timeline, metrics }: Summary): string {
    const all = this.#log.intervals;
    if (all.length === 0) return 'none';
    const titles = all.length === 1 ? all.map(titleOf).join('') : `${all.length} faults`;
    if (timeline === undefined) return titles;
    const [worst, downtime] = [worstOutage(timeline), metrics['downtime']];
    if (worst === null || downtime === undefined) return `${titles}: no outage`;
    const causes = all.filter(({ index }) => worst.causes.includes(index));
    return `${causes.map(titleOf).join(' and ')}: outage of ${durationInWords(downtime)}`;
  }

  #write(fault: FaultInterval, cost: string, fields: Fields): void {
    const { name, index, nodes, fromMs, toMs } = fault;
    const title = titleOf(fault);
    const until = toMs === null ? '' : ` for ${formatMs(toMs - fromMs)} ms`;
    this.#emit('fault', { fault: `${name} ${index + 1}` }, nsOf(fromMs), {
      title,
      text: `${title} at ${formatMs(fromMs)} ms of the run${until}${cost}`,
      tags: [name, ...nodes].join(','),
      nodes: nodes.join(' '),
      timeEnd: toMs === null ? null : this.#startedAtMs + toMs,
      duration_ms: toMs === null ? null : toMs - fromMs,
      ...fields,
    });
  }
}

function titleOf({ name, nodes }: FaultInterval): string {
  return [name, ...nodes].join(' ');
}
