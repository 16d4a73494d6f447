// Plans have every field, take all randomness from the seed, and are the same for every runner.

import { describe, expect, test } from 'vitest';
import { BASE, planOf, plansOf, refusal, SIM, told } from '../../test/planned.ts';
import type { Plan } from '../kinds.ts';

test('a plan in full is the recorded one', async () => {
  const plan = planOf(`
name: golden
protocols: [{ stable: { q1: 3, timeoutMs: 20ms }, as: flexible }]
nodes: [us-east-1, eu-west-1, us-east-1]
leader: eu-west-1
network: { wan: aws-5, scale: 2, links: {
  "n1 - n2": { loss: 1%, burst: 5 }, "eu-west-1 -> *": { delay: 50ms, jitter: 3ms } } }
clocks: { offset: ±15ms, drift: 40ppm, ntp: { poll: 16s } }
load: { keys: 4, rate: 50/s, clients: { eu-west-1: 2 }, timeout: 4s }
run: { warmup: 1s, measure: 20s, settle: 6s, seed: 9 }
faults:
  - { at: 5s, crash: leader, for: 2s }
  - { at: 5s, partition: us-east-1 | eu-west-1, phase: fixed, for: 1s }
  - { at: 19s, clock-offset: n3, offset: -40ms, for: 5s }
expect: { commit.p99: below 2s }
`);
  await expect(`${JSON.stringify(plan, null, 1)}\n`).toMatchFileSnapshot('plan.golden.json');
});

describe('randomness', () => {
  const clocks = 'clocks: { offset: ±15ms, drift: ±40ppm }';
  const text = `${BASE}${clocks}\nfaults: [{ at: 5s, crash: leader }]\nrun: { repeat: 20 }`;

  test('comes from the seed alone', () => {
    expect(plansOf(text)).toEqual(plansOf(text));
    expect(plansOf(text, { ...SIM, seed: 'other' })[0]?.nodes).not.toEqual(plansOf(text)[0]?.nodes);
    expect(plansOf(`${text.slice(0, -2)}, seed: other }`)[0]?.nodes).toEqual(
      plansOf(`${text.slice(0, -2)} }`, { ...SIM, seed: 'other' })[0]?.nodes,
    );
  });

  test('differs between repetitions, and shifts their faults within a second', () => {
    const plans = plansOf(text);
    expect(plans.map(({ repetition }) => repetition)).toEqual(Array.from({ length: 20 }, (_, index) => index + 1));
    const starts = plans.map(({ schedule }) => schedule[0]!.atMs - 8000);
    expect(new Set(starts).size).toBeGreaterThan(15);
    expect(Math.min(...starts)).toBeGreaterThanOrEqual(0);
    expect(Math.max(...starts)).toBeLessThan(1000);
    expect(new Set(plans.map(({ seed }) => seed)).size).toBe(20);
    expect(new Set(plans.map(({ id }) => id)).size).toBe(20);
  });

  test('does not shift a fault whose phase is fixed, and shifts others alike', () => {
    const plan = planOf(
      `${BASE}faults: [{ at: 5s, crash: n1, phase: fixed }, { at: 6s, crash: n2 }, { at: 7s, crash: n3 }]`,
    );
    const [fixed, first, second] = plan.schedule.map(({ atMs }) => atMs);
    expect(fixed).toBe(8000);
    expect(second! - first!).toBe(1000);
    expect(first).not.toBe(9000);
  });

  test('stays within the ranges of the file', () => {
    const clocks = plansOf(text).flatMap(({ nodes }) => nodes.map(({ clock }) => clock));
    expect(clocks.every(({ offsetMs, driftPpm }) => Math.abs(offsetMs) <= 15 && Math.abs(driftPpm) <= 40)).toBe(true);
    expect(new Set(clocks.map(({ offsetMs }) => offsetMs)).size).toBe(clocks.length);
  });
});

