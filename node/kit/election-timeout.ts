// The range of a randomized timeout after which a node campaigns.

import type { Facts } from '../contract.ts';
import { largestRoundTripMs } from './latency.ts';
import type { Problems } from './problems.ts';

type Range = readonly [number, number];

/** The range that the paper of Raft recommends (§9.3). */
export const DEFAULT_TIMEOUT_MS: Range = [150, 300];
/** Round trips in the shortest timeout. An election takes two; the rest leaves room for lost heartbeats. */
const ROUND_TRIPS = 5;

function isRange(value: unknown): value is Range {
  return (
    Array.isArray(value) && value.length === 2 && value.every(Number.isFinite) && value[0] >= 1 && value[1] > value[0]
  );
}

/**
 * `given` is a range, or 'auto': the experiment's failure detection time, or else the shortest that suits the network.
 */
export function resolveTimeoutMs(option: string, given: unknown, facts: Facts, problems: Problems): Range {
  const roundTripMs = largestRoundTripMs(facts) + facts.fsyncMs;
  const leastMs = Math.ceil(ROUND_TRIPS * roundTripMs);
  const automatic = leastMs <= DEFAULT_TIMEOUT_MS[0] ? DEFAULT_TIMEOUT_MS : ([leastMs, 2 * leastMs] as const);
  const sharedMs = facts.failureDetectionMs ?? null;
  const range = given !== 'auto' ? given : sharedMs === null ? automatic : [sharedMs, 2 * sharedMs];
  if (!isRange(range)) {
    problems.wrong(option, 'auto or a rising range of milliseconds such as [150, 300]', given);
    return automatic;
  }
  if (range[0] < leastMs)
    problems.warn(
      option,
      `${range[0]} ms is less than ${ROUND_TRIPS} of the largest round trips (${roundTripMs} ms with a durable ` +
        `write): expect elections without a failure; auto takes [${automatic.join(', ')}]`,
    );
  return range;
}
