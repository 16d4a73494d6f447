// Places the nodes and the load generators of a run on several machines. Where links are not shaped, the plan gets the
// distances that were measured between the machines, so that timeouts, routes and the optimum fit the real network.

import { type LinkMatrix, PERFECT_LINK } from '../../netem/link.ts';
import { didYouMean } from '../format/suggest.ts';
import type { Machines, Plan } from '../kinds.ts';
import { isHighLoad, usesAutocannon } from '../load/generators.ts';
import { conditionsOf } from './conditions.ts';
import { fail } from './document.ts';
import type { Environment } from './environment.ts';
import type { Choice } from './experiment.ts';

const LOAD = 'load';
const MOST_GENERATORS = 16;

/** load: the machines that may have generators. */
type Placement = NonNullable<Plan['machines']>;

function asWritten({ settings, nodes, document }: Environment, names: readonly string[]): Map<string, string[]> {
  const known = [...nodes.map(({ id }) => id), LOAD];
  const machinesOf = new Map<string, string[]>();
  for (const [name, hosts] of Object.entries(settings.machines ?? {})) {
    if (!names.includes(name))
      fail(document, ['machines', name], `--machines has no ${JSON.stringify(name)}`, didYouMean(name, names));
    for (const [index, host] of hosts.entries()) {
      const path = ['machines', name, index];
      if (!known.includes(host))
        fail(document, path, `there is no node ${JSON.stringify(host)}`, didYouMean(host, known));
      if (host !== LOAD && machinesOf.has(host)) fail(document, path, `${host} is placed twice`, 'name it once');
      machinesOf.set(host, [...new Set([...(machinesOf.get(host) ?? []), name])]);
    }
  }
  return machinesOf;
}

/** What the experiment does not place goes to the machine with the fewest nodes, unless that is for load alone. */
function place(environment: Environment, names: readonly string[]): Placement {
  const written = asWritten(environment, names);
  const load = written.get(LOAD);
  const nodes = new Map([...written].flatMap(([id, [name = '']]) => (id === LOAD ? [] : [[id, name] as const])));
  const countOn = (name: string) => [...nodes.values()].filter((each) => each === name).length;
  const emptiest = (some: readonly string[]) => some.reduce((a, b) => (countOn(b) < countOn(a) ? b : a));
  const free = names.filter((name) => load?.includes(name) !== true || countOn(name) > 0);
  for (const { id } of environment.nodes) if (!nodes.has(id)) nodes.set(id, emptiest(free.length > 0 ? free : names));
  const idle = names.filter((name) => countOn(name) === 0);
  return {
    nodes: Object.fromEntries(environment.nodes.map(({ id }) => [id, nodes.get(id) ?? ''])),
    load: load ?? (idle.length > 0 ? idle : [emptiest(names.toReversed())]),
  };
}

/** The environment with the links that the machines really have, where they stay unshaped. */
export function onMachines(environment: Environment, machines: Machines | undefined): Environment {
  const { settings, profile, remarks } = environment;
  if (machines === undefined)
    return settings.machines === undefined
      ? environment
      : { ...environment, remarks: [...remarks, 'machines: holds only for --on docker with --machines'] };
  const { names, oneWayMs } = machines;
  if (oneWayMs === undefined) return environment;
  const { nodes, load } = place(environment, names);
  const machineOf = (row: string) => names.indexOf(nodes[row] ?? load[0] ?? '');
  const linkOf = (from: string, to: string) => ({
    ...PERFECT_LINK,
    delayMs: oneWayMs[machineOf(from)]?.[machineOf(to)] ?? 0,
  });
  const links: LinkMatrix = Object.fromEntries(
    Object.entries(environment.links).map(([from, row]) => [
      from,
      Object.fromEntries(Object.keys(row).map((to) => [to, linkOf(from, to)])),
    ]),
  );
  const { links: changed, schedule } = settings.network;
  const isAsked =
    profile.name !== 'lan' ||
    Object.keys({ ...changed, ...conditionsOf(settings.network) }).length + schedule.length > 0;
  const ignored = isAsked
    ? [`--shaper none: the network ${profile.name} is not emulated, links are the real ones`]
    : [];
  return { ...environment, links, linkSchedule: undefined, remarks: ignored };
}

/** The part of a plan that says what runs where. */
export function machinesOf(
  environment: Environment,
  { system, label, path }: Choice,
  load: Plan['load'],
  { machines, shaper }: { readonly machines?: Machines; readonly shaper?: string },
): Pick<Plan, 'machines'> & Partial<Pick<Plan, 'network'>> {
  if (machines === undefined) return {};
  const isReal = machines.oneWayMs !== undefined;
  const placed = place(environment, machines.names);
  const taken = Object.values(placed.nodes);
  if (isReal && system !== undefined && new Set(taken).size < taken.length)
    fail(
      environment.document,
      path,
      `two members of ${label} would share a machine, and with --shaper none its ports`,
      `give each of the ${taken.length} nodes a machine of its own, or run fewer with --nodes`,
    );
  // tc tells the clients of a region by one address, which cannot be on two machines.
  const usable = shaper === 'tc' ? placed.load.slice(0, 1) : placed.load;
  const isAlone = usable.every((name) => !taken.includes(name));
  const isWritten = Object.values(environment.settings.machines ?? {})
    .flat()
    .includes(LOAD);
  const wanted = Math.max(isHighLoad(load) && isAlone ? Math.max(2, usable.length) : 1, isWritten ? usable.length : 1);
  const count = usesAutocannon({ load, ...(system && { system }) })
    ? 1
    : (load.generators ?? Math.min(wanted, MOST_GENERATORS));
  return {
    machines: {
      nodes: placed.nodes,
      load: Array.from({ length: count }, (_, index) => usable[index % usable.length] ?? ''),
    },
    ...(isReal ? { network: { profile: 'real', source: 'half the round trips between the machines' } } : {}),
  };
}
