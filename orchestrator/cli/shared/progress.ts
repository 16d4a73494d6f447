// Shows the progress of runs, as a live list in a terminal, and elsewhere as lines on stderr, since stdout is for
// results.

import { Listr } from 'listr2';
import { visible } from '../../format/text.ts';
import { showNoticesBy } from './notice.ts';
import { toStderr } from './terminal.ts';

export type Report = (text: string, share: number) => void;
export type Step = { readonly title: string; readonly run: (report: Report) => Promise<void> };

const LINE_EACH_MS = 10_000;
const BRIEF_LINE_EACH_MS = 30_000;

/** brief: a step that ends within half a minute prints no line. */
export async function showProgress(steps: readonly Step[], live: boolean, brief = false): Promise<void> {
  if (live) await showLive(steps);
  else for (const step of steps) await step.run(printLines(step.title, brief));
}

function percent(share: number): string {
  return `${Math.floor(Math.min(1, Math.max(0, share)) * 100)} %`;
}

async function showLive(steps: readonly Step[]): Promise<void> {
  const tasks = steps.map((step) => ({
    title: visible(step.title),
    task: (_context: unknown, task: { title: string; output: string }) => {
      showNoticesBy((text) => {
        task.title = visible(`${step.title}: ${text}`, '\n');
      });
      return step.run((text, share) => {
        task.output = visible(`${percent(share)} ${text}`);
      });
    },
  }));
  // The lab handles signals itself, and what a command prints at the end stands alone.
  await new Listr(tasks, {
    concurrent: false,
    exitOnError: true,
    registerSignalListeners: false,
    rendererOptions: { clearOutput: true },
  })
    .run()
    .finally(() => showNoticesBy(null));
}

/** Prints a line when a phase begins, which is named before the colon, and then now and then. */
function printLines(title: string, brief: boolean): Report {
  let lastMs = performance.now();
  let lastPhase = '';
  return (text, share) => {
    const [phase = ''] = text.split(':');
    if ((brief || phase === lastPhase) && performance.now() - lastMs < (brief ? BRIEF_LINE_EACH_MS : LINE_EACH_MS))
      return;
    [lastMs, lastPhase] = [performance.now(), phase];
    toStderr(`${title} … ${percent(share)} (${text})\n`);
  };
}
