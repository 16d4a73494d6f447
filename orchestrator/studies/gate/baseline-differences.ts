// How a measurement of the gate differs from its baseline.

import type { Json } from '../../../node/contract.ts';
import { canonicalJson } from '../../../node/kit/hash.ts';
import { isFields } from '../../../node/kit/shape.ts';
import type { Baseline, Measurement } from './baseline.ts';
import type { Value } from './figures.ts';
import type { Subject } from './verdict.ts';

/** The values of each figure for the seeds that both have. A figure that is no longer measured has none. */
export function subjectsOf(baseline: Baseline | null, measurement: Measurement): readonly Subject[] {
  if (baseline === null) return [];
  const { experiment, seeds, protocols } = measurement;
  const common = seeds.filter((seed) => baseline.seeds.includes(seed));
  const over = (values: readonly Value[] | undefined, from: readonly string[]) =>
    common.map((seed) => values?.[from.indexOf(seed)] ?? null);
  return Object.entries(protocols).flatMap(([label, { figures }]) =>
    Object.entries(baseline.protocols[label]?.figures ?? {}).map(([figure, values]) => ({
      experiment,
      label,
      figure,
      before: over(values, baseline.seeds),
      now: over(figures[figure], seeds),
    })),
  );
}

/** The options that the others lack, or have with another value. */
function differing(options: Json, others: Json): string {
  if (!isFields(options) || !isFields(others)) return canonicalJson(options);
  const differs = ([name, value = null]: [string, Json | undefined]) =>
    !Object.hasOwn(others, name) || canonicalJson(value) !== canonicalJson(others[name] ?? null);
  return canonicalJson(Object.fromEntries(Object.entries(options).filter(differs)));
}

/** Differences other than those of figures: versions, options, and what only one side has. */
export function remarksOn(baseline: Baseline | null, measurement: Measurement): readonly string[] {
  if (baseline === null) return [];
  const remarks: string[] = [];
  const added = new Set<string>();
  const { experiment, lab, node, protocols } = measurement;
  if (baseline.lab !== lab)
    remarks.push(`${experiment}: the baseline is of version ${baseline.lab} of the lab, this is ${lab}`);
  if (baseline.node !== node)
    remarks.push(`${experiment}: the baseline was measured on Node ${baseline.node}, this is ${node}`);
  for (const [label, { protocol, options, figures }] of Object.entries(protocols)) {
    const before = baseline.protocols[label];
    if (before === undefined) {
      remarks.push(`${experiment} ${label}: not in the baseline`);
      continue;
    }
    const known = Object.keys(before.figures);
    for (const name of Object.keys(figures)) if (!known.includes(name)) added.add(name);
    remarks.push(
      ...known
        .filter((name) => !Object.hasOwn(figures, name))
        .map((name) => `${experiment} ${label}: the figure ${name} of the baseline is no longer measured`),
    );
    if (before.protocol !== protocol || canonicalJson(before.options) !== canonicalJson(options)) {
      const [were, are] = [differing(before.options, options), differing(options, before.options)];
      remarks.push(
        `${experiment} ${label}: ${were === '{}' ? `new options ${are}` : `the options were ${were} and are ${are}`}`,
      );
    }
  }
  if (added.size > 0) remarks.push(`${experiment}: new figures, not compared until --update: ${[...added].join(', ')}`);
  for (const label of Object.keys(baseline.protocols))
    if (!Object.hasOwn(protocols, label)) remarks.push(`${experiment} ${label}: in the baseline, but no longer run`);
  return remarks;
}
