// Runs one protocol in the simulator, from a short description to the verdicts. The protocol need not be registered.

import type { Link, LinkMatrix } from '../../../netem/link.ts';
import { PERFECT_LINK } from '../../../netem/link.ts';
import type { AnyProtocol, Claim, CommandId, Json, NodeId, Problem } from '../../../node/contract.ts';
import { randomStream } from '../../../node/kit/random.ts';
import { mergeOptions } from '../../../node/options.ts';
import type { Bytes } from '../../../node/wire.ts';
import { CHECKS, isTraffic } from '../../checks/all.ts';
import type { Action, LabEvent, Plan, Verdict } from '../../kinds.ts';
import { factsOf } from '../../metrics/closed-form/facts.ts';
import { createSimulator } from '../../simulate.ts';
import { register } from '../../workloads/register.ts';
import { refuseProblems } from '../options.ts';

export const ALL_CLAIMS: readonly Claim[] = [
  'agreement',
  'validity',
  'linearizability',
  'durability',
  'one-leader-per-epoch',
];
const STEADY = { offsetMs: 0, driftPpm: 0, ntp: null };
const CLIENT_REGION = 'home';

export type Scene = {
  readonly seed: string;
  readonly nodes?: number;
  /** Additional nodes that wait to join. */
  readonly spares?: number;
  /** The link between any two nodes. Default: 10 ms and nothing else. */
  readonly link?: Partial<Link>;
  /** All links, in place of `link`. Clients are in the region 'home'. */
  readonly links?: LinkMatrix;
  /** Default: 'spread'. */
  readonly target?: Plan['load']['target'];
  readonly retryMs?: number;
  readonly clockOffsetsMs?: readonly number[];
  readonly driftPpm?: number;
  readonly options?: Json;
  readonly fsyncMs?: number;
  readonly compactAfterBytes?: number | undefined;
  readonly ratePerSecond?: number;
  readonly measureMs?: number;
  readonly settleMs?: number;
  readonly maxMessageBytes?: number;
  readonly detail?: Plan['detail'];
  /** Each action counts as a fault of its own, for which its selector is resolved. */
  readonly actions?: readonly { readonly atMs: number; readonly action: Action }[];
};

/** The same link between any two nodes, and 1 ms between each of them and the clients. */
function equalLinks(ids: readonly NodeId[], change: Partial<Link> | undefined): LinkMatrix {
  const link: Link = { ...PERFECT_LINK, delayMs: 10, ...change };
  const near: Link = { ...PERFECT_LINK, delayMs: 1 };
  return Object.fromEntries([
    ...ids.map((from) => [
      from,
      Object.fromEntries([...ids.filter((to) => to !== from).map((to) => [to, link]), [CLIENT_REGION, near]]),
    ]),
    [CLIENT_REGION, Object.fromEntries(ids.map((to) => [to, near]))],
  ]);
}

export function planOf(protocol: AnyProtocol, scene: Scene): Plan {
  return resolvedPlan(protocol, scene).plan;
}

function resolvedPlan(
  protocol: AnyProtocol,
  scene: Scene,
): { readonly plan: Plan; readonly problems: readonly Problem[] } {
  const members = scene.nodes ?? 5;
  const ids = Array.from({ length: members + (scene.spares ?? 0) }, (_, index) => `n${index + 1}`);
  const plan: Plan = {
    version: 1,
    id: 'trial',
    experiment: 'trial',
    label: protocol.name,
    runner: 'sim',
    shaper: 'sim',
    protocol: protocol.name,
    options: mergeOptions(protocol.defaults, scene.options ?? {}).options,
    repetition: 1,
    seed: scene.seed,
    epochMs: 1_767_225_600_000 + Math.floor(randomStream(scene.seed, 'epoch')() * 3_600_000),
    nodes: ids.map((id, index) => ({
      id,
      address: `198.18.0.${11 + index}`,
      region: 'site',
      clock: {
        ...STEADY,
        offsetMs: scene.clockOffsetsMs?.[index] ?? 0,
        driftPpm: (scene.driftPpm ?? 0) * (index % 2 === 0 ? 1 : -1),
      },
      ...(index < members ? {} : { joining: true }),
    })),
    leader: null,
    links: scene.links ?? equalLinks(ids, scene.link),
    network: { profile: 'trial', source: 'test' },
    maxMessageBytes: scene.maxMessageBytes ?? 60_000,
    frameBytes: 1_400,
    fsyncMs: scene.fsyncMs ?? 2,
    ...(scene.compactAfterBytes === undefined ? {} : { compactAfterBytes: scene.compactAfterBytes }),
    load: {
      workload: register.name,
      params: { keys: 4, reads: 30, cas: 20 },
      clients: [{ region: CLIENT_REGION, count: 1 }],
      ratePerSecond: scene.ratePerSecond ?? 20,
      arrivals: 'poisson',
      target: scene.target ?? 'spread',
      atFollower: 'forward',
      timeoutMs: 5_000,
      retryMs: scene.retryMs ?? 1_250,
      backOff: { kind: 'exponential', firstMs: 20, mostMs: 1_000 },
      breaker: null,
      batch: 1,
      maxSessions: 2_000,
    },
    warmupMs: 1_000,
    measureMs: scene.measureMs ?? 10_000,
    settleMs: scene.settleMs ?? 6_000,
    detail: scene.detail ?? 'totals',
    schedule: (scene.actions ?? []).map(({ atMs, action }, index) => ({
      atMs,
      fault: { name: action.type, index, phase: 'middle' },
      action,
    })),
    thresholds: [],
    warnings: [],
  };
  const resolved = protocol.resolve?.(plan.options, factsOf(plan, 0)) ?? { options: plan.options, problems: [] };
  return { plan: { ...plan, options: resolved.options as Json }, problems: resolved.problems };
}

