// Labs as a user starts them on the near machine of a FarMachine.

import { spawn } from 'node:child_process';
import { globSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LabEvent, Summary } from '../orchestrator/kinds.ts';
import { type FarMachine, until } from './far-machine.ts';
import { ROOT } from './tree.ts';

type NearMachine = Pick<FarMachine, 'near' | 'home' | 'path'>;
type Ended = { readonly status: number | null; readonly stdout: string; readonly stderr: string };
export type FarLab = {
  readonly ended: Promise<Ended>;
  says(text: string): Promise<void>;
  /** Goes to its whole group of processes, as Ctrl-C does. */
  signal(signal: NodeJS.Signals): void;
};

export class FarLabs {
  readonly #machine: NearMachine;
  readonly #started: FarLab[] = [];

  constructor(machine: NearMachine) {
    this.#machine = machine;
  }

  /** words: separated by spaces. root: the checkout. */
  start(variables: NodeJS.ProcessEnv, words: string, root = ROOT): FarLab {
    const { near, home, path } = this.#machine;
    mkdirSync(join(home, 'docker'), { recursive: true });
    const [program = '', ...argv] = [...near, join(root, 'lab'), ...words.split(' ')];
    const env = { PATH: path, HOME: home, XDG_RUNTIME_DIR: home, DOCKER_CONFIG: join(home, 'docker'), ...variables };
    const child = spawn(program, argv, { cwd: home, env, detached: true });
    const said = { stdout: '', stderr: '' };
    for (const name of ['stdout', 'stderr'] as const)
      child[name].setEncoding('utf8').on('data', (text: string) => {
        said[name] += text;
      });
    const runs = () => child.exitCode === null && child.signalCode === null;
    const lab: FarLab = {
      ended: new Promise((resolve) => child.once('close', (status) => resolve({ status, ...said }))),
      says: async (text) => {
        await until(
          () => `${text} in ${said.stderr}`,
          () => !runs() || (said.stdout + said.stderr).includes(text),
        );
        if (!runs()) throw new Error(`the lab has ended: ${said.stderr}`);
      },
      signal: (signal) => void (runs() && child.pid !== undefined && process.kill(-child.pid, signal)),
    };
    this.#started.push(lab);
    return lab;
  }

  run(...how: Parameters<FarLabs['start']>): Promise<Ended> {
    return this.start(...how).ended;
  }

  /** Reads the only run below this folder of --out. */
  resultOf(out: string) {
    const [folder = ''] = globSync(join(this.#machine.home, out, '*/*-docker-1'));
    const read = (name: string) => readFileSync(join(folder, name), 'utf8');
    const events = read('events.ndjson')
      .split('\n')
      .filter(Boolean)
      .map((line) => JSON.parse(line) as LabEvent);
    return { folder, read, events, summary: JSON.parse(read('summary.json')) as Summary };
  }

  close(): void {
    for (const lab of this.#started) lab.signal('SIGKILL');
  }
}
