// Draws a complete case from a seed: cluster, network, clocks, disks, clients, options and faults.

import type { AnyProtocol, Json } from '../../../node/contract.ts';
import { randomStream } from '../../../node/kit/random.ts';
import { changesMembers, mergeOptions, survivesLostDisk, transfersLeadership } from '../../../node/options.ts';
import type { Fault, Plan } from '../../kinds.ts';
import { factsOf } from '../../metrics/closed-form/facts.ts';
import { CASE_VERSION, prepare } from './case.ts';
import type { HuntCase, HuntFault } from './case.ts';
import { Dice } from './dice.ts';
import { drill } from './drills.ts';
import { drawHabits, type FaultContext } from './fault-draws.ts';
import { swarm } from './swarm.ts';

/** Share of cases that are drills, which repeat one pattern in a small cluster. All others are swarms. */
const DRILLED_SHARE = 0.4;
/** Probability that an option is varied. */
const VARIED_SHARE = 0.25;
/**
 * How many periods a protocol has to recover after healing and after the loss of power. Clients need additional time to
 * ask again.
 */
export const PERIODS_TO_RECOVER = 10;
/** An option with this value trusts the clocks to be as exact as the plan has them, so no fault changes them. */
const LEASE = 'lease';
const CLOCK_FAULT = /^(clock|ntp)-/;
/** Size of a command in a message, including what protocols add to it. */
const COMMAND_BYTES = 160;
const NTP = { pollMs: 4_000, errorMs: 1, slewPpm: 500, stepMs: 128 };

type Cluster = Omit<HuntCase, 'faults' | 'healMs' | 'powerMs' | 'endMs'>;
const NO_FAULTS = { faults: [], healMs: 1, powerMs: 2, endMs: 1_000 };

function drawCluster(
  protocol: AnyProtocol,
  options: HuntCase['options'],
  seed: string,
  dice: Dice,
  drilled: boolean,
): Cluster {
  const nodes = drilled ? dice.pick([3, 3, 3, 5]) : dice.pick([3, 3, 5, 5, 7]);
  const spares =
    changesMembers(protocol, mergeOptions(protocol.defaults, options).options) && dice.chance(0.3)
      ? dice.whole(1, 3)
      : 0;
  // Drills have delays long enough for nodes to act at the same time without hearing of each other.
  const reachMs = drilled ? dice.scaled(2, 16) : dice.scaled(0.1, 60);
  /** From nodes at similar distances to a single remote one. */
  const nearer = dice.scaled(1.2, 40);
  const everybody = Array.from({ length: nodes + spares });
  const trueClocks = dice.chance(0.4);
  const logs = new Dice(randomStream(seed, 'hunt', 'logs'));
  const workload = dice.pick(['register', 'register', 'hot-key', 'counter', 'read-increment'] as const);
  const keys = dice.whole(1, 6);
  const params = {
    register: { keys, reads: 30, cas: 20 },
    'hot-key': { keys: keys + 1, hot: 60, reads: 30, cas: 20 },
    counter: { keys, reads: 30 },
    'read-increment': { keys: 2 * keys },
  }[workload];
  return {
    version: CASE_VERSION,
    protocol: protocol.name,
    seed,
    options,
    everyCommand: true,
    nodes,
    spares,
    placesMs: everybody.map(() => Math.round(dice.scaled(reachMs / nearer, reachMs) * 100) / 100),
    jitterMs: dice.chance(0.5) ? 0 : Math.round(dice.scaled(0.1, reachMs) * 100) / 100,
    distribution: dice.pick(['uniform', 'normal', 'pareto', 'pareto']),
    clocks: everybody.map(() =>
      trueClocks
        ? { offsetMs: 0, driftPpm: 0, ntp: null }
        : {
            offsetMs: Math.round(dice.between(-5, 5) * 10) / 10,
            driftPpm: Math.round(dice.between(-60, 60)),
            ntp: dice.chance(0.7) ? NTP : null,
          },
    ),
    fsyncMs: dice.chance(0.2) ? 0 : Math.round(dice.scaled(0.2, 20) * 10) / 10,
    ...(logs.chance(0.5) ? { compactAfterBytes: Math.round(logs.scaled(200, 20_000)) } : {}),
    turnMs: 0,
    maxMessageBytes: dice.chance(0.2) ? 2_048 : 60_000,
    frameBytes: dice.chance(0.2) ? 400 : 1_400,
    load: {
      workload,
      params,
      ratePerSecond: Math.round(dice.scaled(6, 40)),
      target: dice.pick(['spread', 'spread', 'leader']),
      atFollower: dice.pick(['forward', 'redirect']),
      retryMs: Math.round(dice.scaled(150, 1_250)),
      timeoutMs: 3_000,
    },
    writesAfterPower: dice.chance(0.5),
    patient: false,
  };
}

/** What some options may say besides their default. A protocol refuses the words that it does not know. */
const WORDS = ['index', 'single', LEASE] as const;

/** Another possible value for an option with this default. */
function otherValues(value: Json, nodes: number, dice: Dice): Json | undefined {
  if (typeof value === 'boolean') return !value;
  if (typeof value === 'number') return dice.pick([1, 2, Math.round(value / 2), value * 2]);
  if (typeof value === 'string' && value !== 'auto') return dice.pick(WORDS);
  if (value !== 'auto' && !Array.isArray(value)) return undefined;
  const least = Math.round(dice.scaled(60, 600));
  return dice.pick<Json>([
    dice.whole(1, nodes),
    dice.whole(1, nodes),
    [least, Math.round(least * dice.between(1.05, 2))],
  ]);
}

