// The codes of a run's reasons, and which of them is the root cause.

import { expect, test } from 'vitest';
import { Certifier } from '../../netem/certifier.ts';
import { PERFECT_LINK } from '../../netem/link.ts';
import { planWith, put, type Stream } from '../../test/event-stream.ts';
import { steadyRun, summaryOf } from '../../test/judged.ts';
import { summaryWith } from '../../test/summary.ts';
import { failuresOf, invalidInWords, rootCauseOf } from '../format/reasons.ts';
import type { Summary } from '../kinds.ts';
import { isInvalidByOverload } from '../report/plots/plotted.ts';
import { type Blame, networkReasons } from './network-certificate.ts';

const REAL = planWith({ shaper: 'userspace' });

function withGenerator(report: Parameters<Stream['generator']>[0], late = 0): Stream {
  const stream = steadyRun(100 - late, () => 20);
  for (let second = 2; second <= 11; second++) stream.at(second * 1000).generator(report);
  for (let index = 0; index < late; index++)
    stream
      .at(5000 + index)
      .invoke(`late${index}:1`, put('q', `${index}`), { intendedMs: 4950 })
      .ok(`late${index}:1`, 1);
  return stream;
}

const codesOf = ({ reasons = [] }: Summary) => reasons.map(({ code }) => code);

test('a busy machine is the root cause of a cluster that falls behind', () => {
  const summary = summaryOf(withGenerator({ capped: 3 }, 10), REAL);
  expect(codesOf(summary)).toEqual(['machine-busy', 'overload']);
  expect(summary.reasons?.[0]?.data).toEqual({ late: 10, requests: 100, limitMs: 10 });
  expect(invalidInWords(summary)).toBe(
    'the machine was busy: the load generator sent 10 of 100 commands more than 10 ms late',
  );
  expect(isInvalidByOverload(summary)).toBe(false);
});

test('a load generator that needs a whole core is late on any machine', () => {
  expect(rootCauseOf(summaryOf(withGenerator({ cpuPct: 99 }, 10), REAL))?.code).toBe('generator-overload');
});

test.each([
  ['virtual time', { ...REAL, time: 'virtual' as const }],
  ['the simulator', planWith()],
])('%s never blames the machine', (_, plan) => {
  for (const late of [3, 10]) {
    const summary = summaryOf(withGenerator({}, late), plan);
    expect(codesOf(summary)).toEqual(['send-lag']);
    expect(JSON.stringify([summary.reasons, summary.baseline])).not.toContain('machine');
  }
});

test('overload is known by its code, whatever the text; without codes, by the text of that time', () => {
  const { reasons = [], ...stored } = summaryOf(withGenerator({ capped: 3 }), REAL);
  const reworded = reasons.map((reason) => ({ ...reason, text: 'too much' }));
  expect(isInvalidByOverload({ ...stored, invalid: ['too much'], reasons: reworded })).toBe(true);
  expect(isInvalidByOverload(stored)).toBe(true);
  expect(isInvalidByOverload({ ...stored, invalid: ['too much'] })).toBe(false);
});

/** The codes for a link of 50 ms whose probes took these times. */
function linkCodes(delayMs: (index: number) => number, blame: Blame): readonly string[] {
  const links = { n1: { n2: { ...PERFECT_LINK, delayMs: 50 } } };
  const certifier = new Certifier({ links, seed: '1', shaper: 'userspace', time: 'real' });
  const samples = Array.from({ length: 20 }, (_, index) => [index, 200 * index, delayMs(index)] as const);
  certifier.idle({ from: 'n1', to: 'n2', trip: 'one-way', bytes: 40, sent: 20, samples });
  return networkReasons(certifier.finish(), blame).map(({ code }) => code);
}

test('a link is blamed on the machine only where a busy machine explains it', () => {
  const mostlyLate = (index: number) => (index < 3 ? 50 : 120);
  expect(linkCodes(() => 50, 'delays')).toEqual([]);
  expect(linkCodes(mostlyLate, 'delays')).toEqual(['machine-busy']);
  expect(linkCodes(mostlyLate, 'never')).toEqual(['network-mismatch']);
  expect(linkCodes(() => 120, 'delays')).toEqual(['network-mismatch']);
  expect(linkCodes(() => 120, 'all')).toEqual(['machine-busy']);
  expect(linkCodes(() => 1, 'all')).toEqual(['network-mismatch']);
});

test('failures are worth telling from 5 % of the requests on', () => {
  const run = (errors: number) => summaryWith({}, { samples: 500, errors });
  expect(failuresOf([run(24)])).toBeNull();
  expect(failuresOf([run(25)])).toBe('5 % of the requests failed or timed out (25 of 500)');
  expect(failuresOf([run(499), run(500)])).toBe('99 % of the requests failed or timed out (999 of 1000)');
});
