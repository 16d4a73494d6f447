// The certificate of an emulated network. It compares what each link should do with what its probes show, and so tells
// whether a run took place on the network that it names.

import type { Link } from './link.ts';
import type { Distribution } from './probe-statistics.ts';
import type { ProbeSample } from './probe.ts';

export type Probes = {
  readonly from: string;
  readonly to: string;
  /** 'round' is a client's request with its reply. */
  readonly trip: 'one-way' | 'round';
  /** The size of one probe without the UDP header and those below. */
  readonly bytes: number;
  readonly sent: number;
  readonly samples: readonly ProbeSample[];
};

/** Why the network is not as configured. If `bars` is 'baseline', the run is valid but cannot serve for comparisons. */
export type Breach = {
  readonly from: string;
  readonly to: string;
  readonly figure: string;
  readonly bars: 'run' | 'baseline';
  readonly text: string;
  /** Probes came later than configured, or more were missing, which a busy host can cause. */
  readonly late?: true;
};
export type CertificateRow = Pick<Probes, 'from' | 'to' | 'trip' | 'sent'> & {
  /** For a round trip, the sums of both directions. */
  readonly configured: Pick<Link, 'delayMs' | 'jitterMs' | 'lossPct' | 'lossBurst'>;
  readonly arrived: number;
  /** The delays before the run, or null if no probe arrived. */
  readonly delayMs: Distribution | null;
  /** The measured delays minus the configured ones at the same time. */
  readonly errorMs: Distribution | null;
  /** Probes that arrived after a later one, and probes that arrived again. */
  readonly late: number;
  readonly duplicates: number;
  /** Errors during the run while no fault was in force, or null if the link was not probed then. */
  readonly during: { readonly samples: number; readonly minErrorMs: number; readonly p50ErrorMs: number } | null;
  /** 'unverified' means that nothing contradicts the configuration, but something could not be shown. */
  readonly verdict: 'ok' | 'out' | 'unverified';
  /** What could not be shown, and why. */
  readonly unverified: readonly string[];
};
export type Certificate = {
  /** 'unverified' means that nothing contradicts the configuration, but no delay could be shown. */
  readonly verdict: CertificateRow['verdict'];
  /** The largest |median − configured| before the run, among the links between nodes. */
  readonly worstMs: number | null;
  /** On several machines: how far their clocks may differ. One-way delays, and `worstMs`, are no finer than that. */
  readonly clockBoundMs?: number;
  readonly rows: readonly CertificateRow[];
  readonly breaches: readonly Breach[];
};
