// How many commands per second YASP can commit on a network. A slot holds one command, so round trips set the limit.

import type { Facts, NodeId } from '../../contract.ts';
import { roundTripMs } from '../../kit/latency.ts';
import type { Problems } from '../../kit/problems.ts';

/** The nodes that the leader of this rank sends to, and how many of them must answer. */
export type Quorums = { readonly targetsOf: (rank: number) => readonly NodeId[]; readonly size: number };

/** Quorum round trips between two rounds, in which nothing is proposed: the last commit, then read and gather. */
const CHANGE_ROUND_TRIPS = 1.5;
/** Quorum round trips of load in an automatic interval and window. Less than half of the capacity is then in use. */
const AUTO_ROUND_TRIPS = 6;
/** The original's interval and a window of 64 carry this many commands per quorum round trip, if nothing is lost. */
const FEW_IN_FLIGHT = 20;
/** Beyond this share of the capacity, random arrivals build long queues. */
const MAX_UTILIZATION = 0.8;
/** The literal variant is warned about its growing history if that stops it sooner than this. */
const LONG_RUN_S = 120;
/** A slot that takes this share of a round is cut off by its end often enough to show in the results. */
const NOTICEABLE_SHARE = 0.02;
const DEFAULT_MESSAGE_BYTES = 60_000;

const mean = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0) / values.length;
const rounded = (value: number): number => Number(value.toPrecision(2));

/** For each leader, the round trip to the slowest node of its nearest quorum. */
function quorumRoundTripsMs(facts: Facts, { targetsOf, size }: Quorums): readonly number[] {
  return facts.members.map((leader, rank) => {
    const answersMs = targetsOf(rank).map((id) => (id === leader ? 0 : roundTripMs(facts, leader, id)));
    return answersMs.toSorted((a, b) => a - b)[size - 1] ?? 0;
  });
}

/** The mean time from a proposal to its commit. Under load, a write first waits for the flush before it. */
function commitMs(facts: Facts, quorums: Quorums): number {
  return mean(quorumRoundTripsMs(facts, quorums)) + 2 * facts.fsyncMs;
}

/** The slots that a round and its window need for the planned load; 0 if that is small, or none is planned. */
export function slotsForLoad(facts: Facts, quorums: Quorums): number {
  const { ratePerSecond = null, connections = null } = facts.load ?? {};
  const inFlight = ratePerSecond === null ? (connections ?? 0) : (ratePerSecond * commitMs(facts, quorums)) / 1000;
  return inFlight <= FEW_IN_FLIGHT && (facts.loss ?? 0) === 0 ? 0 : Math.ceil(AUTO_ROUND_TRIPS * inFlight);
}

/** Warns if `interval` or `window` of the safe variant is too small for the planned rate. */
export function checkSafeCapacity(
  { interval, window }: { readonly interval: number; readonly window: number },
  facts: Facts,
  quorums: Quorums,
  problems: Problems,
): void {
  const rate = facts.load?.ratePerSecond ?? 0;
  // Without an interval the first node leads until it fails.
  const tookMs =
    interval === 0 ? (quorumRoundTripsMs(facts, quorums)[0] ?? 0) + facts.fsyncMs : commitMs(facts, quorums);
  const capacityWith = (slots: number) =>
    (1000 / tookMs) * (interval === 0 ? slots : interval / (Math.ceil(interval / slots) + CHANGE_ROUND_TRIPS));
  const capacity = capacityWith(window);
  if (rate <= MAX_UTILIZATION * capacity) return;
  const isWindow = interval === 0 || rate <= MAX_UTILIZATION * capacityWith(interval);
  problems.warn(
    isWindow ? 'window' : 'interval',
    `with interval ${interval} and window ${window}, YASP commits about ${rounded(capacity)} commands/s at most on ` +
      `this network, and the load is ${rate}/s: expect queueing or timeouts; raise it, or leave both at auto`,
  );
}

/** Warns if the original algorithm cannot carry the planned load. Its parameters are never changed for that. */
export function checkLiteralCapacity(
  { interval, timeoutMs }: { readonly interval: number; readonly timeoutMs: number },
  facts: Facts,
  quorums: Quorums,
  problems: Problems,
): void {
  const { ratePerSecond: rate = null, commandBytes = 0 } = facts.load ?? {};
  if (rate === null) return;
  const roundTripsMs = quorumRoundTripsMs(facts, quorums);
  // Read and impose take a round trip each, and so does every slot.
  const slots = mean(roundTripsMs.map((ms) => Math.max(0, Math.min(interval, Math.floor(timeoutMs / ms) - 2))));
  const capacity = (1000 * slots) / timeoutMs;
  if (rate > MAX_UTILIZATION * capacity) {
    const isInterval = slots === interval;
    const limit = isInterval ? `fills ${interval} slots in each round of ${timeoutMs} ms` : 'has one slot in flight';
    problems.warn(
      isInterval ? 'interval' : 'variant',
      `literal ${limit}, ` +
        `so it commits about ${rounded(capacity)} commands/s at most on this network, and the load is ${rate}/s: ` +
        `expect errors; ${isInterval ? 'raise it' : 'lower the rate'}, or use variant: safe`,
    );
    return;
  }
  // Each round gathers and imposes the whole history, at one message for each round trip.
  const spareMs = timeoutMs * (1 - (rate * mean(roundTripsMs)) / 1000);
  const messages = spareMs / (2 * mean(roundTripsMs));
  const bytes = Math.min(messages * DEFAULT_MESSAGE_BYTES, ((facts.bytesPerSecond ?? Infinity) * spareMs) / 2000);
  const seconds = bytes / (rate * commandBytes);
  if (seconds < LONG_RUN_S)
    problems.warn(
      'variant',
      `literal sends its whole history in every round, which leaves too little time for this load after about ` +
        `${Math.ceil(seconds)} s: expect errors from then on; use variant: safe`,
    );
  else if (Math.max(...roundTripsMs) > NOTICEABLE_SHARE * timeoutMs)
    problems.warn(
      'variant',
      `literal ends each round after ${timeoutMs} ms and drops what is in flight, and a slot takes up to ` +
        `${rounded(Math.max(...roundTripsMs))} ms on this network: expect errors; use variant: safe`,
    );
  else if ((facts.loss ?? 0) > 0)
    problems.warn(
      'variant',
      'literal never retransmits, and these links lose messages: each loss can end a round early; expect errors, ' +
        'or use variant: safe',
    );
}
