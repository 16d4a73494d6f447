// Starts processes that do not outlive the lab: each ends when its stdin does, and the lab kills what is left when it
// exits. They have sessions of their own, so that Ctrl-C in the terminal reaches only the lab, which then ends them in
// order.

import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { LabError } from '../../errors.ts';
import { splitLines } from '../lines.ts';
import { modulePath, PACKAGE_ROOT } from '../package-files.ts';
import { forgetProcesses, recordProcess } from '../state/process-records.ts';
import { isVirtualTime } from '../virtual-time.ts';

export type Exit = { readonly code: number | null; readonly signal: NodeJS.Signals | null };

export interface Child {
  readonly name: string;
  readonly pid: number;
  /** null until the process has ended. */
  readonly exit: Exit | null;
  readonly exited: Promise<Exit>;
  /** The last line that it wrote to stderr, or ''. */
  lastError(): string;
  signal(signal: NodeJS.Signals): void;
  writeLine(line: string): void;
  /** Ends its stdin, at which the process ends by itself. */
  closeInput(): void;
}

/** A child that is a process of this machine, not a container. */
export interface Program extends Child {
  /** The last few thousand characters that it wrote to stderr. */
  errors(): string;
}

const alive = new Set<ChildProcess>();
const STDERR_KEPT_CHARS = 4_096;
/**
 * In virtual time only waiting takes time. Waiting for the threads of the garbage collector now and then takes a
 * quarter of a second, but the main thread collects garbage in no time.
 */
const IN_VIRTUAL_TIME = ['--single-threaded-gc'];

/** Flags of Node.js for the processes of a run. */
export function nodeFlags(): readonly string[] {
  return isVirtualTime() ? IN_VIRTUAL_TIME : [];
}

function killAll(): void {
  for (const child of alive) {
    child.kill('SIGKILL');
    if (child.pid !== undefined) signalGroup(child.pid, 'SIGKILL');
  }
  forgetProcesses();
}

type ChildOptions = {
  /** Gets each line of its stdout. */
  readonly onLine?: (line: string) => void;
  /** Words before the command that make it run elsewhere, such as in a network namespace. They must exec it. */
  readonly within?: readonly string[];
  /** For a program that knows nothing of the lab. */
  readonly foreign?: {
    readonly folder: string;
    readonly env: { readonly [name: string]: string };
    /** An open file, which gets all that it prints. */
    readonly output: number;
    /** Becomes its stdin and stdout, and is closed here. */
    readonly talk?: Socket | undefined;
  };
};

/** Runs a module of the lab, named by its path in the checkout, with the same Node.js as this process. */
export function startChild(name: string, module: string, argv: readonly string[], options: ChildOptions = {}): Child {
  return startProgram(
    name,
    [process.execPath, ...nodeFlags(), modulePath(module), ...argv],
    argv[0] ?? module,
    options,
  );
}

/** mark: a word of the command line that no other process has. */
export function startProgram(
  name: string,
  command: readonly string[],
  mark: string,
  { onLine, within = [], foreign }: ChildOptions = {},
): Program {
  if (alive.size === 0) process.off('exit', killAll).on('exit', killAll);
  const env = {
    ...process.env,
    NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'] ?? join(PACKAGE_ROOT, '.cache/compile'),
  };
  const [program = '', ...words] = [...within, ...command];
  const child = spawn(program, words, {
    stdio:
      foreign === undefined
        ? ['pipe', onLine === undefined ? 'ignore' : 'pipe', 'pipe']
        : [foreign.talk ?? 'ignore', foreign.talk ?? foreign.output, foreign.output],
    detached: true,
    ...(foreign === undefined ? { env } : { env: { ...process.env, ...foreign.env }, cwd: foreign.folder }),
  });
  foreign?.talk?.destroy();
  const { pid } = child;
  child.on('error', () => undefined);
  if (pid === undefined)
    throw new LabError(
      'machine-lacks',
      `${name}: ${program} cannot be started`,
      'is it installed? See also the limits on processes and memory (ulimit -a)',
    );
  alive.add(child);
  recordProcess({ name, pid, mark });
  let exit: Exit | null = null;
  const exited = new Promise<Exit>((resolve) => {
    // 'close' comes after the last byte of stderr, 'exit' may come before it.
    child.once('close', (code, signal) => {
      alive.delete(child);
      exit = { code, signal };
      resolve(exit);
    });
  });
  child.stdin?.on('error', () => undefined);
  let stderr = '';
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    stderr = (stderr + text).slice(-STDERR_KEPT_CHARS);
  });
  if (onLine !== undefined && child.stdout !== null) splitLines(child.stdout.setEncoding('utf8'), onLine);
  return {
    name,
    pid,
    exited,
    get exit() {
      return exit;
    },
    lastError: () => stderr.trimEnd().split('\n').at(-1) ?? '',
    errors: () => stderr,
    signal: (signal) => {
      if (foreign === undefined || exit !== null) child.kill(signal);
      else signalGroup(pid, signal);
    },
    writeLine: (line) => {
      child.stdin?.write(`${line}\n`);
    },
    closeInput: () => {
      child.stdin?.end();
    },
  };
}

/** A program of others may have started more processes. They are in the group of the first one. */
export function signalGroup(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(-pid, signal);
  } catch {
    // It has ended meanwhile.
  }
}

/** Waits for the end of a process, and kills it after graceMs. */
export async function endWithin(child: Child, graceMs: number): Promise<Exit> {
  const timer = setTimeout(() => child.signal('SIGKILL'), graceMs);
  const exit = await child.exited;
  clearTimeout(timer);
  return exit;
}
