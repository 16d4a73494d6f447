// What each command prints with `--json`. The compiler holds the commands to these types, and `npm run reference` makes
// docs/reference/json.schema.json from them, with the comments as descriptions. Programs read the documents: a field
// may be added, but none is removed or changes its meaning.

import type { Analysis } from '../../netem/analysis.ts';
import type { Certificate } from '../../netem/certificate.ts';
import type { LinkMatrix } from '../../netem/link.ts';
import type { Profile } from '../../netem/profiles.ts';
import type { CommandId, Json, KeyOperation, NodeId } from '../../node/contract.ts';
import type { Search } from '../experiment/search.ts';
import type { Summary } from '../kinds.ts';
import type { Agreement } from '../report/agreement/agreement.ts';
import type { GroupFigures } from '../report/experiment-summary.ts';
import type { NodeImage } from '../runners/docker/image.ts';
import type { DockerLeftOver } from '../runners/docker/left-over.ts';
import type { ClusterStatus, FaultBegun, Healed, Submitted } from '../runners/live-cluster/control-protocol.ts';
import type { SwarmChange } from '../runners/machines/swarm.ts';
import type { Difference } from '../sinks/run-files/differences.ts';
import type { Candidate, Chosen } from '../studies/advice/candidates.ts';
import type { Measured } from '../studies/advice/confirmed.ts';
import type { Wish } from '../studies/advice/wish.ts';
import type { Calibration } from '../studies/calibration.ts';
import type { Row } from '../studies/compare/rank-rows.ts';
import type { GateReport } from '../studies/gate/pairs-report.ts';
import type { Judged, PairOfRuns, PairsVerdict } from '../studies/gate/pairs.ts';
import type { Finding, Verdict } from '../studies/gate/verdict.ts';
import type { Estimate } from '../studies/reproduce/estimate.ts';
import type { Published } from '../studies/reproduce/published.ts';
import type { Reproduced } from '../studies/reproduce/verdict.ts';
import type { Found } from '../studies/search/found.ts';
import type { Sighting as Conformance } from '../verification/conformance/scenes.ts';
import type { Progress } from '../verification/explore/explorer.ts';
import type { FoundFile } from '../verification/explore/found-file.ts';
import type { HuntCase } from '../verification/hunt/case.ts';
import type { Hunted } from '../verification/hunt/run.ts';
import type { HuntTotals } from '../verification/hunt/tally.ts';
import type { Finding as MachineFinding } from './doctor/finding.ts';
import type { Skipped } from './hunt/corpus.ts';
import type { Kept } from './hunt/keep.ts';
import type { ProtocolDocuments } from './protocol/protocol-documents.ts';

/** The documents by the words of their command. */
export type JsonDocuments = ProtocolDocuments & {
  readonly advise: AdviseDocument;
  readonly append: SubmittedDocument;
  readonly calibrate: CalibrateDocument;
  readonly cas: SubmittedDocument;
  readonly check: CheckDocument;
  readonly clean: CleanDocument;
  readonly cluster: ClusterDocument;
  readonly compare: CompareDocument;
  readonly conform: ConformDocument;
  readonly doctor: DoctorDocument;
  readonly down: DownDocument;
  readonly explore: ExploreDocument;
  /** The fault that has begun. */
  readonly fault: FaultBegun;
  readonly gate: GateDocument;
  readonly get: SubmittedDocument;
  /** The faults that were ended. */
  readonly heal: Healed;
  readonly hunt: HuntDocument;
  /** The Docker image of the nodes. */
  readonly 'image build': NodeImage;
  readonly list: ListDocument;
  readonly 'machines join': MachinesDocument;
  readonly 'machines leave': MachinesDocument;
  readonly new: NewDocument;
  readonly plot: PlotDocument;
  readonly put: SubmittedDocument;
  readonly replay: ReplayDocument;
  readonly reproduce: ReproduceDocument;
  readonly run: RunDocument;
  /** The nodes, the leader and the faults of a live cluster. */
  readonly status: ClusterStatus;
  readonly up: UpDocument;
  readonly verify: VerifyDocument;
  readonly wan: WanDocument;
};

