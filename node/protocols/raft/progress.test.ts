// Tests of a leader's loss detection and flow control towards one follower.

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Accepted } from './messages.ts';
import { Progress } from './progress.ts';

const LIMITS = { windowBytes: 2 ** 20, batchBytes: 60_000, heartbeatMs: 500 };

const accepted = (matchIndex: number, more: Partial<Accepted> = {}): Accepted => ({
  type: 'appendEntriesReply',
  term: 1,
  success: true,
  matchIndex,
  ...more,
});
const refused = (prevLogIndex: number) =>
  ({ type: 'appendEntriesReply', term: 1, success: false, prevLogIndex, conflictTerm: 0, conflictIndex: 1 }) as const;

/** Sends the next entry, lost ones first. */
function send(progress: Progress, atMs: number, bytes = 50): void {
  const first = progress.sendsFrom;
  progress.sent({ first, last: first, bytes, atMs, isResend: progress.lost.length > 0 });
}

/** A follower 100 ms away that has accepted everything up to index 10, by time 0. Its timeout is 112.5 ms. */
function pipelining(): Progress {
  const progress = new Progress(10, LIMITS, 0);
  send(progress, -100);
  progress.accepted(accepted(10), 0);
  for (let count = 0; count < 20; count++) progress.roundTrip.sample(100);
  return progress;
}

function lostAt(progress: Progress, nowMs: number): readonly string[] {
  progress.detectLoss(nowMs);
  return progress.lost.map(({ first, last }) => `${first}-${last}`);
}

describe('a leader', () => {
  test('goes on behind what a follower has acknowledged, also if it has guessed more', () => {
    const progress = new Progress(10, LIMITS, 0);
    progress.accepted(accepted(4), 0);
    expect([progress.probing, progress.nextIndex]).toEqual([false, 5]);
  });

  test('probes with one message, and pipelines once it is accepted', () => {
    const progress = new Progress(10, LIMITS, 0);
    send(progress, 0);
    expect([progress.canSend, progress.nextIndex]).toEqual([false, 10]);
    progress.accepted(accepted(10), 1);
    send(progress, 1);
    send(progress, 1);
    expect([progress.canSend, progress.nextIndex, progress.flight.bytes]).toEqual([true, 13, 100]);
  });

  test('heeds the first of several refusals, and none below what was acknowledged', () => {
    const progress = pipelining();
    send(progress, 0);
    send(progress, 0);
    progress.refused(refused(9), 1);
    expect(progress.probing).toBe(false);
    progress.refused(refused(11), 5);
    expect([progress.probing, progress.nextIndex, progress.canSend]).toEqual([true, 11, true]);
    send(progress, 0);
    progress.refused(refused(12), 5);
    expect(progress.canSend).toBe(false);
  });

  test('never lowers matchIndex, and never loses track of the entry after it', () => {
    const index = fc.integer({ min: 0, max: 30 });
    const step = fc.record({ what: fc.constantFrom('send', 'accept', 'hold', 'refuse', 'wait'), index });
    fc.assert(
      fc.property(fc.array(step, { maxLength: 80, size: 'max' }), (steps) => {
        const progress = new Progress(10, LIMITS, 0);
        let nowMs = 0;
        for (const { what, index: at } of steps) {
          const { matchIndex: before, denials } = progress;
          if (what === 'send' && progress.canSend) send(progress, nowMs);
          else if (what === 'accept') progress.accepted(accepted(at), nowMs);
          else if (what === 'hold') progress.accepted(accepted(before, { held: [[at, at + 1]] }), nowMs);
          else if (what === 'refuse') progress.refused(refused(at), at);
          else if (what === 'wait') progress.detectLoss((nowMs += 100 * at));
          // The third refusal in a row of what was acknowledged shows that the follower has lost its log.
          const isWiped = what === 'refuse' && at <= before && denials === 2;
          expect(progress.matchIndex).toBeGreaterThanOrEqual(isWiped ? 0 : before);
          expect(progress.sendsFrom).toBeGreaterThan(progress.matchIndex);
          expect(progress.probing || progress.isOnItsWay(progress.matchIndex + 1)).toBe(true);
          expect(progress.flight.bytes).toBe(50 * progress.flight.messages.length);
          expect(progress.flight.overtaken).toBeLessThanOrEqual(progress.flight.messages.length);
        }
      }),
    );
  });
});

