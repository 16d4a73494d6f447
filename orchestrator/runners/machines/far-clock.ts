// The clock of a run on several machines, as the lab reads it through the channel to an agent. That is coarse, but it
// only says when to hand faults over: the agents fire them, and the processes beside them time their own events.

import { monotonicMs } from '../run/clock.ts';
import { bestOf, type Sample, sampleOf } from './alignment.ts';
import type { Machine } from './machine.ts';

const EXCHANGES = 5;
const AGAIN_MS = 10_000;
/** Time for the lab and an agent to be busy with something else. */
const SLACK_MS = 150;

export class FarClock {
  /** How long before its time an agent should be told of something. */
  leadMs = SLACK_MS;
  /** How far the clock of the run has surely got ahead of the lab's own. */
  driftMs = 0;
  readonly #machines: readonly Machine[];
  readonly #reference: Machine;
  readonly #originNs: () => bigint;
  #offsetMs = 0;
  #timer: NodeJS.Timeout | undefined;

  /** reference: the machine whose clock times the run. originNs: time zero on the lab's own clock. */
  constructor(machines: readonly Machine[], reference: Machine, originNs: () => bigint) {
    this.#machines = machines;
    this.#reference = reference;
    this.#originNs = originNs;
  }

  async open(): Promise<void> {
    const samples = await Promise.all(this.#machines.map(read));
    const first = samples[this.#machines.indexOf(this.#reference)] as Sample;
    this.#offsetMs = first.offsetMs;
    // The nodes are asked who leads, the order travels, and this clock may be wrong: two round trips in all.
    this.leadMs = SLACK_MS + Math.ceil(4 * Math.max(...samples.map(({ boundMs }) => boundMs)));
    const follow = ({ offsetMs, boundMs }: Sample) => {
      const aheadMs = first.offsetMs - offsetMs;
      const doubtMs = first.boundMs + boundMs;
      this.driftMs = Math.min(Math.max(this.driftMs, aheadMs - doubtMs), aheadMs + doubtMs);
    };
    this.#timer = setInterval(() => void read(this.#reference).then(follow, () => undefined), AGAIN_MS);
  }

  /** Time zero on the clock of the run. */
  get originMs(): number {
    return Number(this.#originNs()) / 1e6 - this.#offsetMs;
  }

  now(): number {
    return Math.floor((monotonicMs() - this.#offsetMs - this.originMs + this.driftMs) * 1_000) / 1_000;
  }

  close(): void {
    clearInterval(this.#timer);
  }
}

async function read(machine: Machine): Promise<Sample> {
  const samples: Sample[] = [];
  while (samples.length < EXCHANGES) {
    const sentMs = monotonicMs();
    const theirMs = await machine.call('now', null);
    samples.push(sampleOf(sentMs, theirMs, monotonicMs()));
  }
  return bestOf(samples);
}
