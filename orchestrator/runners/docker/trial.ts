// Starts one container before a run, to find out whether the daemon is on this machine, whether containers see its
// files, and how tc gets into their network. The lab compares clocks and shares files with the containers, so a daemon
// elsewhere needs an agent.

import { randomBytes } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { LabError } from '../../errors.ts';
import { splitLines } from '../lines.ts';
import { stateFolder } from '../state/state-folder.ts';
import type { Engine } from './engine.ts';
import { NO_SOURCE } from './failure.ts';
import { bootId } from './owner.ts';
import type { User } from './shared-files.ts';
import type { Labels, Limits } from './specs.ts';
import { findTcAccess, type FoundTcAccess, type Inside, type TcAccessName } from './tc-access.ts';

export type Trial = FoundTcAccess & {
  readonly inside: Inside;
  close(): Promise<void>;
};
export type TrialSpec = {
  readonly image: string;
  readonly user: User;
  readonly labels: Labels;
  readonly limits: Limits;
  readonly tcAccesses: readonly TcAccessName[];
};

const ANSWERS_WITHIN_MS = 20_000;
const OFFSETS = '/proc/self/timens_offsets';
/** Prints one line that names the monotonic clock: the boot, and what a time namespace adds to it. */
export const PRINT_CLOCK = `echo $(cat /proc/sys/kernel/random/boot_id ${OFFSETS} 2>/dev/null)`;
/** Prints the clock, the network namespace and the lab's file; writes a file itself, and stays until its input ends. */
const SCRIPT =
  `${PRINT_CLOCK}; readlink /proc/self/ns/net; cat "$1/asked" || echo; echo "$2" > ` +
  '"$1/answered"; echo done; read _';
const LINES = 4;

/** Containers have another clock than this process, or do not see its files. */
export class NotShared extends LabError {}

/** What PRINT_CLOCK would print in this process. */
export function ownClock(): string {
  return `${bootId()} ${existsSync(OFFSETS) ? readFileSync(OFFSETS, 'utf8') : ''}`.trim().replaceAll(/\s+/g, ' ');
}

/** Rejects with a LabError when nodes cannot run in containers of this daemon. */
export async function openTrial(
  engine: Engine,
  { image, user, labels, limits, tcAccesses }: TrialSpec,
): Promise<Trial> {
  const folder = mkdtempSync(join(stateFolder(), 'trial-'));
  const token = randomBytes(8).toString('hex');
  const name = `lab-${token.slice(0, 6)}-trial`;
  let id: string | null = null;
  const close = async () => {
    rmSync(folder, { recursive: true, force: true });
    if (id !== null) await engine.removeContainer(id);
  };
  try {
    writeFileSync(join(folder, 'asked'), `${token}\n`, { mode: 0o600 });
    for (const path of [folder, join(folder, 'asked')]) user.give(path);
    id = await engine.createContainer({
      name,
      image,
      command: ['sh', '-c', SCRIPT, 'sh', folder, token],
      user: user.text,
      labels,
      limits,
      network: 'none',
      mounts: [{ host: folder, inside: folder, write: true }],
    });
    const { pid, lines } = await answersOf(engine, id, name);
    const [clock, network = '', asked] = lines;
    if (clock !== ownClock()) throw elsewhere(engine);
    if (asked !== token || readFileSync(join(folder, 'answered'), { encoding: 'utf8', flag: 'a+' }).trim() !== token)
      throw foreignFiles(engine, folder);
    const inside: Inside = { id, pid };
    const inode = Number(/\[(\d+)\]/.exec(network)?.[1]);
    return {
      inside,
      ...(await findTcAccess(engine, inside, inode, { image, labels, limits }, tcAccesses)),
      close,
    };
  } catch (error) {
    await close();
    throw error instanceof LabError && NO_SOURCE.test(error.message) ? foreignFiles(engine, folder) : error;
  }
}

async function answersOf(
  engine: Engine,
  id: string,
  name: string,
): Promise<{ readonly pid: number; readonly lines: readonly string[] }> {
  const lines: string[] = [];
  const answered = Promise.withResolvers<void>();
  const stdout = new PassThrough();
  splitLines(stdout.setEncoding('utf8'), (line) => {
    if (lines.push(line) === LINES) answered.resolve();
  });
  let stderr = '';
  const life = await engine.start(id, name, {
    stdout: (bytes) => {
      stdout.write(bytes);
    },
    stderr: (bytes) => {
      stderr += bytes.toString('utf8');
    },
  });
  const failed = (what: string) =>
    new LabError(
      'machine-lacks',
      `a container of the image ${what}: ${stderr.trim().split('\n').at(-1) ?? ''}`,
      'lab image build --base names another base; docker run shows what it does',
    );
  const timer = setTimeout(() => answered.reject(failed('does not answer')), ANSWERS_WITHIN_MS);
  try {
    await Promise.race([
      answered.promise,
      life.ended.then(({ code }) => {
        throw failed(`ends at once (exit code ${code})`);
      }),
    ]);
  } finally {
    clearTimeout(timer);
  }
  return { pid: life.pid, lines };
}

function elsewhere({ url }: Engine): LabError {
  return new NotShared(
    'machine-lacks',
    `containers of the Docker daemon at ${url} have clocks of their own`,
    "events are timed by one clock: make runc the daemon's default runtime, or use --on netns or local",
  );
}

function foreignFiles({ url }: Engine, folder: string): LabError {
  return new NotShared(
    'machine-lacks',
    `containers of the Docker daemon at ${url} cannot read and write ${folder}`,
    "the daemon has to let them mount folders of its volumes; behind a proxy, name the daemon's own socket with " +
      'LAB_DOCKER_SOCKET',
  );
}
