// What the services of docker-compose.yml need on a daemon that does not see this machine: their files in a volume
// there, and their ports on the loopback here.

import { spawn } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { LabError } from '../../errors.ts';
import { startAgent } from '../agent/agent.ts';
import { filesBelow, writeArchive } from '../agent/archive.ts';
import { KEPT } from '../agent/protocol.ts';
import { reachDocker } from '../docker/reach.ts';
import { splitLines } from '../lines.ts';
import { modulePath, PACKAGE_ROOT } from '../package-files.ts';
import { commandOf } from '../state/state-folder.ts';
import type { Compose } from './compose.ts';
import { madePath, writeMade } from './secrets.ts';

export type Forwarded = { readonly urls: readonly string[] } | Pick<LabError, 'code' | 'message' | 'hint'>;
/** Services that start together have a forwarder together. */
export const GROUPS = ['dashboards', 'cluster'] as const;
export type Group = (typeof GROUPS)[number];

const FORWARDER = modulePath('orchestrator/runners/services/forwarder.ts');
const END_WITHIN_MS = 60_000;
const POLL_MS = 50;

export async function filesVolume(compose: Compose): Promise<string> {
  return `${await compose.project()}_made-by-lab-up`;
}

/** Sends the secrets and the boards. Returns the variables with which docker-compose.yml finds them. */
export async function sendFiles(compose: Compose): Promise<{ readonly [name: string]: string }> {
  const { channel, mounts } = await startAgent(await reachDocker(), { kept: await filesVolume(compose) });
  const boards = join(PACKAGE_ROOT, 'dashboards');
  const folders = [madePath(''), join(boards, 'provisioning'), join(boards, 'generated')];
  const files = [join(boards, 'grafana-token.sh'), ...folders.flatMap((folder) => [...filesBelow(folder)])];
  await channel.upload(`${KEPT}/files`, (to) => writeArchive(PACKAGE_ROOT, files, to));
  return { LAB_FILES: `${mounts[KEPT]}/files`, LAB_RESULTS: `${mounts[KEPT]}/results` };
}

/** urls: on the daemon's machine. Returns those on this one. */
export async function startForwarder(group: Group, urls: readonly string[]): Promise<readonly string[]> {
  await endForwarder(group);
  const child = spawn(process.execPath, [FORWARDER, ...urls], { detached: true, stdio: ['ignore', 'pipe', 'ignore'] });
  writeMade(pidFile(group), String(child.pid));
  const forwarded = await new Promise<Forwarded>((resolve, reject) => {
    splitLines(child.stdout, (line) => resolve(JSON.parse(line) as Forwarded));
    child.once('error', reject).once('close', (code) => reject(new Error(`the forwarder of ports ended (${code})`)));
  });
  child.stdout.destroy();
  child.unref();
  if ('urls' in forwarded) return forwarded.urls;
  throw new LabError(forwarded.code, forwarded.message, forwarded.hint);
}

/** Does nothing when there is none. */
export async function endForwarder(group: Group): Promise<void> {
  const file = madePath(pidFile(group));
  if (!existsSync(file)) return;
  const pid = Number(readFileSync(file, 'utf8'));
  // Another process may have its id by now.
  const runs = () => commandOf(pid)?.includes(FORWARDER) === true;
  if (runs()) process.kill(pid);
  for (let waitedMs = 0; runs() && waitedMs < END_WITHIN_MS; waitedMs += POLL_MS) await sleep(POLL_MS);
  if (runs()) process.kill(pid, 'SIGKILL');
  rmSync(file);
}

function pidFile(group: Group): string {
  return `${group}-forwarder.pid`;
}
