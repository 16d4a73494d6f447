// The report page as a file: made of runs that just ended, or of the folders of earlier ones, and opened in a
// browser.

import { spawn } from 'node:child_process';
import { statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import type { AnyProtocol } from '../../../node/contract.ts';
import { subjectOf } from '../../builtins.ts';
import type { Plan } from '../../kinds.ts';
import { renderPage } from '../../report/page/run-page.ts';
import { RunRecorder, type RunRecord } from '../../report/record/run-record.ts';
import { readWholeRun } from '../../runners/results/manifest.ts';
import { readRunEvents } from '../../runners/results/read-run.ts';
import { withSwap } from '../../runners/swap-file.ts';
import type { Swap } from '../../spool/spool.ts';
import { saveFile } from './output.ts';
import { toStderr } from './terminal.ts';

export const PAGE = 'report.html';

/** A protocol of a plug-in that is not loaded has no closed form on the page. */
export function recorderOf(plan: Plan, protocols: readonly AnyProtocol[], swap?: Swap): RunRecorder {
  const isKnown = plan.system !== undefined || protocols.some(({ name }) => name === plan.protocol);
  return new RunRecorder(plan, isKnown ? subjectOf(plan, { protocols }) : null, swap);
}

/** Rejects with a LabError when the run was changed after it ended. */
export async function readRecord(folder: string, protocols: readonly AnyProtocol[]): Promise<RunRecord> {
  const { plan, summary, environment } = await readWholeRun(folder);
  return withSwap(async (swap) => {
    const recorder = recorderOf(plan, protocols, swap);
    await readRunEvents(folder, (event) => recorder.observe(event), recorder.unread);
    return recorder.finish(summary, environment);
  });
}

/** Returns the path. */
export function writePage(path: string, records: readonly RunRecord[]): string {
  saveFile(path, renderPage(records));
  return path;
}

/** Opens the page with the program that the desktop has for it, or says that there is none. */
export function openPage(path: string): void {
  const opener = process.platform === 'darwin' ? 'open' : 'xdg-open';
  const found = (process.env['PATH'] ?? '')
    .split(delimiter)
    .some((folder) => folder !== '' && statSync(join(folder, opener), { throwIfNoEntry: false })?.isFile() === true);
  if (!found) {
    toStderr(`there is no ${opener} here: open the page in a browser\n`);
    return;
  }
  const child = spawn(opener, [path], { stdio: 'ignore', detached: true });
  child.on('error', () => undefined);
  child.unref();
}

/** Sorts runs by the time at which they began, which their names do not tell. */
export function inOrder(runs: readonly string[]): readonly string[] {
  return runs
    .map((run) => ({ run, madeMs: statSync(join(run, 'plan.json')).mtimeMs }))
    .sort((a, b) => a.madeMs - b.madeMs)
    .map(({ run }) => run);
}
