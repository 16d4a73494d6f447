// Makes the plans of an experiment: one for each protocol, combination of its sweep and repetition. All randomness is
// fixed here or follows from the seed of the plan, and whatever cannot run is refused before anything starts. Plans for
// two runners differ only in runner, shaper, fsyncMs and cpu.

import { sourceOf } from '../../netem/profiles.ts';
import { UNSHAPED } from '../../netem/tolerance.ts';
import { randomStream } from '../../node/kit/random.ts';
import type { Registry } from '../builtins.ts';
import type { Action, Machines, Plan } from '../kinds.ts';
import { peakFactor } from '../load/arrivals.ts';
import { planWithClientDefaults } from '../load/client-defaults.ts';
import { usesAutocannon } from '../load/generators.ts';
import type { Loop } from '../load/loop.ts';
import { membersOf } from '../members.ts';
import { notInjected } from '../systems/not-injected.ts';
import { ATTACHED } from '../systems/spec.ts';
import { clocksOf, TRUE_CLOCK, wordsOfClocks } from './clocks.ts';
import { wordsOfConditions } from './conditions.ts';
import { fail } from './document.ts';
import { environmentOf } from './environment.ts';
import type { Environment } from './environment.ts';
import type { Choice, Experiment, Settings, Variant } from './experiment.ts';
import { scheduleOf } from './fault-schedule.ts';
import { thresholdsFor } from './figure-values.ts';
import { drawLeader, ELECTED } from './first-leader.ts';
import { machinesOf, onMachines } from './machines.ts';
import { parityOf } from './parity.ts';
import { windowsOf } from './phases.ts';
import { predictionsFor } from './predictions.ts';
import { resolveOptions, SIMULATED_FSYNC_MS } from './protocol-options.ts';
import type { ResolvedOptions } from './protocol-options.ts';
import { checkSystem } from './system-choice.ts';
import { environmentFor, isShapedFor } from './unapplied.ts';

export type PlanRequest = {
  readonly runner: string;
  readonly supports: ReadonlySet<Action['type']>;
  /** Absent: the only one of the runner. */
  readonly shaper?: string;
  readonly machines?: Machines;
  readonly time?: 'virtual';
  /** Absent: the seed of the experiment, or '1'. Repetition k > 1 runs under `${seed}.${k}`. */
  readonly seed?: string;
  readonly repeat?: number;
  /** Replaces what load.rate says. both: each protocol runs once under either loop, side by side. */
  readonly load?: Loop | 'both';
  /**
   * elected: the nodes elect their first leader, unless the experiment names it. Absent: the seed draws it, the same
   * for all protocols.
   */
  readonly leader?: typeof ELECTED;
};

/**
 * 2026-01-01T00:00:00Z. A run starts within the hour after it, so that rounds by the wall clock meet it at any phase.
 */
const EPOCH_MS = 1_767_225_600_000;
const EPOCH_SPREAD_MS = 3_600_000;
/** Up to this rate every message is recorded as an event of its own. */
const DETAILED_RATE_PER_SECOND = 1000;
const UNDELAYED =
  'links in user space delay only what clients send: members of a system meet no delay, no loss and no cut';
const TRUE_TIME = 'clocks: not applied, because a third-party system reads the clock of the machine';
const OWN_TIMEOUTS = 'failureDetection: not applied, because its timeouts are fixed or set by an option';
const DETECTION = 'failureDetection' as const;
const MAX_SESSIONS = 1_000_000;
const MAX_PLANS = 10_000;

/** The settings changed for this loop; null: as they are. */
function withLoop(variant: Variant, loop: Loop | null): Variant {
  const { settings, document } = variant;
  const { load } = settings;
  if (loop === 'open' && load.rate === null)
    fail(
      document,
      ['load', 'rate'],
      'max is no rate, and the open loop needs one',
      'give it one, such as --rate 100/s, or ask for the closed loop alone',
    );
  return loop === 'closed'
    ? { ...variant, settings: { ...settings, load: { ...load, rate: null, batch: 1 } } }
    : variant;
}

