// The Docker daemon as the lab needs it. dockerode and its types stay in this file, image-store.ts and swarm.ts. Every
// call has a time limit, and whatever fails is a LabError with a remedy.

import { statSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';
import type Docker from 'dockerode';
import { LabError } from '../../errors.ts';
import { http } from '../builtin-http.ts';
import { callDaemon, unless } from './call.ts';
import { agentOptions, containerOptions, limitOptions } from './container-options.ts';
import { type Endpoint, findEndpoint } from './endpoint.ts';
import { dockerFailure, isConnectionLost, statusOf } from './failure.ts';
import { ImageStore } from './image-store.ts';
import { DaemonPresence } from './presence.ts';
import type { AgentSpec, ContainerLife, ContainerSpec, Labels, Limits, NetworkSpec, VolumeSpec } from './specs.ts';
import { openTunnel, socketRefusal } from './ssh-tunnel.ts';
import { drain, type Heard, type OpenedCommand } from './streams.ts';
import { Swarm } from './swarm.ts';

/** Containers that start together wait for each other, several seconds each on a slow machine. */
const START_WITHIN_MS = 120_000;
/** How long after the last output of a container its exit code may come. */
const END_KNOWN_WITHIN_MS = 10_000;
/** Older daemons answer with status 500 and this text. */
const NOT_PAUSED = /is not (paused|running)/;
/** runc gives up when a container does not stand still soon, which happens with cgroup v1 on a busy machine. */
const NOT_FROZEN = /unable to freeze/;
const PAUSE_ATTEMPTS = 5;
const OLDEST_API = 1.41;
/** state: of a container, such as 'created' or 'running'. */
export type Labelled = { readonly id: string; readonly name: string; readonly labels: Labels; readonly state?: string };
/** Says under which path the daemon finds what a container is to mount. */
type HostPath = (path: string) => string;

/** Finds the daemon and asks for its version. Rejects with a LabError. */
export async function connectDocker(
  endpoint: Endpoint = findEndpoint(),
  hostPath: HostPath = (path) => path,
): Promise<Engine> {
  const { url, connection } = endpoint;
  // This finds out quickly that there is no Docker, before its client is loaded.
  if ('socketPath' in connection) examineSocket(connection.socketPath, url);
  const [direct, { default: Dockerode }] = await Promise.all([
    'ssh' in connection ? openTunnel(connection.ssh).then((socketPath) => ({ socketPath })) : connection,
    import('dockerode'),
  ]);
  // dockerode takes from DOCKER_HOST whatever is not named here.
  const options: object =
    'socketPath' in direct ? { ...direct, host: undefined, protocol: 'http', agent: new CallAgent() } : direct;
  const engine = new Engine(new Dockerode(options), endpoint, hostPath);
  await engine.checkVersion().catch((error: LabError) => {
    throw 'ssh' in connection && isConnectionLost(error.cause) ? socketRefusal(connection.ssh) : error;
  });
  return engine;
}

function examineSocket(path: string, url: string): void {
  try {
    statSync(path);
  } catch (error) {
    throw dockerFailure(error, { doing: 'connecting', url });
  }
}

/**
 * Opens a connection for each call. A daemon that is ending still serves connections that are kept, but takes no new
 * ones.
 */
class CallAgent extends http.Agent {
  /**
   * dockerode formats the options of every call for a log that nobody reads. With all open connections of the agent
   * this would take 50 ms.
   */
  [inspect.custom](): string {
    return 'Agent';
  }
}

export class Engine {
  readonly url: string;
  readonly endpoint: Endpoint;
  readonly images: ImageStore;
  readonly swarm: Swarm;
  readonly #docker: Docker;
  readonly #hostPath: HostPath;
  readonly #presence = new DaemonPresence(() =>
    this.#call(
      'listening to it',
      async (abortSignal) =>
        (await this.#docker.getEvents({ filters: { type: ['daemon'] }, abortSignal } as object)) as IncomingMessage,
    ),
  );

  constructor(docker: Docker, endpoint: Endpoint, hostPath: HostPath) {
    this.#docker = docker;
    this.#hostPath = hostPath;
    this.endpoint = endpoint;
    this.url = endpoint.url;
    this.images = new ImageStore(docker, this.url, () => this.checkVersion());
    this.swarm = new Swarm(docker, this.url);
  }

  async checkVersion(): Promise<void> {
    const { ApiVersion, Version } = await this.#call('asking for its version', () => this.#docker.version());
    if (!(Number(ApiVersion) >= OLDEST_API))
      throw new LabError(
        'machine-lacks',
        `the Docker daemon at ${this.url} is too old: ${Version} (API ${ApiVersion})`,
        `install Docker Engine 20.10 or newer (API ${OLDEST_API})`,
      );
  }

  async ping(): Promise<void> {
    await this.#call('answering a ping', () => this.#docker.ping());
  }

  /**
   * rootless: root in a container is the user who runs the daemon; remapped: users inside have other ids than outside.
   */
  async describe(): Promise<{
    readonly version: string;
    readonly rootless: boolean;
    readonly remapped: boolean;
    readonly cgroup: string;
    readonly desktop: boolean;
  }> {
    const info = (await this.#call('asking what it is', () => this.#docker.info())) as {
      readonly ServerVersion: string;
      readonly SecurityOptions?: readonly string[];
      readonly OperatingSystem?: string;
      readonly CgroupVersion?: string;
    };
    const has = (name: string) => info.SecurityOptions?.includes(`name=${name}`) === true;
    return {
      version: info.ServerVersion,
      rootless: has('rootless'),
      remapped: has('userns'),
      cgroup: info.CgroupVersion ?? '1',
      desktop: info.OperatingSystem?.includes('Docker Desktop') === true,
    };
  }

  /** The subnets of all networks of the daemon. */
  async subnets(): Promise<readonly string[]> {
    const networks = await this.#call('listing the networks', (abortSignal) =>
      this.#docker.listNetworks({ abortSignal } as object),
    );
    return networks.flatMap(({ IPAM }) => (IPAM?.Config ?? []).flatMap(({ Subnet }) => Subnet ?? []));
  }

  /**
   * Makes a network whose containers reach nothing but each other. An internal network leads nowhere else, but this
   * machine would have an address in it, and through that the containers would reach all servers of the machine.
   */
  async createNetwork({ name, subnet, gateway, mtu, labels }: NetworkSpec): Promise<void> {
    await this.#call(`creating the network ${name} with ${subnet}`, (abortSignal) =>
      this.#docker.createNetwork({
        Name: name,
        Driver: 'bridge',
        Internal: true,
        Options: {
          'com.docker.network.bridge.inhibit_ipv4': 'true',
          'com.docker.network.driver.mtu': String(mtu),
        },
        CheckDuplicate: true,
        Labels: { ...labels },
        IPAM: { Driver: 'default', Config: [{ Subnet: subnet, Gateway: gateway }] },
        abortSignal,
      }),
    );
  }

  /** Such a volume is empty again as soon as no running container uses it. */
  async createVolume({ name, bytes, owner, labels }: VolumeSpec): Promise<void> {
    const [uid = '', gid = ''] = owner.split(':');
    await this.#call(`creating the volume ${name}`, (abortSignal) =>
      this.#docker.createVolume({
        Name: name,
        Driver: 'local',
        DriverOpts: {
          type: 'tmpfs',
          device: 'tmpfs',
          o: `size=${bytes},uid=${uid},gid=${gid},mode=0700,noexec,nosuid,nodev`,
        },
        Labels: { ...labels },
        abortSignal,
      }),
    );
  }

  /** Does nothing when there is no such volume. */
  async removeVolume(name: string): Promise<void> {
    await this.#call(`removing the volume ${name}`, (abortSignal) =>
      this.#docker.getVolume(name).remove({ abortSignal }),
    ).catch(unless(404));
  }

  /** Returns its id. */
  async createContainer(spec: ContainerSpec): Promise<string> {
    const mounts = spec.mounts.map((mount) => ({ ...mount, host: this.#hostPath(mount.host) }));
    return this.#create(spec.name, containerOptions({ ...spec, mounts }));
  }

  async createAgent(spec: AgentSpec): Promise<void> {
    await this.#create(spec.name, agentOptions(spec));
  }

  async #create(name: string, options: object): Promise<string> {
    const { id } = await this.#call(`creating the container ${name}`, (abortSignal) =>
      this.#docker.createContainer({ ...options, abortSignal }),
    );
    return id;
  }

  /** Where the daemon's machine has what a container mounts, by the path inside. */
  async mountsOf(id: string): Promise<{ readonly [inside: string]: string }> {
    return Object.fromEntries((await this.#inspect(id)).Mounts.map(({ Destination, Source }) => [Destination, Source]));
  }

  async start(id: string, name: string, heard: Heard): Promise<ContainerLife> {
    const presence = await this.#presence.now();
    const { socket, exitCode } = await this.openContainer(id, name);
    const silent = drain(socket, heard);
    const {
      State: { Pid },
    } = await this.#inspect(id);
    const ended = async () => {
      // Waiting for the exit code does not end when the daemon goes away, but the output does.
      const known = new AbortController();
      const code = await Promise.race([
        exitCode(),
        silent.then(() => sleep(END_KNOWN_WITHIN_MS, null, { signal: known.signal })),
      ]).finally(() => known.abort());
      await silent;
      const state = await this.#inspect(id).then(
        ({ State }) => State,
        (error: unknown) => {
          if (error instanceof LabError && statusOf(error.cause) !== null) throw error;
          return null;
        },
      );
      // The news that the daemon has ended may have arrived together with the answer of its successor.
      await setImmediate();
      if (state === null || presence.over || (code === null && state.Running))
        throw Object.assign(new Error('its connection was closed'), { code: 'ECONNRESET' });
      return { code: code ?? state.ExitCode, outOfMemory: state.OOMKilled };
    };
    return {
      pid: Pid,
      ended: ended().catch((error: unknown) => {
        throw dockerFailure(error, { doing: `waiting for ${name}`, url: this.url });
      }),
      write: (text) => {
        socket.write(text);
      },
      closeInput: () => {
        socket.end();
      },
    };
  }

  async #inspect(id: string): Promise<Docker.ContainerInspectInfo> {
    return this.#call('looking at a container', (abortSignal) =>
      this.#docker.getContainer(id).inspect({ abortSignal }),
    );
  }

  /** Does nothing to a container that has ended. */
  async kill(id: string, signal: NodeJS.Signals): Promise<void> {
    await this.#call(`sending ${signal} to a container`, (abortSignal) =>
      this.#docker.getContainer(id).kill({ signal, abortSignal }),
    ).catch(unless(404, 409));
  }

  /** Does nothing to a container that has ended or is paused. */
  async pause(id: string): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      try {
        await this.#call('pausing a container', (abortSignal) =>
          this.#docker.getContainer(id).pause({ abortSignal }),
        ).catch(unless(404, 409));
        return;
      } catch (error) {
        if (attempt === PAUSE_ATTEMPTS || !(error instanceof LabError && NOT_FROZEN.test(error.message))) throw error;
      }
    }
  }

  async unpause(id: string): Promise<void> {
    await this.#call('waking a container', (abortSignal) =>
      this.#docker.getContainer(id).unpause({ abortSignal }),
    ).catch(unless(404, 409, NOT_PAUSED));
  }

  /**
   * Changes the limits for this life and the next ones. Rejects when the container uses more memory than that and the
   * kernel does not end it.
   */
  async limit(id: string, limits: Partial<Limits>): Promise<void> {
    await this.#call('changing the limits of a container', (abortSignal) =>
      this.#docker.getContainer(id).update({ ...limitOptions(limits), abortSignal }),
    ).catch(unless(404));
  }

  /** Does nothing to a container that is not connected. */
  async disconnect(id: string, network: string): Promise<void> {
    await this.#call(`disconnecting a container from ${network}`, (abortSignal) =>
      this.#docker.getNetwork(network).disconnect({ Container: id, Force: true, abortSignal }),
    ).catch(unless(404, /is not connected/));
  }

  /** Docker does not remember the address, so it is given again. */
  async connect(id: string, network: string, address: string): Promise<void> {
    await this.#call(`connecting a container to ${network}`, (abortSignal) =>
      this.#docker.getNetwork(network).connect({
        Container: id,
        EndpointConfig: { IPAMConfig: { IPv4Address: address } },
        abortSignal,
      } as Docker.NetworkConnectOptions),
    );
  }

  /** Removes a container in any state; does nothing when there is none. */
  async removeContainer(id: string): Promise<void> {
    await this.#call('removing a container', (abortSignal) =>
      this.#docker.getContainer(id).remove({ force: true, v: true, abortSignal }),
    ).catch(unless(404, 409));
  }

  async removeNetwork(name: string): Promise<void> {
    await this.#call(`removing the network ${name}`, (abortSignal) =>
      this.#docker.getNetwork(name).remove({ abortSignal }),
    ).catch(unless(404));
  }

  /** All containers, running or not, volumes and networks that have this label. */
  async labelled(label: string): Promise<{
    readonly containers: readonly Labelled[];
    readonly volumes: readonly Labelled[];
    readonly networks: readonly Labelled[];
  }> {
    const filters = { label: [label] };
    const [containers, { Volumes: volumes }, networks] = await this.#call(
      'listing what the lab has left',
      (abortSignal) =>
        Promise.all([
          this.#docker.listContainers({ all: true, filters, abortSignal }),
          this.#docker.listVolumes({ filters, abortSignal }),
          this.#docker.listNetworks({ filters, abortSignal }),
        ]),
    );
    return {
      containers: containers.map(({ Id, Names, Labels, State }) => ({
        id: Id,
        name: (Names[0] ?? Id).replace(/^\//, ''),
        labels: Labels,
        state: State,
      })),
      volumes: volumes.map(({ Name, Labels }) => ({ id: Name, name: Name, labels: Labels ?? {} })),
      networks: networks.map(({ Id, Name, Labels }) => ({ id: Id, name: Name, labels: Labels ?? {} })),
    };
  }

  /** Runs a command as root with all capabilities, also where the container has none. */
  async openExec(id: string, argv: readonly string[]): Promise<OpenedCommand> {
    return this.#call(`running ${argv[0]} in a container`, async (abortSignal) => {
      const exec = await this.#docker.getContainer(id).exec({
        Cmd: [...argv],
        User: '0',
        Privileged: true,
        AttachStdin: true,
        AttachStdout: true,
        AttachStderr: true,
        abortSignal,
      });
      const socket = await exec.start({ hijack: true, stdin: true, abortSignal });
      return { socket, exitCode: () => this.#exitCode(exec) };
    });
  }

  /** Starts a container as if it were one command. Attaches before the start, so that no output is lost. */
  async openContainer(id: string, name: string): Promise<OpenedCommand> {
    const container = this.#docker.getContainer(id);
    const doing = `starting ${name}`;
    const socket = (await this.#call(doing, (abortSignal) =>
      container.attach({ stream: true, stdin: true, stdout: true, stderr: true, hijack: true, abortSignal }),
    )) as unknown as Duplex;
    try {
      await this.#call(doing, (abortSignal) => container.start({ abortSignal }), START_WITHIN_MS);
    } catch (error) {
      socket.destroy();
      throw error;
    }
    // Only this call has no time limit, because it lasts as long as the container. For one that has ended it returns at
    // once.
    return { socket, exitCode: async () => ((await container.wait()) as { readonly StatusCode: number }).StatusCode };
  }

  async #exitCode(exec: Docker.Exec): Promise<number> {
    const { ExitCode } = await this.#call('asking for an exit code', (abortSignal) => exec.inspect({ abortSignal }));
    return ExitCode ?? 1;
  }

  #call<T>(doing: string, work: (abortSignal: AbortSignal) => Promise<T>, withinMs?: number): Promise<T> {
    return callDaemon({ doing, url: this.url, withinMs }, work);
  }
}
