// The jobs of a process with planted errors, and its answers.

import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Json } from '../node/contract.ts';
import type { Replacement } from './planting.ts';

export type PlantTrial =
  /** Replays the recorded conversations. */
  | { readonly by: 'scenarios' }
  /**
   * Hunts the seeds 1, 2, … `seeds` until a claim is violated or `cpuSeconds` of processor time are spent. With null
   * only the seeds end the hunt.
   */
  | { readonly by: 'hunt'; readonly seeds: number; readonly cpuSeconds: number | null }
  /** Runs each scene of the conformance suite once. */
  | { readonly by: 'conformance' }
  /** Runs the unit tests that the case names. */
  | { readonly by: 'tests' };

export type PlantCase = {
  readonly replacements: readonly Replacement[];
  /** Options for hunts and scenes, merged into the protocol's defaults. */
  readonly options?: { readonly [name: string]: Json };
  /** This many seeds were hunted before without a finding. */
  readonly huntedSeeds?: number;
  /** The only scenario to replay, without its ending. */
  readonly scenario?: string | undefined;
  /** Files of unit tests, by their paths from the root. */
  readonly tests?: readonly string[];
};

export type PlantJob = {
  readonly protocol: string;
  /** The cases are planted one after the other, each in modules of its own. */
  readonly cases: readonly PlantCase[];
  readonly trials: readonly PlantTrial[];
  /** Ends a case at the first trial that notices the error, and the scenarios at the first one that does. */
  readonly untilNoticed: boolean;
  /**
   * The process ends itself when one case has taken this much CPU time, or one seed where only the seeds end a hunt.
   */
  readonly mostCpuSeconds: number;
};

export type Found = { readonly seed: number; readonly checks: readonly string[]; readonly because: string };

export type PlantAnswer =
  | { readonly by: 'scenarios'; readonly differing: readonly string[] }
  /** `seeds` is the last seed that was tried, `simulatedMs` the virtual time of the seeds that this process tried. */
  | { readonly by: 'hunt'; readonly seeds: number; readonly simulatedMs: number; readonly found: Found | null }
  | { readonly by: 'conformance' | 'tests'; readonly failing: string | null }
  /** The process ended itself. An endless loop counts as noticed. */
  | { readonly by: 'clock' }
  /** The modules could not be loaded, or the text to replace was not there. */
  | { readonly by: 'load'; readonly because: string }
  /** The process ended, for example because it had no memory left. */
  | { readonly by: 'crash'; readonly because: string };

/** One line of the process's output. */
export type PlantLine = { readonly case: number; readonly answer: PlantAnswer | 'done' };

export function noticed(answer: PlantAnswer): boolean {
  switch (answer.by) {
    case 'scenarios':
      return answer.differing.length > 0;
    case 'hunt':
      return answer.found !== null;
    case 'conformance':
    case 'tests':
      return answer.failing !== null;
    default:
      return true;
  }
}

const MEMORY_MIB = 1_024;
/** Signals that come only from outside. */
const FROM_OUTSIDE: ReadonlySet<string> = new Set(['SIGTERM', 'SIGINT', 'SIGHUP']);

/** Returns the first line that holds the name of an error. */
function errorIn(stderr: string): string {
  return /^.*\b(?:Error|FATAL ERROR): .*$/m.exec(stderr)?.[0] ?? stderr.slice(0, 200);
}

type Listener = (number: number, answers: readonly PlantAnswer[]) => void;

/**
 * Runs cases in one process until it ends, and returns how many are done. The case in which the process ends is done
 * too.
 */
function runSome(job: PlantJob, first: number, onCase: Listener): Promise<number> {
  return new Promise((resolve, reject) => {
    const rest: PlantJob = { ...job, cases: job.cases.slice(first) };
    const child = spawn(
      process.execPath,
      [`--max-old-space-size=${MEMORY_MIB}`, join(import.meta.dirname, 'plant.ts')],
      { stdio: ['pipe', 'pipe', 'pipe'] },
    );
    let answers: PlantAnswer[] = [];
    let done = 0;
    let stderr = '';
    const end = () => {
      onCase(first + done, answers);
      answers = [];
      done++;
    };
    createInterface(child.stdout).on('line', (line) => {
      const { answer } = JSON.parse(line) as PlantLine;
      if (answer === 'done') end();
      else answers.push(answer);
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      stderr = (stderr + text).slice(0, 10_000);
    });
    child.on('error', reject);
    child.on('close', (code, signal) => {
      if (signal !== null && FROM_OUTSIDE.has(signal)) {
        reject(new Error(`the process with planted errors was ended by ${signal}: that says nothing about them`));
        return;
      }
      if (done < rest.cases.length) {
        if (answers.at(-1)?.by !== 'clock')
          answers.push({ by: 'crash', because: `${signal ?? code}: ${errorIn(stderr)}` });
        end();
      }
      resolve(done);
    });
    child.stdin.on('error', () => undefined);
    child.stdin.end(JSON.stringify(rest));
  });
}

/** Returns the answers of all cases in order. `onCase` gets those of each case as soon as it is done. */
export async function runPlantJob(
  job: PlantJob,
  onCase: Listener = () => undefined,
): Promise<readonly (readonly PlantAnswer[])[]> {
  const all: (readonly PlantAnswer[])[] = [];
  const listen: Listener = (number, answers) => {
    all[number] = answers;
    onCase(number, answers);
  };
  for (let done = 0; done < job.cases.length;) done += await runSome(job, done, listen);
  return all;
}
