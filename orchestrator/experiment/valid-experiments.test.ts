// Every valid experiment becomes plans: those of this repository, and generated ones.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { plansOf, SIM } from '../../test/planned.ts';
import { BUILTINS } from '../builtins.ts';
import { parseExperiment } from './experiment.ts';
import { makePlans } from './plan.ts';

const REGIONS = ['us-east-1', 'eu-west-1', 'ap-southeast-1', 'sa-east-1', 'ap-southeast-2'];
const ms = (max: number) => fc.integer({ min: 1, max }).map((value) => `${value}ms`);
const selector = fc.constantFrom('n1', 'n2', 'leader', 'any', 'any-follower', 'us-east-1');
const fault = fc.oneof(
  fc.record({ at: ms(999), crash: selector, for: ms(5000) }, { requiredKeys: ['at', 'crash'] }),
  fc.record(
    { at: ms(999), pause: selector, for: ms(5000), phase: fc.constant('fixed') },
    { requiredKeys: ['at', 'pause'] },
  ),
  fc.record(
    {
      at: ms(999),
      partition: fc.constantFrom('n1 | n2', 'n1 -> n2', 'leader | n1 n2', 'us-east-1 | eu-west-1'),
      for: ms(5000),
    },
    { requiredKeys: ['at', 'partition'] },
  ),
  fc.record(
    { at: ms(999), 'isolate-leader': fc.constant(true), direction: fc.constantFrom('in', 'out', 'both') },
    { requiredKeys: ['at', 'isolate-leader'] },
  ),
  fc.record(
    {
      at: ms(999),
      'clock-offset': selector,
      offset: fc.integer({ min: -9999, max: 9999 }).map((value) => `${value}ms`),
      for: ms(500),
    },
    { requiredKeys: ['at', 'clock-offset', 'offset'] },
  ),
);
const link = fc.record(
  {
    delay: ms(500),
    jitter: ms(50),
    loss: fc.integer({ min: 1, max: 50 }).map((value) => `${value}%`),
    order: fc.constantFrom('keep', 'reorder'),
    rate: fc.constant('5mbit'),
  },
  { requiredKeys: [] },
);
const valid = fc.record(
  {
    name: fc.constant('generated'),
    protocols: fc.constantFrom(['stable'], ['stable', 'rotating'], [{ stable: { q1: 5, q2: 1 }, as: 'x' }]),
    nodes: fc.oneof(fc.integer({ min: 5, max: 12 }), fc.constant(REGIONS)),
    network: fc.record(
      {
        wan: fc.constant('aws-5'),
        scale: fc.double({ min: 0, max: 10, noNaN: true }),
        links: fc.dictionary(fc.constantFrom('n1 -> n2', 'n1 - n3', 'us-east-1 -> *', '* - *'), link),
      },
      { requiredKeys: ['wan'] },
    ),
    clocks: fc.record(
      {
        offset: fc.constantFrom('±5ms', '-3ms'),
        drift: fc.constantFrom('±40ppm', '1ppm'),
        ntp: fc.record({ daemon: fc.constantFrom('ntpd', 'chrony'), poll: ms(9999), error: ms(20) }),
      },
      { requiredKeys: [] },
    ),
    disk: fc.record({ fsync: fc.constantFrom('real', '2ms', '0ms') }),
    load: fc.record(
      {
        keys: fc.integer({ min: 1, max: 99 }),
        rate: fc.constantFrom('1/s', '2000/s', 'max'),
        target: fc.constantFrom('nearest', 'spread', 'leader'),
        timeout: ms(9999),
      },
      { requiredKeys: [] },
    ),
    run: fc.record(
      {
        warmup: ms(5000),
        measure: fc.constant('2s'),
        repeat: fc.integer({ min: 1, max: 3 }),
        seed: fc.string({ minLength: 1, maxLength: 8 }),
      },
      { requiredKeys: ['measure'] },
    ),
    faults: fc.array(fault, { maxLength: 5 }),
    expect: fc.constantFrom({}, { 'commit.p50': 'below 1s' }),
  },
  { requiredKeys: ['name', 'protocols', 'network', 'run'] },
);

describe('the experiments of this repository', () => {
  const folder = join(import.meta.dirname, '../../experiments');
  test.each(readdirSync(folder).filter((file) => file.endsWith('.yaml')))(
    '%s becomes plans for the simulator and for real processes',
    (file) => {
      const experiment = parseExperiment(readFileSync(join(folder, file), 'utf8'), file, BUILTINS);
      const simulated = makePlans(experiment, { ...SIM, repeat: 2 });
      expect(simulated.length).toBeGreaterThan(0);
      expect(
        makePlans(experiment, { ...SIM, runner: 'local', repeat: 2 }).map(({ id, links, schedule }) => ({
          id,
          links,
          schedule,
        })),
      ).toEqual(simulated.map(({ id, links, schedule }) => ({ id, links, schedule })));
    },
  );
});

test('generated experiments become plans that can be saved, in order of time and without negative links', () => {
  fc.assert(
    fc.property(valid, (experiment) => {
      // Five nodes by default; `q1: 5, q2: 1` is a quorum of five only.
      const fitting = {
        ...experiment,
        nodes:
          experiment.protocols.length === 1 && typeof experiment.protocols[0] === 'object'
            ? 5
            : (experiment.nodes ?? 5),
      };
      const plans = plansOf(JSON.stringify(fitting));
      expect(plans.length).toBe(experiment.protocols.length * (experiment.run.repeat ?? 1));
      for (const plan of plans) {
        expect(JSON.parse(JSON.stringify(plan))).toEqual(plan);
        expect(plan.nodes.map(({ id }) => id)).toEqual(plan.nodes.map((_, index) => `n${index + 1}`));
        const times = plan.schedule.map(({ atMs }) => atMs);
        expect(times).toEqual(times.toSorted((left, right) => left - right));
        const figures = Object.values(plan.links)
          .flatMap((row) => Object.values(row))
          .flatMap((one) => Object.values(one).filter((value) => typeof value === 'number'));
        expect(figures.every((figure) => figure >= 0)).toBe(true);
        expect(plan.epochMs % 3_600_000).toBe(plan.epochMs - 1_767_225_600_000);
      }
    }),
    { numRuns: 150, seed: 5 },
  );
});
