// A run that goes on, for the boards' tests: the first seconds of a recorded one, sent as live points only.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readEvents } from '../orchestrator/runners/run/event-file.ts';
import { influx } from '../orchestrator/runners/sinks/influx/sink.ts';
import type { FilledRun } from './board-runs.ts';

/** folder: a new one for the run. env: where the sink writes. */
export async function beginAgain(
  { plan, folder: recorded }: FilledRun,
  { folder, env, untilMs }: { readonly folder: string; readonly env: NodeJS.ProcessEnv; readonly untilMs: number },
): Promise<Omit<FilledRun, 'summary' | 'revision'>> {
  // It never ends, so it must lie outside the time of the recorded runs, at which other tests look.
  const startedAtMs = Date.now() - 24 * 3_600_000;
  const startedAt = new Date(startedAtMs).toISOString();
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'environment.json'), JSON.stringify({ startedAt }));
  Object.assign(process.env, env);
  const sink = await influx.open(plan, folder);
  for (const event of readEvents(join(recorded, 'events.ndjson'))) {
    if (event.atMs > untilMs) break;
    sink.live?.(event);
  }
  return {
    run: `${plan.label}-${plan.runner}-${plan.repetition}-${startedAt.replaceAll(/[-:.]/g, '')}`,
    plan,
    folder,
    fromMs: startedAtMs - 1_000,
    toMs: startedAtMs + plan.warmupMs + plan.measureMs + plan.settleMs,
  };
}