/** peak: the largest factor by which faults multiply the rate. */
function loadOf({ settings: { load }, clients }: Environment, peak: number): Plan['load'] {
  const connections = clients.reduce((sum, { count }) => sum + count, 0);
  const enough =
    load.rate === null ? connections : Math.ceil((2 * load.rate * Math.max(1, peak) * load.timeout) / 1000);
  return {
    workload: load.workload,
    params: load.params,
    clients,
    ratePerSecond: load.rate,
    arrivals: load.arrivals,
    target: load.target,
    atFollower: load.atFollower ?? (load.target === 'leader' ? 'redirect' : 'forward'),
    timeoutMs: load.timeout,
    retryMs: load.retry ?? load.timeout / 4,
    backOff: { kind: load.backoff.kind, firstMs: load.backoff.first, mostMs: load.backoff.most },
    breaker: load.breaker === null ? null : { failures: load.breaker.failures, openMs: load.breaker.open },
    batch: load.batch,
    maxSessions: load.maxSessions ?? Math.min(MAX_SESSIONS, Math.max(enough, connections)),
    ...(load.path === 'udp' ? { path: load.path } : {}),
    ...(load.generators === undefined ? {} : { generators: load.generators }),
  };
}

/** A system does not know the ids of commands, so a command that may have happened is not sent again. */
function loadOfSystem({ path: _path, ...load }: Plan['load']): Plan['load'] {
  return { ...load, atFollower: 'forward', retryMs: load.timeoutMs, batch: 1 };
}

function warningsOfLoad(load: Plan['load'], choice: Choice): readonly string[] {
  return (load.generators ?? 1) > 1 && usesAutocannon({ ...choice, load })
    ? ['load.generators: the closed loop over HTTP has one; with load.path: udp it can have more']
    : [];
}

function limitsOf({ limits }: Settings): Pick<Plan, 'limits'> {
  if (limits === undefined) return {};
  const { cpus, memory: memoryBytes, pids, disk } = limits;
  return { limits: { cpus, memoryBytes, pids, ...(disk === undefined ? {} : { diskBytes: disk }) } };
}

function evaluationOf(
  { cpu, phases = [], plots, run }: Settings,
  simulated: boolean,
): Pick<Plan, 'cpu' | 'phases' | 'plots'> {
  return {
    ...(cpu === undefined || !simulated ? {} : { cpu: { messageMs: cpu.message, kilobyteMs: cpu.kilobyte } }),
    ...(phases.length === 0 ? {} : { phases: windowsOf(phases, run.warmup) }),
    ...(plots === undefined ? {} : { plots }),
  };
}

function warningsOfLimits({ limits }: Settings, { runner, supports }: PlanRequest): readonly string[] {
  if (limits === undefined) return [];
  if (!supports.has('limit')) return [`limits: the runner ${runner} has no containers that they could hold for`];
  return limits.disk === undefined
    ? []
    : ['limits.disk: the logs are in memory (tmpfs), where a flush costs nothing beyond disk.fsync'];
}

/** Tells the plans of one experiment apart. */
type Run = {
  readonly repetition: number;
  readonly seed: string;
  readonly request: PlanRequest;
  /** The index of the combination of the sweep. */
  readonly variant: number;
  /** Set where each protocol runs once under either loop. */
  readonly loop: Loop | null;
};

function namesOf(
  { label }: Choice,
  { repetition, variant, loop }: Run,
  { name, variants }: Experiment,
): Pick<Plan, 'id' | 'experiment' | 'label' | 'swept'> {
  const { suffix, swept } = variants[variant] ?? { suffix: '', swept: {} };
  const marks = [...(suffix === '' ? [] : [`v${variant + 1}`]), ...(loop === null ? [] : [loop])];
  return {
    id: [name, label, ...marks, repetition].join('-'),
    experiment: name,
    label: label + suffix + (loop === null ? '' : `+${loop}`),
    ...(Object.keys(swept).length === 0 ? {} : { swept }),
  };
}

