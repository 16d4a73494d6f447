// `lab advise`: the simulator confirms its advice, the file that it writes runs, and mistakes are reported in two
// lines.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runLab } from '../../../test/lab-in-process.ts';

let folder = '';

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'lab-advise-'));
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

const lab = (...args: readonly string[]) => runLab(folder, args);

type Advice = {
  readonly protocol: string;
  readonly p50Ms: number;
  readonly leaderRegion: string | null;
  readonly outage: { readonly meanMs: number } | null;
  readonly measured: { readonly p50Ms: number; readonly outagesMs: readonly number[] };
};

test('what the closed forms predict is what the simulator measures, and the file repeats it', async () => {
  const { code, stdout, stderr } = await lab(
    'advise',
    '--wan',
    'aws-5',
    '--nodes',
    'us-east-1,eu-west-1,sa-east-1',
    '--clients',
    'eu-west-1',
    '--rate',
    '40/s',
    '--out',
    'best.yaml',
    '--json',
  );
  expect(code, stderr).toBe(0);
  const { advice, best } = JSON.parse(stdout) as { readonly advice: readonly Advice[]; readonly best: number };
  const led = advice.filter(({ leaderRegion }) => leaderRegion !== null);
  expect(led.length).toBeGreaterThanOrEqual(2);
  // The latency of ccf has a range, from which each command draws by its time.
  for (const { protocol, p50Ms, measured } of led)
    expect(Math.abs(measured.p50Ms / p50Ms - 1), protocol).toBeLessThan(protocol === 'ccf' ? 0.1 : 0.005);
  expect(
    advice.filter(
      ({ outage, measured }) => outage !== null && measured.outagesMs.every((ms) => ms > 0.5 * outage.meanMs),
    ).length,
  ).toBeGreaterThanOrEqual(2);
  expect(advice[best]?.leaderRegion).toBe('eu-west-1');
  const again = await lab('run', 'best.yaml', '--on', 'sim', '--json');
  expect(again.code, again.stderr).toBe(0);
  const {
    summaries: [summary],
  } = JSON.parse(again.stdout) as {
    readonly summaries: readonly {
      readonly expected: readonly { readonly expectedP50Ms: number }[];
      readonly outages: readonly object[];
    }[];
  };
  expect(summary?.expected[0]?.expectedP50Ms).toBeCloseTo(advice[best]?.p50Ms ?? 0, 6);
  expect(summary?.outages).toHaveLength(1);
});

test.each([
  [['--wan', 'aws-6'], 'unknown network "aws-6"'],
  [['--wan', 'aws-5', '--tolerate', '3'], '--tolerate 3'],
  [['--wan', 'aws-5', '--clients', 'us-east-1:many'], '--clients: "us-east-1:many" has no weight'],
  [['--wan', 'aws-5', '--rate', '100'], '--rate: "100" has no unit'],
  [['--tolerate', '1'], '--wan'],
  [['--rtt', '12,70'], '--rtt: 2 values fit no number of nodes'],
  [['--rtt', '12,70,80', '--nodes', '5'], '--rtt has the pairs of 3 nodes'],
  [['--rtt', '20', '--loss', 'much'], '--loss: '],
  [['--rtt', '20', '--clients', 'fra'], '--clients: "fra" is not a region'],
])('%s is refused', async (args, message) => {
  const { code, stderr } = await lab('advise', ...args);
  expect({ code, stderr }).toEqual({ code: 3, stderr: expect.stringContaining(message) as string });
  expect(stderr).not.toMatch(/^ +at /m);
});