/** What became of each machine. */
type MachinesDocument = { readonly machines: readonly SwarmChange[] };

/** Why something was refused. */
type Problem = {
  /** One of those in docs/reference/errors.md. */
  readonly code: string;
  readonly message: string;
  readonly hint: string;
};

/** The recommended protocols with their figures, in the order of the table. */
type AdviseDocument = {
  /** What was asked for. */
  readonly wish: Wish;
  /** The number of choices that were compared in theory. */
  readonly tried: number;
  readonly advice: readonly Advice[];
  /** The place of the best choice in `advice`, from 0; null: nothing is recommended. */
  readonly best: number | null;
  /** Why protocols are left out. */
  readonly leftOut: readonly string[];
};
type Advice = Omit<Candidate, 'plan'> &
  Omit<Chosen, 'candidate'> & {
    /** All options of the protocol, with the computed ones. */
    readonly resolved: Json;
    /** The figures of simulated runs. */
    readonly measured: Measured;
  };

/** A command to a live cluster, and its answer. */
type SubmittedDocument = Submitted & { readonly op: KeyOperation };

/** The verdict on each history. */
type CheckDocument = { readonly histories: readonly (JudgedHistory | RefusedHistory)[] };
type JudgedHistory = {
  readonly path: string;
  readonly format: string;
  readonly linearizable: boolean | 'unknown';
  /** The verdict in words. */
  readonly because: string;
  readonly operations: number;
  readonly keys: number;
  /** How many steps the search took. */
  readonly steps: number;
  readonly tookMs: number;
  /** A value of `--initial` under which this violated history is linearizable. */
  readonly linearizableWithInitial?: string;
  /** Only for a history that is not linearizable. */
  readonly counterexample?: Counterexample;
};
/** A file that is no valid history. */
type RefusedHistory = {
  readonly path: string;
  readonly format: string;
  readonly linearizable: null;
  readonly error: Problem;
};
/** The longest order of operations that explains the answers, and the operations that cannot follow it. */
type Counterexample = {
  readonly key: string;
  readonly legalPrefix: readonly CommandId[];
  /** The state after these operations. */
  readonly state: string;
  readonly stuck: readonly { readonly id: CommandId; readonly op: KeyOperation; readonly value: string | null }[];
};

/** What was left over from earlier labs. */
type CleanDocument = {
  /** true: nothing was removed. */
  readonly dryRun: boolean;
  readonly cleaned: readonly Cleaned[];
};
export type Cleaned =
  | { readonly what: 'process' | 'folder' | 'record' | 'run'; readonly name: string }
  | DockerLeftOver;

/** A live cluster, in one line as soon as it is up. */
type ClusterDocument = {
  /** Its name. */
  readonly cluster: string;
  /** The process to end with SIGTERM. */
  readonly pid: number;
  readonly protocol: string;
  readonly network: string;
  readonly nodes: readonly { readonly id: NodeId; readonly region: string }[];
};

/** The figures of finished runs, compared in pairs. */
type CompareDocument = {
  /** The folders, each with the number of its runs that count. */
  readonly sides: readonly { readonly name: string; readonly runs: number }[];
  readonly excluded: readonly { readonly folder: string; readonly because: string }[];
  /** Why figures of these runs may be inexact. */
  readonly doubts: readonly { readonly run: string; readonly because: string }[];
  readonly pairs: readonly {
    readonly base: ComparedRuns;
    readonly other: ComparedRuns;
    /** Why these are different measurements, which --force compares all the same. */
    readonly forced: readonly string[];
    /** Smaller differences between the two measurements. */
    readonly differences: readonly string[];
    readonly rows: readonly Row[];
  }[];
};
/** Runs that differ only in their seed. */
type ComparedRuns = {
  /** The place in `sides`, from 0. */
  readonly side: number;
  readonly label: string;
  /** The point of a sweep, or ''. */
  readonly point: string;
  /** The runner, and whether time was virtual. */
  readonly world: string;
  /** Their folders. */
  readonly runs: readonly string[];
};

