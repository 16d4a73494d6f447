// What a node needs to catch up over a slow link without filling it: it keeps the proposals that arrive meanwhile, so
// that none crosses the link twice, and has one fetch in flight, of a size that the link carries. Nothing here is
// durable, and safety depends on none of it.

import { RoundTrip } from '../../kit/round-trip.ts';
import { type Consensus, type Ref, refTo } from './chain.ts';

const MAX_ORPHAN_BYTES = 64 << 20;

/** Consensuses that wait until the chain reaches their parent. */
export class Orphans {
  /** In the order of arrival. */
  byHash = new Map<string, { readonly consensus: Consensus; readonly bytes: number }>();
  /** The latest child of each parent. */
  byParent = new Map<string, Consensus>();
  bytes = 0;

  add(consensus: Consensus, bytes: number): void {
    const { hash } = refTo(consensus);
    if (this.byHash.has(hash)) return;
    const parent = consensus.last_consensus.hash;
    this.byHash.set(hash, { consensus, bytes });
    if (consensus.round > (this.byParent.get(parent)?.round ?? 0)) this.byParent.set(parent, consensus);
    this.bytes += bytes;
    for (const oldest of this.byHash.values()) {
      if (this.bytes <= MAX_ORPHAN_BYTES) break;
      this.#remove(oldest.consensus);
    }
  }

  /** Removes and returns the run of orphans that continues this consensus. */
  takeAfter({ hash }: Ref): readonly Consensus[] {
    const run: Consensus[] = [];
    for (let next = this.byParent.get(hash); next !== undefined; next = this.byParent.get(refTo(next).hash)) {
      run.push(next);
      this.#remove(next);
    }
    return run;
  }

  /** The consensus itself, or its nearest ancestor that is no orphan. */
  gapBefore(ref: Ref): Ref {
    let gap = ref;
    for (let orphan = this.byHash.get(gap.hash); orphan !== undefined; orphan = this.byHash.get(gap.hash))
      gap = orphan.consensus.last_consensus;
    return gap;
  }

  forgetUpTo(round: number): void {
    for (const { consensus } of this.byHash.values()) {
      if (consensus.round > round) break;
      this.#remove(consensus);
    }
  }

  #remove(consensus: Consensus): void {
    const { hash } = refTo(consensus);
    const parent = consensus.last_consensus.hash;
    this.bytes -= this.byHash.get(hash)?.bytes ?? 0;
    this.byHash.delete(hash);
    if (this.byParent.get(parent) === consensus) this.byParent.delete(parent);
  }
}

/** The size of the first answer, and of every answer to a node that is only a little behind. */
export const FIRST_ANSWER_BYTES = 16_384;
const MIN_ANSWER_BYTES = 1024;
const MAX_ANSWER_BYTES = 16 << 20;
/** Answers grow while they take less than this or than two rounds, which are at least four round trips. */
const ANSWER_MS = 200;
const FIRST_TIMEOUT_MS = 200;
const MAX_TIMEOUT_MS = 1600;

/** Paces the fetches of a node that is far behind. */
export class FetchPace {
  readonly roundMs: number;
  /** Estimates the wait for the next message of an answer. */
  readonly waits = new RoundTrip(FIRST_TIMEOUT_MS, MAX_TIMEOUT_MS);
  bytes = FIRST_ANSWER_BYTES;
  /** How long the last answer took. Other traffic can pause the next one about as long. */
  answerMs = 0;
  /** The number of the latest fetch. */
  serial = 0;
  open: { readonly sentMs: number; heardMs: number } | null = null;

  constructor(roundMs: number) {
    this.roundMs = roundMs;
  }

  /** Whether a fetch may leave now. If so, it counts as sent, and asks for `bytes`. */
  admit(nowMs: number): boolean {
    if (this.open !== null) {
      const timeoutMs = Math.min(MAX_TIMEOUT_MS, Math.max(this.answerMs, this.waits.timeoutMs));
      if (nowMs < this.open.heardMs + Math.max(this.roundMs / 2, timeoutMs)) return false;
      this.waits.backOff();
      this.bytes = Math.max(MIN_ANSWER_BYTES, this.bytes >> 1);
    }
    this.serial++;
    this.open = { sentMs: nowMs, heardMs: nowMs };
    return true;
  }

  /** A message of an answer has arrived. One of an earlier answer shows that the link is slow, not dead. */
  answered(serial: number | undefined, isLast: boolean, nowMs: number): void {
    const { open } = this;
    if (open === null) return;
    const waitedMs = nowMs - open.heardMs;
    open.heardMs = nowMs;
    if (serial !== this.serial) return;
    this.waits.sample(waitedMs);
    if (!isLast) return;
    this.open = null;
    this.answerMs = nowMs - open.sentMs;
    if (this.answerMs < Math.max(ANSWER_MS, 2 * this.roundMs)) this.bytes = Math.min(MAX_ANSWER_BYTES, 2 * this.bytes);
  }
}
