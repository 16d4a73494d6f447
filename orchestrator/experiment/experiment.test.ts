// What experiment files mean: their defaults, sweeps and overrides.

import { describe, expect, test } from 'vitest';
import { errorOf, raft, registry } from '../../test/refused.ts';
import { BUILTINS, createRegistry, named } from '../builtins.ts';
import { parseExperiment } from './experiment.ts';

function only(text: string, overrides: readonly string[] = []) {
  const { variants } = parseExperiment(text, 'x.yaml', registry, overrides);
  expect(variants).toHaveLength(1);
  return variants[0]!.settings;
}

const BASE = 'name: a\nprotocols: [raft]\n';

describe('an experiment', () => {
  test('needs a name and protocols, all else has a default', () => {
    const settings = only('name: a\nprotocols: [raft]');
    expect(settings).toMatchObject({
      name: 'a',
      nodes: 5,
      leader: null,
      protocols: [{ protocol: 'raft', label: 'raft', options: {} }],
      network: { wan: 'lan', scale: 1, links: {}, frame: 1400 },
      clocks: { offset: { from: 0, to: 0 }, drift: { from: 0, to: 0 }, ntp: null },
      disk: { fsync: 'real' },
      load: {
        workload: 'register',
        rate: 100,
        arrivals: 'poisson',
        clients: null,
        target: 'nearest',
        timeout: 5000,
        params: { keys: 8, reads: 20, cas: 0 },
      },
      run: { warmup: 3000, measure: 30_000, repeat: 1 },
      faults: [],
      thresholds: [],
    });
  });

  test('in full says what the design document shows', () => {
    const settings = only(`
name: wan-crash
protocols: [raft, { paxos: { q1: 4, q2: 2 }, as: fpaxos }, { raft: { electionTimeoutMs: [300ms, 1s] }, as: slow }]
nodes: [us-east-1, eu-west-1, ap-southeast-1]
network: { wan: aws-5, links: { "eu-west-1 -> *": { loss: 1% } } }
clocks: { offset: ±15ms, drift: ±40ppm, ntp: { poll: 64s, error: 10ms } }
disk: { fsync: 2ms }
load: { workload: register, keys: 4, reads: 50%, rate: max, clients: { us-east-1: 4 }, target: spread,
  atFollower: redirect }
run: { warmup: 3s, measure: 1m, settle: 10s, repeat: 5, seed: 7 }
faults:
  - { at: 20s, crash: leader, for: 5s }
  - { at: 40s, partition: n1 | n2 n3, for: 5s, phase: fixed }
  - { at: 50s, isolate-leader: , direction: in }
expect: { commit.p99: below 2500ms, throughput: above 90/s, leaderChanges: below 3, bytesPerCommit: below 2kB }
`);
    expect(settings).toMatchObject({
      protocols: [
        { label: 'raft' },
        { protocol: 'paxos', label: 'fpaxos', options: { q1: 4, q2: 2 } },
        { options: { electionTimeoutMs: [300, 1000] } },
      ],
      network: { links: { 'eu-west-1 -> *': { loss: 1 } } },
      clocks: {
        offset: { from: -15, to: 15 },
        drift: { from: -40, to: 40 },
        ntp: { daemon: 'ntpd', poll: 64_000, error: 10 },
      },
      disk: { fsync: 2 },
      load: { rate: null, params: { keys: 4, reads: 50 }, clients: { 'us-east-1': 4 } },
      run: { measure: 60_000, seed: 7 },
      faults: [
        { name: 'crash', atMs: 20_000, fixed: false, params: { value: 'leader', for: 5000 } },
        { name: 'partition', atMs: 40_000, fixed: true, params: { value: 'n1 | n2 n3', for: 5000 } },
        { name: 'isolate-leader', atMs: 50_000, params: { direction: 'in' } },
      ],
      thresholds: [
        { metric: 'commit.p99', below: 2500 },
        { metric: 'throughput', above: 90 },
        { metric: 'leaderChanges', below: 3 },
        { metric: 'bytesPerCommit', below: 2000 },
      ],
    });
  });
});

