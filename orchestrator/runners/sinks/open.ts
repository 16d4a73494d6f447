// Opens the sinks of a run. The files must not fail. Any other sink that fails is left out from then on, with a
// warning, since it only holds a copy.

import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { LabError } from '../../errors.ts';
import type { LabEvent, OpenSink, Plan, Sink, Summary } from '../../kinds.ts';
import { readEvents } from '../run/event-file.ts';
import { files } from './files.ts';

type OpenSinks = {
  readonly write: (event: LabEvent) => void;
  /** undefined: no sink takes events while the run goes on. */
  readonly live: ((event: LabEvent) => void) | undefined;
  readonly close: (summary: Summary) => Promise<void>;
  /** Those of the sinks that did not fail. To be called after close(). */
  readonly views: () => readonly View[];
};
/** A line that says where a sink shows a run. */
export type View = { readonly sink: string; readonly line: string };

/** begun: is given a line for each sink that follows the run somewhere, once it has begun. */
export async function openSinks(
  copies: readonly Sink[],
  plan: Plan,
  folder: string,
  warn: (text: string) => void,
  begun: (view: string) => void = () => undefined,
): Promise<OpenSinks> {
  const kept = await files.open(plan, folder);
  const others = await openCopies(copies, plan, folder, warn, begun);
  return {
    ...others,
    write(event) {
      kept.write(event);
      others.write(event);
    },
    async close(summary) {
      await kept.close(summary);
      await others.close(summary);
    },
  };
}

/** Events between two waits for a sink that is behind. */
const EVENTS_PER_WAIT = 5_000;

/** Gives the sinks a run that has ended, from its folder. Returns where they show it. */
export async function copyRun(
  copies: readonly Sink[],
  summary: Summary,
  folder: string,
  warn: (text: string) => void,
): Promise<readonly View[]> {
  if (copies.length === 0) return [];
  const sinks = await openCopies(copies, summary.plan, folder, warn, () => undefined);
  let count = 0;
  for (const event of readEvents(join(folder, 'events.ndjson'))) {
    sinks.write(event);
    if (++count % EVENTS_PER_WAIT === 0) await sinks.ready();
  }
  await sinks.close(summary);
  return sinks.views();
}

async function openCopies(
  copies: readonly Sink[],
  plan: Plan,
  folder: string,
  warn: (text: string) => void,
  begun: (view: string) => void,
): Promise<OpenSinks & { readonly ready: () => Promise<void> }> {
  const open = new Map<string, OpenSink>();
  const failed = (name: string, error: unknown): void => {
    open.delete(name);
    const message = error instanceof Error ? error.message : String(error);
    warn(
      `warning: the sink ${name} is left out: ` +
        `${message.split('\n')[0] ?? ''}${error instanceof LabError ? ` (${error.hint})` : ''}`,
    );
  };
  const all = (act: (copy: OpenSink, name: string) => void): void => {
    for (const [name, copy] of open) {
      try {
        act(copy, name);
      } catch (error) {
        failed(name, error);
      }
    }
  };
  for (const sink of copies) {
    await sink.open(plan, folder).then(
      (opened) => open.set(sink.name, opened),
      (error: unknown) => failed(sink.name, error),
    );
  }
  const viewsBy = (member: 'view' | 'viewLive'): readonly View[] => {
    const views: View[] = [];
    all((copy, name) => {
      const view = copy[member]?.();
      if (view !== undefined) views.push({ sink: name, line: `${name}: ${plan.label} on ${plan.runner}: ${view}` });
    });
    return views;
  };
  let isBegun = false;
  const live = (event: LabEvent): void => {
    all((copy) => copy.live?.(event));
    if (isBegun) return;
    isBegun = true;
    for (const { line } of viewsBy('viewLive')) begun(line);
  };
  return {
    write(event) {
      all((copy) => copy.write(event));
    },
    live: [...open.values()].some((copy) => copy.live !== undefined) ? live : undefined,
    async close(summary) {
      for (const [name, copy] of open) await copy.close(summary).catch((error: unknown) => failed(name, error));
    },
    async ready() {
      await nextTurn();
      for (const [name, copy] of open) await copy.ready?.().catch((error: unknown) => failed(name, error));
    },
    views: () => viewsBy('view'),
  };
}

/** The lines for the runs of one command: of several runs, one for each sink that compares them. */
export function linesOf(views: readonly View[], compared: readonly View[]): readonly string[] {
  const several = (sink: string) => views.filter((view) => view.sink === sink).length > 1;
  const instead = compared.filter(({ sink }) => several(sink));
  return [...views.filter(({ sink }) => !instead.some((view) => view.sink === sink)), ...instead].map(
    ({ line }) => line,
  );
}

/** Where the sinks compare the runs of an experiment that began since this Unix time. */
export function comparedBy(sinks: readonly Sink[], experiment: string, sinceMs: number): readonly View[] {
  return sinks.flatMap((sink) => {
    try {
      const view = sink.viewAll?.(experiment, sinceMs);
      return view === undefined ? [] : [{ sink: sink.name, line: `${sink.name}: all runs: ${view}` }];
    } catch {
      // Wrong settings are reported when the sink is opened. Until then each run has a line of its own.
      return [];
    }
  });
}
