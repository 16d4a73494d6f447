// Lets a protocol report that one of its options, and not the network, holds commands back. The lab then names the
// option next to the results.

import type { Env } from '../contract.ts';

/** The name of the trace event; its detail is the name of the option. */
export const LIMIT_TRACE = 'limit';
export const LIMIT_INTERVAL_MS = 1000;

/** Outside the machines, so that the explorer does not take a report for a change of state. */
const reportedAtMs = new WeakMap<object, Map<string, number>>();

/**
 * Call it whenever the limit delays a commit, but not for a follower that is down or that no quorum waits for. It
 * traces each option at most once a second.
 */
export function reportLimit(env: Pick<Env<never, never, never>, 'now' | 'trace'>, option: string): void {
  const times = reportedAtMs.get(env) ?? new Map<string, number>();
  const nowMs = env.now();
  if (nowMs < (times.get(option) ?? -Infinity) + LIMIT_INTERVAL_MS) return;
  reportedAtMs.set(env, times.set(option, nowMs));
  env.trace(LIMIT_TRACE, option);
}
