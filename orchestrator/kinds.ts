// The nouns of the orchestrator. A Plan is one run spelled out, and LabEvents are all that happened in it. Faults,
// workloads, checks, sinks and runners are plain objects of the kinds below, and a Plugin brings more of them.

import type { z } from 'zod';
import type { Certificate, Probes } from '../netem/certificate.ts';
import type { LinkMatrix } from '../netem/link.ts';
import type { LinkTrack } from '../netem/schedule.ts';
import type { LinkCounters, Probe } from '../netem/shaper.ts';
import type { ClockSpec } from '../node/clock.ts';
import type {
  AnyProtocol,
  Claim,
  Command,
  CommandId,
  Json,
  KeyOperation,
  NodeId,
  Reconfigure,
} from '../node/contract.ts';
import type { Losses } from '../node/parity.ts';
import type { NodeEvent, Reply } from '../node/ports.ts';
import type { Detail } from '../node/replica-config.ts';
import type { CpuCosts } from '../sim/processor.ts';
import type { Action, Aim } from './actions.ts';
import type { PlotRequest } from './report/plots/request.ts';
import type {
  AttributionSummary,
  DurabilityVerdict,
  ExpectedRow,
  Figure,
  MachineRow,
  Outage,
  PhaseRow,
  Reason,
  RegionRow,
  RunLeader,
  SilentNode,
  Verdict,
} from './results.ts';
import type { Swap } from './spool/spool.ts';
import type { SystemSpec } from './systems/spec.ts';
import type { Timeline } from './timeline.ts';

export type * from './actions.ts';
export type * from './results.ts';
export type * from './timeline.ts';
export type { SystemSpec } from './systems/spec.ts';

/**
 * One run, spelled out: all randomness is fixed here or follows from `seed`. It is saved with its results, and can be
 * run again. All times are in milliseconds.
 */
