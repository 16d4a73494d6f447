// A program that agents run on one or more machines, as one Child. Its output comes with what the agents tell.

import { EXIT } from '../../errors.ts';
import type { LoadConfig } from '../load/config.ts';
import type { Child, Exit } from '../processes/children.ts';
import type { Machine } from './machine.ts';
import type { Program } from './protocol.ts';

type Place = { readonly machine: Machine; readonly config: LoadConfig | null };

/** It has ended when all its copies have. When one ends, the others are told to. */
export function farProgram(program: Program, places: readonly Place[]): Child {
  let first: (Exit & { readonly lastError: string }) | null = null;
  let exit: Exit | null = null;
  // A machine that is lost ends the run by itself.
  const tell = (line: string | null) => {
    for (const { machine } of places) void machine.askPart('tellProgram', { program, line }).catch(() => undefined);
  };
  const ends = places.map(async ({ machine, config }) => {
    const ended = await machine.askPart('runProgram', config).then(
      (found) => ({ ...found, lastError: `${machine.name}: ${found.lastError}` }),
      (error: Error) => ({ code: EXIT.machineLacks, signal: null, lastError: error.message }),
    );
    first ??= ended;
    tell(null);
  });
  return {
    name: program,
    pid: 0,
    exited: Promise.all(ends).then(() => (exit = { code: first?.code ?? null, signal: first?.signal ?? null })),
    get exit() {
      return exit;
    },
    lastError: () => first?.lastError ?? '',
    signal: () => {
      for (const { machine } of places) void machine.askPart('killProgram', program).catch(() => undefined);
    },
    writeLine: tell,
    closeInput: () => tell(null),
  };
}