describe('a sweep', () => {
  test('is the product of its axes, and each combination is called by its values', () => {
    const { variants } = parseExperiment(
      `${BASE}sweep: { network.scale: [0, 1], load.rate: [50/s, max] }`,
      'x.yaml',
      registry,
    );
    expect(variants.map(({ suffix, settings }) => [suffix, settings.network.scale, settings.load.rate])).toEqual([
      ['@scale=0,rate=50_s', 0, 50],
      ['@scale=0,rate=max', 0, null],
      ['@scale=1,rate=50_s', 1, 50],
      ['@scale=1,rate=max', 1, null],
    ]);
  });

  test('reaches into lists and into maps that the file does not have', () => {
    const { variants } = parseExperiment(
      `${BASE}faults: [{ at: 1s, crash: n1 }]\nsweep: { faults.0.at: [2s, 3s], clocks.offset: [±1ms] }`,
      'x.yaml',
      registry,
    );
    expect(variants.map(({ settings }) => [settings.faults[0]?.atMs, settings.clocks.offset.to])).toEqual([
      [2000, 1],
      [3000, 1],
    ]);
  });

  test('has no two combinations of one name', () => {
    const { variants } = parseExperiment(`${BASE}sweep: { load.rate: [50/s, "50/s "] }`, 'x.yaml', registry);
    expect(new Set(variants.map(({ suffix }) => suffix)).size).toBe(2);
  });
});

describe('an override', () => {
  test('takes the place of what the file says, or adds it', () => {
    const settings = only(`${BASE}load: { rate: 100/s }`, [
      'load.rate=50/s',
      'network.wan=aws-5',
      'nodes=[us-east-1, sa-east-1]',
      'expect.commit.p99=below 1s',
    ]);
    expect(settings).toMatchObject({
      load: { rate: 50 },
      network: { wan: 'aws-5' },
      nodes: ['us-east-1', 'sa-east-1'],
      thresholds: [{ metric: 'commit.p99', below: 1000 }],
    });
  });

  test('has a place below the name of a protocol that stands alone, and below no other', () => {
    const protocolsWith = (set: string) => only('name: x\nprotocols: [paxos, raft]\n', [set]).protocols;
    expect(protocolsWith('protocols.1.raft.electionTimeoutMs=700')).toMatchObject([
      { protocol: 'paxos', options: {} },
      { protocol: 'raft', options: { electionTimeoutMs: 700 } },
    ]);
    expect(
      errorOf('name: x\nprotocols: [paxos, raft]\n', ['protocols.0.raft.electionTimeoutMs=700']).message,
    ).toContain('there is no place for protocols.0.raft.electionTimeoutMs');
  });

  test.each([
    ['load.rate=50', '--set load.rate=50: load.rate: 50 has no unit', 'write 50/s, or max'],
    ['laod.rate=5/s', '--set laod.rate=5/s: laod: unknown key "laod"', 'did you mean load?'],
    ['load.rate', '--set load.rate: no value', 'load.rate=50/s'],
    ['=5', '--set =5: no value', 'load.rate=50/s'],
    ['name.x=5', '--set name.x=5: there is no place for name.x', 'load.rate or faults.0.at'],
    ['faults.3.at=5s', '--set faults.3.at=5s: there is no place for faults.3.at', 'faults.0.at'],
    ['load.rate=[', '--set load.rate=[: not YAML', 'brackets'],
  ])('%s is refused with its own text as the place', (set, message, hint) => {
    const error = errorOf(`${BASE}faults: []`, [set]);
    expect(error.message.slice(0, message.length)).toBe(message);
    expect(error.hint).toContain(hint);
  });
});

describe('a registry', () => {
  test('holds what all plug-ins bring, and no name twice', () => {
    expect(
      createRegistry([BUILTINS, { protocols: [{ ...raft, name: 'mine' }] }]).protocols.map(({ name }) => name),
    ).toEqual([...BUILTINS.protocols.map(({ name }) => name), 'mine']);
    expect(() => createRegistry([{ protocols: [raft] }, { protocols: [raft] }])).toThrow(
      'two plug-ins bring a protocol called raft',
    );
  });

  test('answers an unknown name with the likely one', () => {
    expect(() => named(registry.faults, 'partion', 'fault')).toThrow(
      expect.objectContaining({
        code: 'bad-command-line',
        message: 'unknown fault "partion"',
        hint: expect.stringContaining('did you mean partition?'),
      }),
    );
  });
});
