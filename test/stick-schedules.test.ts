// STICK under random schedules of its machines: the repaired variants never fork. The literal one does, and so do
// repaired ones whose disks forget. LAB_SCHEDULES=60000 runs that many schedules of each.

import { describe, expect, test } from 'vitest';
import type { Json } from '../node/contract.ts';
import { sampled } from './sample.ts';
import { runSchedule, type Schedule } from './stick-schedules.ts';

const RUNS = Number(process.env['LAB_SCHEDULES'] ?? sampled(30, 120));

function forks(schedule: Schedule, runs: number): { readonly forks: readonly string[]; readonly decided: number } {
  const found: string[] = [];
  let decided = 0;
  for (let number = 1; number <= runs; number++) {
    const outcome = runSchedule(`schedule-${number}`, schedule);
    decided += outcome.decided;
    if (outcome.fork !== null) found.push(`schedule-${number}: ${outcome.fork}`);
  }
  return { forks: found, decided };
}

describe.each([3, 5])('%i nodes', (nodes) => {
  test.each([
    { variant: 'report' },
    // Short rounds, whose promises are made durable ahead.
    { variant: 'report', roundMs: 60 },
    { variant: 'report', fastPath: true },
    { variant: 'report', phaseTwo: 'event' },
    { variant: 'ack' },
    { variant: 'ack', phaseTwo: 'event' },
  ])('%o never forks', (options) => {
    const outcome = forks({ nodes, rounds: 8, options }, RUNS);
    expect(outcome.forks).toEqual([]);
    // Otherwise the schedules would show nothing.
    expect(outcome.decided).toBeGreaterThan(RUNS / 2);
  });
});

const LATE = { report: 'protoconsensus', ack: 'consensus' } as const;

test.each([{ variant: 'report' }, { variant: 'report', fastPath: true }, { variant: 'ack' }] as const)(
  '%o does not fork either when what its promises are for comes late',
  (options) => {
    const outcome = forks({ nodes: 3, rounds: 8, options, late: LATE[options.variant] }, RUNS);
    expect(outcome.forks).toEqual([]);
    expect(outcome.decided).toBeGreaterThan(RUNS / 2);
  },
);

/** Removes promises from the disk unless they came with an accepted value. */
const withoutPromises = (entry: Json) => {
  const { keep, promised, ...rest } = entry as { readonly [field: string]: Json };
  return keep !== undefined || promised === undefined ? entry : { ...rest, promised: { round: 0, leader: '' } };
};

test.each([{ variant: 'report' }, { variant: 'report', fastPath: true }, { variant: 'ack' }] as const)(
  '%o forks without the promises of its earlier lives, and that is seen',
  (options) => {
    const seeds = Array.from({ length: 2_000 }, (_, index) => `schedule-${index + 1}`);
    expect(
      seeds.some(
        (seed) =>
          runSchedule(seed, { nodes: 3, rounds: 8, options, late: LATE[options.variant], survives: withoutPromises })
            .fork !== null,
      ),
    ).toBe(true);
  },
);

/** Removes accepted values from the disk, on which every vote depends. */
const withoutAccepted = (entry: Json) => (Object.hasOwn(entry as object, 'keep') ? null : entry);

test.each([
  ['literal', {}],
  ['report', { survives: withoutAccepted }],
  ['ack', { survives: withoutAccepted }],
])('%s forks, as it stands or with amnesia, and that is seen', (variant, amnesia) => {
  const seeds = Array.from({ length: 1_000 }, (_, index) => `schedule-${index + 1}`);
  expect(
    seeds.some((seed) => runSchedule(seed, { nodes: 3, rounds: 8, options: { variant }, ...amnesia }).fork !== null),
  ).toBe(true);
});
