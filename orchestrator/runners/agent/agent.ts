// Starts an agent: a container of the lab's own code beside a Docker daemon, which has the daemon's socket and shares
// clock and files with its containers. It is removed at the end of the command.

import { randomBytes } from 'node:crypto';
import { LabError } from '../../errors.ts';
import { atEnd } from '../at-end.ts';
import { AGENT_PROGRAM } from '../docker/context.ts';
import { type Endpoint, USUAL_SOCKET } from '../docker/endpoint.ts';
import { NO_SOURCE, statusOf } from '../docker/failure.ts';
import { ensureAgentImage } from '../docker/image.ts';
import { removeAgent } from '../docker/left-over.ts';
import type { DockerChoice, Reached } from '../docker/near-daemon.ts';
import { AGENT_VARIABLE, labelsOf } from '../docker/owner.ts';
import { moduleInside } from '../docker/shared-files.ts';
import type { AgentSpec } from '../docker/specs.ts';
import { Channel } from './channel.ts';
import { type Greeting, KEPT, VOLUME } from './protocol.ts';

export type Agent = Greeting & { readonly channel: Channel };
export type AgentNeeds = {
  /** Set when it is to start nodes. */
  readonly choice?: DockerChoice;
  /** Set when it is to reach the ports that containers publish on its machine. */
  readonly network?: 'host';
  /** The name of a volume that it is to fill. */
  readonly kept?: string;
};
type Attempt = Pick<AgentSpec, 'image' | 'socket' | 'entersNetworks'>;

const SOCKET_VARIABLE = 'LAB_DOCKER_SOCKET';

/** Where the daemon's own machine may have its socket, the likeliest first. No call of Docker tells. */
function socketsOf({ connection }: Endpoint, desktop: boolean): readonly string[] {
  const named = process.env[SOCKET_VARIABLE] ?? '';
  if (named !== '') return [named];
  // The usual socket of Docker Desktop is a proxy, which takes the paths of mounts for paths of the laptop.
  if (desktop) return [`${USUAL_SOCKET}.raw`, USUAL_SOCKET];
  if ('host' in connection) return [USUAL_SOCKET];
  return [...new Set(['ssh' in connection ? connection.ssh.socket : connection.socketPath, USUAL_SOCKET])];
}

/** Rejects with a LabError. */
export async function startAgent(reached: Reached, needs: AgentNeeds): Promise<Agent> {
  const { engine, say } = reached;
  const { desktop, remapped } = await engine.describe();
  if (remapped)
    throw new LabError(
      'machine-lacks',
      `the Docker daemon at ${engine.url} maps users (userns-remap), so its containers cannot share files with the lab`,
      'use a daemon without userns-remap, or --on netns or local',
    );
  const image = await ensureAgentImage(engine, reached.image, say);
  const sockets = socketsOf(engine.endpoint, desktop);
  const mayEnter = needs.choice !== undefined && (needs.choice.tcAccess ?? 'nsenter') === 'nsenter';
  let refusal: LabError | null = null;
  for (const socket of sockets) {
    for (const entersNetworks of mayEnter ? [true, false] : [false]) {
      try {
        const agent = await attempt(reached, needs, { image, socket, entersNetworks });
        if (agent === null) break;
        if (mayEnter && !entersNetworks) say('the daemon refuses --pid host, so tc cannot run by nsenter');
        return agent;
      } catch (error) {
        // Daemons refuse rights in many different words, so every refusal is worth the next attempt.
        if (!(error instanceof LabError) || statusOf(error.cause) === null) throw error;
        if (NO_SOURCE.test(error.message)) break;
        if (!entersNetworks) refusal = error;
      }
    }
  }
  if (refusal !== null) throw refusal;
  throw new LabError(
    'machine-lacks',
    `the agent does not find the Docker daemon of ${engine.url} at ${sockets.join(' or ')} on the daemon's machine`,
    `set ${SOCKET_VARIABLE} to the path that its socket has there`,
  );
}

/** null: the socket is not that of this daemon. */
async function attempt({ engine, image }: Reached, needs: AgentNeeds, tried: Attempt): Promise<Agent | null> {
  const name = `lab-${randomBytes(6).toString('hex')}-agent`;
  await engine.createAgent({
    ...tried,
    name,
    command: ['node', moduleInside(AGENT_PROGRAM)],
    labels: labelsOf('agent'),
    env: { [AGENT_VARIABLE]: name, XDG_RUNTIME_DIR: VOLUME, TMPDIR: VOLUME },
    volumes: [{ inside: VOLUME }, ...(needs.kept === undefined ? [] : [{ name: needs.kept, inside: KEPT }])],
    network: needs.network ?? 'none',
  });
  let channel: Channel | null = null;
  const close = async () => {
    // Where the daemon is out of reach, the agent does this by itself.
    if (channel?.isSilent !== true) await removeAgent(engine, name).catch(() => undefined);
    channel?.close();
  };
  let greeting: Greeting | null = null;
  try {
    channel = new Channel((await engine.openContainer(name, 'the agent')).socket, engine.url);
    greeting = await channel.call('greet', { url: engine.url, image, choice: needs.choice ?? {} });
    return greeting === null ? null : { ...greeting, channel };
  } finally {
    if (greeting === null) await close();
    else atEnd(close);
  }
}
