// The cluster that a command reaches, which it names on stderr. Before it changes one that somebody started in another
// folder, perhaps for something else, it asks, if there is somebody to ask.

import { findCluster, type FoundCluster } from '../../runners/live-cluster/find-cluster.ts';
import { type ClusterFile, startFolderOf } from '../../runners/state/state-folder.ts';
import type { Stop } from '../shared/flags.ts';
import { toStderr } from '../shared/terminal.ts';
import { confirmed } from './confirm.ts';

/** cluster: undefined for the one of this folder, or else the only one. */
export type ClusterChoice = { readonly cluster?: string; readonly json: boolean };

export function chooseCluster({ cluster, json }: ClusterChoice): ClusterFile {
  return named(findCluster(cluster, process.cwd()), json);
}

/** null: the user does not want to change it. find, ask: as a test replaces them. */
export async function clusterToChange(
  { cluster, json }: ClusterChoice,
  stop: Stop,
  { find = findCluster, ask = confirmed } = {},
): Promise<ClusterFile | null> {
  const found = find(cluster, process.cwd());
  const isSomebodyThere = process.stdin.isTTY && process.stdout.isTTY && process.stderr.isTTY;
  if (found.isMeant || !isSomebodyThere) return named(found, json);
  const { name } = found.file;
  const question = `the cluster ${name} was started in another folder, ${startFolderOf(found.file)}\nuse it? (y/N) `;
  return (await ask(question, stop)) ? found.file : null;
}

function named({ file, isMeant }: FoundCluster, json: boolean): ClusterFile {
  // A program may read stderr together with the JSON document.
  if (!json || !isMeant) toStderr(`cluster ${file.name} in ${startFolderOf(file)}\n`);
  return file;
}