function networkOf(
  { system }: Choice,
  { ignoresDetection }: ResolvedOptions,
  environment: Environment,
  request: PlanRequest,
): Plan['network'] {
  const { profile, settings, nodes } = environment;
  const conditions = [
    ...(isShapedFor(system, request) && request.runner !== ATTACHED ? wordsOfConditions(settings.network, nodes) : []),
    ...(system === undefined ? wordsOfClocks(settings.clocks) : []),
    ...(settings.failureDetection === undefined || ignoresDetection
      ? []
      : [`failure detection ${settings.failureDetection} ms`]),
  ].join('; ');
  return { profile: profile.name, source: sourceOf(profile), ...(conditions === '' ? {} : { conditions }) };
}

function faultsOf(
  { label, system }: Choice,
  resolved: ResolvedOptions,
  { settings, nodes, clocks, links, document }: Environment,
  { seed, request }: Run,
  { faults }: Registry,
): ReturnType<typeof scheduleOf> {
  const { runner, supports } = request;
  const context = {
    nodes,
    links,
    warmupMs: settings.run.warmup,
    measureMs: settings.run.measure,
    openLoop: settings.load.rate !== null,
    ntp: clocks.some(({ ntp }) => ntp !== null),
    runner,
    supports,
    faults,
    document,
  };
  const isShaped = isShapedFor(system, request);
  return scheduleOf(settings.faults, context, { ...resolved, label, system, isShaped }, seed);
}

/** All but those of the faults. */
function warningsOf(
  choice: Choice,
  resolved: ResolvedOptions,
  environment: Environment,
  load: Plan['load'],
  request: PlanRequest,
): readonly string[] {
  const { system } = choice;
  const { settings, unapplied } = environment;
  const { runner, shaper } = request;
  return [
    ...environment.remarks,
    ...warningsOfLimits(settings, request),
    ...(isShapedFor(system, request) || shaper === UNSHAPED ? [] : [UNDELAYED]),
    ...(unapplied?.includes('clocks') === true ? [TRUE_TIME] : []),
    ...(resolved.ignoresDetection ? [OWN_TIMEOUTS] : []),
    ...(system === undefined ? [] : notInjected(system, environment, runner)),
    ...warningsOfLoad(load, choice),
    ...resolved.warnings,
  ];
}

