// Worker processes that answer jobs, one at a time. A job is a line of JSON on stdin, and its answer a line on
// stdout.

import { availableParallelism, totalmem } from 'node:os';
import { LabError } from '../../errors.ts';
import { type Child, startChild } from './children.ts';

/** Memory for one process. A hunt takes up to 250 MB, and half of the memory is left to others. */
const PROCESS_BYTES = 512 * 2 ** 20;

/** The memory of the machine, or of the container. */
export function memoryBytes(): number {
  return Math.min(totalmem(), process.constrainedMemory() || Infinity);
}

export type Worker<Job, Answer> = { readonly child: Child; readonly ask: (job: Job) => Promise<Answer> };

/** The number of processes for this many jobs: one on each core, if there is enough memory. */
export function processesFor(jobs: number, cores = availableParallelism(), memory = memoryBytes()): number {
  return Math.min(jobs, cores, Math.max(1, Math.floor(memory / PROCESS_BYTES)));
}

/** name: for error messages. */
export function startWorker<Job, Answer>(name: string, module: string, argv: readonly string[]): Worker<Job, Answer> {
  let waiting: { readonly resolve: (answer: Answer) => void; readonly reject: (error: Error) => void } | null = null;
  const child = startChild(name, module, argv, {
    onLine: (line) => {
      const asked = waiting;
      waiting = null;
      asked?.resolve(JSON.parse(line) as Answer);
    },
  });
  const ended = child.exited.then(({ code, signal }) =>
    signal === null
      ? new Error(`${name} ended (${code}): ${child.lastError()}`)
      : // The lab itself ends none that works.
        new LabError(
          'machine-lacks',
          `${name} was ended from outside (${signal})`,
          'the kernel does so where memory runs out: end what else needs it on this machine',
        ),
  );
  void ended.then((error) => waiting?.reject(error));
  return {
    child,
    ask: (job) =>
      new Promise((resolve, reject) => {
        waiting = { resolve, reject };
        if (child.exit === null) child.writeLine(JSON.stringify(job));
        else void ended.then(reject);
      }),
  };
}
