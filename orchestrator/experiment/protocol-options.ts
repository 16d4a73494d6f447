// Applies the own rules of a protocol to the options that the experiment gives. What the rules forbid is refused with
// its place in the file.

import type { AnySubject, Facts, Json, Leadership, NodeId, Problem } from '../../node/contract.ts';
import {
  changesMembers,
  mergeOptions,
  readsDiffer,
  survivesLostDisk,
  transfersLeadership,
} from '../../node/options.ts';
import { subjectOf } from '../builtins.ts';
import { didYouMean } from '../format/suggest.ts';
import { membersOf } from '../members.ts';
import { shown } from '../units.ts';
import type { Range } from '../units.ts';
import type { Clock } from './clocks.ts';
import { fail } from './document.ts';
import type { ExperimentDocument } from './document.ts';
import type { Environment } from './environment.ts';
import type { Choice, Experiment, Settings } from './experiment.ts';
import { resolveDrawn, resolveNamed } from './first-leader.ts';
import type { Resolve } from './first-leader.ts';
import { oneWaysOf } from './links.ts';
import { linkFacts, loadFacts } from './sizing-facts.ts';

/** How long a flush takes in the simulator when the experiment asks for a real disk. */
export const SIMULATED_FSYNC_MS = 1;
/** The largest message, unless the experiment or the protocol asks for another size. */
const MESSAGE_BYTES = 60_000;

function clockErrorMs(clock: Clock, { run }: Settings, settleMs: number): number {
  const largest = ({ from, to }: Range) => Math.max(Math.abs(from), Math.abs(to));
  const driftsForMs = clock.ntp === null ? run.warmup + run.measure + settleMs : clock.ntp.poll;
  // Each poll has noise: three standard deviations of it are allowed for.
  return (
    largest(clock.offset) + (largest(clock.drift) / 1e6) * driftsForMs + (clock.ntp === null ? 0 : 3 * clock.ntp.error)
  );
}

/** What a protocol may know of a plan, for its options and its closed form. No leader is pinned. */
function factsOf(environment: Environment, { registry }: Experiment): Facts {
  const { settings, nodes, clocks, links, settleMs } = environment;
  return {
    members: membersOf({ nodes }),
    regions: Object.fromEntries(nodes.map(({ id, region }) => [id, region])),
    leader: null,
    oneWayMs: oneWaysOf(links),
    clockErrorMs: Math.max(...clocks.map((clock) => clockErrorMs(clock, settings, settleMs))),
    fsyncMs: settings.disk.fsync === 'real' ? SIMULATED_FSYNC_MS : settings.disk.fsync,
    frameBytes: settings.network.frame,
    load: loadFacts(environment, registry),
    ...linkFacts(environment),
    ...(settings.network.message === undefined ? {} : { maxMessageBytes: settings.network.message }),
    failureDetectionMs: settings.failureDetection ?? null,
  };
}

export type ResolvedOptions = {
  readonly options: Json;
  /** The node that leads first; null: the protocol decides. */
  readonly leader: NodeId | null;
  /** As in a plan. */
  readonly leaderDrawn?: true;
  readonly leadership: Leadership;
  readonly reconfigurable: boolean;
  readonly restartable: boolean;
  readonly survivesLostDisk: boolean;
  readonly transfersLeadership: boolean;
  readonly learners: boolean;
  readonly readsDiffer: boolean;
  readonly maxMessageBytes: number;
  /** The experiment sets failureDetection, and the options do not depend on it. */
  readonly ignoresDetection: boolean;
  readonly warnings: readonly string[];
};

