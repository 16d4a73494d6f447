// Removes what labs that are gone have left with Docker: containers, volumes, networks, the folders of their sockets,
// and images for earlier sources.

import { rmSync } from 'node:fs';
import { LabError } from '../../errors.ts';
import { findEndpoint, isRemote } from './endpoint.ts';
import { connectDocker, type Engine, type Labelled } from './engine.ts';
import { earlierImages } from './image.ts';
import { AGENT_NAME, isGone, OWNER_LABEL } from './owner.ts';
import { staleSocketFolders } from './shared-files.ts';

export type DockerLeftOver = {
  readonly what: 'container' | 'volume' | 'network' | 'image' | 'folder';
  readonly name: string;
};

/** dryRun: only lists what it would remove. Rejects when a lab that is gone has used a daemon that does not answer. */
export async function cleanDocker(dryRun: boolean, warn: (line: string) => void): Promise<readonly DockerLeftOver[]> {
  const folders = staleSocketFolders();
  const engine = await connect(folders.length > 0, warn);
  const found = engine === null ? [] : await cleanDaemon(engine, dryRun);
  // The folders show that a daemon was used, so they are removed last.
  if (!dryRun) for (const folder of folders) rmSync(folder, { recursive: true, force: true });
  return [...found, ...folders.map((name) => ({ what: 'folder' as const, name }))];
}

/** null: there is no daemon, and none is needed. One on another machine may hold something in any case. */
async function connect(needed: boolean, warn: (line: string) => void): Promise<Engine | null> {
  let mayBeFar = true;
  try {
    const endpoint = findEndpoint();
    mayBeFar = isRemote(endpoint);
    return await connectDocker(endpoint);
  } catch (error) {
    if (needed || !(error instanceof LabError)) throw error;
    if (mayBeFar) warn(`warning: Docker was not looked at: ${error.message} (${error.hint})`);
    return null;
  }
}

/** Removes containers first, because volumes and networks cannot be removed while a container uses them. */
async function remove(engine: Engine, parts: Awaited<ReturnType<Engine['labelled']>>): Promise<void> {
  await Promise.all(parts.containers.map(({ id }) => engine.removeContainer(id)));
  await Promise.all(parts.volumes.map(({ name }) => engine.removeVolume(name)));
  await Promise.all(parts.networks.map(({ id }) => engine.removeNetwork(id)));
}

/** Removes what an agent has made, and last the agent, which tries again as long as it exists. */
export async function removeAgent(engine: Engine, agent: string): Promise<void> {
  const parts = await engine.labelled(`${OWNER_LABEL}=${agent}`);
  for (const { name } of parts.networks) await engine.disconnect(agent, name);
  await remove(engine, parts);
  await engine.removeContainer(agent);
}

export async function cleanDaemon(engine: Engine, dryRun: boolean): Promise<readonly DockerLeftOver[]> {
  const { containers, volumes, networks } = await engine.labelled(OWNER_LABEL);
  const runs = (agent: string) => containers.some(({ name, state }) => name === agent && state === 'running');
  const isLeft = ({ name, state, labels: { [OWNER_LABEL]: owner = '' } }: Labelled) => {
    // Until an agent has started, it belongs to its client.
    if (AGENT_NAME.test(name) && state !== 'created') return !runs(name);
    return AGENT_NAME.test(owner) ? !runs(owner) : isGone(owner);
  };
  const left = {
    containers: containers.filter(isLeft),
    volumes: volumes.filter(isLeft),
    networks: networks.filter(isLeft),
  };
  const images = await earlierImages(engine);
  if (!dryRun) {
    await remove(engine, left);
    for (const image of images) await engine.images.remove(image);
  }
  const named = (what: DockerLeftOver['what'], items: readonly { readonly name: string }[]) =>
    items.map(({ name }) => ({ what, name }));
  return [
    ...named('container', left.containers),
    ...named('volume', left.volumes),
    ...named('network', left.networks),
    ...images.map((name) => ({ what: 'image' as const, name })),
  ];
}
