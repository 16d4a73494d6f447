// Several generators that look like one to the lab: this process starts them, passes its input on to each, and speaks
// for all. So they are in its network namespace or container, and no runner has to know of them.

import { spawn } from 'node:child_process';
import { EXIT } from '../../errors.ts';
import { splitLines } from '../lines.ts';
import type { LoadMessage } from './config.ts';

type Progress = Extract<LoadMessage, { type: 'progress' }>;

type Say = (message: LoadMessage) => void;

/** Returns the function that hears each of several speakers. A message is said once all of them have said it. */
export function speakAsOne(size: number, say: Say): (speaker: number, message: LoadMessage) => void {
  const said = new Map<string, number>();
  const latest: Progress[] = [];
  return (speaker, message) => {
    if (message.type === 'progress') latest[speaker] = message;
    const times = (said.get(message.type) ?? 0) + 1;
    said.set(message.type, times);
    if (times % size === 0) say(message.type === 'progress' ? sumOf(message, latest) : message);
  };
}

export function leadTeam(generators: readonly number[], say: Say): void {
  const heard = speakAsOne(generators.length, say);
  process.stdout.on('error', () => undefined);
  process.stdin.setMaxListeners(0);
  for (const index of generators) {
    const argv = [...process.execArgv, ...process.argv.slice(1), String(index)];
    const child = spawn(process.execPath, argv, { stdio: ['pipe', 'pipe', 'inherit'] });
    process.stdin.pipe(child.stdin).on('error', () => undefined);
    splitLines(child.stdout.setEncoding('utf8'), (line) => heard(index, JSON.parse(line) as LoadMessage));
    // The others then see the end of their input.
    child.on('exit', (code) => code === 0 || process.exit(code ?? EXIT.bug));
  }
}

/** All generators play the same mix of clients, so the percentiles of one stand for all. */
function sumOf(one: Progress, all: readonly Progress[]): Progress {
  const sum = (field: 'ok' | 'notOk' | 'outstanding' | 'okPerSecond') => all.reduce((n, each) => n + each[field], 0);
  return {
    ...one,
    ok: sum('ok'),
    notOk: sum('notOk'),
    outstanding: sum('outstanding'),
    okPerSecond: sum('okPerSecond'),
  };
}
