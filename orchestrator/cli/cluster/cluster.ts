// `lab cluster`: starts a cluster of real processes, says how to reach it, and keeps it until Ctrl-C. A file that
// only the user can read tells the commands of other terminals its address and token.

import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { userspace } from '../../../netem/shell/userspace.ts';
import { named } from '../../builtins.ts';
import { EXIT, LabError, systemCode } from '../../errors.ts';
import { ExperimentDocument } from '../../experiment/document.ts';
import { NAME } from '../../experiment/schema.ts';
import type { Runner } from '../../kinds.ts';
import { createRunners } from '../../runners/all.ts';
import { openControlServer } from '../../runners/live-cluster/control-server.ts';
import { type HeldCluster, LiveCluster, type LiveClusterParts } from '../../runners/live-cluster/live-cluster.ts';
import { ClusterPlanner } from '../../runners/live-cluster/planner.ts';
import { openLocalCluster } from '../../runners/local/runner.ts';
import type { Plugins } from '../../runners/plugins/load.ts';
import { loadPlugins } from '../../runners/plugins/with-sinks.ts';
import { makeFolder } from '../../runners/results/results-folder.ts';
import { publishCluster, withdrawCluster } from '../../runners/state/state-folder.ts';
import { isSystemPath } from '../../systems/system-file.ts';
import type { JsonDocuments } from '../json-documents.ts';
import { type ChangeFlags, changedBy } from '../shared/change-flags.ts';
import type { Stop } from '../shared/flags.ts';
import { toStderr, toStdout } from '../shared/terminal.ts';

export type ClusterFlags = Omit<ChangeFlags, 'rate'> & {
  readonly cluster: string;
  readonly on: string;
  readonly plugin: readonly string[];
  readonly out: string;
  readonly port?: number;
  readonly json: boolean;
};

const POLL_MS = 50;
/** Nodes in containers ask their clients for a token. */
const TOKEN_FILE = 'token';

/** Returns when `stop` is requested and nothing is left. */
export async function holdCluster(protocol: string, flags: ClusterFlags, stop: Stop): Promise<number> {
  const name = flags.cluster;
  const plugins = await loadCheckedPlugins(protocol, flags);
  const planner = new ClusterPlanner(name, documentOf(protocol, flags), plugins.registry, runnerOf(flags, plugins));
  const folder = createFolder(flags.out, name);
  const token = randomBytes(24).toString('hex');
  const startedIn = process.cwd();
  const file = { version: 1, name, pid: process.pid, url: null, token, folder, startedIn } as const;
  try {
    publishCluster(file);
  } catch (error) {
    rmSync(folder, { recursive: true, force: true });
    throw error;
  }
  try {
    const lost = new AbortController();
    const setup = { folder, plugins: plugins.files, token: randomBytes(24).toString('hex') };
    const cluster = await openCluster(planner, setup, flags, (error) => lost.abort(error));
    const server = await openControlServer(cluster, planner, token);
    try {
      publishCluster({ ...file, url: server.url });
      announce(cluster, flags, folder);
      while (!stop.requested) {
        lost.signal.throwIfAborted();
        await sleep(POLL_MS);
      }
    } finally {
      server.close();
      await cluster.close();
    }
  } finally {
    withdrawCluster(name);
    rmSync(folder, { recursive: true, force: true });
  }
  return EXIT.ok;
}

async function openCluster(
  planner: ClusterPlanner,
  setup: LiveClusterParts['setup'],
  { cluster: name, on, port }: ClusterFlags,
  lost: (error: LabError) => void,
): Promise<HeldCluster> {
  // A mistake shows here, before anything starts.
  const plan = planner.cluster();
  const parts = { name, setup, say: (line: string) => toStderr(`${line}\n`) };
  if (on === 'local')
    return LiveCluster.open({
      ...parts,
      plan,
      shaper: userspace,
      open: (whole) => openLocalCluster(plan, whole, port ?? null),
    });
  writeFileSync(join(setup.folder, TOKEN_FILE), setup.token, { mode: 0o600 });
  const { openAgentCluster } = await import('../../runners/agent/cluster.ts');
  return openAgentCluster({ ...parts, planner, portBase: port ?? null, lost });
}

async function loadCheckedPlugins(protocol: string, { cluster, plugin }: ClusterFlags): Promise<Plugins> {
  if (!NAME.test(cluster))
    throw new LabError(
      'bad-command-line',
      `${JSON.stringify(cluster)} is not a name of a cluster`,
      'use up to 40 of a-z, 0-9 and -',
    );
  const plugins = await loadPlugins(plugin);
  const { protocols, systems = [] } = plugins.registry;
  if (!isSystemPath(protocol)) named([...protocols, ...systems], protocol, 'protocol or system');
  return plugins;
}

function runnerOf({ on }: ClusterFlags, plugins: Plugins): Runner {
  const runner = named(createRunners(null, plugins), on, 'runner');
  if (on !== 'local' && on !== 'docker')
    throw new LabError(
      'not-supported',
      `the runner ${on} holds no cluster`,
      'a cluster to play with runs with --on local or docker',
    );
  return runner;
}

function documentOf(protocol: string, flags: ClusterFlags): ExperimentDocument {
  const protocols = `protocols: [${JSON.stringify(protocol)}]`;
  const text = `name: cluster-${flags.cluster}\n${protocols}\nrun: { warmup: 0s, measure: 24h }\n`;
  return changedBy(flags, ExperimentDocument.parse(text, 'command line'));
}

function createFolder(out: string, name: string): string {
  try {
    makeFolder(out);
    return mkdtempSync(join(resolve(out), `cluster-${name}-`));
  } catch (cause) {
    throw new LabError(
      'machine-lacks',
      `no folder for the cluster can be made in ${out} (${systemCode(cause)})`,
      'give another place with --out',
      cause,
    );
  }
}

function announce({ plan }: HeldCluster, { json, cluster, on }: ClusterFlags, folder: string): void {
  if (on === 'docker' && plan.system === undefined)
    toStderr(`the addresses that lab status shows take the bearer token in ${join(folder, TOKEN_FILE)}\n`);
  if (plan.system !== undefined) for (const warning of plan.warnings) toStderr(`warning: ${warning}\n`);
  const { label: protocol, network } = plan;
  if (json) {
    const nodes = plan.nodes.map(({ id, region }) => ({ id, region }));
    const document: JsonDocuments['cluster'] = { cluster, pid: process.pid, protocol, network: network.profile, nodes };
    toStdout(`${JSON.stringify({ version: 1, ...document })}\n`);
    return;
  }
  const flag = cluster === 'default' ? '' : ` --cluster ${cluster}`;
  const size = `${plan.nodes.length} nodes of ${protocol} on ${network.profile}`;
  toStdout(`the cluster ${cluster} is up: ${size}; Ctrl-C ends it
in another terminal:
  lab status${flag}
  lab put k v${flag}
  lab get k${flag}
  lab fault crash any --for 5s${flag}
  lab heal${flag}
`);
}
