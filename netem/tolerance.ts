// How exactly each shaper keeps a delay, and so what distinguishes a wrong network from a busy host. Errors are
// measured minus configured delays in ms, one way unless stated otherwise.
//
// Beyond the limits of `run`, a run is invalid. Beyond those of `baseline` alone, the network is as configured, but the
// host is too noisy for comparisons.

export type Range = readonly [low: number, high: number];
export type Limits = { readonly [figure in 'min' | 'p50' | 'p95' | 'p99']?: Range };
export type Tolerance = {
  readonly run: Limits;
  readonly baseline: Limits;
  /** Limits for the sum of both directions of a pair. */
  readonly roundTrip: Limits;
  /** Limits for the probes of all pairs together, because the few dozen of one pair have no 99th percentile. */
  readonly all: Limits;
  /**
   * Below this delay `baseline` does not apply: the shaper cannot keep such a delay exactly, and the certificate cannot
   * tell.
   */
  readonly leastMs: number;
  /**
   * Limits for some tens of probes during the run. Load can only raise a minimum, so a wrong one shows that the network
   * has changed.
   */
  readonly during: Limits;
  /**
   * Limits for an HTTP request and its reply, over both directions of a client's link. HTTP takes time, on a busy host
   * a lot.
   */
  readonly http: { readonly run: Limits; readonly baseline: Limits };
};

/**
 * A delay that is too short means another network. One that is too long may be due to the host: with a load of 20 on
 * two processors, minima came more than 100 ms late.
 */
const HTTP: Tolerance['http'] = { run: { min: [-1, Infinity] }, baseline: { min: [-1, 5] } };

/**
 * A wrong delay shifts the minimum, which a busy host hardly does. On two processors with a load above 13, medians of
 * correct links came up to 9 ms late and 95th percentiles up to 97 ms, while every minimum stayed within these limits.
 */
const USERSPACE: Tolerance = {
  run: { min: [-2, 1.5], p50: [-1, 25] },
  baseline: { p50: [-1, 1], p95: [-1, 1] },
  roundTrip: {},
  all: {},
  leastMs: 2,
  during: { min: [-2, 10], p50: [-2, 100] },
  http: HTTP,
};
/** In real time the minimum is netem's own; anything above it comes from scheduling the two processes. */
const TC: Tolerance = {
  run: { min: [-0.1, 1.5], p50: [-0.1, 4] },
  baseline: {},
  roundTrip: { min: [-0.2, 1.5], p50: [-0.2, 4] },
  all: {},
  leastMs: 0,
  during: { min: [-0.1, 10], p50: [-0.1, 100] },
  http: HTTP,
};
/** For virtual time, in which the kernel's clock stands still while a process computes. */
const TC_VIRTUAL: Tolerance = {
  run: { p50: [-0.05, 0.05], p95: [-0.5, 0.5] },
  baseline: {},
  roundTrip: {},
  all: { p99: [-0.5, 0.5] },
  leastMs: 0,
  during: { min: [-0.1, 1.5], p50: [-0.1, 5] },
  http: { run: { min: [-0.1, 0.5], p50: [-0.1, 1] }, baseline: {} },
};
/**
 * The latency of a commit is a sum of delays. Errors up to this share of each cannot change it by more, which no
 * comparison would notice.
 */
const UNNOTICED = { min: 0.02, p50: 0.02, p95: 0.05, p99: 0.05 } as const;

/** The limits of `baseline` for a link or a round trip with this delay. */
export function baselineLimits(limits: Limits, delayMs: number): Limits {
  return Object.fromEntries(
    (Object.entries(limits) as [keyof typeof UNNOTICED, Range][]).map(([figure, [low, high]]) => {
      const unnoticedMs = UNNOTICED[figure] * delayMs;
      return [figure, [Math.min(low, -unnoticedMs), Math.max(high, unnoticedMs)]];
    }),
  );
}

const ROUNDING_MS = 1e-6;
const EXACT: Range = [-ROUNDING_MS, ROUNDING_MS];
const SIM: Tolerance = {
  run: { min: EXACT, p50: EXACT, p99: EXACT },
  baseline: {},
  roundTrip: {},
  all: {},
  leastMs: 0,
  during: {},
  http: { run: { min: EXACT, p50: EXACT }, baseline: {} },
};

/** The name of the shaper that leaves the links between machines as they are. */
export const UNSHAPED = 'none';
/** A real network was not configured, so no delay of it is wrong. */
const REAL: Tolerance = { ...SIM, run: {}, http: { run: {}, baseline: {} } };

export function toleranceOf(shaper: string, time: 'real' | 'virtual'): Tolerance {
  if (shaper === 'sim') return SIM;
  if (shaper === UNSHAPED) return REAL;
  if (shaper === 'tc') return time === 'virtual' ? TC_VIRTUAL : TC;
  return USERSPACE;
}