describe('two protocols and two runners', () => {
  test('meet the same network, clocks, faults and load', () => {
    const [one, two] = plansOf(
      'name: a\nprotocols: [stable, rotating]\nclocks: { offset: ±9ms }\nfaults: [{ at: 5s, crash: leader }]',
    );
    for (const field of ['seed', 'epochMs', 'nodes', 'links', 'schedule', 'load'] as const)
      expect(one![field]).toEqual(two![field]);
  });

  test('the plan differs in runner, shaper and disk alone', () => {
    const text = `${BASE}clocks: { offset: ±9ms }\nfaults: [{ at: 5s, crash: leader }]`;
    const { runner, shaper, fsyncMs, ...simulated } = planOf(text);
    const {
      runner: otherRunner,
      shaper: otherShaper,
      fsyncMs: otherFsyncMs,
      ...real
    } = planOf(text, { ...SIM, runner: 'local' });
    expect(simulated).toEqual(real);
    expect([runner, shaper, fsyncMs]).toEqual(['sim', 'sim', 1]);
    expect([otherRunner, otherShaper, otherFsyncMs]).toEqual(['local', 'userspace', 'real']);
    const {
      shaper: chosen,
      time,
      runner: namespaces,
      fsyncMs: _,
      ...virtual
    } = planOf(text, { ...SIM, runner: 'netns', shaper: 'tc', time: 'virtual' });
    expect([namespaces, chosen, time]).toEqual(['netns', 'tc', 'virtual']);
    expect(virtual).toEqual(real);
    // The simulator has a time and a shaper of its own.
    expect(planOf(text, { ...SIM, time: 'virtual' })).toEqual(planOf(text));
  });
});

describe('links', () => {
  const delays = (plan: Plan, from: string) =>
    Object.fromEntries(Object.entries(plan.links[from] ?? {}).map(([to, { delayMs }]) => [to, delayMs]));

  test('take half of the mean round trip of two regions each way, and clients stand in their region', () => {
    const plan = planOf(`${BASE}network: { wan: aws-5 }`);
    expect(plan.nodes.map(({ region }) => region)).toEqual([
      'us-east-1',
      'eu-west-1',
      'ap-southeast-1',
      'sa-east-1',
      'ap-southeast-2',
    ]);
    expect(delays(plan, 'n1')).toEqual({
      n2: 34.75,
      n3: 106,
      n4: 56.75,
      n5: 99.25,
      'us-east-1': 2,
      'eu-west-1': 34.75,
      'ap-southeast-1': 106,
      'sa-east-1': 56.75,
      'ap-southeast-2': 99.25,
    });
    expect(plan.links['n2']?.['n1']?.delayMs).toBe(34.75);
    expect(plan.load.clients).toEqual(plan.nodes.map(({ region }) => ({ region, count: 1 })));
  });

  test('go round the regions of the profile when there are more nodes', () => {
    expect(
      planOf(`${BASE}nodes: 7\nnetwork: { wan: aws-5 }`)
        .nodes.map(({ region }) => region)
        .slice(5),
    ).toEqual(['us-east-1', 'eu-west-1']);
    expect(planOf(`${BASE}nodes: 3`).nodes.map(({ region }) => region)).toEqual(['lan', 'lan', 'lan']);
  });

  test('that do nothing are left out', () => {
    expect(planOf(`${BASE}nodes: 3\nnetwork: { scale: 0 }`).links).toEqual({ n1: {}, n2: {}, n3: {}, lan: {} });
  });

  test('of single pairs change only what they name, the later over the earlier', () => {
    const { links } = planOf(
      `${BASE}nodes: 3\nnetwork: { links: { "* -> *": { loss: 2% }, "n1 -> n2": { loss: 5% }, "n2 - n3": { ` +
        'delay: 9ms, order: reorder } } }',
    );
    expect(links['n1']?.['n2']).toMatchObject({ lossPct: 5, delayMs: 0.05 });
    expect(links['n2']?.['n1']).toMatchObject({ lossPct: 2, delayMs: 0.05 });
    expect(links['n2']?.['n3']).toMatchObject({ lossPct: 2, delayMs: 9, order: 'reorder' });
    expect(links['n3']?.['n2']).toMatchObject({ delayMs: 9 });
  });

  test('of clients carry delay only', () => {
    const { links } = planOf(
      `${BASE}nodes: 3\nnetwork: { links: { "* -> *": { delay: 4ms, loss: 2%, jitter: 1ms } } }`,
    );
    expect(links['lan']?.['n1']).toMatchObject({ delayMs: 4, lossPct: 0, jitterMs: 0 });
    expect(links['n1']?.['lan']).toMatchObject({ delayMs: 4, lossPct: 0, jitterMs: 0 });
  });

  test('reach a protocol as complete one-way delays', () => {
    planOf(
      `${BASE}nodes: 3\nnetwork: { scale: 2 }\nclocks: { offset: ±3ms, drift: -100ppm }\nrun: { warmup: 1s, ` +
        'measure: 4s, settle: 5s }\nleader: n2',
    );
    expect(told.facts).toEqual({
      load: { ratePerSecond: 100, connections: null, commandBytes: 61 },
      loss: 0,
      bytesPerSecond: null,
      failureDetectionMs: null,
      members: ['n1', 'n2', 'n3'],
      regions: { n1: 'lan', n2: 'lan', n3: 'lan' },
      leader: 'n2',
      clockErrorMs: 4,
      fsyncMs: 1,
      frameBytes: 1400,
      oneWayMs: {
        n1: { n1: 0, n2: 0.1, n3: 0.1, lan: 0.1 },
        n2: { n1: 0.1, n2: 0, n3: 0.1, lan: 0.1 },
        n3: { n1: 0.1, n2: 0.1, n3: 0, lan: 0.1 },
        lan: { n1: 0.1, n2: 0.1, n3: 0.1, lan: 0 },
      },
    });
  });
});

