// How much a round has to carry: the size of its batch, the time that limited links need for it, and warnings for a
// load that does not fit. A round decides one batch, and a batch is one message.

import type { Facts, Problem } from '../../contract.ts';
import { Problems } from '../../kit/problems.ts';
import { majorityOf } from '../../kit/quorum.ts';

/** The batch of `literal`, and of the repaired variants under a light or unknown load. */
export const DEFAULT_BATCH_BYTES = 49_152;
/** Space for the other fields of a message: two references, and a configuration with its change. */
export const ENVELOPE_BYTES = 768;
/** The most commands of its own clients that a node keeps, and the most that it collects for one round. */
export const MAX_PENDING = 20_000;
/** A consensus up to this size fits into one datagram, so that sending it again costs little. */
export const SMALL_BYTES = 1300;
/** The largest message that a node accepts. */
const MAX_MESSAGE_BYTES = 16 << 20;
/** An automatic batch holds the load of this many rounds, for bursts and for the backlog after failed rounds. */
const HEADROOM = 8;
/** Arrivals are random, so commands begin to wait for later rounds well before the mean load reaches a limit. */
const BUSY_SHARE = 0.8;
/** The headers of the lab, UDP, IP and Ethernet in each datagram. */
const HEADER_BYTES = 77;

/** The mean number of commands in a round. */
function commandsIn(roundMs: number, { load }: Facts): number {
  return load?.connections ?? ((load?.ratePerSecond ?? 0) * roundMs) / 1000;
}

function bytesOf(commands: number, { load }: Facts): number {
  return commands * ((load?.commandBytes ?? 0) + 1);
}

/**
 * The payload in bytes per ms with which the median leader reaches a majority. A slow minority does not count: it would
 * lengthen every round, and costs only its own ones otherwise.
 */
export function quorumBandwidth({ members, linkBytesPerSecond, frameBytes, loss = 0 }: Facts): number {
  const majority = majorityOf(members.length);
  const ofMajority = (rates: readonly number[]) => rates.toSorted((a, b) => b - a || 0)[majority - 1] ?? Infinity;
  const leaders = members.map((from) => ofMajority(members.map((to) => linkBytesPerSecond?.[from]?.[to] ?? Infinity)));
  // Parity frames take about twice the share that is lost.
  return ofMajority(leaders) / 1000 / (1 + HEADER_BYTES / frameBytes) / (1 + 2 * loss);
}

/**
 * By how much a phase that sends a batch must grow on limited links. The round has `copies` such phases, and lasts
 * `idleRoundMs` without that. `spareMs` is what each has to spare anyway. The batch is a large one, two standard
 * deviations above the mean.
 */
export function transmissionMs(idleRoundMs: number, copies: number, spareMs: number, facts: Facts): number {
  const bandwidth = quorumBandwidth(facts);
  if (bandwidth === Infinity || facts.load === undefined) return 0;
  const msFor = (commands: number) => Math.max(0, (ENVELOPE_BYTES + bytesOf(commands, facts)) / bandwidth - spareMs);
  // A longer round has a larger batch. If the links cannot keep up with that, no length helps.
  if (copies * loadShare(facts) > BUSY_SHARE) return msFor(1);
  let ms = 0;
  for (let before = -1; ms - before > 0.01;) {
    before = ms;
    const mean = commandsIn(idleRoundMs + copies * ms, facts);
    ms = msFor(facts.load.connections ?? Math.max(1, mean + 2 * Math.sqrt(mean)));
  }
  return ms;
}

/** The share of the bandwidth that one copy of an open-loop load takes. */
function loadShare(facts: Facts): number {
  return bytesOf((facts.load?.ratePerSecond ?? 0) / 1000, facts) / quorumBandwidth(facts);
}

/** `windowMs` is the longest that a proposal may take to transmit and still get its votes. */
export function automaticBatchBytes(roundMs: number, windowMs: number, facts: Facts): number {
  const wanted = Math.max(DEFAULT_BATCH_BYTES, HEADROOM * bytesOf(commandsIn(roundMs, facts), facts));
  const carried = Math.max(ENVELOPE_BYTES, quorumBandwidth(facts) * Math.max(1, windowMs) - ENVELOPE_BYTES);
  return Math.ceil(Math.min(wanted, carried, MAX_MESSAGE_BYTES - ENVELOPE_BYTES));
}

export function messageBytesFor(batchBytes: number): number {
  return Math.min(MAX_MESSAGE_BYTES, Math.ceil(batchBytes) + ENVELOPE_BYTES);
}

/** Warns if the load needs most of what rounds can carry, and names the limit. */
export function capacityWarnings(roundMs: number, batchBytes: number, facts: Facts): readonly Problem[] {
  const problems = new Problems();
  const commands = commandsIn(roundMs, facts);
  const neededBytes = bytesOf(commands, facts);
  const isOpenLoop = typeof facts.load?.ratePerSecond === 'number';
  const exceeds = (needed: number, limit: number) => needed > (isOpenLoop ? BUSY_SHARE : 1) * limit;
  const result = (needed: number, limit: number) =>
    isOpenLoop && needed > limit ? 'requests will queue up and time out' : 'requests will wait for later rounds';
  const messageRoom = (facts.maxMessageBytes ?? MAX_MESSAGE_BYTES) - ENVELOPE_BYTES;
  const limitBytes = Math.min(batchBytes, messageRoom);
  const carries =
    `a round of ${roundMs} ms carries at most ${kilobytes(limitBytes)}, and the load brings ` +
    `${kilobytes(neededBytes)}: ${result(neededBytes, limitBytes)}`;
  if (exceeds(commands, MAX_PENDING))
    problems.warn(
      'roundMs',
      `a round of ${roundMs} ms carries at most ${MAX_PENDING} commands, and the load brings ` +
        `${Math.round(commands)}: ${result(commands, MAX_PENDING)}`,
    );
  else if (!exceeds(neededBytes, limitBytes)) return [];
  else if (neededBytes / roundMs > (BUSY_SHARE / 2) * quorumBandwidth(facts) && batchBytes < messageRoom)
    problems.warn('batchBytes', `${carries}; the links are too slow for larger batches`);
  else if (batchBytes < messageRoom) problems.warn('batchBytes', `${carries}; raise batchBytes`);
  else if (facts.maxMessageBytes === undefined) problems.warn('batchBytes', `${carries}; no message can be larger`);
  else problems.warn('', `network.message: ${carries}; raise it, or leave it out`);
  return problems.all;
}

function kilobytes(bytes: number): string {
  return `${Number((bytes / 1000).toPrecision(3))} kB`;
}
