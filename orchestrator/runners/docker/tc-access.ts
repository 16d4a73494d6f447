// Runs tc in the network of a container, which itself has no right to do that. There are three ways: nsenter, where the
// lab is root (5 ms for a command); a privileged exec (some 100 ms); or another container for each command. The first
// one that works is used, or the one that the user names.

import { randomBytes } from 'node:crypto';
import { closeSync, fstatSync, openSync, statSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { CommandResult, KernelSite, LineCommand } from '../../../netem/shaper.ts';
import { kernelSite, runCommand } from '../../../netem/shell/namespace.ts';
import { LabError } from '../../errors.ts';
import type { Engine } from './engine.ts';
import type { ContainerSpec } from './specs.ts';
import { collect, type OpenedCommand, openLines } from './streams.ts';

/** One life of a container, as the machine sees it. */
export type Inside = { readonly id: string; readonly pid: number };
/** Runs commands in the network of one life; to be closed when that is over. */
export interface Entrance {
  run(argv: readonly string[], input?: string): Promise<CommandResult>;
  tcLines(failed: (error: Error) => void): LineCommand;
  close(): void;
}
/** The best one first. */
export const TC_ACCESSES = ['nsenter', 'exec', 'sidecar'] as const;
export type TcAccessName = (typeof TC_ACCESSES)[number];
export interface TcAccess {
  readonly name: TcAccessName;
  enter(inside: Inside): Entrance;
}
/** How tc gets into containers, or what is missing for it. */
export type FoundTcAccess = { readonly tcAccess: TcAccess } | { readonly missing: string };
/** How the containers are made in which tc runs. */
export type SidecarSpec = Pick<ContainerSpec, 'image' | 'labels' | 'limits'>;

const END_KNOWN_WITHIN_MS = 1_000;
const TC_LINES = ['tc', '-batch', '-'];
/** Needs the right to use tc, but no netem in the kernel. */
const TRIAL = [
  ['tc', 'qdisc', 'replace', 'dev', 'lo', 'root', 'pfifo', 'limit', '100'],
  ['tc', 'qdisc', 'del', 'dev', 'lo', 'root'],
];

/** Keeps the namespace open, because the id of a process that has ended can go to another one. */
function openNamespace(pid: number): { readonly path: string; readonly inode: number; close(): void } {
  const descriptor = openSync(`/proc/${pid}/ns/net`, 'r');
  const { ino } = fstatSync(descriptor);
  if (ino === statSync('/proc/self/ns/net').ino) {
    closeSync(descriptor);
    throw new Error("assertion: a container is in the machine's own network");
  }
  return { path: `/proc/${process.pid}/fd/${descriptor}`, inode: ino, close: () => closeSync(descriptor) };
}

const NSENTER: TcAccess = {
  name: 'nsenter',
  enter: ({ pid }) => {
    const namespace = openNamespace(pid);
    const enter = ['nsenter', `--net=${namespace.path}`];
    const site = kernelSite(enter, { device: 'lo', sources: {}, addresses: {} });
    return {
      run: (argv, input) => runCommand([...enter, ...argv], input),
      tcLines: (failed) => site.tcLines(failed),
      close: () => namespace.close(),
    };
  },
};

function byCommand(
  name: TcAccessName,
  open: (inside: Inside, argv: readonly string[]) => Promise<OpenedCommand>,
): TcAccess {
  return {
    name,
    enter: (inside) => ({
      run: (argv, input = '') => collect(argv[0] ?? '', open(inside, argv), input),
      tcLines: (failed) => openLines('tc', open(inside, TC_LINES), failed),
      close: () => undefined,
    }),
  };
}

function sidecar(engine: Engine, spec: SidecarSpec): TcAccess {
  return byCommand('sidecar', async ({ id }, argv) => {
    const name = `lab-${randomBytes(6).toString('hex')}-tc`;
    const beside = await engine.createContainer({
      ...spec,
      name,
      command: argv,
      user: '0',
      network: { of: id },
      rulesNetwork: true,
      mounts: [],
    });
    const remove = () => engine.removeContainer(beside);
    try {
      const { socket, exitCode } = await engine.openContainer(beside, name);
      return {
        socket,
        exitCode: async () => {
          const code = await exitCode();
          await remove();
          return code;
        },
      };
    } catch (error) {
      await remove();
      throw error;
    }
  });
}

/** The reason why this way does not work; null: it works. */
async function problemOf(tcAccess: TcAccess, inside: Inside, inode: number): Promise<string | null> {
  let entrance: Entrance | null = null;
  try {
    if (tcAccess.name === 'nsenter') {
      const own = openNamespace(inside.pid);
      own.close();
      // They differ when the daemon counts processes in another namespace than the lab.
      if (own.inode !== inode) return 'the process is not the container';
    }
    entrance = tcAccess.enter(inside);
    for (const argv of TRIAL) {
      const { code, stdout, stderr } = await entrance.run(argv);
      if (code !== 0) return (stderr || stdout).trim().split('\n')[0] ?? '';
    }
    return null;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  } finally {
    entrance?.close();
  }
}

/**
 * Tries the ways on a container that has only a loopback device. inode: the number of its network namespace, which it
 * reports itself. names: the ways to try.
 */
export async function findTcAccess(
  engine: Engine,
  inside: Inside,
  inode: number,
  spec: SidecarSpec,
  names: readonly TcAccessName[],
): Promise<FoundTcAccess> {
  const exec = byCommand('exec', ({ id }, argv) => engine.openExec(id, argv));
  const problems: string[] = [];
  for (const tcAccess of [NSENTER, exec, sidecar(engine, spec)].filter(({ name }) => names.includes(name))) {
    const problem = await problemOf(tcAccess, inside, inode);
    if (problem === null) return { tcAccess };
    problems.push(`${tcAccess.name}: ${problem}`);
  }
  return { missing: `a way to run tc in a container (${problems.join('; ')})` };
}

/**
 * The network of one life, for a shaper. gone: aborted when that life is over; null: nobody is told of its end, so a
 * failure is reported at once.
 */
export function kernelOf(
  entering: Promise<Entrance>,
  place: Pick<KernelSite, 'device' | 'sources' | 'addresses'>,
  gone: AbortSignal | null,
): KernelSite {
  // The error is reported by the next command.
  entering.catch(() => undefined);
  /** A command that fails because the life ends can fail before that end is known, so failures wait for it. */
  const settled = async () => {
    if (gone?.aborted === false) await sleep(END_KNOWN_WITHIN_MS, undefined, { signal: gone }).catch(() => undefined);
  };
  return {
    ...place,
    isGone: () => gone?.aborted === true,
    tc: async (argv, input) => {
      const result = await entering.then((entrance) => entrance.run(['tc', ...argv], input), notEntered);
      if (result.code !== 0) await settled();
      return result;
    },
    tcLines: (failed) =>
      laterLines(
        entering.then((entrance) =>
          entrance.tcLines((error) => {
            void settled().then(() => failed(error));
          }),
        ),
      ),
  };
}

function notEntered(error: unknown): CommandResult {
  return { code: 1, stdout: '', stderr: error instanceof Error ? error.message : String(error) };
}

function laterLines(opening: Promise<LineCommand>): LineCommand {
  return {
    write: (line) => {
      void opening.then(
        (lines) => lines.write(line),
        () => undefined,
      );
    },
    close: async () => (await opening).close(),
  };
}

/** A policy rule that drops everything that leaves. Packets to the machine itself match an earlier rule. */
const ISOLATION = ['pref', '1', 'from', 'all', 'blackhole'];
const DEVICE_OF = /^\d+:\s+([a-z][a-z0-9]{0,14})\s/;

/** Drops everything that is sent from there, or no longer does so. */
export async function isolated(entrance: Entrance, on: boolean): Promise<void> {
  const { code, stderr } = await entrance.run(['ip', 'rule', on ? 'add' : 'del', ...ISOLATION]);
  if (code !== 0)
    throw new LabError(
      'machine-lacks',
      `a container cannot be kept from sending while its links are made: ${stderr.trim().split('\n')[0] ?? ''}`,
      'its kernel needs policy rules (CONFIG_IP_MULTIPLE_TABLES)',
    );
}

/** The device that has this address; null: there is none. */
export async function findDevice(entrance: Entrance, address: string): Promise<string | null> {
  const { stdout } = await entrance.run(['ip', '-4', '-o', 'addr', 'show', 'to', address]);
  return DEVICE_OF.exec(stdout)?.[1] ?? null;
}

/** lines: for `ip -batch`. */
export async function configure(entrance: Entrance, lines: readonly string[]): Promise<void> {
  if (lines.length === 0) return;
  const { code, stderr } = await entrance.run(['ip', '-batch', '-'], `${lines.join('\n')}\n`);
  if (code !== 0)
    throw new LabError(
      'machine-lacks',
      `a container's addresses cannot be set: ${stderr.trim().split('\n')[0] ?? ''}`,
      'its image needs iproute2: lab image build makes one that has it',
    );
}
