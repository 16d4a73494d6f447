// The load and the quality of the links, from which a protocol sizes its windows and batches.

import type { Facts } from '../../node/contract.ts';
import { jsonBytes } from '../../node/json-bytes.ts';
import { randomStream } from '../../node/kit/random.ts';
import type { Registry } from '../builtins.ts';
import type { Environment } from './environment.ts';

const SAMPLED_COMMANDS = 256;
const TYPICAL_ID = 'c100:100';

/** The sample does not depend on the seed, so all repetitions run with the same options. */
function meanCommandBytes({ settings: { load } }: Environment, { workloads }: Registry): number {
  const workload = workloads.find(({ name }) => name === load.workload);
  const operations = workload?.operations(load.params, 1, randomStream('command sizes'));
  let bytes = 0;
  for (let count = 0; count < SAMPLED_COMMANDS; count++)
    bytes += jsonBytes({ id: TYPICAL_ID, op: operations?.next(null).value ?? null });
  return Math.ceil(bytes / SAMPLED_COMMANDS);
}

export function loadFacts(environment: Environment, registry: Registry): NonNullable<Facts['load']> {
  const { rate } = environment.settings.load;
  return {
    ratePerSecond: rate,
    connections: rate === null ? environment.clients.reduce((sum, { count }) => sum + count, 0) : null,
    commandBytes: meanCommandBytes(environment, registry),
  };
}

export function linkFacts({
  nodes,
  links,
}: Environment): Pick<Facts, 'loss' | 'bytesPerSecond' | 'linkBytesPerSecond'> {
  const between = nodes.flatMap((from) => nodes.flatMap((to) => (from === to ? [] : (links[from.id]?.[to.id] ?? []))));
  const slowestKbit = Math.min(...between.map(({ rateKbit }) => rateKbit ?? Infinity));
  const limitedFrom = (from: string) =>
    nodes.flatMap(({ id: to }) => {
      const rateKbit = from === to ? null : (links[from]?.[to]?.rateKbit ?? null);
      return rateKbit === null ? [] : [[to, (rateKbit * 1000) / 8] as const];
    });
  const linkBytesPerSecond = Object.fromEntries(nodes.map(({ id }) => [id, Object.fromEntries(limitedFrom(id))]));
  return {
    ...(slowestKbit === Infinity ? {} : { linkBytesPerSecond }),
    // A corrupt frame fails its checksum, so it is lost too.
    loss: Math.max(0, ...between.map(({ lossPct, corruptPct }) => (lossPct + (1 - lossPct / 100) * corruptPct) / 100)),
    bytesPerSecond: slowestKbit === Infinity ? null : (slowestKbit * 1000) / 8,
  };
}
