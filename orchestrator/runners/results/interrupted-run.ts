// Completes the results of a run whose lab was killed. Its processes have written their events, so it is kept as a
// partial run, as after Ctrl-C.

import { existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { named, type Registry } from '../../builtins.ts';
import { judge } from '../../judge.ts';
import { mergeEvents, readEvents } from '../run/event-file.ts';
import { WATERMARK_MS } from '../run/live-tail.ts';
import { openSinks } from '../sinks/open.ts';
import { isLab } from '../state/state-folder.ts';
import type { Environment } from './environment.ts';
import { ENVIRONMENT_FIELDS, EVENTS_FILE, readDocument, readPlan } from './read-run.ts';
import { protocolAndWorkload } from './rejudge.ts';

/** After so many events the sinks get their turn. */
const EVENTS_PER_TURN = 20_000;

const loadEventsOf = (folder: string): string => join(folder, 'work/load', EVENTS_FILE);

/** The events of each process; empty: the run ended by itself, or had not begun. */
function eventFilesOf(folder: string): readonly string[] {
  const work = join(folder, 'work');
  if (existsSync(join(folder, 'summary.json')) || !existsSync(work)) return [];
  const files = readdirSync(work).map((name) => join(work, name, EVENTS_FILE));
  const isBegun = (statSync(loadEventsOf(folder), { throwIfNoEntry: false })?.size ?? 0) > 0;
  if (!isBegun) return [];
  const ofMoreGenerators = readdirSync(join(work, 'load')).filter((name) => name.endsWith(`.${EVENTS_FILE}`));
  return [...files.filter((file) => existsSync(file)), ...ofMoreGenerators.map((name) => join(work, 'load', name))];
}

/**
 * The time up to which every process has written its events. A later command could be committed, and its invocation be
 * missing.
 */
function completeUntilMs(folder: string): number {
  let lastMs = 0;
  for (const { atMs } of readEvents(loadEventsOf(folder))) lastMs = atMs;
  return lastMs - WATERMARK_MS;
}

/** Whether the lab of this run is still there. */
export function hasLab(folder: string): boolean {
  const file = join(folder, 'work/lab/pid');
  return existsSync(file) && isLab(Number(readFileSync(file, 'utf8')));
}

export function isInterrupted(folder: string): boolean {
  return eventFilesOf(folder).length > 0;
}

/**
 * Writes the results to the folder, and to the sinks that the run had. Rejects with a LabError when the registry lacks
 * what the run used.
 */
export async function completeInterrupted(
  folder: string,
  registry: Registry,
  warn: (text: string) => void,
): Promise<void> {
  const plan = await readPlan(folder);
  const environment = await readDocument(folder, 'environment.json', ENVIRONMENT_FIELDS, null);
  const { sinks = [] } = environment as Partial<Environment>;
  const judgement = judge(plan, { ...protocolAndWorkload(plan, registry, folder), checks: registry.checks });
  const copies = sinks.map((name) => named(registry.sinks, name, 'sink'));
  const events = mergeEvents(eventFilesOf(folder).map((file) => readEvents(file)));
  // The lab had begun these files.
  for (const begun of [EVENTS_FILE, 'history.ndjson']) rmSync(join(folder, begun), { force: true });
  const sink = await openSinks(copies, plan, folder, warn);
  const untilMs = completeUntilMs(folder);
  let count = 0;
  for (const event of events) {
    if (event.atMs > untilMs) break;
    sink.write(event);
    judgement.observe(event);
    if (++count % EVENTS_PER_TURN === 0) await sleep(0);
  }
  await sink.close(judgement.finish(true));
}
