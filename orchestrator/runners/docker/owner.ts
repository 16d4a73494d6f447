// Labels tell which run and which lab process a container, volume or network belongs to. When that process is gone, it
// is left over. What belongs to a lab on another machine or in another process namespace is never touched, because
// nobody here can see whether that lab still runs. What an agent makes belongs to the agent's container.

import { existsSync, readFileSync, readlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { shortHash } from '../short-hash.ts';
import { commandOf } from '../state/state-folder.ts';

/** The value of this label is the id of the run. */
export const RUN_LABEL = 'consensus-lab';
export const OWNER_LABEL = 'consensus-lab.owner';
/** The variable that tells an agent the name of its container. */
export const AGENT_VARIABLE = 'LAB_AGENT';
export const AGENT_NAME = /^lab-[0-9a-f]+-agent$/;
/** Without it, as on macOS, a process is known only by the name of its machine and its id. */
const HAS_PROC = existsSync('/proc/self');
/** The start time: field 22 of /proc/PID/stat, counted after the name of the command, which may contain spaces. */
const START_FIELD = 19;

/** The labels of all that a run has on the daemon. */
export function labelsOf(run: string): { readonly [name: string]: string } {
  return { [RUN_LABEL]: run, [OWNER_LABEL]: ownAgent() ?? ownOwner() };
}

/** The name of the container, if this process is an agent. */
export function ownAgent(): string | undefined {
  return process.env[AGENT_VARIABLE];
}

/** Identifies one boot of one machine. */
export function bootId(): string {
  if (!HAS_PROC) return shortHash(hostname());
  return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
}

/** The start time of a process; null: there is no such process. */
function startOf(pid: number | 'self'): string | null {
  if (!HAS_PROC) return pid === 'self' || commandOf(pid) !== null ? '0' : null;
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ')[START_FIELD] ?? null;
  } catch {
    return null;
  }
}

/** Identifies this process by boot, process namespace, process id and start time, which no other process shares. */
export function ownOwner(): string {
  const [, namespace = ''] = /\[(\d+)\]/.exec(HAS_PROC ? readlinkSync('/proc/self/ns/pid') : '') ?? [];
  return [bootId(), namespace, process.pid, startOf('self')].join('.');
}

/** Whether the owner is known to be gone. */
export function isGone(owner: string): boolean {
  const [boot = '', namespace = '', pid = '', start = ''] = owner.split('.');
  const [ownBoot, ownNamespace] = ownOwner().split('.');
  return boot === ownBoot && namespace === ownNamespace && isProcessGone(`${pid}-${start}`);
}

/** Identifies this process within its process namespace and boot, shortly enough for the path of a socket. */
export function ownProcess(): string {
  return `${process.pid}-${startOf('self')}`;
}

export function isProcessGone(name: string): boolean {
  const [, pid, start] = /^(\d+)-(\d+)$/.exec(name) ?? [];
  return pid !== undefined && startOf(Number(pid)) !== start;
}
