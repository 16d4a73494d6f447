// Links shaped by the kernel's netem on the overlay network of three daemons. It takes minutes.

import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { findEndpoint } from '../orchestrator/runners/docker/endpoint.ts';
import { connectDocker } from '../orchestrator/runners/docker/engine.ts';
import { ensureAgentImage } from '../orchestrator/runners/docker/image.ts';
import { reachDocker } from '../orchestrator/runners/docker/reach.ts';
import { skipsDocker } from './docker-place.ts';
import { EARLY_MS } from './docker-tc-plan.ts';
import { FarLabs } from './far-labs.ts';
import { EXACT, skipsNetem } from './netem-place.ts';
import { PlayedMachines } from './played-machines.ts';

const WHAT = 'several machines shaped by tc';
const EXPERIMENT = `name: shaped
protocols: [raft]
nodes: 3
network: { wan: aws-5 }
load: { rate: 20/s, timeout: 5s }
run: { warmup: 3s, measure: 12s, settle: 5s }
faults: [{ at: 5s, crash: leader, for: 1s }, { at: 10s, partition: n1 | n2 n3, for: 500ms }]
`;

describe.skipIf((await skipsDocker(WHAT)) || skipsNetem(WHAT))('tc on three machines', () => {
  let machines: PlayedMachines;
  let labs: FarLabs;

  beforeAll(async () => {
    machines = new PlayedMachines();
    labs = new FarLabs(machines);
    if (spawnSync('unshare', '--net ip link add tunnel type vxlan id 1 dstport 4789'.split(' ')).status !== 0)
      throw new Error("this kernel has no VXLAN; if it is the project's own, delete it and build it again");
    const near = await reachDocker();
    await machines.open(async (socket) => {
      const first = await connectDocker(findEndpoint({ DOCKER_HOST: `unix://${socket}` }));
      await first.images.copy(near.image, near.engine.images);
      await ensureAgentImage(first, near.image, () => undefined);
    });
  });
  afterAll(async () => {
    labs.close();
    await machines.close();
  });

  test('delays every link as planned, and keeps the claims under a crash and a partition', async () => {
    writeFileSync(join(machines.home, 'shaped.yaml'), EXPERIMENT);
    expect(await labs.run({}, 'machines join m1,m2,m3')).toMatchObject({ status: 0 });
    const { status, stderr } = await labs.run({}, 'run shaped.yaml --machines m1,m2,m3 --shaper tc --out shaped');
    // Exit code 2 means that the machine was too busy to measure.
    expect(EXACT ? [0] : [0, 2], stderr).toContain(status);
    const { plan, verdicts, certificate, metrics, outages } = labs.resultOf('shaped').summary;
    expect(plan.shaper).toBe('tc');
    expect(verdicts.filter(({ valid }) => valid !== true)).toEqual([]);
    expect(outages).toHaveLength(2);
    expect(certificate?.rows.length).toBeGreaterThanOrEqual(6);
    for (const { from, to, errorMs } of certificate?.rows ?? [])
      expect(errorMs?.min, `${from} ${to}`).toBeGreaterThan(-EARLY_MS - (certificate?.clockBoundMs ?? NaN));
    if (!EXACT) return;
    expect(certificate).toMatchObject({ verdict: 'ok' });
    expect(metrics['optimum.ratio']?.value).toBeCloseTo(1, 2);
  });
});
