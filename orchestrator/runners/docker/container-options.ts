// A container of the lab in the terms of Docker's API: it has no rights beyond its task, and ends with the lab. Only
// programs of others can write its root.

import { USUAL_SOCKET } from './endpoint.ts';
import type { AgentSpec, ContainerSpec, Limits } from './specs.ts';

/** The period, in microseconds, in which a container gets its share of the processors. */
const CPU_PERIOD_US = 100_000;
/** Means no limit to the kernel. */
const NO_QUOTA = -1;
/** The size of /tmp in a container, whose root cannot be written. */
const TMP_BYTES = 16 << 20;
/** The lab holds the input of a container: it ends when the lab does, however that happens. */
const ATTACHED = { OpenStdin: true, StdinOnce: true, AttachStdin: true, AttachStdout: true, AttachStderr: true };
const AGENT_LIMITS = { Memory: 2 ** 31, PidsLimit: 1_024 };

/** The options that create a container. */
export function containerOptions(spec: ContainerSpec): object {
  const { name, image, command, user, labels, network, limits, env = {}, rulesNetwork, foreign } = spec;
  const joined = typeof network === 'object' && 'of' in network;
  const connected = typeof network === 'object' && 'name' in network;
  return {
    name,
    Image: image,
    ...commandOf(command, foreign),
    Env: Object.entries(env).map((entry) => entry.join('=')),
    User: user,
    Labels: { ...labels },
    ...ATTACHED,
    ...(joined || network === 'host' ? {} : { Hostname: name }),
    ...(connected
      ? {
          NetworkingConfig: {
            EndpointsConfig: { [network.name]: { IPAMConfig: { IPv4Address: network.address } } },
          },
        }
      : {}),
    HostConfig: {
      NetworkMode: joined ? `container:${network.of}` : connected ? network.name : network,
      CapDrop: ['ALL'],
      ...(rulesNetwork === true ? { CapAdd: ['NET_ADMIN'] } : {}),
      SecurityOpt: ['no-new-privileges'],
      ...(foreign === undefined
        ? { ReadonlyRootfs: true, Tmpfs: { '/tmp': `rw,noexec,nosuid,nodev,size=${TMP_BYTES}` } }
        : {}),
      // The kernel ends all processes of a container with its first one.
      ...(foreign?.endsWith === undefined ? {} : { PidMode: `container:${foreign.endsWith}` }),
      Mounts: mountsOf(spec),
      ...limitOptions({ memoryBytes: limits.memoryBytes, ...(limits.cpus === null ? {} : { cpus: limits.cpus }) }),
      PidsLimit: limits.pids,
      // For `docker logs` while it runs; the lab reads the output itself.
      LogConfig: { Type: 'json-file', Config: { 'max-size': '1m' } },
    },
  };
}

export function agentOptions(spec: AgentSpec): object {
  const { name, image, command, labels, env, socket, volumes, network, entersNetworks } = spec;
  return {
    name,
    Image: image,
    Cmd: command,
    Env: Object.entries(env).map((entry) => entry.join('=')),
    User: '0:0',
    Labels: { ...labels },
    ...ATTACHED,
    HostConfig: {
      NetworkMode: network,
      ...(entersNetworks ? { PidMode: 'host' } : {}),
      CapDrop: ['ALL'],
      // It gives files to the user of the nodes, and reads theirs.
      CapAdd: ['CHOWN', 'DAC_OVERRIDE', ...(entersNetworks ? ['SYS_ADMIN', 'SYS_PTRACE', 'NET_ADMIN', 'KILL'] : [])],
      // SELinux would keep it from the socket.
      SecurityOpt: ['no-new-privileges', 'label=disable'],
      ReadonlyRootfs: true,
      Mounts: [
        { Type: 'bind', Source: socket, Target: USUAL_SOCKET },
        ...volumes.map(({ name, inside }) => ({ Type: 'volume', Source: name, Target: inside })),
      ],
      ...AGENT_LIMITS,
      // Its second life removes what the first has left, also after a restart of the daemon.
      RestartPolicy: { Name: 'unless-stopped' },
      // Results and forwarded connections are not for the daemon's log.
      LogConfig: { Type: 'none' },
    },
  };
}

function commandOf([program = '', ...words]: ContainerSpec['command'], foreign: ContainerSpec['foreign']): object {
  return foreign === undefined
    ? { Cmd: [program, ...words] }
    : { Entrypoint: [program], Cmd: words, WorkingDir: foreign.folder };
}

function mountsOf({ mounts, volumes = [] }: ContainerSpec): readonly object[] {
  return [
    ...mounts.map(({ host, inside, write }) => ({ Type: 'bind', Source: host, Target: inside, ReadOnly: !write })),
    ...volumes.map(({ name, inside }) => ({
      Type: 'volume',
      Source: name,
      Target: inside,
      VolumeOptions: { NoCopy: true },
    })),
  ];
}

/** The options that change the limits of a container. cpus null: removes the limit. */
export function limitOptions({ cpus, memoryBytes }: Partial<Limits>): object {
  return {
    ...(cpus === undefined
      ? {}
      : { CpuPeriod: CPU_PERIOD_US, CpuQuota: cpus === null ? NO_QUOTA : Math.round(cpus * CPU_PERIOD_US) }),
    ...(memoryBytes === undefined ? {} : { Memory: memoryBytes, MemorySwap: memoryBytes }),
  };
}
