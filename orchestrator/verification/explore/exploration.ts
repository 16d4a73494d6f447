// Sets up an exploration from what a user asked for: the plan for nodes and checks, and the search. Afterwards it
// repeats what was found, and judges it with the checks of every run.

import type { AnyProtocol, Claim, Command, Json, NodeId } from '../../../node/contract.ts';
import { commandOf } from '../../../node/kit/shape.ts';
import { mergeOptions, survivesLostDisk } from '../../../node/options.ts';
import { CHECKS } from '../../checks/all.ts';
import { NAME as REDUNDANCY } from '../../checks/redundancy.ts';
import { LabError } from '../../errors.ts';
import type { Plan, Verdict } from '../../kinds.ts';
import { factsOf } from '../../metrics/closed-form/facts.ts';
import { register } from '../../workloads/register.ts';
import { planOf } from '../conformance/trial.ts';
import { refuseProblems } from '../options.ts';
import type { Bounds } from './bounds.ts';
import type { Choice } from './choices.ts';
import { Conversation } from './conversation.ts';
import { Explorer } from './explorer.ts';
import type { Limits } from './explorer.ts';
import type { Setting } from './life.ts';
import { LocalStates } from './local-states.ts';
import { safetyMonitor } from './monitor.ts';

export type Request = {
  readonly protocol: AnyProtocol;
  /** Options that replace the protocol's defaults. */
  readonly options: Json;
  readonly nodes: number;
  /** The leader that is fixed; null for none. */
  readonly leader: NodeId | null;
  readonly bounds: Bounds;
  readonly maxMessageBytes: number;
  /** Entries after which logs are compacted; absent: never. */
  readonly compactAfter?: number;
  /** Entries on the disk of each node at the begin; nodes that are not named have none. */
  readonly disks: { readonly [node: NodeId]: readonly Json[] };
};

export type Exploration = { readonly plan: Plan; readonly setting: Setting; readonly bounds: Bounds };

/** A whole second, so that rounds of a second begin there. No node reads real time. */
const EPOCH_MS = 1_700_000_000_000;

/** Throws a LabError for impossible options. */
export function explorationOf({
  protocol,
  options,
  nodes,
  leader,
  bounds,
  maxMessageBytes,
  compactAfter = 0,
  disks,
}: Request): Exploration {
  const base: Plan = {
    ...planOf(protocol, { seed: 'explore', nodes, maxMessageBytes }),
    id: 'explore',
    experiment: 'explore',
    leader,
  };
  const merged = mergeOptions(protocol.defaults, options);
  refuseProblems(merged.problems, protocol.name);
  const ids = base.nodes.map(({ id }) => id);
  if (leader !== null && !ids.includes(leader))
    throw new LabError('bad-command-line', `--leader ${leader}: no such node`, `the nodes are ${ids.join(', ')}`);
  const stranger = Object.keys(disks).find((id) => !ids.includes(id));
  if (stranger !== undefined)
    throw new LabError('bad-command-line', `--disks: there is no node ${stranger}`, `the nodes are ${ids.join(', ')}`);
  const resolved = protocol.resolve?.(merged.options, factsOf(base, 0)) ?? { options: merged.options, problems: [] };
  refuseProblems(resolved.problems, protocol.name);
  const plan: Plan = { ...base, options: resolved.options as Json };
  const setting: Setting = {
    protocol,
    options: plan.options,
    nodes: ids,
    addresses: Object.fromEntries(plan.nodes.map(({ id, address }) => [id, address])),
    maxMessageBytes,
    compactAfter,
    commands: commandsOf(bounds.commands),
    before: Object.values(disks).flatMap((entries) => entries.flatMap(commandsIn)),
    epochMs: EPOCH_MS,
    starts: ids.map((id) => ({ entries: (disks[id] ?? []).map((entry) => JSON.stringify(entry)), nowMs: 0 })),
  };
  return { plan, setting, bounds };
}

/** All commands within a value. */
function commandsIn(value: Json): readonly Command[] {
  if (typeof value !== 'object' || value === null) return [];
  const command = commandOf(value);
  return command === null ? Object.values(value).flatMap((inner) => commandsIn(inner ?? null)) : [command];
}

/** Commands of different clients. */
function commandsOf(count: number): readonly Command[] {
  return Array.from({ length: count }, (_, index) => ({
    id: `c${index + 1}:1`,
    op: { type: 'put', key: 'x', value: `v${index + 1}` },
  }));
}

/** plain: without the reductions that explorer.ts describes. */
export function openExplorer({ plan, setting, bounds }: Exploration, limits: Limits, plain = false): Explorer {
  const locals = new LocalStates(
    setting,
    safetyMonitor([...setting.commands, ...setting.before].map(({ id }) => id)),
    bounds,
  );
  return new Explorer(locals, bounds, claimsOf(setting, plan), limits, plain);
}

function claimsOf({ protocol }: Setting, plan: Plan): readonly Claim[] {
  return protocol.claims?.(plan.options) ?? ['agreement', 'validity', 'durability', 'one-leader-per-epoch'];
}

/** Repeats these choices. violated: verdicts of the checks of every run. */
export function converse(
  { plan, setting, bounds }: Exploration,
  choices: readonly Choice[],
): { readonly conversation: Conversation; readonly violated: readonly Verdict[] } {
  const conversation = new Conversation(setting, bounds);
  const survives = bounds.wipes === 0 && survivesLostDisk(setting.protocol, plan.options);
  const checks = CHECKS.map((check) => check.begin(plan, register.model));
  for (const choice of choices) conversation.perform(choice);
  for (const event of conversation.events) for (const check of checks) check.observe(event);
  const violated = checks.map((check) => check.finish()).filter(({ valid }) => valid === false);
  const because = survives ? conversation.lackOfCopies : null;
  return {
    conversation,
    violated: because === null ? violated : [...violated, { ...REDUNDANCY, valid: false, because }],
  };
}
