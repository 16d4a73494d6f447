// The periods of the safe variant, which all follow from its timeout.

import { Flights } from '../../../kit/flights.ts';
import { RoundTrip } from '../../../kit/round-trip.ts';
import { type Options, timeoutOf } from '../options.ts';

/** Ticks in a timeout. A leader sends a heartbeat once per tick. */
export const TICKS = 4;
/** A busy node may take this long to answer, however near it is. */
const MIN_SILENCE_MS = 10;

export const tickMsOf = (options: Options): number => timeoutOf(options) / TICKS;

/** Waits a tick for an answer until the round trip is measured, and backs off to `maxTicks`. */
export function newFlights<Key>(options: Options, maxTicks: number): Flights<Key> {
  const tickMs = tickMsOf(options);
  return new Flights(new RoundTrip(tickMs, maxTicks * tickMs), Math.min(MIN_SILENCE_MS, tickMs));
}
