// Compares the closed form with the simulator on every network of the lab, without jitter and loss. They have to be
// equal in each client region, for every protocol whose latency is a single number and for a plug-in that states its
// own. A form that is off by 0.2 % is noticed.

import { expect, test } from 'vitest';
import { PROFILES } from '../../../netem/profiles.ts';
import type { AnyProtocol, ExpectedLoad, Facts } from '../../../node/contract.ts';
import { PROTOCOLS } from '../../../node/protocols.ts';
import { simulatorOf } from '../../../test/simulated.ts';
import { BUILTINS, createRegistry } from '../../builtins.ts';
import type { Summary } from '../../kinds.ts';

const QUIET = { jitter: '0ms', loss: '0%', duplicate: '0%', reorder: '0%' };

/** Clients are in up to five regions, and nodes in the first three, of which the first one leads. */
async function run(protocol: AnyProtocol, wan: string): Promise<Summary> {
  const registry = createRegistry([{ ...BUILTINS, protocols: [protocol] }]);
  const regions = PROFILES.find(({ name }) => name === wan)?.regions ?? [];
  const text = JSON.stringify({
    name: 'a',
    protocols: [protocol.name],
    nodes: 3,
    leader: 'n1',
    network: { wan, links: { '* - *': QUIET } },
    disk: { fsync: '1ms' },
    load: {
      rate: '20/s',
      timeout: '20s',
      clients: Object.fromEntries(regions.slice(0, 5).map((region) => [region, 1])),
    },
    run: { warmup: '5s', measure: '4s' },
  });
  const { plansOf, run: simulate } = simulatorOf(registry);
  const [plan] = plansOf(text);
  if (plan === undefined) throw new Error('there is no plan');
  return simulate(plan);
}

/** The ratio of each client region. */
const ratios = ({ expected }: Summary) =>
  expected.map(({ measuredP50Ms, expectedP50Ms }) => (measuredP50Ms ?? Infinity) / expectedP50Ms);
const off = (values: readonly number[]) => values.filter((ratio) => !(ratio > 0.999 && ratio < 1.001));

/** Protocols that elect leaders by timeouts have a single number as their latency, unless they commit by the clock. */
const points = PROTOCOLS.filter((protocol) => protocol.election !== undefined && protocol.tick === undefined);

test('there are such protocols, and many networks', () => {
  expect(points.length).toBeGreaterThanOrEqual(2);
  expect(PROFILES.length).toBeGreaterThanOrEqual(15);
});

test.each(points.flatMap((protocol) => PROFILES.map(({ name }) => [protocol.name, name, protocol] as const)))(
  'measured / expected p50 of %s on %s is 1 in every client region',
  async (_, wan, protocol) => {
    const summary = await run(protocol, wan);
    expect(summary.expected.length).toBeGreaterThanOrEqual(1);
    expect(off(ratios(summary))).toEqual([]);
    expect(summary.metrics['optimum.ratio']?.value).toBeCloseTo(1, 3);
  },
);

test('a closed form that is off by 0.2 % is told apart', async () => {
  const [protocol] = points;
  if (protocol === undefined) throw new Error('there is none');
  const wrong: AnyProtocol = {
    ...protocol,
    expected: (options: unknown, facts: Facts, load: ExpectedLoad) =>
      protocol
        .expected?.(options, facts, load)
        ?.map(({ weight, fromMs, toMs }) => ({ weight, fromMs: fromMs * 1.002, toMs: toMs * 1.002 })) ?? null,
  };
  const found = ratios(await run(wrong, 'aws-5'));
  expect(off(found)).toHaveLength(found.length);
});

test(
  'a plug-in that states its latency has it beside the measured one, by region; one that states none has ' +
    'nothing there',
  async () => {
    const [known] = points;
    if (known === undefined) throw new Error('there is none');
    const silent: AnyProtocol = { ...known, name: 'mine', expected: () => null };
    expect((await run(silent, 'aws-5')).expected).toEqual([]);
    const trip = (oneWayMs: Facts['oneWayMs'], from: string, to: string) =>
      (oneWayMs[from]?.[to] ?? 0) + (oneWayMs[to]?.[from] ?? 0);
    // With three nodes, the leader and the nearer follower are a majority after one flush.
    const stating: AnyProtocol = {
      ...silent,
      expected: (_options: unknown, { members, oneWayMs, fsyncMs }: Facts, { client, entry, leader }: ExpectedLoad) => {
        const quorumMs =
          fsyncMs +
          Math.min(
            ...members.filter((member) => member !== leader).map((follower) => trip(oneWayMs, leader ?? '', follower)),
          );
        const ms = trip(oneWayMs, client, entry) + trip(oneWayMs, entry, leader ?? '') + quorumMs;
        return [{ weight: 1, fromMs: ms, toMs: ms }];
      },
    };
    const summary = await run(stating, 'aws-5');
    expect(summary.expected).toHaveLength(5);
    expect(off(ratios(summary))).toEqual([]);
  },
);