export type Plan = {
  readonly version: 1;
  readonly id: string;
  readonly experiment: string;
  /** What the experiment calls this protocol with these options. */
  readonly label: string;
  /** The fields that a sweep or a search set for this run, by path and as they are written in the experiment. */
  readonly swept?: { readonly [path: string]: Json };
  readonly runner: string;
  readonly shaper: string;
  /**
   * Time stood still while anything computed (netem/kernel), so figures of processor and host mean nothing. Absent: the
   * time of the machine, or of the simulator.
   */
  readonly time?: 'virtual';
  /** The name of the protocol, or of the system. */
  readonly protocol: string;
  readonly options: Json;
  /** Set where a system of others runs, so that the plan can be repeated without its file. */
  readonly system?: SystemSpec;
  readonly repetition: number;
  readonly seed: string;
  /** The Unix time at which every wall clock of the run starts. */
  readonly epochMs: number;
  /** joining: the node is a spare. It belongs to no configuration yet, and only a fault starts it. */
  readonly nodes: readonly {
    readonly id: NodeId;
    readonly address: string;
    readonly region: string;
    readonly clock: ClockSpec;
    readonly joining?: true;
  }[];
  /** The leader that the cluster begins with; null: the nodes elect one, or leadership is not stable. */
  readonly leader: NodeId | null;
  /** The seed drew that leader. Absent: the experiment pinned it, or there is none. */
  readonly leaderDrawn?: true;
  /** Reads cost something else than writes, so tables show both. */
  readonly readsDiffer?: true;
  /** A node that has ended never returns. */
  readonly restartable?: false;
  /** Rows and columns are the ids of the nodes and the regions of the clients. */
  readonly links: LinkMatrix;
  /** How the links change over time without any fault. entries: what it was made of, in words. */
  readonly linkSchedule?: { readonly entries: readonly string[]; readonly tracks: readonly LinkTrack[] };
  /** conditions: network.rtt, loss, jitter, bandwidth, clocks and failureDetection in words; absent: none is set. */
  readonly network: { readonly profile: string; readonly source: string; readonly conditions?: string };
  readonly maxMessageBytes: number;
  readonly frameBytes: number;
  /** The losses that parity frames make up for; absent: no link has parity. */
  readonly parity?: Losses;
  readonly fsyncMs: number | 'real';
  /** How far a log may grow before it is compacted (ReplicaConfig); absent: as far as is usual. */
  readonly compactAfterBytes?: number;
  /** The most time that a simulated node needs for a turn; hunts draw it. Default: none. */
  readonly turnMs?: number;
  /** Set by the gate for a baseline of an earlier version, whose nodes did not. */
  readonly resendsForwards?: false;
  /** What messages cost the processor of a simulated node; absent: nothing. */
  readonly cpu?: CpuCosts;
  /**
   * What the container of each node may use; absent: the runner decides. cpus null: all that there are. diskBytes: the
   * log is on a volume in memory of this size; absent: it is on the disk of the machine.
   */
  readonly limits?: {
    readonly cpus: number | null;
    readonly memoryBytes: number;
    readonly pids: number;
    readonly diskBytes?: number;
  };
  /** With `--machines`: the machine of each node, and of each load generator. */
  readonly machines?: { readonly nodes: { readonly [node: NodeId]: string }; readonly load: readonly string[] };
  readonly load: {
    readonly workload: string;
    readonly params: Json;
    readonly clients: readonly { readonly region: string; readonly count: number }[];
    /** All clients together; null: a closed loop with `count` connections in each region. */
    readonly ratePerSecond: number | null;
    readonly arrivals: 'poisson' | 'constant';
    readonly target: 'leader' | 'nearest' | 'spread';
    readonly atFollower: 'forward' | 'redirect';
    readonly timeoutMs: number;
    /** An attempt that is not answered within this time is repeated at another node. */
    readonly retryMs: number;
    /** After such a retry, clients avoid the node only while it answers nothing else. Absent: in any case. */
    readonly avoid?: 'silent';
    /** How long a client waits after a refusal. exponential: firstMs, doubled each time up to mostMs, with jitter. */
    readonly backOff: {
      readonly kind: 'none' | 'fixed' | 'exponential';
      readonly firstMs: number;
      readonly mostMs: number;
    };
    /** Opens for openMs after so many failures of a node in a row; null: there is no breaker. */
    readonly breaker: { readonly failures: number; readonly openMs: number } | null;
    /** The most commands in one request. */
    readonly batch: number;
    readonly maxSessions: number;
    /** How clients reach real nodes; absent: over HTTP, or by the client of a system. */
    readonly path?: 'udp';
    /** Processes that share the load; absent: the runner decides. */
    readonly generators?: number;
  };
  readonly warmupMs: number;
  readonly measureMs: number;
  /** How long open commands may still take after the measure window. The run ends earlier when none is left. */
  readonly settleMs: number;
  /** Parts of the measure window with figures of their own. Times count from the start of the run. */
  readonly phases?: readonly { readonly name: string; readonly fromMs: number; readonly toMs: number }[];
  /** What `lab plot` draws; absent: every kind that fits. */
  readonly plots?: readonly PlotRequest[];
  readonly detail: Detail;
  /**
   * The faults, in order of time. atMs counts from the start of the run, warm-up included. index counts the faults of
   * the experiment from 0. phase is `begin` at the first action of a fault, and `end` at the last of several.
   */
  readonly schedule: readonly {
    readonly atMs: number;
    /** Only hunts set it, and only the simulator can follow it. */
    readonly aim?: Aim;
    readonly fault: { readonly name: string; readonly index: number; readonly phase: 'begin' | 'middle' | 'end' };
    readonly action: Action;
  }[];
  /** orNone: the figure may also have no value, where the protocol has no such thing. */
  readonly thresholds: readonly {
    readonly metric: string;
    readonly below?: number;
    readonly above?: number;
    readonly orNone?: true;
  }[];
  /** What the experiment expects, in the unit of each figure. violated.CLAIM is a percentage of the repetitions. */
  readonly predictions?: readonly { readonly figure: string; readonly value: number }[];
  /** What the experiment asks for, and this run does not get. network: the links between the members of a system. */
  readonly unapplied?: readonly ('network' | 'clocks' | 'disk.fsync' | 'failureDetection')[];
  /** What the user should know before the run. */
  readonly warnings: readonly string[];
};

/** Everything that happened, in one stream: events of nodes, of clients (node 'load') and of the lab (node 'lab'). */
export type LabEvent = {
  /** True time since the nodes were released. */
  readonly atMs: number;
  readonly node: NodeId;
  readonly life: number;
  readonly sequence: number;
} & (NodeEvent | ClientEvent | RunEvent);

/** closed: attempts pass; open: none does; half-open: one is let through to try. */
export type BreakerState = 'closed' | 'open' | 'half-open';

