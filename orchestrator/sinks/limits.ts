// The limits of `expect:`, so that boards can draw them as lines and say which ones were kept.

import type { Plan, Summary } from '../kinds.ts';
import { missedThresholds } from '../metrics/thresholds.ts';
import { type Emit, nsOf } from './points.ts';

/** summary: null while the run goes on. */
export function writeLimits(plan: Plan, summary: Summary | null, emit: Emit): void {
  const endMs = plan.warmupMs + plan.measureMs + plan.settleMs;
  for (const { metric: figure, orNone, ...sides } of plan.thresholds) {
    const kind = orNone === undefined ? { metric: figure } : { metric: figure, orNone };
    for (const side of ['below', 'above'] as const) {
      const limit = sides[side];
      if (limit === undefined) continue;
      const isMissed = missedThresholds([{ ...kind, [side]: limit }], summary?.metrics ?? {}).length > 0;
      const outcome =
        summary === null ? {} : { measured: summary.metrics[figure]?.value, verdict: isMissed ? 'failed' : 'passed' };
      for (const atMs of [0, endMs]) emit('limit', { figure, side }, nsOf(atMs), { limit, ...outcome });
    }
  }
}
