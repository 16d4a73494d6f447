// Tests that every drawn case can run, depends only on its seed, and can be saved as a file. Some hundred seeds contain
// every kind of fault.

import { expect, test } from 'vitest';
import { PROTOCOLS } from '../../../node/protocols.ts';
import { stick } from '../../../node/protocols/stick.ts';
import { toy } from '../../../node/protocols/toy.ts';
import { BUILTINS } from '../../builtins.ts';
import { LabError } from '../../errors.ts';
import { caseFrom, prepare } from './case.ts';
import { drawCase } from './draw.ts';

const { faults } = BUILTINS;
const seeds = Array.from({ length: 60 }, (_, index) => String(index + 1));

test.each([...PROTOCOLS, toy].map((protocol) => [protocol.name, protocol] as const))(
  'cases of %s are plans without a mistake',
  (_, protocol) => {
    for (const seed of seeds) {
      const hunted = drawCase(protocol, {}, seed, faults);
      expect(drawCase(protocol, {}, seed, faults)).toEqual(hunted);
      expect(caseFrom(JSON.parse(JSON.stringify(hunted)), 'a file')).toEqual(hunted);
      const { plan, problems, periodMs } = prepare(protocol, hunted, faults);
      expect(problems).toEqual([]);
      expect(
        plan.schedule.every(
          ({ atMs }, index) => Number.isFinite(atMs) && atMs >= (plan.schedule[index - 1]?.atMs ?? 0),
        ),
      ).toBe(true);
      const damaging = hunted.faults.filter(({ params }) => params['disk'] === 'flip-bit').length;
      expect(damaging).toBeLessThanOrEqual((hunted.nodes - 1) / 2);
      const mustAnswerMs = hunted.healMs + 10 * periodMs + 2 * hunted.load.retryMs;
      const lastAskedMs =
        plan.schedule.find(({ fault }) => fault.name === 'quiet')?.atMs ?? hunted.powerMs - hunted.load.timeoutMs;
      expect(lastAskedMs - mustAnswerMs).toBeGreaterThan(1_900);
    }
  },
);

test('not every command must be answered where a round brings more of them than a message holds', () => {
  // With 37 commands per second, rounds of 432 ms and 13 commands in a message, one command waited for longer than its
  // client.
  const crowded = drawCase(stick, { variant: 'ack' }, '7538', faults);
  expect(crowded).toMatchObject({ maxMessageBytes: 2_048, everyCommand: false });
  const others = seeds.map((seed) => drawCase(stick, { variant: 'ack' }, seed, faults));
  expect(others.filter(({ everyCommand }) => everyCommand).length).toBeGreaterThan(others.length / 4);
  expect(others.some(({ maxMessageBytes, everyCommand }) => maxMessageBytes === 2_048 && everyCommand)).toBe(true);
});

test('each kind of fault, every disk, every way of being bound and several sizes come up', () => {
  const drawn = seeds
    .concat(seeds.map((seed) => `more-${seed}`))
    .flatMap((seed) => PROTOCOLS.map((protocol) => drawCase(protocol, {}, seed, faults)));
  const all = drawn.flatMap((hunted) => hunted.faults);
  expect([...new Set(drawn.map(({ nodes }) => nodes))].sort((a, b) => a - b)).toEqual([3, 5, 7]);
  const left = faults.map(({ name }) => name).filter((name) => !all.some((fault) => fault.name === name));
  // Faults that need a container, that a crash includes, or that no protocol can bear.
  expect(left.join(' ')).toBe('stop start restart wipe throttle memory detach');
  expect(
    [...new Set(all.flatMap(({ params }) => (typeof params['disk'] === 'string' ? params['disk'] : [])))].sort(),
  ).toEqual(['flip-bit', 'keep', 'lose-unsynced', 'torn-tail', 'wipe']);
  expect([...new Set(all.flatMap(({ aim }) => aim?.moments ?? []))].sort()).toEqual([
    'committed',
    'durable',
    'epoch',
    'flush',
    'leads',
    'placed',
    'role',
    'sent',
    'started',
  ]);
  expect(drawn.some(({ options }) => Object.keys(options).length > 0)).toBe(true);
});

test.each([
  [{ version: 2 }, /^f\.json: version: /],
  [{ nodes: 4 }, /^f\.json: placesMs and clocks are not of 4 nodes/],
  [{ healMs: 500_000 }, /^f\.json: healMs, powerMs and endMs do not ascend/],
  [{ faults: [{ atMs: -1, name: 'crash', params: {} }] }, /^f\.json: faults\.0\.atMs: /],
  [{ surprise: 1 }, /^f\.json: : .*surprise/],
])('a file that is no case is refused with its place: %j', (change, message) => {
  const hunted = {
    ...drawCase(toy, {}, '1', faults),
    nodes: 3,
    spares: 0,
    placesMs: [1, 1, 1],
    clocks: Array.from({ length: 3 }, () => ({ offsetMs: 0, driftPpm: 0, ntp: null })),
  };
  expect(() => caseFrom({ ...hunted, ...change }, 'f.json')).toThrow(LabError);
  expect(() => caseFrom({ ...hunted, ...change }, 'f.json')).toThrow(message);
});

test('a fault that the lab does not have, or that is not written as it should, is refused', () => {
  const hunted = drawCase(toy, {}, '1', faults);
  const withFault = (name: string, params: { [key: string]: string }) => () =>
    prepare(toy, { ...hunted, faults: [{ atMs: 1, name, params }] }, faults);
  expect(withFault('crush', {})).toThrow(/faults\.0: there is no fault "crush"/);
  expect(withFault('crash', { value: 'n1', for: '3' })).toThrow(/faults\.0: crash: /);
});
