// The clock of a run on real processes: milliseconds since its time zero on CLOCK_MONOTONIC, which all processes of one
// machine share. Times of events come from this clock only.

import { setTimeout as sleep } from 'node:timers/promises';

export function monotonicNs(): bigint {
  return process.hrtime.bigint();
}

export function monotonicMs(): number {
  return Number(monotonicNs()) / 1e6;
}

/** A clock that follows another machine's is corrected now and then. */
const LONGEST_SLEEP_MS = 1_000;
const FAR_NS = 3_600_000_000_000n;

/** A time zero in the far future, for as long as the real one is unknown: nothing happens before time zero. */
export function farOriginNs(): bigint {
  return monotonicNs() + FAR_NS;
}

export type RunClock = {
  /** Milliseconds since time zero, in whole microseconds. All processes read the same value at the same instant. */
  readonly now: () => number;
  /** Moves time zero. To be called only before anything was done at a time of this clock. */
  readonly moveOrigin: (originNs: bigint) => void;
};

export function openRunClock(originNs: bigint): RunClock {
  // performance.now() reads the same clock, counted from the start of this process, without the cost of a bigint.
  const before = performance.now();
  const startNs = process.hrtime.bigint() - BigInt(Math.round((before + performance.now()) * 5e5));
  let offsetMs = Number(startNs - originNs) / 1e6;
  return {
    now: () => Math.floor((performance.now() + offsetMs) * 1000) / 1000,
    moveOrigin: (to) => {
      offsetMs = Number(startNs - to) / 1e6;
    },
  };
}

/** false: `ended` was aborted first. */
export async function untilTime(now: () => number, atMs: number, ended: AbortSignal): Promise<boolean> {
  while (now() < atMs && !ended.aborted) {
    // A timer may fire a millisecond early, so the clock is read again.
    const waitMs = Math.min(LONGEST_SLEEP_MS, Math.max(1, atMs - now()));
    await sleep(waitMs, undefined, { signal: ended }).catch(() => undefined);
  }
  return !ended.aborted;
}

/** Resolves with the work, or as soon as the signal is aborted. */
export async function untilAborted(signal: AbortSignal, work: Promise<unknown>): Promise<void> {
  const aborted = Promise.withResolvers<void>();
  const onAbort = () => aborted.resolve();
  signal.addEventListener('abort', onAbort);
  if (signal.aborted) onAbort();
  await Promise.race([work, aborted.promise]).finally(() => signal.removeEventListener('abort', onAbort));
}
