// Tests when a run counts as quicker than possible: beyond chance, jitter and what timers can be off.

import { expect, test } from 'vitest';
import { PERFECT_LINK } from '../../../netem/link.ts';
import type { Expected, ExpectedLoad, Facts } from '../../../node/contract.ts';
import { planWith } from '../../../test/event-stream.ts';
import { protocolWith } from '../../../test/judged.ts';
import type { Plan, Reason } from '../../kinds.ts';
import type { Outcome } from '../commands.ts';
import { expectedRows } from './expected-rows.ts';
import { factsOf } from './facts.ts';
import { tooQuickReason } from './too-quick.ts';

const REAL = planWith({ shaper: 'userspace' });

/** A command every 10 ms from 1,000 ms on. */
function commands(count: number, latencyMs: (index: number) => number, reads = false): Outcome[] {
  return Array.from({ length: count }, (_, index) => {
    const intendedMs = 1000 + 10 * index;
    const endedMs = intendedMs + latencyMs(index);
    return { region: 'here', reads, intendedMs, sentMs: intendedMs, endedMs, outcome: 'ok', reason: null };
  });
}

/** To the leader and back, to a follower and back, and one flush: with links of 10 ms each way, 40 ms. */
const trips = ({ oneWayMs, fsyncMs }: Facts, { client, leader }: ExpectedLoad): Expected => {
  const ms = (from: string, to: string) => oneWayMs[from]?.[to] ?? 0;
  const node = leader ?? '';
  const total = ms(client, node) + ms(node, client) + ms(node, 'n2') + ms('n2', node) + fsyncMs;
  return [{ weight: 1, fromMs: total, toMs: total }];
};

function codedReasonOf(
  population: readonly Outcome[],
  { plan = REAL, form = trips, quickFlushMs = 0, flushMs = 0 } = {},
): Reason | null {
  const input = {
    plan,
    protocol: protocolWith({ expected: (_options, facts, load) => form(facts, load) }),
    facts: factsOf(plan, flushMs),
    leader: 'n1',
    population,
    steady: { fromMs: 1000, toMs: 11_000 },
  };
  return tooQuickReason(input, expectedRows(input), quickFlushMs);
}

const reasonOf = (...given: Parameters<typeof codedReasonOf>) => codedReasonOf(...given)?.text ?? null;

test('a median far below its closed form is named with both figures and the likely cause', () => {
  expect(reasonOf(commands(1000, () => 23.4))).toBe(
    'commits were quicker than is possible (here: 23 ms measured, at least 40 ms expected): the machine was busier ' +
      'while the idle network was measured than during the run; run it again alone',
  );
});

test('each of the four ways may be 1 ms quicker', () => {
  expect(reasonOf(commands(1000, () => 36))).toBeNull();
  expect(reasonOf(commands(1000, () => 35.9))).not.toBeNull();
});

test('a simulated run well below its optimum gets a warning, and only real time blames the machine', () => {
  const at = (ms: number, plan: Plan) =>
    codedReasonOf(
      commands(1000, () => ms),
      { plan },
    );
  expect(at(20, REAL)).toMatchObject({ code: 'machine-busy', effect: 'invalid' });
  expect(at(20, planWith())).toMatchObject({
    code: 'below-optimum',
    effect: 'warning',
    data: { measuredMs: 20, optimumMs: 40 },
  });
  expect(at(37, planWith())).toBeNull();
  const virtual = at(20, { ...REAL, time: 'virtual' });
  expect(virtual).toMatchObject({ code: 'below-optimum', effect: 'invalid' });
  expect(virtual?.text).not.toContain('machine');
});

test('jitter can make a link quicker', () => {
  const jittery: Plan = {
    ...REAL,
    links: { ...REAL.links, n1: { ...REAL.links['n1'], n2: { ...PERFECT_LINK, delayMs: 10, jitterMs: 5 } } },
  };
  expect(
    reasonOf(
      commands(1000, () => 31),
      { plan: jittery },
    ),
  ).toBeNull();
  expect(
    reasonOf(
      commands(1000, () => 30.9),
      { plan: jittery },
    ),
  ).not.toBeNull();
});

test('a flush of a real disk may be a quick one', () => {
  const plan: Plan = { ...REAL, fsyncMs: 'real' };
  expect(
    reasonOf(
      commands(1000, () => 41),
      { plan, flushMs: 20, quickFlushMs: 5 },
    ),
  ).toBeNull();
  expect(
    reasonOf(
      commands(1000, () => 40.9),
      { plan, flushMs: 20, quickFlushMs: 5 },
    ),
  ).toContain('at least 60 ms');
});

test('where latencies vary, the median of few commands may be low by chance', () => {
  const form = (): Expected => [{ weight: 1, fromMs: 0, toMs: 1000 }];
  // Of 100 commands the median may be as low as the 30th percentile, of 16 and fewer as low as can be.
  expect(
    reasonOf(
      commands(100, () => 301),
      { form },
    ),
  ).toBeNull();
  expect(
    reasonOf(
      commands(100, () => 299),
      { form },
    ),
  ).not.toBeNull();
  expect(
    reasonOf(
      commands(16, () => 1),
      { form },
    ),
  ).toBeNull();
  const constant = planWith({ shaper: 'userspace', load: { arrivals: 'constant' } });
  expect(
    reasonOf(
      commands(100, () => 1),
      { form, plan: constant },
    ),
  ).toBeNull();
});

test('reads may be answered without a commit', () => {
  expect(reasonOf(commands(1000, () => 1, true))).toBeNull();
  expect(reasonOf([...commands(500, () => 1, true), ...commands(500, () => 41)])).toBeNull();
});
