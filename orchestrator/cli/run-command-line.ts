// Runs one command line of the lab, and prints what goes wrong. Tests call it in their own process.

import { EXIT } from '../errors.ts';
import { closeAll } from '../runners/at-end.ts';
import { createProgram } from './program.ts';
import { runWords } from './shared/command-line.ts';
import { reportFailure } from './shared/failure.ts';

/** Returns the exit code. */
export async function runCommandLine(argv: readonly string[], stop: { readonly requested: boolean }): Promise<number> {
  let code: number = EXIT.ok;
  const program = createProgram({
    stop,
    exit: (given) => {
      code = given;
    },
  });
  try {
    await runWords(program, argv);
    return code;
  } catch (error) {
    return reportFailure(error);
  } finally {
    await closeAll();
  }
}