function planOf(
  choice: Choice,
  resolved: ResolvedOptions,
  environment: Environment,
  run: Run,
  experiment: Experiment,
): Plan {
  checkSystem(choice, environment, run.request, experiment);
  const { settings, nodes, links, linkSchedule, settleMs } = environment;
  const { repetition, seed, request } = run;
  const { runner, shaper, time } = request;
  const { schedule, warnings } = faultsOf(choice, resolved, environment, run, experiment.registry);
  const { system } = choice;
  const clocks = clocksOf(nodes, environment.clocks, seed);
  const unapplied = [...(environment.unapplied ?? []), ...(resolved.ignoresDetection ? [DETECTION] : [])];
  const peak = peakFactor(schedule);
  const load = loadOf(environment, peak);
  const simulated = runner === 'sim';
  return {
    version: 1,
    ...namesOf(choice, run, experiment),
    runner,
    shaper: shaper ?? (simulated ? 'sim' : 'userspace'),
    ...(time === undefined || simulated ? {} : { time }),
    protocol: choice.protocol,
    options: resolved.options,
    ...(system === undefined ? {} : { system }),
    repetition,
    seed,
    epochMs: EPOCH_MS + Math.floor(randomStream(seed, 'epoch')() * EPOCH_SPREAD_MS),
    nodes: nodes.map(({ id, region, address, joining }, index) => ({
      id,
      address,
      region,
      clock: clocks[index] ?? TRUE_CLOCK,
      ...(joining === true ? { joining } : {}),
    })),
    leader: resolved.leader,
    ...(resolved.leaderDrawn === undefined ? {} : { leaderDrawn: resolved.leaderDrawn }),
    ...(resolved.readsDiffer ? { readsDiffer: true } : {}),
    ...(resolved.restartable ? {} : { restartable: false }),
    links,
    ...(linkSchedule === undefined ? {} : { linkSchedule }),
    network: networkOf(choice, resolved, environment, request),
    maxMessageBytes: resolved.maxMessageBytes,
    frameBytes: settings.network.frame,
    ...(system === undefined ? parityOf(environment) : {}),
    fsyncMs: simulated && settings.disk.fsync === 'real' ? SIMULATED_FSYNC_MS : settings.disk.fsync,
    ...(settings.disk.compactAfter === undefined ? {} : { compactAfterBytes: settings.disk.compactAfter }),
    ...limitsOf(settings),
    ...machinesOf(environment, choice, load, request),
    ...evaluationOf(settings, simulated),
    load: system === undefined ? load : loadOfSystem(load),
    warmupMs: settings.run.warmup,
    measureMs: settings.run.measure,
    settleMs,
    detail:
      load.ratePerSecond !== null && load.ratePerSecond * peak <= DETAILED_RATE_PER_SECOND ? 'messages' : 'sampled',
    schedule,
    thresholds: thresholdsFor(settings.thresholds, choice.label),
    ...predictionsFor(settings.predictions, choice.label),
    ...(unapplied.length === 0 ? {} : { unapplied }),
    warnings: [...warningsOf(choice, resolved, environment, load, request), ...warnings],
  };
}
/**
 * Sorted by variant, repetition, protocol and loop, so that runs that will be compared are close together. Throws
 * LabErrors.
 */
export function makePlans(experiment: Experiment, request: PlanRequest): Plan[] {
  return planWithClientDefaults(experiment, (each, once) =>
    makePlansAsGiven(each, once ? { ...request, repeat: 1 } : request),
  );
}

/** With the fixed client defaults of earlier versions: a timeout of 5 s, and a retry after a quarter of it. */
export function makePlansAsGiven(experiment: Experiment, request: PlanRequest): Plan[] {
  const plans: Plan[] = [];
  const loops: readonly (Loop | null)[] = request.load === 'both' ? ['open', 'closed'] : [request.load ?? null];
  experiment.variants.forEach((variant, index) => {
    const environments = loops.map((loop) => ({
      environment: onMachines(environmentOf(withLoop(variant, loop), experiment.readFile), request.machines),
      loop: request.load === 'both' ? loop : null,
    }));
    const { settings, document } = variant;
    const base = request.seed ?? String(settings.run.seed ?? '1');
    const draws = settings.leader === null && request.leader !== ELECTED;
    const choices = settings.protocols.flatMap((choice) =>
      environments.map(({ environment: asked, loop }) => {
        const environment = environmentFor(choice, asked, request);
        const drawn = draws ? drawLeader(base, membersOf(environment)) : null;
        return { choice, environment, loop, resolved: resolveOptions(choice, environment, experiment, drawn) };
      }),
    );
    const { repeat: asked } = settings.run;
    const repeat = request.repeat ?? (typeof asked === 'number' ? asked : (asked[request.runner] ?? 1));
    if (plans.length + repeat * choices.length > MAX_PLANS)
      fail(document, ['run', 'repeat'], `more than ${MAX_PLANS} runs`, 'repeat less often, or sweep over less');
    for (let repetition = 1; repetition <= repeat; repetition++) {
      const seed = repetition === 1 ? base : `${base}.${repetition}`;
      const run = { repetition, seed, request, variant: index };
      for (const { choice, resolved, environment, loop } of choices)
        plans.push(planOf(choice, resolved, environment, { ...run, loop }, experiment));
    }
  });
  return plans;
}