/** Reports problems with the place of the option: an error is thrown, a warning returned. */
function reporter(
  choice: Choice,
  defaults: { readonly [option: string]: Json },
  document: ExperimentDocument,
): (problem: Problem) => string {
  const given = choice.options as { readonly [option: string]: Json };
  return ({ level, option, message }) => {
    if (level === 'warning') return `${option === '' ? '' : `${option}: `}${message}`;
    const value = given[option] === undefined ? '' : shown(given[option]);
    const unknown = option !== '' && !Object.hasOwn(defaults, option);
    const hint = unknown
      ? didYouMean(option, Object.keys(defaults))
      : `change it, or leave it out for its default ${shown(defaults[option] ?? null)}`;
    return fail(
      document,
      option === '' ? choice.path : [...choice.path, option],
      unknown || value === '' || message.includes(value) ? message : `${value}: ${message}`,
      hint,
      unknown,
    );
  };
}

/** Found by trial, so that it also holds for plug-ins, and for a timeout that the experiment sets by an option. */
function ignoresDetection(subject: AnySubject, options: Json, facts: Facts): boolean {
  const { failureDetectionMs: ms } = facts;
  if (typeof ms !== 'number') return false;
  const under = (failureDetectionMs: number) =>
    JSON.stringify(subject.resolve?.(options, { ...facts, failureDetectionMs }).options);
  return under(ms) === under(2 * ms);
}

/** drawn: the leader that the seed drew. A protocol that cannot begin with it has the same options as without. */
export function resolveOptions(
  choice: Choice,
  environment: Environment,
  experiment: Experiment,
  drawn: NodeId | null,
): ResolvedOptions {
  const { document, settings } = environment;
  const protocol = subjectOf(choice, experiment.registry);
  const defaults = protocol.defaults as { readonly [option: string]: Json };
  const report = reporter(choice, defaults, document);
  const merged = mergeOptions(defaults, choice.options);
  const warnings = merged.problems.map(report);
  const reconfigurable = changesMembers(protocol, merged.options);
  if (!reconfigurable && environment.nodes.some(({ joining }) => joining === true)) {
    fail(
      document,
      ['spares'],
      `${choice.label} cannot change its members: no spare could ever join`,
      'leave spares out, or choose protocols that are reconfigurable',
    );
  }
  const facts = factsOf(environment, experiment);
  const leadershipOf = (options: Json): Leadership => protocol.leadership?.(options) ?? 'stable';
  const resolve: Resolve = (leader) =>
    protocol.resolve?.(merged.options, { ...facts, leader }) ?? { options: merged.options, problems: [] };
  // This is asked before resolve, which may describe a conflict in its own way, and again after it, when `auto` is
  // decided.
  const initial = leadershipOf(merged.options);
  const {
    resolution: { options, problems },
    refusal,
  } = resolveNamed(environment.leader, initial, resolve);
  warnings.push(...problems.map(report));
  if (refusal !== null) warnings.push(`the leader ${environment.leader} is not pinned: ${refusal}`);
  else if (environment.leader !== null && protocol.resolve === undefined)
    warnings.push(`the leader ${environment.leader} may not lead: the protocol has no \`resolve\` to take it`);
  const leadership = leadershipOf(options);
  if (settings.load.target === 'leader' && leadership === 'none') {
    fail(
      document,
      ['load', 'target'],
      `${choice.label} has no leader that clients could ask`,
      'choose target: nearest or spread',
    );
  }
  const leader = refusal === null ? environment.leader : null;
  const resolved = {
    options,
    leader,
    leadership,
    reconfigurable,
    restartable: protocol.restartable !== false,
    survivesLostDisk: survivesLostDisk(protocol, options),
    transfersLeadership: transfersLeadership(protocol, options),
    learners: protocol.learners ?? false,
    readsDiffer: readsDiffer(protocol, options),
    maxMessageBytes: settings.network.message ?? Math.max(MESSAGE_BYTES, protocol.messageBytes?.(options) ?? 0),
    ignoresDetection: ignoresDetection(protocol, merged.options, facts),
    warnings,
  };
  if (drawn === null || initial !== 'stable' || leadership !== 'stable') return resolved;
  const led = resolveDrawn(drawn, options, resolve);
  return led === null ? resolved : { ...resolved, options: led, leader: drawn, leaderDrawn: true };
}
