// Images, containers, volumes and networks of a Docker daemon as plain data.

export type Labels = { readonly [name: string]: string };
/** A folder of this machine, and where the container sees it. */
export type Mount = { readonly host: string; readonly inside: string; readonly write: boolean };
/** A volume in memory (tmpfs). */
export type VolumeSpec = {
  readonly name: string;
  readonly bytes: number;
  /** 'uid:gid'. */
  readonly owner: string;
  readonly labels: Labels;
};
export type Limits = { readonly memoryBytes: number; readonly cpus: number | null; readonly pids: number };
export type ContainerSpec = {
  readonly name: string;
  readonly image: string;
  readonly command: readonly string[];
  readonly user: string;
  readonly labels: Labels;
  /**
   * An address in a network; 'none': nothing but loopback; 'host': the machine's own; of: the network namespace of that
   * container.
   */
  readonly network: { readonly name: string; readonly address: string } | 'none' | 'host' | { readonly of: string };
  readonly mounts: readonly Mount[];
  readonly volumes?: readonly { readonly name: string; readonly inside: string }[];
  readonly limits: Limits;
  readonly env?: { readonly [name: string]: string };
  /** Whether it may administer its network. */
  readonly rulesNetwork?: true;
  /**
   * Set for a program of others, which the command starts without the entrypoint of its image. It begins in the folder,
   * may write its root, and ends with the container whose processes it joins.
   */
  readonly foreign?: { readonly folder: string; readonly endsWith?: string };
};
/** The one container that can use the daemon. */
export type AgentSpec = Pick<ContainerSpec, 'name' | 'image' | 'command' | 'labels'> & {
  readonly env: { readonly [name: string]: string };
  /** The socket of the daemon, as the daemon's machine has it. */
  readonly socket: string;
  /** A volume without a name is removed with the container. */
  readonly volumes: readonly { readonly name?: string; readonly inside: string }[];
  readonly network: 'none' | 'host';
  /** Whether it sees the processes of the machine, and may enter their networks. */
  readonly entersNetworks: boolean;
};
export type NetworkSpec = {
  readonly name: string;
  readonly subnet: string;
  readonly gateway: string;
  readonly mtu: number;
  readonly labels: Labels;
};
export type BuildSpec = {
  /** A tar archive. */
  readonly context: Buffer;
  readonly tag: string;
  readonly args: Labels;
  readonly labels: Labels;
};
export type Image = {
  readonly id: string;
  readonly tags: readonly string[];
  readonly labels: Labels;
  readonly createdS: number;
  readonly bytes: number;
};
/** One life of a container: from a start to its end. */
export type ContainerLife = {
  /** The process id on the daemon's machine. */
  readonly pid: number;
  readonly ended: Promise<{ readonly code: number; readonly outOfMemory: boolean }>;
  readonly write: (text: string) => void;
  readonly closeInput: () => void;
};
