// Makes one stream of the events of several machines. One machine's clock times the run; the times of all others are
// moved to it by what their beacons have measured all through the run.

import type { ProbeSample } from '../../../netem/probe.ts';
import type { LabEvent, Machine, RunEvent } from '../../kinds.ts';
import { mergeEvents } from '../run/event-file.ts';
import { Alignment } from './alignment.ts';
import type { MachineNote } from './protocol.ts';

/** What is known of the time of one machine. */
export class MachineTime {
  readonly name: string;
  readonly machine: Machine;
  readonly alignment = new Alignment();
  /** Time zero on its clock: the far one, by which the idle network is probed, and later ones. */
  readonly #originsMs: number[] = [];
  readonly #told: Extract<MachineNote, { readonly type: 'busy' | 'event' }>[] = [];

  constructor(name: string, machine: Machine) {
    this.name = name;
    this.machine = machine;
  }

  hear(note: MachineNote): void {
    if (note.type === 'sample') this.alignment.add(note.sample);
    else if (note.type === 'origin') this.#originsMs.push(note.originMs);
    else if (note.type === 'busy' || note.type === 'event') this.#told.push(note);
  }

  /** Translates a time that its processes have counted from time zero to the clock of the run. */
  translate(ms: number, phase: 'idle' | 'during' = 'during'): number {
    return this.#onReference(ms + (this.#originsMs.at(phase === 'idle' ? 0 : -1) ?? 0));
  }

  #onReference(ownMs: number): number {
    return ownMs - this.alignment.at(ownMs).offsetMs;
  }

  /** What its agent has recorded, on the clock of the run. */
  records(): readonly (RunEvent & { readonly atMs: number })[] {
    const { name } = this;
    return this.#told.map((note) => {
      const atMs = this.#onReference(note.atMs);
      if (note.type === 'event') return { atMs, ...note.event, ...(note.event.type === 'effect' && { name }) };
      const { offsetMs, boundMs } = this.alignment.at(note.atMs);
      return {
        atMs,
        type: 'machine',
        name,
        busyPct: note.busyPct,
        offsetMs: inMicroseconds(offsetMs),
        boundMs: above(boundMs),
      };
    });
  }
}

export type Timeline = {
  readonly times: readonly MachineTime[];
  /** Time zero on the clock of the run. */
  readonly originMs: number;
  readonly timeOfNode: (node: string) => MachineTime;
  readonly files: readonly { readonly time: MachineTime; readonly events: Iterable<LabEvent> }[];
  /** The events of the lab, which has timed them by the clock of the run. */
  readonly own: readonly LabEvent[];
};

export function* alignEvents({ times, originMs, timeOfNode, files, own }: Timeline): Generator<LabEvent, void> {
  const records = times
    .flatMap((time) => time.records())
    .map((record) => ({ node: 'lab', life: 0, sequence: 0, ...record, atMs: inMicroseconds(record.atMs - originMs) }))
    .filter(({ atMs }) => atMs >= 0);
  const ofLab = [...own.map((event) => withAlignedProbes(event, timeOfNode)), ...records]
    .sort((a, b) => a.atMs - b.atMs)
    .map((event, index) => ({ ...event, sequence: index + 1 }));
  const sources = files.map(({ time, events }) => moved(events, (ms) => inMicroseconds(time.translate(ms) - originMs)));
  let isFirst = true;
  for (const event of mergeEvents([...sources, ofLab.values()])) {
    if (isFirst) yield { atMs: event.atMs, node: 'lab', life: 0, sequence: 0, ...headOf(times) };
    isFirst = false;
    yield event;
  }
}

function headOf(times: readonly MachineTime[]): RunEvent {
  const machines = times.map(({ name, machine, alignment }) => ({
    name,
    ...machine,
    clockBoundMs: above(alignment.boundMs),
  }));
  const [widest = 0, second = 0] = machines.map(({ clockBoundMs }) => clockBoundMs).sort((a, b) => b - a);
  return { type: 'machines', machines, clockBoundMs: inMicroseconds(widest + second) };
}

function* moved(events: Iterable<LabEvent>, move: (ms: number) => number): Generator<LabEvent, void> {
  for (const event of events)
    yield { ...event, atMs: move(event.atMs), ...(event.type === 'invoke' && { intendedMs: move(event.intendedMs) }) };
}

/** A probe's delay is the difference of two clocks. */
function withAlignedProbes(event: LabEvent, timeOfNode: Timeline['timeOfNode']): LabEvent {
  if (event.type !== 'certificate' || event.trip !== 'one-way') return event;
  const [from, to] = [timeOfNode(event.from), timeOfNode(event.to)];
  const samples = event.samples.map(([sequence, sentMs, delayMs]): ProbeSample => [
    sequence,
    sentMs,
    inMicroseconds(to.translate(sentMs + delayMs, event.phase) - from.translate(sentMs, event.phase)),
  ]);
  return { ...event, samples };
}

function inMicroseconds(ms: number): number {
  return Math.round(ms * 1_000) / 1_000;
}

/** Rounds a bound up, by enough to cover the rounding of the time that it bounds. */
function above(boundMs: number): number {
  return boundMs === 0 ? 0 : Math.ceil(boundMs * 1_000 + 1) / 1_000;
}
