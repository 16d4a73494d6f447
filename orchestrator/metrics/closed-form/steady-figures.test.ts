// The latency of the steady state covers exactly the commands that the closed form is compared with.

import { expect, test } from 'vitest';
import type { Expected } from '../../../node/contract.ts';
import { planWith } from '../../../test/event-stream.ts';
import { protocolWith } from '../../../test/judged.ts';
import type { Figure, Plan } from '../../kinds.ts';
import type { Outcome } from '../commands.ts';
import { expectedRows, optimumFigures } from './expected-rows.ts';
import { factsOf } from './facts.ts';
import { latencyIn, normalFigures, steadyFigures } from './steady-figures.ts';

/** A command every 10 ms from 1,000 to 10,990 ms, from the regions in turn. */
function commands(regions: readonly string[], latencyMs: (intendedMs: number, region: string) => number): Outcome[] {
  return Array.from({ length: 1000 }, (_, index) => {
    const intendedMs = 1000 + 10 * index;
    const region = regions[index % regions.length] as string;
    const endedMs = intendedMs + latencyMs(intendedMs, region);
    return { region, reads: false, intendedMs, sentMs: intendedMs, endedMs, outcome: 'ok', reason: null };
  });
}

const point = (ms: number): Expected => [{ weight: 1, fromMs: ms, toMs: ms }];

function metricsOf(
  population: readonly Outcome[],
  closedForm: (client: string) => Expected | null,
  untilMs = 11_000,
  plan: Plan = planWith(),
) {
  const input = {
    plan,
    protocol: protocolWith({ expected: (_options, _facts, { client }) => closedForm(client) }),
    facts: factsOf(plan, 0),
    leader: 'n1',
    population,
    steady: { fromMs: 1000, toMs: untilMs },
  };
  const rows = expectedRows(input);
  const latency = latencyIn(input, rows);
  const figures: { readonly [name: string]: Figure } = {
    ...optimumFigures(rows, plan),
    ...steadyFigures(latency),
    ...normalFigures(input, rows, latency),
  };
  const value = (name: string) => figures[name]?.value;
  return { rows, value };
}

function figuresOf(...given: Parameters<typeof metricsOf>) {
  const { rows, value } = metricsOf(...given);
  return {
    samples: rows.map(({ samples }) => samples),
    p50: value('steady.p50'),
    p99: value('steady.p99'),
    optimum: value('optimum.p50'),
    ratio: value('optimum.ratio'),
  };
}

/** The fault at 5,000 ms delays whatever is open then: commands from 4,980 ms on take until 6,500 ms. */
const hit = (intendedMs: number) => (intendedMs >= 4980 && intendedMs < 6500 ? 6500 - intendedMs : 20);

test('commands that a fault could delay do not count, by the longest latency of the closed form', () => {
  // Those before 5,000 − 20 ms: 1,000, 1,010 … 4,970.
  expect(figuresOf(commands(['here'], hit), () => point(20), 5000)).toEqual({
    samples: [398],
    p50: 20,
    p99: 20,
    optimum: 20,
    ratio: 1,
  });
});

test('without a closed form, the slowest command before the fault takes its place', () => {
  const { samples, ...figures } = figuresOf(commands(['here'], hit), () => null, 5000);
  expect(samples).toEqual([]);
  expect(figures).toEqual({ p50: 20, p99: 20, optimum: null, ratio: null });
  expect(figuresOf(commands(['here'], hit), () => null, 1000)).toMatchObject({ p50: null, p99: null });
});

test('without a fault, all commands count', () => {
  // 15 of 1,000 take 90 ms, so the 99th percentile is one of them.
  const slow = commands(['here'], (atMs) => (atMs >= 10_850 ? 90 : 20));
  expect(figuresOf(slow, () => point(20))).toMatchObject({ samples: [1000], p50: 20, p99: 90 });
});

test('the median and the optimum are of the same region, however many commands each sent', () => {
  const plan = planWith({
    load: {
      clients: [
        { region: 'near', count: 1 },
        { region: 'far', count: 1 },
      ],
    },
  });
  const latency = (_: number, region: string) => (region === 'near' ? 100 : 300);
  const uneven = commands(['near', 'far', 'far'], latency);
  const found = figuresOf(uneven, (client) => point(client === 'near' ? 100 : 300), 11_000, plan);
  expect(found).toEqual({ samples: [334, 666], p50: 100, p99: 300, optimum: 100, ratio: 1 });
});

const THREE = ['a', 'b', 'c'];
const inThreeRegions = planWith({ load: { clients: THREE.map((region) => ({ region, count: 1 })) } });
const optimumOf = (region: string) => point(100 * (THREE.indexOf(region) + 1));

test('normal.ratio is the quotient of normal.p50 and normal.optimum, where optimum.ratio is not', () => {
  const slowInTheMiddle = commands(THREE, (_, region) => ({ a: 100, b: 280 })[region] ?? 300);
  const { value } = metricsOf(slowInTheMiddle, optimumOf, 11_000, inThreeRegions);
  expect(['normal.p50', 'normal.optimum', 'normal.ratio', 'optimum.ratio'].map(value)).toEqual([280, 200, 1.4, 1]);
});

test('a window that only the quickest region fits into gives no normal latency', () => {
  const { value } = metricsOf(
    commands(THREE, () => 100),
    optimumOf,
    1150,
    inThreeRegions,
  );
  expect([value('steady.p50'), value('normal.p50'), value('normal.optimum')]).toEqual([100, undefined, undefined]);
});

test('a region that sent nothing is in neither the latency nor its optimum', () => {
  const { value } = metricsOf(
    commands(['a'], () => 100),
    optimumOf,
    11_000,
    inThreeRegions,
  );
  expect(['normal.p50', 'normal.optimum', 'optimum.p50'].map(value)).toEqual([100, 100, 200]);
});
