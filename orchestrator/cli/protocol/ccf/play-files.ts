// `lab protocol ccf scenario`: plays files one after the other, and tells the first line of each that does not hold.

import { EXIT } from '../../../errors.ts';
import { visible } from '../../../format/text.ts';
import { printJson } from '../../shared/output.ts';
import { toStdout } from '../../shared/terminal.ts';
import { textOfFile } from '../../shared/text-file.ts';
import type { PlayedFile } from '../protocol-documents.ts';
import { playScenario, ScenarioError } from './scenario.ts';

export type ScenarioFlags = {
  readonly preVote: boolean;
  readonly leaderStickiness: boolean;
  readonly print: boolean;
  readonly json: boolean;
};

/**
 * Returns the exit code: `badInput` when a file has a command that cannot be, `claimViolated` when one does not hold.
 */
export function playFiles(files: readonly string[], { preVote, leaderStickiness, print, json }: ScenarioFlags): number {
  let hasMistake = false;
  const played = files.map((file): PlayedFile => {
    const text = textOfFile(file, 'bad-result', 'a scenario of CCF', 'give a shorter one');
    try {
      const { commands, printed } = playScenario(text, preVote, leaderStickiness);
      if (print && !json) toStdout(printed.map((line) => `  ${visible(line)}\n`).join(''));
      if (!json) toStdout(`ok      ${visible(file)} (${commands} commands)\n`);
      return { file, ok: true, commands };
    } catch (error) {
      if (!(error instanceof ScenarioError)) throw error;
      hasMistake ||= error.isMistake;
      if (!json) toStdout(`FAILED  ${visible(file)}:${error.line}: ${visible(error.message)}\n`);
      return { file, ok: false, line: error.line, because: error.message };
    }
  });
  if (json) printJson<'protocol ccf scenario'>({ files: played });
  if (hasMistake) return EXIT.badInput;
  return played.every(({ ok }) => ok) ? EXIT.ok : EXIT.claimViolated;
}
