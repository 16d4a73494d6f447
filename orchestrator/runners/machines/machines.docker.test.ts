// Tests runs on three real daemons, each with a network and a clock of its own. The tests build on each other.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { ETCD_IMAGE, removeEtcdImage, skipsEtcdImage } from '../../../test/etcd-image.ts';
import { FarLabs } from '../../../test/far-labs.ts';
import { lacksFarMachine, until } from '../../../test/far-machine.ts';
import { addressOf, AHEAD_S, type Name, PlayedMachines } from '../../../test/played-machines.ts';
import { findEndpoint } from '../docker/endpoint.ts';
import { connectDocker } from '../docker/engine.ts';
import { ensureAgentImage } from '../docker/image.ts';
import { reachDocker } from '../docker/reach.ts';

const ALL = 'm1,m2,m3';
const BRIEF = 'load: { rate: 20/s, timeout: 5s }\nrun: { warmup: 2s, measure: 8s, settle: 5s }';
const FILES = {
  'shaped.yaml': `name: shaped\nprotocols: [raft]\nnodes: 3\n${BRIEF}
network: { links: { "n1 - n2": { delay: 20ms } } }
faults: [{ at: 1s, crash: leader, for: 1s }, { at: 6s, partition: n1 | n2 n3, for: 500ms }]\n`,
  'placed.yaml': `name: placed\nprotocols: [raft]\nnodes: 3\n${BRIEF}
machines: { m1: [n1, n2], m2: [n3, load], m3: [load] }\nfaults: [{ at: 1s, crash: n3, for: 1s }]\n`,
  'etcd.yaml': `name: etcd\nprotocols: [{ etcd: { image: '${ETCD_IMAGE}' } }]\nnodes: 3\n${BRIEF}
faults: [{ at: 1s, crash: leader, for: 1s }]\n`,
  'long.yaml': 'name: long\nprotocols: [raft]\nnodes: 3\nload: { rate: 5/s }\nrun: { warmup: 0s, measure: 900s }\n',
};
/** What a swarm has without any run. */
const OF_SWARM = /^(ingress|docker_gwbridge|consensus-lab) /;

const lacking = lacksFarMachine();
if (lacking !== null) console.log(`skipped: several machines (${lacking})`);

function refusal(text: string) {
  return { status: 4, stderr: expect.stringMatching(`(^|\\n)error: ${text}.*\\n  hint: .+\\n$`) as string };
}

