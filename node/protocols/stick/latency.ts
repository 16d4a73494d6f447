// The commit latency that a client of STICK should see, for each variant.

import type { Advice, Expected, ExpectedLoad, Facts, NodeId } from '../../contract.ts';
import { roundTripMs } from '../../kit/latency.ts';
import { majorityOf } from '../../kit/quorum.ts';
import { oneWayMs, type Options, timesOf, timingWarnings } from './options.ts';

/** The time until a majority has answered a leader's message. Each node flushes once first, the leader too. */
function quorumMs(facts: Facts, leader: NodeId): number {
  const answersMs = facts.members
    .map((member) => facts.fsyncMs + (member === leader ? 0 : roundTripMs(facts, leader, member)))
    .sort((a, b) => a - b);
  return answersMs[majorityOf(facts.members.length) - 1] ?? 0;
}

/**
 * The time from the start of a round until its leader knows that the entries are decided: P2 and one flush for
 * `literal`, P2 for `report`, P2 and the acknowledgements for `ack`. With `phaseTwo: event`, P2 is replaced by P0, the
 * leader's flush and the time until a majority has voted.
 */
function decidedMs(options: Options, facts: Facts, leader: NodeId): number {
  const { slackMs, countMs } = timesOf(options);
  if (options.variant === 'literal') return countMs + facts.fsyncMs;
  // The leader's vote is durable with its proposal. The others receive the proposal only after that.
  const isSingleNode = facts.members.length === 1;
  const votesMs =
    options.phaseTwo === 'clock' ? countMs : slackMs + facts.fsyncMs + (isSingleNode ? 0 : quorumMs(facts, leader));
  return options.variant === 'ack' ? votesMs + quorumMs(facts, leader) : votesMs;
}

/**
 * The latency in an open loop without faults: RTT(client, S) + W + p(ℓ) + d(ℓ, S). S is the entry node, ℓ the leader
 * that takes the entry, W the wait until its round starts, and p(ℓ) the time until it knows the decision.
 *
 * Each member leads the next round with probability 1/N. A forward to ℓ takes M(ℓ) = max(0, d(S, ℓ) − P0) longer than
 * Phase Zero, so ℓ takes the entry if more than M(ℓ) of the current round is left: W is then in (M(ℓ), T). Else the
 * leader after it takes the entry, and W is in (T, T + M(ℓ)).
 *
 * Returns null for a closed loop, which falls into step with the rounds, for a round that is too short, and for the
 * fast path, where the latency depends on how many rounds have entries.
 */
export function expected(options: Options, facts: Facts, load: ExpectedLoad): Expected | null {
  const { roundMs, slackMs } = timesOf(options);
  if (load.ratePerSecond === null || options.fastPath || timingWarnings(options, facts).length > 0) return null;
  const { client, entry } = load;
  const { members } = facts;
  const count = members.length;
  const clientMs = oneWayMs(facts, client, entry) + oneWayMs(facts, entry, client);
  const lateMs = (leader: NodeId) => Math.max(0, oneWayMs(facts, entry, leader) - slackMs);
  const steps = members.map(lateMs).sort((a, b) => a - b);
  return members.flatMap((leader) => {
    const startMs = clientMs + decidedMs(options, facts, leader) + oneWayMs(facts, leader, entry);
    const wait = (fromMs: number, toMs: number, share: number) => ({
      weight: (share * (toMs - fromMs)) / (count * roundMs),
      fromMs: startMs + fromMs,
      toMs: startMs + toMs,
    });
    const second = steps.map((stepMs, index) =>
      wait(roundMs + (steps[index - 1] ?? 0), roundMs + stepMs, (count - index) / count),
    );
    return [wait(lateMs(leader), roundMs, 1), ...second].filter(({ weight }) => weight > 0);
  });
}

/** Offers the shortest round that the network allows, for both repaired variants and both starts of Phase Two. */
export function advice(): readonly Advice<Options>[] {
  return ['report', 'ack'].flatMap((variant) =>
    ['clock', 'event'].map((phaseTwo) => ({
      options: { variant, phaseTwo, roundMs: 'auto' as const },
      because:
        'the shortest round for ' +
        `${variant}${phaseTwo === 'event' ? ', the leader counts as soon as a majority has voted' : ''}`,
    })),
  );
}
