// Forward error correction for messages of several frames. Without it, a message of 40 frames is lost 70 % of the time
// on a link that loses 3 % of its datagrams, and every retransmission has the same odds.
//
// The code is a systematic Reed-Solomon code with a Cauchy matrix over GF(256): the data chunks are sent unchanged, and
// any n parity chunks of a group restore any n lost data chunks of that group. A message is interleaved over as many
// groups as the field requires: data chunk i belongs to group i mod groups, and so does parity chunk i.

import type { NodeId } from './contract.ts';

/** How a link loses datagrams. */
export type Loss = {
  /** The share of datagrams that are lost, from 0 to 1. */
  readonly share: number;
  /** The probability that a datagram is lost if the one before it was. Equal to `share` for independent losses. */
  readonly repeat: number;
};

/** The lossy links, by sender and receiver. */
export type Losses = { readonly [from: NodeId]: { readonly [to: NodeId]: Loss } };

/** The most data chunks in a group, and the most parity chunks: rows and columns share the 256 field elements. */
const GROUP = 128;
/** Messages that are lost less often than this are not worth parity. */
const TOLERATED_LOSS = 0.01;

const EXP = new Uint8Array(510);
const LOG = new Uint8Array(256);
for (let power = 0, value = 1; power < 255; power++) {
  EXP[power] = EXP[power + 255] = value;
  LOG[value] = power;
  value = (value << 1) ^ (value & 0x80 ? 0x11d : 0);
}

function times(a: number, b: number): number {
  return a === 0 || b === 0 ? 0 : EXP[LOG[a]! + LOG[b]!]!;
}

function inverse(value: number): number {
  return EXP[255 - LOG[value]!]!;
}

const products: Uint8Array[] = [];

/** Adds factor × source to target. A shorter source counts as padded with zeros. */
function addTo(target: Uint8Array, source: Uint8Array, factor: number): void {
  const product = (products[factor] ??= Uint8Array.from({ length: 256 }, (_, value) => times(factor, value)));
  const length = Math.min(target.length, source.length);
  for (let index = 0; index < length; index++) target[index]! ^= product[source[index]!]!;
}

export function groupsOf(parts: number): number {
  return Math.ceil(parts / GROUP);
}

/** The most parity chunks of a message: about as many as it has data chunks. */
export function mostParity(parts: number): number {
  const groups = groupsOf(parts);
  return parts === 1 ? 0 : groups * Math.ceil(parts / groups);
}

function coefficient(parity: number, part: number, groups: number): number {
  return inverse((GROUP + Math.floor(parity / groups)) ^ Math.floor(part / groups));
}

/** The probability that more than `most` of `frames` consecutive datagrams are lost. */
function chanceOfMore(most: number, frames: number, { share, repeat }: Loss): number {
  const begin = Math.min(1, (share * (1 - repeat)) / (1 - share));
  // By the number of losses so far: the probability that the last datagram arrived, and that it was lost.
  const arrived = new Float64Array(most + 1);
  const lost = new Float64Array(most + 1);
  arrived[0] = 1 - share;
  if (most > 0) lost[1] = share;
  for (let frame = 1; frame < frames; frame++) {
    for (let losses = most; losses >= 0; losses--) {
      arrived[losses] = arrived[losses]! * (1 - begin) + lost[losses]! * (1 - repeat);
      lost[losses] = losses === 0 ? 0 : arrived[losses - 1]! * begin + lost[losses - 1]! * repeat;
    }
  }
  return 1 - arrived.reduce((sum, chance, losses) => sum + chance + lost[losses]!, 0);
}

const counts = new WeakMap<Loss, Map<number, number>>();

/** How many parity chunks a message needs in order to be lost no more often than a single datagram. */
export function parityCount(parts: number, loss: Loss): number {
  if (parts === 1 || loss.share >= 1) return 0;
  const known = counts.get(loss) ?? new Map<number, number>();
  counts.set(loss, known);
  let count = known.get(parts);
  if (count === undefined) {
    const groups = groupsOf(parts);
    const size = Math.ceil(parts / groups);
    const allowed = Math.max(loss.share, TOLERATED_LOSS) / groups;
    let each = 0;
    while (each < size && chanceOfMore(each, size + each, loss) > allowed) each++;
    count = each * groups;
    known.set(parts, count);
  }
  return count;
}

/** Writes parity chunk number `parity` of a body into `chunk`, which is zeroed and as long as a full data chunk. */
export function writeParity(chunk: Uint8Array, parity: number, body: Uint8Array): void {
  const room = chunk.length;
  const parts = Math.ceil(body.length / room);
  const groups = groupsOf(parts);
  for (let part = parity % groups; part < parts; part += groups)
    addTo(chunk, body.subarray(part * room, (part + 1) * room), coefficient(parity, part, groups));
}

/**
 * Fills in the missing data chunks of one group from as many parity chunks, given by their numbers, which it
 * overwrites. A restored last chunk loses its trailing zeros: they are padding, since JSON has no zero byte. Returns
 * how many these were.
 */
export function restore(
  chunks: (Uint8Array | undefined)[],
  group: number,
  parity: ReadonlyMap<number, Uint8Array>,
): number {
  const groups = groupsOf(chunks.length);
  const members = Array.from({ length: Math.ceil((chunks.length - group) / groups) }, (_, at) => group + at * groups);
  const missing = members.filter((part) => chunks[part] === undefined);
  const equations = [...parity].map(([number, sum]) => {
    for (const part of members) {
      const chunk = chunks[part];
      if (chunk !== undefined) addTo(sum, chunk, coefficient(number, part, groups));
    }
    return { factors: Uint8Array.from(missing, (part) => coefficient(number, part, groups)), sum };
  });
  // Gauss-Jordan elimination. No pivot is zero, because every square part of a Cauchy matrix is invertible.
  for (const [column, pivot] of equations.entries()) {
    const scale = inverse(pivot.factors[column]!);
    for (const row of [pivot.factors, pivot.sum]) row.set(row.map((value) => times(value, scale)));
    for (const other of equations) {
      if (other === pivot) continue;
      const factor = other.factors[column]!;
      addTo(other.factors, pivot.factors, factor);
      addTo(other.sum, pivot.sum, factor);
    }
  }
  for (const [column, part] of missing.entries()) chunks[part] = equations[column]!.sum;
  const last = chunks.length - 1;
  if (missing.at(-1) !== last) return 0;
  const padded = chunks[last]!;
  chunks[last] = padded.subarray(0, padded.findLastIndex((byte) => byte !== 0) + 1);
  return padded.length - chunks[last].length;
}