describe.skipIf(lacking !== null || (await skipsEtcdImage('several machines')))('three machines', () => {
  let machines: PlayedMachines;
  let labs: FarLabs;

  const lab = (words: string) => labs.run({}, words);
  const emptied = async (names?: readonly Name[]) => {
    let left: readonly string[] = [];
    await until(
      () => `the removal of ${left.join(', ')}`,
      async () => (left = (await machines.contents(names)).filter((name) => !OF_SWARM.test(name))).length === 0,
    );
  };
  const whileClosed = async <T>(name: Name, port: string, work: () => Promise<T>): Promise<T> => {
    await machines.on(name, `iptables -I INPUT ${port} -j DROP`);
    try {
      return await work();
    } finally {
      await machines.on(name, `iptables -D INPUT ${port} -j DROP`);
    }
  };

  /** Runs an experiment, and checks what holds for every run on these machines. */
  const run = async (name: string, flags = '') => {
    const { status, stdout, stderr } = await lab(
      `run ${name}.yaml --on docker --machines ${ALL} --out ${name}${flags}`,
    );
    expect(stderr).not.toMatch(/^(error|bug): /m);
    expect([0, 2], stderr).toContain(status);
    expect(stdout).toMatch(/^machines m1 .*clocks\s+agree\s+within/ms);
    const result = labs.resultOf(name);
    const { events, summary, folder } = result;
    expect(summary.partial).toBe(false);
    expect(summary.verdicts.filter(({ valid }) => valid !== true)).toEqual([]);
    expect(summary.metrics['throughput']?.value).toBeGreaterThan(0);
    expect(events.map(({ atMs }) => atMs)).toEqual(events.map(({ atMs }) => atMs).sort((a, b) => a - b));
    const reference = summary.plan.machines?.load[0] as Name;
    const samples = events.filter((event) => event.type === 'machine');
    expect(new Set(samples.map(({ name }) => name)).size).toBe(3);
    for (const { name, offsetMs, boundMs } of samples) {
      expect(Math.abs(offsetMs - 1_000 * (AHEAD_S[name as Name] - AHEAD_S[reference]))).toBeLessThanOrEqual(boundMs);
      expect(boundMs).toBeLessThanOrEqual(summary.certificate?.clockBoundMs ?? NaN);
    }
    expect(await lab(`verify ${folder}`)).toMatchObject({ status: 0 });
    const effects = events.filter((event) => event.type === 'effect');
    // No agent may fire early, whatever the offset of its clock.
    for (const { atMs, plannedMs } of effects)
      expect(atMs).toBeGreaterThanOrEqual(plannedMs - 2 * (summary.certificate?.clockBoundMs ?? NaN));
    return { ...result, effects: effects.map(({ action, name }) => `${action} ${name}`) };
  };

  beforeAll(async () => {
    const near = await reachDocker();
    machines = new PlayedMachines();
    labs = new FarLabs(machines);
    await machines.open(async (socket) => {
      const first = await connectDocker(findEndpoint({ DOCKER_HOST: `unix://${socket}` }));
      for (const image of [near.image, ETCD_IMAGE]) await first.images.copy(image, near.engine.images);
      await ensureAgentImage(first, near.image, () => undefined);
    });
    for (const [name, text] of Object.entries(FILES)) writeFileSync(join(machines.home, name), text);
  });
  afterEach(() => emptied());
  afterAll(async () => {
    labs.close();
    await machines.close();
    await removeEtcdImage();
  });

  test('unshaped and without a swarm: nodes and two load machines are where the experiment says', async () => {
    const { summary, events, effects, folder } = await run('placed', ' --shaper none');
    expect(summary.machines?.map(({ hosts }) => hosts.join(' '))).toEqual(['n1 n2', 'n3 load', 'load']);
    expect(summary.plan.network.profile).toBe('real');
    expect(effects).toEqual(['crash m2', 'restart m2']);
    expect(events.filter(({ node, life }) => node === 'n3' && life === 2)).not.toEqual([]);
    const generators = events.flatMap(({ type, sequence }) => (type === 'invoke' ? sequence % 2 : []));
    expect(new Set(generators).size).toBe(2);
    expect(readFileSync(join(folder, '../report.html'), 'utf8')).toContain('clock bound (ms)');
  });

  test('etcd loses its leader there, and keeps what it has acknowledged', async () => {
    const { summary, effects } = await run('etcd', ' --shaper none');
    expect(summary.verdicts.map(({ check }) => check)).toContain('durability');
    expect(effects.map((effect) => effect.split(' ')[0])).toEqual(['crash', 'restart']);
  });

  test('closed ports are named before anything starts', async () => {
    expect(await lab(`run long.yaml --machines ${ALL}`)).toMatchObject(refusal('shaped links need a swarm'));
    expect(
      await whileClosed('m2', '-p udp --dport 7002', () => lab(`run long.yaml --machines ${ALL} --shaper none`)),
    ).toMatchObject(refusal(`m2: UDP 7002 at ${addressOf('m2')} cannot be reached from m1, m3`));
    const { status, stdout } = await whileClosed('m3', '-p udp -m multiport --dports 4789,7946', () =>
      lab(`doctor --machines ${ALL} --json`),
    );
    expect(status).toBe(4);
    expect(stdout).toContain(`m3: UDP 4789, UDP 7946 at ${addressOf('m3')} cannot be reached from m1, m2`);
  });

  test('a swarm of somebody else is used, but neither extended nor left', async () => {
    await machines.docker('m3', 'swarm', 'init', '--default-addr-pool=198.19.248.0/21', '--advertise-addr=cable');
    expect(await lab(`machines join ${ALL}`)).toMatchObject(refusal('m3 manages a swarm that the lab has not made'));
    expect((await lab('machines join m3')).stdout).toBe('m3 is in the swarm already\n');
    expect(await machines.contents()).toContain('consensus-lab on m3');
    expect((await lab(`machines leave ${ALL}`)).stdout).toContain('m3 stays in its swarm');
    expect(await machines.contents()).not.toContain('consensus-lab on m3');
    await machines.docker('m3', 'swarm', 'leave', '--force');
  });

  test('shaped, in a swarm: the leader crashes and a partition reaches every machine', async () => {
    expect(await lab(`machines join ${ALL}`)).toMatchObject({ status: 0 });
    const { summary, events, effects } = await run('shaped');
    const [crashed = ''] = events.flatMap((event) => (event.type === 'fault' ? event.nodes : []));
    expect(effects).toContain(`crash ${summary.plan.machines?.nodes[crashed]}`);
    expect(new Set(effects.filter((effect) => effect.startsWith('cut'))).size).toBe(3);
    const delayed = summary.certificate?.rows.find(({ from, to }) => from === 'n1' && to === 'n2');
    expect(delayed?.delayMs?.min).toBeGreaterThan(18 - (summary.certificate?.clockBoundMs ?? NaN));
  });

  test('a daemon that goes away is one line, and nothing stays on the others', async () => {
    const long = labs.start({}, `run long.yaml --machines ${ALL}`);
    await long.says('measuring:');
    await machines.stopDaemon('m2');
    expect(await long.ended).toMatchObject(refusal('m2: '));
    await emptied(['m1', 'm3']);
    await machines.startDaemon('m2');
    await emptied();
    expect(await lab(`clean --machines ${ALL} --out none`)).toMatchObject({ status: 0, stdout: '' });
  });

  test('leave undoes what join did, and no more', async () => {
    expect(await lab('machines leave m1,m2')).toMatchObject(refusal('the swarm of m1 has 1 more machine'));
    expect(await lab(`machines leave ${ALL}`)).toMatchObject({ status: 0 });
    // The swarm of the earlier test has left this bridge.
    expect(await machines.contents()).toEqual(['docker_gwbridge on m3']);
  });
});
