// Connects to the user's Docker daemon, and makes sure that it has the image of the nodes.

import { type Endpoint, isRemote } from './endpoint.ts';
import { connectDocker, type Engine } from './engine.ts';
import { ensureNodeImage } from './image.ts';
import type { Reached } from './near-daemon.ts';
import { tellProgress } from './progress.ts';

export async function reachDocker(endpoint?: Endpoint, say = tellProgress): Promise<Reached> {
  const engine = await connectDocker(endpoint);
  return { engine, image: (await ensureNodeImage(engine, null, say)).tag, say };
}

/** Whether it takes no trial to know that runs need an agent. */
export async function isKnownFar(engine: Engine): Promise<boolean> {
  return process.platform !== 'linux' || isRemote(engine.endpoint) || (await engine.describe()).desktop;
}