/** One calibration for each protocol, or none if a run violated a claim. */
type CalibrateDocument = { readonly calibrations: readonly Calibration[] };

/** The paths of the files that were written; `figures` are the CSV files. */
type PlotDocument = { readonly pictures: readonly Picture[]; readonly figures: readonly string[] };
export type Picture = { readonly name: string; readonly path: string; readonly specification: string };

/** The result of each scene of the conformance suite. */
type ConformDocument = { readonly conforms: boolean; readonly rows: readonly SceneRow[] };
export type SceneRow = Conformance & {
  readonly protocol: string;
  readonly scene: string;
  readonly seed: string;
  /** Why the scene cannot be run with the given options. */
  readonly leftOut?: string;
};

/** What this machine has for the lab. */
type DoctorDocument = { readonly examined: readonly Examined[] };
export type Examined = MachineFinding & { readonly name: string; readonly neededFor: string };

/** What lab down did. */
type DownDocument = {
  /** Whether data and secrets were removed too. */
  readonly volumes: boolean;
};

/** The bounds of the search, what it found, and how far it came. */
type ExploreDocument = FoundFile & {
  readonly result: Progress & {
    /**
     * 'every state', 'every conversation up to the depth', 'violated', 'interrupted', or 'cut by' and the limit that
     * ended the search.
     */
    readonly outcome: string;
    readonly seconds: number;
    readonly memoryBytes: number;
  };
};

/** The verdict on a change, and what it rests on. `verdict` tells which of these documents it is. */
type GateDocument =
  | GateProblems
  | GateVerdict
  | GateUpdate
  | (GateReport & { readonly verdict: 'unsafe' })
  | GatePairs
  | GateSeeds;
/** With --sim: runs violate a claim or are invalid, so nothing was compared. */
type GateProblems = {
  readonly verdict: 'unsafe' | 'invalid';
  readonly violated: readonly string[];
  readonly invalid: readonly string[];
};
/** With --sim: the figures compared with their baselines. */
type GateVerdict = Verdict & {
  readonly verdict: 'regressed' | 'improved' | 'ok';
  readonly seeds: number;
  readonly remarks: readonly string[];
};
/** With --sim --update. */
type GateUpdate = {
  readonly verdict: 'updated';
  /** The files of the new baselines. */
  readonly written: readonly string[];
  readonly findings: readonly Finding[];
};
/** With --base and --head in real time. */
type GatePairs = GateReport & {
  readonly verdict: PairsVerdict['call'];
  readonly figures: readonly Judged[];
  readonly pairs: readonly PairOfRuns[];
};
/** With --base and --head in virtual time. */
type GateSeeds = GateReport &
  Pick<Verdict, 'limit' | 'findings'> & {
    readonly verdict: 'regressed' | 'inconclusive' | 'improved' | 'ok';
    readonly seeds: readonly string[];
  };

/** The totals of a hunt for each protocol, or with --replay one case. */
type HuntDocument = HuntsDocument | ReplayedCase;
type HuntsDocument = {
  /** false: a case violates a claim. */
  readonly ok: boolean;
  readonly hunts: readonly HuntOfProtocol[];
};
export type HuntOfProtocol = HuntTotals &
  Kept & {
    /** Cases of the corpus that this lab cannot run. */
    readonly skipped: readonly Skipped[];
  };
type ReplayedCase = Omit<Hunted, 'hunted'> & { readonly ok: boolean; readonly case: HuntCase };

/** Everything that an experiment can name. */
type ListDocument = {
  readonly protocols: readonly (Item & { readonly options: Json })[];
  /** Systems of others, each by its file. */
  readonly systems: readonly (Item & { readonly options: Json })[];
  readonly workloads: readonly Item[];
  readonly faults: readonly Item[];
  readonly checks: readonly Item[];
  readonly metrics: readonly (Item & { readonly unit: string })[];
  readonly networks: readonly (Item & { readonly regions: readonly string[] })[];
  readonly runners: readonly Item[];
  readonly shapers: readonly Item[];
  readonly sinks: readonly Item[];
};
export type Item = { readonly name: string; readonly summary: string };

