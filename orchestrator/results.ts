// What the summary of a run is made of: its figures, what each fault cost, and where the latency went. All of it is
// stored with the results and exported by kinds.ts.

import type { Claim, CommandId, Json, NodeId } from '../node/contract.ts';

/**
 * value null: there was nothing to measure. bound '>': the value is a lower bound, because the percentile falls on a
 * command whose end was not seen; 'failed': it falls on a command that failed.
 */
export type Figure = {
  readonly value: number | null;
  readonly unit: 'ms' | '/s' | '' | '%' | 'bytes' | 's';
  readonly bound: '=' | '>' | 'failed';
  /**
   * Fewer than 10 samples lie beyond this percentile. For optimum.ratio: beyond the median of a client region, or its
   * standard error is above 1 %.
   */
  readonly uncertain?: boolean;
};

/** docs/results.md explains each code. 'other' occurs only for results that were stored without codes. */
export type ReasonCode =
  | 'machine-busy'
  | 'network-mismatch'
  | 'overload'
  | 'node-overload'
  | 'generator-overload'
  | 'send-lag'
  | 'no-requests'
  | 'fault-missed'
  | 'injected-late'
  | 'phase-lock'
  | 'below-optimum'
  | 'requests-failed'
  | 'limit'
  | 'other';

/** Something that a reader of the metrics has to know about a run. */
export type Reason = {
  readonly code: ReasonCode;
  /** invalid: the metrics do not count. noisy: they count, but are no baseline. warning: neither. */
  readonly effect: 'invalid' | 'noisy' | 'warning';
  readonly text: string;
  /** The numbers and names that the text is made of. */
  readonly data: { readonly [name: string]: number | string };
};

/** The figures of one client region. */
export type RegionRow = { readonly region: string; readonly metrics: { readonly [name: string]: Figure } };

/** The figures of one phase of a run. */
export type PhaseRow = { readonly name: string; readonly metrics: { readonly [name: string]: Figure } };

/** The latency that the network allows one client region, beside what was measured. Regions are never pooled. */
export type ExpectedRow = {
  readonly region: string;
  readonly entry: NodeId;
  readonly leader: NodeId | null;
  /** Set where reads and writes have closed forms of their own, and so a row each. */
  readonly operation?: 'read' | 'write';
  readonly expectedP50Ms: number;
  readonly expectedMeanMs: number;
  readonly measuredP50Ms: number | null;
  readonly measuredMeanMs: number | null;
  readonly samples: number;
  /** One standard error of the median of so many samples of the closed form; null without samples. */
  readonly samplingErrorMs: number | null;
  /** Kolmogorov–Smirnov distance between the measured latencies and the expected mixture; null for a point. */
  readonly ksDistance: number | null;
};

/** A node as a place for the leader. */
export type LeaderPlace = {
  readonly node: NodeId;
  readonly region: string;
  /**
   * The lowest median latency that the closed form allows these clients while this node leads; null: the protocol
   * states none for it.
   */
  readonly optimumMs: number | null;
};

/** Who led when the measure window began, or first in it where nobody led then. */
export type RunLeader = LeaderPlace & {
  /** seed: it was drawn, the same one for all protocols. experiment: its `leader` pins it. election: nobody chose. */
  readonly chosenBy: 'seed' | 'experiment' | 'election';
  /** The member with the lowest optimum, which may be the leader itself; null: the closed form compares none. */
  readonly best: (LeaderPlace & { readonly optimumMs: number }) | null;
};

/** What one fault did to the commits. */
export type Outage = {
  readonly fault: string;
  readonly index: number;
  readonly atMs: number;
  readonly nodes: readonly NodeId[];
  /** The longest gap between commits that overlaps the fault. */
  readonly outageMs: number;
  /** The longest gap outside every fault. */
  readonly steadyMs: number | null;
  readonly recoveredMs: number | null;
  /** Who led when the gap ended; null: nobody, or the gap did not end, or leadership is not stable. */
  readonly leaderAfter: NodeId | null;
  /** Absent: no gap overlaps the fault, or an older lab wrote the summary. */
  readonly window?: OutageWindow;
  /** Set for the crash of a leader alone, where the protocol states its elections. */
  readonly expected?: ExpectedOutage;
};

/**
 * A node that ran at the end of the run and had committed nothing new since it started or resumed, although others had.
 * sinceMs: ms since the start of the run.
 */
export type SilentNode = { readonly node: NodeId; readonly sinceMs: number };

