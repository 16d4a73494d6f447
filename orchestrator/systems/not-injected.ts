// What an experiment asks for and a third-party system does not get. Faults that cannot be injected at all are refused
// (faults.ts); these settings leave a run that is still worth making, so they are warnings.

import type { Environment } from '../experiment/environment.ts';
import { isCarried } from './client-spec.ts';
import { ATTACHED, type SystemSpec } from './spec.ts';

/** The experiment as it is written: a default is not something that the user asked for. */
type Written = {
  readonly faults?: readonly { readonly disk?: unknown }[];
  readonly network?: { readonly [key: string]: unknown };
};

export function notInjected(
  { client }: SystemSpec,
  { settings, document }: Pick<Environment, 'settings' | 'document'>,
  runner: string,
): readonly string[] {
  const { disk, cpu, load, faults } = settings;
  const written = document.data as Written;
  const network = Object.keys(written.network ?? {});
  const ofDatagrams = ['message', 'parity', ...(isCarried(client) ? [] : ['frame'])];
  const keys = [
    ...network.filter((key) => ofDatagrams.includes(key)).map((key) => `network.${key}`),
    ...(disk.compactAfter === undefined ? [] : ['disk.compactAfter']),
    ...(cpu === undefined ? [] : ['cpu']),
    ...(load.path === 'udp' ? ['load.path'] : []),
    ...(load.batch > 1 ? ['load.batch'] : []),
    ...(load.atFollower === 'redirect' ? ['load.atFollower'] : []),
  ];
  return [
    ...faults.flatMap(({ name, atMs }, index) =>
      written.faults?.[index]?.disk === 'lose-unsynced'
        ? `${name} at ${atMs / 1000}s: disk: lose-unsynced is not injected into a third-party system; the crash is ` +
          'SIGKILL, and unsynced writes survive in the page cache'
        : [],
    ),
    ...(disk.fsync === 'real'
      ? []
      : ["disk.fsync is not injected into a third-party system: it uses the machine's disk"]),
    ...(runner === ATTACHED && network.some((key) => !ofDatagrams.includes(key))
      ? ['network is not applied between the members of an attached cluster']
      : []),
    ...(keys.length === 0 ? [] : [`${keys.join(', ')}: not applied to a third-party system`]),
  ];
}