describe('a message is lost', () => {
  test('once a later one has arrived, and it has had time for a little reordering', () => {
    const progress = pipelining();
    for (const atMs of [0, 1, 2, 3]) send(progress, atMs);
    progress.accepted(accepted(10, { held: [[13, 13]] }), 102);
    expect(lostAt(progress, 112)).toEqual([]);
    expect(lostAt(progress, 116)).toEqual(['11-12']);
  });

  test('again if its repair is overtaken', () => {
    const progress = pipelining();
    for (const atMs of [0, 1]) send(progress, atMs);
    progress.accepted(accepted(10, { held: [[12, 12]] }), 101);
    progress.detectLoss(113);
    for (const atMs of [113, 114]) send(progress, atMs);
    progress.accepted(accepted(10, { held: [[12, 13]] }), 214);
    expect(lostAt(progress, 226)).toEqual(['11-11']);
  });

  test('by a timeout only if it is the oldest, and the others once the repair is answered', () => {
    const progress = pipelining();
    for (const atMs of [0, 1, 2]) send(progress, atMs);
    expect(lostAt(progress, 200)).toEqual(['11-11']);
    send(progress, 200);
    progress.accepted(accepted(11, { sentMs: 200 }), 300);
    expect(lostAt(progress, 300)).toEqual(['12-13']);
  });

  test('but not because the first copy of an earlier one was late', () => {
    const progress = pipelining();
    for (const atMs of [0, 1, 2]) send(progress, atMs);
    progress.detectLoss(200);
    send(progress, 200);
    progress.accepted(accepted(11), 210);
    expect([progress.flight.overtaken, progress.roundTrip.smoothedMs]).toEqual([0, 100]);
  });

  test('if the follower held it and has dropped it', () => {
    const progress = pipelining();
    for (const atMs of [0, 1]) send(progress, atMs);
    progress.accepted(accepted(10, { held: [[12, 12]] }), 101);
    progress.accepted(accepted(11), 102);
    expect(progress.sendsFrom).toBe(12);
  });
});

describe('the window', () => {
  test('ends at windowBytes', () => {
    const progress = pipelining();
    send(progress, 0, 2 ** 20 - 1);
    expect(progress.canSend).toBe(true);
    send(progress, 0, 1);
    expect(progress.canSend).toBe(false);
  });

  test('paces small messages from 256 on, and does not stop them', () => {
    const progress = pipelining();
    for (let count = 0; count < 255; count++) send(progress, 0);
    expect(progress.isPaced(0)).toBe(false);
    send(progress, 0);
    expect([progress.isPaced(0.4), progress.isPaced(0.5)]).toEqual([true, false]);
  });

  test('closes when a queue builds up, and opens again if the path has only become longer', () => {
    const progress = pipelining();
    send(progress, 0, 200_000);
    progress.accepted(accepted(11), 1_000);
    expect(progress.window.bytes).toBe(10_000);
    send(progress, 1_000, 10_000);
    progress.accepted(accepted(12), 2_000);
    expect(progress.window.bytes).toBe(20_000);
  });

  test('starts after a snapshot with what that has moved in a round trip', () => {
    const progress = pipelining();
    progress.probeFrom(11);
    progress.offer = { atMs: 0, waitMs: 1_000, fetchedBytes: 0, sinceMs: 0 };
    progress.fetched(500_000, 100);
    expect(progress.window.bytes).toBe(16_384);
    progress.fetched(1, 500);
    progress.accepted(accepted(90), 600);
    expect(progress.window.bytes).toBe(100_000);
  });

  test('starts small after a second timeout in a row', () => {
    const progress = pipelining();
    for (const atMs of [0, 1]) send(progress, atMs);
    progress.detectLoss(200);
    expect(progress.window.bytes).toBe(2 ** 20);
    progress.detectLoss(500);
    expect([progress.window.bytes, progress.window.batchBytes]).toEqual([16_384, 4_096]);
  });
});
