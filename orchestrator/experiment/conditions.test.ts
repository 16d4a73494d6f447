// Tests the conditions of an experiment: round trips, loss, jitter, bandwidth and clocks, in files and as flags.

import { expect, test } from 'vitest';
import { BASE, planOf, plansOf, refusal, SIM, told } from '../../test/planned.ts';
import type { Plan } from '../kinds.ts';

const rttOf = ({ links }: Plan, a: string, b: string) => (links[a]?.[b]?.delayMs ?? 0) + (links[b]?.[a]?.delayMs ?? 0);

test.each(['[12, 70, 80]', '"12,70,80"', '["12", 70ms, 0.08s]'])(
  'rtt: %s makes three nodes in three regions',
  (rtt) => {
    const plan = planOf(`${BASE}network: { rtt: ${rtt} }`);
    expect(plan.nodes.map(({ region }) => region)).toEqual(['dc1', 'dc2', 'dc3']);
    expect([rttOf(plan, 'n1', 'n2'), rttOf(plan, 'n1', 'n3'), rttOf(plan, 'n2', 'n3')]).toEqual([12, 70, 80]);
    expect([rttOf(plan, 'dc3', 'n3'), rttOf(plan, 'dc3', 'n2')]).toEqual([0.1, 80]);
    expect(plan.network).toMatchObject({ profile: 'custom', conditions: 'RTT n1-n2 12, n1-n3 70, n2-n3 80 ms' });
  },
);

test('a fourth node appends its pairs, and a spare counts as one', () => {
  const plan = planOf(`${BASE}network: { rtt: [1, 2, 3, 4, 5, 6] }`);
  expect(['n1', 'n2', 'n3'].map((id) => rttOf(plan, id, 'n4'))).toEqual([4, 5, 6]);
  expect(rttOf(plan, 'n2', 'n3')).toBe(3);
  expect(refusal(`${BASE}nodes: 3\nspares: 1\nnetwork: { rtt: [1, 2, 3] }`).message).toContain('4 with the spares');
});

test('one round trip holds for all pairs, also of named regions and on a profile', () => {
  const named = planOf(`${BASE}nodes: [fra, ams, nyc]\nleader: nyc\nnetwork: { rtt: 40, scale: 2 }`);
  expect([named.leader, rttOf(named, 'n1', 'n3'), rttOf(named, 'ams', 'n1')]).toEqual(['n3', 80, 80]);
  const wan = planOf(`${BASE}network: { wan: aws-5, rtt: 40ms }`);
  expect([wan.nodes.length, wan.nodes[0]?.region, rttOf(wan, 'n2', 'n5')]).toEqual([5, 'us-east-1', 40]);
});

test('loss, jitter and bandwidth apply between nodes, above the profile and below single links', () => {
  const conditions = 'loss: 0.5%, jitter: 2, bandwidth: 1MB/s, links: { n1 -> n2: { loss: 3% } }';
  const { links, schedule } = planOf(`${BASE}network: { wan: wan-cloud, ${conditions} }`);
  const plain = planOf(`${BASE}network: { wan: wan-cloud }`).links;
  const changed = { lossPct: 0.5, lossBurst: null, jitterMs: 2, rateKbit: 8000 };
  expect(links['n2']?.['n1']).toEqual({ ...plain['n2']?.['n1'], ...changed });
  expect(links['n1']?.['n2']?.lossPct).toBe(3);
  expect(Object.entries(links).at(-1)).toEqual(Object.entries(plain).at(-1));
  expect(schedule).toEqual([]);
});

test('the clock of a node wins over that of its region, and that over all', () => {
  const clocks = '{ offset: 1ms, drift: 5ppm, n3: { drift: -200ppm }, b: { drift: 7ppm, ntp: {} } }';
  const plan = planOf(`${BASE}nodes: [a, b, b]\nnetwork: { rtt: 10 }\nclocks: ${clocks}`);
  expect(plan.nodes.map(({ clock }) => [clock.offsetMs, clock.driftPpm, clock.ntp !== null])).toEqual([
    [1, 5, false],
    [1, 7, true],
    [1, -200, true],
  ]);
  expect(told.facts?.clockErrorMs).toBeCloseTo(1 + 200e-6 * 64_000 + 30);
});

test('conditions can be swept', () => {
  const plans = plansOf(`${BASE}sweep: { network.rtt: [10, [1, 2, 3]], clocks.n1.drift: [9ppm] }`);
  expect(plans.map((plan) => [plan.nodes.length, rttOf(plan, 'n1', 'n3'), plan.nodes[0]?.clock.driftPpm])).toEqual([
    [5, 10, 9],
    [3, 2, 9],
  ]);
});

test('repeat may differ by runner', () => {
  const text = `${BASE}run: { repeat: { sim: "3" } }`;
  expect([SIM, { ...SIM, runner: 'local' }, { ...SIM, repeat: 2 }].map((on) => plansOf(text, on).length)).toEqual([
    3, 1, 2,
  ]);
});

test('numbers may be quoted, and sizes decimal', () => {
  const written = (quote: string) =>
    planOf(
      `name: "7"\nprotocols: [{ stable: { timeoutMs: '200', q1: '3' } }]\nnodes: '3'\ndisk: { compactAfter: 1.1MB }
network: { scale: '1.5', links: { n1 - n2: { loss: 1%, burst: '2' } } }\nload: { keys: '9', batch: '2' }`.replaceAll(
        "'",
        quote,
      ),
    );
  expect(written('"')).toEqual(written(''));
  expect(written('"')).toMatchObject({ experiment: '7', compactAfterBytes: 1_100_000 });
});

test.each([
  ['network: { rtt: [12, 70] }', '2 values fit no number of nodes', '3 for 3 nodes, 6 for 4 nodes'],
  ['network: { rtt: [] }', '0 values', 'one for all pairs'],
  ['nodes: 5\nnetwork: { rtt: [1, 2, 3] }', '3 values are for 3 nodes, and there are 5', 'one value or 10'],
  ['network: { rtt: "12,-7,80" }', 'is negative', '0 or more'],
  ['network: { rtt: far }', 'is not a duration', '20ms'],
  ['network: { rtt: 2m }', 'too long', '60s'],
  ['nodes: [n2, b]\nnetwork: { rtt: 5 }', 'cannot name a region', 'fra'],
  ['network: { loss: 1%, links: { "* - *": { loss: 2% } } }', 'network.loss: has no effect', 'remove loss'],
  ['clocks: { n9: { drift: 1ppm } }', 'no node or region "n9"', 'n1'],
  ['clocks: { drfit: 1ppm }', 'unknown key "drfit"', 'drift'],
  ['clocks: { drift: { n3: 1ppm } }', 'not one value for all nodes', '{ n3: { drift: 200ppm } }'],
  ['clocks: { n1: { drift: -1000000ppm } }', 'too large', 'at most'],
  ['run: { repeat: { simm: 3 } }', 'unknown key "simm"', 'sim'],
  ['run: { repeat: "0" }', 'too small', 'at least 1'],
])('%s is refused', (text, message, hint) => {
  const error = refusal(BASE + text);
  expect(error.message).toContain(message);
  expect(error.hint).toContain(hint);
});