/** Options that the protocol accepts without remarks. Faults do not matter for that. */
function drawOptions(protocol: AnyProtocol, cluster: Cluster, dice: Dice, drilled: boolean): HuntCase['options'] {
  let options = cluster.options;
  if (!drilled && !dice.chance(0.5)) return options;
  for (const [name, value] of Object.entries(protocol.defaults as { readonly [name: string]: Json })) {
    if (name in cluster.options || !dice.chance(drilled ? 2 * VARIED_SHARE : VARIED_SHARE)) continue;
    const other = otherValues(value, cluster.nodes, dice);
    if (other === undefined) continue;
    const tried = { ...options, [name]: other };
    if (prepare(protocol, { ...cluster, ...NO_FAULTS, options: tried }, []).problems.length === 0) options = tried;
  }
  return options;
}

/** Times that are spread evenly, or clustered around a few moments. */
function times(dice: Dice, fromMs: number, toMs: number, periodMs: number): () => number {
  if (dice.chance(0.5)) return () => dice.between(fromMs, toMs);
  const centres = Array.from({ length: dice.whole(1, 4) }, () => dice.between(fromMs, toMs));
  return () =>
    Math.min(toMs - 1, Math.max(fromMs, (dice.pick(centres) ?? fromMs) + dice.between(-1.5, 1.5) * periodMs));
}

function drawFaults(context: FaultContext, drilled: boolean, fromMs: number, healMs: number): HuntFault[] {
  const { dice, periodMs } = context;
  const at = times(dice, fromMs, healMs, periodMs);
  const tries = drilled
    ? drill(context, fromMs, healMs)
    : swarm(context).flatMap(([kind, count]) => Array.from({ length: count }, () => [at(), kind] as const));
  const faults = tries.flatMap(([tryMs, kind]) =>
    kind
      .draw(context)
      .map(({ afterMs = 0, ...fault }) => ({ atMs: Math.round((tryMs + afterMs) * 10) / 10, ...fault })),
  );
  return faults.filter(({ atMs }) => atMs < healMs).sort((a, b) => a.atMs - b.atMs);
}

/**
 * Whether a protocol that decides once in a round can keep up: a round decides no more than a message holds, and half
 * of that is reserved for commands that faults delayed.
 */
function keepsUp(protocol: AnyProtocol, { options }: Plan, { load, maxMessageBytes }: Cluster): boolean {
  const tick = protocol.tick?.(options) ?? null;
  return tick === null || load.ratePerSecond * (tick.periodMs / 1_000) * COMMAND_BYTES <= maxMessageBytes / 2;
}

/** options: replace the protocol's defaults and are not varied. */
export function drawCase(
  protocol: AnyProtocol,
  options: HuntCase['options'],
  seed: string,
  faults: readonly Fault[],
): HuntCase {
  const dice = new Dice(randomStream(seed, 'hunt', protocol.name));
  const drilled = dice.chance(DRILLED_SHARE);
  const drawn = drawCluster(protocol, options, seed, dice, drilled);
  const varied = drawOptions(protocol, drawn, dice, drilled);
  const asked = { ...drawn, options: varied };
  const { periodMs, plan } = prepare(protocol, { ...asked, ...NO_FAULTS }, []);
  const turns = new Dice(randomStream(seed, 'hunt', 'turns'));
  const electionMs = protocol.election?.(plan.options, factsOf(plan, 0))?.timeoutMs[1] ?? periodMs;
  const cluster = {
    ...asked,
    everyCommand: varied === options && keepsUp(protocol, plan, asked),
    patient: turns.chance(0.7),
    // Much less than an election timeout, or leaders could not be heard in time.
    turnMs: turns.chance(0.4) ? 0 : Math.round(turns.scaled(0.5, Math.min(60, periodMs / 6, electionMs / 6)) * 10) / 10,
  };
  const fromMs = dice.chance(0.3) ? 10 : 1_000;
  const healMs = Math.round(fromMs + dice.between(0.5, 1.5) * Math.min(20_000, Math.max(6_000, 30 * periodMs)));
  const recoveryMs = PERIODS_TO_RECOVER * periodMs + 2 * cluster.load.retryMs;
  // Leaves two seconds of commands that must be answered. Where nothing is written after the loss of power, clients
  // stop a period before their last commands could time out.
  const powerMs = Math.round(
    healMs + recoveryMs + 2_000 + (cluster.writesAfterPower ? 0 : periodMs) + cluster.load.timeoutMs,
  );
  const endMs = Math.round(powerMs + recoveryMs + (cluster.writesAfterPower ? cluster.load.timeoutMs + 1_500 : 0));
  const nodes = Array.from({ length: cluster.nodes }, (_, index) => `n${index + 1}`);
  const context: FaultContext = {
    dice,
    periodMs,
    fsyncMs: cluster.fsyncMs,
    nodes,
    hasLeader: protocol.leadership?.(plan.options) !== 'none',
    restartable: protocol.restartable !== false,
    reconfigurable: cluster.spares > 0,
    learners: cluster.spares > 0 && protocol.learners === true,
    transfersLeadership: transfersLeadership(protocol, plan.options),
    // With other members, the nodes that may lose their disks could become a majority.
    losesDisks: cluster.spares === 0 && survivesLostDisk(protocol, plan.options),
    habits: drawHabits(dice, nodes, periodMs),
  };
  const trustsClocks = Object.values(varied).includes(LEASE);
  const hunted = {
    ...cluster,
    healMs,
    powerMs,
    endMs,
    faults: drawFaults(context, drilled, fromMs, healMs).filter(
      ({ name }) => faults.some((fault) => fault.name === name) && !(trustsClocks && CLOCK_FAULT.test(name)),
    ),
  };
  // Equal to what its file will contain, as JSON has no −0.
  return JSON.parse(JSON.stringify(hunted)) as HuntCase;
}
