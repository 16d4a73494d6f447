// The contract between a consensus protocol and the lab. Read this file first.
//
// A protocol is a pure state machine: inputs arrive through the handlers of Machine, effects leave through the methods
// of Env. It never sees a socket, a disk, a clock or the name of the runner. Safety rests on one rule: a `send` leaves
// only when every earlier `persist` is durable. Everything else happens at once.
//
// Data is declared as a `type`, behaviour as an `interface`: only types are assignable to Json.

export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json | undefined };

/** 'n1', 'n2' and so on, in the order of the experiment file. */
export type NodeId = string;
/** A session and a sequence number, joined by the last colon: 'c1:17'. A retry keeps the id. */
export type CommandId = string;

/** What clients ask for. Each operation concerns one key. */
export type KeyOperation =
  | { readonly type: 'get'; readonly key: string }
  | { readonly type: 'put'; readonly key: string; readonly value: string }
  /** Compare and set: answers 'true' or 'false'. */
  | { readonly type: 'cas'; readonly key: string; readonly expect: string | null; readonly value: string }
  | { readonly type: 'append'; readonly key: string; readonly value: string };
/**
 * A change of membership, requested by the lab. It changes no key, answers null, and reaches only protocols that are
 * `reconfigurable`. Once it is committed, the new configuration alone is in force, and removed nodes may be switched
 * off.
 */
export type Reconfigure = {
  readonly type: 'reconfigure';
  readonly add: readonly NodeId[];
  readonly remove: readonly NodeId[];
  /** Become learners: they receive everything, and have no vote until another change adds them. */
  readonly learn?: readonly NodeId[];
};
export type Operation = KeyOperation | Reconfigure;

export type Command<O extends Operation = Operation> = { readonly id: CommandId; readonly op: O };

/**
 * The place of a command in the log. The epoch is the one in which the command was first proposed for this slot, the
 * same on every node. Slots count from 1.
 */
export type Position = { readonly epoch: number; readonly slot: number };

export type Status = {
  /** Its name for what the node does, such as 'follower', 'candidate' or 'backup'. */
  readonly role: string;
  /** The leader that this node knows; itself if it leads, null if it knows none. */
  readonly leader: NodeId | null;
  readonly epoch: number;
  readonly lastSlot: number;
  readonly commitSlot: number;
  /** The configurations in force, oldest first. */
  readonly configurations: readonly {
    readonly slot: number;
    readonly members: readonly NodeId[];
    /** Nodes that receive everything and have no vote. */
    readonly learners?: readonly NodeId[];
  }[];
  /** True while the node leaves the members, but others still need it. A planned stop waits for the end of this. */
  readonly leaving?: boolean;
};

export type Claim = 'agreement' | 'validity' | 'linearizability' | 'durability' | 'one-leader-per-epoch';

export type Problem = { readonly level: 'error' | 'warning'; readonly option: string; readonly message: string };