/** The protocol with these options as its defaults. Throws a LabError if it cannot take them on five nodes. */
export function withOptions(protocol: AnyProtocol, options: Json): AnyProtocol {
  const { options: defaults, problems } = mergeOptions(protocol.defaults, options);
  const changed = { ...protocol, defaults };
  refuseProblems([...problems, ...resolvedPlan(changed, { seed: '1' }).problems], protocol.name);
  return changed;
}

/** What a client was told of one command. outsideLog: for a read that no node committed, as `env.serve` answers it. */
export type Call = {
  readonly atMs: number;
  readonly outcome: 'ok' | 'fail' | 'unknown';
  readonly outsideLog: boolean;
};

export type Outcome = {
  readonly plan: Plan;
  readonly claims: readonly Claim[];
  readonly verdicts: readonly Verdict[];
  readonly calls: readonly Call[];
  /** Number of commits in the last life of each node. */
  readonly commits: ReadonlyMap<NodeId, number>;
};

/** `see` also receives every event of the run. */
export type RunTrial = (protocol: AnyProtocol, scene: Scene, see?: (event: LabEvent) => void) => Promise<Outcome>;

export function openTrials(bytes: Bytes): RunTrial {
  return (protocol, scene, see = () => undefined) => runTrial(bytes, protocol, scene, see);
}

async function runTrial(
  bytes: Bytes,
  protocol: AnyProtocol,
  scene: Scene,
  see: (event: LabEvent) => void,
): Promise<Outcome> {
  const { plan, problems } = resolvedPlan(protocol, scene);
  refuseProblems(problems, protocol.name);
  const checks = CHECKS.map((check) => check.begin(plan, register.model));
  const asked = new Map<CommandId, LabEvent & { readonly type: 'invoke' }>();
  const replies: (LabEvent & { readonly type: 'reply' })[] = [];
  const logged = new Set<CommandId>();
  const lives = new Map<NodeId, { life: number; commits: number }>();
  const emit = (event: LabEvent) => {
    if (isTraffic(event)) return see(event);
    for (const check of checks) check.observe(event);
    if (event.type === 'invoke') asked.set(event.command.id, event);
    else if (event.type === 'reply') replies.push(event);
    else if (event.type === 'committed') {
      if (event.command !== null) logged.add(event.command.id);
      const before = lives.get(event.node);
      if (before?.life === event.life) before.commits++;
      else lives.set(event.node, { life: event.life, commits: 1 });
    }
    see(event);
  };
  const simulator = createSimulator(bytes, () => Promise.resolve(), { protocols: [protocol], workloads: [register] });
  await simulator.run(plan, { emit, stop: { requested: false }, folder: '', progress: () => undefined });
  return {
    plan,
    claims: protocol.claims?.(plan.options) ?? ALL_CLAIMS,
    calls: replies.map(({ id, reply }) => ({
      atMs: asked.get(id)?.atMs ?? 0,
      outcome: reply.outcome,
      outsideLog: asked.get(id)?.command.op.type === 'get' && !logged.has(id),
    })),
    verdicts: checks.map((check) => check.finish()),
    commits: new Map([...lives].map(([node, { commits }]) => [node, commits])),
  };
}

/** Violations of what the protocol claims, or of what every run must keep. */
export function violations({ verdicts, claims }: Outcome): readonly string[] {
  return verdicts
    .filter(({ claim, valid }) => valid !== true && (claim === null || claims.includes(claim)))
    .map(inWords);
}

/** Violations of what it does not claim. */
export function findings({ verdicts, claims }: Outcome): readonly string[] {
  return verdicts
    .filter(({ claim, valid }) => valid === false && claim !== null && !claims.includes(claim))
    .map(inWords);
}

function inWords({ check, because }: Verdict): string {
  return `${check}: ${because}`;
}
