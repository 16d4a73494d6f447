// Option sets that `lab advise` tries for a network, and the parameters of an election after a crash.

import type { Advice, Election, Facts } from '../../contract.ts';
import { majorityOf } from '../../kit/quorum.ts';
import { DEFAULTS, type Options, resolve, settledOptions } from './options.ts';

/** Heartbeats in the shortest timeout. */
const HEARTBEATS = 3;

/** Defined only for a stable leader with quorums by number: the other forms replace a leader in other ways. */
export function election(options: Options, { members }: Facts): Election | null {
  const { leader, timeoutMs, q1, grid, allAboard } = settledOptions(options);
  if (leader.mode !== 'stable' || grid !== null || allAboard) return null;
  return {
    timeoutMs,
    heartbeatMs: timeoutMs[0] / HEARTBEATS,
    preVote: false,
    ballots: true,
    votes: q1 === 'auto' ? majorityOf(members.length) : q1,
  };
}

/** Offers all quorum sizes that leave both phases possible while `tolerate` acceptors are down. */
export function advice(facts: Facts, tolerate: number): readonly Advice<Options>[] {
  const count = facts.members.length;
  const majority = majorityOf(count);
  const sizes = Array.from({ length: majority }, (_, index) => index + 1).filter(
    (q2) => count + 1 - q2 <= count - tolerate && q2 <= count - tolerate,
  );
  const { timeoutMs } = resolve(DEFAULTS, facts).options;
  const least = timeoutMs === 'auto' ? 0 : timeoutMs[0];
  return sizes.flatMap((q2) => {
    const q1 = count + 1 - q2;
    const quorums = q2 === majority ? 'majorities' : `phase 2 with ${q2} of ${count}, phase 1 with ${q1}`;
    return (['proposer', 'broadcast'] as const).flatMap((learners) =>
      ([2, 1.5] as const).map((width) => ({
        options: {
          ...(q2 === majority && 2 * majority === count + 1 ? {} : { q1, q2 }),
          ...(learners === 'proposer' ? {} : { learners }),
          ...(width === 2 ? {} : { timeoutMs: [least, Math.ceil(width * least)] as const }),
        },
        because:
          quorums +
          (learners === 'broadcast' ? ', acceptors answer every node' : '') +
          (width === 2 ? '' : `; timeouts up to ${width} times the least`),
      })),
    );
  });
}