/** What the load generator saw. `client` is a session such as 'c17', and `region` is where its requests come from. */
export type ClientEvent =
  /** atMs is the first send, and intendedMs when the arrival was planned. Latency counts from intendedMs. */
  | {
      readonly type: 'invoke';
      readonly client: string;
      readonly region: string;
      readonly command: Command<KeyOperation>;
      readonly intendedMs: number;
    }
  /** A request for this command leaves for a node: the first one, and every retry. */
  | { readonly type: 'attempt'; readonly client: string; readonly id: CommandId; readonly to: NodeId }
  /** An attempt was refused, or broke, or no breaker let it through. The client tries again after waitMs. */
  | { readonly type: 'back-off'; readonly client: string; readonly id: CommandId; readonly waitMs: number }
  /** The breaker between the clients of a region and a node has changed; it begins closed. */
  | { readonly type: 'breaker'; readonly region: string; readonly to: NodeId; readonly state: BreakerState }
  /** The final outcome of the command. */
  | { readonly type: 'reply'; readonly client: string; readonly id: CommandId; readonly reply: Reply }
  /** How well the generator itself keeps up, once a second and at the end. */
  | {
      readonly type: 'generator';
      readonly sendLagMs: number;
      readonly loopDelayMs: number;
      readonly cpuPct: number;
      readonly sessions: number;
      readonly capped: number;
    };

/** What the lab did to the cluster, and what it measured of the network. */
export type RunEvent =
  /** The links are those of linkSchedule at plannedMs. skipped: earlier steps that were passed over, being late. */
  | { readonly type: 'scheduled-links'; readonly plannedMs: number; readonly skipped: number }
  /**
   * Probes between two places. idle: all of them, before the run; during: some of them, while it goes. Those of node
   * 'load' are round trips of its clients.
   */
  | ({ readonly type: 'certificate'; readonly phase: 'idle' | 'during' } & Probes)
  /** What a kernel counted on the links that were as planned all the time; told at the end. */
  | { readonly type: 'counters'; readonly links: readonly LinkCounters[] }
  | { readonly type: 'action'; readonly action: Action; readonly plannedMs: number; readonly nodes: readonly NodeId[] }
  /**
   * After the load all members were killed and started again. The reads that follow find out whether acknowledged
   * writes are still there.
   */
  | { readonly type: 'read-back'; readonly nodes: readonly NodeId[] }
  /** The first event of a run on several machines. clockBoundMs: how far the times of any two may differ. */
  | {
      readonly type: 'machines';
      readonly machines: readonly (Machine & { readonly name: string; readonly clockBoundMs: number })[];
      readonly clockBoundMs: number;
    }
  /**
   * Once a second for each of them. busyPct: of all its processors, whatever runs there. offsetMs: how far its
   * monotonic clock is ahead of the one that times the run, give or take boundMs.
   */
  | {
      readonly type: 'machine';
      readonly name: string;
      readonly busyPct: number;
      readonly offsetMs: number;
      readonly boundMs: number;
    }
  /** An action is in force on one of them. */
  | { readonly type: 'effect'; readonly name: string; readonly action: Action['type']; readonly plannedMs: number }
  /** A change of membership. The lab asks one node after the other under the same id, until one answers. */
  | { readonly type: 'submitted'; readonly command: Command<Reconfigure> }
  | { readonly type: 'answered'; readonly id: CommandId; readonly reply: Reply; readonly attempts: number }
  | {
      readonly type: 'fault';
      readonly phase: 'begin' | 'end';
      readonly name: string;
      readonly index: number;
      readonly nodes: readonly NodeId[];
      /** Of a partition that begins: 'n1 n2 | n3', or 'n1 -> n2' one way; who hands the leadership over to whom. */
      readonly sides?: string;
    };

/**
 * Turns its parameters into timed actions, and does nothing itself. A selector is resolved once per fault: the restart
 * that follows a crash restarts the node that was crashed, and not the new leader.
 */
// oxlint-disable-next-line typescript/no-explicit-any -- the registry holds faults of every parameter type
export interface Fault<P = any> {
  readonly name: string;
  readonly summary: string;
  /** The main argument arrives as `value`: `leader` of `crash: leader`. */
  readonly params: z.ZodType<P>;
  actions(
    params: P,
    cluster: { readonly nodes: readonly NodeId[]; readonly links: LinkMatrix },
    random: () => number,
  ): readonly { readonly afterMs: number; readonly action: Action }[];
}

