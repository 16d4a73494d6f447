// One life of a container as a Child, like a process of this machine. SIGSTOP and SIGCONT pause and wake all processes
// of the container at once. Signals and lines reach the daemon in the order in which they were sent.

import { PassThrough } from 'node:stream';
import { LabError } from '../../errors.ts';
import { splitLines } from '../lines.ts';
import { type Child, type Exit, signalGroup } from '../processes/children.ts';
import type { Engine } from './engine.ts';
import type { ContainerLife } from './specs.ts';
import type { Heard } from './streams.ts';

export type ChildContainer = {
  readonly id: string;
  readonly name: string;
  readonly memoryBytes: number;
  /** This process may signal those of the container, which is much quicker than asking the daemon. */
  readonly isInReach?: boolean | undefined;
};
export type ChildPorts = {
  /** Gets each line of its stdout. */
  readonly onLine?: ((line: string) => void) | undefined;
  /** Gets all that it prints, and why it ended or could not start. */
  readonly onOutput?: ((part: Buffer) => void) | undefined;
  /** Called when the container runs, and when it has ended. */
  readonly began?: (pid: number) => void;
  readonly ended?: () => void;
  /** Called when the daemon cannot start or signal the container, or is gone. */
  readonly failed: (error: unknown) => void;
};

const STDERR_KEPT_CHARS = 4_096;
const KILLED = 137;
const BYTES_PER_MIB = 1 << 20;

/** What a container prints, and what is to be said of its end. */
function openOutput({ onLine, onOutput }: Pick<ChildPorts, 'onLine' | 'onOutput'>) {
  let stderr = '';
  const stdout = new PassThrough();
  if (onLine === undefined) stdout.resume();
  else splitLines(stdout.setEncoding('utf8'), onLine);
  const heard: Heard = {
    stdout: (bytes) => {
      stdout.write(bytes);
      onOutput?.(bytes);
    },
    stderr: (bytes) => {
      stderr = (stderr + bytes.toString('utf8')).slice(-STDERR_KEPT_CHARS);
      onOutput?.(bytes);
    },
  };
  return {
    heard,
    explain: (why: string) => {
      stderr += `\n${why}`;
      onOutput?.(Buffer.from(`${why}\n`));
    },
    lastError: () => stderr.trimEnd().split('\n').at(-1) ?? '',
  };
}

/** Starts the container at once. */
export function startContainer(
  engine: Engine,
  { id, name, memoryBytes, isInReach }: ChildContainer,
  { onLine, onOutput, began, ended, failed }: ChildPorts,
): Child {
  const { heard, explain, lastError } = openOutput({ onLine, onOutput });
  let exit: Exit | null = null;
  let pid = 0;
  const starting = engine.start(id, name, heard);
  const live = async (): Promise<Exit> => {
    const life = await starting;
    pid = life.pid;
    began?.(pid);
    const { code, outOfMemory } = await life.ended;
    if (outOfMemory) explain(`its memory of ${memoryBytes / BYTES_PER_MIB} MiB was not enough`);
    return code === KILLED ? { code: null, signal: 'SIGKILL' } : { code, signal: null };
  };
  const exited = live()
    .catch((error: unknown): Exit => {
      explain(error instanceof Error ? error.message : String(error));
      failed(error);
      return { code: 1, signal: null };
    })
    .then(async (found) => {
      exit = found;
      // A signal that is still on its way to the daemon would otherwise hit the next life.
      await asked;
      ended?.();
      return found;
    });
  let asked: Promise<unknown> = starting.catch(() => undefined);
  const then = (act: (life: ContainerLife) => unknown) => {
    asked = asked
      .then(async () => {
        const life = await starting;
        if (exit === null) await act(life);
      })
      .catch((error: unknown) => {
        // A container that could not start was reported already.
        if (error instanceof LabError && exit === null) failed(error);
      });
  };
  return {
    name,
    exited,
    get pid() {
      return pid;
    },
    get exit() {
      return exit;
    },
    lastError,
    signal: (signal) => {
      if (isInReach !== true) then(() => signalByDaemon(engine, id, signal));
      else if (pid > 0 && exit === null) signalGroup(pid, signal);
      else then((life) => life.pid > 0 && signalGroup(life.pid, signal));
    },
    writeLine: (line) => then((life) => life.write(`${line}\n`)),
    closeInput: () => then((life) => life.closeInput()),
  };
}

function signalByDaemon(engine: Engine, id: string, signal: NodeJS.Signals): Promise<void> {
  return signal === 'SIGSTOP' ? engine.pause(id) : signal === 'SIGCONT' ? engine.unpause(id) : engine.kill(id, signal);
}