describe('the load', () => {
  test('has limits that follow from rate and timeout', () => {
    expect(planOf(`${BASE}load: { rate: 30/s, timeout: 8s }`).load).toMatchObject({
      retryMs: 2000,
      maxSessions: 480,
      atFollower: 'forward',
      ratePerSecond: 30,
    });
    expect(planOf(`${BASE}load: { rate: 30/s, retry: 1s, maxSessions: 9 }`).load).toMatchObject({
      retryMs: 1000,
      maxSessions: 9,
    });
  });

  test('in the closed loop has the connections of its clients', () => {
    expect(planOf(`${BASE}load: { rate: max, clients: { lan: 64 } }`)).toMatchObject({
      load: { ratePerSecond: null, maxSessions: 64, clients: [{ region: 'lan', count: 64 }] },
      detail: 'sampled',
    });
  });

  test('in the closed loop shares its connections among the clients by their weights', () => {
    const counts = (text: string) =>
      planOf(`${BASE}network: { wan: aws-5 }\n${text}`).load.clients.map(({ count }) => count);
    expect(counts('load: { rate: max, connections: 64, clients: { us-east-1: 3, eu-west-1: 1 } }')).toEqual([48, 16]);
    expect(counts('load: { rate: max, connections: 7 }')).toEqual([2, 2, 1, 1, 1]);
    expect(counts('load: { rate: 5/s, connections: 64, clients: { us-east-1: 3, eu-west-1: 1 } }')).toEqual([3, 1]);
  });

  test('has what clients do about refusals, by name or in full', () => {
    expect(planOf(BASE).load).toMatchObject({
      backOff: { kind: 'exponential', firstMs: 20, mostMs: 1000 },
      breaker: null,
      batch: 1,
    });
    expect(planOf(`${BASE}load: { backoff: none, breaker: {}, batch: 16 }`).load).toMatchObject({
      backOff: { kind: 'none' },
      breaker: { failures: 5, openMs: 1000 },
      batch: 16,
    });
    expect(
      planOf(`${BASE}load: { backoff: { kind: fixed, first: 100ms }, breaker: { failures: 2, open: 3s } }`).load,
    ).toMatchObject({ backOff: { kind: 'fixed', firstMs: 100 }, breaker: { failures: 2, openMs: 3000 } });
  });

  test('is asked for by the command line as an open loop, a closed one, or both side by side', () => {
    const text = `${BASE}run: { repeat: 2 }\nload: { rate: 30/s, connections: 8, batch: 4 }`;
    const plans = plansOf(text, { ...SIM, load: 'both' });
    expect(
      plans.map(({ label, repetition, load }) => [
        label,
        repetition,
        load.ratePerSecond,
        load.batch,
        load.clients[0]?.count,
      ]),
    ).toEqual([
      ['stable+open', 1, 30, 4, 1],
      ['stable+closed', 1, null, 1, 8],
      ['stable+open', 2, 30, 4, 1],
      ['stable+closed', 2, null, 1, 8],
    ]);
    expect(new Set(plans.map(({ id }) => id)).size).toBe(4);
    expect(plansOf(text, { ...SIM, load: 'closed' }).map(({ label, load }) => [label, load.ratePerSecond])).toEqual([
      ['stable', null],
      ['stable', null],
    ]);
    expect(plansOf(text, { ...SIM, load: 'open' })).toEqual(plansOf(text));
  });

  test('that has no rate cannot be an open loop', () => {
    expect(refusal(`${BASE}load: { rate: max }`, { ...SIM, load: 'both' })).toMatchObject({
      message: expect.stringContaining('x.yaml:3:15: load.rate: max is no rate'),
      hint: expect.stringContaining('--rate 100/s'),
    });
  });

  test('is refused by a follower that clients mistook for the leader', () => {
    expect(planOf(`${BASE}load: { target: leader }`).load.atFollower).toBe('redirect');
  });
});

