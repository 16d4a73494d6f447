// Aligns one clock with another by exchanges: a question leaves, the other side reads its clock, the answer returns.
// That reading happened within the round trip, so the offset is known to half of it, however uneven the two ways are.

/** atMs: by the own clock. offsetMs: how far that is ahead of the other one, give or take boundMs. */
export type Sample = { readonly atMs: number; readonly offsetMs: number; readonly boundMs: number };

const WINDOW_MS = 1_000;
/** A window whose exchanges all met a busy machine stays open for a better one, but not beyond this. */
const LONGEST_WINDOW_MS = 5_000;
const TIMES_THE_BEST = 2;

export function sampleOf(sentMs: number, theirMs: number, returnedMs: number): Sample {
  const atMs = (sentMs + returnedMs) / 2;
  return { atMs, offsetMs: atMs - theirMs, boundMs: (returnedMs - sentMs) / 2 };
}

export function bestOf(samples: readonly Sample[]): Sample {
  return samples.reduce((best, each) => (each.boundMs < best.boundMs ? each : best));
}

/** Returns a function that takes every exchange, and passes on the quickest one of about each second. */
export function quickest(pass: (sample: Sample) => void): (sample: Sample) => void {
  let window: { readonly fromMs: number; best: Sample } | null = null;
  let leastMs = Infinity;
  return (sample) => {
    window ??= { fromMs: sample.atMs, best: sample };
    window.best = bestOf([window.best, sample]);
    leastMs = Math.min(leastMs, sample.boundMs);
    const isGood = window.best.boundMs <= TIMES_THE_BEST * leastMs;
    if (sample.atMs - window.fromMs < (isGood ? WINDOW_MS : LONGEST_WINDOW_MS)) return;
    pass(window.best);
    window = null;
  };
}

/** Between two samples the drift is taken to be steady. Without any, the two clocks are one. */
export class Alignment {
  readonly #samples: Sample[] = [];
  #boundMs = 0;

  /** The widest bound of any time. */
  get boundMs(): number {
    return this.#boundMs;
  }

  add(sample: Sample): void {
    if (sample.atMs <= (this.#samples.at(-1)?.atMs ?? -Infinity)) return;
    this.#samples.push(sample);
    this.#boundMs = Math.max(this.#boundMs, sample.boundMs);
  }

  /** Before the first sample and after the last, their offsets hold. */
  at(atMs: number): Sample {
    const samples = this.#samples;
    let [low, high] = [0, samples.length - 1];
    while (high - low > 1) {
      const middle = (low + high) >> 1;
      if ((samples[middle] as Sample).atMs <= atMs) low = middle;
      else high = middle;
    }
    const [before, after] = [samples[low], samples[high]];
    if (before === undefined || after === undefined) return { atMs, offsetMs: 0, boundMs: 0 };
    const share = low === high ? 0 : Math.min(1, Math.max(0, (atMs - before.atMs) / (after.atMs - before.atMs)));
    return {
      atMs,
      offsetMs: before.offsetMs + share * (after.offsetMs - before.offsetMs),
      boundMs: before.boundMs + share * (after.boundMs - before.boundMs),
    };
  }
}
