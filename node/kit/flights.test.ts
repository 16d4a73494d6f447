// Which messages count as lost, and how the window follows the queue of a link.

import { describe, expect, test } from 'vitest';
import { Flights } from './flights.ts';
import { RoundTrip } from './round-trip.ts';
import { SendWindow } from './send-window.ts';

/** Messages a, b and c of 1,000 bytes, sent at time 0. The timeout is 300 ms, also after a sample of 100 ms. */
function threeSent(): Flights<string> {
  const flights = new Flights<string>(new RoundTrip(300, 1_000), 10);
  for (const key of ['a', 'b', 'c']) flights.sent(key, 0, 'first', 1_000);
  return flights;
}

describe('a message', () => {
  test('is lost when a later one was answered and its own answer is overdue', () => {
    const flights = threeSent();
    flights.answered('b', 100);
    expect([flights.dueAtMs, flights.takeLost(299), flights.takeLost(300)]).toEqual([300, [], ['a']]);
    expect([flights.takeLost(5_000), flights.inFlightBytes]).toEqual([[], 1_000]);
  });

  test('that was only overtaken is not lost', () => {
    const flights = threeSent();
    flights.answered('c', 100);
    for (const key of ['a', 'b']) flights.answered(key, 150);
    expect([flights.takeLost(5_000), flights.takeProbe(5_000), flights.dueAtMs]).toEqual([[], null, Infinity]);
  });

  test('is not lost by silence, which causes ever rarer probes with the last message', () => {
    const flights = threeSent();
    const probesMs = Array.from({ length: 3_000 }, (_, ms) => ms).filter((ms) => flights.takeProbe(ms) === 'c');
    expect([probesMs, flights.takeLost(3_000), flights.isSilent]).toEqual([[300, 900, 1_900, 2_900], [], true]);
    flights.answered('c', 3_000);
    expect([flights.takeLost(3_000), flights.roundTrip.smoothedMs]).toEqual([['a', 'b'], null]);
  });

  test('that is answered right after its retransmission says nothing about the ones before that', () => {
    const flights = threeSent();
    flights.answered('b', 100);
    flights.sent('a', 300, 'repeated');
    flights.answered('a', 301);
    expect(flights.takeLost(5_000)).toEqual([]);
  });
});

describe('the window', () => {
  /** Keeps the window full for some round trips, and returns how long the last one took. */
  function fill(window: SendWindow, baseMs: number, bytesPerMs: number, roundTrips: number): number {
    let tookMs = 0;
    for (let count = 0; count < roundTrips; count++) {
      const { bytes } = window;
      tookMs = count === 0 ? baseMs : Math.max(baseMs, bytes / bytesPerMs);
      for (let message = 0; message < 4; message++) window.answered(bytes / 4, tookMs, bytes);
    }
    return tookMs;
  }

  test('doubles in each round trip until the link is full, and then keeps the queue short', () => {
    const window = new SendWindow();
    window.restart();
    fill(window, 100, Infinity, 3);
    expect(window.bytes).toBe(8 * 32_768);
    const tookMs = fill(window, 100, 10_000, 30);
    expect(tookMs).toBeGreaterThan(100);
    expect(tookMs).toBeLessThanOrEqual(400);
  });

  test('opens again on a path that has become slower', () => {
    const window = new SendWindow();
    window.restart();
    fill(window, 1, Infinity, 3);
    fill(window, 300, Infinity, 12);
    expect(window.bytes).toBeGreaterThan(1_000_000);
  });

  test('always has room for one message', () => {
    const window = new SendWindow();
    window.lost(2 ** 30);
    expect([window.roomFor(0), window.roomFor(8_192)]).toEqual([2_048, 0]);
  });
});