/** A sequential specification, against which the answers are checked for linearizability. */
export interface Model<S> {
  readonly initial: S;
  /** Operations of different partitions do not affect each other. */
  partition(op: KeyOperation): string;
  /** value: what the client was answered. */
  step(state: S, op: KeyOperation, value: string | null): { readonly legal: boolean; readonly state: S };
  /** Equal states have equal keys. */
  key(state: S): string;
  /** Can appends alone, or nothing at all, lead from this state to one in which a get answers this? Absent: unknown. */
  leadsTo?(state: S, value: string | null): boolean;
}

/** What clients ask, and which answers are correct. */
// oxlint-disable-next-line typescript/no-explicit-any -- the registry holds workloads of every parameter type
export interface Workload<P = any> {
  readonly name: string;
  readonly summary: string;
  readonly params: z.ZodType<P>;
  /** An endless iterator for one session. Each `next` brings the latest answer to the session; null: none yet. */
  operations(params: P, client: number, random: () => number): Iterator<KeyOperation, never, Reply | null>;
  // oxlint-disable-next-line typescript/no-explicit-any -- the state is the model's own
  readonly model: Model<any>;
}

/** Reads the events of a run and says whether a property held. */
export interface Check {
  readonly name: string;
  readonly summary: string;
  readonly claim: Claim | null;
  /**
   * clients: the answers to clients are enough for it. By default it needs what nodes report, and is left out where
   * they report nothing.
   */
  readonly reads?: 'clients';
  /** swap: a place outside memory for what the check remembers of a long run. */
  // oxlint-disable-next-line typescript/no-explicit-any -- any workload's model
  begin(plan: Plan, model: Model<any>, swap?: Swap): { observe(event: LabEvent): void; finish(): Verdict };
}

/** A place to which the events and the summary of each run are written. */
export interface Sink {
  readonly name: string;
  readonly summary: string;
  open(plan: Plan, folder: string): Promise<OpenSink>;
  /** The address of a page that compares the runs of an experiment that began since this Unix time. */
  viewAll?(experiment: string, sinceMs: number): string;
}

/** A sink for one run. */
export interface OpenSink {
  /** Gets every event in order of atMs. Those of real processes come when the run has ended. */
  write(event: LabEvent): void;
  close(summary: Summary): Promise<void>;
  /**
   * Gets some events of real processes during the run, in order and about two seconds late: those of clients, faults
   * and links, and what nodes report of themselves, but no single messages, flushes or commits. All of them come to
   * write() later. A simulated run has none.
   */
  live?(event: LabEvent): void;
  /** Resolves when the sink can take more. A replay waits for it now and then; a run cannot. */
  ready?(): Promise<void>;
  /** After close(): the address of a page that shows the run. */
  view?(): string;
  /** After the first live(): the address of a page that follows the run. */
  viewLive?(): string;
}

/**
 * Phases of the start, in order: there is a place for each node; all nodes answer and their links are in force; the
 * idle network is measured; the nodes are released.
 */
export type StartPhase = 'placed' | 'ready' | 'certified' | 'released';

/** What a runner gets beside the plan. */
export type RunContext = {
  readonly emit: (event: LabEvent) => void;
  /** Wants some events during the run, as OpenSink.live() does. */
  readonly live?: (event: LabEvent) => void;
  /** Is told the Unix time of the run's start, where time is real. */
  readonly began?: (unixMs: number) => void;
  /** Is told each phase of the start, where time is real. A start that has to be repeated begins with the first. */
  readonly reached?: (phase: StartPhase) => void;
  /** Is told the machine of the nodes, where that is not the lab's own. */
  readonly ranOn?: (machine: Machine) => void;
  /** Set by Ctrl-C: the runner ends early, leaves nothing behind and returns. */
  readonly stop: { readonly requested: boolean };
  /** An existing folder for this run. */
  readonly folder: string;
  /** Takes a few words on what is happening, and the share of the run that is done. */
  readonly progress: (text: string, share: number) => void;
};

/** What results say about the machine that was measured. */
export type Machine = {
  readonly node: string;
  readonly os: { readonly platform: string; readonly kernel: string; readonly arch: string };
  readonly cpu: { readonly model: string; readonly cores: number };
  readonly memoryBytes: number;
  /** Over one, five and fifteen minutes, when the command began. */
  readonly loadAverage: readonly number[];
};

