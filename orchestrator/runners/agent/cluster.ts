// A live cluster in containers. An agent holds it also on a daemon of this machine, because only a container can reach
// the network of the nodes. Each node gets a port on this machine's loopback.

import type { LabError } from '../../errors.ts';
import { reachDocker } from '../docker/reach.ts';
import type { HeldCluster, LiveClusterParts } from '../live-cluster/live-cluster.ts';
import type { ClusterPlanner } from '../live-cluster/planner.ts';
import { AUTO } from '../run/shaper-choice.ts';
import { forward } from './forward.ts';
import { AgentRunner } from './runner.ts';

type Parts = Pick<LiveClusterParts, 'name' | 'setup' | 'say'> & {
  readonly planner: ClusterPlanner;
  /** The port of the first node; null: free ports. */
  readonly portBase: number | null;
  /** Called when the agent is gone. */
  readonly lost: (error: LabError) => void;
};

export async function openAgentCluster({ name, setup, say, planner, portBase, lost }: Parts): Promise<HeldCluster> {
  const runner = new AgentRunner(await reachDocker(), setup.plugins, {});
  const { shaper, notice } = await runner.chooseShaper(AUTO);
  if (notice !== null) say(notice);
  planner.shapeBy(shaper);
  const plan = planner.cluster();
  const { channel, job } = await runner.prepare(plan, say);
  const up = Promise.withResolvers<void>();
  const held = channel.call('hold', { ...job, name, token: setup.token }, (note) =>
    note.type === 'said' ? say(note.line) : up.resolve(),
  );
  await Promise.race([up.promise, held]);
  void channel.lost.then(lost);
  const { nodes } = await channel.call('status', null);
  const urls = await Promise.all(
    nodes.map(({ url }, index) => forward(channel, url, portBase === null ? 0 : portBase + index)),
  );
  return {
    plan,
    status: async () => {
      const status = await channel.call('status', null);
      return { ...status, nodes: status.nodes.map((node, index) => ({ ...node, url: urls[index] ?? '' })) };
    },
    submit: (op, at) => channel.call('submit', { op, at }),
    fault: (words, planned) => channel.call('fault', { words, planned }),
    heal: () => channel.call('heal', null),
    close: async () => {
      await channel.call('stop', null);
      await held;
    },
  };
}
