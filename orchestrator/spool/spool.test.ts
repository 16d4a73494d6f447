// What goes through the swap comes back: a run is judged the same with pages of three items as wholly in memory.

import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { simulatorOf } from '../../test/simulated.ts';
import { BUILTINS } from '../builtins.ts';
import { ByCommand } from '../checks/by-command.ts';
import { judge } from '../judge.ts';
import type { LabEvent, Plan } from '../kinds.ts';
import { type Outcome, Outcomes } from '../metrics/outcomes.ts';
import { RunRecorder } from '../report/record/run-record.ts';
import { protocolAndWorkload } from '../runners/results/rejudge.ts';
import { SwapFile } from '../runners/swap-file.ts';
import { listOf } from './series.ts';
import { Spool, type Swap } from './spool.ts';

const folder = mkdtempSync(join(tmpdir(), 'lab-spool-'));
const file = new SwapFile(folder);
const tiny: Swap = { pageLength: 3, put: (data) => file.put(data) };
afterAll(() => {
  file.close();
  rmSync(folder, { recursive: true });
});

test('a spool answers as an array does, in whatever order it is used', () => {
  const step = fc.tuple(fc.nat(30), fc.option(fc.double()));
  fc.assert(
    fc.property(fc.array(step, { minLength: 60 }), (steps) => {
      const spool = new Spool<number>(tiny, { pagesInMemory: 2 });
      const array: number[] = [];
      for (const [index, value] of steps) {
        expect(spool.get(index)).toBe(array[index]);
        if (value !== null) spool.set(index, (array[index] = value));
      }
      expect(spool.length).toBe(array.length);
    }),
  );
});

test('only the latest pages and those with an open item stay in memory, and no file has a name', () => {
  const spool = new Spool<{ index: number }>(tiny, { pagesInMemory: 2, isOpen: ({ index }) => index === 4 });
  const items = Array.from({ length: 30 }, (_, index) => ({ index }));
  for (const item of items) spool.push(item);
  expect([...spool]).toEqual(items);
  expect([...spool].filter((item) => items.includes(item)).map(({ index }) => index)).toEqual([3, 4, 5, 27, 28, 29]);
  expect(readdirSync(folder)).toEqual([]);
});

test('ids that only look alike have items of their own', () => {
  const counts = new ByCommand(() => ({ uses: 0 }), tiny);
  const ids = ['c:100', 'c:0100', 'c:1e2', 'c', 'c:c:100', 'c:9007199254740991'];
  for (const id of [...ids, ...ids]) counts.toChange(id).uses++;
  expect(ids.map((id) => counts.get(id).uses)).toEqual(ids.map(() => 2));
});

test('commands that were sent late take their places by intended time', () => {
  fc.assert(
    fc.property(fc.array(fc.nat(9), { minLength: 100 }), (lagsMs) => {
      const alike = { region: 'lan', reads: false, endedMs: 0, outcome: 'ok', reason: null } as const;
      const sent = lagsMs.map((lagMs, sentMs): Outcome => ({ ...alike, sentMs, intendedMs: sentMs - lagMs }));
      const outcomes = new Outcomes(tiny);
      for (const each of sent) outcomes.add(each);
      expect(listOf(outcomes.byIntendedTime())).toEqual(sent.toSorted((a, b) => a.intendedMs - b.intendedMs));
    }),
  );
});

describe.each(['raft', 'stick'])('a run of %s', (protocol) => {
  const { plansOf, run } = simulatorOf(BUILTINS);
  const plan = plansOf(`name: a
protocols: [${protocol}]
nodes: 3
network: { wan: aws-5 }
load: { rate: 60/s, keys: 20, timeout: 2s }
run: { warmup: 1s, measure: 14s, seed: spool }
faults: [{ at: 2s, crash: n1, for: 3s }, { at: 2s, crash: n2, for: 3s }]`)[0] as Plan;
  const events: LabEvent[] = [];
  beforeAll(() => run(plan, (event) => events.push(event)).then(() => undefined));

  const judged = (told: readonly LabEvent[], swap?: Swap) => {
    const used = protocolAndWorkload(plan, BUILTINS, '');
    const judgement = judge(plan, { ...used, checks: BUILTINS.checks, ...(swap && { swap }) });
    const recorder = new RunRecorder(plan, used.protocol, swap);
    for (const event of told) for (const reader of [judgement, recorder]) reader.observe(event);
    return recorder.finish(judgement.finish(false), null);
  };

  test('has the same verdicts, figures and page', () => {
    const record = judged(events, tiny);
    expect(record.summary.metrics['errors']?.value).toBeGreaterThan(0);
    expect(record.summary.publishable).toBe(true);
    expect(record).toEqual(judged(events));
  });

  test('is caught when its end contradicts what has long been swapped', () => {
    const commits = events.filter((event) => event.type === 'committed');
    const [first, second] = commits.filter(({ node, command }) => node === 'n3' && command?.op.type === 'put');
    const read = commits.find(({ command }) => command?.op.type === 'get')?.command?.id;
    const { atMs } = events.at(-1) as LabEvent;
    const wrong = [
      ...events.map((event) =>
        event.type === 'reply' && event.id === read ? { ...event, reply: { ...event.reply, value: 'never' } } : event,
      ),
      { ...first, atMs, command: { ...first?.command, id: second?.command?.id } },
    ] as LabEvent[];
    const { verdicts } = judged(wrong, tiny).summary;
    expect(verdicts.filter(({ valid }) => valid !== false).map(({ check }) => check)).toEqual(['one-leader-per-epoch']);
    expect(verdicts).toEqual(judged(wrong).summary.verdicts);
  });
});
