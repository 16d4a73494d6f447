// Ends a simulated run before its memory is used up: early, where the commands that are coming cannot fit, and
// otherwise while enough is left to write what was recorded. A closed loop in the simulator is as quick as its network,
// so the experiment does not tell how many commands it makes.

import { LabError } from '../errors.ts';
import type { Plan } from '../kinds.ts';

/** Of the heap of this process. */
export type Memory = { readonly usedBytes: number; readonly limitBytes: number };

/** What a command takes when the run is judged. The rest of what is remembered of it lies in the swap. */
const LEAST_BYTES = 100;
/** So many commands tell how quick a closed loop is. */
const ENOUGH = 10_000;
/** Judging and writing take the rest. */
const MOST_USED = 0.75;

/** commands: invoked until nowMs. Throws a LabError when the run cannot end well. */
export function checkRoom(plan: Plan, commands: number, nowMs: number, { usedBytes, limitBytes }: Memory): void {
  const coming = comingOf(plan, commands, nowMs);
  const most = limitBytes / LEAST_BYTES;
  if (coming > most)
    throw lacking(
      `${plan.label} on sim: about ${inWords(coming)} commands are coming, and memory has room for ${inWords(most)}`,
      plan,
    );
  if (usedBytes > MOST_USED * limitBytes)
    throw lacking(
      `${plan.label} on sim: memory is used up after ${inWords(commands)} commands, ` +
        `at ${(nowMs / 1000).toFixed(1)} s of the run; what was recorded until then is kept`,
      plan,
    );
}

/** How many commands the whole run will have; 0: it is too early to tell. */
function comingOf({ load, warmupMs, measureMs }: Plan, commands: number, nowMs: number): number {
  const lengthMs = warmupMs + measureMs;
  if (load.ratePerSecond !== null) return (load.ratePerSecond * lengthMs) / 1000;
  // All connections ask at once in the beginning, which says nothing about the time that an answer takes.
  const answered = commands - load.clients.reduce((sum, { count }) => sum + count, 0);
  return answered < ENOUGH ? 0 : (answered / nowMs) * lengthMs;
}

function inWords(count: number): string {
  return Number(count.toPrecision(2)).toLocaleString('en-US');
}

function lacking(what: string, { load }: Plan): LabError {
  const less = load.ratePerSecond === null ? 'fewer load.connections' : 'a lower load.rate';
  return new LabError(
    'machine-lacks',
    what,
    `take ${less} or a shorter run.measure, or allow more memory, such as by NODE_OPTIONS=--max-old-space-size=16000`,
  );
}