/** What a machine may do. All times are in milliseconds. */
export interface Env<Message, Entry, Options> {
  readonly self: NodeId;
  /** The initial configuration. A joining node finds its contacts here. */
  readonly members: readonly NodeId[];
  /** True for a node that belongs to no configuration yet. */
  readonly joining: boolean;
  /**
   * True if earlier lives of this node wrote to a disk that is empty now. It has forgotten its votes, and may not vote
   * until nothing can depend on them.
   */
  readonly diskLost?: boolean;
  readonly options: Options;
  readonly maxMessageBytes: number;
  /** The logical address in the plan, not the socket's: it is the same on every runner, and STICK hashes it. */
  address(id: NodeId): string;
  /** A monotonic clock, which drifts with the node's oscillator. */
  now(): number;
  /** Unix time as read from this node's NTP-disciplined clock. */
  wallClock(): number;
  /** Returns a number in [0, 1). Seeded per node and life. */
  random(): number;
  /** Appends to the durable log. A crash keeps a prefix of the entries, which may end within one call's entries. */
  persist(...entries: Entry[]): void;
  /** Replaces everything persisted so far, all or nothing. */
  checkpoint(entries: readonly Entry[]): void;
  /**
   * Replaces everything persisted so far by entries that say the same. Nothing waits for it: the log goes on while they
   * are written, and a crash leaves the old log or the new one. The lab always provides it; it is optional for the sake
   * of tests with an Env of their own. The entries must not change after the call.
   */
  compact?(entries: readonly Entry[]): void;
  /** Sends once every earlier persist and checkpoint is durable. A message to self then arrives in a later turn. */
  send(to: NodeId | readonly NodeId[], message: Message): void;
  /** Sends at once. Use it only for what no later life of this node can contradict, and never to self. */
  sendBeforeDurable(to: NodeId | readonly NodeId[], message: Message): void;
  /**
   * Reports a command stored at this position but not yet committed. May be repeated: the latest call wins. Ignored at
   * or below the applied slot.
   */
  place(id: CommandId | null, at: Position): void;
  /**
   * Reports a decision. It must rest on durable votes alone, so count yourself only through a message to self. Slots
   * are committed in order and without gaps (asserted). A null command is a no-op, a signature or the like.
   */
  commit(command: Command | null, at: Position): void;
  /**
   * Reports that this command certainly did not and will not happen through this node; 'malformed' means through no
   * node.
   */
  reject(id: CommandId, reason: 'not-leader' | 'no-quorum' | 'busy' | 'malformed', leader?: NodeId): void;
  /** Answers a read outside the log, once afterSlot is applied. */
  serve(command: Command, afterSlot: number): void;
  /** The encoded size in bytes, for batching up to maxMessageBytes. */
  sizeOf(message: Message): number;
  /** The state of the replicated state machine, which Replica owns. */
  snapshot(): { readonly state: Json; readonly at: Position };
  /**
   * Installs a snapshot. It must not be older than the applied slot (asserted). Clients whose commands it includes are
   * answered, and other commands that wait for this machine reach it again in the same turn.
   */
  restore(state: Json, at: Position): void;
  /** Sets a timer; one that is set again under its name moves. When it fires, now() has reached the time. */
  setTimer(name: string, afterMs: number): void;
  /** Fires when wallClock() reaches this time, or at once if it has. */
  setAlarm(name: string, wallClockMs: number): void;
  /** Clears a timer or an alarm. */
  clearTimer(name: string): void;
  trace(name: string, detail?: Json): void;
}

/**
 * The machine of one protocol on one node. It keeps its state in ordinary fields (no #private fields, closures or
 * generators): the explorer hashes every field but `env`.
 */
export interface Machine<Message, Entry> {
  /** Receives the entries that survived the last life, in order. */
  start(entries: readonly Entry[]): void;
  message(from: NodeId, message: Message): void;
  /** A timer or an alarm has fired. */
  timer(name: string): void;
  /** Receives the commands of one turn. Ids that were placed before may repeat; Replica itself answers applied ones. */
  commands(batch: readonly Command[]): void;
  /** Called once after the last input of a turn, to send what was gathered. */
  turn?(): void;
  /**
   * Called after a turn in which the durable log has become much longer than what it says. The machine then calls
   * env.compact. Without this member the log grows for ever.
   */
  compact?(): void;
  /**
   * Called on a leader to make this node the leader, or with null the one that is ready first: for the fault
   * `transfer-leader`, and before the leader is stopped in order. The machine gives up by itself if it takes too long.
   */
  transferLeadership?(to: NodeId | null): void;
  /** Must be cheap: it is read after every turn. */
  status(): Status;
  readonly routes?: { readonly [route: `GET /${string}`]: Route };
}

export type Route = (query: { readonly [key: string]: string | undefined }) => {
  readonly status: number;
  readonly body: Json;
};

/** How the leader changes, for selectors and pinning: only when it fails, in each epoch by rule, or there is none. */
export type Leadership = 'stable' | 'rotating' | 'none';

