// What all protocols and repetitions meet in one combination of a sweep: the nodes, the clients, and the links between
// them. Settings that contradict each other are refused here.

import type { LinkMatrix } from '../../netem/link.ts';
import type { Profile } from '../../netem/profiles.ts';
import type { NodeId } from '../../node/contract.ts';
import { didYouMean } from '../format/suggest.ts';
import type { Plan } from '../kinds.ts';
import { shareOut } from '../load/loop.ts';
import { type Clock, clockSettingsOf } from './clocks.ts';
import { profileWithRtt } from './conditions.ts';
import { fail } from './document.ts';
import type { ExperimentDocument } from './document.ts';
import type { Settings, Variant } from './experiment.ts';
import type { ReadFile } from './files.ts';
import { ELECTED } from './first-leader.ts';
import { linkScheduleOf } from './link-schedule.ts';
import { linksOf } from './links.ts';
import type { Place } from './links.ts';
import { checkRegion, networkOf } from './networks.ts';
import { MAX_NODES } from './schema.ts';

const MIB = 1 << 20;

export type Environment = {
  readonly settings: Settings;
  readonly document: ExperimentDocument;
  readonly profile: Profile;
  /** What the files of the network and of traces leave open. */
  readonly remarks: readonly string[];
  readonly nodes: readonly {
    readonly id: NodeId;
    readonly region: string;
    readonly address: string;
    readonly joining?: true;
  }[];
  /** Of each node. */
  readonly clocks: readonly Clock[];
  /** The node that the experiment names as the leader; null: none. */
  readonly leader: NodeId | null;
  readonly clients: Plan['load']['clients'];
  readonly links: LinkMatrix;
  readonly linkSchedule: Plan['linkSchedule'];
  readonly settleMs: number;
  /** What a third-party system does not get of all this (unapplied.ts). */
  readonly unapplied?: Plan['unapplied'];
};

/** The members, then the spares. */
function nodesOf({ nodes, spares }: Settings, profile: Profile, document: ExperimentDocument): Environment['nodes'] {
  const placed = (given: number | readonly string[], before: number) =>
    typeof given === 'number'
      ? Array.from({ length: given }, (_, index) => profile.regions[(before + index) % profile.regions.length] ?? '')
      : given;
  const members = placed(nodes, 0);
  const regions = [...members, ...placed(spares, members.length)];
  if (regions.length > MAX_NODES)
    fail(
      document,
      ['spares'],
      `with the nodes they are ${regions.length}`,
      `an experiment has at most ${MAX_NODES} nodes, its spares among them`,
    );
  return regions.map((region, index) => {
    const joins = index >= members.length;
    checkRegion(region, profile, document, joins ? ['spares', index - members.length] : ['nodes', index], false);
    // From the range for benchmarks (RFC 2544), so that no packet could ever reach a real host.
    return { id: `n${index + 1}`, region, address: `198.18.0.${11 + index}`, ...(joins ? { joining: true } : {}) };
  });
}

function pinned({ leader }: Settings, nodes: Environment['nodes'], document: ExperimentDocument): NodeId | null {
  if (leader === null || leader === ELECTED) return null;
  const node = nodes.find(({ id, region, joining }) => (id === leader || region === leader) && joining !== true);
  if (node === undefined)
    fail(
      document,
      ['leader'],
      `there is no node or region ${JSON.stringify(leader)}`,
      didYouMean(leader, [...new Set(nodes.flatMap(({ id, region }) => [id, region])), ELECTED]),
    );
  return node.id;
}

function clientsOf(
  { load }: Settings,
  nodes: Environment['nodes'],
  profile: Profile,
  document: ExperimentDocument,
): Plan['load']['clients'] {
  const given =
    load.clients ?? Object.fromEntries(nodes.flatMap(({ region, joining }) => (joining === true ? [] : [[region, 1]])));
  const clients = Object.entries(given).map(([region, count]) => ({ region, count }));
  if (clients.length === 0)
    fail(document, ['load', 'clients'], '{} leaves nobody to send', 'name a region and its weight: { us-east-1: 1 }');
  for (const { region } of clients) checkRegion(region, profile, document, ['load', 'clients', region], true);
  if (load.rate !== null || load.connections === undefined) return clients;
  if (load.connections < clients.length)
    fail(
      document,
      ['load', 'connections'],
      `${load.connections} for the clients of ${clients.length} regions`,
      `give at least ${clients.length}, or fewer load.clients`,
    );
  const shares = shareOut(
    load.connections,
    clients.map(({ count }) => count),
  );
  return clients.map(({ region }, index) => ({ region, count: shares[index] ?? 1 }));
}

function checkTimes({ load, run }: Settings, settleMs: number, document: ExperimentDocument): void {
  if (settleMs < load.timeout) {
    fail(
      document,
      ['run', 'settle'],
      `${settleMs}ms is shorter than load.timeout, ${load.timeout}ms`,
      'let settle be at least the timeout, or the last commands have no outcome',
    );
  }
  if (load.retry !== undefined && load.retry > load.timeout) {
    fail(
      document,
      ['load', 'retry'],
      `${load.retry}ms is longer than load.timeout, ${load.timeout}ms`,
      'retry within the timeout; raise load.timeout, or leave load.retry out',
    );
  }
  if (run.warmup + run.measure > 86_400_000)
    fail(document, ['run', 'measure'], 'the run is longer than a day', 'shorten it');
}

function checkLimits({ limits }: Settings, document: ExperimentDocument): void {
  if (limits?.disk !== undefined && limits.disk >= limits.memory) {
    fail(
      document,
      ['limits', 'disk'],
      `${limits.disk / MIB} MiB of memory for the log leave nothing of ${limits.memory / MIB} MiB`,
      'give less, or raise limits.memory',
    );
  }
}

export function environmentOf({ settings, document }: Variant, readFile: ReadFile): Environment {
  const { profile: named, remarks } = networkOf(settings.network, document, readFile);
  const profile = profileWithRtt(named, settings, document);
  const nodes = nodesOf(settings, profile, document);
  const clients = clientsOf(settings, nodes, profile, document);
  const settleMs = settings.run.settle ?? settings.load.timeout;
  checkTimes(settings, settleMs, document);
  checkLimits(settings, document);
  if (settings.load.target === 'leader' && settings.load.atFollower === 'forward') {
    fail(
      document,
      ['load', 'atFollower'],
      'forward means nothing when clients ask the leader',
      'leave atFollower out, or choose target: nearest',
    );
  }
  if (settings.load.rate === null && settings.load.batch > 1) {
    fail(
      document,
      ['load', 'batch'],
      'a connection of the closed loop has one command open',
      'leave batch out, or give a rate',
    );
  }
  const places: readonly Place[] = [
    ...nodes.map(({ id, region }) => ({ id, region, client: false })),
    ...clients.map(({ region }) => ({ id: region, region, client: true })),
  ];
  const links = linksOf(profile, settings.network, places, document);
  const { warmup: warmupMs, measure: measureMs } = settings.run;
  const { linkSchedule, remarks: ofTraces } = linkScheduleOf({
    profile,
    network: settings.network,
    places,
    links,
    warmupMs,
    measureMs,
    settleMs,
    document,
    readFile,
  });
  return {
    settings,
    document,
    profile,
    remarks: [...remarks, ...ofTraces],
    nodes,
    clocks: clockSettingsOf(settings.clocks, nodes, document),
    clients,
    settleMs,
    leader: pinned(settings, nodes, document),
    links,
    linkSchedule,
  };
}