/** The steps of an outage, in ms since the fault began; null: the step did not happen, or no leader stays. */
export type OutageWindow = {
  /** A node that the fault did not strike first took another role, such as candidate. */
  readonly detectedMs: number | null;
  /** The leader of the first commit began to lead. */
  readonly electedMs: number | null;
  /** That commit, which ended the outage. */
  readonly committedMs: number | null;
  /** Commands that were open between the begin of the fault and the recovery, and did not end with ok. */
  readonly failed: number;
  /** Those that were slower than the slowest of their region before the first fault; null: there was none. */
  readonly stalled: number | null;
  readonly regions: readonly {
    readonly region: string;
    /** The longest time without an answer in this region. */
    readonly outageMs: number;
    readonly failed: number;
    readonly stalled: number | null;
  }[];
};

/**
 * The time from the crash of a leader to the first commit, over 10,000 simulated elections; null: such elections do not
 * end.
 */
export type ExpectedOutage = {
  readonly meanMs: number | null;
  readonly p5Ms: number | null;
  readonly p50Ms: number | null;
  readonly p95Ms: number | null;
  /** The mean without split votes; null where that does not hold. */
  readonly closedFormMs: number | null;
};

/** The parts that the latency of a commit is divided into, as docs/figures.md explains them. */
export type PartName =
  | 'retry'
  | 'client'
  | 'forward'
  | 'queue'
  | 'wait'
  | 'resend'
  | 'network-out'
  | 'follower-queue'
  | 'follower-fsync'
  | 'network-back'
  | 'leader-fsync'
  | 'apply'
  | 'reply';

export type PartMeans = { readonly [part in PartName]: number };

/** Means over the commits of one client region. meanMs is the sum of the parts and of residualMs. */
export type AttributionRow = {
  readonly region: string;
  readonly commits: number;
  readonly meanMs: number;
  readonly parts: PartMeans;
  readonly residualMs: number;
  /** How often each node closed the quorum, as shares of the commits for which that is known; the largest first. */
  readonly closedBy: readonly { readonly node: NodeId; readonly share: number }[];
};

/** One step on the way of a commit. Times are ms since the start of the run. */
export type Segment = {
  /** null: the events do not explain this time. */
  readonly part: PartName | null;
  readonly from: NodeId | 'clients';
  /** null: a wait at `from`. */
  readonly to: NodeId | 'clients' | null;
  readonly fromMs: number;
  readonly toMs: number;
  /** The name of the message that was on its way. */
  readonly message?: string;
};

/** A message of a commit that nothing waited for. toMs null: it arrived after the answer, or never. */
export type Beside = {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly fromMs: number;
  readonly toMs: number | null;
  readonly message: string;
};

/** The whole way of one commit: the one at this percentile of those attributed. */
export type CommitPath = {
  readonly percentile: string;
  readonly id: CommandId;
  readonly region: string;
  readonly totalMs: number;
  readonly closedBy: NodeId | null;
  readonly segments: readonly Segment[];
  readonly beside: readonly Beside[];
};

/** Where the latency went. */
export type AttributionSummary = {
  /** Why there are no rows, or which commits they leave out; null: nothing is missing. */
  readonly because: string | null;
  /** What the protocol calls the step for which it waits by the clock. */
  readonly tick: string | null;
  readonly rows: readonly AttributionRow[];
  readonly commits: readonly CommitPath[];
};

/** What a check says of a run. */
export type Verdict = {
  readonly check: string;
  /** null: the check holds for every protocol, whatever it claims. */
  readonly claim: Claim | null;
  readonly valid: boolean | 'unknown';
  readonly because: string;
  readonly witness?: Json;
  /** The property is violated, but the protocol does not claim it. */
  readonly finding?: boolean;
};

/** Whether acknowledged writes of a third-party system survive one kind of failure of all its members. */
export type DurabilityVerdict = {
  readonly against: 'sigkill' | 'power-loss';
  readonly outcome: 'ok' | 'violated' | 'unknown' | 'not-checked';
  readonly because: string;
};

/** One of the machines over which a run was spread. */
export type MachineRow = {
  readonly name: string;
  /** Its nodes, and `load` if load generators ran there. */
  readonly hosts: readonly string[];
  readonly cpu: { readonly model: string; readonly cores: number };
  /** Of all its processors, over the seconds of the measure window; null: it had none. */
  readonly busyPct: { readonly mean: number; readonly max: number } | null;
  /** How far its times may be off from those of the machine that times the run. */
  readonly clockBoundMs: number;
  /** The longest delay from the planned time of a fault to its effect there; null: none was recorded. */
  readonly lateMs: number | null;
};