/**
 * What the lab has to know of anything that it measures, a protocol or a system of others. A missing member takes the
 * strictest default.
 */
export interface Subject<Options> {
  readonly name: string;
  readonly summary: string;
  /** The names, types and default values of its options. */
  readonly defaults: Options;
  /**
   * The guarantees that it claims; by default all. A literal variant of a paper may claim fewer. Progress is not listed
   * here: it is expected of every protocol that claims agreement, except as `blocking` says.
   */
  claims?(options: Options): readonly Claim[];
  /**
   * False: it goes on as long as a majority is up, also while one link is down. True: it may stand still while any node
   * is down, as two-phase commit does, and goes on once all are back. Absent: like false, except that a stall behind a
   * failed link is only a finding of `lab conform`.
   */
  readonly blocking?: boolean;
  /**
   * Fills in 'auto' values and the pinned leader, and reports impossible ones (such as q1 + q2 ≤ N). Pure; called while
   * planning.
   */
  resolve?(options: Options, facts: Facts): { readonly options: Options; readonly problems: readonly Problem[] };
  /** By default 'stable'. Only a stable leader can be pinned; with 'none' the selector `leader` is refused. */
  leadership?(options: Options): Leadership;
  /** By default true. False: a crashed node returns under a new id. */
  readonly restartable?: boolean;
  /**
   * By default false. True: while a majority has its disks, the others may return with empty ones (`env.diskLost`), and
   * it keeps what it claims and serves clients again. A function answers for the given options, resolved or not.
   */
  readonly survivesLostDisk?: boolean | ((options: Options) => boolean);
  /**
   * By default false. True: the operation `reconfigure` changes its members, and nodes may join. A function answers for
   * the given options, resolved or not.
   */
  readonly reconfigurable?: boolean | ((options: Options) => boolean);
  /** By default false. True: `reconfigure` may also name nodes that `learn`. */
  readonly learners?: boolean;
  /**
   * By default false. True: its machine has `transferLeadership`. A function answers for the given options, resolved or
   * not.
   */
  readonly transfersLeadership?: boolean | ((options: Options) => boolean);
  /**
   * Its longest period in ms, such as an election timeout or a round; by default 1000. `options` are resolved. A hunt
   * draws delays beyond it, and expects clients to be served again within ten such periods after the last fault.
   */
  longestPeriodMs?(options: Options): number;
  /**
   * The clock period that commands wait for, such as a round or a signature; `options` are resolved. Without it, such a
   * wait stays unexplained in the attribution of latencies; with it, the lab warns of a load that keeps step with the
   * period.
   */
  tick?(options: Options): Tick | null;
  /**
   * The largest message that it needs with these resolved options, up to 16 MiB. It raises `env.maxMessageBytes` above
   * the default of 60,000, unless the experiment sets `network.message`.
   */
  messageBytes?(options: Options): number;
  /**
   * By default false. True: `expected` is asked for reads and for writes, which have medians of their own. A function
   * answers for the given options.
   */
  readonly readsDiffer?: boolean | ((options: Options) => boolean);
  /** The closed form of the commit latency that a client sees, or null where the protocol states none. */
  expected?(options: Options, facts: Facts, load: ExpectedLoad): Expected | null;
  /**
   * How timeouts replace a crashed leader, or null where they do not. Reports compare outages with what this predicts.
   */
  election?(options: Options, facts: Facts): Election | null;
}

/** Everything the lab knows of a protocol. */
export interface Protocol<Message extends Json, Entry extends Json, Options> extends Subject<Options> {
  create(env: Env<Message, Entry, Options>): Machine<Message, Entry>;
  /** By default false. True: log epochs never fall from one slot to the next. */
  readonly epochsRiseWithSlot?: boolean;
  /**
   * By default false. True: neither sender nor receiver changes any part of a message once it is sent. The simulator
   * then hands messages over without encoding them, which is much faster, and checks this promise on a sample.
   */
  readonly immutableMessages?: boolean;
  /**
   * Options worth trying on this network so that `tolerate` nodes may be down; `facts.leader` is null. By default the
   * default options alone.
   */
  advice?(facts: Facts, tolerate: number): readonly Advice<Options>[];
}