/** oneWayMs: half the round trip from each to each, where links stay as they are. */
export type Machines = { readonly names: readonly string[]; readonly oneWayMs?: readonly (readonly number[])[] };

/** notice: why this is not the best shaper of the runner, and what would help. machines: where there are several. */
export type ShaperChoice = { readonly shaper: string; readonly notice: string | null; readonly machines?: Machines };

/** Carries out plans: in the simulator, or on real processes somewhere. */
export interface Runner {
  readonly name: string;
  readonly summary: string;
  readonly supports: ReadonlySet<Action['type']>;
  probe(): Promise<Probe>;
  /**
   * Finds the shaper that was asked for, or with 'auto' the best that works here. Rejects with a LabError. Absent: the
   * runner shapes links by itself.
   */
  chooseShaper?(asked: string): Promise<ShaperChoice>;
  /** Emits every event of the run in order of atMs. */
  run(plan: Plan, context: RunContext): Promise<void>;
  /** Measures the idle network of the plan and emits the probes. No protocol runs. */
  certify(plan: Plan, context: RunContext): Promise<void>;
}

/** All that is known of a run when it is over. */
export type Summary = {
  readonly version: 1;
  readonly plan: Plan;
  /** Ctrl-C ended the run, and the figures cover only a part of it. */
  readonly partial: boolean;
  /** false: a claim is violated or the run is invalid, so the figures must not be published. */
  readonly publishable: boolean;
  /** Why the run is invalid as a measurement; empty: it is valid. */
  readonly invalid: readonly string[];
  /** The same and the milder ones as codes; the root cause is first. Absent: an older lab wrote the summary. */
  readonly reasons?: readonly Reason[];
  /** Whether later runs may be compared with this one. `because` has all reasons of `invalid`, and milder ones. */
  readonly baseline: { readonly fit: boolean; readonly because: readonly string[] };
  /** By the names in docs/reference/metrics.md. */
  readonly metrics: { readonly [name: string]: Figure };
  readonly regions: readonly RegionRow[];
  /** Those that the run has completed. Absent: the plan has none. */
  readonly phases?: readonly PhaseRow[];
  readonly expected: readonly ExpectedRow[];
  /** The same for normal operation, where harmless faults make that longer than the time before the first fault. */
  readonly normalExpected?: readonly ExpectedRow[];
  /** Absent: nobody led, leadership is not stable, or an older lab wrote the summary. */
  readonly leader?: RunLeader;
  /** The longest gap between commits that overlaps each fault, whatever caused it. `timeline` has the causes. */
  readonly outages: readonly Outage[];
  /** Absent: an older lab wrote the summary. */
  readonly timeline?: Timeline;
  /** Nodes that run but take no part. Absent: an older lab wrote the summary. */
  readonly silentNodes?: readonly SilentNode[];
  /** Absent: only some messages were recorded, or an older lab recorded no arrivals. */
  readonly attribution?: AttributionSummary;
  /** Absent: the network was not measured. */
  readonly certificate?: Certificate;
  /** Absent: the run was not spread over machines. */
  readonly machines?: readonly MachineRow[];
  readonly verdicts: readonly Verdict[];
  /** The checks that were left out, because they need what nodes report, and `power-loss`. Absent: none. */
  readonly notChecked?: readonly string[];
  /** Only for a third-party system, whose verdict `durability` is that after SIGKILL. */
  readonly durability?: readonly DurabilityVerdict[];
  /** The thresholds that were missed. */
  readonly missed: readonly string[];
};

/** The one extension point: the default export of a module given with --plugin. The built-ins are a Plugin too. */
export interface Plugin {
  readonly protocols?: readonly AnyProtocol[];
  readonly workloads?: readonly Workload[];
  readonly faults?: readonly Fault[];
  readonly checks?: readonly Check[];
  /** Used by the runs that name them, beside `files`. */
  readonly sinks?: readonly Sink[];
  /** For `lab protocol NAME …`. */
  readonly commands?: readonly ProtocolCommand[];
}

/** A command that a protocol brings along. */
export interface ProtocolCommand {
  /** The name of the protocol. */
  readonly name: string;
  readonly summary: string;
  /**
   * argv: the words after the name. stop: set by Ctrl-C. Resolves to the exit code. Wrong input is thrown as a LabError
   * or as an error of commander.
   */
  run(argv: readonly string[], stop: { readonly requested: boolean }): Promise<number>;
}