/** What lab new wrote. */
type NewDocument = {
  /** The file that was written. */
  readonly path: string;
  /** Commands to go on with. */
  readonly next: readonly string[];
};

/** The summary of each run, judged again. */
type ReplayDocument = { readonly summaries: readonly Summary[] };

/** The tables of published measurements, with the repeated figures if they were repeated. */
type ReproduceDocument =
  | { readonly tables: readonly { readonly name: string; readonly title: string }[] }
  | { readonly tables: readonly ReproducedTable[] };
type ReproducedTable = Omit<Published, 'rows'> & {
  readonly name: string;
  readonly rows: readonly ReproducedRow[];
  readonly violated: readonly string[];
  readonly invalid: readonly string[];
  /** Why single runs do not count. */
  readonly leftOut: readonly string[];
};

type ReproducedRow = Omit<Reproduced, 'estimate'> & {
  readonly estimate:
    | (Omit<Estimate, 'value'> & {
        /** In the unit of the figure; null: beyond every number. */
        readonly value: number | null;
      })
    | null;
};

/** The results of an experiment, those of its search, or those of all experiments of a folder. */
type RunDocument = RunsDocument | SearchDocument | SetDocument;
type RunsDocument = {
  readonly experiment: string;
  /** Each run with its figures. */
  readonly summaries: readonly Summary[];
  /** The figures over all repetitions. */
  readonly groups: readonly GroupFigures[];
  /** How far every two runners agree. */
  readonly agreements: readonly Agreement[];
};
/** Of a folder, in the order of its files. */
type SetDocument = {
  readonly folder: string;
  readonly experiments: readonly RunsDocument[];
  /** What the runner or the protocol cannot do. */
  readonly leftOut: readonly { readonly experiment: string; readonly protocol: string; readonly because: string }[];
};
/** Of an experiment with a search: where its targets hold. */
type SearchDocument = {
  readonly experiment: string;
  readonly search: Search;
  /** One for each protocol on each runner. */
  readonly found: readonly Found[];
};

/** What was started, or with --prepare what is ready to be started. */
type UpDocument =
  | {
      readonly influxdb: { readonly url: string; readonly tokenFile: string };
      readonly grafana: { readonly url: string; readonly passwordFile: string };
    }
  | {
      readonly protocol: string;
      readonly nodes: readonly { readonly node: NodeId; readonly url: string }[];
      readonly tokenFile: string;
    }
  | { readonly prepared: readonly string[] };

/** Whether figures and verdicts follow from the recorded events. */
type VerifyDocument = {
  readonly folders: readonly {
    readonly folder: string;
    readonly ok: boolean;
    /** How many figures were compared; of an experiment, the rows over its repetitions. */
    readonly figures: number;
    readonly verdicts: number;
    /** Where a recorded value is not the one that follows. */
    readonly differences: readonly Difference[];
    /** Why the folder cannot be verified; null: it was. */
    readonly error: Problem | null;
  }[];
};

/** All networks, one of them, or with --measure what was measured of it. */
type WanDocument =
  | { readonly networks: readonly NetworkInShort[] }
  | {
      readonly network: NetworkInFull;
      /** What is unusual in it. */
      readonly warnings: readonly string[];
    }
  | {
      readonly network: string;
      readonly measured: readonly {
        readonly runner: string;
        readonly shaper: string;
        readonly nodes: readonly { readonly id: NodeId; readonly region: string }[];
        readonly certificate: Certificate;
      }[];
    };
export type NetworkInShort = Pick<Profile, 'name' | 'summary' | 'regions' | 'date' | 'source'> &
  Pick<Analysis, 'rtt' | 'withinMs'> & {
    /** measured, chosen or given, joined by 'and'. */
    readonly basis: string;
  };
export type NetworkInFull = Profile & {
  readonly basis: string;
  /** From region to region, as an experiment uses them. */
  readonly links: LinkMatrix;
  readonly analysis: Analysis;
};