/** Some options, and what they are good for. */
export type Advice<Options> = { readonly options: Partial<Options>; readonly because: string };

export type Election = {
  /**
   * A node campaigns when it has heard nothing of the leader for so long. Each node draws from this range, uniformly.
   */
  readonly timeoutMs: readonly [number, number];
  /** The interval between messages of an idle leader. */
  readonly heartbeatMs: number;
  /**
   * A candidate first asks whether it would be elected. A node refuses if it heard a leader within the shortest
   * timeout.
   */
  readonly preVote: boolean;
  /** True: a node refuses until its own timeout has expired. */
  readonly sticky?: boolean;
  /**
   * True: every candidate has its own ballots, and a higher one takes over the votes of a lower one. False: a node
   * votes once per term.
   */
  readonly ballots: boolean;
  /** The votes that a candidate needs, its own included. */
  readonly votes: number;
};

/** The name is one word, such as 'round'. */
export type Tick = { readonly name: string; readonly periodMs: number };

export type ExpectedLoad = {
  /** The client's region, which has rows in facts.oneWayMs. */
  readonly client: string;
  readonly entry: NodeId;
  readonly leader: NodeId | null;
  readonly atFollower: 'forward' | 'redirect';
  readonly ratePerSecond: number | null;
  /** Set where reads cost something else than writes (`readsDiffer`). */
  readonly operation?: 'read' | 'write';
  /** Set with `operation`; null: as many as are answered. */
  readonly writesPerSecond?: number | null;
};

/**
 * A latency distribution as a mixture of uniform ones (a point where fromMs equals toMs). The weights sum to 1. Mean,
 * percentiles and Kolmogorov–Smirnov distance follow from it.
 */
export type Expected = readonly { readonly weight: number; readonly fromMs: number; readonly toMs: number }[];

export type Facts = {
  readonly members: readonly NodeId[];
  /** The region of each node. */
  readonly regions?: { readonly [node: string]: string };
  /** The leader that the experiment pins, or null. */
  readonly leader: NodeId | null;
  readonly oneWayMs: { readonly [from: string]: { readonly [to: string]: number } };
  /** The largest |clock − true time| that the plan allows for. */
  readonly clockErrorMs: number;
  readonly fsyncMs: number;
  readonly frameBytes: number;
  // The rest is for the defaults and warnings of `resolve`. It is absent where no experiment is planned.
  /** The load before any fault multiplies it. An open loop has a rate, a closed loop has connections. */
  readonly load?: {
    readonly ratePerSecond: number | null;
    readonly connections: number | null;
    /** The mean size of a command as JSON. */
    readonly commandBytes: number;
  };
  /** The highest loss of a link between nodes, without faults: 0 to 1. */
  readonly loss?: number;
  /** The bandwidth of the slowest link between nodes; null if none is limited. */
  readonly bytesPerSecond?: number | null;
  /** The bandwidth of each limited link between nodes; absent if there is none. */
  readonly linkBytesPerSecond?: { readonly [from: NodeId]: { readonly [to: NodeId]: number } };
  /** `network.message`, if the experiment sets it. */
  readonly maxMessageBytes?: number;
  /** After how much silence a node should suspect its leader, where the experiment sets that for all protocols. */
  readonly failureDetectionMs?: number | null;
};

// oxlint-disable-next-line typescript/no-explicit-any -- a registry holds protocols of every Message, Entry and Options
export type AnyProtocol = Protocol<any, any, any>;
// oxlint-disable-next-line typescript/no-explicit-any -- figures are made of subjects with every kind of options
export type AnySubject = Subject<any>;

/** Infers Message and Entry from `create`, and checks the object's type. */
export function protocol<Message extends Json, Entry extends Json, Options>(
  definition: Protocol<Message, Entry, Options>,
): Protocol<Message, Entry, Options> {
  return definition;
}
