// Phases divide the measure window, and each has figures of its own. They are spelled out as the length of the window
// and as ordinary faults, so nothing else has to know of them.

import { z } from 'zod';
import type { Fault, Plan } from '../kinds.ts';
import { duration, positiveDuration, shown } from '../units.ts';
import { type ExperimentDocument, fail, failWith } from './document.ts';
import { explain, section } from './sections.ts';

export const phasesSchema = z
  .array(
    section({
      name: z.string().min(1).max(40),
      for: positiveDuration,
      faults: z
        .array(z.looseObject({ at: duration.default(0) }))
        .max(100)
        .default([]),
      /** Time to recover after it, which belongs to no phase. */
      rest: duration.default(0),
    }),
  )
  .max(20);
type Phases = z.output<typeof phasesSchema>;

const given = z.object({
  phases: phasesSchema,
  faults: z.array(z.unknown()).default([]),
  run: z.object({ measure: duration.optional() }).default({}),
});

const lengthOf = (phases: Phases) => phases.reduce((sum, phase) => sum + phase.for + phase.rest, 0);

export function windowsOf(phases: Phases, warmupMs: number): NonNullable<Plan['phases']> {
  return phases.map(({ name, for: forMs }, index) => {
    const fromMs = warmupMs + lengthOf(phases.slice(0, index));
    return { name, fromMs, toMs: fromMs + forMs };
  });
}

/** A fault begins exactly with its phase and ends with it, unless it has `at` or `for`. */
export function withPhases(document: ExperimentDocument, known: readonly Fault[]): ExperimentDocument {
  if ((document.data as { readonly phases?: unknown } | null)?.phases === undefined) return document;
  const parsed = given.safeParse(document.data, { error: (issue) => explain(issue) });
  if (!parsed.success) failWith(document, parsed.error, (path) => path);
  const { phases, faults, run } = parsed.data;
  if (phases.length === 0) return document;
  const measureMs = lengthOf(phases);
  if ((run.measure ?? measureMs) !== measureMs)
    fail(document, ['run', 'measure'], `the phases take ${measureMs / 1000}s`, 'leave run.measure out');
  const added = windowsOf(phases, 0).flatMap(({ name, fromMs, toMs }, index) => {
    if (phases.findIndex((phase) => phase.name === name) < index)
      fail(document, ['phases', index, 'name'], `a second phase ${shown(name)}`, 'give each a name of its own');
    return (phases[index]?.faults ?? []).map(({ at, ...fault }, place) => {
      const path = ['phases', index, 'faults', place];
      if (fromMs + at >= toMs) fail(document, [...path, 'at'], 'its phase is over then', 'count from its begin');
      const params = known.find((each) => each.name in fault)?.params;
      const end = params instanceof z.ZodObject && 'for' in params.shape ? { for: `${toMs - fromMs - at}ms` } : {};
      return { entry: { ...end, ...fault, at: `${fromMs + at}ms`, phase: 'fixed' }, origin: document.where(path) };
    });
  });
  const all = [...faults.map((entry, index) => ({ entry, origin: document.where(['faults', index]) })), ...added];
  const origin = document.where(['phases']);
  let spelled = document.with(['run', 'measure'], `${measureMs}ms`, origin).with(['faults'], all, origin);
  for (const [index, each] of all.entries()) spelled = spelled.with(['faults', index], each.entry, each.origin);
  return spelled;
}