describe('faults', () => {
  test('are timed actions with a begin and an end, in order of time', () => {
    const { schedule } = planOf(
      `${BASE}faults:\n  - { at: 9s, pause: any-follower, for: 3s, phase: fixed }\n  - { at: 2s, partition: n1 ` +
        '-> n2 n3, for: 8s, phase: fixed }\n  - { at: 3s, restart: n1, phase: fixed }',
    );
    expect(schedule).toEqual([
      {
        atMs: 5000,
        fault: { name: 'partition', index: 1, phase: 'begin' },
        action: { type: 'cut', overlay: 'partition-1', cuts: [{ from: ['n1'], to: ['n2', 'n3'] }] },
      },
      { atMs: 6000, fault: { name: 'restart', index: 2, phase: 'begin' }, action: { type: 'restart', node: 'n1' } },
      {
        atMs: 12_000,
        fault: { name: 'pause', index: 0, phase: 'begin' },
        action: { type: 'pause', node: 'any-follower' },
      },
      {
        atMs: 13_000,
        fault: { name: 'partition', index: 1, phase: 'end' },
        action: { type: 'cut', overlay: 'partition-1', cuts: null },
      },
      {
        atMs: 15_000,
        fault: { name: 'pause', index: 0, phase: 'end' },
        action: { type: 'resume', node: 'any-follower' },
      },
    ]);
  });

  test.each([
    ['{ at: 2s, crash: leader, disk: wipe, for: 1s }', 'crash at 2s'],
    ['{ at: 2s, wipe: any, for: 1s }', 'wipe at 2s'],
    ['{ at: 5s, start: n1 }, { at: 2s, wipe: n1 }', 'wipe at 2s'],
    ['{ at: 2s, wipe: n1 }, { at: 5s, restart: all }', 'wipe at 2s'],
    ['{ at: 2s, wipe: n1 }, { at: 5s, start: n2 }, { at: 1s, restart: n1 }', null],
    ['{ at: 2s, wipe: leader }, { at: 5s, start: any }', null],
    ['{ at: 2s, crash: n1, disk: flip-bit, for: 1s }, { at: 4s, crash: n2, for: 1s }', null],
  ])('that bring a node back without its votes are warned of: %s', (faults, fault) => {
    const { warnings } = planOf(`${BASE}faults: [${faults}]`, {
      ...SIM,
      supports: new Set([...SIM.supports, 'start'] as const),
    });
    expect(warnings).toEqual(
      fault === null
        ? []
        : [
            `${fault}: the node comes back under its old id with an empty disk, and has forgotten what it voted ` +
              'for: what stable claims need not hold, or nobody may be served again; replace-node lets a new node ' +
              'take its place',
          ],
    );
  });

  test('that outlast the measure window are warned of', () => {
    expect(planOf(`${BASE}faults: [{ at: 29s, crash: n1, for: 5s }]`).warnings).toEqual([
      'crash at 29s lasts beyond the measure window: what follows it is not measured',
    ]);
  });

  test('of an NTP that no node has are warned of', () => {
    const faults =
      `${BASE}faults: [{ at: 1s, ntp-loss: n1, for: 5s }, { at: 2s, ntp-asymmetry: n1, asymmetry: 60ms }, { at: ` +
      '3s, clock-step: n1, offset: 1s }]\n';
    expect(planOf(faults).warnings).toEqual(
      ['ntp-loss at 1s', 'ntp-asymmetry at 2s'].map(
        (fault) => `${fault} changes nothing: no node has NTP; write clocks: { ntp: {} }`,
      ),
    );
    expect(planOf(`${faults}clocks: { ntp: {} }`).warnings).toEqual([]);
  });
});

describe('a protocol', () => {
  test('gets its options over its defaults, resolved', () => {
    expect(planOf('name: a\nprotocols: [{ stable: { q1: 4, timeoutMs: 1s } }]\nleader: elected').options).toEqual({
      q1: 4,
      q2: 3,
      timeoutMs: 1000,
      leader: null,
    });
  });

  test('may warn', () => {
    expect(planOf('name: a\nprotocols: [{ stable: { timeoutMs: 20 }, as: short }]').warnings).toEqual([
      'timeoutMs: shorter than a round trip',
    ]);
  });
});
