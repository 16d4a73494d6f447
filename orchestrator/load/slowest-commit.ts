// How long a commit may take in a plan without any fault. Clients must wait that long before they retry.

import type { AnySubject, Facts, NodeId } from '../../node/contract.ts';
import { roundTripMs } from '../../node/kit/latency.ts';
import { readsDiffer } from '../../node/options.ts';
import type { Plan } from '../kinds.ts';
import { closedForm, entriesOf } from '../metrics/closed-form/expected-rows.ts';
import { factsOf } from '../metrics/closed-form/facts.ts';

export type SlowestCommit = {
  /** The upper end of the subject's own model, over all client regions and all leaders; null: it has no model. */
  readonly expectedMs: number | null;
  /** With a margin for jitter, queues and one lost message, and estimated where there is no model. */
  readonly allowedMs: number;
};

/** As in the simulator, so that all runners get the same clients. */
const REAL_FSYNC_MS = 1;
const MARGIN = 1.2;
/** Links that change by a schedule are sampled at this many points of the run. */
const SCHEDULE_SAMPLES = 16;

export function slowestCommit(plan: Plan, subject: AnySubject): SlowestCommit {
  const samples = plan.linkSchedule === undefined ? 1 : SCHEDULE_SAMPLES;
  const overTime = Array.from({ length: samples }, (_, index) => {
    const warmupMs = plan.warmupMs + (plan.measureMs * index) / samples;
    const measureMs = plan.warmupMs + plan.measureMs - warmupMs;
    return slowestWith(factsOf({ ...plan, warmupMs, measureMs }, REAL_FSYNC_MS), plan, subject);
  });
  return {
    expectedMs: overTime[0]?.expectedMs ?? null,
    allowedMs: Math.max(...overTime.map(({ allowedMs }) => allowedMs)),
  };
}

function slowestWith(facts: Facts, plan: Plan, subject: AnySubject): SlowestCommit {
  const { members, fsyncMs } = facts;
  const farthestMs = (from: string, nodes: readonly NodeId[]) =>
    Math.max(0, ...nodes.map((to) => (to === from ? 0 : roundTripMs(facts, from, to))));
  const tripMs = Math.max(...members.map((from) => farthestMs(from, members)));
  const tickMs = subject.tick?.(plan.options)?.periodMs ?? 0;
  const links = Object.values(plan.links).flatMap((row) => Object.values(row));
  const jitterMs = links.reduce((most, link) => Math.max(most, link.jitterMs), 0);
  const loses = links.some(({ lossPct, corruptPct }) => lossPct > 0 || corruptPct > 0);

  // A failover can make any member the leader.
  const leaders = (subject.leadership?.(plan.options) ?? 'stable') === 'stable' ? members : [null];
  const paths = leaders.flatMap((leader) =>
    plan.load.clients.map(({ region }) => {
      const entries = entriesOf(plan, region, leader).filter((entry) => members.includes(entry));
      return { region, leader, entries: entries.length === 0 ? members : entries };
    }),
  );
  const modelled = paths.map((path) => modelledMs({ plan, protocol: subject, facts }, path));
  const expectedMs = modelled.includes(null) ? null : Math.max(...modelled.map((ms) => ms ?? 0));
  // The client's trip, a forward and two phases; each phase may wait for a tick, and for a flush that is under way.
  const estimatedMs =
    Math.max(...paths.map(({ region, entries }) => farthestMs(region, entries))) +
    3 * tripMs +
    2 * tickMs +
    4 * fsyncMs;
  // A loss is noticed after a round trip and repaired in another, or in the next tick.
  const repairMs = loses ? 2 * tripMs + tickMs : 0;
  // Six hops, each late by twice its jitter.
  return { expectedMs, allowedMs: MARGIN * (expectedMs ?? estimatedMs) + repairMs + 12 * jitterMs + 2 * fsyncMs };
}

function modelledMs(
  input: Parameters<typeof closedForm>[0],
  path: { readonly region: string; readonly leader: NodeId | null; readonly entries: readonly NodeId[] },
): number | null {
  const operations = readsDiffer(input.protocol, input.plan.options) ? (['write', 'read'] as const) : [undefined];
  try {
    const forms = operations.map((operation) => closedForm(input, path.region, path.entries, path.leader, operation));
    if (forms.includes(null)) return null;
    return forms.flatMap((form) => form ?? []).reduce((most, { toMs }) => Math.max(most, toMs), 0);
  } catch {
    // A plug-in's broken model is reported when the run is judged, together with the results that do not need it.
    return null;
  }
}
