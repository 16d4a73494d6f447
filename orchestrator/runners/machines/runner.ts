// The runner `docker` with --machines: this process conducts the run, and the agent beside each daemon holds a part.

import { tc } from '../../../netem/shell/tc.ts';
import { unshaped, userspace } from '../../../netem/shell/userspace.ts';
import { UNSHAPED } from '../../../netem/tolerance.ts';
import { assert } from '../../../node/assert.ts';
import type { Runner, ShaperChoice } from '../../kinds.ts';
import type { DockerChoice } from '../docker/near-daemon.ts';
import { tellProgress } from '../docker/progress.ts';
import { createRealtimeRunner } from '../run/realtime-runner.ts';
import { type Fleet, MachinesCluster } from './cluster.ts';
import { connectDaemons, Machine, type MachineSpec, onEach } from './machine.ts';
import { beaconPort, PORT_REMEDY } from './network.ts';
import { checkPorts, distancesOf, findSites, FIRST_PORT, probePorts, withBeacons } from './survey.ts';
import { findOverlay } from './swarm.ts';

/** port: that of the first node, where links are not shaped; null: the usual one. */
export type MachinesChoice = DockerChoice & { readonly specs: readonly MachineSpec[]; readonly port: number | null };

/** plugins: absolute paths. */
export function createMachinesRunner(plugins: readonly string[], { specs, port, ...choice }: MachinesChoice): Runner {
  const firstPort = port ?? FIRST_PORT;
  let fleet: Fleet | null = null;
  const runner = createRealtimeRunner({
    name: 'docker',
    summary: 'containers on several machines',
    plugins,
    shapers: [tc, userspace, unshaped({})],
    probe: () => Promise.resolve({ ok: true }),
    open: (plan, setup) => {
      assert(fleet !== null, 'no shaper was chosen');
      return MachinesCluster.open(fleet, plan, setup);
    },
    freePorts: false,
    supports: ['limit', 'detach', 'attach'],
  });
  const supports = new Set(runner.supports);
  const chooseShaper = async (asked: string): Promise<ShaperChoice> => {
    const isReal = asked === UNSHAPED;
    // This is known at once, while images may take minutes.
    if (!isReal) await findOverlay(await connectDaemons(specs));
    const machines = await onEach(specs, (spec) => Machine.open(spec, plugins, choice));
    const choices = await onEach(machines, ({ channel }) =>
      channel.call('chooseShaper', isReal ? userspace.name : asked),
    );
    const { sites, ...distances } = await withBeacons(machines, async () => {
      const sites = await findSites(machines);
      if (!isReal) return { sites };
      const probes = await probePorts(sites, () => [beaconPort(firstPort)]);
      checkPorts(probes, PORT_REMEDY);
      return { sites, oneWayMs: distancesOf(sites, probes) };
    });
    fleet = { sites, firstPort };
    // A container in its machine's network has no device of its own to lose.
    if (isReal) for (const type of ['detach', 'attach'] as const) supports.delete(type);
    const without = choices.findIndex(({ shaper }) => shaper !== tc.name);
    const shaper = isReal ? UNSHAPED : without < 0 ? tc.name : userspace.name;
    const links = { [UNSHAPED]: 'as they are', [tc.name]: 'by tc' }[shaper] ?? 'in user space';
    tellProgress(`on ${sites.map(({ name, address }) => `${name} (${address})`).join(', ')}, links ${links}`);
    const notice = choices[without]?.notice?.replace('here', `on ${machines[without]?.name}`) ?? null;
    return { shaper, notice, machines: { names: specs.map(({ name }) => name), ...distances } };
  };
  return {
    ...runner,
    supports,
    chooseShaper,
    run: (plan, context) => {
      const first = fleet?.sites.find(({ name }) => name === plan.machines?.nodes['n1']);
      if (first !== undefined) context.ranOn?.(first.machine.agent.machine);
      return runner.run(plan, context);
    },
  };
}
